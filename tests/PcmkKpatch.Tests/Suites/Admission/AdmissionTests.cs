using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The checks before a node takes the token: windows, holds and the order of the nodes.</summary>
public sealed class AdmissionTests
{
    // The simulated clock starts on a Sunday at 02:00 UTC.
    private static WorldOptions With(Func<Policy, Policy> policy) =>
        new() { Policy = policy(Timing.Policy with { TimeZone = "UTC" }) };

    [Test]
    public void a_run_starts_when_the_window_opens()
    {
        var story = new Story(With(p => p with { Window = "Sun 02:20-04:00" }));

        story.World.Run(TimeSpan.FromMinutes(19));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("schedule.window"));

        story.World.Run(TimeSpan.FromMinutes(2));
        Assert.That(
            story.World.Nodes.Exists(n => !n.PatchIsDue() || n.Disk.Journal is { Phase: not Phase.Acquire }),
            Is.True,
            "it has begun");
        story.UntilAllPatched();
    }

    // Otherwise you learn it at night, and the window passes unused.
    [Test]
    public void what_you_must_fix_is_reported_before_the_window_opens()
    {
        var policy = Story.Rebooting.Policy with { TimeZone = "UTC", Window = "Sat 22:00-23:00" };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.A.ClusterDisabledAtBoot = true;
        story.World.Cluster.SetTransient(story.B, "off", Writer.Administrator);

        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(
            story.World.Nodes.Select(node => NodeState.Parse(node.StateAttribute!).Cause),
            Is.EqualTo((string[])["reboot.cluster-disabled", "drain.standby-off", "schedule.window"]));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void a_node_that_waits_for_its_window_rarely_reads_the_cluster(bool hasProblem)
    {
        var story = new Story(With(p => p with { Window = "Sat 22:00-23:00" }));
        if (hasProblem)
            story.World.Cluster.SetTransient(story.A, "off", Writer.Administrator);
        var reads = 0;
        story.When(
            call =>
            {
                reads += call.Node == story.A && call.Port == "Cluster.ReadStandby" ? 1 : 0;
                return false;
            },
            _ => { });

        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(reads, Is.InRange(2, 25));
    }

    [Test]
    public void a_run_that_may_not_fit_in_the_window_waits_until_a_short_run_is_known()
    {
        // Without an earlier run, a run is expected to take more than ten minutes.
        var story = new Story(With(p => p with { Window = "Sun 01:00-02:05" }));
        story.World.Run(TimeSpan.FromMinutes(1));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("schedule.time-left"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));

        story.World.Admin.ChangeParameters(story.World.Policy with { Window = "" });
        story.UntilAllPatched();
        var ended = story.World.MomentOn(story.A).Wall;
        Assert.That(ended.Minute, Is.LessThan(4));
        story.World.Nodes.ForEach(n => n.Disk.Installed = SimDisk.Patch(2));
        story.World.Admin.ChangeParameters(story.World.Policy with { Window = "Sun 01:00-02:05" });
        story.UntilAllPatched("the next ones, which are known to be short, are in time");
    }

    // The last run was slow. Without another one, nothing would change the estimate.
    [Test]
    public void you_are_notified_once_if_no_window_is_long_enough()
    {
        var timeout = TimeSpan.FromHours(2);
        var story = new Story(With(p => p with { Window = "Sun 02:10-03:10", ConfirmTimeout = timeout }));
        story.OnlyPatch(story.A).A.Disk.Last = Views.Run with
        {
            Verdict = Verdict.Patched,
            TokenSince = TimeSpan.Zero,
            PhaseSince = TimeSpan.FromMinutes(65),
        };

        story.World.Run(TimeSpan.FromMinutes(80));

        Assert.That(story.A.Worker.Notices.Single().Why, Does.Contain("(schedule.too-short)"));
    }

    [Test]
    public void no_run_starts_during_a_blackout()
    {
        var story = new Story(With(p => p with { Blackout = "2026-03-01" }));
        story.World.Run(TimeSpan.FromMinutes(10));
        Assert.That((story.Token.State, story.A.PatchIsDue()), Is.EqualTo((TokenState.Free, true)));
        Assert.That(story.A.Worker.LastMessage, Does.Contain("schedule.blackout").And.Contain("2026-03-02 00:00 UTC"));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void no_run_starts_if_the_result_of_the_last_one_is_unknown(bool rehearsal)
    {
        var story = new Story();
        story.A.Disk.Unknown = "last.json cannot be read: a newer pcmk-kpatch wrote it (format 2): upgrade this node";
        if (rehearsal)
            story.World.Admin.Rehearse();
        story.When(
            call => call.Port == "Token.Swap" && call.Node == story.A && story.A.Disk.Unknown is not null,
            _ => Assert.Fail("it takes the token"));

        story.Until(() => rehearsal ? story.B.Disk.Rehearsed.Count > 0 : !story.B.PatchIsDue(), "the others go on");
        Assert.That(story.A.Worker.LastMessage, Does.Contain("schedule.record-unknown"), "the administrator must act");
        story.A.Disk.Unknown = null;
        story.UntilAllPatched();
    }

    // crmsh leaves this value behind when a temporary standby ends.
    [Test]
    public void a_node_that_cannot_be_put_in_standby_does_not_take_the_token()
    {
        var story = new Story();
        story.World.Cluster.SetTransient(story.A, "off", Writer.Administrator);

        story.Until(() => story.World.Nodes.TrueForAll(n => n == story.A || !n.PatchIsDue()), "the others are patched");
        story.UntilReported(story.A, "drain.standby-off");
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        Assert.That(story.A.Worker.Notices, Has.Count.EqualTo(1), "not again after each run of another node");

        story.World.Cluster.SetTransient(story.A, null, Writer.Administrator);
        story.UntilAllPatched();
    }

    [Test]
    public void a_held_node_does_not_delay_the_others()
    {
        var story = new Story();
        story.World.Admin.Hold(story.A);

        story.Until(
            () =>
                story.World.Nodes.TrueForAll(n => n == story.A || !n.PatchIsDue())
                && story.Token.State == TokenState.Free,
            "the others are patched");
        Assert.That(story.A.Worker.LastMessage, Does.Contain("schedule.hold"));

        story.World.Admin.ClearHold(story.A);
        story.UntilAllPatched();
    }

    [Test]
    public void a_hold_for_all_nodes_stops_those_that_have_not_started()
    {
        var story = new Story();
        story.Until(() => story.World.Nodes.Exists(story.InOurStandby), "one has begun");
        story.World.Admin.Hold(null);

        story.Until(
            () => story.World.Nodes.Exists(n => !n.PatchIsDue()) && story.Token.State == TokenState.Free, "it ends");
        story.World.Run(TimeSpan.FromMinutes(5));

        Assert.That(story.World.Nodes.FindAll(n => !n.PatchIsDue()), Has.Count.EqualTo(1));
        story.World.Admin.ClearHold(null);
        story.UntilAllPatched();
    }

    // With patch=package, dnf may be asked for minutes between the first check and the token.
    [TestCase(true, "schedule.hold-all")]
    [TestCase(false, "schedule.window")]
    public void a_run_that_may_not_start_any_more_releases_the_token_and_waits(bool isHeld, string issue)
    {
        var story = new Story(With(p => p with { Window = "Sun 02:00-02:20", RetryDelay = TimeSpan.FromHours(1) }));
        story.OnlyPatch(story.A).When(call => call.Port == "Token.Swap", world =>
        {
            if (isHeld)
                world.Admin.Hold(null);
            else
                world.RunDuringCall(TimeSpan.FromMinutes(20));
        });

        story.World.RunUntil(() => story.A.Disk.Last is not null, TimeSpan.FromMinutes(30));

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Reason, Does.EndWith($"({issue})"));
        if (isHeld)
            story.World.Admin.ClearHold(null);
        else
            story.World.Admin.ChangeParameters(story.World.Policy with { Window = "" });
        story.UntilAllPatched();
    }

    [Test]
    public void nodes_follow_the_parameter_order()
    {
        var story = new Story(With(p => p with { Order = "nodec,nodea" }));
        var order = new List<string>();
        story.Until(
            () =>
            {
                order.AddRange(
                    story.World.Nodes.Where(n => !n.PatchIsDue() && !order.Contains(n.Name)).Select(n => n.Name));
                return Ending.AllPatched(story.World);
            },
            "all are patched");
        Assert.That(order, Is.EqualTo((string[])["nodec", "nodea", "nodeb"]));
    }

    [Test]
    public void the_order_is_kept_even_if_runs_take_longer_than_the_turn_timeout()
    {
        var story = new Story(
            With(p => p with { Order = "noded,nodec,nodeb,nodea", Soak = TimeSpan.FromSeconds(90) }) with
            {
                Nodes = 4,
            });
        var order = new List<string>();
        for (var patched = 1; patched <= 4; patched++)
        {
            story.Until(() => story.World.Nodes.Count(n => !n.PatchIsDue()) == patched, "the next one is patched");
            order.AddRange(
                story.World.Nodes.Where(n => !n.PatchIsDue() && !order.Contains(n.Name)).Select(n => n.Name));
        }

        Assert.That(order, Is.EqualTo((string[])["noded", "nodec", "nodeb", "nodea"]));
    }

    // The agents look for patches at different times.
    [Test]
    public void the_order_is_kept_if_the_first_node_notices_the_patch_last()
    {
        var story = new Story(With(p => p with { Order = "nodec" }));
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Run(TimeSpan.FromSeconds(5));
        var first = story.World.Nodes[2];

        story.A.Disk.Installed = SimDisk.Patch(1);
        story.UntilReported(story.A, "it is the turn of nodec");
        first.Disk.Installed = SimDisk.Patch(1);
        story.Until(() => !first.PatchIsDue(), "nodec is patched");

        Assert.That(story.A.PatchIsDue(), Is.True);
    }

    // They notice that one after the other.
    [TestCase(false, "(cluster.maintenance)")]
    [TestCase(true, "(schedule.hold-all)")]
    public void the_order_is_kept_when_maintenance_or_a_hold_ends_for_all_nodes(bool isHeld, string reason)
    {
        var story = new Story(With(p => p with { Order = "nodec" }));
        if (isHeld)
            story.World.Admin.Hold(null);
        else
            story.World.Admin.MaintenanceOn(null);
        story.World.Nodes.ForEach(node => story.UntilReported(node, reason));
        story.World.Admin.UndoConfiguration();

        story.Until(() => story.World.Nodes.Exists(node => !node.PatchIsDue()), "the first node is patched");

        Assert.That(story.World.Nodes[2].PatchIsDue(), Is.False);
    }

    // nodec has fewer services than nodea, but they would move to nodea. Those of nodea move to nodeb and stay there.
    // The token may still name nodeb from before the hold.
    [TestCase(false)]
    [TestCase(true)]
    public void the_first_node_may_have_more_services_if_another_node_is_held(bool isNamedInToken)
    {
        var story = new Story(With(p => p with { Order = "" }));
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Admin.Hold(story.B);
        story.World.Admin.StandbyOn(story.B);
        story.Until(() => story.World.Nodes[2].Running.ContainsKey("app"), "the service of nodeb moved to nodec");
        story.World.Admin.StandbyOff(story.B);
        story.Until(() => story.B.Wanted is not null, "nodeb is back in service");
        if (isNamedInToken)
            story.World.Admin.EditToken(Token.FreeFor(story.B.Name).Text);

        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));
        story.Until(() => story.World.Nodes.Exists(node => !node.PatchIsDue()), "the first node is patched");

        Assert.That(story.A.PatchIsDue(), Is.False);
    }

    [Test]
    public void a_node_that_does_not_take_its_turn_is_skipped_after_a_while()
    {
        var story = new Story(With(p => p with { Order = "nodec" }));
        var last = story.World.Nodes[2];
        last.FailingTool = ("Token", TimeSpan.MaxValue);

        story.Until(
            () => story.World.Nodes.TrueForAll(n => n == last || !n.PatchIsDue()), "the others go on without it");
    }

    [TestCase("Cluster.ReadNodes")]
    [TestCase("Forecast.DrainEach")]
    public void the_token_is_released_even_if_the_next_node_cannot_be_chosen(string port)
    {
        var story = new Story(With(p => p with { Order = "nodea" }));
        story.AtPhase(story.A, Phase.Release, _ => story.A.FailingTool = (port, TimeSpan.MaxValue));

        story.Until(() => story.Token.Node is "nodeb" or "nodec", "another node has the token").A.FailingTool = null;
        story.Until(() => story.World.Nodes.Count(node => node.PatchIsDue()) == 1, "the next one is patched");
    }

    // If you load its patch by hand, nobody removes the name from the token.
    [Test]
    public void the_token_does_not_name_the_last_node()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        Token? taken = null;
        story.When(call => call.Port == "Token.Swap" && call.Node == story.B, _ => taken = story.Token);

        story.UntilAllPatched();

        Assert.That(taken, Is.EqualTo(Token.Free));
    }

    // For example, another node has just joined, and has not said yet which patches are quarantined there.
    [Test]
    public void the_token_is_not_taken_while_resources_move()
    {
        var story = Story.PatchingA();
        story.When(
            call => call.Port == "Cluster.Read" && call.Node.Disk.Journal?.Phase == Phase.Acquire,
            world =>
            {
                world.Admin.StandbyOn(story.B);
                story.When(
                    call => call.Port == "Token.Swap",
                    _ => Assert.That(world.Cluster.IsDcIdle(story.A.Partition!), Is.True));
            });

        story.UntilReported(story.A, "waiting for its turn: the cluster is still moving resources");
        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    // For example, a resource needs an hour to stop.
    [Test]
    public void a_node_does_not_wait_forever_for_an_idle_cluster()
    {
        var story = Story.PatchingA();
        story.When(
            call => call.Port == "Cluster.Read" && call.Node.Disk.Journal?.Phase == Phase.Acquire,
            world =>
            {
                world.Cluster.Resources.WillNotStop.Add("db");
                world.Cluster.Membership.StopStack(story.B);
            });

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
    }

    // The DC logs each question, and another node may be away for weeks.
    [Test]
    public void a_node_that_waits_does_not_ask_the_dc([Values] KernelReboot reboot)
    {
        var story = Story.WithNewKernel(new WorldOptions { Policy = Timing.Policy with { Reboot = reboot } });
        story.World.Nodes.ForEach(node => node.RebootAnswer = RebootAnswer.Reboot);
        story.B.StaysDown = true;
        story.B.PowerOff("power cut");
        story.UntilReported(story.A, story.B.Name);
        story.When(call => call.Port == "Cluster.Read" && call.Node == story.A, _ => Assert.Fail("it asks the DC"));

        story.World.Run(TimeSpan.FromMinutes(10));

        Assert.That(story.A.Disk.Journal!.Phase, Is.EqualTo(Phase.Acquire));
    }
}
