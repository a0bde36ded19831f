namespace PcmkKpatch.Core.Metrics;

/// <summary>How far a requested update of the packages is.</summary>
internal static class UpdateMetrics
{
    public static void Add(PrometheusText text, UpdateRequest? request, string node)
    {
        var isPending = request is { IsRefused: false } && request.IsOpenOn(node);
        text.Gauge("update_pending", "Whether this node is still to get a requested update.", isPending);
        text.Gauge("update_refused", "Whether a node has refused the requested update.", request?.IsRefused == true);
        text.Gauge(
            "update_requested_timestamp_seconds",
            "When the update was requested that has not ended, in seconds since 1970.",
            request is { IsUnreadable: false } ? [Sample.Of(request.Since)] : []);
    }
}
