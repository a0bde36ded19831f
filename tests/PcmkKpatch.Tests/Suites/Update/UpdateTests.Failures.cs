using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>An update fails after its node has left the cluster.</summary>
public sealed partial class UpdateTests
{
    [Test]
    public void a_node_on_which_nothing_was_installed_returns_and_halts_the_rollout([Values] bool isStarted)
    {
        var story = Failing(TransactionOutcome.FailsAtOnce);
        story.A.Packages.UnitFails = !isStarted;

        story.UntilEnded().ExpectEnd(Verdict.UpdateFailed, TokenState.Halted);

        Assert.That((story.InOurStandby(story.A), story.A.BootCount), Is.EqualTo((false, 1)));
        ExpectOthersUnchanged(story);
    }

    [Test]
    public void after_a_failed_scriptlet_the_node_joins_parked_until_it_is_repaired([Values] bool isAborted)
    {
        var story = Failing(TransactionOutcome.PostFails).UntilEnded();

        Assert.That((story.Token.State, story.InOurStandby(story.A)), Is.EqualTo((TokenState.Parked, true)));
        Assert.That(story.Token.Reason, Does.Contain("scriptlet"));
        Assert.That(story.A.Runtime.RequiredAction, Does.Contain("update --repair"));
        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.Release));
        ExpectOthersUnchanged(story);

        story.A.Packages.NextOutcome = TransactionOutcome.Complete;
        if (isAborted)
        {
            story.World.Admin.Abort(story.A);
            story.UntilEnded().World.Admin.Resume();
        }
        else
        {
            Assert.That(story.World.Admin.Updates.Repair(story.A), Is.Null);
        }

        ExpectAllUpdated(story);
        Assert.That(story.A.Packages.Unfinished, Is.Empty);
    }

    [TestCase("drbd", "", false)]
    [TestCase("t10_pi", "", true)]
    [TestCase("t10_pi", "reboot.modules-missing=refuse", false)]
    public void a_kernel_that_lacks_a_module_is_only_booted_if_that_may_have_been_renamed(
        string module, string gates, bool isBooted)
    {
        var story = Requested(new WorldOptions { Policy = Timing.Policy with { Gates = gates } });
        story.A.Packages.MissingModule = (module, IsNeeded: module == "drbd");

        story.UntilEnded();

        Assert.That(story.A.BootCount > 1, Is.EqualTo(isBooted));
        Assert.That(story.Token.Reason.Contains(module), Is.Not.EqualTo(isBooted));
    }

    [TestCase(TransactionOutcome.PreFails, "(update.missing)")]
    [TestCase(TransactionOutcome.SkipsOne, "(update.missing)")]
    [TestCase(TransactionOutcome.LeavesOld, "(update.doubled)")]
    [TestCase(TransactionOutcome.Killed, "interrupted")]
    public void a_half_updated_node_stays_out_until_you_repair_it(TransactionOutcome outcome, string reason)
    {
        var story = Failing(outcome).UntilEnded();

        ExpectOutside(story, reason);
        story.A.Packages.NextOutcome = TransactionOutcome.Complete;
        Assert.That(story.World.Admin.Updates.Repair(story.A), Is.Null);
        ExpectAllUpdated(story);
    }

    [Test]
    public void a_repair_fetches_what_it_lacks()
    {
        var story = Failing(TransactionOutcome.Killed).UntilEnded();

        story.A.Packages.DeleteDownloads();
        story.A.Packages.NextOutcome = TransactionOutcome.Complete;
        story.World.Admin.Updates.Repair(story.A);

        ExpectAllUpdated(story);
    }

    [Test]
    public void a_repair_that_cannot_fetch_leaves_the_node_outside_and_works_later()
    {
        var story = Failing(TransactionOutcome.Killed).UntilEnded();

        story.A.Packages.DeleteDownloads();
        (story.A.Packages.NextOutcome, story.A.Packages.Obstacle) = (TransactionOutcome.Complete, "Status code: 404");
        story.World.Admin.Updates.Repair(story.A);

        ExpectOutside(story.UntilEnded(), "404");
        story.A.Packages.Obstacle = null;
        story.World.Admin.Updates.Repair(story.A);
        ExpectAllUpdated(story);
    }

    [Test]
    public void if_the_repair_after_a_power_cut_fails_the_node_does_not_join_and_the_others_notify_you()
    {
        var story = Requested();
        story.Until(() => story.A.Packages.Installed.Contains(s_newApp), "half is installed").A.PowerOff("power cut");
        story.A.Packages.NextOutcome = TransactionOutcome.Killed;

        story.UntilEnded().World.Run(Policy.UsualAbsence + TimeSpan.FromMinutes(1));

        ExpectOutside(story, "interrupted");
        Assert.That(story.B.Worker.Notices.Concat(story.B.Agent.Notices).Select(one => one.Why),
            Has.Some.Contain("(token.update)"));
        // Another boot changes nothing.
        story.A.Reboot();
        story.World.Run(TimeSpan.FromMinutes(1));
        Assert.That((story.A.Partition, story.A.Disk.Journal!.Phase), Is.EqualTo(((Partition?)null, Phase.Repair)));
    }

    [Test]
    public void a_repair_that_fails_leaves_the_node_outside()
    {
        var story = Failing(TransactionOutcome.Killed).UntilEnded();

        story.A.Packages.NextOutcome = TransactionOutcome.FailsAtOnce;
        story.World.Admin.Updates.Repair(story.A);

        ExpectOutside(story.UntilEnded(), "Transaction test error");
    }

    [Test]
    public void only_a_node_that_waits_for_it_can_be_repaired()
    {
        var story = Failing(TransactionOutcome.PostFails).UntilEnded();

        Assert.That(
            story.World.Nodes.Skip(1).Select(story.World.Admin.Updates.Repair),
            Has.All.Contain("nodea is parked"));
    }

    [Test]
    public void an_abort_does_not_let_a_half_updated_node_join([Values] bool wasTypedJustBefore)
    {
        var story = Failing(TransactionOutcome.Killed).UntilEnded();

        story.World.Admin.Abort(story.A);
        Assert.That(story.A.IsAbortRequested, Is.False);
        story.A.IsAbortRequested = wasTypedJustBefore;
        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That(story.A is { Partition: null, Disk.Journal.Phase: Phase.Repair }, Is.True);
    }

    [Test]
    public void a_node_that_you_have_repaired_by_hand_is_parked_until_you_abort()
    {
        var story = Failing(TransactionOutcome.Killed).UntilEnded();

        story.World.Admin.Updates.RepairByHand(story.A);
        Assert.That(story.UntilEnded().Token.State, Is.EqualTo(TokenState.Parked));
        story.World.Admin.Abort(story.A);

        story.UntilEnded().ExpectEnd(Verdict.UpdateFailed, TokenState.Halted);
        Assert.That(story.InOurStandby(story.A), Is.False);
    }

    [Test]
    public void a_long_transaction_is_reported_and_never_ended()
    {
        var story = Requested();
        story.A.Packages.TransactionTime = TimeSpan.FromHours(2);
        story.UntilPhase(story.A, Phase.Update).World.Run(TimeSpan.FromMinutes(90));

        Assert.That((story.A.Packages.IsInstalling, story.A.Runtime.RequiredAction),
            Is.Not.EqualTo((true, (string?)null)));
        story.UntilEnded(TimeSpan.FromHours(1)).ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void a_database_that_cannot_be_read_counts_as_incomplete()
    {
        var story = Requested();
        story.UntilPhase(story.A, Phase.Update).A.FailingTool = ("Updater.ReadInstalled", TimeSpan.MaxValue);

        ExpectOutside(story.UntilEnded(), "cannot be verified");
    }

    [Test]
    public void a_list_that_is_lost_before_the_transaction_installs_nothing()
    {
        var story = Requested();

        story.AtPhase(story.A, Phase.Update, _ => story.A.Packages.Prepared.Clear()).UntilEnded();

        story.ExpectEnd(Verdict.UpdateFailed, TokenState.Halted);
        Assert.That(story.A.Packages.Installed, Does.Not.Contain(s_newApp));
    }

    [Test]
    public void a_list_that_is_lost_during_the_transaction_keeps_the_node_outside()
    {
        var story = Requested();

        story.Until(() => story.A.Packages.IsInstalling, "dnf runs").A.Packages.Prepared.Clear();

        ExpectOutside(story.UntilEnded(), "cannot be verified");
    }

    [Test]
    public void if_you_start_the_cluster_before_the_reboot_the_node_is_checked_again()
    {
        var story = Requested();
        story.AtPhase(story.A, Phase.Reboot, _ => story.A.IsChangingPackages = true).UntilPhase(story.A, Phase.Reboot);

        story.World.Admin.Updates.RepairByHand(story.A);
        story.World.Run(TimeSpan.FromSeconds(10));
        story.A.IsChangingPackages = false;

        ExpectAllUpdated(story);
    }

    [Test]
    public void a_repair_that_is_not_started_leaves_the_node_outside()
    {
        var story = Failing(TransactionOutcome.Killed).UntilEnded();

        story.A.Packages.UnitFails = true;
        story.World.Admin.Updates.Repair(story.A);

        ExpectOutside(story.UntilEnded(), "not started");
    }

    [Test]
    public void a_node_that_has_lost_its_journal_says_how_to_start_its_cluster()
    {
        var story = Failing(TransactionOutcome.Killed).UntilEnded();
        story.A.Disk.LoseJournal(damaged: false);

        story.World.Run(TimeSpan.FromMinutes(2));

        Assert.That((story.A.Partition, story.A.Runtime.RequiredAction?.Contains("rm /var")),
            Is.EqualTo(((Partition?)null, true)));
    }

    [Test]
    public void nothing_is_installed_if_the_cluster_does_not_stop()
    {
        var story = Requested();
        story.A.StopHangs = true;

        story.UntilEnded().ExpectEnd(Verdict.UpdateFailed, TokenState.Halted);

        Assert.That(story.A.Packages.Installed, Does.Not.Contain(s_newApp));
    }

    [Test]
    public void a_node_does_not_leave_while_another_one_is_missing()
    {
        var story = Requested();

        story.AtPhase(story.A, Phase.Leave, world => world.Admin.MaintenanceOn(world.Nodes[2])).UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.Verdict, story.A.Packages.Completed),
            Is.EqualTo((Verdict.Refused, ((string, int)?)null)));
    }

    [Test]
    public void a_node_that_you_put_in_standby_meanwhile_does_not_leave()
    {
        var story = Requested();

        story.AtPhase(story.A, Phase.Leave, world => world.Admin.StandbyOn(story.A)).UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.Verdict, story.A.BootCount), Is.EqualTo((Verdict.Refused, 1)));
    }

    [Test]
    public void a_node_that_does_not_reboot_joins_parked([Values] bool isInhibited)
    {
        var story = Requested();
        story.UntilPhase(story.A, Phase.Update);
        (story.A.IsChangingPackages, story.A.RebootHangs) = (isInhibited, !isInhibited);

        Assert.That(story.UntilEnded().Token.State, Is.EqualTo(TokenState.Parked));

        story.A.IsChangingPackages = false;
        story.A.Reboot();
        ExpectAllUpdated(story);
    }

    [Test]
    public void a_node_whose_new_kernel_does_not_start_tries_again_after_you_resume()
    {
        var story = Requested();
        story.A.NewerKernelPanics = true;

        story.UntilEnded().ExpectEnd(Verdict.RebootFailed, TokenState.Halted);
        ExpectOthersUnchanged(story);

        story.A.NewerKernelPanics = false;
        story.World.Admin.Resume();
        ExpectAllUpdated(story);
    }

    [Test]
    public void a_node_whose_boot_loader_fails_is_not_rebooted()
    {
        var story = Requested();
        story.A.FailingTool = ("BootLoader.", TimeSpan.MaxValue);

        Assert.That((story.UntilEnded().Token.State, story.A.BootCount), Is.EqualTo((TokenState.Parked, 1)));
    }

    [Test]
    public void an_unknown_boot_loader_does_not_matter_if_the_kernel_stays()
    {
        var story = Requested(kernel: SimKernel.Release);
        story.A.FailingTool = ("BootLoader.", TimeSpan.MaxValue);

        story.UntilEnded().ExpectEnd(Verdict.Rebooted, TokenState.Free);
    }

    [Test]
    public void the_last_node_with_the_old_pacemaker_may_be_updated()
    {
        var story = WithOldPacemakerOnA(TransactionOutcome.Complete);

        ExpectAllUpdated(story);
    }

    [Test]
    public void the_last_old_node_cannot_return_after_a_failure_until_you_repair_it()
    {
        var story = WithOldPacemakerOnA(TransactionOutcome.FailsAtOnce).UntilEnded();

        Assert.That(story.A.Runtime.RequiredAction, Does.Contain("(update.not-joined)"));
        Assert.That((story.Token.State, story.A.LastFenced), Is.EqualTo((TokenState.Held, (DateTimeOffset?)null)));
        story.A.Packages.NextOutcome = TransactionOutcome.Complete;
        Assert.That(story.World.Admin.Updates.Repair(story.A), Is.Null);
        ExpectAllUpdated(story);
    }

    private static Story WithOldPacemakerOnA(TransactionOutcome outcome)
    {
        var story = Requested(new WorldOptions { Nodes = 2 });
        (story.A.HasOldPacemaker, story.A.Packages.NextOutcome) = (true, outcome);
        story.A.Packages.Installed.Add(SimPackages.Package("pacemaker", "1"));
        story.A.Packages.Offered["pacemaker"] = "2";
        return story;
    }

    private static Story Failing(TransactionOutcome outcome)
    {
        var story = Requested();
        story.A.Packages.NextOutcome = outcome;
        return story;
    }

    private static void ExpectOutside(Story story, string reason)
    {
        Assert.That(story.A is { Partition: null, LastFenced: null, Disk.Journal.Phase: Phase.Repair }, Is.True);
        Assert.That(story.Token is { State: TokenState.Held, Use: TokenUse.Update }, Is.True);
        Assert.That(story.A.Packages.Console, Does.Contain(reason).And.Contain("pcmk-kpatch update --repair"));
        Assert.That(story.A.Worker.Notices[^1].Why, Is.EqualTo(story.A.Packages.Console));
        Assert.That(story.A.Disk.Boot.NextKernel, Is.EqualTo(SimKernel.Release));
        ExpectOthersUnchanged(story);
    }

    private static void ExpectOthersUnchanged(Story story) =>
        Assert.That(story.World.Nodes.Skip(1).Select(node => node.Packages.Installed), Has.None.Contain(s_newApp));

    private static void ExpectAllUpdated(Story story)
    {
        story.UntilAllPatched();
        Assert.That(story.World.Nodes.Select(node => node.Packages.Installed), Has.All.Contain(s_newApp));
        Assert.That(story.World.Nodes.Select(node => node.Kernel.Running), Is.All.EqualTo(SimKernel.NewerRelease));
    }
}
