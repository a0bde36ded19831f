using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Numbers the port calls of a run without faults, and then plays one world for each of them in which this call fails.
/// No law may be violated, every run must end, and after the administrator's help every node must be patched. "Before"
/// a call is nearly the same as "after" the previous one, so both are only tried with three nodes. With
/// PCMK_KPATCH_EVERY=24, as in "make test-all", only every 24th call fails, and other ones for another fault or
/// outcome. In a run with thousands of calls, the gaps are wider. "make qualify" tries every call.
/// </summary>
[Category("Long")]
public sealed class SingleFaultTests
{
    private static readonly LoadOutcome[] s_outcomes = Enum.GetValues<LoadOutcome>();
    private static readonly Fault[] s_allFaults = [.. Enum.GetValues<Fault>().Where(fault => fault != Fault.None)];

    [TestCaseSource(nameof(s_outcomes))]
    public void a_worker_crash_at_any_port_call(LoadOutcome outcome) =>
        Sweep(2, outcome, [Fault.CrashAfter]);

    [TestCaseSource(nameof(s_outcomes))]
    public void a_tool_failure_at_any_port_call(LoadOutcome outcome) =>
        Sweep(2, outcome, [Fault.FailBefore, Fault.FailAfter]);

    [TestCaseSource(nameof(s_outcomes))]
    public void a_power_cut_at_any_port_call(LoadOutcome outcome) =>
        Sweep(2, outcome, [Fault.PowerOffAfter]);

    [Test]
    public void any_fault_at_any_port_call_with_three_nodes() =>
        Sweep(3, LoadOutcome.Accept, s_allFaults);

    [TestCase(LoadOutcome.Accept)]
    [TestCase(LoadOutcome.PanicInLoad)]
    public void any_fault_at_any_port_call_with_the_times_of_the_product_and_while_publishing(LoadOutcome outcome) =>
        Sweep(2, outcome, s_allFaults, new WorldOptions { Times = WorkerTimes.Default, PublishingMayFail = true });

    [Test]
    public void any_fault_at_any_port_call_with_late_standby_writes() =>
        Sweep(
            2,
            LoadOutcome.Accept,
            [Fault.CrashBefore, Fault.CrashAfter, Fault.FailBefore, Fault.FailAfter],
            new WorldOptions { StandbyLag = TimeSpan.FromSeconds(1) });

    [TestCase(LoadOutcome.WarnInSoak)]
    [TestCase(LoadOutcome.StallForGood)]
    public void any_fault_at_any_port_call_of_a_rollback(LoadOutcome outcome) =>
        Sweep(
            2,
            outcome,
            [Fault.CrashBefore, Fault.CrashAfter, Fault.FailAfter, Fault.PowerOffAfter],
            new WorldOptions { Policy = Timing.Policy with { Rollback = Rollback.Reboot } });

    [Test]
    public void any_fault_at_any_port_call_with_a_pause() =>
        Sweep(
            2,
            LoadOutcome.Accept,
            s_allFaults,
            new WorldOptions { Policy = Timing.Policy with { Pause = TimeSpan.FromSeconds(15) } });

    [Test]
    public void any_fault_at_any_port_call_with_a_package() =>
        Sweep(2, LoadOutcome.Accept, s_allFaults, prepare: node => node.Disk.Installed = SimDisk.Packaged(1));

    [Test]
    public void any_fault_at_any_port_call_of_a_reboot() =>
        Sweep(
            2,
            LoadOutcome.Accept,
            s_allFaults,
            new WorldOptions { Policy = Timing.Policy with { Reboot = KernelReboot.Yes } },
            prepare: node => node.Disk.Boot.DefaultKernel = SimKernel.NewerRelease);

    [Test]
    public void any_fault_at_any_port_call_of_an_update([Values] TransactionOutcome outcome) =>
        Sweep(2, LoadOutcome.Accept, s_allFaults, prepare: node => node.Packages.NextOutcome = outcome, begin: Update);

    [Test]
    public void any_fault_at_any_port_call_of_an_undo([Values(2, 3)] int nodes, [Values] bool hasFailed) =>
        Sweep(nodes, LoadOutcome.Accept, s_allFaults, begin: admin => UndoTests.Request(admin, hasFailed));

    [TestCase(LoadOutcome.Accept)]
    [TestCase(LoadOutcome.WarnInSoak)]
    [TestCase(LoadOutcome.PanicInLoad)]
    public void any_fault_at_any_port_call_with_a_hook(LoadOutcome outcome) =>
        Sweep(2, outcome, s_allFaults, HookTests.Options);

    [Test]
    public void any_fault_at_any_port_call_for_an_approved_file() =>
        Sweep(2, LoadOutcome.Accept, s_allFaults, ApprovedTests.Options, prepare: ApprovedTests.GivePackages);

    [Test]
    public void any_fault_at_any_port_call_of_a_requested_hook(
        [Values(UpdateKind.Hook, UpdateKind.HookAndReboot)] UpdateKind kind) =>
        Sweep(2, LoadOutcome.Accept, s_allFaults, HookTests.Options, begin: admin => admin.Updates.Place("", kind));

    [Test]
    public void any_fault_at_any_port_call_of_an_update_of_three_nodes_with_the_same_kernel() =>
        Sweep(3, LoadOutcome.Accept, s_allFaults, begin: admin => admin.Updates.Place(SimKernel.Release));

    [TestCase(LoadOutcome.Accept)]
    [TestCase(LoadOutcome.Warn)]
    public void any_fault_at_any_port_call_without_a_drain(LoadOutcome outcome) =>
        Sweep(2, outcome, s_allFaults, new WorldOptions { Policy = Timing.Policy with { Drain = DrainMode.None } });

    [Test]
    public void any_fault_at_any_port_call_of_a_rehearsal_without_a_patch() =>
        Sweep(3, LoadOutcome.Accept, s_allFaults, prepare: node => node.Disk.Installed = null, begin: Rehearse);

    [Test]
    public void any_fault_at_any_port_call_of_a_rehearsal_and_the_rollout_after_it() =>
        Sweep(2, LoadOutcome.Accept, [Fault.CrashAfter, Fault.FailAfter, Fault.PowerOffAfter], begin: Rehearse);

    [Test]
    public void any_fault_at_any_port_call_of_a_rehearsal_without_a_drain() =>
        Sweep(
            2,
            LoadOutcome.Accept,
            [Fault.CrashAfter, Fault.FailAfter, Fault.PowerOffAfter],
            new WorldOptions { Policy = Timing.Policy with { Drain = DrainMode.None } },
            prepare: node => node.Disk.Installed = null,
            begin: Rehearse);

    [TestCase(LoadOutcome.Accept)]
    [TestCase(LoadOutcome.Refuse)]
    public void any_fault_at_any_port_call_with_a_shared_file_system(LoadOutcome outcome) =>
        Sweep(2, outcome, s_allFaults, new WorldOptions { Shared = true });

    [TestCase(LoadOutcome.Accept)]
    [TestCase(LoadOutcome.Warn)]
    public void the_other_of_two_nodes_fails_for_good_at_any_port_call(LoadOutcome outcome)
    {
        var options = new WorldOptions { Nodes = 2, Policy = Parameters.Defaults with { Patch = Timing.Policy.Patch } };
        var count = new Statistics();
        var whole = Play(options, outcome, count, prepare: null, begin: null);
        foreach (var index in Calls(whole, (int)outcome))
        {
            Statistics.AddFaultPoint();
            var faults = new Once((_, at) => at.Index == index, BreakDownTheOther);
            try
            {
                Play(options with { Faults = faults }, outcome, count, prepare: null, begin: null);
            }
            // Any other error must name the port call, too.
            catch (Exception e)
            {
                Assert.Fail($"{outcome}, port call {index}: {e}");
            }
        }

        count.Print(
            $"2 nodes with default parameters, {outcome}, its peer breaks down at {Share(whole)} calls");
    }

    private static void Rehearse(SimAdmin admin) => admin.Rehearse();

    private static void Update(SimAdmin admin)
    {
        admin.Updates.OfferNewKernel();
        admin.Updates.Place();
    }

    // It is repaired after an hour.
    private static Fault BreakDownTheOther(World world, PortCall call)
    {
        var other = world.Nodes.Find(node => node != call.Node)!;
        other.StaysDown = true;
        other.PowerOff("it breaks down");
        world.After(TimeSpan.FromHours(1), () =>
        {
            other.StaysDown = false;
            other.Boot();
        });
        return Fault.None;
    }

    private static void Sweep(
        int nodes,
        LoadOutcome outcome,
        Fault[] faults,
        WorldOptions? options = null,
        Action<SimNode>? prepare = null,
        Action<SimAdmin>? begin = null)
    {
        options = (options ?? new WorldOptions()) with { Nodes = nodes };
        var count = new Statistics();
        var whole = Play(options, outcome, count, prepare, begin);
        foreach (var fault in faults)
        {
            foreach (var call in Calls(whole, (int)fault + (int)outcome))
            {
                Statistics.AddFaultPoint();
                try
                {
                    Play(options with { Faults = new FaultsAt((call, fault)) }, outcome, count, prepare, begin);
                }
                catch (Exception e)
                {
                    Assert.Fail($"{nodes} nodes, {outcome}, {fault} at port call {call}: {e}");
                }
            }
        }

        count.Print($"{nodes} nodes, {outcome}, {string.Join("/", faults)} at {Share(whole)} port calls");
    }

    private static IEnumerable<int> Calls(int whole, int shift) =>
        Enumerable.Range(1, whole).Where(call => (call + shift) % Stride(whole) == 0);

    // Otherwise the time for a sample would grow with the square of a run's length.
    private static int Stride(int whole) => Sample.Every == 1 ? 1 : Sample.Every * Math.Max(1, whole / 1000);

    private static string Share(int whole) => $"{whole / Stride(whole)} of {whole}";

    // Returns the number of port calls until the runs have ended.
    private static int Play(
        WorldOptions options, LoadOutcome outcome, Statistics count, Action<SimNode>? prepare, Action<SimAdmin>? begin)
    {
        var world = new World(options);
        world.Nodes.ForEach(node => node.NextLoad = outcome);
        world.Nodes.ForEach(node => prepare?.Invoke(node));
        // The calls of what only leads to the request do not fail.
        world.Faults = new NoFaults();
        begin?.Invoke(world.Admin);
        (world.Faults, world.PortCalls) = (options.Faults, 0);
        var isUndo = world.Admin.Updates.Request is { IsUndo: true };
        Ending.Require(world);
        var calls = world.PortCalls;
        Ending.RequirePatchedWithHelp(world);
        if (isUndo)
            UndoTests.ExpectOldVersions(world);
        count.Add(world);
        return calls;
    }
}
