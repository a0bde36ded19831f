namespace PcmkKpatch.Core.Checks;

/// <summary>
/// What a node found when it last checked itself. Only the node can check its own kernel, files and services, so each
/// one publishes this, and "pcmk-kpatch check" shows it on every node.
/// </summary>
/// <param name="At">When the node checked itself.</param>
/// <param name="Issues">What it found.</param>
public sealed record NodeFindings(DateTimeOffset At, IReadOnlyList<Issue> Issues)
{
    private const int MostIssues = 20;
    private const int LongestText = 500;

    /// <summary>The text for the attribute.</summary>
    public string Text
    {
        get
        {
            var words = Issues.OrderBy(issue => issue.Severity).Take(MostIssues).Select(Write);
            return string.Join(' ', words.Prepend($"at={CibText.Of(At)}"));
        }
    }

    /// <summary>The issues by today's parameter "gates". The node may have checked itself with another value.</summary>
    public IEnumerable<Issue> Weigh(GateLevels levels) => Issues
        .Select(issue => issue is { Kind.IsSettable: true, Severity: Severity.Error } ? levels.Weigh(issue) : issue)
        .OfType<Issue>();

    /// <summary>Reads what a node published. Null if this version cannot read it.</summary>
    public static NodeFindings? Parse(string text)
    {
        var words = text.Split(' ');
        return new CibWords(words).Moment("at") is { } at
            ? new NodeFindings(at, [.. words.Select(Read).OfType<Issue>()])
            : null;
    }

    private static string Write(Issue issue)
    {
        var severity = ((int)issue.Severity).ToString();
        return $"issue={CibText.List([issue.Id, severity, CibText.Clip(issue.Why, LongestText)])}";
    }

    private static Issue? Read(string word)
    {
        if (CibText.Items(word, "issue") is not [var id, var severity, var why]
            || !Enum.TryParse<Severity>(severity, out var known) || !Enum.IsDefined(known))
            return null;
        // Any member of the group haclient can write this attribute, and root types what is shown. So what to do is
        // never read from it.
        var kind = Catalogue.Find(id);
        var isComplete = kind.Why.Length > 0 && !$"{kind.Remedy}{kind.Command}".Contains('{', StringComparison.Ordinal);
        return new Issue(id, why, isComplete ? kind.Remedy : "see there what to do: pcmk-kpatch check")
        {
            Severity = known,
            Values = Stored.PublishedValues.Read(kind, why),
            Command = isComplete ? kind.Command : null,
        };
    }
}
