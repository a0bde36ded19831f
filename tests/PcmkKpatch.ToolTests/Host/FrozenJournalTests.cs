using System.Text;
using PcmkKpatch.Tests;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>
/// An update may replace our own package in any phase. Golden/journals/run-NUMBER has what the release with that format
/// wrote in its simulator: for each story, one journal of each phase. Here the same story is played up to that phase.
/// Then the worker is killed, and the next one finds the frozen journal.
/// </summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FrozenJournalTests
{
    private static readonly string s_folder = Sources.Path("tests", "PcmkKpatch.ToolTests", "Golden", "journals");
    private static readonly Policy s_withHook = Timing.Policy with { Hook = SimHook.Path };
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);

    private static readonly Dictionary<string, Plot> s_plots = new()
    {
        ["patch"] = new(
            s_withHook with { Pause = TimeSpan.FromSeconds(30) },
            world => world.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Packaged(1))),
        ["stall"] = new(Timing.Policy, world => PatchFirstNode(world, LoadOutcome.Stall)),
        ["rollback"] = new(
            Timing.Policy with { Rollback = Rollback.Reboot },
            world => PatchFirstNode(world, LoadOutcome.WarnInSoak)),
        ["park"] = new(Timing.Policy, ParkAndAbort),
        ["reboot"] = new(
            Timing.Policy with { Reboot = KernelReboot.Yes },
            world => world.Nodes.ForEach(node => node.Disk.Boot.DefaultKernel = SimKernel.NewerRelease)),
        ["update"] = new(Timing.Policy, world => Request(world, UpdateKind.All)),
        ["failed-update"] = new(Timing.Policy, world => Request(world, TransactionOutcome.FailsAtOnce)),
        ["repair"] = new(Timing.Policy, KillAndRepair),
        ["hook"] = new(s_withHook, world => Request(world, UpdateKind.Hook)),
        ["hook-and-reboot"] = new(s_withHook, world => Request(world, UpdateKind.HookAndReboot)),
    };

    private static IEnumerable<TestCaseData> Stories => s_plots.Keys.Select(name =>
        name is "patch" ? new TestCaseData(name) : new TestCaseData(name).SetCategory("Long"));

    [TestCaseSource(nameof(Stories))]
    public void each_frozen_journal_continues_to_its_end(string name)
    {
        var (undisturbed, journals) = Record(s_plots[name]);
        var current = Path.Combine(s_folder, $"run-{Run.KnownFormat}", $"{name}.jsonl");
        if (Sources.Refresh && !File.Exists(current))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(current)!);
            File.WriteAllLines(current, journals.Select(run => Encoding.UTF8.GetString(Records.Compact(run))));
        }

        foreach (var frozen in ReadFrozen($"{name}.jsonl"))
        {
            var isContinued = false;
            var end = Play(s_plots[name], (_, call) =>
            {
                var run = call.Node.Disk.Journal;
                if (isContinued || (run?.Id, run?.Phase) != (frozen.Id, frozen.Phase))
                    return Fault.None;
                (call.Node.Disk.Journal, isContinued) = (frozen, true);
                return Fault.CrashBefore;
            });
            Assert.That((isContinued, end), Is.EqualTo((true, undisturbed)), $"{frozen.Id} in phase {frozen.Phase}");
        }
    }

    [Test]
    public void each_phase_has_a_frozen_journal() => Assert.That(
        ReadFrozen("*.jsonl").Select(run => run.Phase).Distinct(), Is.EquivalentTo(Enum.GetValues<Phase>()));

    private static List<Run> ReadFrozen(string files)
    {
        var paths = Directory.GetFiles(s_folder, files, SearchOption.AllDirectories);
        var lines = paths.SelectMany(File.ReadLines).ToList();
        Assert.That(lines, Is.Not.Empty);
        return lines.ConvertAll(line => Records.ReadRun(Encoding.UTF8.GetBytes(line)));
    }

    // Each phase is noted from the last run that enters it, because only the second node waits for a trial. Both nodes
    // are in the first phase at once.
    private static (string End, IEnumerable<Run> Journals) Record(Plot plot)
    {
        Dictionary<Phase, Run> journals = [];
        var end = Play(plot, (_, call) =>
        {
            if (call.Node.Disk.Journal is { } run && journals.GetValueOrDefault(run.Phase)?.Id != run.Id
                && (run.Phase != Phase.Acquire || !journals.ContainsKey(run.Phase)))
                journals[run.Phase] = run;
            return Fault.None;
        });
        return (end, journals.Values);
    }

    // Returns how the cluster is afterwards.
    private static string Play(Plot plot, Func<World, PortCall, Fault> atEachCall)
    {
        var world = new World(new WorldOptions { Nodes = 2, Policy = plot.Policy, Faults = new Watcher(atEachCall) });
        // So the second node gets no handover, and takes the same runs as in 0.3.0.
        world.Cluster.Resources.Homes["app"] = world.Nodes[1];
        plot.Tell(world);
        Ending.Require(world);
        // An older release has not said where the words of a tool are.
        var nodes = world.Nodes.Select(node => node.Disk.Last is { } last
            ? $"{node}: {last.Verdict}, {last.Reason.Replace($": see update in {node}:output", "")}"
            : $"{node}: no run");
        return $"{world.Cluster.TokenNow.State}; {string.Join("; ", nodes)}";
    }

    private static void Request(World world, UpdateKind kind)
    {
        world.Nodes.ForEach(node => node.Disk.Installed = null);
        if (kind != UpdateKind.Hook)
            world.Admin.Updates.OfferNewKernel();
        world.Admin.Updates.Place(kind == UpdateKind.All ? SimKernel.NewerRelease : "", kind);
    }

    private static void Request(World world, TransactionOutcome onFirstNode)
    {
        Request(world, UpdateKind.All);
        world.Nodes[0].Packages.NextOutcome = onFirstNode;
    }

    private static void PatchFirstNode(World world, LoadOutcome load) =>
        (world.Nodes[0].NextLoad, world.Nodes[1].Disk.Installed) = (load, null);

    private static void ParkAndAbort(World world)
    {
        PatchFirstNode(world, LoadOutcome.WarnInSoak);
        Assert.That(world.RunUntil(() => world.Cluster.TokenNow.State == TokenState.Parked, s_patience));
        world.Admin.Abort(world.Nodes[0]);
    }

    private static void KillAndRepair(World world)
    {
        Request(world, TransactionOutcome.Killed);
        Assert.That(world.RunUntil(() => world.Nodes[0].Disk.Journal?.Phase == Phase.Repair, s_patience));
        world.Run(TimeSpan.FromMinutes(1));
        world.Nodes[0].Packages.NextOutcome = TransactionOutcome.Complete;
        Assert.That(world.Admin.Updates.Repair(world.Nodes[0]), Is.Null);
    }

    private sealed record Plot(Policy Policy, Action<World> Tell);

    private sealed class Watcher(Func<World, PortCall, Fault> atEachCall) : IFaults
    {
        public Fault At(World world, PortCall call) => atEachCall(world, call);
    }
}
