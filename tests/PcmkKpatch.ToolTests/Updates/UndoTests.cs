using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;
using static PcmkKpatch.ToolTests.Updates.UpdateNode;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>An update is taken back, with the real dnf and rpm.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class UndoTests
{
    [Test]
    public void the_node_has_exactly_its_former_packages_again([Values] bool isRepair) => Run(
        [
            Rpms.Program("app", 2, "Requires: extra"), Rpms.Program("extra", 1),
            Rpms.Program("newlib", 1, "Obsoletes: lib"), Rpms.PatchFor(Running, 1),
        ],
        _ =>
        {
            var (before, update) = (PackageNode.All(), Prepare());
            Complete(update);

            var undo = PrepareUndo();

            Assert.That(Check(undo), Is.Null, undo.Problem);
            Assert.That(Install(undo, isRepair), Is.EqualTo(new Transaction(TransactionState.Ended)));
            Assert.That(PackageNode.All(), Is.EqualTo(before));
            Assert.That(undo.LeavingPatch, Is.EqualTo(update.Patch!.BuildId));
            Assert.That(PackageNode.Scriptlets(), Is.Empty);
            Assert.That(PrepareUndo().Changes, Is.Empty);
        });

    [Test]
    public void a_named_package_takes_only_along_what_needs_it() => Run(
        [Rpms.Program("app", 2, "Requires: lib = 2"), New[1], Rpms.Program("tool", 2), Rpms.Program("app", 0)],
        _ =>
        {
            Complete(Prepare());

            Assert.That(Complete(PrepareUndo("lib")), Is.EqualTo(["app 2-1 -> 1-1", "lib 2-1 -> 1-1"]));
        },
        Rpms.Program("tool", 1));

    [Test]
    public void glibc_stays_with_what_it_needs() => Run(
        [.. New, Rpms.Program("glibc-x", 2, "Requires: lib = 2")],
        _ =>
        {
            Complete(Prepare());

            var undo = PrepareUndo();

            Assert.That(Complete(undo), Is.EqualTo(["app 2-1 -> 1-1"]));
            Assert.That(undo.Skipped.Select(package => package.Name), Is.EqualTo(["glibc-x", "lib"]));
        },
        Rpms.Program("glibc-x", 1));

    [Test]
    public void what_you_have_installed_since_is_never_removed() => Run(
        [Rpms.Program("app", 2, "Requires: extra"), Rpms.Program("extra", 1), New[1]],
        _ =>
        {
            Complete(Prepare());
            PackageNode.Install(Rpms.Other("tree", more: "Requires: extra"));

            Assert.That(PrepareUndo().Changes.Select(change => change.Name), Is.EqualTo(["app", "lib"]));

            PackageNode.Install(Rpms.Other("vendor-db", more: "Requires: lib = 2"));
            Assert.That(PrepareUndo().Problem, Does.Contain("(undo.conflict)"));
        });

    [Test]
    public void a_former_version_that_is_gone_refuses_it_and_one_that_you_exclude_stays() => Run(New, node =>
    {
        Complete(Prepare());
        File.AppendAllText("/etc/dnf/dnf.conf", "excludepkgs=lib\n");
        Assert.That(PrepareUndo().Skipped.Select(package => package.Name), Is.EqualTo(["lib"]));
        Assert.That(PrepareUndo("lib").Problem, Does.Contain("(undo.package)"));

        node.Offer([.. New, Rpms.Program("lib", 1)]);

        Assert.That(PrepareUndo().Problem, Does.Contain("app-1-1").And.Contain("(undo.missing)"));
    });

    [Test]
    public void the_cves_that_open_again_are_those_that_the_former_live_patch_does_not_fix() => Run(
        [.. New, Rpms.Program("app", 3), .. Rpms.Kernels("362.18.1.el9_3"), Rpms.PatchFor(Running, 1)],
        node =>
        {
            var core = Rpms.Kernels("362.18.1.el9_3").Single(file => file.Contains("/kernel-core-"));
            node.Advise(
                (New[0], "Low", "CVE-2026-1001"), (Rpms.Program("app", 3), "Low", "CVE-2026-1002"),
                (core, "Important", "CVE-2026-1003"), (core, "Important", "CVE-2026-1004"),
                (Rpms.PatchFor(Running, 1), "Important", "CVE-2026-1004"));
            using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);

            var reopened = new DnfUndo(dnf, "n1", isWhole: true).FindReopened(
                [new("app", "x86_64", "2-1", "1-1")], (ReleaseOf(Running), ReleaseOf("362.18.1.el9_3")),
                ReleaseOf(Running));

            Assert.That(reopened, Is.EqualTo(["CVE-2026-1001", "CVE-2026-1003"]));
        },
        Rpms.PatchFor(Running, 1));
}
