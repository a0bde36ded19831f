using NUnit.Framework;

namespace PcmkKpatch.Tests.Runs;

public sealed class NodeReportsTests
{
    private static readonly NodeReport s_report =
        new(new Possession("6.1", ["kpatch_2"])) { Due = DueKinds.None, Product = "0.4.0" };

    [TestCase("0.4.0", true, "kpatch_2")]
    [TestCase("0.4.0", false, null)]
    [TestCase("0.3.0", false, "kpatch_1")]
    [TestCase("0.3.0", true, "kpatch_1", Description = "it was downgraded")]
    public void only_the_report_of_an_older_node_is_guessed(string version, bool hasReport, string? patch)
    {
        var node = Views.Node("b").Publishing(
            (AttributeNames.Product, version), (AttributeNames.Kernel, "6.1"), (AttributeNames.Patch, "kpatch_1"));

        Assert.That(Read(node, hasReport ? s_report : null)?.Has.Patches.Single(), Is.EqualTo(patch));
    }

    [Test]
    public void without_the_agent_a_report_only_says_what_the_node_has()
    {
        var report = Read(Views.Node("b"), s_report)!;

        Assert.That((report.Has.Kernel, report.Due), Is.EqualTo(("6.1", (DueKinds?)null)));
    }

    [TestCase(DueKinds.Rehearsal, false)]
    [TestCase(DueKinds.Rehearsal | DueKinds.Patch, true)]
    [TestCase(null, null)]
    public void a_rehearsal_does_not_hide_whether_work_is_due(DueKinds? due, bool? hasWork) =>
        Assert.That(NodeReport.Parse((s_report with { Due = due }).Text)!.HasWork, Is.EqualTo(hasWork));

    [Test]
    public void what_a_later_version_adds_is_ignored()
    {
        var report = NodeReport.Parse("report v1 kernel=6.1 due=patch,firmware doing=dreaming colour=red")!;

        Assert.That((report.Due, report.WantsToken), Is.EqualTo((DueKinds.Patch, false)));
    }

    [TestCase("due", true)]
    [TestCase("waiting token.held: another node comes first", true)]
    [TestCase("waiting schedule.window: no window is open", true)]
    [TestCase("waiting token.missing: no rollout is allowed", true)]
    [TestCase("waiting schedule.hold: node1 is held", false)]
    [TestCase("waiting schedule.hold-all: all nodes are held", true)]
    [TestCase("waiting cluster.quorum: the DC has no quorum", true)]
    [TestCase("waiting rehearsal.under-way: a rehearsal is in progress", true)]
    [TestCase("waiting fleet.away: node1 is still in its run", true)]
    [TestCase("action-required token.missing: there is no token. To do: allow it", true)]
    [TestCase("action-required token.reboot: node1 has not returned. To do: look at it", true)]
    [TestCase("action-required drain.interleave: fs-clone lacks interleave=true. To do: set it", true)]
    [TestCase("waiting cluster.new-issue: only a newer version knows this", true)]
    [TestCase("waiting new.issue: only a newer version knows this", false)]
    [TestCase("waiting schedule.postponed cluster.quorum: the last run ended with: no quorum", false)]
    [TestCase("waiting: cannot continue: the disk is full", false)]
    [TestCase("refused cluster.quorum: the DC has no quorum", false)]
    [TestCase("action-required: check the node", false)]
    [TestCase("parked: check the node", false)]
    [TestCase("idle", false)]
    [TestCase("soak", false)]
    [TestCase("patched", false)]
    [TestCase("", false)]
    public void only_an_older_node_that_waits_for_another_one_is_in_the_queue(string state, bool wants) => Assert.That(
        Read(Views.Node("b").Publishing((AttributeNames.State, state)), null)!.WantsToken, Is.EqualTo(wants));

    private static NodeReport? Read(NodeView node, NodeReport? report)
    {
        var published = new Dictionary<string, string> { [node.Name] = report?.Text ?? "" };
        return new NodeReports(Views.Cluster with { Nodes = [node] }, published, () => []).Of(node.Name);
    }
}
