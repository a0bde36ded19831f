namespace PcmkKpatch.Commands;

/// <summary>
/// The background of issues and commands, from explanations.txt. It is not in the catalogue, because the agent does not
/// need it. A line without indent has ids or commands, and the indented paragraphs below it belong to each of them.
/// </summary>
internal static class Explanations
{
    private static readonly ILookup<string, string> s_paragraphs = Read().ToLookup(one => one.Name, one => one.Text);

    public static IEnumerable<string> Names => s_paragraphs.Select(paragraphs => paragraphs.Key);

    /// <summary>The paragraphs about an issue or a command. Empty if its own words say all.</summary>
    public static IReadOnlyList<string> Find(string name) => [.. s_paragraphs[name]];

    private static IEnumerable<(string Name, string Text)> Read()
    {
        using var reader = new StreamReader(typeof(Explanations).Assembly.GetManifestResourceStream("explanations")!);
        string[] names = [];
        foreach (var block in reader.ReadToEnd().Split("\n\n"))
        {
            var lines = block.Split('\n', StringSplitOptions.RemoveEmptyEntries).ToLookup(line => line[0] == ' ');
            names = lines[false].Any() ? [.. lines[false].SelectMany(line => line.Split(' '))] : names;
            foreach (var name in names)
                yield return (name, string.Join(' ', lines[true].Select(line => line.Trim())));
        }
    }
}
