using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// The services leave a node that has failed in service (law 10). It is parked first. As soon as other nodes can run
/// all its services, it goes through the phases standby and drain, and is parked again.
/// </summary>
internal sealed class EvacuationSteps(RunContext context) : PhaseSteps(context)
{
    // Each try asks the scheduler.
    private static readonly TimeSpan s_evacuationRetry = TimeSpan.FromSeconds(30);

    private DrainSteps DrainSteps => new(Context);

    private SteeringSteps SteeringSteps => new(Context);

    // The run of another node has found that this one has failed in its trial. Null if it has not, or if the node has
    // lost the change since.
    public Outcome? ParkAfterTrial(Run run, Token? token)
    {
        if (token?.HasFailedInTrial(run.Node) != true)
            return null;
        var last = Ports.Journal.ReadLast() is { HasReachedKernel: true } changed ? changed : null;
        var kernel = Ports.Kernel.Read();
        var isGone = last switch
        {
            null or { Update: not null } => false,
            { Work.Kernel: { } release } => kernel.Release != release,
            _ => !kernel.HasInForce(last.Patch!),
        };
        if (isGone)
            return null;
        // Like that of any run, the journal gets its size before the token is taken.
        run = run with { ResourceBaseline = Baseline.Of(Ports.Cluster.Read(asksDc: false)) };
        Ports.Journal.Write(run);
        return ParkInService(run.WithTokenTaken(Now).With(last?.Work ?? Work.None) with
        {
            Rehearsal = null,
            Patch = last?.Patch,
            PatchBaseline = last?.PatchBaseline,
            Verdict = Verdict.Unhealthy,
            Reason = token.Reason,
        });
    }

    // A reboot is the way out, so it must bring back neither the patch nor the kernel. Packages stay anyway.
    public Outcome ParkInService(Run run)
    {
        if (run.Patch is { } patch && Ports.Kernel.Read().HasInForce(patch))
            Probation.Start(run);
        run = StepsOf(run.Work).Aggregate(run, (before, steps) => steps.PrepareParking(before));
        return LeaveParked(run with { Evacuation = Evacuation.Due, IsStandbyPending = false });
    }

    // Null if the node stays as it is for now.
    public Outcome? BeginEvacuation(Run run, ClusterView view)
    {
        if (run.Steering != Steering.None)
            return SteeringSteps.EndSteering(run);
        if (run.Evacuation is Evacuation.None or Evacuation.Begun)
            return null;
        var hasTried = run.WhyServicesStay.Length > 0;
        // A service may need this node.
        if (hasTried && Ports.Cluster.ReadStandby().IsOurs && StaleReplica.Find(run, view, Ports.Forecast) is null)
            Ports.Cluster.ClearStandby();
        if (run.Evacuation == Evacuation.Failed)
            return WatchForChange(run, view);
        // A failure-timeout looks like a cleanup, and comes again and again. So each failed drain doubles the delay.
        var isDelayed = run.FailedEvacuations > 1 && Elapsed(run) < run.Policy.RetryAfter(run.FailedEvacuations - 1);
        if (isDelayed || (hasTried && run.TimeWaited(Now) < s_evacuationRetry))
            return null;
        var found = Fact.Try(() => (View: Ports.Cluster.Read(), HasToken: HasToken(run)));
        if (!found.IsKnown(out var now, out _) || !now.HasToken)
            return null;
        var isEarly = Elapsed(run) < IdleTimeout;
        if (isEarly && (!now.View.IsDcIdle || FleetChecks.CheckOthersAreInService(now.View).Any()))
            return Wait(run, Poll, $"parked: {run.Reason}");
        var checks = new Preflight(Ports, run.Policy, run.Node, Now) { Cluster = now.View, Work = Work.Of(run.Patch) };
        if (checks.FindWhyNoEvacuation() is { } issue)
            return PostponeEvacuation(run, issue.ToString());
        run = DrainSteps.WithBaselines(run with { Evacuation = Evacuation.Begun }, now.View);
        return GoTo(run with { WhyServicesStay = "", Steering = Steering.Due }, Phase.Standby);
    }

    // Unless you have ended the standby, the node is parked with its services again. It keeps its verdict.
    public Outcome EndEvacuation(Run run, Verdict verdict, string reason)
    {
        if (verdict == Verdict.TakenAway && HasToken(run))
            return ReturnToService(run with { Reason = $"{run.Reason}; then {reason}" });
        run = run with { WhyServicesStay = reason };
        if (verdict != Verdict.DrainFailed)
            return new Outcome.Jump(run with { Evacuation = Evacuation.Due }, Phase.Parked, IsWaiting: true);
        run = run with { FailedEvacuations = run.FailedEvacuations + 1 };
        // If nothing has failed elsewhere or was too slow, a service had no place, as after a ban. The scheduler knows
        // when it has one again. A failure on this node is only another reason to leave it.
        bool HasNothingFailed() => Ports.Cluster.Read(asksDc: false).Failures.Except(run.FailureBaseline!)
            .All(failure => failure.Node == run.Node);
        return !IsOverdue(run) && Fact.IsTrue(HasNothingFailed)
            ? new Outcome.Jump(run with { Evacuation = Evacuation.Due }, Phase.Parked, IsWaiting: true)
            : GoTo(run with { Evacuation = Evacuation.Failed }, Phase.Parked);
    }

    // The same cluster would fail again, and each try interrupts the services. So wait until a member has left, joined
    // or been fenced, or until a failure is cleaned up.
    private Outcome? WatchForChange(Run run, ClusterView view)
    {
        static List<(string, string)> ListPlaces(IEnumerable<FailCount> failures) =>
            [.. failures.Select(failure => (failure.Resource, failure.Node))];
        bool HasChanged(NodeView node) =>
            node.IsLost == run.NodeBaseline.Contains(node.Name) || node.LastFenced > Now.Wall - Elapsed(run);
        var (before, now) = (ListPlaces(run.FailureBaseline!), ListPlaces(view.Failures));
        var others = view.Nodes.Where(node => node.IsMember && node.Name != run.Node);
        if (before.Except(now).Any() || others.Any(HasChanged))
            return PostponeEvacuation(run, run.WhyServicesStay);
        return now.Except(before).Any() ? AtOnce(run with { FailureBaseline = view.Failures }) : null;
    }

    private Outcome PostponeEvacuation(Run run, string why) =>
        AtOnce(run with { Evacuation = Evacuation.Due, WhyServicesStay = why, WaitingSince = Now.Uptime });
}
