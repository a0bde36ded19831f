using System.Globalization;

namespace PcmkKpatch.Core.Runs;

/// <summary>
/// How a node stands to what the cluster remembers. Its self-check publishes it in the private attribute
/// <see cref="AttributeNames.Standing"/>, also while the node is in standby.
/// </summary>
public sealed record NodeStanding
{
    private const int MostCves = 50;

    /// <summary>The id of the baseline with which it has compared itself. Null if it has none.</summary>
    public string? Baseline { get; init; }

    /// <summary>How many of those packages it only has in an older version. An older kernel counts as one.</summary>
    public int Behind { get; init; }

    /// <summary>The important and critical CVEs that only a bad version fixes, each with that package.</summary>
    public IReadOnlyList<(string Cve, string Package)> LeftOpen { get; init; } = [];

    /// <summary>Its last two crashes. Null unless they came within a day, with the same patches in force.</summary>
    public RepeatedCrash? Crashes { get; init; }

    public string Text => $"baseline={Baseline} behind={Behind} open={CibText.Pairs(LeftOpen.Take(MostCves))}"
        + (Crashes is { } crashes
            ? $" first={CibText.Of(crashes.First)} second={CibText.Of(crashes.Second)} "
                + $"patches={CibText.List(crashes.Patches)}"
            : "");

    /// <summary>Unknown words are ignored, so a later version may add some.</summary>
    public static NodeStanding Parse(string text)
    {
        var words = new CibWords(text.Split(' '));
        _ = int.TryParse(words.Text("behind"), NumberStyles.None, CultureInfo.InvariantCulture, out var behind);
        return new()
        {
            Baseline = words.Text("baseline"),
            Behind = behind,
            LeftOpen = words.Pairs("open"),
            Crashes = (words.Moment("first"), words.Moment("second")) is ({ } first, { } second)
                ? new(first, second, words.List("patches"))
                : null,
        };
    }
}

/// <summary>Two crashes of a node within a day.</summary>
/// <param name="First">When it came back from the first one.</param>
/// <param name="Second">When it came back from the second one.</param>
/// <param name="Patches">The live patches that were in force both times.</param>
public sealed record RepeatedCrash(DateTimeOffset First, DateTimeOffset Second, IReadOnlyList<string> Patches)
{
    /// <summary>Stands for it among the resumed runs.</summary>
    public string Id => $"c{Second.ToUnixTimeSeconds()}";
}
