namespace PcmkKpatch.Commands;

/// <summary>Whether and where the rollout tries the patch under load (law 12).</summary>
/// <param name="Summary">All of it as a sentence. If there is no trial, it says why.</param>
internal sealed record PlanTrial(string Summary)
{
    /// <summary>The patched node that carries the services; null if no trial is expected.</summary>
    public string? Node { get; init; }

    /// <summary>The node that waits for it, or null.</summary>
    public string? WaitingNode { get; init; }

    /// <summary>That node waits drained, ready to take the services back. If not, it waits before its drain.</summary>
    public bool IsDrained { get; init; }

    public IReadOnlyList<string> Services { get; init; } = [];

    /// <summary>The nodes that get the patch after another one, but before any has tried it under load.</summary>
    public IReadOnlyList<string> Untried { get; init; } = [];

    /// <summary>Asks for each run in its likely order what the run itself will ask.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="planner">Knows which nodes are patched already.</param>
    /// <param name="nodes">The plans of the nodes.</param>
    /// <param name="runs">The simulated runs; null if not all were simulated.</param>
    /// <param name="policy">The agent's parameters.</param>
    public static PlanTrial Of(
        ClusterView view, TrialPlanner planner, List<NodePlan> nodes, IReadOnlyList<SimulatedRun>? runs, Policy policy)
    {
        var isKernelNew = nodes.Exists(node => node.NewKernel is not null);
        if (!policy.HasTrials(isKernelNew))
            return new("none: with drain=none, each node loads the patch while its services run");
        var subject = FindSubject(nodes);
        if (subject is not null && planner.FindPassed(subject) is { } passed)
            return new($"done: {passed.Node} has carried {string.Join(", ", passed.Services)} with {subject}");
        if (runs is not [var first, ..])
            return new("not known, because the rollout was not simulated");
        // Each kernel has patches of its own. A node that has published none probably runs the same as the others.
        bool HasSameKernel(string one, string other) => isKernelNew
            || view.Node(one)?.Published(AttributeNames.Kernel) is not { } kernel
            || (view.Node(other)?.Published(AttributeNames.Kernel) ?? kernel) == kernel;
        List<string> patched = subject is null ? [] : [.. planner.FindPatched(first.Node, subject)];
        var untried = new List<string>();
        foreach (var run in runs)
        {
            var others = patched.FindAll(node => HasSameKernel(node, run.Node));
            var trial = TrialPlanner.Choose(
                subject ?? new("", null), others, run.Arrivals, node => FindLoad(view, run, node));
            if (trial is not null)
                return Describe(trial, run.Node, untried, policy);
            if (others.Count > 0)
                untried.Add(run.Node);
            patched.Add(run.Node);
        }

        var why = untried.Count > 0 ? "no patched node has a service to carry" : "only one node gets the patch";
        return new($"none, because {why}") { Untried = untried };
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
    private static IReadOnlyList<string> FindLoad(ClusterView view, SimulatedRun run, string node)
    {
        var clones = view with { Resources = [.. view.Resources.Where(r => r.IsClone || r.Bundle is not null)] };
        return [.. run.Before.On(node).Union(TrialPlanner.FindLoad(clones, node))];
    }

    private static PlanTrial Describe(Trial trial, string waiting, List<string> untried, Policy policy)
    {
        var how = trial.IsDrained ? "drained and unpatched" : "before its drain";
        var before = untried.Count > 0 ? $". No trial is possible before the run of {string.Join(", ", untried)}" : "";
        var summary = $"{trial.Node} carries {string.Join(", ", trial.Services)} for {TimeText.Duration(policy.Soak)} "
            + $"after its run, while {waiting} waits {how}{before}";
        return new(summary)
        {
            Node = trial.Node,
            WaitingNode = waiting,
            IsDrained = trial.IsDrained,
            Services = trial.Services,
            Untried = untried,
        };
    }
}
