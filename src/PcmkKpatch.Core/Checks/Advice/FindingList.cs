namespace PcmkKpatch.Core.Checks;

/// <summary>An issue, and the node for which it was found.</summary>
/// <param name="Issue">The issue.</param>
/// <param name="Node">Null if it was found for the cluster as a whole.</param>
/// <param name="IsFixedThere">The node has found it in itself, so you must type the fix there.</param>
public sealed record Finding(Issue Issue, string? Node = null, bool IsFixedThere = false);

/// <summary>
/// One cause, one finding: this hides the findings that follow from another one (see <see cref="Causes"/>), and joins
/// those that several nodes share. The commands check, plan and rehearse all show their findings through it.
/// </summary>
/// <param name="nodes">The nodes of the cluster. Empty if it does not answer.</param>
public sealed class FindingList(IReadOnlyList<NodeView> nodes)
{
    private static readonly ILookup<string, (string Cause, Link Link)> s_causes =
        Causes.All.ToLookup(rule => rule.Effect, rule => (rule.Cause, rule.Link));

    private readonly HashSet<string> _names = [.. nodes.Select(node => node.Name)];

    /// <summary>The findings that follow from none of the causes. An error is only hidden by another error.</summary>
    public IReadOnlyList<Finding> WithoutEffects(IEnumerable<Finding> findings, IReadOnlyList<Finding> causes) =>
        [.. findings.Where(finding => !IsEffect(finding, causes))];

    /// <summary>Each finding once, with all its nodes. The most severe ones come first.</summary>
    /// <param name="findings">The findings.</param>
    /// <param name="localNode">This node. What concerns only it need not name it. Null if all must be named.</param>
    public IReadOnlyList<Issue> Join(IEnumerable<Finding> findings, string? localNode) =>
    [
        .. findings.Select(WithNamedNode).GroupBy(finding => (finding.Issue.Id, WithoutNode(finding)))
            .Select(same => JoinSame([.. same], localNode)).OrderBy(issue => issue.Severity),
    ];

    private bool IsEffect(Finding effect, IReadOnlyList<Finding> findings)
    {
        var isError = effect.Issue.Severity == Severity.Error;
        var causes = findings.Where(other => !isError || other.Issue.Severity == Severity.Error).ToList();
        if (Causes.IsQuote(effect.Issue.Id) && causes.Exists(cause => IsQuoted(cause, effect)))
            return true;
        var links = s_causes[effect.Issue.Id].ToLookup(rule => rule.Link, rule => rule.Cause);
        List<Finding> Linked(Link link) => causes.FindAll(cause => links[link].Contains(cause.Issue.Id));
        var own = NodesOf(effect);
        var values = effect.Issue.Values;
        bool NamesAll(Finding cause) => values.Count > 0 && values.All(one => cause.Issue.Names(one.Value));
        bool HasReason(Finding cause) => values.Any(one => one.Name == "reason" && cause.Issue.Values.Contains(one));
        return Linked(Link.Always).Count > 0
            || (own.Count > 0 && !own.Except(Linked(Link.SameNode).SelectMany(NodesOf)).Any())
            || Linked(Link.SameNames).Exists(NamesAll)
            || Linked(Link.SameReason).Exists(HasReason)
            || (Linked(Link.LastNode).Count > 0 && IsLastInService(effect.Node));
    }

    private static bool IsQuoted(Finding cause, Finding quote) =>
        quote.Issue.Names(cause.Issue.Id) && (cause.Node is null || cause.Node == quote.Node);

    private bool IsLastInService(string? name) =>
        nodes.Where(node => node is { IsInService: true, IsLost: false }).ToList() is [var last] && last.Name == name;

    private List<string> NodesOf(Finding finding) =>
        (finding.Node ?? finding.Issue.Node) is { } node ? [node] : [.. _names.Where(finding.Issue.Names)];

    // A finding of the cluster may be about one node, too.
    private Finding WithNamedNode(Finding finding) =>
        NodesOf(finding).Distinct().ToList() is [var node] ? finding with { Node = node } : finding;

    private static string WithoutNode(Finding finding) => finding.Node is { } node && finding.Issue.Names(node)
        ? string.Join(", ", finding.Issue.Values.Select(one => one.Value == node ? "{node}" : one.Value))
        : finding.Issue.Why;

    // Only this node's own finding says completely what to do.
    private static Issue JoinSame(List<Finding> same, string? localNode)
    {
        var first = same.OrderBy(one => one.Issue.Severity).ThenBy(one => one.Node != localNode).First();
        var all = same.Select(one => one.Node).OfType<string>().Distinct().Order(StringComparer.Ordinal).ToList();
        var issue = first.Issue;
        if (same.Exists(one => one.Node is null) || all.SequenceEqual([localNode]))
            return issue;
        var names = string.Join(", ", all);
        issue = issue.Names(first.Node!) ? AddOthers(first, same, all) : issue with { Why = $"{names}: {issue.Why}" };
        var there = issue.Remedy.Length == 0 ? $"type this on {names}" : $"on {names}: {issue.Remedy}";
        return issue with { Node = names, Remedy = same.Exists(one => one.IsFixedThere) ? there : issue.Remedy };
    }

    private static Issue AddOthers(Finding first, List<Finding> same, List<string> all)
    {
        var issue = first.Issue;
        var others = string.Join(", ", all.Where(node => node != first.Node));
        if (others.Length == 0)
            return issue;
        var commands = same.Select(one => one.Issue.Command).OfType<string>().Distinct();
        var isForFirst = same.Exists(one => one.Issue.Remedy != issue.Remedy);
        return issue with
        {
            Why = $"{issue.Why}. The same holds for {others}",
            Remedy = isForFirst ? $"{issue.Remedy}. Do the same for {others}" : issue.Remedy,
            Command = issue.Command is null ? null : string.Join("; ", commands),
        };
    }
}
