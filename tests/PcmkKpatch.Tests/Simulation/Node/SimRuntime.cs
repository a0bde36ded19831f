namespace PcmkKpatch.Tests.Simulation;

/// <summary>The files in /run through which the agent and the worker talk. They are gone after a boot.</summary>
internal sealed class SimRuntime
{
    private readonly Dictionary<string, string> _sent = [];

    public NoticeLog Sent => field ??= new(() => _sent, _ => { });

    /// <summary>Why the administrator must act, or null.</summary>
    public RequiredAction? Action { get; set; }

    public string? RequiredAction => Action?.ToString();

    /// <summary>The report that was published last. It is not published again.</summary>
    public (string Text, NodeReport Report)? SentReport { get; set; }

    public BanNote? BanNote { get; set; }

    /// <summary>When the last self-check was started. Null if another one is due at once.</summary>
    public TimeSpan? SelfCheckedAt { get; set; }

    /// <summary>An administrator started the agent with debug-start, and that is not over yet.</summary>
    public bool IsDebugStart { get; private set; }

    /// <summary>How often it was noted who starts the worker.</summary>
    public int Starts { get; private set; }

    public void NoteStart(bool isByHand) => (IsDebugStart, Starts) = (isByHand, Starts + 1);
}
