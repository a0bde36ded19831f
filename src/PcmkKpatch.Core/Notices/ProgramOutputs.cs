namespace PcmkKpatch.Core.Notices;

/// <summary>
/// What your programs have printed last. It may be a secret, so it stays on the node (law 17): a reason only names the
/// program and says how it has ended. Root sees the output beside that reason, and so does your notify program.
/// </summary>
/// <param name="read">Reads the line of each call. Does not throw.</param>
/// <param name="write">Stores them. Does not throw.</param>
public sealed class ProgramOutputs(Func<Dictionary<string, string>> read, Action<Dictionary<string, string>> write)
{
    private const int LongestLine = 400;

    /// <summary>Keeps the output, and returns what other nodes may know: only the failure.</summary>
    /// <param name="call">The program, and its argument if it has one.</param>
    /// <param name="failure">Why it has failed, in our own words. Null if it has not.</param>
    /// <param name="line">What it has printed last; may be empty.</param>
    /// <param name="now">The time.</param>
    public string? Keep(string call, string? failure, string line, DateTimeOffset now)
    {
        var kept = read();
        kept[CibText.Escape(call)] = $"{CibText.Of(now)} {PlainText.Clean(line, LongestLine)}";
        write(kept);
        return failure;
    }

    /// <summary>A sentence for each program that the text names, and that has printed something.</summary>
    /// <param name="text">What you are told.</param>
    /// <param name="last">The last run that has ended here. What is older belongs to another failure.</param>
    public IEnumerable<string> Explain(string text, Func<Run?> last)
    {
        foreach (var (key, value) in read())
        {
            var call = Uri.UnescapeDataString(key);
            if (!text.Contains(call, StringComparison.Ordinal) || value.Split(' ', 2) is not [var time, [_, ..] line])
                continue;
            // The stored time has no parts of a second.
            if (!(CibText.Moment(time)?.AddSeconds(1) <= last()?.Started))
                yield return $"{call} printed: {line}";
        }
    }

    /// <summary>The notice for your notify program. Not for the journal, which may be sent to other machines.</summary>
    public Notice AddTo(Notice notice, Func<Run?> last) =>
        notice with { Why = notice.Why + string.Concat(Explain(notice.Why, last).Select(line => $" [{line}]")) };
}
