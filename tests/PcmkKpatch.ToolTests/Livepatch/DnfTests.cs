using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>What the repositories offer, with the real dnf.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class DnfTests
{
    private const string Other = "5.14.0-427.13.1.el9_4.x86_64";

    [Test]
    public void each_kernel_with_a_package_of_live_patches_is_listed_once() => PackageNode.Run([], [], node =>
    {
        Assert.That(Dnf.ListKernelsWithPatches(), Is.Empty);

        var empty = Rpms.Other("kpatch-patch-5_14_0-427_13_1", "0", $"Provides: kpatch-patch = {Other}");
        node.Configure("gpgcheck=0\nexcludepkgs=kpatch-patch*");
        node.Offer(Rpms.Patch(2), Rpms.Patch(3), empty, Rpms.KernelCore("362.18.1"));
        Assert.That(Dnf.ListKernelsWithPatches(), Is.EquivalentTo((string[])[Rpms.Kernel, Other]));
    });

    [Test]
    public void a_query_of_the_self_check_is_waited_for() => PackageNode.Run([], [Rpms.Patch(3)], _ =>
    {
        // It holds dnf's lock until dnf has been refused once.
        const string Query =
            """
            printf %s $$ >/var/cache/dnf/metadata_lock.pid
            for _ in $(seq 1200); do grep -qs 'already locked' /var/log/dnf.log && break; sleep 0.1; done
            rm /var/cache/dnf/metadata_lock.pid
            """;
        File.WriteAllText("/var/query", Query);
        File.Delete("/var/log/dnf.log");
        var started = Shell.Script(
            "sh /var/query --cacheonly >/dev/null 2>&1 & until [ -s /var/cache/dnf/metadata_lock.pid ]; do :; done",
            []);
        Assert.That(started.ExitCode, Is.Zero, started.ToString());

        Assert.That(Dnf.Offers(Rpms.Kernel), Has.Count.EqualTo(1));
        Assert.That(File.ReadAllText("/var/log/dnf.log"), Does.Contain("already locked"));
    });

    // As in Red Hat's repositories.
    [Test]
    public void a_new_patch_is_found_although_the_metadata_lasts_for_a_day() => PackageNode.Run([], [], node =>
    {
        node.Configure("gpgcheck=0\nmetadata_expire=86400");
        Assert.That(Dnf.Offers(Rpms.Kernel), Is.Empty);

        File.Copy(Rpms.Patch(3), $"{node.Repository}/new.rpm");
        Assert.That(Shell.Run("createrepo_c", ["--quiet", node.Repository]).ExitCode, Is.Zero);
        Assert.That(Dnf.Offers(Rpms.Kernel), Has.Count.EqualTo(1));
    });
}
