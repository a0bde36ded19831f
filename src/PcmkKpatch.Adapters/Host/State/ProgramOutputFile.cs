namespace PcmkKpatch.Host;

/// <summary>The file of the <see cref="ProgramOutputs"/>. If it is not written, only this process remembers.</summary>
internal static class ProgramOutputFile
{
    private static readonly Lock s_changing = new();
    private static Dictionary<string, string>? s_notWritten;

    /// <summary>Only the worker writes the file, because "plan" and "check" change nothing.</summary>
    public static bool IsWritten { get; set; }

    private static ProgramOutputs Outputs => new(Read, Write);

    /// <inheritdoc cref="ProgramOutputs.Keep"/>
    public static string? Keep(string call, string? failure, string line)
    {
        lock (s_changing)
            return Outputs.Keep(call, failure, line, DateTimeOffset.UtcNow);
    }

    /// <summary>What the programs have printed on this node that these texts name.</summary>
    public static IEnumerable<string> Explain(params IEnumerable<string?> texts) =>
        Outputs.Explain(string.Join('\n', texts), ReadLast);

    /// <summary>The same, and for the reason of the last run that has ended here.</summary>
    public static IEnumerable<string> ExplainWithLastRun(params IEnumerable<string?> texts) =>
        Read().Count == 0 ? [] : Explain([.. texts, ReadLast()?.Reason]);

    /// <inheritdoc cref="ProgramOutputs.AddTo"/>
    public static Notice AddTo(Notice notice) => Outputs.AddTo(notice, ReadLast);

    private static Run? ReadLast() => Fact.Try(() => JournalFile.OfThisNode.ReadLast()!).OrNull();

    private static Dictionary<string, string> Read() => new(s_notWritten ?? Files.ReadPairs(Paths.Output));

    private static void Write(Dictionary<string, string> lines) =>
        s_notWritten = IsWritten && Attempt.Run(() => Files.WritePairs(Paths.Output, lines)) is null ? null : lines;
}
