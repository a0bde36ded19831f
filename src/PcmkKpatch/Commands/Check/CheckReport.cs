namespace PcmkKpatch.Commands;

/// <summary>The output of "pcmk-kpatch check --json". Names are stable; new ones can be added.</summary>
internal sealed record CheckReport
{
    public const string Ready = "ready";
    public const string HasWarnings = "warnings";
    public const string HasErrors = "errors";

    /// <summary>ready, warnings (and no errors) or errors.</summary>
    public required string Outcome { get; init; }

    public required string Summary { get; init; }

    /// <summary>This node's name; null if the cluster does not answer.</summary>
    public string? LocalNode { get; init; }

    /// <summary>The version of pcmk-kpatch on this node.</summary>
    public required string Version { get; init; }

    /// <summary>The most severe ones first.</summary>
    public required IReadOnlyList<Issue> Findings { get; init; }

    public required IReadOnlyList<NodeCheck> Nodes { get; init; }

    /// <summary>
    /// The members whose kernels, files and services nobody has checked: the agent has not been started there.
    /// </summary>
    public required IReadOnlyList<string> NotChecked { get; init; }

    /// <summary>The outcome of these findings, and the same in words.</summary>
    public static (string Outcome, string Summary) Summarize(IReadOnlyList<Issue> findings)
    {
        int Count(Severity severity) => findings.Count(finding => finding.Severity == severity);
        string Describe(Severity severity) => $"{Count(severity)} {severity.Word()}{(Count(severity) == 1 ? "" : "s")}";
        var counts = Enum.GetValues<Severity>().Where(severity => Count(severity) > 0).Select(Describe).ToList();
        var (outcome, words) = (Count(Severity.Error), Count(Severity.Warning)) switch
        {
            ( > 0, _) => (HasErrors, "not ready"),
            (_, > 0) => (HasWarnings, "ready, but look at the warnings"),
            _ => (Ready, "ready"),
        };
        return (outcome, counts.Count == 0 ? words : $"{words}: {string.Join(", ", counts)}");
    }
}

/// <param name="Member">A full member; false for remote and guest nodes.</param>
/// <param name="CheckedAt">When its own kernel, files and services were checked, in UTC; null if never.</param>
/// <param name="Kernel">The published kernel, or null.</param>
/// <param name="Patch">The published patches in force, or null.</param>
/// <param name="Version">The published version of pcmk-kpatch, or null.</param>
internal sealed record NodeCheck(
    string Name, bool Member, bool Online, DateTime? CheckedAt, string? Kernel, string? Patch, string? Version);
