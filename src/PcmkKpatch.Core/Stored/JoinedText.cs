namespace PcmkKpatch.Core.Stored;

/// <summary>
/// 0.3.0 stores why you must act, and what to do, only as one text: in the file action-required, in the attribute
/// kpatch-state, and as the fence warning of a run. The reason of a refused run also has the id of its issue.
/// </summary>
public static class JoinedText
{
    /// <summary>The reason without that id.</summary>
    public static string ReadReason(Run run) => run.Reason.Replace($" ({run.RefusedBy})", "", StringComparison.Ordinal);

    public static RequiredAction Read(string text)
    {
        var parts = text.Split(RequiredAction.Separator, 2);
        var id = parts[0].Split(' ')[^1] is ['(', .. var name, ')'] && name.Contains('.', StringComparison.Ordinal)
            ? name
            : null;
        var isOutage = NodeState.Parse(parts[0]).Text == NodeState.Outage;
        return new(parts[0], parts.ElementAtOrDefault(1), isOutage ? Catalogue.ClusterOutage.Id : id)
        {
            IsParked = NodeState.Parse(text).RunPhase == Phase.Parked,
        };
    }
}
