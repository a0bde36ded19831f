using System.Runtime.CompilerServices;
using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Stories as text, in the folder Transcripts. Read them before the code. If behaviour changes, these files change.
/// "make transcripts" rewrites them.
/// </summary>
public sealed class TranscriptTests
{
    [Test]
    public void two_nodes_are_patched() => Play(new Story(new WorldOptions { Nodes = 2 }), _ => { });

    [Test]
    public void two_nodes_are_patched_with_a_pause() =>
        Play(
            new Story(new WorldOptions { Nodes = 2, Policy = Timing.Policy with { Pause = TimeSpan.FromSeconds(30) } }),
            _ => { });

    [Test]
    public void two_nodes_are_updated() => Play(UpdateTests.Requested(new WorldOptions { Nodes = 2 }), _ => { });

    [Test]
    public void a_drain_is_too_slow() => Play(Story.PatchingA(), story =>
    {
        story.World.Cluster.Resources.WillNotStop.Add("db");
        story.World.After(TimeSpan.FromSeconds(40), story.World.Admin.RepairResources);
        story.UntilFirstRunEnded();
    });

    [Test]
    public void a_load_is_refused() => Play(Story.PatchingA(LoadOutcome.Refuse), _ => { });

    [Test]
    public void a_stalled_transition_is_reversed() => Play(Story.PatchingA(LoadOutcome.Stall), _ => { });

    [Test]
    public void a_stalled_reversal_parks_the_node() => Play(Story.PatchingA(LoadOutcome.StallForGood), Parked);

    [Test]
    public void an_unhealthy_node_is_parked_until_you_abort() => Play(Story.PatchingA(LoadOutcome.WarnInSoak), story =>
    {
        Parked(story);
        story.World.Admin.Abort(story.A);
    });

    [Test]
    public void an_unhealthy_node_is_rebooted() =>
        Play(Story.PatchingA(LoadOutcome.WarnInSoak, Timing.Policy with { Rollback = Rollback.Reboot }), _ => { });

    [Test]
    public void a_worker_that_is_killed_during_the_load_continues() =>
        Play(Story.PatchingA(), story => story.When(call => call.Port == "Kernel.Load", (_, _) => Fault.CrashAfter));

    [Test]
    public void a_node_that_panics_during_the_load_returns_without_the_patch() =>
        Play(Story.PatchingA(LoadOutcome.PanicInLoad), _ => { });

    [Test]
    public void a_node_that_panics_on_probation_quarantines_the_patch() =>
        Play(new Story(new WorldOptions { Nodes = 2 }), story => story.A.NextLoad = LoadOutcome.PanicLate);

    [Test]
    public void a_failed_stop_during_the_drain_fences_the_node() =>
        Play(Story.PatchingA(), story => story.World.Cluster.Resources.StopWillFail.Add("db"));

    [Test]
    public void a_partition_of_two_nodes_while_taking_the_token() =>
        Play(new Story(new WorldOptions { Nodes = 2 }), story =>
        {
            story.When(call => call.Port == "Token.Swap", world => world.Cluster.Membership.Split([story.A]));
            story.World.After(TimeSpan.FromSeconds(30), story.World.Cluster.Membership.Heal);
        });

    [Test]
    public void a_release_on_the_losing_side_of_a_partition_is_repeated() => Play(Story.PatchingA(), story =>
    {
        story.AtPhase(story.A, Phase.Release, world =>
        {
            world.Cluster.Membership.Split([story.A]);
            world.Cluster.SetPermanent(story.B, story.B, "on", Writer.Administrator);
            world.Cluster.SetPermanent(story.B, story.B, null, Writer.Administrator);
        });
        story.World.After(TimeSpan.FromSeconds(13), story.World.Cluster.Membership.Heal);
    });

    [Test]
    public void an_administrators_standby_during_the_run_stays() =>
        Play(Story.PatchingA(), story => story.AtPhase(story.A, Phase.Drain, world => world.Admin.StandbyOn(story.A)));

    [Test]
    public void a_parked_node_reports_again_after_its_token_was_freed_by_hand() =>
        Play(Story.PatchingA(LoadOutcome.Warn), story =>
        {
            Parked(story);
            story.World.Admin.EditToken(Token.Free.Text);
        });

    [Test]
    public void an_old_cib_restores_the_token_of_an_ended_run() => Play(Story.PatchingA(), story =>
    {
        CibConfiguration? old = null;
        story.AtPhase(story.A, Phase.Drain, _ => old = story.A.Partition!.Cib.Configuration);
        story.Until(() => story.A.Disk.Last is not null && story.Token.State == TokenState.Free, "it is patched");
        story.World.Admin.Push(old!);
    });

    [Test]
    public void a_patch_replaced_during_confirm_is_not_reported_as_in_force() => Play(Story.PatchingA(), story =>
        story.AtPhase(story.A, Phase.Confirm, _ => story.A.Kernel.LoadAtBoot(SimDisk.Patch(2))));

    [Test]
    public void a_journal_lost_during_the_transition_parks_the_node() =>
        Play(Story.PatchingA(LoadOutcome.Stall), story =>
        {
            story.Until(() => story.A.Kernel.InTransition, "the patch transition is under way");
            story.A.Disk.LoseJournal(damaged: true);
        });

    [Test]
    public void two_nodes_are_patched_without_a_drain() =>
        Play(new Story(new WorldOptions { Nodes = 2, Policy = Timing.Policy with { Drain = DrainMode.None } }), _ =>
        { });

    [Test]
    public void three_nodes_rehearse_and_are_patched() => Play(new Story(), story => story.World.Admin.Rehearse());

    [Test]
    public void a_rehearsal_cancelled_during_the_drain_returns_to_service() => Play(WithoutPatch(), story =>
    {
        story.World.Admin.Rehearse();
        story.AtPhase(story.B, Phase.Drain, world => world.Admin.CancelRehearsal());
    });

    [Test]
    public void a_node_that_crashes_in_a_rehearsal_halts_it() => Play(WithoutPatch(), story =>
    {
        story.World.Admin.Rehearse();
        story.AtPhase(story.B, Phase.Drain, _ =>
            story.World.After(TimeSpan.Zero, () => story.B.PowerOff("a power cut")));
    });

    [Test]
    public void two_nodes_are_rebooted_into_a_new_kernel() =>
        Play(Story.WithNewKernel(Story.Rebooting with { Nodes = 2 }), _ => { });

    [Test]
    public void the_patch_is_loaded_although_the_reboot_is_refused() =>
        Play(Story.WithNewKernel(Story.Rebooting with { Nodes = 2 }), story =>
            story.World.Nodes.ForEach(node => node.ClusterDisabledAtBoot = true));

    [Test]
    public void a_hook_is_called_around_each_drain() => Play(new Story(HookTests.Options with { Nodes = 2 }), _ => { });

    [Test]
    public void a_hook_works_on_request() => Play(WithHookRequested(UpdateKind.Hook), _ => { });

    [Test]
    public void a_hook_installs_a_kernel_on_request() => Play(WithHookRequested(UpdateKind.HookAndReboot), story =>
        story.World.Nodes.ForEach(node => node.Packages.Offered["kernel"] = SimKernel.NewerRelease));

    [Test]
    public void a_half_updated_node_is_repaired() => Play(UpdateTests.Requested(new() { Nodes = 2 }), story =>
    {
        story.A.Packages.NextOutcome = TransactionOutcome.Killed;
        story.UntilPhase(story.A, Phase.Repair);
        story.A.Packages.NextOutcome = TransactionOutcome.Complete;
        Assert.That(story.World.Admin.Updates.Repair(story.A), Is.Null);
    });

    [Test]
    public void a_patch_fails_in_its_trial_under_load() =>
        Play(new Story(new WorldOptions { Nodes = 2 }), story => story.A.NextLoad = LoadOutcome.PanicUnderLoad);

    [Test]
    public void two_nodes_follow_an_approved_file() => Play(new(ApprovedTests.Options with { Nodes = 2 }), story =>
    {
        ApprovedTests.Give(story, ApprovedTests.File(story, patch: 1, app: "2"));
        story.Until(() => story.World.Nodes.TrueForAll(node => node.Disk.Last is not null), "both have had a run");
    });

    private static Story WithHookRequested(UpdateKind kind)
    {
        var story = new Story(HookTests.Options with { Nodes = 2 });
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Admin.Updates.Place("", kind);
        return story;
    }

    private static Story WithoutPatch()
    {
        var story = new Story();
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        return story;
    }

    private static void Parked(Story story) =>
        story.Until(
            () => story.A.Disk.Journal?.Phase == Phase.Parked && story.Token.State == TokenState.Parked,
            "it is parked");

    private static void Play(Story story, Action<Story> tell, [CallerMemberName] string name = "")
    {
        var transcript = story.World.Laws.StartTranscript();
        tell(story);
        story.UntilEnded();
        var text = $"{name.Replace('_', ' ')}\n\n{transcript}";
        var golden = Sources.Path("tests", "PcmkKpatch.Tests", "Suites", "Transcripts", name + ".txt");
        if (Sources.Refresh)
            File.WriteAllText(golden, text);
        Assert.That(text, Is.EqualTo(File.ReadAllText(golden)));
    }
}
