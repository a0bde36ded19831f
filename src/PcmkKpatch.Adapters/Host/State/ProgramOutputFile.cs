namespace PcmkKpatch.Host;

/// <summary>The <see cref="ProgramOutputs"/> of this node, and those of this process.</summary>
internal static class ProgramOutputFile
{
    private static readonly Lock s_changing = new();
    private static IReadOnlyList<string> s_ofProcess = [];

    /// <summary>
    /// This process prints into a log, or publishes its reasons. So it writes the file, and shows nothing. A command
    /// that you type writes nothing, because "plan" and "check" change nothing.
    /// </summary>
    public static bool IsUnattended { get; set; }

    private static ProgramOutputs OfNode => new($"{Environment.MachineName}:{Paths.Output}", Read, Write);

    private static ProgramOutputs OfProcess => new(file: null, () => s_ofProcess, lines => s_ofProcess = lines);

    /// <summary>What a reason may say instead of the text: where root finds it. Null if there is no text.</summary>
    public static string? Keep(this PrintedText printed, string program)
    {
        lock (s_changing)
            return (IsUnattended ? OfNode : OfProcess).Keep(program, printed, DateTimeOffset.UtcNow);
    }

    /// <summary>The same for a failure that has no other words.</summary>
    public static string KeepError(this PrintedText printed, string program) =>
        printed.Keep(program) ?? "no error message";

    /// <summary>The same behind our own words.</summary>
    public static string KeepAfter(this PrintedText printed, string failure, string program) =>
        printed.Keep(program) is { } reference ? $"{failure}: {reference}" : failure;

    /// <inheritdoc cref="ProgramOutputs.Show"/>
    public static string Show(string message) => IsUnattended ? message : OfProcess.Show(OfNode.Show(message));

    /// <summary>The same in any process, because root has called it by hand.</summary>
    public static string ShowByHand(string message) => OfNode.Show(message);

    /// <summary>What the programs have printed on this node that these messages refer to.</summary>
    public static IEnumerable<string> Explain(params IEnumerable<string?> messages)
    {
        var all = string.Join('\n', messages);
        return IsUnattended ? [] : OfNode.Explain(all).Concat(OfProcess.Explain(all));
    }

    /// <summary>The same, and for the reason of the last run that has ended here.</summary>
    public static IEnumerable<string> ExplainWithLastRun(params IEnumerable<string?> messages) =>
        Explain([.. messages, Read().Length == 0 ? null : Fact.Try(JournalFile.OfThisNode.ReadLast).OrNull()?.Reason]);

    private static string[] Read() =>
        File.Exists(Paths.Output) ? Fact.Try(() => Files.ReadSmall(Paths.Output)).OrNull()?.Split('\n') ?? [] : [];

    private static void Write(IReadOnlyList<string> lines) =>
        _ = Attempt.Run(() => Files.Write(Paths.Output, string.Concat(lines.Select(line => $"{line}\n"))));
}
