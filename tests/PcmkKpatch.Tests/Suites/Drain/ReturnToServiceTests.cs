using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Nodes with a shared file system return to service: the cluster reports the resource as active, but it is not
/// mounted.
/// </summary>
public sealed class ReturnToServiceTests
{
    [Test]
    public void attributes_that_the_cluster_has_lost_are_restored([Values] bool doesDaemonHang)
    {
        var story = new Story(Timing.Policy with { ConfirmTimeout = Parameters.Defaults.ConfirmTimeout });
        story.AtPhase(story.A, Phase.Confirm, world =>
        {
            world.Cluster.LoseAttributes(story.A);
            if (doesDaemonHang)
                story.A.FailingTool = ("Attributes.", world.Now + TimeSpan.FromSeconds(30));
        });
        story.UntilEnded();
        Assert.That((story.A.HasLostAttributes, story.A.Disk.Last!.Verdict), Is.EqualTo((false, Verdict.Patched)));
    }

    [Test]
    public void a_run_succeeds_even_if_the_downtimes_are_unknown()
    {
        var story = new Story();
        story.AtPhase(story.A, Phase.Drain, world =>
            story.A.FailingTool = ("Cluster.ReadDowntimes", world.Now + TimeSpan.FromMinutes(5)));
        story.UntilEnded();

        Assert.That(story.A.Disk.Last?.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(story.A.Disk.Last!.DrainRecord!.Downtimes, Is.Empty);
    }

    [Test]
    public void a_node_that_on_fail_put_in_standby_is_not_back_in_service()
    {
        var story = new Story(
            new WorldOptions
            {
                WrapPorts = (ports, node) => ports with { Cluster = new StandbyOnFail(node, ports.Cluster) },
            });
        story.OnlyPatch(story.A).UntilFirstRunEnded();

        story.ExpectEnd(Verdict.ResourcesMissing, TokenState.Halted);
        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("on-fail=standby"));
    }

    // After a short standby, the replica still has its old promotion score.
    [Test]
    public void a_replica_of_paf_is_back_when_the_primary_has_checked_it()
    {
        var score = "1000";
        var story = new Story(
            new WorldOptions
            {
                WrapPorts = (ports, _) => ports with { Cluster = new PafCluster(() => score, ports.Cluster) },
            });
        story.OnlyPatch(story.A).UntilPhase(story.A, Phase.Confirm);
        story.World.Run(TimeSpan.FromSeconds(15));
        score = "-1000";
        story.UntilReported(story.A, "has not caught up");
        score = "1000";

        story.UntilFirstRunEnded();

        story.ExpectEnd(Verdict.Patched, TokenState.Free);
    }

    [Test]
    public void a_file_system_that_is_mounted_late_is_waited_for()
    {
        var story = NotMounted();
        story.Until(() => Says(story, "/shared"), "it waits for the file system");
        Assert.That((story.Token.State, story.Token.Node), Is.EqualTo((TokenState.Held, story.A.Name)));
        story.A.SharedNotMounted = false;
        story.UntilAllPatched();
    }

    [Test]
    public void a_file_system_that_is_never_mounted_halts_the_rollout()
    {
        var story = NotMounted().UntilEnded();
        Assert.That(story.A.Disk.Last!.Reason, Does.Contain("/shared"));
        story.ExpectEnd(Verdict.ResourcesMissing, TokenState.Halted);
        Assert.That(story.A.PatchIsDue(), Is.False);
    }

    [Test]
    public void a_file_system_that_was_disabled_is_not_waited_for()
    {
        var story = NotMounted();
        story.World.Admin.Disable(SimResources.FileSystem);
        story.UntilAllPatched();
    }

    [Test]
    public void unreadable_lockspaces_delay_the_end_but_do_not_count_as_present(
        [Values("Lockspaces.Read", "Forecast.StorageResources")] string port)
    {
        var story = NotMounted();
        story.World.Faults = new Always(port, Fault.FailBefore);
        story.Until(() => Says(story, port), "it waits");
        story.UntilEnded();
        Assert.That(story.A.Disk.Last!.Verdict, Is.EqualTo(Verdict.ResourcesMissing));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain(port));
    }

    [Test]
    public void a_failed_run_halts_with_its_own_reason_if_the_file_system_is_missing()
    {
        var story = NotMounted(LoadOutcome.Refuse).UntilEnded();
        Assert.That(
            (story.A.Disk.Last!.Verdict, story.A.Disk.Last.HasMissingResources, story.Token.State),
            Is.EqualTo((Verdict.LoadRefused, true, TokenState.Halted)));
        Assert.That(story.A.Disk.Last.Reason, Does.Contain("/shared"));
    }

    [Test]
    public void a_node_that_crashes_while_waiting_for_its_file_system_returns_to_service()
    {
        var story = NotMounted();
        story.Until(() => Says(story, "waiting for the resources"), "it waits");
        story.A.PowerOff("a power cut");
        story.UntilEnded();
        Assert.That(
            (story.A.Disk.Last!.Verdict, story.A.Disk.Last.HasMissingResources, story.Token.State),
            Is.EqualTo((Verdict.NodeDown, false, TokenState.Halted)));
    }

    [Test]
    public void a_node_without_lockspaces_waits_for_none()
    {
        var story = new Story(
            new WorldOptions
            {
                WrapPorts = (ports, node) => ports with { Lockspaces = new NotReadInConfirm(node, ports.Lockspaces) },
            });
        story.UntilAllPatched();
    }

    private static Story NotMounted(LoadOutcome load = LoadOutcome.Accept)
    {
        var story = new Story(new WorldOptions { Shared = true });
        story.OnlyPatch(story.A).A.NextLoad = load;
        story.UntilPhase(story.A, Phase.Confirm);
        story.A.SharedNotMounted = true;
        return story;
    }

    private static bool Says(Story story, string what) =>
        story.A.Worker.LastMessage.Contains(what, StringComparison.Ordinal);

    // A resource with on-fail=standby fails when it has returned. crm_mon shows a standby that no attribute has set.
    private sealed class StandbyOnFail(SimNode node, ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var view = base.Read(asksDc);
            return node.Disk.Journal?.Phase == Phase.Confirm
                ? view.With(node.Name, local => local with { Standby = true })
                : view;
        }
    }

    // The database is PostgreSQL with PAF. All its instances have this promotion score.
    private sealed class PafCluster(Func<string> score, ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var view = base.Read(asksDc);
            return view with
            {
                Nodes = [.. view.Nodes.Select(node => node.Publishing(("master-db", score())))],
                Resources =
                [
                    .. view.Resources.Select(r => r.Id == "db" ? r with { Agent = "ocf:heartbeat:pgsqlms" } : r),
                ],
            };
        }
    }

    private sealed class NotReadInConfirm(SimNode node, ILockspaces inner) : ForwardingLockspaces(inner)
    {
        public override LockspaceView Read() =>
            node.Disk.Journal?.Phase == Phase.Confirm
                ? throw new AssertionException("lockspaces are read in phase confirm")
                : base.Read();
    }
}
