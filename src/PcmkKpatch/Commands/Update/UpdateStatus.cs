namespace PcmkKpatch.Commands;

/// <summary>The requested update, for "status" and "plan".</summary>
/// <param name="State">preparing, ready, refused or unreadable.</param>
/// <param name="Kind">all, security, hook, hook-and-reboot or approved.</param>
/// <param name="Kernel">The kernel that all nodes run afterwards; empty if only the hook knows it.</param>
/// <param name="Open">The nodes that are still to be updated.</param>
/// <param name="Done">The nodes that are updated, or had nothing to do.</param>
/// <param name="Summary">The same as a sentence.</param>
internal sealed record UpdateStatus(
    string State, string Id, string By, DateTime Since, string Kind, string Kernel, IReadOnlyList<string> Open,
    IReadOnlyList<string> Done, string Summary)
{
    /// <summary>The updates that this node leaves out. Empty until it is ready.</summary>
    public IReadOnlyList<SkippedPackage> Skipped { get; init; } = [];

    public static UpdateStatus Of(UpdateRequest request)
    {
        static string Names(IEnumerable<string> nodes) => string.Join(", ", nodes);
        var what = $"{request.By} requested {Describe(request)} at {TimeText.Utc(request.Since)}";
        var (state, summary) = request switch
        {
            { IsUnreadable: true } => ("unreadable", "a newer pcmk-kpatch has requested an update: upgrade this node"),
            { IsRefused: true } => ("refused", $"{what}; {request.RefusedBy} has refused it"),
            { IsAgreed: true } => ("ready", $"{what}; still to be updated: {Names(request.Open)}"),
            _ => ("preparing", $"{what}; not ready yet: {Names(request.Nodes.Except(request.Ready))}"),
        };
        return new(
            state, request.Id, request.By, request.Since.UtcDateTime, request.Kind.Word(), request.Kernel,
            request.Open, request.Done, summary)
        {
            Skipped = Fact.Try(() => new UpdateFolder(Paths.Updates).Read(request.Id)).OrNull()?.Skipped ?? [],
        };
    }

    private static string Describe(UpdateRequest request) => request.Kind switch
    {
        UpdateKind.All => $"an update with kernel {request.Kernel}",
        UpdateKind.Security => $"security updates with kernel {request.Kernel}",
        UpdateKind.Approved => $"the approved packages with kernel {request.Kernel}",
        UpdateKind.Hook => "a run of the hook",
        UpdateKind.HookAndReboot => "a run of the hook with a reboot",
    };

    /// <summary>What "status" says on a node whose cluster is stopped for its update.</summary>
    public static Advice ExplainOutside(LocalState here)
    {
        if (here.ActionRequired is { } text && NodeState.SplitRemedy(text) is var (why, whatToDo))
            return new(why, whatToDo ?? "do what the line above says");
        var phase = here.Journal.Run?.Phase.Word() ?? "unknown";
        var summary = $"the cluster is stopped on this node for its update; its run is in phase {phase}";
        return here.WorkerAlive
            ? new(summary, null) { Hint = "wait, and do not reset the node" }
            : new($"{summary}, but has no worker", "start it: systemctl start pcmk-kpatch-run");
    }
}
