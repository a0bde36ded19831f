namespace PcmkKpatch.Core.Runs;

/// <summary>What a node does, in the words for you. Phases, verdicts and the ids of issues are for JSON.</summary>
public static class StateWords
{
    // No word of this program is longer. A node can publish anything.
    private const int LongestWord = 24;

    /// <summary>What a node does in that phase. Soak and pause are also the names of parameters.</summary>
    public static string InWords(this Phase phase) => phase switch
    {
        Phase.Acquire or Phase.Trial => "waiting",
        Phase.Gate or Phase.BeforeDrain => "checking",
        Phase.Standby or Phase.Drain or Phase.Drained => "draining",
        Phase.Leave or Phase.Update or Phase.Join => "updating",
        Phase.Reboot or Phase.Rejoin or Phase.Rollback => "rebooting",
        Phase.Install or Phase.Load or Phase.Verify or Phase.Reverse => "loading",
        Phase.BeforeReturn or Phase.Unstandby or Phase.Confirm or Phase.AfterReturn => "returning",
        Phase.Persist or Phase.Release => "finishing",
        _ => phase.Word(),
    };

    /// <summary>What the node does now. If it has only seen the trial of another one fail, it waits.</summary>
    public static string InOneWord(this NodeState state)
    {
        if (state.RunPhase is { } phase)
            return phase.InWords();
        return EnumText.Parse<Verdict>(state.Word) switch
        {
            null when state.ActionRequired => "needs you",
            null => PlainText.Clean(state.Word, LongestWord),
            { } verdict when verdict.IsSuccessOrRehearsed() => "done",
            { } verdict when verdict.Halts() && verdict != Verdict.TrialFailed => "failed",
            _ => "waiting",
        };
    }

    /// <summary>The same with its details: "waiting: no maintenance window is open".</summary>
    public static string InWords(this NodeState state) =>
        state.Text.Length > 0 ? $"{state.InOneWord()}: {state.Text}" : state.InOneWord();
}
