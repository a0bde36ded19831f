namespace PcmkKpatch.Commands;

/// <summary>The assumptions about dnf and the vendor's patch. Each one builds on those before it.</summary>
internal sealed class PackageProofs(NodePorts ports, Policy policy) : IDisposable
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(3);

    private readonly string? _obstacle = DnfUpdate.FindObstacle();
    private readonly Inventory? _before = Fact.Try(Rpm.ReadInventory).OrNull();
    private readonly ScratchFolder _scratch = new();
    private DnfSession? _dnf;
    private DnfKernels? _kernels;
    private (InstalledPackage Id, string File)? _package;
    private string? _module;

    private KernelView Running => field ??= ports.Kernel.Read();

    private Proof WithoutDnf => Proof.NotTried(_obstacle ?? "dnf has failed");

    public Proof ProveDnf()
    {
        if (_obstacle is not null)
            return WithoutDnf;
        _dnf = new DnfSession(DnfView.Current, s_deadline);
        if (!Fact.Try(() => _dnf.ListKernels(Running.Release)).IsKnown(out _kernels, out var why))
            return Proof.Failed(why, "fix or disable the plugin or repository. A proxy must be in /etc/dnf/dnf.conf");
        return _kernels.Unavailable is [_, ..] silent
            ? Proof.Failed($"no answer from {string.Join(", ", silent)}", "see: dnf makecache")
            : Proof.Proven("it loads its plugins and all repositories without an error");
    }

    public Proof ProvePlan()
    {
        if (_kernels is null)
            return WithoutDnf;
        var node = ports.Host.NameOfNode();
        var update = new DnfUpdate(_dnf!, node, Running, PrepareUpdateCommand.WantsPatch(policy), BadChanges.None);
        var kernel = update.Choice.Choose(isSecurityOnly: false).Release;
        var request = new UpdateRequest { Id = "", Kernel = kernel, Nodes = [], By = "", Since = default };
        var preview = update.Preview(request, file: null);
        // We choose the kernel, and with it its modules and what needs another kernel.
        bool Counts(InstalledPackage one) => !InstalledPackage.IsOfKernel(one.Name)
            && !InstalledPackage.IsLivePatch(one.Name) && !one.Name.Split('-').Contains("kmod")
            && preview.Skipped.All(skipped => skipped.Name != one.Name);
        var ours = preview.Transaction.Arriving.Select(one => one.Id).Where(Counts).ToHashSet();
        var differing = Dnf.ListUpgrade(s_deadline).Where(Counts).ToHashSet();
        differing.SymmetricExceptWith(ours);
        var names = LackingPackages.Name([.. differing.Select(one => one.Nevra).Order(StringComparer.Ordinal)]);
        return differing.Count == 0
            ? Proof.Proven($"apart from the kernel, it equals that of dnf upgrade: {PreparedUpdate.Count(ours.Count)}")
            : Proof.Failed(
                $"only one of our plan and dnf upgrade has {names}",
                "look for a plugin or an alias of dnf that changes its command line, and report this to us");
    }

    public Proof ProveDownload()
    {
        if (_kernels is null)
            return WithoutDnf;
        var offers = _kernels.FindPatches(Running.Release).Where(one => !one.IsInstalled).Select(one => one.Id);
        if (offers.MaxBy(one => one.Version, RpmVersion.Order) is not { } id || PackageId.Of(id).IsEmpty)
            return Proof.NotTried($"no repository has a live patch for {Running.Release}");
        var file = _scratch.At("patch.rpm");
        if (_dnf!.Download(new Dictionary<InstalledPackage, string> { [id] = file }, s_deadline) is { } distrust)
            return Proof.Unless([Catalogue.PatchSignature.With(PackageId.Of(id), distrust)], "");
        _package = (id, file);
        // Without gpgcheck, dnf trusts each package.
        return Tool.TryRun("rpmkeys", ["--checksig", file]) is { ExitCode: 0 } answer && answer.Says("signatures OK")
            ? Proof.Proven($"{id.Nevra} is downloaded, and its signature holds")
            : Proof.Failed($"{id.Nevra} has no signature that rpm trusts", "set gpgcheck=1, and import its key");
    }

    public Proof ProveModule()
    {
        var choice = _package is var (id, file)
            ? new PatchChoice.Found(UpdateDownload.ReadPatch(id, file) ?? throw new FormatException("it has no module"))
            : PatchFolders.Newest(Running.Release);
        if (choice is PatchChoice.Unusable(var why))
            return Proof.Unless([why], "");
        if (choice is not PatchChoice.Found(var module))
            return Proof.NotTried($"there is no live patch for {Running.Release}");
        _module = _package is null ? module.Path : PackageFile.Extract(_package.Value.File, module.Path, _scratch);
        // The next proof is about SELinux.
        var issues = PatchChecks.Check(module, Running with { Selinux = null }, quarantined: []);
        var levels = policy.Levels(policy.Drain);
        return Proof.Unless(
            issues.Where(issue => levels.LevelOf(issue) == GateLevel.Refuse && !issue.Kind.IsNormal),
            $"{module.Name} can be read, and fits this kernel");
    }

    public Proof ProveSelinux()
    {
        var selinux = new Selinux("/");
        if (!selinux.IsEnforcing)
            return Proof.NotTried("SELinux is not enforcing");
        if (Running.Selinux is null && _module is not null)
            selinux.Copy(_module, _scratch.At("labelled"));
        return Proof.Unless(Running.Selinux is { } denial ? [denial] : [], "its policy lets our unit load a patch");
    }

    public Proof ProveDatabase()
    {
        if (_before is null)
            return Proof.NotTried("rpm does not manage this node");
        return Rpm.ReadInventory().Text == _before.Text
            ? Proof.Proven("the RPM database has the same packages as before")
            : Proof.Failed("the RPM database has changed meanwhile", "if that was not you, see: dnf history");
    }

    public void Dispose()
    {
        _dnf?.Dispose();
        _scratch.Dispose();
    }
}
