namespace PcmkKpatch.Core.Metrics;

/// <summary>Whether the reboot of each node into a newer kernel can wait.</summary>
internal static class RebootMetrics
{
    public static void Add(PrometheusText text, IEnumerable<NodeView> members)
    {
        // Without the agent, a node publishes nothing. Its answer would be "unknown" for good, and fire the alert.
        var needs = members.Where(node => node[AttributeNames.Kernel].Length > 0)
            .Select(node => (node.Name, Need: RebootNeed.Of(node))).ToList();
        text.Gauge(
            "node_reboot",
            "Whether the reboot of a node into a newer kernel can wait: 1 for that answer, 0 for all others.",
            from node in needs
            from answer in Enum.GetValues<RebootAnswer>()
            select Sample.Of(
                node.Need.Answer == answer,
                ("node", node.Name), ("answer", answer.Word()), ("newer", node.Need.Newer ?? "")));
        text.Gauge(
            "node_open_cves",
            "The CVEs that newer kernels fix, but neither the running kernel of a node nor its live patches.",
            needs.Where(node => node.Need.Open is not null)
                .Select(node => new Sample(node.Need.Open!.Value, ("node", node.Name))));
        text.Gauge(
            "node_open_cves_source_timestamp_seconds",
            "The date of the source from which a node knows its open CVEs, in seconds since 1970.",
            needs.Where(node => node.Need.SourceDate is not null).Select(node => Sample.Of(
                StartOf(node.Need.SourceDate!.Value), ("node", node.Name), ("source", node.Need.Source ?? ""))));
        text.Gauge(
            "node_patches_ended",
            "Whether the live patches for the kernel of a node have ended, or have probably ended.",
            needs.Where(node => node.Need.End is not null).Select(node => Sample.Of(
                node.Need.HaveEnded, ("node", node.Name), ("newest", node.Need.KernelToInstall ?? ""))));
        text.Gauge(
            "node_patches_end_timestamp_seconds",
            "The last day of live patches for the kernel of a node, maybe estimated, in seconds since 1970.",
            needs.Where(node => node.Need.End is not null)
                .Select(node => Sample.Of(StartOf(node.Need.End!.Value), ("node", node.Name))));
    }

    private static DateTimeOffset StartOf(DateOnly day) => new(day, TimeOnly.MinValue, TimeSpan.Zero);
}
