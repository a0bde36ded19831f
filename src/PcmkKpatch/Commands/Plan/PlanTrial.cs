namespace PcmkKpatch.Commands;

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

    /// <summary>The first waits drained, ready to take the services back. If not, it waits before its drain.</summary>
    public bool IsDrained { get; init; }

    /// <summary>The services in the next trial.</summary>
    public IReadOnlyList<string> Services { get; init; } = [];

    /// <summary>The nodes that get the patch after another one, but before any has tried it under load.</summary>
    public IReadOnlyList<string> Untried { get; init; } = [];

    /// <summary>The services that first meet the change when no unchanged node could take them.</summary>
    public IReadOnlyList<string> WithoutRefuge { get; init; } = [];

    /// <summary>Asks for each run in its likely order what the run itself will ask.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="planner">Knows which nodes are patched already.</param>
    /// <param name="nodes">The plans of the nodes.</param>
    /// <param name="rollout">Their order, and the simulated runs.</param>
    /// <param name="policy">The agent's parameters.</param>
    public static PlanTrial Of(
        ClusterView view, TrialPlanner planner, List<NodePlan> nodes, LikelyRollout rollout, Policy policy)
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
                waits.Add(new(run.Node, fresh, IsDrained: run.Arrivals.Count > 0));
            else if (others.Count > 0 && tried.Count == 0)
                untried.Add(run.Node);
            if (!run.IsEstimated)
                stranded.AddRange(run.Before.On(run.Node).Except(run.Arrivals.Select(one => one.Service)));
            patched.Add(run.Node);
        }

        return Describe(waits, untried, tried.Count > 0, policy) with { WithoutRefuge = [.. stranded.Except(tried)] };
    }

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

    private static PlanTrial Describe(List<Wait> waits, List<string> untried, bool isAnyTried, Policy policy)
    {
        if (waits is not [var first, .. var later])
        {
            var why = untried.Count > 0 ? "no patched node has a service to carry" : "only one node gets the patch";
            return new(isAnyTried ? "done for all services" : $"none, because {why}") { Untried = untried };
        }

        var how = first.IsDrained ? "drained and unpatched" : "before its drain";
        var carrier = first.Load.MaxBy(services => services.Count())!.Key;
        string[] sentences =
        [
            $"{carrier} carries {string.Join(", ", first.Services)} for {TimeText.Duration(policy.Soak)} after its "
                + $"run, while {first.Node} waits {how}",
            .. later.Select(wait => $"{wait.Node} waits for {string.Join(", ", wait.Services)}"),
            .. untried.Take(1).Select(_ => $"No trial is possible before the run of {string.Join(", ", untried)}"),
        ];
        return new(string.Join(". ", sentences))
        {
            Node = carrier,
            WaitingNodes = waits.ConvertAll(wait => wait.Node),
            IsDrained = first.IsDrained,
            Services = first.Services,
            Untried = untried,
        };
    }

    // Load: the services that each changed node carries for the first time.
    private sealed record Wait(string Node, ILookup<string, string> Load, bool IsDrained)
    {
        public List<string> Services => [.. Load.SelectMany(names => names).Distinct().Order(StringComparer.Ordinal)];
    }
}
