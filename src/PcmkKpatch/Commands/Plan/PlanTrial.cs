using System.Text.Json.Serialization;

namespace PcmkKpatch.Commands;

/// <summary>A database whose only unchanged copy is stopped during its trial.</summary>
/// <param name="Why">Why the node of that copy gets no handover.</param>
internal sealed record ExposedData(string Service, string Node, string Why);

/// <summary>Whether and where the rollout tries its change under load (law 12).</summary>
/// <param name="Summary">All of it as a sentence. If there is no trial, it says why.</param>
internal sealed record PlanTrial(string Summary)
{
    /// <summary>The changed node that carries the most services in the next trial; null if none is expected.</summary>
    public string? Node { get; init; }

    /// <summary>The node that waits for that trial, or null.</summary>
    public string? WaitingNode => WaitingNodes.Count > 0 ? WaitingNodes[0] : null;

    /// <summary>All nodes that wait for a trial, in their order.</summary>
    public IReadOnlyList<string> WaitingNodes { get; init; } = [];

    /// <summary>The first waits drained, ready to take the services back. If not, it waits in service.</summary>
    public bool IsDrained { get; init; }

    /// <summary>The services in the next trial.</summary>
    public IReadOnlyList<string> Services { get; init; } = [];

    /// <summary>The nodes that get the patch after another one, but before any has tried it under load.</summary>
    public IReadOnlyList<string> Untried { get; init; } = [];

    /// <summary>The services that first meet the change when no unchanged node could take them.</summary>
    public IReadOnlyList<string> WithoutRefuge { get; init; } = [];

    /// <summary>The nodes that are drained and return unchanged before they wait.</summary>
    public IReadOnlyList<string> Handovers { get; init; } = [];

    /// <summary>The databases that have no refuge with their data.</summary>
    public IReadOnlyList<ExposedData> WithoutData { get; init; } = [];

    /// <summary>How long all nodes wait together, at most.</summary>
    public long Seconds { get; init; }

    /// <summary>The services that no other node can run during a handover.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> StoppedTwice { get; init; } = [];

    /// <summary>What "plan" and "update" print, each line with its head.</summary>
    public IEnumerable<(string Head, string Text)> Lines()
    {
        yield return ("Trial", Summary);
        if (WithoutRefuge.Count > 0)
        {
            var names = string.Join(", ", WithoutRefuge);
            yield return ("Refuge", $"none for {names}: if the change is bad, no unchanged node is left");
        }

        foreach (var (service, node, why) in WithoutData)
            yield return ("Refuge", $"{service} has no refuge with its data. {node} waits drained, because {why}");
    }

    /// <summary>Asks for each run in its likely order what the run itself will ask.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="planner">Knows which nodes are patched already.</param>
    /// <param name="nodes">The plans of the nodes.</param>
    /// <param name="rollout">Their order, and the simulated runs.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="handovers">Knows whether a node can wait in service.</param>
    public static PlanTrial Of(
        ClusterView view, TrialPlanner planner, List<NodePlan> nodes, LikelyRollout rollout, Policy policy,
        PlanHandovers handovers)
    {
        var isKernelNew = nodes.Exists(node => node.NewKernel is not null);
        var subject = FindSubject(nodes);
        List<string> patched = subject is null || rollout.Order.Count == 0
            ? []
            : [.. planner.FindPatched(rollout.Order[0], subject)];
        if (!policy.HasTrials(isKernelNew))
        {
            return new($"each node is watched with its services for {TimeText.Duration(policy.Soak)} after its load")
            {
                WithoutRefuge = FindWithoutRefuge(view, nodes, rollout.Order, patched),
            };
        }

        if (rollout.Runs is not { Count: > 0 } runs)
            return new("not known, because the rollout was not simulated");
        // Each kernel has patches of its own. A node that has published none probably runs the same as the others.
        bool HasSameKernel(string one, string other) => isKernelNew
            || view.Node(one)?.Published(AttributeNames.Kernel) is not { } kernel
            || (view.Node(other)?.Published(AttributeNames.Kernel) ?? kernel) == kernel;
        var present = new ServiceLoad(view, patched).List();
        HashSet<string> tried = subject is not null && planner.HasPassed(subject, present) ? [.. present] : [];
        var (waits, untried, stranded) = (new List<Wait>(), new List<string>(), new List<string>());
        foreach (var run in runs)
        {
            var others = patched.FindAll(node => HasSameKernel(node, run.Node));
            var fresh = others.SelectMany(node => FindLoad(view, run, node), (node, service) => (service, node))
                .Where(one => !tried.Contains(one.service)).Union(run.Arrivals.Where(one => others.Contains(one.Node)))
                .ToLookup(one => one.Item2, one => one.Item1);
            tried.UnionWith(fresh.SelectMany(services => services));
            if (fresh.Count > 0)
                waits.Add(Wait.Of(run, fresh, others, handovers, policy));
            else if (others.Count > 0 && tried.Count == 0)
                untried.Add(run.Node);
            if (!run.IsEstimated)
                stranded.AddRange(FindStranded(run));
            patched.Add(run.Node);
        }

        var trial = Describe(ShortenFirst(waits, view), untried, tried.Count > 0, handovers.MayBeShorter);
        return trial with { WithoutRefuge = [.. stranded.Except(tried)] };
    }

    private static IEnumerable<string> FindStranded(SimulatedRun run) =>
        run.Before.On(run.Node).Except(run.Arrivals.Select(one => one.Service));

    // A node may be waiting already.
    private static List<Wait> ShortenFirst(List<Wait> waits, ClusterView view) =>
        waits is [var first, .. var later] && ClusterQuery.ReadTrialEnd(view) is { } end
            ? [first with { Time = end - DateTimeOffset.UtcNow, HasBegun = true }, .. later]
            : waits;

    // With drain=none: what cannot leave its node, and what runs on the last unchanged one.
    private static List<string> FindWithoutRefuge(
        ClusterView view, List<NodePlan> nodes, List<string> order, List<string> patched)
    {
        var services = ServiceMap.Of(view);
        var stranded = nodes.Where(node => order.Contains(node.Name) && node.Crash is not null).SelectMany(node =>
            services.On(node.Name).Except(services.FindArrivals(node.Crash!).Select(arrival => arrival.Service)));
        var isAnyLeft = view.Nodes.Any(node => node.IsInService && !order.Concat(patched).Contains(node.Name));
        return [.. stranded.Union(order.TakeLast(isAnyLeft ? 0 : 1).SelectMany(services.On))];
    }

    // Only this node knows which patch is due. If none is, the others probably get the one that it has.
    private static TrialSubject? FindSubject(List<NodePlan> nodes)
    {
        if (nodes.Find(node => node.NewKernel is not null) is { NewKernel: { } kernel } rebooted)
            return new(kernel, Patch: null) { Update = rebooted.Update };
        var isAnyDue = nodes.Exists(node => node.Due == true);
        if (!isAnyDue || nodes.Find(node => node.ReadNow) is not { Kernel: { } release } here)
            return null;
        var patch = here.DuePatch ?? here.Patch?.Split(' ')[^1];
        return patch is null or "none" ? null : new(release, patch);
    }

    // Clones return to a node after its run. The other services are where the earlier runs have left them.
    private static IEnumerable<string> FindLoad(ClusterView view, SimulatedRun run, string node) =>
        run.Before.On(node).Union(new ServiceLoad(view, [node]).Instances
            .Where(one => one.Resource.IsClone || one.Resource.Bundle is not null).Select(one => one.Service));

    private static PlanTrial Describe(List<Wait> waits, List<string> untried, bool isAnyTried, bool mayBeShorter)
    {
        if (waits is not [var first, .. var later])
        {
            var why = untried.Count > 0 ? "no patched node has a service to carry" : "only one node gets the patch";
            return new(isAnyTried ? "done for all services" : $"none, because {why}") { Untried = untried };
        }

        var carrier = first.Load.MaxBy(services => services.Count())!.Key;
        string[] sentences =
        [
            $"{carrier} carries {string.Join(", ", first.Services)} for {first.DescribeTime()}"
                + $"{(first.HasBegun ? " more" : " after its run")}, while {first.Node} {first.Describe()}",
            .. later.Select(wait =>
                $"{wait.Node} {wait.Describe()}, for {wait.DescribeTime()} with {string.Join(", ", wait.Services)}"),
            .. mayBeShorter ? ["The update shortens these waits to end in its window"] : (string[])[],
            .. untried.Take(1).Select(_ => $"No trial is possible before the run of {string.Join(", ", untried)}"),
        ];
        return new(string.Join(". ", sentences))
        {
            Node = carrier,
            WaitingNodes = waits.ConvertAll(wait => wait.Node),
            IsDrained = first.IsDrained,
            Services = first.Services,
            Untried = untried,
            Handovers = [.. waits.Where(wait => wait.HasHandover).Select(wait => wait.Node)],
            WithoutData = [.. waits.SelectMany(wait => wait.Exposed)],
            Seconds = (long)waits.Sum(wait => wait.Time.TotalSeconds),
            StoppedTwice = [.. waits.SelectMany(wait => wait.StoppedTwice)],
        };
    }

    // Load: the services that each changed node carries for the first time.
    private sealed record Wait(string Node, ILookup<string, string> Load, TimeSpan Time)
    {
        public bool IsDrained { get; private init; }

        public bool HasHandover { get; private init; }

        public bool HasBegun { get; init; }

        public List<ExposedData> Exposed { get; private init; } = [];

        public List<string> StoppedTwice { get; private init; } = [];

        public List<string> Services => [.. Load.SelectMany(names => names).Distinct().Order(StringComparer.Ordinal)];

        public static Wait Of(
            SimulatedRun run, ILookup<string, string> load, List<string> changed, PlanHandovers handovers,
            Policy policy)
        {
            var wait = new Wait(run.Node, load, handovers.Wait);
            if (run.Arrivals.Count == 0)
                return wait;
            if (handovers.FindWhyNot(run) is not { } why)
                return wait with { HasHandover = true, StoppedTwice = [.. FindStranded(run)] };
            var exposed = handovers.FindLastCopies(run, changed).Intersect(wait.Services);
            return wait with
            {
                Time = policy.Soak,
                IsDrained = true,
                Exposed = [.. exposed.Select(service => new ExposedData(service, run.Node, why))],
            };
        }

        public string DescribeTime() => TimeText.Duration(Time);

        public string Describe() => this switch
        {
            { IsDrained: true } => "waits drained and unpatched",
            { HasHandover: true } => "waits in service, after a handover (a drain from which it returns unchanged)",
            _ => "waits before its drain",
        };
    }
}
