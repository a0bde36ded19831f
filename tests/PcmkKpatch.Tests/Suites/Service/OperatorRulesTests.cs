using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What abort, release and resume do.</summary>
public sealed class OperatorRulesTests
{
    [Test]
    public void a_node_that_only_waits_has_nothing_to_abort()
    {
        var story = Story.PatchingA();
        story.World.Admin.Hold(story.A);
        story.UntilReported(story.A, "schedule.hold");

        story.World.Admin.Abort(story.A);
        story.World.Admin.ClearHold(story.A);

        story.UntilFirstRunEnded().ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void abort_returns_a_node_whose_standby_came_back_after_its_waiting_worker_had_ended()
    {
        var story = Story.PatchingA();
        CibConfiguration? old = null;
        story.AtPhase(story.A, Phase.Drain, _ => old = story.A.Partition!.Cib.Configuration).UntilEnded();
        story.World.Admin.Hold(story.A);
        story.A.Disk.Installed = SimDisk.Patch(2);
        story.UntilReported(story.A, "schedule.hold").A.Worker.Terminate("stop");
        story.World.Admin.StandbyOn(story.A);
        story.Until(() => story.A.Wanted is null, "the agent is stopped").World.Admin.Push(old!);

        story.World.Admin.Abort(story.A);

        story.Until(() => !story.InOurStandby(story.A) && story.Token.State != TokenState.Held, "it has returned");
    }

    [TestCase(null, false, true, false)]
    [TestCase(null, true, false, false)]
    [TestCase("damaged", false, false, true)]
    public void without_a_run_abort_needs_the_token_or_a_damaged_journal(
        string? damaged, bool hasToken, bool isRefused, bool writesRequest)
    {
        var token = Token.Parked(hasToken ? "a" : "b", "run", "boot", default, "oops");

        var plan = OperatorRules.Abort(new JournalEntry(null, damaged), () => "a", () => token);

        Assert.That(plan.Refusal, Is.Null.Or.Contain("b is parked"));

        Assert.That((plan.Refusal is not null, plan.WritesRequest), Is.EqualTo((isRefused, writesRequest)));
    }

    // Law 7.
    [Test]
    public void release_quarantines_the_patch_of_a_node_that_never_comes_back()
    {
        var story = new Story();
        (story.A.NextLoad, story.A.StaysDown) = (LoadOutcome.PanicInLoad, true);
        story.Until(() => story.B.Partition!.StateOf(story.A) == MemberState.Down, "it is fenced");
        story.World.Run(TimeSpan.FromSeconds(10));

        story.World.Admin.Release();

        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        Assert.That(story.B.Partition!.Cib.Quarantines.Single().Build, Is.EqualTo(SimDisk.Patch(1).BuildId));
    }

    [TestCase(null, false, true)]
    [TestCase(null, true, false)]
    [TestCase("held v9", false, false)]
    public void resume_needs_an_agent_and_a_token_that_it_can_read(string? text, bool lacksAgent, bool isFreed)
    {
        var token = text is null ? null : Token.Parse(text);

        var plan = OperatorRules.Resume(token, () => lacksAgent, () => null);

        Assert.That((plan.Refusal is null, plan.Next), Is.EqualTo((isFreed, isFreed ? Token.Free : null)));
    }

    [Test]
    public void resume_leaves_a_run_and_a_parked_node_alone([Values(Phase.Drain, Phase.Parked)] Phase phase)
    {
        var story = Story.PatchingA(LoadOutcome.Warn);
        story.UntilPhase(story.A, phase).World.Run(TimeSpan.FromSeconds(1));
        var token = story.Token;

        story.World.Admin.Resume();

        Assert.That(story.Token, Is.EqualTo(token));
    }
}
