using NUnit.Framework;
using PcmkKpatch.Core.Stored;
using PcmkKpatch.Tests.Checks;

namespace PcmkKpatch.Tests.Compatibility;

public sealed class FirstReleaseNodesTests
{
    private const string Run = "node=a run=r boot=b since=2026-01-31T22:15:00Z why=";
    private static readonly Token s_oldToken = FirstReleaseToken.Parse("free");
    private static readonly ClusterView s_withOld = WithB(("kpatch-product", "0.1.0"));

    [Test]
    public void no_run_starts_beside_an_old_node_even_with_a_token_of_today() =>
        FirstReleaseNodes.Check(Token.Free, s_withOld).Expect("upgrade.nodes-left");

    [Test]
    public void runs_start_beside_the_last_release() =>
        FirstReleaseNodes.Check(Token.Free, WithB(("kpatch-product", "0.2.0"))).Expect();

    [Test]
    public void no_run_starts_with_the_old_token()
    {
        FirstReleaseNodes.Check(s_oldToken, s_withOld).Expect("upgrade.nodes-left");
        FirstReleaseNodes.Check(s_oldToken, Views.Cluster).Expect("upgrade.token-old");
    }

    [Test]
    public void the_old_token_is_not_resumed()
    {
        var plan = OperatorRules.Resume(FirstReleaseToken.Parse($"halted {Run}"), () => false, () => null);

        Assert.That(plan.Refusal, Does.Contain("(upgrade.token-old)"));
        Assert.That(plan.Next, Is.Null);
    }

    [Test]
    public void neither_check_can_be_switched_off() =>
        Assert.That(Catalogue.SettableIds, Has.None.StartsWith("upgrade."));

    [Test]
    public void the_token_moves_in_any_state(
        [Values("free", $"halted {Run}", $"held {Run}", $"parked {Run}", "damaged")] string token) =>
        Assert.That(FirstReleaseNodes.MayMove(FirstReleaseToken.Parse(token), Views.Cluster), Is.True);

    [Test]
    public void the_token_stays_while_a_member_is_old_or_down()
    {
        ClusterView[] views = [s_withOld, Views.Cluster.With("b", node => node with { Online = false })];

        Assert.That(views.Select(view => FirstReleaseNodes.MayMove(s_oldToken, view)), Has.All.False);
    }

    [Test]
    public void without_an_old_token_the_rest_moves_at_once() =>
        Assert.That(FirstReleaseNodes.MayMove(null, s_withOld), Is.True);

    [Test]
    public void a_history_gets_the_words_of_today() => Assert.That(
        FirstReleaseWords.TranslateHistory("history v1 node=a verdict=nodedown tries=2 verdict=later why=tries"),
        Is.EqualTo("history v1 node=a verdict=node-down postponed=2 verdict=later why=tries"));

    [TestCase("verdict=draintooslow home=2.0", "verdict=drain-failed return=2.0")]
    [TestCase("verdict=notsettled", "verdict=resources-missing")]
    public void what_was_renamed_in_a_history_gets_its_new_name(string old, string today) =>
        Assert.That(FirstReleaseWords.TranslateHistory(old), Is.EqualTo(today));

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
