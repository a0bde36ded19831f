using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 12: a refuge in service waits for probation. The clock begins on Sunday at 02:00.</summary>
public sealed class ProbationWaitTests
{
    private static readonly TimeSpan s_probation = TimeSpan.FromHours(2);
    private static readonly Policy s_policy = Parameters.Defaults with
    {
        Order = Timing.Policy.Order,
        Probation = s_probation,
        TimeZone = "UTC",
    };

    [Test]
    public void the_node_holds_no_token_and_no_other_one_goes_first([Values(2, 3)] int nodes)
    {
        var story = Waiting(nodes: nodes);

        story.World.Run(s_probation - TimeSpan.FromMinutes(1));

        Assert.That((story.Token.State, story.InOurStandby(story.B)), Is.EqualTo((TokenState.Free, false)));
        Assert.That(story.World.Nodes.Where(node => !node.PatchIsDue()), Is.EqualTo([story.A]));
        Assert.That(story.World.Nodes.Skip(1).Select(CauseOf), Is.All.EqualTo("trial.probation"));
        story.Until(() => !story.B.PatchIsDue(), "it is patched", TimeSpan.FromMinutes(2));
    }

    [Test]
    public void a_day_of_probation_fits_into_a_window_of_half_an_hour()
    {
        var story = Waiting(s_policy with { Probation = TimeSpan.FromHours(24), Window = "02:00-02:30" });

        story.World.Run(TimeSpan.FromHours(23.9));
        Assert.That(story.B.PatchIsDue());

        story.Until(() => !story.B.PatchIsDue(), "it is patched the next night", TimeSpan.FromMinutes(15));
    }

    [TestCase("Sun 02:00-03:30", 90)]
    [TestCase("Sun 02:00-02:37", 10)]
    public void an_update_shortens_it_to_finish_in_its_window(string window, int mostMinutes)
    {
        var story = Updating(s_policy with { Window = window });

        story.Until(() => story.World.Admin.Updates.Request is null, "it ends", TimeSpan.FromMinutes(mostMinutes));

        Assert.That(story.World.Now, Is.GreaterThan(TimeSpan.FromMinutes(mostMinutes / 3)), "it uses what is left");
    }

    [Test]
    public void a_newer_patch_ends_it()
    {
        var story = Waiting(nodes: 3);

        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(2));

        story.Until(() => story.World.Nodes.Exists(node => !node.PatchIsDue()), "a node has the newer one");
    }

    [Test]
    public void an_undo_ends_it()
    {
        var story = Updating(s_policy).UntilWaiting();

        story.World.Admin.Updates.Cancel();
        story.World.Admin.Updates.Undo();

        story.Until(() => story.World.Admin.Updates.Request is null, "it is taken back");
        Assert.That(story.A.Disk.Last!.Work.IsUndo);
    }

    [Test]
    public void it_does_not_begin_again([Values("worker", "agent", "reboot", "restart", "rehearsal")] string what)
    {
        var story = Waiting();
        story.World.Run(s_probation / 2);
        Action interrupt = what switch
        {
            "worker" => () => story.B.Worker.Terminate(job: null),
            "agent" => () => story.World.Admin.ChangeParameters(s_policy with { Pause = TimeSpan.FromSeconds(1) }),
            "reboot" => story.B.Reboot,
            "restart" => () => story.A.Starts["app"]++,
            _ => () => story.World.Admin.Rehearse(story.B),
        };

        interrupt();
        story.World.Run((s_probation / 2) - TimeSpan.FromMinutes(1));
        Assert.That(story.B.PatchIsDue());

        // After a reboot, only its uptime is known to have passed.
        var left = what == "reboot" ? s_probation : TimeSpan.FromMinutes(4);
        story.Until(() => !story.B.PatchIsDue(), "it is patched", left);
        Assert.That(story.B.Disk.History.Count(run => run.IsHandover), Is.EqualTo(1));
    }

    [Test]
    public void what_fails_long_after_it_is_not_blamed_on_the_change()
    {
        var story = Waiting();
        story.World.Admin.Hold(story.B);
        story.World.Run(s_probation + TimeSpan.FromMinutes(1));

        story.World.Cluster.Resources.Kill(story.A, "app");
        story.World.Run(TimeSpan.FromMinutes(1));
        story.World.Admin.ClearHold(story.B);
        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That((story.Token.State, CauseOf(story.B)), Is.EqualTo((TokenState.Free, "service.failing")));
    }

    [Test]
    public void a_node_that_crashes_on_probation_and_never_returns_leaves_a_quarantine([Values(1, 3)] int hours)
    {
        var story = new Story(new WorldOptions { Policy = s_policy });
        story.World.Nodes[1..].ForEach(story.World.Admin.Hold);
        story.UntilFirstRunEnded().World.Run(TimeSpan.FromHours(hours));

        story.A.StaysDown = true;
        story.A.PowerOff("panic");
        story.World.Run(TimeSpan.FromMinutes(2));

        string[] builds = TimeSpan.FromHours(hours) < s_probation ? [SimDisk.Patch(1).BuildId] : [];
        Assert.That(story.B.Partition!.Cib.Quarantines.Select(one => one.Build), Is.EqualTo(builds));
    }

    [Test]
    public void a_quarantine_that_you_clear_stays_cleared_if_its_node_leaves_for_an_update()
    {
        var story = new Story();
        story.World.Admin.Updates.Place(SimKernel.Release);
        story.UntilFirstRunEnded().A.PowerOff("power cut");
        story.Until(() => story.A is { Joined: true, Disk.Quarantined.Count: 1 }, "it is back");
        story.World.Run(TimeSpan.FromSeconds(10));

        story.World.Admin.RepairKernel(story.A);

        story.UntilAllPatched();
        Assert.That(story.B.Partition!.Cib.Quarantines, Is.Empty);
    }

    [Test]
    public void a_run_by_hand_waits_too_and_then_continues_by_itself()
    {
        var story = new Story(new WorldOptions { Nodes = 2, Policy = s_policy });
        story.World.Admin.EditToken(null);
        story.World.Run(TimeSpan.FromMinutes(1));
        story.A.Agent.StartByHand();
        story.UntilFirstRunEnded().B.Agent.StartByHand();

        story.UntilWaiting().World.Run(s_probation - TimeSpan.FromMinutes(1));
        Assert.That(story.B.PatchIsDue());

        story.UntilResult(story.B);
        Assert.That((story.B.Disk.Last!.Verdict, story.Token), Is.EqualTo((Verdict.Patched, Cib.NoToken)));
    }

    private static string CauseOf(SimNode node) => NodeState.Parse(node.StateAttribute!).Cause;

    private static Story Waiting(Policy? policy = null, int nodes = 2) =>
        new Story(new WorldOptions { Nodes = nodes, Policy = policy ?? s_policy }).UntilWaiting();

    private static Story Updating(Policy policy)
    {
        var story = new Story(new WorldOptions { Nodes = 2, Policy = policy });
        story.World.Nodes.ForEach(node => node.Disk.Installed = node.Disk.InstalledForNewer = null);
        story.World.Admin.Updates.Place(SimKernel.Release);
        return story;
    }
}
