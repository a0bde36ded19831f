using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>What a node does before it leaves the cluster, whatever it leaves for.</summary>
internal sealed class Departure(RunContext context) : PhaseSteps(context)
{
    // What has changed since the run took the token. Null if nothing has, or if the node stays in the cluster.
    public string? FindWhyNotLeave(Run run, KernelView kernel)
    {
        if (!run.Work.LeavesCluster)
            return null;
        if (AskChanges(run.Work, steps => steps.FindWhyNotDue(run, kernel)) is { } why)
            return why;
        return Ports.Cluster.ReadStandby().IsAdministrators
            ? $"an administrator put {run.Node} in standby, so it is not rebooted"
            : null;
    }

    // The token tells the other nodes that this one reboots, and has not crashed. If the node was parked because it did
    // not reboot, and you have rebooted it since, the token becomes "held" again. Returns false after an attempt to
    // change the token: read it again.
    public bool SetRebootToken(Run run, bool isRebooting)
    {
        var token = Ports.Tokens.Read();
        if (token?.IsHeldBy(run.Node, run.Id) != true
            || (token.State == TokenState.Held && token.IsReboot == isRebooting))
            return true;
        var whileAway = run.Phase is Phase.Leave or Phase.Parked ? TokenUse.Update : TokenUse.Reboot;
        var use = isRebooting ? whileAway : TokenUse.Run;
        // Nothing is loaded before the reboot.
        var build = isRebooting ? "" : run.Work.Patch?.BuildId ?? "";
        var absence = isRebooting ? FindLongestAbsence(run, use) : null;
        _ = Ports.Tokens.Swap(token, Token.Held(run.Node, run.Id, run.Boot, Now.Wall, use, build, absence));
        return false;
    }

    public TimeSpan? FindLongestAbsence(Run run, TokenUse use) =>
        Absence.FindLongest(Ports.Trials.ReadHistories(), run.Node, use == TokenUse.Update ? run.Work : null)
        ?? (Ports.Host.ReadClusterStart([], mayBeOld: true).Delay is { Ticks: > 0 } delay
            ? Policy.UsualAbsence + delay
            : null);

    public static Outcome BeginRepair(Run run)
    {
        var update = run.Update! with { IsAway = true, MustPark = false, Repairs = run.Update.Repairs + 1 };
        return GoTo(run.With(update) with { Verdict = Verdict.Undecided, Reason = "" }, Phase.Update);
    }

    public static Outcome WaitForStop(Run run) => Wait(run, Poll, $"stopping the cluster on {run.Node}");
}
