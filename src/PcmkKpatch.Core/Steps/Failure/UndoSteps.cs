using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// How an undo begins after an update has failed: on the parked node, or in a halted rollout. Everything else about it
/// is as in any update.
/// </summary>
internal sealed class UndoSteps(RunContext context) : PhaseSteps(context)
{
    // Each try has dnf test the transaction.
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(30);

    private DrainWatch DrainWatch => new(Context);

    // Only the halt that you have seen ends. Null if there is none, or if it stays.
    public Outcome? EndHalt(Run run, Token? token)
    {
        if (token is not { State: TokenState.Halted } || Ports.Updates.Read() is not { } request
            || !request.Answers(token) || request.At > Now.Wall)
            return null;
        new Halts(Ports.Halts).Resume(token);
        _ = Ports.Tokens.Swap(token, Token.Free);
        return Wait(run, ReadBack, "the undo ends the halt");
    }

    // The node must not return to service with its update. So its run begins again with the undo as its work, keeps its
    // token and its standby, and leaves the cluster. No service moves, so it needs no gate and no window. Null if the
    // node stays parked for now.
    public Outcome? TakeOver(Run parked, Token token)
    {
        if (token.Use != TokenUse.Update || !parked.Work.IsPredictable || parked.Steering != Steering.None
            || Fact.Try(() => FindUndo(parked)).OrNull() is not { } work
            || Ports.Cluster.Read() is not { IsDcIdle: true } view)
            return null;
        var (run, kernel) = (BeginAgain(parked, work), Ports.Kernel.Read());
        // The test may take minutes.
        var issue = DrainWatch.CheckBeforeChange(run, kernel, view)
            ?? StepsOf(work).Select(steps => steps.Rehearse(work, kernel, run.Node)).OfType<Issue>().FirstOrDefault()
            ?? DrainWatch.CheckBeforeChange(run, kernel, Ports.Cluster.Read());
        if (issue is null)
            return Stops.FindInAnyPhase(run) is null ? LeaveCluster(parked, run) : null;
        var why = $"parked: {NodeState.NoUndo}: {issue}";
        return WaitForYou(parked, s_retry, new RequiredAction(why, issue.Command ?? issue.Remedy, issue.Id));
    }

    // The agent is stopped here, so no other step gets this node ready.
    private Work? FindUndo(Run parked)
    {
        if (Ports.Updates.Read() is not { IsUndo: true } request)
            return null;
        new UpdatePreparation(Ports, Clock).Step(parked.Policy);
        if (Ports.Memory.ReadKept().Find(request.Id) is not null)
            return null;
        var task = request.At > Now.Wall ? null : DueWork.ReadUpdate(request, Ports.Kernel.Read(), Ports);
        // This node is drained, so it must not wait for a repository. It still has the patch of its former kernel.
        var offline = parked.Policy with { Patch = Parameters.WithoutDnf(parked.Policy.Patch) };
        return task is { Unusable: null } ? WithPatch(task.Work, offline) : null;
    }

    // It still returns what it has drained, and makes the calls of the hook that it owes.
    private Run BeginAgain(Run parked, Work work) => new Run
    {
        Id = parked.Id,
        Node = parked.Node,
        Boot = parked.Boot,
        Policy = parked.Policy,
        Started = Now.Wall,
        StartedBy = parked.StartedBy,
        Phase = parked.Phase,
        PhaseSince = parked.PhaseSince,
        Hook = parked.Hook,
        DrainSince = Now.Uptime,
        MoveTimes = parked.MoveTimes,
        NodeBaseline = parked.NodeBaseline,
        AttributeBaseline = parked.AttributeBaseline,
        ResourceBaseline = parked.ResourceBaseline,
        FailureBaseline = parked.FailureBaseline,
        StorageBaseline = parked.StorageBaseline,
    }.With(work).WithTokenTaken(Now);

    // If the worker is killed before this is journalled, the node is parked again, and repeats all of it.
    private Outcome? LeaveCluster(Run parked, Run run)
    {
        OwnReport.AnnounceChange(Ports, run, parked);
        // If this run halts the rollout after all, that is a new failure.
        if (Ports.Updates.Read() is not { } request || request.Id != run.Update!.Id
            || !Ports.Updates.Swap(request, request with { Failure = null }))
            return null;
        new Halts(Ports.Halts).Resume(token: null);
        if (run.Work.Patch is { Package: null } patch)
            _ = Ports.Copies.Keep(patch);
        run = run with { HealthBaseline = Ports.Health.ReadBaseline() };
        Ports.Journal.Keep(parked with { Id = $"{parked.Id}-parked", Ended = Now.Wall });
        _ = new Departure(Context).SetRebootToken(run, isRebooting: true);
        if (Ports.Tokens.Read() is not { IsReboot: true } token || !token.IsHeldBy(run.Node, run.Id))
            return null;
        Ports.Cluster.BumpCibVersion();
        return GoTo(run.With(run.Update! with { IsAway = true }), Phase.Update) with
        {
            Message = $"the run begins again: {run.Work.Describe()}",
        };
    }
}
