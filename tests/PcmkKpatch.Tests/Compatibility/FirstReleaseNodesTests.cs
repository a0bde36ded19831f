using NUnit.Framework;
using PcmkKpatch.Core.Compatibility;
using PcmkKpatch.Tests.Checks;

namespace PcmkKpatch.Tests.Compatibility;

public sealed class FirstReleaseNodesTests
{
    private const string Run = "node=a run=r boot=b since=2026-01-31T22:15:00Z why=";
    private static readonly Token s_oldToken = FirstReleaseToken.Parse("free");
    private static readonly ClusterView s_withFirst = WithB(("kpatch-product", "0.1.0"), ("kpatch-since", "kernel="));
    private static readonly ClusterView s_withSecond =
        s_withFirst.With("b", node => node.Publishing(("kpatch-packages", "rpm=1")));

    [Test]
    public void no_run_starts_beside_the_first_release_even_with_a_token_of_today() =>
        FirstReleaseNodes.Check(Token.Free, s_withFirst).Expect("upgrade.nodes-left");

    [Test]
    public void runs_start_beside_the_second_release() => FirstReleaseNodes.Check(Token.Free, s_withSecond).Expect();

    [Test]
    public void no_run_starts_beside_an_older_node_that_has_a_quarantine_of_the_first_release() => FirstReleaseNodes
        .Check(Token.Free, s_withSecond.With("b", node => node.Publishing(("kpatch-quarantine", "abc1"))))
        .Expect("upgrade.nodes-left");

    [Test]
    public void no_run_starts_with_the_old_token()
    {
        FirstReleaseNodes.Check(s_oldToken, s_withSecond).Expect("upgrade.nodes-left");
        FirstReleaseNodes.Check(s_oldToken, Views.Cluster).Expect("upgrade.token-old");
    }

    [Test]
    public void neither_check_can_be_switched_off() =>
        Assert.That(Catalogue.SettableIds, Has.None.StartsWith("upgrade."));

    [TestCase("free", PropertyStep.Move)]
    [TestCase($"halted {Run}", PropertyStep.Move)]
    [TestCase($"held {Run}", PropertyStep.Guard)]
    [TestCase($"parked {Run}", PropertyStep.Guard)]
    [TestCase("damaged", PropertyStep.Guard)]
    public void the_token_only_moves_if_no_run_has_it(string token, PropertyStep step) => Assert.That(
        FirstReleaseNodes.ChooseStep(FirstReleaseToken.Parse(token), hasGuard: false, Views.Cluster), Is.EqualTo(step));

    [Test]
    public void the_token_stays_while_a_member_is_older_or_down()
    {
        ClusterView[] views = [s_withFirst, s_withSecond, Views.Cluster.With("b", n => n with { Online = false })];

        var steps = views.Select(view => FirstReleaseNodes.ChooseStep(s_oldToken, hasGuard: true, view));

        Assert.That(steps, Has.All.EqualTo(PropertyStep.Wait));
    }

    [Test]
    public void without_an_old_token_the_rest_moves_at_once() =>
        Assert.That(FirstReleaseNodes.ChooseStep(null, hasGuard: true, s_withFirst), Is.EqualTo(PropertyStep.Move));

    [Test]
    public void the_guard_holds_all_nodes_without_an_end() =>
        Assert.That(Hold.Parse(FirstReleaseNodes.Guard) is { IsUnreadable: false, Node: null, Until: null });

    [TestCase("0.1.0", "abc1", "def2")]
    [TestCase("", "abc1", "def2")]
    [TestCase("0.2.0")]
    public void the_quarantines_of_a_node_are_copied_until_it_is_upgraded(string version, params string[] builds)
    {
        var view = WithB(("kpatch-product", version), ("kpatch-quarantine", "abc1,<x>,,def2"));

        var copies = FirstReleaseNodes.FindQuarantines(view, default).ToList();

        Assert.That(copies.Select(copy => copy.Build), Is.EqualTo(builds));
        Assert.That(copies.TrueForAll(copy => copy.Node == "b" && FirstReleaseNodes.IsCopy(copy)));
    }

    [TestCase("needs attention: it hangs", "action-required: it hangs")]
    [TestCase("waiting for a, whose turn it is", "waiting token.held: another node comes first")]
    [TestCase("drain: rehearsal", "drain rehearsal")]
    [TestCase("loadrefused: insmod: ERROR", "load-refused: insmod: ERROR")]
    [TestCase("draintooslow: db", "drain-failed: db")]
    [TestCase("notsettled: db", "resources-missing: db")]
    [TestCase("soak", "soak")]
    [TestCase("refused patch.kernel: it is for another kernel", "refused patch.kernel: it is for another kernel")]
    public void the_state_of_an_older_node_gets_the_words_of_today(string old, string today)
    {
        var view = FirstReleaseWords.Translate(WithB(("kpatch-product", "0.1.0"), ("kpatch-state", old)));

        Assert.That(view.Node("b")!.State, Is.EqualTo(today));
    }

    [Test]
    public void the_rehearsal_of_an_older_node_is_read_whole()
    {
        var view = WithB(("kpatch-product", "0.1.0"), ("kpatch-rehearsed", "e9 draintooslow drain=0.5 home=2.0"));

        var outcome = RehearsalOutcome.On(FirstReleaseWords.Translate(view).Node("b")!)!;

        Assert.That((outcome.Verdict, outcome.Drain.ReturnTime), Is.EqualTo(("drain-failed", TimeSpan.FromSeconds(2))));
    }

    [Test]
    public void a_history_gets_the_words_of_today() => Assert.That(
        FirstReleaseWords.TranslateHistory("history v1 node=a verdict=nodedown tries=2 verdict=later why=tries"),
        Is.EqualTo("history v1 node=a verdict=node-down postponed=2 verdict=later why=tries"));

    [TestCase("y", null, false, true, false, "standby")]
    [TestCase("y", "on", false, true, true, "standby")]
    [TestCase("on", null, true, true, true, "#health-pcmk-kpatch")]
    [TestCase("y", "off", true, true, false, "standby", "#health-pcmk-kpatch")]
    [TestCase("on", null, false, false, true)]
    [TestCase(null, "y", false, true, false)]
    public void only_the_attributes_of_an_old_run_are_ours(
        string? transient, string? permanent, bool hasHealth, bool isOurs, bool isYours, params string[] deleted)
    {
        var marks = new FirstReleaseMarks(new Standby(transient, permanent), hasHealth);

        Assert.That((marks.AsStandby().IsOurs, marks.AsStandby().IsAdministrators), Is.EqualTo((isOurs, isYours)));
        Assert.That(marks.Names, Is.EqualTo(deleted));
    }

    private static ClusterView WithB(params (string, string)[] attributes) =>
        Views.Cluster.With("b", node => node.Publishing(attributes));
}
