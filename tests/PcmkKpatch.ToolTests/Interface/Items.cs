using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Interface;

/// <summary>An item is one line: its kind, such as "option", a space, and what a script can rely on.</summary>
internal static class Items
{
    /// <summary>What follows the name of a JSON member or of a metric if it is there, but never has data.</summary>
    public const string NoData = " without data";

    public static string Folder { get; } = Sources.Path("tests", "PcmkKpatch.ToolTests", "Interface", "Recorded");

    public static List<string> Read(string name) =>
        [.. File.ReadLines(Path.Combine(Folder, $"{name}.txt")).Where(line => line.Length > 0 && line[0] != '#')];

    public static string KindOf(string item) => item.Split(' ')[0];

    /// <summary>The items of that kind, without their first word.</summary>
    public static IEnumerable<string> Of(string kind, IEnumerable<string> items) =>
        items.Where(item => KindOf(item) == kind).Select(item => item[(kind.Length + 1)..]);

    /// <summary>The command and the options that a command line uses.</summary>
    public static IEnumerable<string> OfUsage(string usage)
    {
        var words = usage.Split(' ');
        if (words[0].StartsWith('-'))
            return [$"option {words[0]}"];
        var options = words.Where(word => word.StartsWith("--")).Select(option => $"option {words[0]} {option}");
        return options.Append($"command {words[0]}");
    }

    /// <summary>
    /// The metrics in a text for Prometheus: each one, each of its labels, and the values of labels that are states.
    /// </summary>
    public static IEnumerable<string> OfMetrics(string text)
    {
        string[] withStates = ["unknown", "run_phase", "token_state", "drift", "reboot_due"];
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (var name in lines.Where(line => line.StartsWith("# TYPE ")).Select(line => line.Split(' ')[2]))
        {
            var samples = lines.Where(line => line.Split('{', ' ')[0] == name).ToList();
            yield return samples.Count > 0 ? $"metric {name}" : $"metric {name}{NoData}";
            var labels = samples.Where(sample => sample.Contains('{'))
                .SelectMany(sample => sample[(name.Length + 1)..sample.LastIndexOf("\"}")].Split("\","))
                .Select(label => label.Split("=\""));
            foreach (var label in labels)
            {
                yield return $"metric {name} {label[0]}";
                if (withStates.Contains(name["pcmk_kpatch_".Length..]))
                    yield return $"metric {name} {label[0]}={label[1]}";
            }
        }
    }

    /// <summary>The alerts in a file of rules for Prometheus.</summary>
    public static IEnumerable<string> OfRules(string file) => File.ReadLines(file).Select(line => line.Trim())
        .Where(line => line.StartsWith("- alert: ")).Select(line => $"alert {line.Split(' ')[2]}");
}
