using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>What the repositories offer, with the real dnf.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Long")]
internal sealed class DnfTests
{
    private const string Other = "5.14.0-427.13.1.el9_4.x86_64";

    [Test]
    [Category("Gate")]
    public void each_package_of_live_patches_is_listed_once_with_its_kernel() => PackageNode.Run([], [], node =>
    {
        Assert.That(ListPatches(), Is.Empty);

        var empty = Rpms.Other("kpatch-patch-5_14_0-427_13_1", "0", $"Provides: kpatch-patch = {Other}");
        node.Configure("gpgcheck=0\nexcludepkgs=kpatch-patch*");
        node.Offer(Rpms.Patch(2), Rpms.Patch(3), empty, Rpms.KernelCore("362.18.1"));
        Assert.That(ListPatches(), Is.EquivalentTo((string[])[Rpms.Kernel, Rpms.Kernel, Other]));
    });

    [Test]
    public void a_query_of_the_self_check_is_waited_for() => PackageNode.Run([], [Rpms.Patch(3)], _ =>
    {
        // It holds dnf's lock until dnf is started a second time.
        const string Query =
            """
            printf %s $$ >/var/cache/dnf/metadata_lock.pid
            for _ in $(seq 1200); do grep -qs xx /var/starts && break; sleep 0.1; done
            rm /var/cache/dnf/metadata_lock.pid
            """;
        File.WriteAllText("/var/query", Query);
        File.WriteAllText("/etc/dnf/plugins/count.py", "with open('/var/starts', 'a') as file: file.write('x')");
        File.AppendAllText("/etc/dnf/dnf.conf", "pluginpath=/etc/dnf/plugins\n");
        var started = Shell.Script(
            "sh /var/query --cacheonly >/dev/null 2>&1 & until [ -s /var/cache/dnf/metadata_lock.pid ]; do :; done",
            []);
        Assert.That(started.ExitCode, Is.Zero, started.ToString());

        Assert.That(ListPatches(), Has.Count.EqualTo(1));
        Assert.That(File.ReadAllText("/var/starts"), Does.StartWith("xx"));
    });

    // As in Red Hat's repositories.
    [Test]
    public void a_new_patch_is_found_although_the_metadata_lasts_for_a_day() => PackageNode.Run([], [], node =>
    {
        node.Configure("gpgcheck=0\nmetadata_expire=86400");
        Assert.That(ListPatches(), Is.Empty);

        File.Copy(Rpms.Patch(3), $"{node.Repository}/new.rpm");
        Assert.That(Shell.Run("createrepo_c", ["--quiet", node.Repository]).ExitCode, Is.Zero);
        Assert.That(ListPatches(), Has.Count.EqualTo(1));
    });

    private static List<string> ListPatches()
    {
        using var dnf = new DnfSession(DnfView.Current, TimeSpan.FromMinutes(3), waitsForLocks: false);
        return [.. dnf.ListKernels(Rpms.Kernel).Offers.Patches.Select(patch => patch.Kernel)];
    }
}
