namespace PcmkKpatch.Core.Updates;

/// <summary>
/// The versions that a node is about to install, as it tells the others: "ID 2.1.9-1.el9=pacemaker,pacemaker-libs …".
/// </summary>
public static class UpdateList
{
    /// <summary>The text is one argument of attrd_updater, and Linux limits each to 128 KiB.</summary>
    public const int LongestText = 120_000;

    public static string Text(PreparedUpdate prepared)
    {
        var versions = prepared.Changes.Where(change => change.To is not null)
            .GroupBy(change => change.To!, change => change.Name, StringComparer.Ordinal)
            .Select(names => $"{CibText.Escape(names.Key)}={CibText.List(names.Distinct())}");
        return string.Join(' ', versions.Prepend(prepared.Id));
    }

    /// <returns>Null if the text is not about that request.</returns>
    public static IReadOnlyList<(string Name, string Version)>? Parse(string text, string id)
    {
        var words = text.Split(' ');
        static IEnumerable<(string, string)> ParseWord(string word)
        {
            var version = word.Split('=')[0];
            return (CibText.Items(word, version) ?? []).Select(name => (name, Uri.UnescapeDataString(version)));
        }

        return words[0] == id ? [.. words.Skip(1).SelectMany(ParseWord)] : null;
    }
}
