using NUnit.Framework;
using PcmkKpatch.Tests.Checks;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Laws 10 and 12: a change that only harms one service stops early, and leaves it a refuge.</summary>
public sealed partial class BadChangeTests
{
    private static readonly Policy s_policy = Parameters.Defaults with { Order = Timing.Policy.Order };

    // There is no handover, so a node whose drain moves services waits drained.
    private static readonly Policy s_drained = s_policy with { Probation = s_policy.Soak };

    private static readonly TimeSpan s_long = TimeSpan.FromHours(1);

    public enum Change
    {
        Patch,
        Kernel,
        Update,
    }

    // "make test-all" has all of them.
    private static int[] Sizes => Sample.Every > 24 ? [2, 3] : [2, 3, 4, 5];

    [Test, Category("Long")]
    public void a_service_survives_a_change_before_its_last_node_gets_it(
        [ValueSource(nameof(Sizes))] int nodes, [Values] Change change, [Values] Harm harm,
        [Values("app", "vip")] string service)
    {
        var (story, bad) = Begin(nodes, change, service, harm, seconds: service == "app" ? 20 : 55);

        story.Until(() => story.Token.State is TokenState.Halted or TokenState.Parked, "it stops", s_long);

        ExpectRefuge(story, bad, service, isParked: (change, harm) != (Change.Patch, Harm.Crash));
    }

    [Test]
    public void also_if_that_node_waits_drained([Values(2, 4)] int nodes, [Values] Change change, [Values] Harm harm)
    {
        var (story, bad) = Begin(nodes, change, "app", harm, seconds: 20, s_drained);

        story.Until(() => story.Token.State is TokenState.Halted or TokenState.Parked, "it stops", s_long);

        ExpectRefuge(story, bad, "app", isParked: (change, harm) != (Change.Patch, Harm.Crash));
    }

    [Test]
    public void a_harm_that_only_comes_after_the_soak_is_found_too([Values] Change change, [Values] Harm harm)
    {
        var (story, bad) = Begin(nodes: 2, change, "app", harm, seconds: 500);

        story.Until(() => story.Token.State is TokenState.Halted or TokenState.Parked, "it stops", s_long);

        ExpectRefuge(story, bad, "app", isParked: (change, harm) != (Change.Patch, Harm.Crash));
    }

    [Test, Category("Long")]
    public void without_a_drain_a_bad_patch_stops_at_the_node_of_its_service(
        [ValueSource(nameof(Sizes))] int nodes, [Values(Harm.Crash, Harm.Warn, Harm.Die)] Harm harm,
        [Values(20, 55)] int seconds)
    {
        var policy = s_policy with { Drain = DrainMode.None, Order = "" };
        var (story, bad) = Begin(nodes, Change.Patch, "app", harm, seconds, policy);
        // The first node is idle.
        story.A.Running["db"] = "Unpromoted";
        story.B.Running["db"] = "Promoted";

        ExpectRefuge(story, bad, "app", isParked: harm != Harm.Crash);
        Assert.That((bad.Harmed[0], bad.IsOn(story.A)), Is.EqualTo((story.World.Nodes[^1], false)));
    }

    [Test]
    public void without_a_drain_an_idle_node_waits_for_a_busy_one_that_is_held([Values] bool isNamedFirst)
    {
        var policy = s_policy with { Drain = DrainMode.None, Order = isNamedFirst ? "nodec" : "" };
        var (story, bad) = Begin(nodes: 3, Change.Patch, "nothing", Harm.Crash, seconds: 0, policy);
        var idle = story.World.Nodes[2];
        story.World.Admin.Hold(story.B);

        story.World.Run(s_long);
        Assert.That(bad.IsOn(idle), Is.EqualTo(isNamedFirst));
        story.World.Admin.ClearHold(story.B);

        story.Until(() => story.World.Nodes.TrueForAll(bad.IsOn), "all have it", s_long);
    }

    [Test]
    public void without_a_drain_an_idle_node_does_not_wait_for_one_that_only_waits_for_its_reboot()
    {
        var policy = s_policy with { Drain = DrainMode.None, Reboot = KernelReboot.Yes, RebootWindow = "last Sat" };
        var (story, bad) = Begin(nodes: 3, Change.Patch, "nothing", Harm.Crash, seconds: 0, policy);
        story.B.Disk.Installed = null;
        story.B.Disk.Boot.SetDefault(SimKernel.NewerRelease);

        story.Until(() => bad.IsOn(story.World.Nodes[2]), "the idle node has it", s_long);
    }

    [Test]
    public void without_a_drain_the_pause_waits_for_a_monitor_that_cannot_be_run_by_hand()
    {
        var policy = s_policy with { Drain = DrainMode.None, Order = "nodeb" };
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Die, seconds: 20, policy);
        story.World.Cluster.Resources.MonitorInterval = TimeSpan.FromMinutes(4);
        story.World.Cluster.Resources.CanBeMonitoredByHand = false;

        ExpectRefuge(story, bad, "app", isParked: true);
    }

    [TestCase(Phase.Drain, Verdict.Refused)]
    [TestCase(Phase.Soak, Verdict.Unhealthy)]
    [TestCase(Phase.Confirm, Verdict.Unhealthy)]
    [TestCase(Phase.Pause, Verdict.Unhealthy)]
    public void a_quarantine_ends_the_run_of_another_node(Phase phase, Verdict verdict)
    {
        var (story, _) = Begin(3, Change.Patch, "nothing", Harm.Crash, 0, s_drained with { Pause = s_policy.Soak });
        var patch = SimDisk.Patch(1);
        story.AtPhase(story.B, phase, world =>
            world.Cluster.Publish(story.A, new Quarantine("nodea", "before", patch.Name, patch.BuildId, default)));

        story.Until(() => story.B.Disk.Last is not null || story.Token.State == TokenState.Parked, "it ends", s_long);

        Assert.That((story.B.Disk.Last ?? story.B.Disk.Journal)!.Verdict, Is.EqualTo(verdict));
    }

    [Test]
    public void a_monitor_that_the_cluster_has_run_meanwhile_is_not_run_by_hand()
    {
        var (story, _) = Begin(nodes: 2, Change.Patch, "nothing", Harm.Die, seconds: 0, s_drained);
        story.World.Cluster.Resources.TimeToMonitorByHand = TimeSpan.FromSeconds(20);
        story.World.Cluster.Resources.MonitorTimeout = TimeSpan.FromSeconds(5);

        story.Until(() => story.B.Disk.Last is not null, "the second run ends", s_long);

        Assert.That(story.B.Disk.Last!.TrialTime, Is.LessThan(s_policy.Soak + TimeSpan.FromSeconds(30)));
    }

    [TestCase(Change.Patch)]
    [TestCase(Change.Kernel)]
    public void a_reboot_frees_the_parked_node_of_the_change(Change change)
    {
        var (story, bad) = Begin(nodes: 3, change, "app", Harm.Die, seconds: 20);
        story.Until(() => story.Token.State == TokenState.Parked, "it is parked", s_long).World.Run(s_policy.Soak);
        var parked = story.World[story.Token.Node];

        parked.Reboot();
        story.Until(() => story.Token.State == TokenState.Halted, "it is back");

        Assert.That((bad.IsOn(parked), story.InOurStandby(parked)), Is.EqualTo((false, false)));
    }

    [Test]
    public void a_service_that_fails_in_the_pause_leaves_its_node()
    {
        var policy = s_policy with { Pause = TimeSpan.FromMinutes(10) };
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Die, seconds: 20, policy);
        story.UntilPhase(story.A, Phase.Pause);
        story.World.Admin.Configure("moves", c => c with { Bans = [("app", "nodeb")] });
        story.Until(() => story.A.Carries("app"), "it has moved").World.Admin.UndoConfiguration();

        ExpectRefuge(story, bad, "app", isParked: true);
    }

    [Test]
    public void a_service_that_dies_is_noticed_although_its_monitor_comes_after_the_soak([Values] bool byHand)
    {
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Die, seconds: 20, s_drained);
        story.World.Cluster.Resources.MonitorInterval = TimeSpan.FromMinutes(4);
        story.World.Cluster.Resources.CanBeMonitoredByHand = byHand;

        story.Until(() => story.B.Disk.Last is not null, "the second run ends", s_long);

        Assert.That((story.B.Disk.Last!.Verdict, bad.IsOn(story.B)), Is.EqualTo((Verdict.TrialFailed, false)));
        Assert.That(story.B.Disk.Last.Reason, Does.Contain("app").And.Not.Contain("vip"));
    }

    [TestCase("nothing", null)]
    [TestCase("dies", "approve.failed")]
    [TestCase("stops", "approve.down")]
    [TestCase("undrained", "approve.early")]
    public void only_what_has_passed_with_every_service_is_approved(string then, string? refusal)
    {
        var policy = s_policy with { Drain = then == "undrained" ? DrainMode.None : DrainMode.Standby };
        var (story, _) = Begin(nodes: 2, Change.Patch, "nothing", Harm.Crash, seconds: 0, policy);
        var world = story.World;
        story.Until(() => Simulation.Laws.Ending.AllPatched(world), "all have it", s_long);
        if (then == "dies")
            world.Cluster.Resources.Kill(story.A, "app");
        if (then == "stops")
            world.Admin.Configure("bans app", c => c with { Bans = [("app", "nodea"), ("app", "nodeb")] });
        world.Run(TimeSpan.FromSeconds(15));

        var ports = story.A.Worker.Ports;
        var now = story.A.Worker.Now.Wall;
        ApprovalChecks.CheckServices(ports.Cluster.Read(), ports.Trials.ReadHistories(), s_policy, now).Expect(refusal);
    }

    [Test]
    public void a_good_change_costs_each_node_at_most_one_soak([Values(2, 3, 5)] int nodes, [Values] Change change)
    {
        var (story, _) = Begin(nodes, change, "nothing", Harm.Crash, seconds: 0);
        story.World.Cluster.Resources.MonitorInterval = TimeSpan.FromMinutes(4);

        story.Until(() => Simulation.Laws.Ending.AllPatched(story.World), "all have it", s_long);

        var longest = s_policy.Soak + TimeSpan.FromSeconds(5);
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last!.TrialTime), Is.All.AtMost(longest));
    }

    // A long time later, the service runs on a node that never had the change, and nothing more has happened to it.
    private static void ExpectRefuge(Story story, BadChange bad, string service, bool isParked)
    {
        var world = story.World;
        world.Run(TimeSpan.FromMinutes(20));

        Assert.That(world.Nodes.Exists(node => node.Carries(service) && !bad.IsOn(node)), $"{world.Trace}");
        Assert.That(world.Nodes.Where(node => node.BootCount == 1 && !bad.IsOn(node)), Is.Not.Empty);
        Assert.That(bad.Harmed.Distinct().Count(), Is.AtMost(1));
        Assert.That(story.Token.State, Is.EqualTo(isParked ? TokenState.Parked : TokenState.Halted));
        Assert.That(world.Nodes.Count(story.InOurStandby), Is.EqualTo(isParked ? 1 : 0));
        Assert.That(world.Nodes.Where(story.InOurStandby).All(node => bad.IsOn(node) && node.Running.Count == 0));
        Assert.That(world.Nodes.SelectMany(node => node.KeptAway), Is.Empty);
    }

    // The service runs on the last node, vip or app on the second, and the primary on the first.
    private static (Story Story, BadChange Bad) Begin(
        int nodes, Change change, string service, Harm harm, int seconds, Policy? policy = null)
    {
        policy = (policy ?? s_policy) with { Reboot = change == Change.Kernel ? KernelReboot.Yes : KernelReboot.No };
        var options = new WorldOptions { Nodes = nodes, Policy = policy, Times = WorkerTimes.Default };
        var story = change == Change.Kernel ? Story.WithNewKernel(options) : new Story(options);
        var world = story.World;
        foreach (var id in (string[])["vip", "app"])
        {
            world.Nodes.ForEach(node => node.Running.Remove(id));
            (id == service ? world.Nodes[^1] : story.B).Running[id] = "Started";
        }

        if (change != Change.Patch)
            world.Nodes.ForEach(node => node.Disk.Installed = node.Disk.InstalledForNewer = null);
        if (change == Change.Update)
            world.Admin.Updates.Place(SimKernel.Release);
        bool IsOn(SimNode node) => change switch
        {
            Change.Patch => node.Kernel.HasInForce(SimDisk.Patch(1).Name),
            Change.Kernel => node.Kernel.Running == SimKernel.NewerRelease,
            _ => node.Packages.Completed is not null,
        };
        return (story, new BadChange(world, IsOn, service, harm, TimeSpan.FromSeconds(seconds)).Begin());
    }
}
