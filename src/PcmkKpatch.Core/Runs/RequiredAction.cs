namespace PcmkKpatch.Core.Runs;

/// <summary>Why you must act, and what to do.</summary>
/// <param name="Why">What has happened.</param>
/// <param name="WhatToDo">Null if only "status" can say that.</param>
/// <param name="IssueId">The id of the issue, if it is one.</param>
public sealed record RequiredAction(string Why, string? WhatToDo = null, string? IssueId = null)
{
    /// <summary>Stands between the two parts in one text.</summary>
    public const string Separator = ". To do: ";

    /// <summary>The node is parked.</summary>
    public bool IsParked { get; init; }

    /// <param name="issue">The issue.</param>
    /// <param name="head">What comes before its words.</param>
    public static RequiredAction Of(Issue issue, string head = "") =>
        new($"{head}{issue}", issue.Command is null ? issue.Remedy : $"{issue.Remedy}: {issue.Command}", issue.Id);

    /// <summary>Both in one text: for a log line, a notice or an attribute.</summary>
    public override string ToString() => WhatToDo is null ? Why : $"{Why}{Separator}{WhatToDo}";
}
