using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>What a run records for administrators: its phases, what it moved, and who started it.</summary>
public sealed class RunRecordTests
{
    private static Phase[] PhasesOf(Run run) => [.. run.Timeline.Select(start => start.Phase)];

    [Test]
    public void a_successful_run_records_each_phase_once_and_the_moved_resources()
    {
        var story = new Story(Timing.Policy with { Probation = Timing.Policy.Soak });
        story.UntilEnded();

        var ended = story.World.Nodes.Select(node => node.Disk.Last!).ToList();
        using (Assert.EnterMultipleScope())
        {
            foreach (var run in ended)
            {
                Assert.That(
                    PhasesOf(run),
                    Is.EqualTo(
                        (Phase[])
                            [
                                Phase.Acquire,
                                Phase.Gate,
                                Phase.Standby,
                                Phase.Drain,
                                .. run.Node != story.A.Name ? [Phase.Trial] : (Phase[])[],
                                Phase.Load,
                                Phase.Verify,
                                Phase.Soak,
                                Phase.Unstandby,
                                Phase.Confirm,
                                Phase.Persist,
                                Phase.Release,
                            ]),
                    run.Node);
                Assert.That(run.Timeline.Select(start => start.At), Is.Ordered);
                Assert.That((run.Timeline[0].At, run.StartedBy), Is.EqualTo((run.Started, "the agent")));
                Assert.That(
                    (run.DrainRecord!.DrainTime, run.DrainRecord.ReturnTime),
                    Is.Not.EqualTo(((TimeSpan?)null, (TimeSpan?)null)));
            }

            Assert.That(
                ended.SelectMany(run => run.DrainRecord!.Moved.Select(move => move.Resource)), Does.Contain("vip"));
            Assert.That(ended.SelectMany(run => run.DrainRecord!.Moved.Where(move => move.Node == run.Node)), Is.Empty);
        }
    }

    // The other node had an instance of the database before. Only the promoted role moves.
    [Test]
    public void the_failover_of_a_database_is_recorded()
    {
        var story = new Story(new WorldOptions { Nodes = 2 });
        story.UntilEnded();

        var record = story.A.Disk.Last!.DrainRecord!;
        Assert.That(record.Moved, Does.Contain(new ResourcePlacement("db", story.B.Name)));
        Assert.That(record.Returned, Does.Not.Contain("db"), "it returned as a replica");
    }

    [Test]
    public void the_second_interruption_of_a_service_that_returns_is_recorded()
    {
        var story = new Story(
            new WorldOptions
            {
                WrapPorts = (ports, node) => ports with { Cluster = new VipPrefers(node, ports.Cluster) },
            });
        story.OnlyPatch(story.A).UntilFirstRunEnded();

        var record = story.A.Disk.Last!.DrainRecord!;
        Assert.That(record.Returned, Does.Contain("vip"));
        Assert.That(
            (record.Downtimes.Single().Resource, record.ReturnDowntimes.Single().Resource),
            Is.EqualTo(("vip", "vip")));
    }

    // With two nodes, each device can only run on the other node.
    [Test]
    public void a_stopped_fence_device_is_not_recorded()
    {
        var story = new Story(new WorldOptions { Nodes = 2, FencePerNode = true });
        story.UntilEnded();

        var stopped = story.World.Nodes.SelectMany(node => node.Disk.Last!.DrainRecord!.Stopped);
        Assert.That(stopped, Has.None.StartsWith("fence-"));
    }

    [Test]
    public void a_killed_worker_records_no_phase_twice([Range(1, 10)] int time)
    {
        var story = Story.PatchingA();
        var written = 0;
        story.When(
            call => call.Node == story.A && call.Port == "Journal.Write" && ++written == time,
            (_, _) => Fault.CrashAfter);
        story.UntilEnded();

        Assert.That(written, Is.GreaterThanOrEqualTo(time));
        Assert.That(PhasesOf(story.A.Disk.Last!), Is.Unique.And.Length.EqualTo(11));
    }

    // It waits for a second until the cluster is idle, and looks ten times.
    [Test]
    public void a_run_that_has_not_changed_is_not_written_again()
    {
        var story = Story.PatchingA(policy: Timing.Policy with { Drain = DrainMode.None });
        var written = 0;
        story.When(
            call =>
            {
                written += call.Port == "Journal.Write" && story.A.Disk.Journal?.Phase == Phase.Gate ? 1 : 0;
                return false;
            },
            _ => { });

        story.UntilEnded();

        Assert.That(written, Is.InRange(1, 2), "what the gate has chosen, and the next phase");
    }

    [Test]
    public void a_node_that_crashes_during_the_load_continues_the_same_record()
    {
        var story = Story.PatchingA();
        story.UntilPhase(story.A, Phase.Soak);
        story.A.PowerOff("a fuse");
        story.UntilEnded();

        var run = story.A.Disk.Last!;
        Assert.That(run.Verdict, Is.EqualTo(Verdict.NodeDown));
        Assert.That(
            PhasesOf(run)[^5..],
            Is.EqualTo((Phase[])[Phase.Verify, Phase.Soak, Phase.Unstandby, Phase.Confirm, Phase.Release]));
    }

    [Test]
    public void the_record_has_a_size_limit()
    {
        var story = Story.PatchingA();
        story.UntilEnded();

        var run = Enumerable
            .Range(0, 200)
            .Aggregate(story.A.Disk.Last!, (run, i) => run.WithPhaseStart(DateTimeOffset.UnixEpoch.AddSeconds(i)));

        Assert.That(
            (run.Timeline.Count, run.Timeline[0].Phase, run.Timeline[^1].At),
            Is.EqualTo((64, Phase.Acquire, DateTimeOffset.UnixEpoch.AddSeconds(199))),
            "the first ones and the last");
    }

    [Test]
    public void a_run_behaves_the_same_without_its_record()
    {
        var story = new Story();
        story.UntilEnded();
        var run = story
            .World.Nodes.Select(node => node.Disk.Last!)
            .First(last => last.DrainRecord!.Moved.Count > 0)
            .WithEvidence(["a line"]);

        var without = run.WithoutNotes();

        Assert.That(
            (
                without.Timeline.Count,
                without.Evidence.Count,
                without.DrainRecord!.Moved.Count,
                without.DrainRecord.DrainTime),
            Is.EqualTo((0, 0, 0, run.DrainRecord!.DrainTime)));
        Assert.That(
            without with
            {
                Timeline = run.Timeline,
                Evidence = run.Evidence,
                DrainRecord = run.DrainRecord,
            },
            Is.EqualTo(run),
            "nothing else is gone");
        Assert.That((run with { DrainRecord = null }).WithoutNotes().DrainRecord, Is.Null);
    }

    // The service runs on this node whenever that is not in standby.
    private sealed class VipPrefers(SimNode node, ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var view = base.Read(asksDc);
            if (view.Local is not { Standby: false })
                return view;
            var resources = view.Resources.Select(r => r.Id == "vip" ? r with { Nodes = [node.Name] } : r);
            return view with { Resources = [.. resources] };
        }
    }
}
