namespace PcmkKpatch.Core.Runs;

/// <summary>
/// A handover is a run that only drains its node, and lets it return unchanged. So its services are on a changed node,
/// and it waits for their trial in service, with a replica of their data. A node gets one for each change.
/// </summary>
/// <param name="Run">The id of that run. The later runs of the node keep these notes, until it has the change.</param>
/// <param name="Change">What the node is to get.</param>
public sealed record HandoverNotes(string Run, TrialSubject Change)
{
    public HandoverStep Step { get; init; }
}

/// <summary>How far a handover is.</summary>
public enum HandoverStep
{
    Begun,

    /// <summary>The node is back in service, and its replicas catch up.</summary>
    Returned,

    Done,

    /// <summary>A service has moved back, or a replica has not caught up. So the node waits drained.</summary>
    Failed,
}
