namespace PcmkKpatch.Core.Steps;

/// <summary>What several phases, and their table, ask about a run.</summary>
internal static class RunStates
{
    public static bool IsSuccess(this Run run) => run.Verdict.IsSuccess() && !run.IsReleaseRetry;

    public static bool IsKernelUnsafe(this Run run) => run.Rehearsal is null
        && run.Phase is Phase.Rejoin or Phase.Reverse or Phase.Verify or Phase.Soak or Phase.BeforeReturn
        && run.Verdict is Verdict.Unhealthy or Verdict.ReversalStalled;

    public static TokenUse UseOfToken(this Run run) => run.Rehearsal is null ? TokenUse.Run : TokenUse.Rehearsal;

    public static bool NeedsStandby(this Run run) => !run.FoundInStandby && run.Drain != DrainMode.None;

    public static Run WithTokenTaken(this Run run, Moment now) =>
        run with { TokenTaken = now.Wall, TokenSince = now.Uptime };
}
