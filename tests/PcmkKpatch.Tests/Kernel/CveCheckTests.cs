using NUnit.Framework;

namespace PcmkKpatch.Tests;

/// <summary>"pcmk-kpatch report --cve".</summary>
public sealed class CveCheckTests
{
    private const string Cve = "CVE-2024-1001";
    private const string Old = "5.14.0-362.8.1.el9_3";
    private const string New = "5.14.0-362.13.1.el9_3";
    private const string Patch = "kpatch_5_14_0_362_8_1_1_2";

    private static readonly PackageFix s_kernel = Fix("RHSA-1", $"kernel-core {New}", Cve, "CVE-2024-1002");
    private static readonly PackageFix s_patch = Fix("RHSA-2", "kpatch-patch-5_14_0-362_8_1 1-2.el9_3", Cve);

    [TestCase("ssl 3-24.el9", FixState.Open)]
    [TestCase("ssl 3-17.el9_2", FixState.Open)]
    [TestCase("ssl 3-18.el9_2", FixState.Fixed)]
    [TestCase("ssl 3-25.el9_3", FixState.Open)]
    [TestCase("ssl 3-26.el9_3", FixState.Fixed)]
    [TestCase("ssl 3-27.el9_4", FixState.Fixed)]
    [TestCase("vim 1-1.el9", FixState.NotAffected)]
    public void a_package_needs_the_last_fix_of_its_minor_release(string installed, FixState state)
    {
        PackageFix[] fixes =
            [Fix("A", "ssl 3-18.el9_2", Cve), Fix("B", "ssl 3-25.el9_3", Cve), Fix("C", "ssl 3-26.el9_3", Cve)];

        Assert.That(CveCheck.StateOf(Node(Old, [], fixes, installed).Check(Cve)!), Is.EqualTo(state));
    }

    [Test]
    public void one_old_package_of_an_advisory_leaves_it_open() => Assert.That(
        Node(Old, [], [Fix("A", "ssl 2-1", Cve), Fix("A", "ssl-libs 2-1", Cve)], "ssl 2-1", "ssl-libs 1-1").Check("A")!
            .Select(found => found.State),
        Is.EquivalentTo([FixState.Fixed, FixState.Open]));

    [TestCase(Old, FixState.Open)]
    [TestCase(New, FixState.Fixed)]
    public void only_the_kernel_counts_that_runs(string running, FixState state)
    {
        var node = Node(running, [], [s_kernel, Fix("RHSA-1", $"perf {New}", Cve)], $"perf {Old}");

        Assert.That(node.Check(Cve)!.Select(found => (found.State, found.Part)), Is.EqualTo([(state, "kernel")]));
    }

    [TestCase("kpatch_5_14_0_362_8_1_1_1", FixState.Open)]
    [TestCase(Patch, FixState.Fixed)]
    [TestCase("kpatch_5_14_0_362_8_1_1_10", FixState.Fixed)]
    public void a_live_patch_only_counts_if_it_is_in_force(string inForce, FixState state)
    {
        var node = Node(Old, [inForce], [s_kernel, s_patch], "kpatch-patch-5_14_0-362_8_1 1-2.el9_3");

        Assert.That(CveCheck.StateOf(node.Check(Cve)!), Is.EqualTo(state));
    }

    [Test]
    public void an_advisory_is_fixed_if_all_its_cves_are()
    {
        var (patched, rebooted) = (Node(Old, [Patch], [s_kernel, s_patch]), Node(New, [], [s_kernel, s_patch]));

        FixState[] states = [.. new[] { patched.Check("RHSA-1"), patched.Check("RHSA-2"), rebooted.Check("RHSA-2") }
            .Select(found => CveCheck.StateOf(found!))];

        Assert.That(states, Is.EqualTo([FixState.Open, FixState.Fixed, FixState.Fixed]));
    }

    [Test]
    public void without_evidence_it_is_unknown()
    {
        Assert.That(Node(Old, [], []).Check(Cve), Is.Null);
        Assert.That(CveCheck.StateOf(Node(New, [], [s_patch]).Check(Cve)!), Is.EqualTo(FixState.Unknown));
    }

    [TestCase(Patch, "live-patch")]
    [TestCase("another", null)]
    public void the_changelog_of_the_patch_in_force_is_evidence(string inForce, string? part)
    {
        var inventory = Inventory.Parse($"inventory 1\npatch {Patch} {Cve}")!;

        var found = new CveCheck(inventory, new($"{Old}.x86_64", [inForce]), "", []).Check(Cve);

        Assert.That(found?.Single().Part, Is.EqualTo(part));
    }

    private static CveCheck Node(string kernel, string[] patches, PackageFix[] fixes, params string[] installed)
    {
        var lines = installed.Concat([$"kernel-core {Old}", $"kernel-core {New}"])
            .Select(one => $"package {one} x86_64 5");
        var inventory = Inventory.Parse(Inventory.Parse($"inventory 1\n{string.Join('\n', lines)}")!.Text)!;
        return new(inventory, new($"{kernel}.x86_64", patches), "", fixes);
    }

    private static PackageFix Fix(string advisory, string package, params string[] cves) =>
        new(new(package.Split(' ')[0], package.Split(' ')[1], "x86_64"), advisory, CveSeverity.Important, cves);
}
