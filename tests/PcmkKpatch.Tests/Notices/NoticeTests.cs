using NUnit.Framework;

namespace PcmkKpatch.Tests.Notices;

public sealed class NoticeTests
{
    private static readonly PatchModule s_patch = new("/p/kpatch-1.ko", "kpatch_1", "b1", "5.14", true);

    /// <summary>A notice with all fields.</summary>
    internal static Notice Full { get; } = new(Event.RolloutHalted, "node1", "no room")
    {
        By = "anna",
        Run = Views.Run with
        {
            Id = "r1",
            Patch = s_patch,
            Rehearsal = new RehearsalNotes { Id = "h1" },
            Verdict = Verdict.LoadRefused,
        },
    };

    [Test]
    public void a_notice_has_all_known_fields() =>
        Assert.That(
            Full.Fields(),
            Is.EqualTo(
                new[]
                {
                    ("EVENT", "rollout-halted"),
                    ("NODE", "node1"),
                    ("RUN", "r1"),
                    ("PHASE", "release"),
                    ("VERDICT", "load-refused"),
                    ("PATCH", "kpatch_1"),
                    ("REHEARSAL", "h1"),
                    ("BY", "anna"),
                    ("WHY", "no room"),
                }));

    [Test]
    public void all_field_names_are_declared() =>
        Assert.That(Full.Fields().Select(field => field.Name), Is.EqualTo(Notice.FieldNames));

    [Test]
    public void unknown_fields_are_left_out() =>
        Assert.That(
            new Notice(Event.HoldPlaced, "n", "w").Fields(),
            Is.EqualTo(new[] { ("EVENT", "hold-placed"), ("NODE", "n"), ("WHY", "w") }));

    [Test]
    public void a_name_cannot_inject_another_field()
    {
        const string Hostile = "x\nPCMK_KPATCH_EVENT=resumed\r\n\u001b[2J\u2028\u202e\0=";
        var notice = Full with
        {
            Node = Hostile,
            Why = Hostile + new string('y', 100_000),
            By = Hostile,
            Run = Full.Run! with { Id = Hostile, Patch = s_patch with { Name = Hostile } },
        };

        foreach (var (name, value) in notice.Fields())
        {
            Assert.That(value, Does.Not.Match(@"[\p{C}\u2028\u2029]"), name);
            Assert.That(value, Has.Length.LessThanOrEqualTo(4000), name);
        }

        Assert.That(notice.Fields().Select(field => field.Name), Is.EqualTo(Full.Fields().Select(field => field.Name)));
    }

    [TestCase("idle", "5.14", "kpatch_1", true)]
    [TestCase("patched", "5.14", "other kpatch_1", true)]
    [TestCase("idle", "6.1", "none", true, Description = "another kernel has other patches")]
    [TestCase("idle", "5.14", "none", false, Description = "it is not there")]
    [TestCase("idle", "5.14", "kpatch_10", false)]
    [TestCase("due", "5.14", "kpatch_1", false)]
    [TestCase("waiting token.held: another node comes first", "5.14", "none", false)]
    [TestCase("action-required: something", "5.14", "kpatch_1", false)]
    [TestCase("", "5.14", "kpatch_1", false, Description = "its agent is stopped")]
    [TestCase("idle", "", "kpatch_1", false)]
    public void a_rollout_is_complete_if_every_other_node_reports_it(
        string state, string kernel, string patch, bool done) =>
        Assert.That(
            StepNotices.IsRolloutComplete(s_patch, View(Node("other", state, kernel, patch))), Is.EqualTo(done));

    [Test]
    public void a_missing_node_leaves_the_rollout_incomplete() =>
        Assert.That(
            StepNotices.IsRolloutComplete(
                s_patch, View(Node("other", "idle", "5.14", "kpatch_1") with { Online = false })),
            Is.False);

    [Test]
    public void this_node_and_remote_nodes_do_not_count() =>
        Assert.That(
            StepNotices.IsRolloutComplete(
                s_patch,
                View(
                    Node("here", "release", "5.14", "none"),
                    Node("far", "idle", "5.14", "none") with { IsMember = false })),
            Is.True);

    [TestCase("5.14", "none", true)]
    [TestCase("5.14", "kpatch_1", false)]
    [TestCase("6.1", "none", false)]
    public void the_end_of_a_rollout_names_a_remote_node_that_lacks_the_patch(string kernel, string patch, bool isNamed)
    {
        var view = View(Node("far-away", "idle", kernel, patch) with { IsMember = false });
        var step = StepResult.Done("", Views.Run with { Verdict = Verdict.Patched, Patch = s_patch }) with
        {
            IsRolloutComplete = true,
            LeftOut = StepNotices.FindLeftOut(s_patch, view),
        };

        var text = StepNotices.Find(step).Single(notice => notice.Event == Event.RolloutFinished).Why;

        Assert.That((text.Contains("far-away"), text.Contains("all nodes")), Is.EqualTo((isNamed, false)), text);
    }

    private static ClusterView View(params NodeView[] nodes) =>
        Views.Cluster with { LocalNode = "here", Nodes = nodes };

    private static NodeView Node(string name, string state, string kernel, string patch) =>
        Views.Node(name).Publishing(
            (AttributeNames.State, state), (AttributeNames.Kernel, kernel), (AttributeNames.Patch, patch));
}
