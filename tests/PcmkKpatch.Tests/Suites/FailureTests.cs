using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What follows from each failure.</summary>
public sealed class FailureTests
{
    [Test]
    public void a_refused_load_halts_the_rollout_and_the_node_returns_to_service()
    {
        var story = new Story();
        story.A.NextLoad = story.B.NextLoad = LoadOutcome.Refuse;

        story.UntilEnded();

        var failed = story.World[story.Token.Node];
        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
            Assert.That(story.Token.Reason, Does.Contain("Invalid module format"));
            Assert.That(failed.Disk.Last?.Verdict, Is.EqualTo(Verdict.LoadRefused));
            Assert.That(story.InOurStandby(failed), Is.False);
            Assert.That(story.World.Nodes.Count(n => n.Disk.Last is not null), Is.EqualTo(1), "only one node tried");
        }
    }

    // The agent does not run there, so the other nodes must learn it in another way.
    [TestCase(false)]
    [TestCase(true)]
    public void a_patch_that_crashed_a_node_stays_refused_while_you_keep_that_node_in_standby(bool isRebooted)
    {
        var story = new Story();
        story.A.NextLoad = LoadOutcome.PanicLate;
        story.AtPhase(story.B, Phase.Gate, _ => story.A.PowerOff("panic on probation"));
        story.Until(() => story.A.Disk.Quarantined.Count == 1 && story.A.Joined, "it is back");
        story.World.Admin.StandbyOn(story.A);
        story.Until(() => story.A.Running.Count == 0, "it is drained by the administrator");
        if (isRebooted)
            story.A.Reboot();
        var loads = story.World.Laws.Marks["load"];
        story.World.Admin.Resume();
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.World.Laws.Marks["load"], Is.EqualTo(loads));
        Assert.That(story.B.Worker.LastMessage, Does.Contain("patch.quarantined-elsewhere"));
    }

    [Test]
    public void a_quarantine_ends_on_its_node_when_you_clear_it_on_another_one()
    {
        var story = Story.PatchingA(LoadOutcome.PanicSoon).UntilEnded();
        Assert.That(story.A.Disk.Quarantined, Has.Count.EqualTo(1));

        story.A.NextLoad = LoadOutcome.Accept;
        story.World.Admin.ClearQuarantinesOfOthers();
        story.World.Admin.Resume();

        story.UntilAllPatched();
        Assert.That(story.A.Disk.Quarantined, Is.Empty);
    }

    [Test]
    public void the_token_is_released_even_if_the_end_of_the_probation_cannot_be_set()
    {
        var story = Story.PatchingA();
        story.A.FailingTool = ("Probation.SetEnd", TimeSpan.FromMinutes(3));
        story.Until(() => story.Token.State == TokenState.Held, "the run has the token");
        story.Until(() => story.Token.State == TokenState.Free, "other nodes need not wait for the disk");

        Assert.That(story.World.Now, Is.LessThan(TimeSpan.FromMinutes(3)));
        Assert.That(story.A.Disk.Probation, Is.Not.Null, "a crash is still blamed on the patch");
        story.UntilEnded();
    }

    [Test]
    public void a_module_left_by_a_refused_load_is_removed()
    {
        var story = Story.PatchingA(LoadOutcome.RefuseAndLeaveModule);

        story.UntilEnded();

        Assert.That(story.A.Kernel.View().Modules, Does.Not.Contain(story.A.Disk.Installed!.Name));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [Test]
    public void a_stalled_transition_is_reversed_and_halts_the_rollout()
    {
        var story = Story.PatchingA(LoadOutcome.Stall);

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            story.ExpectEnd(Verdict.Stalled, TokenState.Halted);
            Assert.That(story.A.Disk.Last?.Reason, Does.Contain("1 task has not switched: init[1]"));
            Assert.That(story.A.Disk.Last?.Evidence, Has.One.StartsWith("not switched: init[1]"));
            Assert.That(story.A.Kernel.View().Patches, Is.Empty);
            Assert.That(story.InOurStandby(story.A), Is.False);
        }
    }

    [Test]
    public void a_stalled_reversal_parks_the_node()
    {
        var story = Story.PatchingA(LoadOutcome.StallForGood);

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));
            Assert.That(story.A.Disk.Journal?.Verdict, Is.EqualTo(Verdict.ReversalStalled));
            Assert.That(story.InOurStandby(story.A), Is.True);
        }
    }

    [Test]
    public void a_parked_node_keeps_token_and_standby_until_you_abort()
    {
        var story = Story.PatchingA(LoadOutcome.Warn);
        story.UntilEnded();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));

        story.World.Run(TimeSpan.FromHours(1));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));
        Assert.That(story.InOurStandby(story.A), Is.True);

        story.World.Admin.Abort(story.A);
        story.UntilEnded();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void a_parked_node_returns_to_service_after_a_reset_and_halts()
    {
        var story = Story.PatchingA(LoadOutcome.StallForGood);
        story.UntilEnded();

        story.A.PowerOff("the administrator resets it");
        story.UntilEnded();

        story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
        Assert.That(story.Token.Reason, Does.StartWith("nodea crashed while it was parked"));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [TestCase(LoadOutcome.PanicInLoad)]
    [TestCase(LoadOutcome.PanicSoon)]
    public void a_crash_during_the_load_quarantines_the_patch_and_halts(LoadOutcome outcome)
    {
        var story = Story.PatchingA(outcome);

        story.UntilEnded();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(story.A.BootCount, Is.EqualTo(2));
            story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
            Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { story.A.Disk.Installed!.BuildId }));
        }

        // An administrator resumes without clearing the quarantine. The node is skipped, and says why.
        story.World.Admin.Resume();
        story.UntilEnded();
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("patch.quarantined"));
    }

    [Test]
    public void a_slow_drain_is_cancelled_and_tried_later()
    {
        var story = Story.PatchingA();
        story.World.Cluster.Resources.WillNotStop.Add("db");

        story.UntilFirstRunEnded();
        story.ExpectEnd(Verdict.DrainFailed, TokenState.Free);
        Assert.That(story.InOurStandby(story.A), Is.False);

        story.World.Cluster.Resources.WillNotStop.Clear();
        story.World.Run(story.World.Options.Policy.RetryDelay - TimeSpan.FromSeconds(3));
        Assert.That(story.World.Laws.Marks["phase Standby"], Is.EqualTo(1), "not at once");
        Assert.That(story.A.Worker.LastMessage, Does.Contain("schedule.postponed"));
        story.UntilAllPatched("it is patched at the next try");
    }

    // The DC logs each question.
    [Test]
    public void a_slow_drain_does_not_ask_the_dc()
    {
        var story = Story.PatchingA(policy: Parameters.Defaults with { Patch = Timing.Policy.Patch });
        story.World.Cluster.Resources.WillNotStop.Add("db");
        story.UntilPhase(story.A, Phase.Drain).World.Run(TimeSpan.FromSeconds(15));
        var ports = new List<string>();
        story.When(
            call =>
            {
                if (call.Node == story.A)
                    ports.Add(call.Port);
                return false;
            },
            _ => { });
        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(ports, Does.Not.Contain("Cluster.Read"));
        Assert.That(ports.Count(port => port == "Cluster.ReadNodes"), Is.InRange(29, 31));
    }

    [Test]
    public void resources_that_do_not_return_halt_the_rollout()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Load);
        story.World.Cluster.Resources.WillNotStart.Add(("db", null));

        story.UntilEnded();

        story.ExpectEnd(Verdict.ResourcesMissing, TokenState.Halted);
        Assert.That(story.Token.Reason, Does.Contain("db is active 2 of 3 times"));
    }

    [TestCase(false, Verdict.Patched, TokenState.Free)]
    [TestCase(true, Verdict.Aborted, TokenState.Halted)]
    public void a_transition_that_ends_at_the_last_moment_is_not_reversed(
        bool aborted, Verdict verdict, TokenState token)
    {
        var story = Story.PatchingA(LoadOutcome.Stall);
        story.AtPhase(story.A, Phase.Reverse, _ => story.A.Kernel.Finish(story.A.Disk.Installed!.Name));
        if (aborted)
        {
            story.Until(() => story.A.Kernel.InTransition, "the patch transition is under way");
            story.World.Admin.Abort(story.A);
        }

        story.UntilEnded();

        story.ExpectEnd(verdict, token);
        Assert.That(story.A.PatchIsDue(), Is.False);
    }

    [TestCase(false)]
    [TestCase(true)]
    public void a_crash_during_the_load_quarantines_the_patch_even_if_the_journal_is_lost(bool released)
    {
        var story = Story.PatchingA(LoadOutcome.PanicInLoad);
        story.Until(() => !story.A.PoweredOn, "it dies");
        story.A.Disk.LoseJournal(damaged: false);
        story.Until(() => story.B.Partition!.StateOf(story.A) == MemberState.Down, "it is fenced");
        if (released)
            story.World.Admin.Release();

        story.UntilEnded();

        Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { story.A.Disk.Installed!.BuildId }));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Halted));
    }

    [Test]
    public void our_standby_is_cleared_again_if_it_reappears_at_the_release()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Release, world =>
            world.Cluster.SetPermanent(story.A, story.A, Standby.OurValue, Writer.Cluster));

        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void a_journal_lost_before_the_load_halts_and_the_node_returns_to_service()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Drain);
        story.A.Disk.LoseJournal(damaged: false);

        story.UntilEnded();

        story.ExpectEnd(Verdict.JournalLost, TokenState.Halted);
    }

    // Law 7: only the token says with which patch it crashed.
    [Test]
    public void a_node_that_crashes_during_the_load_and_gets_a_new_disk_quarantines_the_patch()
    {
        var story = Story.PatchingA();
        story.When(call => call.Port == "Kernel.Load", _ =>
        {
            story.A.PowerOff("panics");
            story.A.Disk.LoseJournal(damaged: false);
            story.A.Disk.Probation = null;
        });

        story.UntilEnded();

        story.ExpectEnd(Verdict.JournalLost, TokenState.Halted);
        Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { SimDisk.Patch(1).BuildId }));
    }

    [Test]
    public void a_damaged_journal_during_the_transition_parks_the_node()
    {
        var story = Story.PatchingA();
        story.When(call => call.Port == "Kernel.Read" && story.A.Kernel.InTransition, world =>
        {
            story.A.Disk.LoseJournal(damaged: true);
            // This abort does not count, because the node was not parked yet.
            world.Admin.Abort(story.A);
        });

        story.UntilEnded();

        Assert.That(story.Token.State, Is.EqualTo(TokenState.Parked));
        Assert.That(story.Token.Reason, Does.Contain("damaged"));
        Assert.That(story.InOurStandby(story.A), Is.True);
    }

    [Test]
    public void a_worker_killed_right_after_taking_the_token_keeps_it()
    {
        var story = Story.PatchingA();
        story.When(call => call.Node == story.A && call.Port == "Token.Swap", (_, _) => Fault.CrashAfter);
        story.Until(() => story.Token.State == TokenState.Held, "it is taken");
        var taken = story.Token.Run;

        story.UntilEnded();

        Assert.That((story.A.Disk.Last?.Id, story.A.Disk.Last?.Verdict), Is.EqualTo((taken, Verdict.Patched)));
        Assert.That(story.A.Disk.Last?.TokenTaken, Is.Not.Null);
    }

    // An administrator frees the token, so nothing in the cluster shows that this node was loading a patch. Then its
    // journal is lost.
    private static Story UnjudgedPatch(Policy? policy = null)
    {
        var story = Story.PatchingA(policy: policy);
        story.UntilPhase(story.A, Phase.Soak);
        story.World.Admin.EditToken(Token.Free.Text);
        // If the agent has not started again, its parameters are unknown, and the default probation applies.
        story.Until(
            () => story.A is { Disk.Journal.Phase: Phase.Confirm, Wanted: not null },
            "the agent is back, and the run continues");
        story.A.Disk.LoseJournal(damaged: false);
        return story.Until(() => story.A.Disk.Probation is { EndsAt: not null }, "it is on probation");
    }

    [TestCase(false)]
    [TestCase(true)]
    public void a_patch_of_an_unknown_run_gets_a_probation(bool noneIsWantedAfterARun)
    {
        var story = UnjudgedPatch(noneIsWantedAfterARun ? Timing.Policy with { Probation = TimeSpan.Zero } : null);

        story.A.PowerOff("a panic");
        story.UntilEnded();

        Assert.That(story.A.Disk.Quarantined, Is.EqualTo(new[] { story.A.Disk.Installed!.BuildId }));
    }

    [Test]
    public void a_clean_reboot_ends_that_probation_too()
    {
        var story = UnjudgedPatch();

        story.A.Reboot();
        story.UntilEnded();

        Assert.That((story.A.Disk.Quarantined, story.A.PatchIsDue()), Is.EqualTo((Array.Empty<string>(), false)));
    }

    [Test]
    public void a_probation_that_is_over_is_removed()
    {
        var story = new Story();
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Run(TimeSpan.FromMinutes(1));
        story.A.Disk.Probation = new PatchProbation(story.A.BootId, "kpatch_1", "b01d") { EndsAt = TimeSpan.Zero };
        story.A.Worker.Start();

        story.UntilEnded();

        Assert.That(story.A.Disk.Probation, Is.Null);
        Assert.That(story.A.Disk.Quarantined, Is.Empty);
    }

    [Test]
    public void that_probation_ends_if_the_node_does_not_crash()
    {
        var story = UnjudgedPatch();

        story.Until(() => story.A.Disk.Probation is null, "its probation is over");

        Assert.That((story.A.Disk.Quarantined, story.A.PatchIsDue()), Is.EqualTo((Array.Empty<string>(), false)));
    }
}
