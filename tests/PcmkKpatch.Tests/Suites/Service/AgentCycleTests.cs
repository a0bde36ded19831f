using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>When the agent starts the worker, and what its monitor reports.</summary>
public sealed class AgentCycleTests
{
    [Test]
    public void a_node_with_nothing_to_do_starts_no_worker()
    {
        var story = AtRest();
        var life = story.A.Worker.Life;

        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That((story.A.Worker.Life, story.A.Agent.Degraded), Is.EqualTo((life, (string?)null)));
    }

    [TestCase("package", true)]
    [TestCase("installed", false)]
    public void only_the_worker_asks_dnf(string patch, bool isStarted)
    {
        var story = AtRest(Timing.Policy with { Patch = patch });
        var life = story.A.Worker.Life;

        story.A.Agent.IsPackageQueryDue = true;
        story.World.Run(Timing.Monitor);

        Assert.That(story.A.Worker.Life > life, Is.EqualTo(isStarted));
    }

    [Test]
    public void the_worker_is_started_for_the_files_of_an_older_version()
    {
        var story = AtRest();
        var life = story.A.Worker.Life;

        story.A.Agent.HasOldFiles = true;
        story.World.Run(Timing.Monitor);

        Assert.That(story.A.Worker.Life, Is.GreaterThan(life));
    }

    [Test]
    public void the_worker_tells_you_of_a_patch_that_cannot_be_used()
    {
        var story = AtRest();

        story.A.Disk.Unusable = Catalogue.PatchChanged.With("/usr/lib/kpatch/a.ko");

        story.UntilReported(story.A, Catalogue.PatchChanged.Id);
    }

    [Test]
    public void the_monitor_reports_a_worker_that_systemd_does_not_start_and_tries_again()
    {
        var story = AtRest();
        story.A.Agent.IsSystemdFailing = true;
        story.A.Disk.Installed = SimDisk.Patch(1);
        story.World.Run(Timing.Worker.SelfCheckInterval + Timing.Monitor);
        Assert.That(story.A.Agent.Degraded, Does.Contain("systemctl"));

        story.A.Agent.IsSystemdFailing = false;

        story.UntilFirstRunEnded().ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void the_monitor_reports_a_worker_that_hangs_once()
    {
        var story = new Story();
        story.World.Admin.Hold(null);
        story.UntilReported(story.A, "schedule.hold");
        story.When(call => call.Node == story.A, world =>
        {
            story.A.Agent.IsWorkerStuck = true;
            world.RunDuringCall(3 * Timing.Monitor);
        });

        story.World.Run(TimeSpan.FromSeconds(5));

        Assert.That(story.A.Agent.Notices.Select(notice => notice.Event), Is.EqualTo([Event.WorkerStuck]));
        Assert.That(story.A.Agent.Degraded, Is.EqualTo(AgentCycle.YouMustAct));
    }

    [Test]
    public void other_nodes_report_a_holder_that_stays_down_and_then_that_it_is_overdue()
    {
        var story = Story.PatchingA(LoadOutcome.PanicInLoad);
        story.A.StaysDown = true;

        story.Until(() => story.B.Agent.Notices.Count > 0, "it is reported");
        story.World.Run(story.World.Policy.LongestRun + TimeSpan.FromMinutes(10));

        var notices = story.B.Agent.Notices;
        Assert.That(notices.Select(notice => notice.RememberedAs), Is.EqualTo(["lost-run", "overdue-run"]));
        Assert.That(notices.Select(notice => notice.Node), Is.All.EqualTo(story.A.Name));
        Assert.That(story.B.Agent.WasDegraded, Is.False);
    }

    [Test]
    public void a_planned_reboot_is_not_reported_as_a_lost_node()
    {
        var story = Story.WithNewKernel().UntilEnded();

        Assert.That(story.World.Nodes.SelectMany(node => node.Agent.Notices), Is.Empty);
    }

    [Test]
    public void the_reboot_of_a_rollback_is_not_reported_as_a_lost_node()
    {
        var story = Story.PatchingA(LoadOutcome.Warn, Timing.Policy with { Rollback = Rollback.Reboot });
        story.A.StaysDown = true;

        story.Until(() => !story.A.PoweredOn, "it goes down");
        story.World.Run(5 * Timing.Monitor);

        Assert.That(story.B.Agent.Notices, Is.Empty);
        Assert.That((story.Token.IsReboot, story.Token.Build), Is.EqualTo((true, story.A.Disk.Installed!.BuildId)));
    }

    [TestCase(LoadOutcome.Warn)]
    [TestCase(LoadOutcome.PanicInLoad)]
    public void a_node_that_only_waits_for_a_failed_one_is_not_degraded(LoadOutcome load)
    {
        var story = Story.PatchingA(load).UntilEnded();

        story.B.Disk.Installed = story.A.Disk.Installed;
        story.Until(() => story.B.Runtime.RequiredAction is not null, "the other node waits");
        story.World.Run(2 * Timing.Monitor);

        Assert.That((story.A.Agent.WasDegraded, story.B.Agent.WasDegraded), Is.EqualTo((true, false)));
    }

    [Test]
    public void the_node_that_has_halted_the_rollout_is_degraded_even_if_nothing_is_due_there()
    {
        var story = Story.PatchingA(LoadOutcome.PanicInLoad).UntilEnded();

        story.A.Disk.Installed = null;
        story.Until(() => story.A.Runtime.RequiredAction is null, "nothing is due");
        story.World.Run(2 * Timing.Monitor);

        Assert.That(story.A.Agent.Degraded, Is.EqualTo(AgentCycle.YouMustAct));
    }

    [Test]
    public void a_problem_that_is_over_is_cleaned_up_as_soon_as_systemd_answers()
    {
        var story = AtRest();
        story.A.Disk.Unusable = Catalogue.PatchChanged.With("/usr/lib/kpatch/a.ko");
        story.Until(() => story.A.Agent.WasDegraded, "it is degraded");

        (story.A.Disk.Unusable, story.A.Agent.IsSystemdFailing) = (null, true);
        story.Until(() => story.A.Agent.Degraded is null, "the problem is over");
        Assert.That(story.A.Agent.WasDegraded, Is.True);

        story.A.Agent.IsSystemdFailing = false;
        story.Until(() => !story.A.Agent.WasDegraded, "it is cleaned up");
    }

    [Test]
    public void other_nodes_see_when_the_soak_ends()
    {
        var story = Story.PatchingA();

        story.Until(() => story.A.Progress.StartsWith("soak", StringComparison.Ordinal), "it soaks");
        var (first, countdown) = (story.A.Progress, ((Activity.Running)story.A.Report.Published!.Doing).Countdown!);
        story.Until(() => story.A.Progress != first, "the text changes");

        Assert.That(story.A.Disk.Journal?.Phase, Is.Not.EqualTo(Phase.Soak));
        Assert.That(story.World.MomentOn(story.A).Wall, Is.EqualTo(countdown.End).Within(TimeSpan.FromSeconds(3)));
    }

    [Test]
    public void a_node_without_quorum_publishes_its_quarantine_later()
    {
        var story = AtRest();
        story.World.Cluster.Membership.FencingFails = true;
        story.World.Cluster.Membership.Split([story.A]);
        story.Until(() => !story.A.Partition!.QuorumByMembership, "it has no quorum");
        story.A.Disk.Quarantined.Add("b01d");

        story.A.Agent.Probe();
        story.A.Agent.Stop();
        story.A.Agent.Probe();
        Assert.That(story.A.Partition!.Cib.Quarantines, Is.Empty);

        story.World.Cluster.Membership.Heal();
        story.Until(() => story.B.Partition!.Cib.Quarantines.Any(), "the others know it");
    }

    private static Story AtRest(Policy? policy = null)
    {
        var story = new Story(policy ?? Timing.Policy);
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        return story.UntilEnded();
    }
}
