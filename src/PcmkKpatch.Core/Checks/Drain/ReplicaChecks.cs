namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Has a database no other primary because its replicas are behind? Then the usual advice is wrong: with
/// allow_stranded, the drain would leave it without a primary.
/// </summary>
public static class ReplicaChecks
{
    /// <summary>Names that cause in the issues that it explains. They keep their ids.</summary>
    /// <param name="issues">What the forecast of a drain or a crash has found.</param>
    /// <param name="node">The node that is drained or lost.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="mayStop">The ids of resources that may stay stopped meanwhile.</param>
    public static IEnumerable<Issue> Explain(
        IEnumerable<Issue> issues, string node, ClusterView view, IReadOnlyCollection<string> mayStop) =>
        issues.Select(issue => issue.Id == Catalogue.DrainStranded.Id || issue.Id == Catalogue.SurvivableStranded.Id
            ? Explain(issue, node, view, mayStop)
            : issue);

    /// <summary>The agent pgsql does not start an old primary before somebody has removed its lock file.</summary>
    public static IEnumerable<Issue> CheckLockFile(
        string node, ClusterView view, string? hook, IImpactForecast forecast)
    {
        var primaries = view.ActiveOn(
            node, resource => resource.Promoted && AgentProfile.Of(resource) is PgsqlProfile);
        if (primaries.Count == 0 || PgsqlProfile.RemovesLockFile(hook, forecast))
            return [];
        var issues = primaries.Select(primary => Catalogue.PgsqlLockFile.With(node, primary));
        return hook is null ? issues : issues.Select(issue => Catalogue.BesideYourHook(issue, hook));
    }

    /// <summary>What you must know of a parked node besides its reason: a sentence for each stopped replica.</summary>
    /// <param name="node">The node.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="before">What was active before its drain.</param>
    public static string DescribeAbsence(
        string node, ClusterView view, IReadOnlyDictionary<string, ResourceLevel> before) => string.Concat(
        from resource in view.Resources.DistinctBy(resource => resource.Id)
        let cost = AgentProfile.Of(resource).CostOfAbsence
        where cost is not null && before.GetValueOrDefault(resource.Id)?.Nodes?.Contains(node) == true
        where !view.ActiveOn(node).Contains(resource.Id)
        select $". Do not wait long, because {resource.Id} is stopped on {node}: {cost}");

    private static Issue Explain(Issue stranded, string node, ClusterView view, IReadOnlyCollection<string> mayStop)
    {
        bool IsHere(string name) => view.LeavesWith(name, node);
        var primaries = view.Resources.Where(resource => resource.Promoted && resource.Nodes.Any(IsHere));
        var allowed = ResourceNames.Resolve(mayStop, view);
        foreach (var primary in primaries.Where(resource => !allowed.Contains(resource.Bundle ?? resource.Id)))
        {
            var replicas = view.Resources.Where(other => other.Active && other.Id == primary.Id)
                .SelectMany(other => other.Nodes).Where(name => !IsHere(name))
                .Select(view.Node).OfType<NodeView>().ToList();
            if (replicas.Count == 0 || AgentProfile.Of(primary).ElectsLate(primary, view)
                || !replicas.TrueForAll(replica => IsBehind(primary, replica)))
                continue;
            var scores = replicas.Select(replica => $"{replica.Name} ({DescribeScore(primary, replica)})");
            return Catalogue.BecauseReplicaIsBehind(stranded, primary.Id, string.Join(", ", scores));
        }

        return stranded;
    }

    // Pacemaker promotes no instance with a negative score, or without one. But the score of an instance in a bundle
    // may be on the node that runs its container.
    private static bool IsBehind(ResourceView primary, NodeView replica) => ScoreOf(primary, replica) is var score
        && (score.StartsWith('-') || (score.Length == 0 && primary.Bundle is null));

    private static string DescribeScore(ResourceView primary, NodeView replica) =>
        ScoreOf(primary, replica) is { Length: > 0 } score ? $"promotion score {score}" : "no promotion score";

    private static string ScoreOf(ResourceView primary, NodeView replica) => replica[$"master-{primary.Id}"];
}
