using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class FleetChecksTests
{
    [TestCase("ffff", null)]
    [TestCase("abcde", null)]
    [TestCase("abcd", "patch.quarantined-elsewhere")]
    [TestCase("ABCD", "patch.quarantined-elsewhere")]
    public void only_the_patch_that_crashed_another_node_is_refused(string build, string? refusal) => Assert.That(
        new BadChanges([new Quarantine("b", "boot", "kpatch_1_1", build, default)], []).Check(Views.Module)?.Id,
        Is.EqualTo(refusal));

    [TestCase("gate")]
    [TestCase("drain")]
    [TestCase("drain rehearsal")]
    [TestCase("load")]
    [TestCase("unstandby")]
    [TestCase("parked: not well since the load. Look at the node")]
    public void a_node_that_reports_being_away_prevents_another_run(string state) =>
        Away("b", state).Expect("fleet.away");

    [TestCase("")]
    [TestCase("idle")]
    [TestCase("due")]
    [TestCase("confirm")]
    [TestCase("release")]
    [TestCase("patched")]
    [TestCase("waiting token.held: another node comes first")]
    [TestCase("action-required: drain")]
    public void a_node_that_is_back_in_service_does_not_prevent_a_run(string state) =>
        Assert.That(Away("b", state), Is.Empty);

    [Test]
    public void the_published_state_of_this_node_does_not_prevent_its_run() =>
        Assert.That(Away("a", "drain"), Is.Empty);

    private static IEnumerable<Issue> Away(string node, string state) => FleetChecks.CheckOthersAreInService(
        Views.Cluster.With(node, n => n.Publishing((AttributeNames.State, state))));
}
