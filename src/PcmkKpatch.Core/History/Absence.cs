namespace PcmkKpatch.Core.History;

/// <summary>How long a node may stay out of the cluster for a reboot or an update before you are told.</summary>
public static class Absence
{
    // A short absence varies by more than itself.
    private static readonly TimeSpan s_least = TimeSpan.FromMinutes(1);

    private static readonly string[] s_phases =
        [Phase.Leave.Word(), Phase.Update.Word(), Phase.Reboot.Word(), Phase.Rejoin.Word()];

    /// <summary>Twice its last absence of the same kind. Null if it has published none.</summary>
    /// <param name="histories">The last runs of all nodes.</param>
    /// <param name="node">The node.</param>
    /// <param name="update">The work of its update. Null if it only reboots.</param>
    public static TimeSpan? FindLongest(IEnumerable<NodeHistory> histories, string node, Work? update)
    {
        var seconds = histories.Where(history => history.Node == node).SelectMany(history => history.Runs)
            .Where(run => run.IsGood && (update is null ? run.Update is null : run.IsLike(update)))
            .Select(run => run.Phases.Where(phase => s_phases.Contains(phase.Name)).Sum(one => one.Took.TotalSeconds))
            .FirstOrDefault(time => time > 0);
        return seconds > 0 ? TimeSpan.FromSeconds(Math.Max(Math.Ceiling(2 * seconds), s_least.TotalSeconds)) : null;
    }
}
