using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Updates.UpdateNode;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>dnf runs with your plugins and your files, as it does if you call it.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class DnfPluginTests
{
    // Python 3.6 reads files in the encoding of the locale. Later versions do that with this option.
    private const string AsOnRhel8 = "sed -i '1s/$/ -Xutf8=0/' $(realpath /usr/bin/dnf)";

    [Test]
    public void an_umlaut_in_the_list_of_version_locks_ends_no_lock() => Run(New, _ =>
    {
        PackageNode.Lock("app");
        File.AppendAllText("/etc/dnf/plugins/versionlock.list", "# für die Datenbank\n");
        Assert.That(Shell.Script(AsOnRhel8).ExitCode, Is.Zero);

        Assert.That(Offer().Preview.Changes.Select(change => change.Name), Is.EqualTo(["lib"]));
    });

    [TestCase("def sack(self): raise ValueError('broken')", "its plugin ours has crashed")]
    [TestCase("import missing", "Failed loading plugin")]
    public void a_plugin_that_crashes_refuses_the_update(string body, string words) => Run(New, _ =>
    {
        AddPlugin(body);
        Assert.That(Prepare().Problem.Shown, Does.Contain(words));
    });

    [Test]
    public void a_plugin_may_warn() => Run(New, _ =>
    {
        AddPlugin("def config(self): logging.getLogger('dnf').warning('This system is not registered')");
        Assert.That(Prepare().Problem, Is.Null);
    });

    [TestCase("def sack(self): self.base._ts", null)]
    [TestCase("def config(self): self.base._ts.setFlags(0)", "would install")]
    public void the_test_of_a_transaction_installs_nothing(string body, string? refusal) => Run(New, _ =>
    {
        AddPlugin(body);
        var before = PackageNode.All();

        Assert.That(Prepare().Problem.Shown, refusal is null ? Is.Null : Does.Contain(refusal));
        Assert.That(PackageNode.All(), Is.EqualTo(before));
    });

    [Test]
    public void the_plan_of_dnf_itself_is_read_without_a_change() => Run(
        [Rpms.Program("app", 2, "Requires: extra"), Rpms.Program("extra", 1, "Epoch: 3")],
        _ =>
        {
            File.AppendAllText("/etc/dnf/dnf.conf", "assumeyes=True\n");
            var before = PackageNode.All();

            Assert.That(
                Dnf.ListUpgrade(TimeSpan.FromMinutes(2)).Select(package => package.Nevra),
                Is.EquivalentTo(["app-2-1.x86_64", "extra-3:1-1.x86_64"]));
            Assert.That(PackageNode.All(), Is.EqualTo(before));
        });

    [Test]
    public void the_kernels_of_elrepo_are_found()
    {
        static string Kernel(string version) =>
            Rpms.Program("kernel-ml-core", 6, $"Provides: kernel-ml-uname-r = 6-{version}.x86_64", release: version);
        PackageNode.Run([Kernel("1.el9.elrepo")], [Kernel("2.el9.elrepo")], _ =>
        {
            using var dnf = new DnfSession(DnfView.Current, TimeSpan.FromMinutes(2));
            var offered = dnf.ListKernels("6-1.el9.elrepo.x86_64").Offers.Kernels;
            Assert.That(offered.Select(kernel => kernel.Release), Is.EqualTo(["6-2.el9.elrepo.x86_64"]));
        });
    }

    private static void AddPlugin(string body) => File.WriteAllText(
        "/usr/lib/python3/dist-packages/dnf-plugins/ours.py",
        $"import logging, dnf\nclass Ours(dnf.Plugin):\n    name = 'ours'\n    {body}\n");
}
