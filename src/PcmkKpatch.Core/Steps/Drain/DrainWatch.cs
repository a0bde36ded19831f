namespace PcmkKpatch.Core.Steps;

/// <summary>Is the node drained, also of the storage that it locks together with other nodes (DLM)?</summary>
internal sealed class DrainWatch(RunContext context) : PhaseSteps(context)
{
    private static readonly TimeSpan s_publishTimeout = TimeSpan.FromSeconds(2);

    // The last look before the load or the reboot (law 3): the cluster is complete and idle, and the node is drained.
    public Issue? CheckBeforeChange(Run run, KernelView kernel, ClusterView view)
    {
        if (CheckDrained(run, view) is [var issue, ..])
            return issue;
        var preflight = PreflightOf(run, kernel) with
        {
            Cluster = view,
            // When the patch is loaded, the reboot is over.
            Work = run.Phase == Phase.Load ? Work.Of(run.Patch) : run.Work,
            IsUndo = run.Work.IsUndo,
        };
        return preflight.Ask(Stage.Load).Refusal;
    }

    // What keeps the node from being drained. If it need not be drained: what keeps the cluster busy.
    public List<Issue> CheckDrained(Run run, ClusterView view) =>
    [
        .. DrainChecks.Check(view, run.Drain),
        .. LockspaceChecks.CheckRemaining(Ports.Lockspaces, Ports.Forecast, view, run.Drain, run.StorageBaseline),
    ];

    public IReadOnlyList<Issue> CheckLockspaces(Run run, DrainMode drain) =>
        LockspaceChecks.Check(Ports.Lockspaces, Ports.Forecast, () => Ports.Cluster.Read(), run.Policy, drain);

    // dlm_controld can miss the only SIGTERM that its resource agent sends. It then ends at its next event. If none
    // comes, the stop times out, and the node is fenced: see docs/dev/gfs2.md.
    public void WakeStoppingLockDaemon(Run run, ClusterView view)
    {
        static bool IsStopping(ResourceView resource) =>
            resource.Role == "Stopping" && resource.Agent.EndsWith(":controld", StringComparison.Ordinal);
        if (view.ActiveOn(run.Node, IsStopping).Count == 0)
            return;
        // If SIGTERM arrives during an event, the daemon ends although a lockspace is in use. That fences the node.
        if (Fact.Try(Ports.Lockspaces.Read).OrNull() is { IsEmpty: true })
            Ports.Lockspaces.WakeDaemon();
    }

    // The cluster only knows what the resource agents report, so also check the mounts and lockspaces themselves.
    public string? FindMissingStorage(Run run, ClusterView view)
    {
        if (run.StorageBaseline.Count == 0)
            return null;
        try
        {
            var missing = StorageBaselines.Missing(
                run.StorageBaseline, Ports.Lockspaces.Read(), Ports.Forecast.StorageResources, view);
            return missing.Count > 0 ? string.Join("; ", missing) : null;
        }
        catch (ToolFailedException e)
        {
            return Catalogue.DlmUnknown.With(e.Message).Why;
        }
    }

    // Only the report needs them.
    public IReadOnlyList<Downtime> ReadDowntimes(DateTimeOffset since) =>
        Fact.Try(() => Ports.Cluster.ReadDowntimes(since)).OrNull() ?? [];

    // attrd writes the CIB after it has answered. If it wrote later than the standby, the DC would start nothing
    // before the slowest stop has ended. Do not wait long for a daemon that fails.
    public bool IsStatePublished(Run run, ClusterView view) => Elapsed(run) > s_publishTimeout
        || view.Local?.State == NodeState.During(run).ToString();
}
