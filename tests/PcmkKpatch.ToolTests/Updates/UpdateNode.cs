using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>The steps of an update on a <see cref="PackageNode"/>, which has app, lib and a kernel.</summary>
internal static class UpdateNode
{
    public const string Running = "362.13.1.el9_3";

    private static readonly UpdateFolder s_folder = new(Paths.Updates);

    public static string[] New => [Rpms.Program("app", 2), Rpms.Program("lib", 2)];

    public static UpdateRequest Request =>
        new() { Id = "id", Kernel = "", Nodes = ["n1"], By = "root", Since = default };

    public static string ReleaseOf(string build) => $"5.14.0-{build}.x86_64";

    /// <param name="offered">The repository has these, and what is installed.</param>
    /// <param name="test">The test.</param>
    /// <param name="installed">More installed packages.</param>
    public static void Run(string[] offered, Action<PackageNode> test, params string[] installed)
    {
        string[] old = [Rpms.Program("app", 1), Rpms.Program("lib", 1), .. Rpms.Kernels(Running)];
        PackageNode.Run([], [.. old.Union(installed).Union(offered)], node =>
        {
            Must("rpm", "--erase", "kernel-core");
            Must("rpm", ["--install", "--nodeps", "--noscripts", .. old, .. installed]);
            test(node);
        });
    }

    /// <summary>The kernel and the packages that "update" shows.</summary>
    public static (UpdateKernel Kernel, UpdatePreview Preview) Offer(bool isSecurityOnly = false, string? patch = null)
    {
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        var update = Plan(dnf, BadChanges.None, patch);
        var kernel = update.Choice.Choose(isSecurityOnly);
        var kind = isSecurityOnly ? UpdateKind.Security : UpdateKind.All;
        return (kernel, update.Preview(Request with { Kind = kind, Kernel = kernel.Release }, file: null));
    }

    public static DnfUpdate Plan(DnfSession dnf, BadChanges bad, string? patch = null) =>
        new(dnf, "n1", Kernel(patch), withPatch: true, bad);

    public static string FindRefusal(bool isSecurityOnly = false) =>
        Assert.Throws<UpdateRefusedException>(() => Offer(isSecurityOnly))!.Message.Shown!;

    public static PreparedUpdate Prepare(string kernel = Running, string? patch = null, Approval? approved = null) =>
        Prepare(
            Request with { Kind = approved is null ? UpdateKind.All : UpdateKind.Approved, Kernel = ReleaseOf(kernel) },
            new UpdateDownload("n1", approved),
            patch);

    public static PreparedUpdate PrepareUnlisted(Approval approved) => Prepare(
        Request with { Kind = UpdateKind.Security, Digest = approved.Digest }, new UpdateDownload("n1", approved));

    /// <summary>The undo of the update that was prepared last.</summary>
    public static PreparedUpdate PrepareUndo(params string[] packages) => Prepare(
        Request with { Id = "undo", Kind = UpdateKind.Undo, Packages = packages },
        new UpdateDownload("n1", past: new(s_folder.ReadAll("id", "n1"), takesPatchBack: true)));

    /// <summary>What the run finds before its drain.</summary>
    public static Issue? Check(PreparedUpdate prepared, string kernel = Running, string? patch = null)
    {
        var planned = new Work(InstallPackages.Of(prepared), new BootKernel(ReleaseOf(Running), ReleaseOf(kernel)));
        return UpdateChecks.CheckTransaction(new Updater(), planned, Kernel(patch), "n1");
    }

    public static Transaction Install(PreparedUpdate prepared, bool isRepair = false)
    {
        Assert.That(prepared.Problem, Is.Null);
        var commands = isRepair ? TransactionScript.ToRepair(prepared) : TransactionScript.ToInstall(prepared);
        Shell.Script(TransactionScript.Text(s_folder, $"{prepared.Id}-{isRepair}", commands), []);
        return TransactionScript.ReadResult(s_folder, $"{prepared.Id}-{isRepair}");
    }

    public static UpdateResult Verify(PreparedUpdate prepared) => UpdateResult.Of(prepared, Rpm.ReadInstalled());

    /// <summary>Installs the update, and returns what it has changed.</summary>
    public static string[] Complete(PreparedUpdate prepared)
    {
        Assert.That(Install(prepared), Is.EqualTo(new Transaction(TransactionState.Ended)));
        Assert.That(Verify(prepared).Problem, Is.Null);
        Assert.That(Rpm.ReadInstalled().Intersect(prepared.Changes.Select(change => change.Old)), Is.Empty);
        return [.. prepared.Changes.Select(change => change.Describe())];
    }

    public static string Must(string tool, params string[] arguments)
    {
        var answer = Shell.Run(tool, arguments);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output;
    }

    /// <summary>Tells the scriptlets of a package what to do.</summary>
    public static string Order(string name)
    {
        var file = Path.Combine(Directory.CreateDirectory("/etc/lab-scriptlets").FullName, name);
        File.WriteAllText(file, "");
        return file;
    }

    private static PreparedUpdate Prepare(UpdateRequest request, UpdateDownload download, string? patch = null)
    {
        s_folder.Write(download.Prepare(request, Kernel(patch), withPatch: true));
        return s_folder.Read(request.Id)!;
    }

    private static KernelView Kernel(string? patch) => Views.Kernel with
    {
        Release = ReleaseOf(Running),
        Patches = patch is null ? [] : [new LivePatch(patch, Enabled: true, InTransition: false, BuildId: null)],
    };
}
