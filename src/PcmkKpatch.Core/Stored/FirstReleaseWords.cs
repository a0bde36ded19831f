namespace PcmkKpatch.Core.Stored;

/// <summary>Translates what the first release has stored about its runs. Today's words stay as they are.</summary>
public static class FirstReleaseWords
{
    /// <summary>The last runs of a node, as it has published them in the CIB.</summary>
    public static string TranslateHistory(string text) => string.Join(' ', text.Split(' ').Select(TranslateField));

    /// <summary>The first release writes a verdict without hyphens, and has other names for two of them.</summary>
    public static string TranslateVerdict(string word) => word.ToUpperInvariant() switch
    {
        "DRAINTOOSLOW" => Verdict.DrainFailed.Word(),
        "NOTSETTLED" => Verdict.ResourcesMissing.Word(),
        _ when word.All(char.IsAsciiLetter) && Enum.TryParse<Verdict>(word, ignoreCase: true, out var verdict) =>
            verdict.Word(),
        _ => word,
    };

    private static string TranslateField(string word) => word.Split('=', 2) switch
    {
        ["verdict", var verdict] => $"verdict={TranslateVerdict(verdict)}",
        ["tries", var times] => $"postponed={times}",
        ["home", var seconds] => $"return={seconds}",
        _ => word,
    };
}
