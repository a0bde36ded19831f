using NUnit.Framework;

namespace PcmkKpatch.Tests.Runs;

public sealed class NodeStateTests
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(2);

    [TestCase("idle", "idle", "", "")]
    [TestCase("drain rehearsal", "drain", "rehearsal", "")]
    [TestCase("parked: services are down. To do: run: abort", "parked", "", "services are down. To do: run: abort")]
    [TestCase("waiting schedule.window: no window is open", "waiting", "schedule.window", "no window is open")]
    [TestCase("waiting a.b c.d: e", "waiting", "a.b c.d", "e")]
    [TestCase("", "", "", "")]
    public void a_state_is_published_as_a_line(string line, string word, string cause, string text)
    {
        var state = new NodeState(word, cause, text);

        Assert.That(NodeState.Parse(line), Is.EqualTo(state));
        Assert.That(state.ToAttribute(), Is.EqualTo(line));
    }

    [Test]
    public void a_long_text_is_cut()
    {
        var state = NodeState.RequireAction(new string('a', 300), "fencing.disabled");

        Assert.That(state.ToAttribute(), Is.EqualTo($"action-required fencing.disabled: {new string('a', 200)}..."));
    }

    [Test]
    public void why_you_must_act_and_what_to_do_are_one_text()
    {
        const string Why = "services are down";
        const string WhatToDo = "run: abort. To do: no more";

        Assert.That(new RequiredAction(Why, WhatToDo).ToString(), Is.EqualTo($"{Why}. To do: {WhatToDo}"));
        Assert.That(
            Core.Stored.JoinedText.Read($"{Why}. To do: {WhatToDo}"), Is.EqualTo(new RequiredAction(Why, WhatToDo)));
        Assert.That(Core.Stored.JoinedText.Read(Why), Is.EqualTo(new RequiredAction(Why)));
    }

    [TestCase("idle", false)]
    [TestCase("patched", false)]
    [TestCase("rebooted", false)]
    [TestCase("due", true)]
    [TestCase("waiting schedule.window: no window is open", true)]
    [TestCase("refused cluster.quorum: the DC has no quorum", true)]
    [TestCase("agent-stopped: the agent was stopped on this node", true)]
    [TestCase("drain-failed: not drained in 600 s", true)]
    [TestCase("parked: reboot node3", true)]
    [TestCase("action-required token.missing: no rollout is allowed. To do: allow it", true)]
    [TestCase("action-required patch.damaged: the patch is damaged", null)]
    [TestCase("resources-missing: web is not active", null)]
    [TestCase("taken-away: the token was taken away", null)]
    [TestCase("rehearsed", null)]
    [TestCase("drain rehearsal: db is active still", null)]
    [TestCase("ready", null)]
    [TestCase("12", null)]
    [TestCase("", null)]
    public void the_published_state_tells_whether_a_patch_is_due(string state, bool? due) =>
        Assert.That(NodeState.Parse(state).IsDue, Is.EqualTo(due));

    [Test]
    public void in_every_phase_a_patch_is_due([Values] Phase phase)
    {
        var state = new NodeState(phase.Word());

        Assert.That((state.RunPhase, state.IsDue), Is.EqualTo(((Phase?)phase, (bool?)true)));
    }

    [TestCase("waiting schedule.window: no window is open", true)]
    [TestCase("waiting: cannot continue: the disk is full", true)]
    [TestCase("waiting token.missing: no rollout is allowed", false)]
    [TestCase("waiting token.held: another node comes first", false)]
    [TestCase("due", false)]
    public void a_node_that_only_waits_for_another_one_or_for_you_is_not_kept_waiting(string state, bool kept) =>
        Assert.That(NodeState.Parse(state).IsKeptWaiting, Is.EqualTo(kept));

    [TestCase(false, "waiting: cannot continue: run.journal: the disk is full")]
    [TestCase(true, "action-required: cannot continue: run.journal: the disk is full")]
    public void a_failure_that_lasts_needs_the_administrator(bool isReported, string published)
    {
        var failure = new ToolFailedException("run.journal", null, "the disk is full");

        Assert.That(NodeState.OfFailure(failure, isReported).ToString(), Is.EqualTo(published));
    }

    [TestCase(Phase.Acquire, null)]
    [TestCase(Phase.Gate, "drain")]
    [TestCase(Phase.Standby, "drain")]
    [TestCase(Phase.Drain, "drain")]
    [TestCase(Phase.Install, "install")]
    [TestCase(Phase.Load, null)]
    [TestCase(Phase.Reverse, null)]
    [TestCase(Phase.Verify, null)]
    [TestCase(Phase.Soak, null)]
    [TestCase(Phase.Rollback, "rollback")]
    [TestCase(Phase.Unstandby, "unstandby")]
    [TestCase(Phase.Confirm, "unstandby")]
    [TestCase(Phase.Pause, "pause")]
    [TestCase(Phase.Persist, null)]
    [TestCase(Phase.Release, null)]
    [TestCase(Phase.Parked, "parked")]
    public void short_waits_are_not_published(Phase phase, string? published) =>
        Assert.That(StepResult.AtOnce(In(phase)).State?.ToString(), Is.EqualTo(published));

    [TestCase(Phase.Acquire, "waiting", null)]
    [TestCase(Phase.Drain, "", "drain")]
    [TestCase(Phase.Confirm, "db is not active yet", "confirm: db is not active yet")]
    [TestCase(Phase.Parked, "parked: the kernel warned", "parked: the kernel warned")]
    public void progress_is_described(Phase phase, string say, string? progress) =>
        Assert.That(StepResult.Wait(In(phase), s_poll, say).Progress?.ToString(), Is.EqualTo(progress));

    [TestCase(Phase.Gate, "waiting until the cluster has come to rest", "drain")]
    [TestCase(Phase.Drain, "2 resources are active still", "drain")]
    [TestCase(Phase.Soak, "waiting for 40 s more", "soak")]
    public void a_run_publishes_its_phase(Phase phase, string say, string published) =>
        Assert.That(StepResult.Wait(In(phase), s_poll, say).State?.ToString(), Is.EqualTo(published));

    [TestCase(Phase.Parked, "parked: the kernel warned", "parked: the kernel warned")]
    [TestCase(Phase.Confirm, "stop dlm_controld", "action-required: stop dlm_controld")]
    public void a_run_that_needs_you_publishes_why(Phase phase, string say, string published) =>
        Assert.That(StepResult.WaitForYou(In(phase), s_poll, new(say)).State?.ToString(), Is.EqualTo(published));

    [TestCase(Verdict.Patched, null, "patched")]
    [TestCase(Verdict.Refused, "gate.command", "refused gate.command: not now")]
    [TestCase(Verdict.DrainFailed, null, "drain-failed: not now (gate.command)")]
    public void an_ended_run_publishes_its_result(Verdict verdict, string? refusedBy, string published)
    {
        var run = In(Phase.Release) with
        {
            Verdict = verdict,
            Reason = "not now (gate.command)",
            RefusedBy = refusedBy,
        };
        var releasing = run with { TokenRelease = TokenRelease.Begun };

        Assert.That(StepResult.Done("it has ended", run).State?.ToString(), Is.EqualTo(published));
        Assert.That(StepResult.Wait(releasing, s_poll, "").State?.ToString(), Is.EqualTo(published));
    }

    [Test]
    public void without_a_run_a_node_is_idle() =>
        Assert.That(StepResult.Done("no patch is due on this node").State, Is.EqualTo(NodeState.Idle));

    private static Run In(Phase phase) => Views.Run with { Phase = phase };
}
