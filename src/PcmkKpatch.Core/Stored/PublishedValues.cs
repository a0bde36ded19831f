namespace PcmkKpatch.Core.Stored;

/// <summary>kpatch-findings has the format of 0.3.0: the sentence of an issue, but not its values.</summary>
public static class PublishedValues
{
    /// <summary>Empty if the sentence is not that of this version, or was cut. A list is one value.</summary>
    public static IReadOnlyList<(string Name, string Value)> Read(IssueKind kind, string why)
    {
        var parts = kind.Why.Split('{', '}');
        List<(string Name, string Value)> values = [];
        if (!why.StartsWith(parts[0], StringComparison.Ordinal))
            return [];
        var rest = why[parts[0].Length..];
        for (var i = 1; i < parts.Length; i += 2)
        {
            var words = parts[i + 1];
            var end = i + 2 == parts.Length
                ? rest.Length - words.Length
                : rest.IndexOf(words, StringComparison.Ordinal);
            if (end < 0 || !rest.AsSpan(end).StartsWith(words, StringComparison.Ordinal))
                return [];
            values.Add((parts[i], rest[..end]));
            rest = rest[(end + words.Length)..];
        }

        return [.. values.DistinctBy(value => value.Name)];
    }
}
