using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>
/// Runs the administrator's notify program. It runs in a systemd unit of its own that ends by itself, so it can neither
/// delay nor fail a run.
/// </summary>
internal static class Notifier
{
    // It may become the subject of a mail or a line in a chat.
    private const int LongestValue = 1000;

    /// <summary>Starts the program if there is one. Does not throw.</summary>
    /// <returns>Null if it was started, or if there is none.</returns>
    public static NotifyFailure? Send(IHost host, Notice notice) =>
        ReadProgram(host, notice.Run) is { } program ? Start(program, notice) : null;

    /// <summary>The same with a given program. If it waits for its end, an exit code other than 0 fails.</summary>
    public static NotifyFailure? Start(string program, Notice notice, bool waits = false)
    {
        if ((RootOnly.Problem(program) ?? AdminProgram.FindProblemInScript(program, isForShell: true)) is { } problem)
            return new NotifyFailure($"{program} not run: {problem}", MayPass: false);
        try
        {
            SystemdRun.StartNotifier(program, EnvironmentFor(notice), waits);
            return null;
        }
        catch (ToolFailedException e)
        {
            return new NotifyFailure($"{program} {(waits ? "has failed" : "not run")}: {e.Reason}", MayPass: true);
        }
    }

    /// <summary>
    /// Announces a lasting problem once, in the journal and with the given program. Tries again at the next call if
    /// systemd did not start the program.
    /// </summary>
    /// <returns>Null if it was started, or if there is none.</returns>
    public static NotifyFailure? Announce(Notice notice, string? program)
    {
        if (SentNotices.Log.WasSent(notice))
            return null;
        _ = JournalEntries.Write($"{notice.Node}: {notice.Why}; see pcmk-kpatch status", notice.Event.Level, notice);
        var failure = program is null ? null : Start(program, notice);
        // If the program is missing, each monitor would write the journal entry again until you fix that.
        if (failure is not { MayPass: true } || Syscall.access(program!, AccessModes.X_OK) != 0)
            SentNotices.Log.Add(notice);
        return failure;
    }

    // In standby the agent is stopped. Its last parameters are in /run, so they are there even if the journal is lost.
    // After a reboot, only the run has them.
    private static string? ReadProgram(IHost host, Run? run)
    {
        try
        {
            var policy = host.ReadPolicy() ?? ThisHost.ReadParameters(Paths.LastParameters)
                ?? (run ?? JournalFile.OfThisNode.Read().Run)?.Policy;
            return policy?.Notify;
        }
        catch (ToolFailedException)
        {
            return run?.Policy.Notify;
        }
    }

    private static Dictionary<string, string> EnvironmentFor(Notice notice)
    {
        var now = DateTimeOffset.UtcNow.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'");
        return notice.Fields().Append((Name: "WHEN", Value: now)).ToDictionary(
            field => Notice.Prefix + field.Name,
            field => PlainText.Clean(field.Value, LongestValue),
            StringComparer.Ordinal);
    }
}

/// <summary>The file of the <see cref="NoticeLog"/>. If it cannot be written, only this process remembers.</summary>
internal static class SentNotices
{
    private static Dictionary<string, string>? s_notWritten;

    public static NoticeLog Log => new(Read, Write);

    private static Dictionary<string, string> Read() => s_notWritten ?? Files.ReadPairs(Paths.Announced);

    private static void Write(Dictionary<string, string> sent)
    {
        try
        {
            Files.WritePairs(Paths.Announced, sent);
            s_notWritten = null;
        }
        catch (ToolFailedException)
        {
            s_notWritten = sent;
        }
    }
}
