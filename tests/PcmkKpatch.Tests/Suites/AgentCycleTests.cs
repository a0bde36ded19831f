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
        Assert.That(story.B.Agent.Degraded, Is.EqualTo(AgentCycle.YouMustAct));
    }

    [Test]
    public void a_planned_reboot_is_not_reported_as_a_lost_node()
    {
        var story = Story.WithNewKernel().UntilEnded();

        Assert.That(story.World.Nodes.SelectMany(node => node.Agent.Notices), Is.Empty);
    }

    [Test]
    public void other_nodes_show_that_one_is_parked()
    {
        var story = Story.PatchingA(LoadOutcome.Warn).UntilEnded();

        Assert.That(story.B.Agent.Degraded, Is.EqualTo(AgentCycle.YouMustAct));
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
