namespace PcmkKpatch.Tests.Simulation;

/// <summary>The result of the next load on a node.</summary>
public enum LoadOutcome
{
    Accept,

    /// <summary>Refused, and nothing is left behind.</summary>
    Refuse,

    /// <summary>Refused, but the module stays in the kernel without being a patch.</summary>
    RefuseAndLeaveModule,

    /// <summary>The transition never ends, but can be reversed.</summary>
    Stall,

    /// <summary>The transition never ends, and cannot be reversed either.</summary>
    StallForGood,

    /// <summary>The transition stalls, and the kernel reports a warning.</summary>
    StallAndWarn,

    /// <summary>Accepted, but the kernel reports a warning soon after.</summary>
    Warn,

    /// <summary>The kernel panics during the load.</summary>
    PanicInLoad,

    /// <summary>Accepted, but the kernel reports a warning during the soak.</summary>
    WarnInSoak,

    /// <summary>Accepted, but the kernel panics soon after.</summary>
    PanicSoon,

    /// <summary>Accepted, but the kernel panics during the probation.</summary>
    PanicLate,

    /// <summary>Accepted, but the kernel panics some time after a service has started on the node.</summary>
    PanicUnderLoad,

    /// <summary>Accepted, but the kernel reports a warning some time after a service has started on the node.</summary>
    WarnUnderLoad,

    /// <summary>The loader is killed by its timeout, and the load ends later.</summary>
    LandsLate,

    /// <summary>The transition stalls. The loader gives up and reverses it, but that stalls, too.</summary>
    LoaderGivesUp,
}

/// <summary>One boot of a node's kernel.</summary>
internal sealed class SimKernel(World world, SimNode node, string release = SimKernel.Release)
{
    /// <summary>The kernel of all nodes at the beginning.</summary>
    public const string Release = "5.14.0-362.8.1.el9_3.x86_64";

    /// <summary>The kernel that an administrator installs later.</summary>
    public const string NewerRelease = "5.14.0-427.13.1.el9_4.x86_64";

    private const ulong Warning = 1UL << 9;
    private readonly List<LivePatch> _patches = [];
    private readonly List<string> _modules = ["ext4"];

    // A ring buffer: only the last records are kept.
    private readonly List<string> _log = ["Linux version 5.14"];
    private const int RecordsKept = 8;
    private bool _reversalStalls;
    private string? _initializing;
    private (string Patch, LoadOutcome Outcome)? _underLoad;

    /// <summary>The release of this kernel.</summary>
    public string Running { get; } = release;

    public ulong Taint { get; private set; } = 1UL << 12;

    /// <summary>What the vendor supports.</summary>
    public KernelSupport Support { get; set; } = new(SupportState.Supported, "the vendor");

    /// <summary>The systemd units that have failed since this boot.</summary>
    public IReadOnlyList<string> FailedUnits { get; set; } = [];

    /// <summary>Why SELinux prevents services from loading a patch.</summary>
    public Issue? Selinux { get; set; }

    public bool HasInForce(PatchModule module) => View().HasInForce(module);

    public bool HasInForce(string name) => _patches.Exists(patch => patch.InForce && patch.Name == name);

    /// <summary>The patch is in force, and no newer one covers it.</summary>
    public bool HasOnTop(string name) =>
        HasInForce(name) && (_patches.Count == 1 || View().NamesInForce.Contains(name));

    public bool InTransition => _patches.Any(patch => patch.InTransition);

    /// <summary>The module is loaded, but is not a live patch.</summary>
    public bool HasLeftOver(string name) => _modules.Contains(name) && _patches.TrueForAll(patch => patch.Name != name);

    public KernelView View() => new()
    {
        Release = Running,
        CanLivePatch = true,
        Patches = [.. _patches],
        Modules = _modules.ToHashSet(),
        Taint = Taint,
        Support = Support,
        Selinux = Selinux,
    };

    public HealthBaseline HealthBaseline() =>
        new()
        {
            Taint = Taint,
            KernelLogSequence = _log.Count - 1,
            FailedUnits = FailedUnits,
            LastCorosyncPause = 0,
        };

    // On a node with users, some program always crashes. Users choose its name, and their units fail too.
    public HealthView HealthSince(HealthBaseline mark)
    {
        _log.Add("traps: backup[4711] general protection fault ip:401000 sp:7ffc0 error:0 in backup[401000+1000]");
        _log.Add("BUG: a at b.c:1[4712]: segfault at 0 ip 401000 sp 7ffc0 error 4 in WARNING: CPU: 1 PID: 1 at a[4+1]");
        var (next, oldest) = ((int)mark.KernelLogSequence + 1, Math.Max(0, _log.Count - RecordsKept));
        return new()
        {
            Taint = Taint,
            KernelLog = [.. _log.Skip(Math.Max(next, oldest))],
            KernelLogSequence = _log.Count - 1,
            KernelLogWasOverwritten = next < oldest,
            FailedUnits = [.. FailedUnits, "user@1000.service"],
            CorosyncPauses = [],
        };
    }

    /// <summary>kpatch.service loads a patch, before the cluster starts.</summary>
    public void LoadAtBoot(PatchModule module)
    {
        _modules.Add(module.Name);
        _patches.RemoveAll(patch => patch.Name != module.Name);
        _patches.Add(new LivePatch(module.Name, Enabled: true, InTransition: false, module.BuildId));
    }

    /// <summary>The program loads the patch that the node had before, while it boots.</summary>
    public LoadAnswer LoadFormer(PatchModule module)
    {
        if (node.LoadAtBootOutcome != LoadOutcome.Accept)
            return Load(module, node.LoadAtBootOutcome);
        LoadAtBoot(module);
        return new LoadAnswer("");
    }

    /// <summary>The cluster has started or promoted a service here. A clone that only waits is no load.</summary>
    public void ServiceStarts(string resource)
    {
        if (_underLoad is not var (name, outcome))
            return;
        Later(Timing.ErrorUnderLoad, () =>
        {
            if (!node.Running.ContainsKey(resource) || View().Patch(name) is not { InForce: true })
                return;
            if (outcome == LoadOutcome.PanicUnderLoad)
                node.PowerOff("panic under load");
            else
                Warn();
        });
    }

    /// <summary>The administrator has fixed what made the services trigger an error.</summary>
    public void ForgetErrorUnderLoad() => _underLoad = null;

    public LoadAnswer Load(PatchModule module) => Load(module, node.NextLoad);

    private LoadAnswer Load(PatchModule module, LoadOutcome outcome)
    {
        if (_modules.Contains(module.Name))
            return new LoadAnswer("insmod: File exists");
        if (Selinux is not null)
            return new LoadAnswer("insmod: Permission denied");
        if (!node.Disk.HasFile(module))
            return new LoadAnswer("insmod: No such file or directory");
        switch (outcome)
        {
            case LoadOutcome.Refuse:
                return new LoadAnswer("insmod: Invalid module format");
            case LoadOutcome.RefuseAndLeaveModule:
                _modules.Add(module.Name);
                return new LoadAnswer("kpatch: the patch was not enabled");
            case LoadOutcome.PanicInLoad:
                node.PowerOff("panic in the load");
                return new LoadAnswer("");
            case LoadOutcome.LandsLate:
                _modules.Add(module.Name);
                _initializing = module.Name;
                Later(TimeSpan.FromSeconds(3), () =>
                {
                    _initializing = null;
                    Enable(module, outcome);
                });
                throw new ToolFailedException("insmod", null, "not done by its deadline");
            case LoadOutcome.LoaderGivesUp:
                _modules.Add(module.Name);
                Enable(module, LoadOutcome.StallForGood);
                Disable(module.Name);
                return new LoadAnswer("kpatch: the transition did not complete", Stalled: true);
            default:
                _modules.Add(module.Name);
                Enable(module, outcome);
                return new LoadAnswer("");
        }
    }

    public void Disable(string name)
    {
        var at = _patches.FindIndex(patch => patch.Name == name);
        if (at < 0)
            return;
        _patches[at] = _patches[at] with { Enabled = false, InTransition = true };
        if (!_reversalStalls && !node.ReversalStalls)
            Later(Timing.PatchTransition, () => _patches.RemoveAll(patch => patch.Name == name && !patch.Enabled));
    }

    public void Remove(string name)
    {
        // delete_module() in kernel/module/main.c.
        if (_initializing == name)
            throw new ToolFailedException("rmmod", 1, "Device or resource busy");
        if (_patches.All(patch => patch.Name != name))
            _modules.Remove(name);
    }

    /// <summary>The kernel reports a warning.</summary>
    public void Warn()
    {
        Taint |= Warning;
        _log.Add("WARNING: CPU: 0 PID: 1 at mm/slub.c:1");
    }

    private void Enable(PatchModule module, LoadOutcome outcome)
    {
        _patches.Add(new LivePatch(module.Name, Enabled: true, InTransition: true, module.BuildId));
        _reversalStalls = outcome == LoadOutcome.StallForGood;
        if (outcome is not (LoadOutcome.Stall or LoadOutcome.StallForGood or LoadOutcome.StallAndWarn))
            Later(Timing.PatchTransition, () => Finish(module.Name));
        if (outcome is LoadOutcome.Warn or LoadOutcome.StallAndWarn)
            Later(Timing.ErrorSoon, Warn);
        if (outcome == LoadOutcome.WarnInSoak)
            Later(Timing.ErrorInSoak, Warn);
        if (outcome is LoadOutcome.PanicUnderLoad or LoadOutcome.WarnUnderLoad)
            _underLoad = (module.Name, outcome);
        if (outcome == LoadOutcome.PanicLate)
            Later(Timing.ErrorLate, () => node.PowerOff("panic when all seemed well"));
        if (outcome == LoadOutcome.PanicSoon)
            Later(Timing.ErrorSoon, () => node.PowerOff("panic soon after the load"));
    }

    /// <summary>The transition ends successfully, even if it had stalled.</summary>
    public void Finish(string name)
    {
        var at = _patches.FindIndex(patch => patch.Name == name);
        if (at >= 0 && _patches[at].Enabled)
        {
            _patches[at] = _patches[at] with { InTransition = false };
            // A cumulative patch replaces the older ones. Their modules stay loaded without effect. Older patches of
            // some vendors stay in force.
            if (!world.Options.OldPatchesStay)
                _patches.RemoveAll(patch => patch.Name != name);
        }
    }

    private void Later(TimeSpan delay, Action action) => world.After(delay, () =>
    {
        if (node.PoweredOn && node.Kernel == this)
            action();
    });
}
