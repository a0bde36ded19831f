using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>The download, the test and the transaction of an update, with the real dnf and rpm.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class DnfUpdateTests
{
    private const string Running = "5.14.0-362.13.1.el9_3.x86_64";
    private const string LongName = "a-package-whose-name-is-much-too-long-for-its-column-in-the-table";
    private static readonly UpdateFolder s_folder = new(Paths.Updates);

    private static string[] Old => [Rpms.Program("app", 1), Rpms.Program("lib", 1), .. Rpms.Kernels("362.13.1")];

    private static string[] New => [Rpms.Program("app", 2), Rpms.Program("lib", 2)];

    [Test]
    [Category("Gate")]
    public void it_goes_back_to_the_newest_kernel_with_live_patches_and_installs_exactly_its_list() => Run(
        [
            Rpms.Program("app", 2, $"Requires: {LongName}"), Rpms.Program(LongName, 1, "Epoch: 3"),
            Rpms.Program("newlib", 1, "Obsoletes: lib"), .. Rpms.Kernels("362.8.1"), .. Rpms.Kernels("362.18.1"),
            Rpms.Patch(1),
        ],
        node =>
        {
            var kernel = new DnfUpdate().ChooseKernel(Running, isSecurityOnly: false);
            var prepared = Prepare(kernel.Release);
            node.LoseRepository();

            Assert.That(kernel,
                Is.EqualTo(new UpdateKernel(Rpms.Kernel, HasPatches: true, "5.14.0-362.18.1.el9_3.x86_64")));
            Assert.That(prepared.Changes.Select(change => $"{change.Name} {change.DescribeVersions()}"), Is.EqualTo(
            [
                $"{LongName} 3:1-1 (new)", "app 1-1 -> 2-1", "kernel-core 5.14.0-362.8.1.el9_3 (new)",
                "kernel-modules-extra 5.14.0-362.8.1.el9_3 (new)", "kpatch-patch-5_14_0-362_8_1 1-1.el9_3 (new)",
                "lib 1-1 (removed)", "newlib 1-1 (new)",
            ]), prepared.Problem);
            Assert.That(prepared.Patch!.Path, Is.EqualTo(Rpms.PathOf(1)));
            Assert.That(UpdateChecks.CheckTransaction(new Updater(), "id", "n1"), Is.Null);
            Assert.That(Install(prepared), Is.EqualTo(new Transaction(TransactionState.Ended)));
            Assert.That((Verify(prepared).Problem, PackageNode.Scriptlets()), Is.EqualTo(((Issue?)null, "")));
        });

    [Test]
    public void without_live_patches_it_takes_the_newest_kernel_unless_you_exclude_it() =>
        Run(Rpms.Kernels("362.18.1"), _ =>
        {
            Assert.That(new DnfUpdate().ChooseKernel(Running, false).Release, Does.Contain("362.18.1"));
            File.AppendAllText("/etc/dnf/dnf.conf", "exclude=kernel*\n");
            Assert.That(new DnfUpdate().ChooseKernel(Running, false).Release, Is.EqualTo(Running));
            Assert.That(Prepare(), Has.Property("Changes").Empty.And.Property("Problem").Null);
        });

    [Test]
    public void security_takes_only_what_an_advisory_names() => Run([.. New, .. Rpms.Kernels("362.18.1")], node =>
    {
        const string Advisory = """
            <updates><update type="security" status="final" version="1"><id>TEST-1</id><title>lib</title>
            <severity>Important</severity><pkglist><collection><package name="lib" version="2" release="1" epoch="0"
            arch="x86_64"><filename>lib.rpm</filename></package></collection></pkglist></update></updates>
            """;
        File.WriteAllText($"{node.Repository}/updateinfo.xml", Advisory);
        Shell.Run("modifyrepo_c", [$"{node.Repository}/updateinfo.xml", $"{node.Repository}/repodata"]);

        Assert.That(new DnfUpdate().ChooseKernel(Running, isSecurityOnly: true).Release, Is.EqualTo(Running));
        Assert.That(Prepare(isSecurityOnly: true).Changes.Select(change => change.Name), Is.EqualTo(["lib"]));
    });

    [Test]
    public void a_file_that_the_repository_lacks_is_named() => Run(New, node =>
    {
        node.LoseFile(New[1]);

        Assert.That(Prepare().Problem, Does.Contain("lib-2-1"));
    });

    [Test]
    public void a_repository_that_does_not_answer_is_never_skipped() => Run(New, node =>
    {
        node.Configure("gpgcheck=0\nskip_if_unavailable=True");
        node.LoseRepository();

        Assert.That(Prepare().Problem, Does.Contain("patches"));
    });

    [Test]
    public void a_key_that_rpm_does_not_have_is_not_imported() => Run(New, node =>
    {
        node.Configure(node.Sign(New));

        Assert.That(Prepare().Problem, Is.Not.Null);
        node.ImportKey();
        Assert.That(Prepare().Problem, Is.Null);
    });

    [TestCase("/usr/share/lab", "more space needed")]
    [TestCase(Paths.Downloads, "MiB are free")]
    public void a_full_disk_is_found_by_the_preparation(string folder, string words) =>
        Run([Rpms.Program("app", 2, bytes: 3_000_000)], _ =>
        {
            Directory.CreateDirectory(folder);
            Assert.That(Shell.Run("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", folder]).ExitCode, Is.Zero);

            Assert.That(Prepare().Problem, Does.Contain(words));
        });

    [Test]
    public void a_version_that_you_install_after_the_download_is_not_replaced_by_an_older_one() => Run(New, _ =>
    {
        Prepare();
        PackageNode.Install(Rpms.Program("app", 3));

        Assert.That(UpdateChecks.CheckTransaction(new Updater(), "id", "n1")?.Why, Does.Contain("downgrading app"));
    });

    [TestCase("post-fails", 0)]
    [TestCase("pre-fails", 1)]
    public void a_failed_scriptlet_is_noticed(string order, int missing) => Run(New, _ =>
    {
        var prepared = Prepare();
        Order($"app.{order}");

        Assert.That(Install(prepared).Error, Does.Contain("scriptlet").And.Contain("app"));
        Assert.That(Verify(prepared).Missing, Has.Count.EqualTo(missing));
    });

    [Test]
    public void a_repair_completes_a_transaction_that_was_killed() => Run(
        [New[0], Rpms.Program("lib", 2, inPost: "[ ! -e /etc/lab-scriptlets/kill ] || kill -KILL $PPID"),
            .. Rpms.Kernels("362.18.1")],
        _ =>
        {
            var prepared = Prepare("5.14.0-362.18.1.el9_3.x86_64");
            var order = Order("kill");
            Assert.That(Install(prepared).State, Is.EqualTo(TransactionState.Interrupted));
            Assert.That(Verify(prepared).Doubled, Is.Not.Empty);
            File.Delete(order);
            // The same attempt never runs twice.
            Assert.That(Install(prepared).State, Is.EqualTo(TransactionState.Interrupted));

            Assert.That(Install(prepared, isRepair: true), Is.EqualTo(new Transaction(TransactionState.Ended)));

            Assert.That(Verify(prepared).Problem, Is.Null);
            Assert.That(Rpms.Kernels("362.13.1").Select(PackageNode.Has), Is.All.True);
        });

    private static void Run(string[] offered, Action<PackageNode> test) => PackageNode.Run([], offered, node =>
    {
        PackageNode.Install(Old);
        test(node);
    });

    private static string Order(string name)
    {
        var file = Path.Combine(Directory.CreateDirectory("/etc/lab-scriptlets").FullName, name);
        File.WriteAllText(file, "");
        return file;
    }

    private static PreparedUpdate Prepare(string kernel = Running, bool isSecurityOnly = false)
    {
        var request = new UpdateRequest
        {
            Id = "id",
            Kind = isSecurityOnly ? UpdateKind.Security : UpdateKind.All,
            Kernel = kernel,
            Nodes = ["n1"],
            By = "root",
            Since = default,
        };
        Directory.CreateDirectory(Paths.Downloads);
        s_folder.Write(new UpdateDownload(Paths.Downloads).Prepare(request, Running, withPatch: true));
        return s_folder.Read("id")!;
    }

    private static Transaction Install(PreparedUpdate prepared, bool isRepair = false)
    {
        var (files, attempt) = (Updater.ListFiles(Paths.Downloads), $"run-{isRepair}");
        var commands = isRepair ? TransactionScript.ToRepair(files, prepared) : TransactionScript.ToInstall(files);
        Shell.Script(TransactionScript.Text(s_folder, attempt, commands), []);
        return TransactionScript.ReadResult(s_folder, attempt);
    }

    private static UpdateResult Verify(PreparedUpdate prepared) => UpdateResult.Of(prepared, Rpm.ReadInstalled());
}
