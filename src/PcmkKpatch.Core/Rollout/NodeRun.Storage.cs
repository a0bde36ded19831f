namespace PcmkKpatch.Core.Rollout;

/// <summary>What the phases do about storage that this node locks together with other nodes (DLM).</summary>
public sealed partial class NodeRun
{
    private IReadOnlyList<Issue> CheckLockspaces(Run run, DrainMode drain) =>
        LockspaceChecks.Check(
            ports.Lockspaces, ports.Forecast, () => ports.Cluster.Read(), run.Policy, drain);

    // dlm_controld can miss the only SIGTERM that its resource agent sends. It then ends at its next event. If none
    // comes, the stop times out, and the node is fenced: see docs/dev/gfs2.md.
    private void WakeStoppingLockDaemon(Run run, ClusterView view)
    {
        static bool IsStopping(ResourceView resource) =>
            resource.Role == "Stopping" && resource.Agent.EndsWith(":controld", StringComparison.Ordinal);
        if (view.ActiveOn(run.Node, IsStopping).Count == 0)
            return;
        // If SIGTERM arrives during an event, the daemon ends although a lockspace is in use. That fences the node.
        if (Fact.Try(ports.Lockspaces.Read).OrNull() is { IsEmpty: true })
            ports.Lockspaces.WakeDaemon();
    }

    // The cluster only knows what the resource agents report, so also check the mounts and lockspaces themselves.
    private string? FindMissingStorage(Run run, ClusterView view)
    {
        if (run.StorageBaseline.Count == 0)
            return null;
        try
        {
            var missing = StorageBaselines.Missing(
                run.StorageBaseline, ports.Lockspaces.Read(), ports.Forecast.StorageResources, view);
            return missing.Count > 0 ? string.Join("; ", missing) : null;
        }
        catch (ToolFailedException e)
        {
            return Catalogue.DlmUnknown.With(e.Message).Why;
        }
    }
}
