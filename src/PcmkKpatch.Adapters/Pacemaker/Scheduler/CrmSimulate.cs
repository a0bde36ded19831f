using System.Collections.Concurrent;
using System.Diagnostics;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// What the scheduler plans for one CIB in which a node is drained or lost. Each plan is made once and then shared by
/// all forecasts. A plan that failed is not tried again.
/// </summary>
internal sealed class Simulation : IDisposable
{
    private const string Name = "crm_simulate";
    private const string CibFile = "cib.xml";
    private const string Output = "output.xml";
    private const string GraphFile = "graph.xml";
    private const string UnchangedCib = "unchanged";

    // A simulation of a CIB with 2 MB needs about half a second and 50 MB. If the CIB is larger, only one runs at a
    // time, because the DC needs a processor, too.
    private const int LargestAtOnce = 2 * 1024 * 1024;

    // In a very large cluster one simulation takes ten seconds, and the rollout waits for the choice.
    private static readonly TimeSpan s_longestChoice = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim _processors = new(Processors);
    private readonly ConcurrentBag<TimeSpan> _times = [];
    private readonly ScratchFolder _scratch = new();
    private readonly Lazy<CibDocument> _cib;
    private readonly Lazy<CibCopy> _copy;
    private readonly Dictionary<string, Lazy<IReadOnlyList<PlannedAction>>> _plans = new(StringComparer.Ordinal);
    private readonly List<Task> _started = [];
    private bool _usesCapacities = true;

    /// <param name="cib">Reads the CIB. It is called once, when the first plan is needed.</param>
    public Simulation(Func<CibDocument> cib)
    {
        _cib = new Lazy<CibDocument>(cib);
        _copy = new Lazy<CibCopy>(() => new CibCopy(_cib.Value, _scratch.At(CibFile)));
    }

    /// <summary>
    /// Starts the simulations for <see cref="Drain"/> and <see cref="Loss"/> at the same time, and does not wait for
    /// them. In a large cluster, each of them starts when it is needed.
    /// </summary>
    public void Prepare(string node) => Start([Drained(node), Unchanged(node), Lost(node)]);

    /// <summary>The same for several nodes, with one simulation on each processor at a time.</summary>
    public void PrepareAll(IReadOnlyList<string> nodes)
    {
        var questions = nodes.SelectMany(node => new[] { Drained(node), Lost(node) });
        Start([.. nodes.Take(1).Select(Unchanged), .. questions], takesTurns: true);
    }

    /// <summary>What the scheduler plans without a change. Empty if that is not known yet.</summary>
    public IReadOnlyList<PlannedAction> FindPlannedAnyway() =>
        _plans.GetValueOrDefault(UnchangedCib) is { IsValueCreated: true } plan ? plan.Value : [];

    /// <summary>The effect of draining the node. Null if that would need another simulation.</summary>
    public Forecast? FindDrain(string node) =>
        _plans.GetValueOrDefault(Drained(node).What) is { IsValueCreated: true } plan
            ? Forecast.OfDrain(node, FindPlannedAnyway(), plan.Value)
            : null;

    /// <summary>What "plan" may still simulate, after the simulations until now.</summary>
    /// <param name="members">How many members the cluster has.</param>
    public SimulationBudget FindBudget(int members) => SimulationBudget.OfPlan(
        [.. _times], _cib.Value.Text.Length > LargestAtOnce ? 1 : Processors, members, _cib.Value.Text.Length);

    /// <summary>
    /// Adds to these drains what follows after their first transition, in the background. Those for which there is no
    /// time, or whose simulation fails, are left out.
    /// </summary>
    /// <param name="drains">What <see cref="Drain"/> has returned.</param>
    /// <param name="members">How many members the cluster has.</param>
    public Task<Dictionary<string, Forecast>> StartWholeDrains(IReadOnlyList<Forecast> drains, int members)
    {
        var (budget, anyway) = (FindBudget(members), FindPlannedAnyway());
        Forecast? Complete(Forecast first)
        {
            using var cluster = new SimulatedCluster(_cib.Value, anyway, budget);
            return cluster.Apply(copy => copy.SetStandby(first.Node)) is { } all ? first.FollowedBy(all) : null;
        }

        Dictionary<string, Forecast> CompleteAll() => drains
            .Select(first => Fact.Try(() => Complete(first)).OrNull()).TakeWhile(whole => whole is not null)
            .ToDictionary(whole => whole!.Node, whole => whole!, StringComparer.Ordinal);
        // In a large cluster, only one simulation runs at a time.
        var isLarge = _cib.Value.Text.Length > LargestAtOnce;
        return isLarge ? Task.FromResult(CompleteAll()) : BackgroundQuery.Start(CompleteAll);
    }

    /// <summary>The effect of draining the node.</summary>
    public Forecast Drain(string node) => WithLackingCapacity(() =>
    {
        var drained = Plan(Drained(node));
        return Forecast.OfDrain(node, Plan(Unchanged(node)), drained);
    });

    /// <inheritdoc cref="IImpactForecast.DrainEach"/>
    public IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes)
    {
        var names = nodes.ToList();
        var clock = Stopwatch.StartNew();
        if (names.Count > 0)
        {
            // The first forecast needs both.
            Start([Drained(names[0]), Unchanged(names[0])]);
            _ = Plan(Unchanged(names[0]));
        }

        var timeOfOne = clock.Elapsed;
        // The forecast for a single node decides nothing.
        if (3 * timeOfOne > s_longestChoice)
            yield break;
        foreach (var node in names)
        {
            yield return Drain(node);
            if (clock.Elapsed + timeOfOne > s_longestChoice)
                yield break;
        }
    }

    /// <summary>The effect of losing the node, after it was fenced.</summary>
    public Forecast Loss(string node) => WithLackingCapacity(() =>
    {
        var drained = Plan(Drained(node));
        var lost = Plan(Lost(node));
        return Forecast.OfLoss(node, Plan(Unchanged(node)), drained, lost);
    });

    /// <inheritdoc cref="IImpactForecast.Return"/>
    public ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes) => new(
        WithStandby: Plan(Unchanged(node)),
        WithoutStandby: Plan(($"{node} has returned", copy => copy.ClearStandby(node, attributes))));

    /// <inheritdoc cref="IImpactForecast.Outlook"/>
    public Outlook Outlook(string node)
    {
        var cib = XmlText.Load(CibAdmin.Name, _cib.Value.WithoutHistories()).DocumentElement!;
        var attributes =
            from owner in cib["configuration"]?["nodes"].Children("node") ?? []
            from pair in CibAttributes.Read(owner, "instance_attributes", "").InForce
            select (owner.GetAttribute("uname"), pair.Key, pair.Value);
        return new(Plan(Unchanged(node)), StoppedOnPurpose.Find(cib))
        {
            Properties = Cib.Of(cib["configuration"]).Properties.InForce,
            Attributes = [.. attributes],
        };
    }

    /// <summary>Waits for the simulations that still run, and deletes the copy of the CIB.</summary>
    public void Dispose()
    {
        foreach (var simulation in _started)
            _ = Task.WaitAny(simulation);
        if (_copy.IsValueCreated)
            _copy.Value.Dispose();
        _scratch.Dispose();
        _processors.Dispose();
    }

    private static int Processors => Math.Min(Environment.ProcessorCount, 4);

    // Only the scheduler knows why a resource has no node. So ask it again without capacities:
    // what starts then lacks capacity.
    private Forecast WithLackingCapacity(Func<Forecast> ask)
    {
        var forecast = ask();
        if (forecast.Stops.Count == 0 || !_copy.Value.HasCapacities)
            return forecast;
        UseCapacities(false);
        try
        {
            var stopsAnyway = ask().Stops;
            var lacking = forecast.Stops.Except(stopsAnyway).Select(stop => stop.Resource);
            return forecast with { LackingCapacity = [.. lacking] };
        }
        finally
        {
            UseCapacities(true);
        }
    }

    private void UseCapacities(bool use)
    {
        _copy.Value.UseCapacities(use);
        _usesCapacities = use;
    }

    // This plan is the same for every node. Ask for it after the drain: for a node without a state the drain fails
    // first, so this failure is not remembered for the other nodes.
    private static (string What, Action<CibCopy> Change) Unchanged(string node) =>
        (UnchangedCib, copy => copy.Reset(node));

    private static (string What, Action<CibCopy> Change) Drained(string node) =>
        ($"{node} is drained", copy => copy.SetStandby(node));

    private static (string What, Action<CibCopy> Change) Lost(string node) =>
        ($"{node} is lost", copy => copy.SetFenced(node));

    private IReadOnlyList<PlannedAction> Plan((string What, Action<CibCopy> Change) question)
    {
        var key = _usesCapacities ? question.What : $"{question.What}, without capacities";
        if (!_plans.TryGetValue(key, out var plan))
        {
            plan = new Lazy<IReadOnlyList<PlannedAction>>(() => Simulate(question.Change));
            _plans.Add(key, plan);
        }

        return plan.Value;
    }

    private void Start((string What, Action<CibCopy> Change)[] questions, bool takesTurns = false)
    {
        foreach (var (what, change) in questions)
        {
            var simulation =
                BackgroundQuery.Start(() => takesTurns ? SimulateInTurn(change) : SimulateIfSmall(change));
            _started.Add(simulation);
            _plans[what] = new Lazy<IReadOnlyList<PlannedAction>>(() => simulation.Await() ?? Simulate(change));
        }
    }

    private IReadOnlyList<PlannedAction>? SimulateInTurn(Action<CibCopy> change)
    {
        _processors.Wait();
        try
        {
            return SimulateIfSmall(change);
        }
        finally
        {
            _processors.Release();
        }
    }

    // Simulates with a copy of the CIB of its own, because others run at the same time. Null if the CIB is too large.
    private IReadOnlyList<PlannedAction>? SimulateIfSmall(Action<CibCopy> change)
    {
        if (_cib.Value.Text.Length > LargestAtOnce)
            return null;
        using var own = new Simulation(() => _cib.Value);
        var actions = own.Simulate(change);
        _times.Add(own._times.Single());
        return actions;
    }

    private IReadOnlyList<PlannedAction> Simulate(Action<CibCopy> change)
    {
        change(_copy.Value);
        // An older graph must not be taken for the answer to this call.
        File.Delete(_scratch.At(GraphFile));
        try
        {
            var began = Stopwatch.GetTimestamp();
            // Without --save-output it writes the whole CIB into Pacemaker's folder, and leaves it there if it is
            // killed.
            var answer = Tool.TryRun(Name,
            [
                "--quiet", "--xml-file", _scratch.At(CibFile),
                "--save-output", _scratch.At(Output), "--save-graph", _scratch.At(GraphFile),
            ]);
            if (answer.ExitCode != 0)
                throw Failed(answer.ExitCode, answer.LastLine.Edit(WithoutFolder).KeepError(Name));
            _times.Add(Stopwatch.GetElapsedTime(began));
            using var file = File.OpenText(_scratch.At(GraphFile));
            return Graph.Read(file);
        }
        catch (ToolFailedException e)
        {
            throw Failed(e.ExitCode, e.Reason);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failed(0, $"it reported success, but its output cannot be read: {e.Message}");
        }
    }

    private ToolFailedException Failed(int? exitCode, string why) => new(Name, exitCode, WithoutFolder(why));

    // The path of our files is different each time, so the same failure would be reported again and again.
    private string WithoutFolder(string text) => text.Replace(_scratch.At("") + "/", "", StringComparison.Ordinal);
}
