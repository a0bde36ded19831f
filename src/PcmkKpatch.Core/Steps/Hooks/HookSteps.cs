using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// The phases that call your hook: before-drain, drained, before-return and after-return. A call ends with the worker,
/// and the next worker repeats it. A call that fails halts the rollout, but never keeps a node out of service.
/// </summary>
internal sealed class HookSteps(RunContext context) : PhaseSteps(context)
{
    // The gate is open. Null if the drain may begin.
    public static Outcome? BeginHook(Run run) => run is { Hook: null, Policy.Hook: { } program }
        ? GoTo(run with { Hook = new HookCalls(program) }, Phase.BeforeDrain)
        : null;

    // The hook may move services, so the run passes the gate again.
    public Outcome CallBeforeDrain(Run run) =>
        CallBeforeChange(run, () => Stops.FindInAnyPhase(run), () => GoTo(run, Phase.Gate));

    // Each call has drain_timeout for itself.
    public Outcome CallDrained(Run run) => CallBeforeChange(
        run,
        () => Stops.FindInAnyPhase(run) ?? Stops.FindBeforeChange(run, Stops.ReadWhileWaiting(run)),
        () => ContinueToChanges(run with { DrainSince = run.DrainSince + Elapsed(run) }));

    private Outcome CallBeforeChange(Run run, Func<Ending?> findEnd, Func<Outcome> next)
    {
        var end = findEnd();
        if (end is not null)
            return Fail(run, end);
        var answer = CallHook(run, mustEnd: () => (end = findEnd()) is not null);
        if (end is not null)
            return Fail(run, end.Verdict, $"{end.Reason}, so {Describe(run, "was ended")}");
        return answer.Failure is { } failure
            ? Fail(run, Verdict.HookFailed, Describe(run, $"has failed: {failure}"))
            : next() with { Message = Describe(run, "has succeeded") };
    }

    public Outcome CallBeforeReturn(Run run)
    {
        // After a crash, the hook may need the cluster.
        var view = Stops.ReadWhileWaiting(run);
        if (view.Local is not { Online: true, Pending: false } && Elapsed(run) <= run.Policy.DrainTimeout / 2)
            return Wait(run, IdlePoll, $"waiting until {run.Node} has joined the cluster");
        var needed = Stops.FindNeeded(run, view);
        bool IsNeeded() => (needed = Stops.FindNeeded(run, Stops.ReadWhileWaiting(run))) is { Count: > 0 };
        var answer = needed is { Count: > 0 } ? new HookAnswer(null) : CallOnWayBack(run, IsNeeded);
        var next = needed is { Count: > 0 }
            ? GoToNext(run) with { Message = Describe(run, $"gave way to {string.Join(", ", needed)}") }
            : EndCall(run, answer);
        // The call may have taken minutes, in which nobody has watched the kernel.
        var isWatched = run is { HasReachedKernel: true, HealthBaseline: not null } && !run.IsKernelUnsafe();
        return isWatched && Watch.CheckKernel(run) is { Problems.Count: > 0 } health
            ? FailUnhealthy(run, health, "before its return")
            : next;
    }

    public Outcome CallAfterReturn(Run run) =>
        EndCall(run with { Hook = run.Hook! with { IsOver = true } }, CallOnWayBack(run, mustEnd: () => false));

    // These calls are also owed after an abort. Only one that you type meanwhile ends them.
    private HookAnswer CallOnWayBack(Run run, Func<bool> mustEnd)
    {
        var (before, isAborted) = (Ports.Host.ReadLastAbort(), false);
        var answer = CallHook(run, () => (isAborted = Ports.Host.ReadLastAbort() != before) || mustEnd());
        return isAborted ? answer with { Failure = $"it was ended, because {Stops.DescribeAbort()}" } : answer;
    }

    // The node is on its way back, and continues in any case.
    public static Outcome EndCall(Run run, HookAnswer answer)
    {
        if (answer.Failure is not { } failure)
            return GoToNext(run) with { Message = Describe(run, "has succeeded") };
        var reason = Describe(run, $"has failed: {failure}");
        return GoToNext(run with
        {
            Hook = run.Hook! with { HasFailed = true },
            Verdict = run.Verdict.Halts() ? run.Verdict : Verdict.HookFailed,
            Reason = run.Verdict.IsSuccessOrRehearsed() ? $"{reason} ({run.Reason})" : $"{run.Reason}; {reason}",
        });
    }

    private HookAnswer CallHook(Run run, Func<bool>? mustEnd)
    {
        if (run.Hook!.Boots >= HookCalls.MostBoots)
            return new HookAnswer($"not called again, because {run.Node} has booted twice during calls");
        var left = run.Policy.DrainTimeout - Elapsed(run);
        // The last call is owed, however long the worker was away.
        if (left <= TimeSpan.Zero && run.Phase != Phase.AfterReturn)
            return new HookAnswer($"it did not end within {Seconds(run.Policy.DrainTimeout)}");
        var limit = run.Phase == Phase.AfterReturn ? run.Policy.DrainTimeout : left;
        return Ports.Host.RunHook(HookCall.Of(run, run.Phase), limit, mustEnd);
    }

    private static string Describe(Run run, string what) => $"the hook {HookCall.Of(run, run.Phase)} {what}";
}
