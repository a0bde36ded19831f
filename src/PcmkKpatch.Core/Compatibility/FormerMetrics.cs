namespace PcmkKpatch.Core.Compatibility;

/// <summary>The metrics that only the first release had. They stand after today's metrics.</summary>
public static class FormerMetrics
{
    private const string Today = "pcmk_kpatch_action_required";
    private const string Former = "pcmk_kpatch_attention";

    // It counted the failures that max_failures tolerated. Without that parameter it never had a sample.
    private const string FailedLoads = "pcmk_kpatch_failed_loads";

    /// <summary>Adds the former metrics to a text in Prometheus' format.</summary>
    public static string AddTo(string metrics)
    {
        var lines = metrics.Split('\n');
        return metrics + Copy(lines, Today, Former) + Copy(lines, $"{Today}_info", $"{Former}_info")
            + Declare(FailedLoads, "It has no samples, because the first failed load halts the rollout.");
    }

    private static string Copy(string[] lines, string today, string former)
    {
        var samples = lines.Where(line => line.Split('{', ' ')[0] == today)
            .Select(line => $"{former}{line[today.Length..]}\n").ToList();
        return samples.Count == 0 ? "" : Declare(former, $"The same as {today}.") + string.Concat(samples);
    }

    private static string Declare(string name, string help) =>
        $"# HELP {name} Deprecated. {help}\n# TYPE {name} gauge\n";
}
