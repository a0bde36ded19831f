namespace PcmkKpatch.Core.Checks;

/// <summary>What a run on another node would meet, according to what that node publishes.</summary>
public static class PublishedWork
{
    /// <summary>The findings of the node's last self-check that a run would meet, too.</summary>
    public static IEnumerable<Issue> FindIssues(NodeView node, NodeFindings findings, GateLevels levels)
    {
        // A worker that waits looks at its patch and kernel again and again, and publishes what refuses them.
        var isWatched = NodeState.Parse(node.State) != NodeState.Due;
        bool IsOutdated(Issue issue) => isWatched && levels.LevelOf(issue) == GateLevel.Refuse;
        return findings.Issues.Where(issue => IsOfNode(issue) || (IsOfPatch(issue) && !IsOutdated(issue)));
    }

    /// <summary>The errors in the setup of that node. They refuse any run there, also that of an update.</summary>
    public static IEnumerable<Issue> FindInSetup(NodeFindings findings)
    {
        string[] ids = [Catalogue.DiskFull.Id, Catalogue.KpatchDropIn.Id, Catalogue.AgentProgram.Id];
        return findings.Issues.Where(issue => issue.Severity == Severity.Error && ids.Contains(issue.Id));
    }

    /// <summary>What only matters if the node gets another kernel.</summary>
    public static IEnumerable<Issue> FindOfNewKernel(NodeFindings findings) => findings.Issues.Where(IsOfNewKernel);

    /// <summary>What to do about the issue that a node's state names, if the catalogue alone can say that.</summary>
    public static Issue WithRemedy(Issue quote, NodeView node)
    {
        var ids = NodeState.Parse(node.State).Cause.Split(' ');
        quote = quote with { Values = [.. quote.Values, .. ids.Select(id => ("issue", id))] };
        var kind = Catalogue.Find(ids[^1]);
        return kind.Command is null && IssueKind.Complete(kind.Remedy) is { } remedy
            ? quote with { Remedy = $"on {node.Name}: {remedy}" }
            : quote;
    }

    private static bool IsOfNewKernel(Issue issue) =>
        issue.Id == Catalogue.RebootNewKernel.Id || issue.Id == Catalogue.RebootNoWayBack.Id;

    private static bool IsOfNode(Issue issue) =>
        issue.Id.StartsWith("dlm.", StringComparison.Ordinal) || issue.Id == Catalogue.DrainStandbyOff.Id;

    private static bool IsOfPatch(Issue issue) =>
        issue.Kind.ActionRequired && issue.Id != Catalogue.KernelNextWithoutPatches.Id && !IsOfNewKernel(issue)
        && (issue.Id != Catalogue.AgentProgram.Id || issue.Severity == Severity.Error);
}
