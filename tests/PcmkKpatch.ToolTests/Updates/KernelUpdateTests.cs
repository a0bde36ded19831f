using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Updates.UpdateNode;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>The kernel of an update and its packages, with the real dnf.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class KernelUpdateTests
{
    private const string Oldest = "362.2.1.el9_3";
    private const string Older = "362.8.1.el9_3";
    private const string Next = "362.18.1.el9_3";
    private const string Latest = "362.24.1.el9_3";

    [Test]
    public void the_oldest_kernel_goes_together_with_its_live_patch() => Run(
        Rpms.Kernels(Next),
        _ =>
        {
            File.AppendAllText("/etc/dnf/dnf.conf", "exclude=kpatch-patch*\n");

            Assert.That(Complete(Prepare(Next)), Is.SupersetOf(
                [$"kernel-core 5.14.0-{Oldest} (removed)", "kpatch-patch-5_14_0-362_2_1 1-1.el9_3 (removed)"]));
        },
        [.. Rpms.Kernels(Oldest), Rpms.PatchFor(Oldest, 1), .. Rpms.Kernels(Older)]);

    [Test]
    public void a_kernel_whose_live_patches_have_ended_is_not_kept() => Run(
        [Rpms.PatchFor(Running, 1, daysAgo: 880), .. Rpms.Kernels(Next)],
        _ => Assert.That(Offer().Kernel.Release, Is.EqualTo(ReleaseOf(Next))));

    [Test]
    public void a_held_kernel_stays_and_the_rest_is_updated([Values] bool isLocked) => Run(
        [.. New, .. Rpms.Kernels(Next), Rpms.PatchFor(Next, 0)],
        _ =>
        {
            if (isLocked)
                PackageNode.Lock("kernel*");
            else
                File.AppendAllText("/etc/dnf/dnf.conf", "exclude=kernel*\n");

            var (kernel, preview) = Offer();

            Assert.That(kernel.Release, Is.EqualTo(ReleaseOf(Running)));
            Assert.That(preview.Skipped.Select(package => package.Name), Is.EqualTo(["kernel-core"]));
            Assert.That(Prepare(Next).Problem, Does.Contain("(update.kernel)"));
            Assert.That(Complete(Prepare()), Is.EqualTo(["app 1-1 -> 2-1", "lib 1-1 -> 2-1"]));
        });

    [Test]
    public void debuginfo_is_not_needed_and_the_tools_get_the_version_of_the_kernel() => Run(
        [
            .. Rpms.Kernels(Next), Rpms.KernelPart(Next, "tools"), Rpms.PatchFor(Next, 0), .. Rpms.Kernels(Latest),
            Rpms.KernelPart(Latest, "tools"),
        ],
        _ => Assert.That(Complete(Prepare(Next)), Does.Contain($"kernel-tools 5.14.0-{Running} -> 5.14.0-{Next}")),
        Rpms.KernelPart(Running, "debuginfo"), Rpms.KernelPart(Running, "tools"));

    [Test]
    public void it_goes_back_to_a_kernel_with_live_patches_although_three_are_installed() => Run(
        [.. Rpms.Kernels(Oldest), Rpms.KernelPart(Oldest, "modules-extra-matched"), Rpms.PatchFor(Oldest, 1)],
        node =>
        {
            node.Advise([.. new[] { "362.4.1.el9_3", Older, Running }.Select(build => (CoreOf(build), "Low", ""))]);

            Assert.That(Offer().Kernel.Release, Is.EqualTo(ReleaseOf(Oldest)));
            Assert.That(Complete(Prepare(Oldest)), Does.Contain($"kernel-core 5.14.0-{Oldest} (new)"));
            Assert.That(PackageNode.Has(CoreOf(Running)));
        },
        [.. Rpms.Kernels("362.4.1.el9_3"), .. Rpms.Kernels(Older), Rpms.KernelPart(Running, "modules-extra-matched")]);

    [Test]
    public void a_kernel_is_rated_by_the_advisories_for_it_and_for_its_live_patch() => Run(
        [.. Rpms.Kernels(Next), Rpms.PatchFor(Next, 0), Rpms.PatchFor(Next, 1), .. Rpms.Kernels(Latest)],
        node =>
        {
            (string, string, string) ofLatest = (CoreOf(Latest), "Critical", "CVE-2026-1001 without-id");
            node.Advise(ofLatest);
            Assert.That(Offer().Kernel.Release, Is.EqualTo(ReleaseOf(Latest)));
            Assert.That(Offer(isSecurityOnly: true).Kernel.Release, Is.EqualTo(ReleaseOf(Latest)));

            node.Advise(ofLatest, (Rpms.PatchFor(Next, 1), "Critical", "CVE-2026-1001"));
            Assert.That(Offer().Kernel.Release, Is.EqualTo(ReleaseOf(Next)));

            Directory.CreateDirectory(Path.GetDirectoryName(CveSeverities.File)!);
            File.WriteAllText(CveSeverities.File, "CVE-2026-1001 perhaps\n");
            Assert.That(FindRefusal(), Does.Contain("(cve-severities.unknown)"));
        });

    [Test]
    public void a_node_refuses_a_kernel_that_lacks_a_fix_of_its_own_live_patch() => Run(
        [.. Rpms.Kernels(Next), Rpms.PatchFor(Next, 0), .. Rpms.Kernels(Latest)],
        node =>
        {
            const string Patch = "kpatch_5_14_0_362_13_1_1_1";
            node.Advise((CoreOf(Next), "Low", "CVE-2026-1009"), (CoreOf(Latest), "Critical", "CVE-2026-1001"));

            Assert.That(Offer(patch: Patch).Kernel.Release, Is.EqualTo(ReleaseOf(Running)));
            Assert.That(Prepare(Next, Patch).Problem, Does.Contain("CVE-2026-1001").And.Contain("(update.kernel)"));

            // The patch is loaded while the update waits.
            var prepared = Prepare(Next);
            Assert.That(Check(prepared, Next), Is.Null);
            Assert.That(Check(prepared, Next, Patch)?.Id, Is.EqualTo("update.kernel"));
        },
        Rpms.PatchFor(Running, 1, cves: "CVE-2026-1001"));

    [Test]
    public void a_kernel_that_the_driver_of_another_vendor_does_not_fit_is_no_candidate() => Run(
        Rpms.Kernels(Next, more: "abi=0x2"),
        node =>
        {
            Load("drbd");
            Assert.That(Offer().Preview.Skipped.Single().Reason.Shown, Does.Contain("drbd"));

            node.Offer([.. Rpms.Kernels(Next, more: "abi=0x2"), Driver(2), Driver(3)]);
            Assert.That(Offer().Preview.Changes.Select(change => change.Describe()),
                Does.Contain("kmod-drbd 1-1 -> 2-1").And.Contain($"kernel-core 5.14.0-{Next} (new)"));
        },
        Driver(1));

    [Test]
    public void a_kernel_that_lacks_a_module_in_use_is_no_candidate() => Run(
        [.. Rpms.Kernels(Next), .. Rpms.Kernels(Latest, more: "extra_modules=other")],
        _ =>
        {
            Load("sctp");

            var kernel = Offer().Kernel;

            Assert.That(kernel.Release, Is.EqualTo(ReleaseOf(Next)));
            Assert.That(kernel.LeftOut?.Why, Does.Contain("sctp"));
        });

    private static string CoreOf(string build) => Rpms.KernelPart(build, "core");

    private static string Driver(int version) =>
        Rpms.Other("kmod-drbd", $"{version}", $"Provides: kmod(drbd.ko)\\\nRequires: kernel(printk) = 0x{version}");

    // The kernel of this machine may have no /proc/modules.
    private static void Load(string module) => Must("sh", "-ec", $"""
        mkdir /run/proc; mount --rbind /proc /run/proc; mount -t tmpfs proc /proc
        ln -s /run/proc/self /run/proc/sys /run/proc/mounts /proc
        echo '{module} 700416 3 - Live 0xffffffffc0a00000' >/proc/modules
        """);
}
