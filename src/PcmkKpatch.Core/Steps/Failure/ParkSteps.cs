using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>The phase of a node that has failed, and waits for you: parked.</summary>
internal sealed class ParkSteps(RunContext context) : PhaseSteps(context)
{
    private EvacuationSteps EvacuationSteps => new(Context);

    private MembershipSteps MembershipSteps => new(Context);

    // The node is not safe. It stays out of service, with the token, until you abort the run or reboot the node.
    public Outcome Park(Run run)
    {
        // If the node never rebooted, its new kernel is not the cause, and stays the default.
        var returned = run.Verdict == Verdict.RebootFailed ? run with { Verdict = Verdict.Aborted } : run;
        if (Ports.Host.IsAbortRequested())
            return ReturnToService(returned);
        var view = Stops.ReadWhileWaiting(run);
        if (Stops.FindEndOfStandby(run, view) is { } end)
            return ReturnToService(returned with { Reason = $"{run.Reason}; then {end.Reason}" });
        if (MembershipSteps.RepairParked(run) is { } repair)
            return repair;
        var reason = run.Reason
            + (run.WhyServicesStay.Length > 0 ? $"; its services stay there, because {run.WhyServicesStay}" : "");
        var parked = KeepTokenParked(run, reason);
        if (EvacuationSteps.BeginEvacuation(run, view) is { } step)
            return step;
        // An abort would not return the node.
        if (view.Local is { Standby: true } && !StaleReplica.MayBePromotedElsewhere(view, run.Node)
            && StaleReplica.Find(run, view, Ports.Forecast) is { } stale)
            return WaitForYou(run, IdlePoll, RequiredAction.Of(stale, "parked: "));
        run = NoteServicesThatNeedThisNode(run, view);
        if (run.NeededFor.Length > 0)
        {
            var whatHelps = $"run on {run.Node}: pcmk-kpatch abort. Only {run.Node} can run {run.NeededFor}; "
                + $"it is parked because {reason}";
            // Other nodes and crm_mon only show the beginning of this text, so it begins with the outage.
            return WaitForYou(
                run, IdlePoll, new($"parked: {NodeState.Outage}", whatHelps, Catalogue.ClusterOutage.Id));
        }

        var requested = run.Work.IsPredictable ? UpdateKind.All : UpdateKind.Hook;
        var whatToDo = Step.Join(Adviser.ListStepsForParked(parked, requested));
        reason += ReplicaChecks.DescribeAbsence(run.Node, view, run.ResourceBaseline);
        return new UndoSteps(Context).TakeOver(run, parked)
            ?? WaitForYou(run, IdlePoll, new RequiredAction($"parked: {reason}", whatToDo));
    }

    // If this is unknown now, the last answer counts. So the node is always reported as parked, and not once more with
    // another text.
    private Run NoteServicesThatNeedThisNode(Run run, ClusterView view) =>
        Fact.Try(() => Stops.FindNeeded(run, view)).OrNull() is { } needed
            ? run with { NeededFor = string.Join(", ", needed) }
            : run;

    // The node is not safe, even if the token was freed by hand. So write again that it is parked, and no other node
    // begins. If another node has the token, or has halted the rollout for its own failure, leave that alone.
    private Token KeepTokenParked(Run run, string reason)
    {
        var token = Ports.Tokens.Read();
        // The advice depends on whether new packages may be the cause.
        var isUpdated = run is { Update: not null, Work.IsUndo: false, Verdict: not Verdict.RebootFailed };
        var use = isUpdated ? TokenUse.Update : run.UseOfToken();
        var build = run.Patch?.BuildId ?? token?.Build ?? "";
        var parked = Token.Parked(run.Node, run.Id, run.Boot, Now.Wall, reason, use, build) with
        {
            Failure = run.OwnFailure(),
        };
        var isWritten = token is { State: TokenState.Parked }
            && (token.Run, token.Reason, token.Failure) == (run.Id, parked.Reason, parked.Failure);
        var isOurs = token is null or { State: TokenState.Free } || token.IsHeldOn(run.Node)
            || token.HasFailedInTrial(run.Node);
        // The administrator will probably reboot this node next.
        if (isOurs && !isWritten && Ports.Tokens.Swap(token, parked))
            Ports.Cluster.BumpCibVersion();
        return parked;
    }
}
