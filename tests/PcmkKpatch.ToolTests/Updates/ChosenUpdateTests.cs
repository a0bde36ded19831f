using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;
using static PcmkKpatch.ToolTests.Updates.UpdateNode;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>What you name, what you have taken back, and what other nodes get, with the real dnf and rpm.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class ChosenUpdateTests
{
    private const string Next = "362.18.1.el9_3";

    [Test]
    public void packages_advisories_and_cves_choose_as_in_dnf() => Run(
        [.. New, .. Rpms.Kernels(Next), Rpms.PatchFor(Running, 1)],
        node =>
        {
            node.Advise(
                (New[1], "Critical", "CVE-2024-1001"), (Rpms.KernelPart(Next, "core"), "Low", "CVE-2024-1002"));
            using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
            var update = Plan(dnf, BadChanges.None);
            string[] Choose(UpdateRequest request) => Describe(update.Preview(request, file: null).Changes);
            string KernelOf(UpdateRequest request) =>
                new DnfChoice(dnf, request).ChooseKernel(update.Kernels, ReleaseOf(Running), ReleaseOf(Running));
            string? Refuse(UpdateRequest request) =>
                new DnfChoice(dnf, request).FindUnknown(new HashSet<string> { "app", "lib" })?.Why;

            Assert.That(Choose(Request with { Packages = ["ap*", "not-here"] }), Is.EqualTo(["app 1-1 -> 2-1"]));
            Assert.That(Choose(Request with { Advisories = ["TEST-0"] }), Is.EqualTo(["lib 1-1 -> 2-1"]));
            Assert.That(Choose(Request with { Cves = ["CVE-2024-1001"] }), Is.EqualTo(["lib 1-1 -> 2-1"]));
            Assert.That(Choose(Request with { Cves = ["CVE-2024-1001"], Packages = ["app"] }), Is.Empty);
            Assert.That(KernelOf(Request with { Cves = ["CVE-2024-1002"] }), Is.EqualTo(ReleaseOf(Next)));
            Assert.That(KernelOf(Request with { Cves = ["CVE-2024-1001"] }), Is.Empty);
            Assert.That(Refuse(Request with { Packages = ["app", "apq"] }), Does.StartWith("apq "));
            Assert.That(Refuse(Request with { Advisories = ["TEST-0", "TEST-9"] }), Does.StartWith("TEST-9 "));
            Assert.That(dnf.FindAdvisories(["CVE-2024-1001"]).Select(fix => fix.Package.Nevra),
                Is.EqualTo(["lib-2-1.x86_64"]));
            Assert.That(Prepare(Next).Fixes.Select(fix => fix.ToString()),
                Is.EqualTo(["TEST-0 (critical): CVE-2024-1001", "TEST-1 (low): CVE-2024-1002"]));
        });

    [Test]
    public void exactly_the_bad_versions_are_skipped() => Run(
        [.. New, Rpms.Program("lib", 3), .. Rpms.Kernels(Next), Rpms.PatchFor(Running, 1), Rpms.PatchFor(Running, 2)],
        _ =>
        {
            var kernel = InstalledPackage.Of("kernel", ReleaseOf(Next));
            var bad = new BadChanges(
                [new("n2", "boot", "kpatch_5_14_0_362_13_1_1_2", "ab", default)],
                [new("app", "2-1", "x86_64"), new("lib", "2-1", "x86_64"), kernel]);
            using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
            var update = Plan(dnf, bad);

            var preview = update.Preview(Request with { Kernel = update.Choice.Choose().Release }, file: null);

            Assert.That(Describe(preview.Changes),
                Is.EqualTo(["kpatch-patch-5_14_0-362_13_1 1-1.el9_3 (new)", "lib 1-1 -> 3-1"]));
            Assert.That(preview.Skipped.Select(skipped => (skipped.Name, skipped.Reason)),
                Is.EqualTo([("app", BadChanges.TakenBack), ("kernel-core", BadChanges.TakenBack)]));
        });

    [Test]
    public void the_preview_knows_what_a_node_with_other_versions_gets() => Run(
        [.. New, Rpms.Program("tool", 2), Rpms.Program("more", 2)],
        _ =>
        {
            using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
            var (update, here) = (Plan(dnf, BadChanges.None), Rpm.ReadInstalled());
            List<InstalledPackage> there =
            [
                .. here.Where(one => one.Name is not ("tool" or "lib")),
                new("tool", "1-1", "x86_64"), new("lib", "2-1", "x86_64"), new("more", "1-1", "x86_64"),
            ];

            var own = update.Preview(Request, file: null);
            var changes = update.Forecast.FindChanges(own, here, there, ReleaseOf(Running));

            Assert.That(Describe(changes), Is.EquivalentTo(["app 1-1 -> 2-1", "more 1-1 -> 2-1", "tool 1-1 -> 2-1"]));
        },
        Rpms.Program("tool", 2));

    private static string[] Describe(IEnumerable<PackageChange> changes) => [.. changes.Select(one => one.Describe())];
}
