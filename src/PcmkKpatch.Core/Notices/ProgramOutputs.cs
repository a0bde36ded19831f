namespace PcmkKpatch.Core.Notices;

/// <summary>
/// The only way out for a <see cref="PrintedText"/> (law 17). It is kept where only root on this node can read it, and
/// a reason gets a reference instead. Root's terminal puts the text back.
/// </summary>
/// <param name="file">
/// Where the lines are, as NODE:PATH. Null if they end with this process. Then each has a reference of its own.
/// </param>
/// <param name="read">Reads the lines, oldest first. Does not throw.</param>
/// <param name="write">Stores them. Does not throw.</param>
public sealed class ProgramOutputs(string? file, Func<IReadOnlyList<string>> read, Action<IReadOnlyList<string>> write)
{
    private const string Printed = " printed: ";
    private const int LongestText = 480;
    private const int MostOfOneProgram = 5;
    private const int MostLines = 200;

    /// <summary>Keeps the text, and returns its reference.</summary>
    /// <param name="program">A short name. The reference has it, so it must be ours.</param>
    /// <param name="printed">What it has printed about its failure.</param>
    /// <param name="now">The time.</param>
    /// <returns>
    /// Null if it has printed nothing. A reference to the file does not change with the text. Otherwise a program that
    /// prints the time would change an attribute with each call.
    /// </returns>
    public string? Keep(string program, PrintedText printed, DateTimeOffset now)
    {
        if (printed.IsEmpty)
            return null;
        var words = printed.Content.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        var text = PlainText.Clean(Addresses.KeepHosts(string.Join(' ', words)), LongestText);
        var (outputs, name) = (Read(), PlainText.Clean(program, LongestText));
        var same = outputs.FindAll(output => output.Program == name);
        var known = file is null ? same.Find(output => output.Text == text) : same.LastOrDefault();
        if (known?.Text == text)
            return ReferenceOf(known, outputs);
        if (file is not null && same.Count >= MostOfOneProgram)
            outputs.Remove(same[0]);
        outputs.Add(new(CibText.Of(now), name, text));
        var kept = file is null ? outputs : outputs.TakeLast(MostLines);
        write([.. kept.Select(output => $"{output.Time} {output}")]);
        return ReferenceOf(outputs[^1], outputs);
    }

    /// <summary>The message with the newest text in the place of each reference. Only for root's terminal.</summary>
    public string Show(string message) => Find(message).Aggregate(
        message, (shown, found) => shown.Replace(found.Reference, found.Output.Text, StringComparison.Ordinal));

    /// <summary>The same texts, each in a sentence of its own.</summary>
    public IEnumerable<string> Explain(string message) => Find(message).Select(found => found.Output.ToString());

    private IEnumerable<(string Reference, Output Output)> Find(string message)
    {
        var outputs = Read();
        return outputs.Select(output => (Reference: ReferenceOf(output, outputs), Output: output)).Reverse()
            .DistinctBy(found => found.Reference)
            .Where(found => message.Contains(found.Reference, StringComparison.Ordinal));
    }

    private string ReferenceOf(Output output, List<Output> all) => file is null
        ? $"[message {all.IndexOf(output) + 1} of {output.Program}, only shown in the text for root]"
        : $"see {output.Program} in {file}";

    private List<Output> Read() => [.. read().Select(Parse).OfType<Output>()];

    private static Output? Parse(string line) =>
        line.Split(' ', 2) is [var time, var rest] && rest.Split(Printed, 2) is [var program, var text]
            ? new(time, program, text)
            : null;

    private sealed record Output(string Time, string Program, string Text)
    {
        public override string ToString() => $"{Program}{Printed}{Text}";
    }
}
