namespace PcmkKpatch.Core.Checks;

/// <summary>
/// The last change, for a day after its last run. A trial only sees the first minutes of a service, and some faults
/// wait for the nightly batch.
/// </summary>
/// <param name="Last">That run.</param>
/// <param name="Nodes">When the run began that has changed each node.</param>
public sealed record ChangeWatch(RunSummary Last, IReadOnlyDictionary<string, DateTimeOffset> Nodes)
{
    public static readonly TimeSpan Lasts = TimeSpan.FromDays(1);

    /// <summary>The change, for a sentence.</summary>
    public string Name => Last switch
    {
        { Update: not null } => "the update",
        { NewKernel: { } kernel } => $"kernel {kernel}",
        _ => Last.Patch!,
    };

    /// <summary>Null if no node has changed within a day, or if the last change was an undo.</summary>
    public static ChangeWatch? Of(IEnumerable<NodeHistory> histories, DateTimeOffset now)
    {
        var runs = histories.SelectMany(history => history.Runs, (history, run) => (history.Node, Run: run))
            .Where(one => one.Run.IsGood && (one.Run.Update ?? one.Run.NewKernel ?? one.Run.Patch) is not null)
            .ToList();
        if (runs.Select(one => one.Run).MaxBy(run => run.Ended) is not { IsUndo: false } last
            || (now - last.Ended).Duration() > Lasts)
            return null;
        static string? KeyOf(RunSummary run) => run.Update ?? run.NewKernel ?? run.Build;
        var same = runs.Where(one => KeyOf(one.Run) == KeyOf(last)).DistinctBy(one => one.Node);
        return new(last, same.ToDictionary(one => one.Node, one => one.Run.Began));
    }

    /// <summary>A service has failed on a changed node, and has done so before or is down. Null if none has.</summary>
    public Issue? CheckServices(ServiceFailures failures, IReadOnlyList<string> down) => failures.CountSince(Nodes)
        .Where(one => one.Count > 1 || down.Contains(one.Service))
        .Select(one => Catalogue.ChangeFailing.With(one.Service, Name)).FirstOrDefault();

    /// <summary>Both crashes of that node came after it had got the change.</summary>
    public bool Precedes(string node, RepeatedCrash crashes) =>
        Nodes.TryGetValue(node, out var began) && began < crashes.First;

    /// <summary>All changed nodes see the same, but only one notifies you.</summary>
    public bool IsReporter(ClusterView view) =>
        view.Nodes.Where(node => node.HasJoined && Nodes.ContainsKey(node.Name)).Select(node => node.Name)
            .Min(StringComparer.Ordinal) == view.LocalNode;
}
