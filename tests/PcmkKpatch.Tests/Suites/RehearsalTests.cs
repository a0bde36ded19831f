using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using static PcmkKpatch.Tests.Suites.RehearsalWorld;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A rehearsal: a whole rollout that loads nothing.</summary>
public sealed class RehearsalTests
{
    [TestCase(2)]
    [TestCase(3)]
    [TestCase(5)]
    public void every_node_takes_part_and_nothing_is_loaded(int nodes)
    {
        var story = Requested(
            new WorldOptions { Nodes = nodes, Policy = Timing.Policy with { Pause = TimeSpan.FromMinutes(10) } });

        story.UntilEnded();

        Assert.That(AllTookPart(story), Is.True);
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
        Assert.That(
            story.World.Laws.Marks.Keys,
            Has.None.StartsWith("load").And.Not.Contain("phase Install").And.Not.Contain("phase Soak")
                .And.Not.Contain("phase Pause")
                .And.Not.Contain("phase Persist"));
        foreach (var node in story.World.Nodes)
        {
            Assert.That(Ended(node).Verdict, Is.EqualTo(Verdict.Rehearsed), node.Name);
            Assert.That(node.StateAttribute, Is.AnyOf("rehearsed", "idle"));
            Assert.That(node.Disk.Last, Is.Null, "a rehearsal is not recorded as a run");
        }
    }

    [Test]
    public void without_a_drain_a_node_only_runs_its_checks()
    {
        var story = Requested(new WorldOptions { Policy = Timing.Policy with { Drain = DrainMode.None } });
        story.When(
            call => call.Port is "Cluster.SetStandby" or "Cluster.ClearStandby",
            (_, call) => throw new AssertionException($"{call.Port} is called"));

        story.UntilEnded();

        Assert.That(
            story.World.Laws.Marks.Keys,
            Does.Contain("phase Verify").And.Not.Contain("phase Drain").And.Not.Contain("phase Unstandby"));
        foreach (var node in story.World.Nodes)
        {
            Assert.That(Ended(node).Verdict, Is.EqualTo(Verdict.Rehearsed), node.Name);
            Assert.That(
                (Ended(node).DrainRecord!.DrainTime, Ended(node).DrainRecord!.Moved, Ended(node).DrainRecord!.Stopped),
                Is.EqualTo(((TimeSpan?)null, Array.Empty<ResourcePlacement>(), Array.Empty<string>())));
        }
    }

    [Test]
    public void the_gate_command_is_asked_as_in_a_real_run()
    {
        var story = RequestedOnA(
            new WorldOptions { Policy = Timing.Policy with { GateCommand = "/usr/local/sbin/may-i" } });
        story.A.GateCommandFailure = "exit code 1: the backup is running";
        story.When(call => call.Port == "Cluster.SetStandby", _ => Assert.Fail("it is drained"));

        story.Until(() => story.A.Disk.HasRehearsed(First), "it is refused");

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(Ended(story.A).Reason, Does.Match(@"backup is running: .* \(gate.command\)"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
    }

    [Test]
    public void warnings_do_not_fail_the_rehearsal()
    {
        var story = Requested(patchIsDue: true);
        story.A.Kernel.Support = new KernelSupport(SupportState.Unsupported, "because");

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That(Ended(story.A).Rehearsal!.Warnings, Has.Count.EqualTo(1).And.Some.Contain("(kernel.unsupported)"));
    }

    [Test]
    public void the_result_of_each_node_is_published()
    {
        var story = Requested();
        var ran = story.World.Nodes.ToDictionary(
            node => node, node => node.Running.Keys.Except([SimResources.Agent]).ToList());

        story.UntilEnded();

        var outcomes = story.World.Nodes.ToDictionary(
            node => node, node => RehearsalOutcome.Parse(node.RehearsedAttribute!)!);
        foreach (var (node, outcome) in outcomes)
        {
            Assert.That(
                (outcome.Id, outcome.IsGood, outcome.Warnings), Is.EqualTo((First, true, Array.Empty<string>())));
            Assert.That(outcome.Drain.DrainTime, Is.GreaterThan(TimeSpan.Zero));
            Assert.That(outcome.Drain.ReturnTime, Is.GreaterThan(TimeSpan.Zero));
            Assert.That(outcome.Drain.Moved.Select(move => move.Node), Has.None.EqualTo(node.Name));
        }

        var first = story.World.Nodes.MinBy(node => Ended(node).Ended)!;
        Assert.That(outcomes[first].Drain.Moved.Select(move => move.Resource), Is.SubsetOf(ran[first]));
        Assert.That(
            outcomes.Values.SelectMany(outcome => outcome.Drain.Moved).Select(move => move.Resource),
            Does.Contain("vip"));
        Assert.That(
            RehearsalOutcome.FindOpen(story.A.Partition!.Cib.ParsedRequest!, story.World.Cluster.ViewOf(story.A)),
            Is.Empty);
    }

    [Test]
    public void a_due_patch_is_loaded_automatically_after_the_rehearsal()
    {
        var story = Requested(patchIsDue: true);
        story.When(call => call.Port == "Kernel.Load", _ => Assert.That(AllTookPart(story), Is.True, "all first"));

        story.UntilAllPatched();

        Assert.That(story.World.Nodes.Select(node => Ended(node).Verdict), Is.All.EqualTo(Verdict.Rehearsed));
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last!.Verdict), Is.All.EqualTo(Verdict.Patched));
        Assert.That(
            story.A.RehearsedAttribute,
            Does.StartWith(First),
            "the request may still exist, but is not repeated");
    }

    // Their patch is due, but they wait for the end of the rehearsal.
    [Test]
    public void the_nodes_that_have_taken_part_do_not_delay_the_others()
    {
        var story = Requested(new WorldOptions { Nodes = 5 }, patchIsDue: true);

        story.Until(() => AllTookPart(story), "all go through it");

        Assert.That(story.World.Now, Is.LessThan(TimeSpan.FromMinutes(1)));
    }

    [Test]
    public void a_real_run_at_the_gate_releases_the_token_for_a_rehearsal()
    {
        var story = Story.PatchingA();
        story.AtPhase(story.A, Phase.Gate, world => world.Admin.Rehearse());

        story.UntilFirstRunEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain("nodea, nodeb, nodec (rehearsal.under-way)"));

        story.Until(() => AllTookPart(story), "all go through it");
        story.UntilAllPatched("the real run continues");
    }

    [Test]
    public void a_real_run_after_the_gate_ends_before_the_rehearsal()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Drain);
        story.World.Admin.Rehearse();

        story.Until(() => story.A.Disk.Last is { Verdict: Verdict.Patched }, "it is finished");
        Assert.That(story.A.Disk.Rehearsed, Is.Empty);
        story.Until(() => AllTookPart(story), "then all go through it");
    }

    [Test]
    public void if_one_node_rehearses_due_patches_of_the_others_wait()
    {
        var story = new Story();
        story.World.Admin.Rehearse(story.B);
        story.When(
            call => call.Port == "Kernel.Load",
            _ => Assert.That(story.B.Disk.HasRehearsed(First), Is.True, "it first"));

        story.UntilAllPatched();

        Assert.That(story.World.Nodes.FindAll(node => node.Disk.Rehearsed.Count > 0), Is.EqualTo((SimNode[])[story.B]));
    }

    [Test]
    public void problems_of_the_patch_are_recorded_and_do_not_stop_the_rehearsal()
    {
        var story = Requested(patchIsDue: true);
        story.World.Nodes.ForEach(node => node.Disk.Quarantined.Add(node.Disk.Installed!.BuildId));

        story.Until(() => AllTookPart(story), "all go through it");

        Assert.That(
            Ended(story.A).Rehearsal!.Warnings,
            Has.Some.Contain("a real run would be refused").And.Some.Contain("(patch.quarantined)"));
        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Rehearsed));
    }

    // The rehearsal does not drain the node, but the reboot of a real run would.
    [TestCase(Rollback.None)]
    [TestCase(Rollback.Reboot)]
    public void what_would_only_stop_a_reboot_is_recorded_as_a_refusal(Rollback rollback)
    {
        var policy = Timing.Policy with
        {
            Drain = DrainMode.None,
            Reboot = KernelReboot.Yes,
            Rollback = rollback,
            Gates = "drain.unmanaged=warn",
        };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        var busy = story.World.Nodes.Find(node => node.Running.ContainsKey("vip"))!;
        story.World.Admin.Unmanage("vip");
        story.World.Admin.Rehearse(busy);

        story.Until(() => busy.Disk.HasRehearsed(First), "it ends");

        Assert.That(
            Ended(busy).Rehearsal!.Warnings,
            Has.Some.Match(@"^a real run would be refused: .*\(drain\.unmanaged\)$"));
    }

    [Test]
    public void it_is_recorded_that_you_must_decide_about_the_reboot()
    {
        var policy = Timing.Policy with { Reboot = KernelReboot.Needed };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.World.Nodes.ForEach(node => node.RebootAnswer = RebootAnswer.Unknown);
        story.UntilReported(story.A, "reboot.need-unknown");
        story.World.Admin.Rehearse(story.A);

        story.Until(() => story.A.Disk.HasRehearsed(First), "it ends");

        Assert.That(Ended(story.A).Rehearsal!.Warnings, Has.Some.Contains("(reboot.need-unknown)"));
    }

    [Test]
    public void an_unusable_patch_does_not_stop_the_rehearsal()
    {
        var story = Requested();
        story.A.Disk.Unusable = new Issue("patch.unreadable", "it is no module", "look at it");

        story.Until(() => AllTookPart(story), "all go through it");

        Assert.That(
            Ended(story.A).Rehearsal!.Warnings,
            Is.EqualTo((string[])["a real run would be refused: it is no module (patch.unreadable)"]));
        Assert.That(Ended(story.B).Rehearsal!.Warnings, Is.Empty);
    }

    [Test]
    public void a_hold_does_not_delay_a_rehearsal()
    {
        var story = new Story();
        story.World.Admin.Hold(null);
        story.World.Admin.Rehearse();
        story.Until(() => AllTookPart(story), "all go through it");
    }

    [Test]
    public void a_closed_window_does_not_delay_a_rehearsal()
    {
        var policy = Timing.Policy with { TimeZone = "UTC", Window = "Sun 02:10-04:00" };
        var story = Requested(new WorldOptions { Policy = policy });
        story.Until(() => AllTookPart(story), "all go through it");
        Assert.That(story.World.Nodes.TrueForAll(node => node.Disk.Last is null), Is.True, "no run has begun");
    }

    [Test]
    public void a_retry_delay_does_not_delay_a_rehearsal()
    {
        var story = Story.PatchingA(policy: Timing.Policy with { RetryDelay = TimeSpan.FromHours(1) });
        story.AtPhase(story.A, Phase.Gate, world => world.Admin.MaintenanceOn(null));
        story.Until(() => story.A.Disk.Last is { Verdict: Verdict.Refused }, "it is refused");
        story.World.Admin.UndoConfiguration();

        story.World.Admin.Rehearse();

        story.Until(() => AllTookPart(story), "all go through it");
    }

    [Test]
    public void a_stranded_resource_is_found_at_the_gate_and_the_node_is_not_drained()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Admin.StandbyOn(story.B);
        story.World.Admin.Rehearse(story.A);
        story.When(call => call.Port == "Cluster.SetStandby", _ => Assert.Fail("it is drained"));

        story.Until(() => story.A.Disk.HasRehearsed(First), "it is refused");

        Assert.That(Ended(story.A).Verdict, Is.EqualTo(Verdict.Refused));
        Assert.That(Ended(story.A).Reason, Does.Contain("fleet.standby"));
        Assert.That(story.Token.State, Is.EqualTo(TokenState.Free));
    }

    // With patch=package, both questions may ask dnf: about the running kernel, and about the next one.
    [Test]
    public void a_node_is_not_drained_if_its_resources_lost_their_other_node_while_dnf_answered([Values(1, 2)] int slow)
    {
        var (questions, isStranded) = (0, false);
        var story = RequestedOnA(new WorldOptions
        {
            WrapPorts = (ports, _) => ports with { Forecast = new Prepared(ports.Forecast, () => isStranded) },
        });
        story.When(
            call => call is { Port: "Kernel.Choose", Node.Disk.Journal.Phase: Phase.Gate } && ++questions == slow,
            world =>
            {
                world.Admin.StandbyOn(story.B);
                isStranded = true;
                world.RunDuringCall(TimeSpan.FromSeconds(20));
                story.When(call => call.Port == "Cluster.SetStandby", _ => Assert.Fail("it is drained"));
            });

        story.Until(() => story.A.Disk.HasRehearsed(First), "it is refused");

        Assert.That(Ended(story.A).Reason, Does.Contain("(drain.stranded)"));
    }

    [Test]
    public void a_slow_drain_is_reported_and_the_other_nodes_continue()
    {
        var story = Requested();
        story.World.Cluster.Resources.WillNotStop.Add("db");
        bool IsSlow(SimNode node) => node.Disk.HasRehearsed(First) && Ended(node).Verdict == Verdict.DrainFailed;
        story.Until(() => story.World.Nodes.Exists(IsSlow), "one gives up");
        var slow = story.World.Nodes.Find(IsSlow)!;
        story.World.Admin.RepairResources();
        story.UntilEnded();

        Assert.That(AllTookPart(story), Is.True);
        Assert.That(
            story.World.Nodes.Where(node => node != slow).Select(node => Ended(node).Verdict),
            Is.All.EqualTo(Verdict.Rehearsed));
        Assert.That(Ended(slow).DrainRecord!.DrainTime, Is.Null);
        Assert.That(Ended(slow).DrainRecord!.ReturnTime, Is.Not.Null);
    }

    // As in the program, a forecast shows the cluster as it was when the forecast was started.
    private sealed class Prepared(IImpactForecast inner, Func<bool> isStranded)
        : ForwardingForecast(inner), IImpactForecast
    {
        private Forecast? _prepared;

        public void Prepare(string node) => _prepared = Predict(node);

        public override Forecast Drain(string node)
        {
            var forecast = _prepared ?? Predict(node);
            _prepared = null;
            return forecast;
        }

        private Forecast Predict(string node)
        {
            var forecast = base.Drain(node);
            return isStranded() ? forecast with { Moves = [], Stops = [new ResourcePlacement("vip", node)] } : forecast;
        }
    }
}
