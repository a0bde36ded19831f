namespace PcmkKpatch.Core.Metrics;

/// <summary>How far a requested update of the packages is, and whether the cluster needs one.</summary>
internal static class UpdateMetrics
{
    public static void Add(PrometheusText text, ClusterMetricsView cluster)
    {
        var request = cluster.Update;
        var isPending = request is { IsRefused: false } && request.IsOpenOn(cluster.View.LocalNode);
        text.Gauge("update_pending", "Whether this node is still to get a requested update.", isPending);
        text.Gauge("update_refused", "Whether a node has refused the requested update.", request?.IsRefused == true);
        text.Gauge(
            "update_requested_timestamp_seconds",
            "When the update was requested that has not ended, in seconds since 1970.",
            request is { IsUnreadable: false } ? [Sample.Of(request.Since)] : []);
        text.Gauge(
            "last_update_timestamp_seconds",
            "When a node last ended an update that was not taken back, in seconds since 1970.",
            cluster.LastUpdate);
        text.Gauge(
            "node_behind",
            "Whether a node lacks versions of the last finished update.",
            from node in cluster.View.Nodes
            where node.IsMember
            select Sample.Of(cluster.Behind.Contains(node.Name), ("node", node.Name)));
        text.Gauge(
            "node_security_updates",
            "The security advisories that a node has not installed, by their severity.",
            from node in cluster.View.Nodes
            from pending in SecurityUpdates.Of(node)?.List() ?? []
            select new Sample(pending.Count, ("node", node.Name), ("severity", pending.Severity)));
    }
}
