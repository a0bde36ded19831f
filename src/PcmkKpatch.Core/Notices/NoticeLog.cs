namespace PcmkKpatch.Core.Notices;

/// <summary>
/// Remembers which lasting problems were announced, and why. So each is announced only once, however often a run is
/// tried again, the worker restarts or the agent checks.
/// </summary>
/// <param name="read">Reads the reason of each problem. Does not throw.</param>
/// <param name="write">Stores them. Does not throw.</param>
public sealed class NoticeLog(Func<Dictionary<string, string>> read, Action<Dictionary<string, string>> write)
{
    /// <summary>This problem was announced, for the same reason.</summary>
    public bool WasSent(Notice notice) =>
        notice.Event.Lasts && read().GetValueOrDefault(notice.RememberedAs) == ReasonOf(notice);

    /// <summary>Notes that this was announced.</summary>
    public void Add(Notice notice)
    {
        if (!notice.Event.Lasts)
            return;
        var sent = read();
        sent[notice.RememberedAs] = ReasonOf(notice);
        write(sent);
    }

    /// <summary>These problems are over. If they come back, they are announced again.</summary>
    public void Reset(params IEnumerable<Event> events)
    {
        var sent = read();
        var over = events.Select(which => which.Name).Where(sent.ContainsKey).ToList();
        if (over.Count == 0)
            return;
        over.ForEach(name => sent.Remove(name));
        write(sent);
    }

    // A blocked worker may fail in another way each time it tries again.
    private static string ReasonOf(Notice notice) =>
        notice.Event == Event.WorkerBlocked ? "any" : notice.Problem.ReplaceLineEndings(" ");
}
