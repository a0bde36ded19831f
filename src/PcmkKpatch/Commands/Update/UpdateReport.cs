namespace PcmkKpatch.Commands;

/// <summary>How "update" has ended.</summary>
internal enum UpdateEnd
{
    /// <summary>It has only shown what it would do.</summary>
    Preview,

    /// <summary>All nodes are ready, and continue by themselves.</summary>
    Requested,
    Updated,
    NothingToDo,

    /// <summary>It has ended, but a node lacks its versions.</summary>
    Behind,

    /// <summary>No node was drained.</summary>
    Refused,

    /// <summary>It only continues if you act.</summary>
    Failed,
    Withdrawn,

    /// <summary>Another update is requested, or the cluster does not answer.</summary>
    Unknown,
}

/// <summary>The output of "pcmk-kpatch update --json". Names are stable; new ones can be added.</summary>
internal sealed record UpdateReport
{
    public UpdateReport(UpdateEnd end, string summary, string? whatToDo = null) =>
        (End, Summary, WhatToDo) = (end, summary, whatToDo);

    /// <summary>The word of <see cref="End"/>.</summary>
    public string Result => End.Word();

    public string Summary { get; }

    /// <summary>What you must do, or null.</summary>
    public string? WhatToDo { get; }

    /// <summary>What refuses the update.</summary>
    public IReadOnlyList<Issue> Issues { get; init; } = [];

    /// <summary>The nodes that lack the versions of the update, after it has ended.</summary>
    public IReadOnlyList<string> Behind { get; init; } = [];

    /// <summary>Null if the update was requested before.</summary>
    public UpdateProposal? Preview { get; init; }

    /// <summary>The request, as long as it is open.</summary>
    public UpdateStatus? Update { get; init; }

    internal UpdateEnd End { get; }

    public static UpdateReport Refuse(params IReadOnlyList<Issue> issues) =>
        new(UpdateEnd.Refused, issues[0].ToString(), issues[0].Command ?? issues[0].Remedy) { Issues = issues };

    /// <summary>Prints it, and returns the exit code.</summary>
    public int Print(bool asJson)
    {
        if (asJson)
            Terminal.PrintJson(this, CommandJson.Default.UpdateReport);
        else
            PrintText();
        return End switch
        {
            UpdateEnd.Refused or UpdateEnd.Failed or UpdateEnd.Withdrawn or UpdateEnd.Behind => Exit.ActionRequired,
            UpdateEnd.Unknown => Exit.NotDone,
            _ => Exit.NothingToDo,
        };
    }

    private void PrintText()
    {
        if (End == UpdateEnd.Unknown)
        {
            Terminal.Warn(WhatToDo is null ? Summary : new RequiredAction(Summary, WhatToDo).ToString());
            return;
        }

        Terminal.Print(End == UpdateEnd.Refused ? "Nothing was changed." : Summary);
        foreach (var (head, text) in Issues.SelectMany(issue => issue.Lines("Refused")))
            TerminalText.WriteWrapped(Console.Out, head, text, indent: 9);
        if (Issues.Count == 0 && WhatToDo is not null)
            Terminal.Print($"To do: {WhatToDo}");
    }
}

/// <summary>What "update" shows before it asks.</summary>
/// <param name="Node">The node whose packages these are.</param>
/// <param name="Packages">What changes there. Empty with the hook.</param>
/// <param name="Skipped">What does not, each with its reason.</param>
/// <param name="Kernel">The kernel that all nodes run afterwards; empty if it stays, or if only the hook knows.</param>
internal sealed record UpdateProposal(
    string Node, IReadOnlyList<PackageChange> Packages, IReadOnlyList<SkippedPackage> Skipped, string Kernel)
{
    /// <summary>What is expected to change on each node that takes part.</summary>
    public IReadOnlyList<NodeChanges> OfNodes { get; init; } = [];

    /// <summary>The security advisories that it brings.</summary>
    public IReadOnlyList<SecurityFix> Fixes { get; init; } = [];

    /// <summary>The size of the download. Null if it is unknown.</summary>
    public long? Bytes { get; init; }

    /// <summary>The kernel, and why it is that one. Null with the hook.</summary>
    public string? KernelWhy => OfNodes.Count == 0
        ? null
        : NodeChanges.DescribeKernels(OfNodes) + (KernelReason is null ? "" : $": {KernelReason}");

    /// <summary>The CVEs that an undo opens again. Null if it is no undo, or if no advisory says.</summary>
    public IReadOnlyList<string>? Reopened { get; init; }

    /// <summary>The nodes that take part, in their likely order.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>When the first run begins, in words.</summary>
    public string When { get; init; } = "";

    /// <summary>How often each service is interrupted. Null if that is unknown.</summary>
    public IReadOnlyList<string>? Interruptions { get; init; }

    /// <summary>Null for an undo.</summary>
    public PlanTrial? Trial { get; init; }

    /// <summary>How long all runs take, with their trials. Null for an undo.</summary>
    public long? EstimatedSeconds { get; init; }

    public IReadOnlyList<Issue> Warnings { get; init; } = [];

    internal string? KernelReason { get; init; }

    /// <summary>The node that has made it would get other packages, or another kernel.</summary>
    internal bool ChangesNode { get; init; } = Packages.Count > 0;

    /// <summary>What else the terminal shows about this kind of update, each line with its head.</summary>
    internal IReadOnlyList<(string Head, string Text)> Remarks { get; init; } = [];
}
