using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// The checks with the token, before a node is drained: the forecast of a drain or a crash, and your gate_command.
/// </summary>
public sealed class GateTests
{
    private static WorldOptions With(Policy policy) => new() { Policy = policy };

    [Test]
    public void a_node_is_not_drained_if_its_resources_cannot_run_elsewhere()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.World.Admin.StandbyOn(story.B);
        story.When(call => call.Port == "Cluster.SetStandby", _ => Assert.Fail("it is drained"));

        story.Until(() => story.A.Disk.Last is { Verdict: Verdict.Refused }, "it is refused");

        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("(fleet.standby)"));
        Assert.That(story.A.Running, Does.ContainKey("vip"));
        story.Until(
            () => NodeState.Parse(story.A.StateAttribute ?? "").Cause == "schedule.postponed fleet.standby",
            "it names the cause while it waits");
    }

    [TestCase("vip, app, db")]
    [TestCase("*")]
    public void a_node_is_drained_if_its_resources_are_in_allow_stranded(string allowed)
    {
        var story = new Story(With(Timing.Policy with { AllowStranded = allowed }) with { Nodes = 2 });
        story.World.Admin.StandbyOn(story.B);

        story.Until(() => !story.A.PatchIsDue() && story.Token.State == TokenState.Free, "it is patched");
    }

    // The other nodes lack an attribute that a constraint needs. ocf:pacemaker:ping publishes it after some seconds.
    [Test]
    public void nodes_that_have_just_returned_have_some_seconds_to_publish_attributes(
        [Values] DrainMode drain, [Values(10, 60)] int seconds)
    {
        var isPublished = false;
        var story = new Story(With(Timing.Policy with { Drain = drain }) with
        {
            WrapPorts = (ports, _) => ports with { Forecast = new NeedsAttribute(ports.Forecast, () => isPublished) },
        });
        story.OnlyPatch(story.A).AtPhase(
            story.A, Phase.Gate, world => world.After(TimeSpan.FromSeconds(seconds), () => isPublished = true));

        story.UntilFirstRunEnded();

        story.ExpectEnd(seconds == 10 ? Verdict.Patched : Verdict.Refused, TokenState.Free);
    }

    [Test]
    public void no_run_starts_while_a_clone_would_restart_on_all_nodes()
    {
        List<CloneOrder> orders =
        [
            new(new("dlm-clone", [SimResources.LockDaemon]), new("fs-clone", [SimResources.FileSystem])),
        ];
        var story = new Story(new WorldOptions
        {
            Shared = true,
            WrapPorts = (ports, _) => ports with { Forecast = new WithOrders(ports.Forecast, orders) },
        });

        story.UntilReported(story.A, "(drain.interleave)");
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));

        orders.Clear();
        story.UntilAllPatched();
    }

    [Test]
    public void no_run_starts_while_two_resources_have_this_agent()
    {
        List<ResourceView> added = [Views.Agent("a") with { Id = "other" }];
        var story = new Story(new WorldOptions
        {
            WrapPorts = (ports, _) => ports with { Cluster = new WithResources(ports.Cluster, added) },
        });

        story.UntilReported(story.A, "(agent.several)");
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));

        added.Clear();
        story.UntilAllPatched();
    }

    [Test]
    public void a_node_that_cannot_be_fenced_is_not_touched()
    {
        var story = new Story();
        story.World.Cluster.Membership.FencingFails = true;

        story.Until(() => story.World.Nodes.Exists(n => n.Disk.Last is { Verdict: Verdict.Refused }), "it is refused");
        Assert.That(
            story.World.Nodes.Find(n => n.Disk.Last is not null)!.Disk.Last!.Reason,
            Does.Contain("fencing.device-failed"));
        Assert.That(story.World.Nodes.TrueForAll(n => n.PatchIsDue()), Is.True);

        story.World.Cluster.Membership.FencingFails = false;
        story.UntilAllPatched();
    }

    [Test]
    public void a_node_is_not_drained_if_its_health_can_never_be_read()
    {
        var story = new Story(new WorldOptions { Faults = new Always("Health.ReadBaseline", Fault.FailBefore) });
        story.OnlyPatch(story.A).UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("Health.ReadBaseline"));
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("phase Standby"));
    }

    [Test]
    public void a_warning_is_reported_and_the_run_continues()
    {
        var story = new Story(With(Timing.Policy with { Gates = "fencing.device-failed=warn" }));
        story.World.Cluster.Membership.FencingFails = true;
        var isReported = false;
        story.When(
            call => call.Node.Worker.LastMessage.StartsWith("warning: ", StringComparison.Ordinal),
            _ => isReported = true);
        story.UntilAllPatched();
        Assert.That(isReported, Is.True);
    }

    // The DC sleeps for a second after the token was taken.
    [Test]
    public void the_dc_is_only_asked_after_the_forecast()
    {
        var story = Story.PatchingA();
        var ports = new List<string>();
        story.When(
            call =>
            {
                if (call.Node.Disk.Journal?.Phase == Phase.Gate)
                    ports.Add(call.Port);
                return false;
            },
            _ => { });

        story.UntilAllPatched();

        Assert.That(ports.IndexOf("Cluster.Read"), Is.GreaterThan(ports.IndexOf("Forecast.FailCounts")));
    }

    // You put another node in standby when the forecast was just made. Of two nodes, no second one may be drained then.
    [TestCase(2, Verdict.Refused)]
    [TestCase(3, Verdict.Patched)]
    public void the_forecast_is_made_again_if_resources_have_moved_since(int nodes, Verdict verdict)
    {
        var story = new Story(new WorldOptions { Nodes = nodes });
        story.OnlyPatch(story.A).When(call => call.Port == "Forecast.FailCounts", world =>
        {
            world.Admin.StandbyOn(story.B);
            story.When(
                call => call.Port == "Cluster.SetStandby",
                _ => Assert.That((nodes, world.Cluster.IsDcIdle(story.A.Partition!)), Is.EqualTo((3, true))));
        });

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(verdict), story.A.Disk.Last.Reason);
    }

    // For example, while your gate_command was running.
    [Test]
    public void the_forecast_is_made_again_if_another_node_has_left_since()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.OnlyPatch(story.A).When(call => call.Port == "Forecast.FailCounts", world =>
        {
            world.Admin.StandbyOn(story.B);
            world.RunDuringCall(TimeSpan.FromMinutes(1));
            story.When(call => call.Port == "Cluster.SetStandby", _ => Assert.Fail("it is drained"));
        });

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("(fleet.standby)"));
    }

    // For example, your gate_command takes two minutes, and then a resource moves.
    [Test]
    public void slow_checks_take_no_time_from_the_wait_for_an_idle_cluster()
    {
        var story = Story.PatchingA();
        story.When(call => call.Port == "Forecast.FailCounts", world =>
        {
            world.RunDuringCall(TimeSpan.FromMinutes(2));
            world.Admin.StandbyOn(story.B);
        });

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    // For example, a resource needs an hour to stop.
    [Test]
    public void a_node_is_not_drained_if_the_cluster_is_never_idle()
    {
        var story = Story.PatchingA();
        var questions = 0;
        story.AtPhase(story.A, Phase.Gate, world =>
        {
            world.Cluster.Resources.WillNotStop.Add("db");
            world.Cluster.Membership.StopStack(story.B);
            story.When(
                call =>
                {
                    questions += call is { Port: "Cluster.Read", Node.Disk.Journal.Phase: Phase.Gate } ? 1 : 0;
                    return false;
                },
                _ => { });
        });

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Reason, Is.EqualTo("the cluster was still moving resources after 60 s"));
        Assert.That(questions, Is.LessThan(100), "the DC logs each one");
    }

    [Test]
    public void the_gate_command_is_asked_last_and_must_succeed()
    {
        var story = new Story(With(Timing.Policy with { GateCommand = "/usr/local/sbin/may-i" }));
        story.OnlyPatch(story.A).A.GateCommandFailure = "exit code 1: the backup is running";
        story.When(call => call.Port is "Cluster.SetStandby", _ => Assert.Fail("it is drained"));

        story.UntilFirstRunEnded();
        story.ExpectEnd(Verdict.Refused, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Reason, Does.Match(@"backup is running: .* \(gate.command\)"));

        story.A.GateCommandFailure = null;
        story.World.Faults = new NoFaults();
        story.UntilAllPatched("it is patched at the next try");
    }

    [Test]
    public void each_refusal_at_the_gate_doubles_the_delay_up_to_a_limit()
    {
        var first = Timing.Policy.RetryDelay;
        var longest = TimeSpan.FromMinutes(5);
        var story = Story.PatchingA(policy: Timing.Policy with { GateCommand = "/usr/local/sbin/may-i" });
        story.A.GateCommandFailure = "exit code 1: the backup is running";
        story.Until(() => story.A.Disk.Last?.TimesPostponed == 1, "it is refused");
        foreach (var delay in (TimeSpan[])[first, 2 * first, 4 * first, 8 * first, 16 * first, longest, longest])
        {
            var (ended, tries) = (story.World.Now, story.A.Disk.Last!.TimesPostponed);
            story.World.RunUntil(() => story.A.Disk.Last.TimesPostponed > tries, 2 * longest);
            Assert.That(
                story.World.Now - ended, Is.InRange(delay - TimeSpan.FromSeconds(1), delay + TimeSpan.FromSeconds(5)));
        }

        // A changed parameter may have fixed the cause, so the node does not wait.
        var changed = story.World.Now;
        story.World.Admin.ChangeParameters(story.World.Policy with { Soak = TimeSpan.FromSeconds(1) });
        story.Until(() => story.A.Disk.Last?.TimesPostponed == 1, "it is tried at once, and the count starts again");
        Assert.That(story.World.Now - changed, Is.LessThan(first));

        story.Until(() => story.A.Disk.Last?.TimesPostponed == 2, "it is refused twice");
        story.A.Disk.Installed = SimDisk.Patch(2);
        story.Until(() => story.A.Disk.Last?.TimesPostponed == 1, "the count starts again");
        story.A.GateCommandFailure = null;
        story.UntilAllPatched();
        Assert.That(story.A.Disk.Last!.TimesPostponed, Is.Zero);
    }

    [Test]
    public void whatever_the_gate_command_says_the_next_run_is_delayed()
    {
        var story = Story.PatchingA(policy: Timing.Policy with { GateCommand = "/usr/local/sbin/may-i" });
        story.A.GateCommandFailure = "exit code 1: no change is planned (schedule.none)";

        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.DelaysNextRun, Is.True);
    }

    [Test]
    public void a_disabled_gate_command_is_not_asked()
    {
        var story = new Story();
        story.World.Nodes.ForEach(n => n.GateCommandFailure = "no");
        story.When(call => call.Port == "Host.RunGateCommand", _ => Assert.Fail("it is asked"));

        story.UntilAllPatched();
    }

    [TestCase("", Verdict.Patched)]
    [TestCase("fleet.patch-drift=refuse", Verdict.Refused)]
    public void lasting_drift_is_reported_and_refused_if_configured(string gates, Verdict verdict)
    {
        var story = new Story(With(Timing.Policy with { Gates = gates }) with { Nodes = 2 });
        story.World.Admin.Hold(story.B);
        story.Until(() => !story.A.PatchIsDue() && story.Token.State == TokenState.Free, "the other one is patched");
        foreach (var (node, disk) in story.World.Nodes.Select(node => (node, node.Disk)))
        {
            var patch = disk.FirstSeen[FirstSeen.Patch]!;
            disk.FirstSeen = disk.FirstSeen.With(FirstSeen.Patch, patch.Value, patch.Since.AddDays(-8));
            node.SinceAttribute = disk.FirstSeen.Text;
        }

        var said = new List<string>();
        story.When(
            call =>
            {
                said.Add(call.Node.Worker.LastMessage);
                return false;
            },
            _ => { });

        story.World.Admin.ClearHold(story.B);
        story.UntilResult(story.B);

        Assert.That(story.B.Disk.Last!.Verdict, Is.EqualTo(verdict));
        Assert.That(
            verdict == Verdict.Refused ? [story.B.Disk.Last.Reason] : said,
            Has.Some.Contain("(fleet.patch-drift)"));
    }

    [Test]
    public void short_drift_is_not_reported()
    {
        var story = new Story(With(Timing.Policy with { Gates = "fleet.patch-drift=refuse" }));
        story.UntilAllPatched();
        Assert.That(story.World.Laws.Marks.Keys, Does.Not.Contain("verdict Refused"));
    }

    [Test]
    public void a_patch_that_is_removed_before_the_drain_ends_the_run()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Gate, _ => story.A.Disk.Installed = null);

        story.Until(() => story.A.Disk.Last is { Verdict: Verdict.Refused }, "it ends");
        story.UntilEnded();
    }

    [Test]
    public void a_patch_that_is_replaced_before_the_drain_is_loaded_by_the_next_run()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Gate, _ => story.A.Disk.Installed = SimDisk.Patch(2));
        story.UntilFirstRunEnded();
        story.ExpectEnd(Verdict.Refused, TokenState.Free);

        story.Until(() => story.Token.State == TokenState.Held, "the next run has the token");
        Assert.That(story.Token.Build, Is.EqualTo(SimDisk.Patch(2).BuildId));
        story.UntilAllPatched();
    }

    [Test]
    public void unknown_facts_are_refused()
    {
        var story = Story.PatchingA();
        story.World.Faults = new Always("Forecast.Drain", Fault.FailBefore);

        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain("drain.forecast-unknown"));
        story.World.Faults = new NoFaults();
        story.UntilAllPatched("it tries again, and is patched");
    }

    private sealed class NeedsAttribute(IImpactForecast inner, Func<bool> isPublished) : ForwardingForecast(inner)
    {
        public override Forecast Drain(string node) => Limit(base.Drain(node));

        public override Forecast Loss(string node) => Limit(base.Loss(node));

        private Forecast Limit(Forecast forecast) => isPublished()
            ? forecast
            : forecast with { Moves = [], Stops = [new ResourcePlacement("vip", forecast.Node)] };
    }

    private sealed class WithResources(ICluster inner, IReadOnlyList<ResourceView> added) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var view = base.Read(asksDc);
            return view with { Resources = [.. view.Resources, .. added] };
        }
    }

    private sealed class WithOrders(IImpactForecast inner, IReadOnlyList<CloneOrder> orders) : ForwardingForecast(inner)
    {
        public override IReadOnlyList<CloneOrder> CloneOrders() => orders;
    }
}
