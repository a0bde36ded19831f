using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 12: a patch is tried under load before a second node gets it.</summary>
public sealed partial class TrialTests
{
    private static readonly Policy s_policy = Timing.Policy with
    {
        Soak = TimeSpan.FromSeconds(30),
        Probation = TimeSpan.FromSeconds(5),
    };

    [Test]
    public void a_node_waits_drained_but_only_if_a_service_is_new_to_the_patch()
    {
        var story = Begin(nodes: 3);
        story.World.Admin.Configure("keeps the third node empty", c => c with
        {
            Bans = [("vip", "nodec"), ("app", "nodec"), ("db", "nodec")],
        });

        story.UntilReported(story.B, "waiting until nodea has carried ");
        Assert.That(story.B.Worker.LastMessage, Does.EndWith(" with kpatch_5_14_0_362_1_1 for 30 s"));
        Assert.That((story.InOurStandby(story.B), story.B.PatchIsDue()), Is.EqualTo((true, true)));
        story.UntilAllPatched();

        Assert.That(story.World.Nodes.Where(node => node.Disk.Last!.Trial is { IsTried: true }), Is.EqualTo([story.B]));
        Assert.That(story.B.Disk.Last!.TrialTime, Is.InRange(s_policy.Soak, s_policy.Soak + TimeSpan.FromSeconds(3)));
        Assert.That(story.B.Worker.Notices.Select(notice => notice.Event), Is.Unique);
        story.Until(() => story.A.Disk.Probation is null, "the probation of the first node ends");
    }

    [Test]
    public void a_patch_that_only_crashes_under_load_costs_one_node([Values(2, 3)] int nodes, [Values] bool isBack)
    {
        var story = Begin(nodes, load: LoadOutcome.PanicUnderLoad);
        story.A.StaysDown = !isBack;

        story.Until(() => story.B.Disk.Last is not null, "the run of the second node ends");

        ExpectEndOfB(story, Verdict.TrialFailed, TokenState.Halted);
        Assert.That(story.B.Running, Does.ContainKey("db"));
        Assert.That(story.B.Partition!.Cib.Quarantines.Single().Node, Is.EqualTo(story.A.Name));
        Assert.That(story.World.Laws.Marks["load"], Is.EqualTo(1));
    }

    [Test]
    public void with_probation_0_a_node_that_returns_with_the_patch_from_its_crash_is_parked()
    {
        var story = Begin(load: LoadOutcome.PanicUnderLoad, policy: s_policy with { Probation = TimeSpan.Zero });

        story.UntilEnded();

        ExpectEndOfB(story, Verdict.TrialFailed, TokenState.Parked);
        Assert.That(story.B.Partition!.Cib.Quarantines, Is.Empty);
    }

    [Test]
    public void a_kernel_error_under_load_halts_the_rollout_and_does_not_count_again_after_resume()
    {
        var story = Begin(load: LoadOutcome.WarnUnderLoad);

        story.UntilEnded();
        ExpectEndOfB(story, Verdict.TrialFailed, TokenState.Parked);
        Assert.That(story.Token.Reason, Does.StartWith("nodea became unhealthy"));

        story.B.NextLoad = LoadOutcome.Accept;
        story.A.Kernel.ForgetErrorUnderLoad();
        story.World.Admin.Abort(story.A);
        story.UntilEnded().World.Admin.Resume();
        story.UntilAllPatched();
    }

    [Test]
    public void your_health_check_on_the_patched_node_counts()
    {
        var story = Begin(policy: s_policy with { HealthCheck = "/usr/local/bin/check" });
        story.AtPhase(story.B, Phase.Trial, _ => story.A.HealthCheckFailure = "the database is slow");

        story.UntilEnded();

        ExpectEndOfB(story, Verdict.TrialFailed, TokenState.Parked);
        Assert.That(story.B.Disk.Last!.Reason, Does.Contain("the database is slow"));
    }

    [Test]
    public void the_patched_node_stays_on_probation_while_the_next_one_is_held([Values] bool warnsMeanwhile)
    {
        var story = Begin();
        story.World.Admin.Hold(story.B);
        story.UntilFirstRunEnded().World.Run(TimeSpan.FromMinutes(10));
        Assert.That(story.A.Disk.Probation?.Patch, Is.EqualTo(SimDisk.Patch(1).Name));

        if (warnsMeanwhile)
            story.A.Kernel.Warn();
        story.World.Admin.ClearHold(story.B);
        story.UntilEnded();

        Assert.That(story.B.Disk.Last!.Verdict, Is.EqualTo(warnsMeanwhile ? Verdict.TrialFailed : Verdict.Patched));
    }

    [Test]
    public void a_patched_node_that_you_have_rebooted_is_on_probation_again_before_services_move()
    {
        var story = Begin();
        story.World.Admin.Hold(story.B);
        story.UntilFirstRunEnded().A.Reboot();
        story.Until(() => story.A.Wanted is not null, "it is back");
        Assert.That(story.A.Disk.Probation, Is.Null);

        story.World.Admin.ClearHold(story.B);
        story.UntilPhase(story.B, Phase.Drain);

        Assert.That(story.A.Disk.Probation?.Boot, Is.EqualTo(story.A.BootId));
    }

    [Test]
    public void if_no_service_moves_the_second_node_waits_before_its_drain_and_clones_count()
    {
        var story = WithoutMoves();

        story.UntilReported(story.B, "waiting until nodea has carried db with");
        Assert.That(story.InOurStandby(story.B), Is.False);
        story.UntilAllPatched();

        Assert.That(story.B.Disk.Last!.Trial, Has.Property("IsTried").True.And.Property("IsDrained").False);
        Assert.That(story.B.Worker.Notices.Select(notice => notice.Event), Is.Unique);
    }

    [TestCase("agent", Verdict.AgentStopped)]
    [TestCase("hold", Verdict.Refused)]
    [TestCase("power", Verdict.Refused)]
    public void a_run_that_ends_while_it_waits_before_its_drain_has_changed_nothing(string what, Verdict verdict)
    {
        var story = WithoutMoves();
        story.UntilPhase(story.B, Phase.Trial);
        Action end = what switch
        {
            "agent" => () => story.World.Admin.Disable(SimResources.Agent),
            "hold" => () => story.World.Admin.Hold(story.B),
            _ => () => story.B.PowerOff("power cut"),
        };

        end();
        story.Until(() => story.B.Disk.Last is not null, "its run ends");

        ExpectEndOfB(story, verdict, TokenState.Free);
        Assert.That(story.B.Disk.Last!.DrainSince, Is.Null);
    }

    [Test]
    public void if_the_patched_node_has_nothing_to_carry_the_trial_comes_before_a_later_load()
    {
        var story = Begin(nodes: 3);
        var third = story.World.Nodes[2];
        story.World.Admin.Disable("db");
        story.World.Admin.Disable("app");
        story.World.Admin.Configure("bans vip", c => c with { Bans = [("vip", story.A.Name)] });

        story.UntilAllPatched();

        Assert.That((story.B.Disk.Last!.Trial, third.Disk.Last!.Trial?.IsTried), Is.EqualTo(((Trial?)null, true)));
    }

    [Test]
    public void services_that_you_disable_in_the_trial_do_not_count([Values(1, 3)] int disabled)
    {
        var story = InTrial();

        foreach (var service in ((string[])["vip", "app", "db"]).Take(disabled))
            story.World.Admin.Disable(service);
        story.UntilAllPatched();

        string[] left = disabled == 1 ? ["app", "db", "db (as promoted)"] : [];
        Assert.That(story.B.Disk.Last!.Trial?.Services, Is.EqualTo(left));
    }

    [Test]
    public void a_service_that_you_restart_between_two_polls_needs_the_whole_soak_again()
    {
        var story = Begin();
        story.UntilReported(story.B, "waiting until nodea has carried ").World.Run(s_policy.Soak / 2);
        story.When(call => call.Node == story.B && call.Port == "Trials.ReadMessages", world =>
        {
            world.Admin.Disable("app");
            world.After(Timing.Action + Timing.Tick, () => world.Admin.Enable("app"));
        });

        story.UntilAllPatched();

        Assert.That(story.B.Disk.Last!.TrialTime, Is.GreaterThan(1.5 * s_policy.Soak));
    }

    [Test]
    public void a_patched_node_that_waits_for_its_next_patch_answers_too()
    {
        var story = Begin();
        story.AtPhase(story.A, Phase.Release, world =>
        {
            story.A.Disk.Installed = SimDisk.Patch(2);
            world.Admin.Hold(story.A);
        });

        story.Until(() => story.A.Disk.Journal?.Phase == Phase.Acquire && story.B.Disk.Last is not null, "both wait");

        Assert.That(story.B.Disk.Last!.Trial!.IsTried);
        story.Until(() => story.A.Disk.Probation is null, "its probation ends");
    }

    [Test]
    public void the_trial_does_not_count_for_drain_timeout()
    {
        var story = Begin(policy: s_policy with { Soak = 3 * s_policy.DrainTimeout });
        story.AtPhase(story.B, Phase.Load, world =>
        {
            world.Admin.MaintenanceOn(null);
            world.After(TimeSpan.FromSeconds(5), world.Admin.UndoConfiguration);
        });

        story.Until(() => story.B.Disk.Last is not null, "its run ends");

        ExpectEndOfB(story, Verdict.Patched, TokenState.Free);
    }

    // The simulated clock begins at 02:00. A first run is expected to take soak and ten minutes.
    [TestCase("Sun 02:00-02:55", true)]
    [TestCase("Sun 02:00-03:15", false)]
    public void the_trial_must_fit_into_the_window(string window, bool waits)
    {
        var story = Begin(policy: s_policy with { Soak = TimeSpan.FromMinutes(20), Window = window, TimeZone = "UTC" });

        story.World.Run(TimeSpan.FromMinutes(22));

        Assert.That((story.A.PatchIsDue(), story.B.Disk.Journal!.Phase == Phase.Acquire), Is.EqualTo((false, waits)));
    }

    [Test]
    public void a_run_by_hand_waits_but_not_a_rehearsal_or_drain_none([Values("rehearsal", "hand", "none")] string kind)
    {
        var story = Begin(policy: s_policy with { Drain = kind == "none" ? DrainMode.None : DrainMode.Standby });
        story.World.Admin.Hold(story.B);
        story.UntilFirstRunEnded();
        if (kind == "rehearsal")
            story.World.Admin.Rehearse(story.B);
        else
            story.World.Admin.ClearHold(story.B);
        if (kind == "hand")
            story.B.Agent.StartByHand();

        story.Until(() => story.B.Disk.Last is not null || story.B.Disk.Rehearsed.Count > 0, "its run ends");

        Assert.That(story.World.Laws.Marks.ContainsKey("phase Trial"), Is.EqualTo(kind == "hand"));
    }

    [Test]
    public void a_new_kernel_is_tried_before_the_second_node_reboots([Values] bool hasPatch)
    {
        var story = Story.WithNewKernel(new() { Policy = s_policy with { Reboot = KernelReboot.Yes } });
        story.World.Nodes.ForEach(node => node.Disk.InstalledForNewer = hasPatch ? node.Disk.InstalledForNewer : null);

        story.UntilPhase(story.B, Phase.Trial);
        Assert.That(story.B.Kernel.Running, Is.EqualTo(SimKernel.Release));
        story.UntilAllPatched();

        Assert.That(story.World.Laws.Marks["phase Trial"], Is.EqualTo(2));
        Assert.That(story.B.Disk.Last!.Trial!.Subject.Patch, hasPatch ? Is.Not.Null : Is.Null);
    }

    [Test]
    public void a_node_with_the_new_kernel_but_without_its_patch_has_a_trial_of_its_own([Values] bool drainMoves)
    {
        var story = Story.WithNewKernel(new() { Policy = s_policy with { Reboot = KernelReboot.Yes } });
        var last = story.World.Nodes[2];
        story.A.Disk.InstalledForNewer = null;
        story.World.Admin.Disable("app");
        story.World.Admin.Pin("vip", story.A);
        story.World.Admin.Disable("vip");
        story.World.Admin.Demote("db");
        story.World.Admin.Hold(last);
        story.Until(() => story.B.Disk.Last is not null, "two nodes are rebooted");
        story.World.Admin.Enable("vip");
        story.World.Admin.Pin("app", drainMoves ? last : story.B);
        story.World.Admin.Enable("app");
        story.Until(() => story.World.Nodes.Exists(node => node.Carries("app")), "it runs");
        story.World.Admin.Configure("lets it move", c => c with { Bans = [("app", story.A.Name)] });
        story.World.Admin.ClearHold(last);

        story.Until(() => last.Disk.Last is not null, "the last node is rebooted", TimeSpan.FromMinutes(10));

        Assert.That(last.Disk.Last!.Trial!.Subject, Is.EqualTo(new TrialSubject(SimKernel.NewerRelease, Patch: null)));
        Assert.That(last.Disk.Last.Trial.Services, Does.Contain("vip"));
        Assert.That(last.Disk.Last.TrialTime, Is.AtLeast(2 * s_policy.Soak));
    }

    [Test]
    public void a_soak_that_you_have_aborted_is_made_up_for_before_the_next_load()
    {
        var story = Begin(policy: s_policy with { Drain = DrainMode.None });
        ((string[])["vip", "app", "db"]).ToList().ForEach(story.World.Admin.Disable);
        story.AtPhase(story.A, Phase.Soak, world => world.Admin.Abort(story.A)).UntilFirstRunEnded();

        story.World.Admin.Resume();

        story.UntilReported(story.B, "waiting until nodea has run with").UntilAllPatched();
    }

    [Test]
    public void a_soak_that_you_abort_after_the_trial_is_made_up_for_too()
    {
        var story = Begin(nodes: 3);
        story.AtPhase(story.B, Phase.Soak, world => world.Admin.Abort(story.B));
        story.Until(() => story.B.Disk.Last is not null, "the second run has ended");

        story.World.Admin.Resume();

        story.UntilAllPatched();
        Assert.That(story.World.Nodes[2].Disk.Last!.TrialTime, Is.AtLeast(s_policy.Soak));
    }

    private static Story Begin(int nodes = 2, LoadOutcome load = LoadOutcome.Accept, Policy? policy = null)
    {
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = policy ?? s_policy });
        story.World.Nodes.ForEach(node => node.NextLoad = load);
        return story;
    }

    private static Story InTrial(int nodes = 2)
    {
        var story = Begin(nodes);
        return story.UntilReported(story.B, "has carried");
    }

    // Only a clone runs, without a primary.
    private static Story WithoutMoves()
    {
        var story = Begin(nodes: 3);
        story.World.Nodes[2].Disk.Installed = null;
        story.World.Admin.Disable("vip");
        story.World.Admin.Disable("app");
        story.World.Admin.Demote("db");
        return story;
    }

    private static void ExpectEndOfB(Story story, Verdict verdict, TokenState token) => Assert.That(
        (story.B.Disk.Last?.Verdict, story.Token.State, story.B.PatchIsDue()),
        Is.EqualTo((verdict, token, verdict != Verdict.Patched)),
        story.B.Disk.Last?.Reason);
}
