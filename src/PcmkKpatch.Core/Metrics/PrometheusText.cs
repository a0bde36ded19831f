using System.Text;

namespace PcmkKpatch.Core.Metrics;

/// <summary>One value of a metric, with its labels.</summary>
internal sealed record Sample(double Value, params IReadOnlyList<(string Name, string Value)> Labels)
{
    public static Sample Of(bool value, params IReadOnlyList<(string Name, string Value)> labels) =>
        new(value ? 1 : 0, labels);

    public static Sample Of(DateTimeOffset moment, params IReadOnlyList<(string Name, string Value)> labels) =>
        new(moment.ToUnixTimeMilliseconds() / 1000.0, labels);
}

/// <summary>
/// Writes metrics in Prometheus' text format, version 0.0.4. A metric without a known value is left out. Prometheus
/// rejects everything if two samples have the same labels, so only the first of them is written.
/// </summary>
internal sealed class PrometheusText
{
    private const string Prefix = "pcmk_kpatch_";

    // Prometheus stores labels for a long time, and text from the cluster may have any length.
    private const int LongestLabel = 200;

    private readonly StringBuilder _text = new();

    public void Gauge(string name, string help, params IEnumerable<Sample> samples)
    {
        var written = new HashSet<string>(StringComparer.Ordinal);
        foreach (var sample in samples)
        {
            if (written.Count == 0)
                _text.Append($"# HELP {Prefix}{name} {help}\n# TYPE {Prefix}{name} gauge\n");
            var labels = string.Join(',', sample.Labels.Select(label => $"{label.Name}=\"{Escape(label.Value)}\""));
            if (!written.Add(labels))
                continue;
            _text.Append(Prefix).Append(name);
            if (labels.Length > 0)
                _text.Append('{').Append(labels).Append('}');
            _text.Append($" {sample.Value:R}\n");
        }
    }

    /// <summary>Writes a value if it is known.</summary>
    public void Gauge(string name, string help, double? value) =>
        Gauge(name, help, value is { } known ? [new Sample(known)] : (Sample[])[]);

    public void Gauge(string name, string help, bool? value) =>
        Gauge(name, help, value is { } known ? [Sample.Of(known)] : (Sample[])[]);

    public void Gauge(string name, string help, DateTimeOffset? moment) =>
        Gauge(name, help, moment is { } known ? [Sample.Of(known)] : (Sample[])[]);

    public override string ToString() => _text.ToString();

    private static string Escape(string value) => PlainText.Clean(value, LongestLabel)
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal);
}
