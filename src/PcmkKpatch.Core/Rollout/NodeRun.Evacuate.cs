namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// The services leave a node that has failed in service (law 10). It is parked first. As soon as other nodes can run
/// all its services, it goes through the phases standby and drain, and is parked again.
/// </summary>
public sealed partial class NodeRun
{
    // Each try asks the scheduler.
    private static readonly TimeSpan s_evacuationRetry = TimeSpan.FromSeconds(30);

    // The run of another node has found that this one has failed in its trial. Null if it has not, or if the node has
    // lost the change since.
    private StepResult? ParkAfterTrial(Run run, Token? token)
    {
        if (!Blame.HasFailedInTrial(token, run.Node))
            return null;
        var last = ports.Journal.ReadLast() is { HasReachedKernel: true } changed ? changed : null;
        var kernel = ports.Kernel.Read();
        var isGone = last switch
        {
            null or { Update: not null } => false,
            { Work.Kernel: { } release } => kernel.Release != release,
            _ => !kernel.HasInForce(last.Patch!),
        };
        if (isGone)
            return null;
        // Like that of any run, the journal gets its size before the token is taken.
        run = run with { ResourceBaseline = Baseline.Of(ports.Cluster.Read(asksDc: false)) };
        ports.Journal.Write(run);
        return ParkInService(WithTokenTaken(run).With(last?.Work ?? Work.None) with
        {
            Rehearsal = null,
            Patch = last?.Patch,
            PatchBaseline = last?.PatchBaseline,
            Verdict = Verdict.Unhealthy,
            Reason = token!.Reason,
        });
    }

    // A reboot is the way out, so it must bring back neither the patch nor the kernel. Packages stay anyway.
    private StepResult ParkInService(Run run)
    {
        if (run.Patch is { } patch && ports.Kernel.Read().HasInForce(patch))
            Probation.Start(run);
        if (run.Work.Find<BootKernel>() is { DefaultKernel: DefaultKernel.New } planned && planned.To != planned.From
            && ports.BootLoader.SetDefault(planned.From) is null)
            run = run.With(planned with { DefaultKernel = DefaultKernel.Old });
        return KeepOutOfService(run with { Evacuation = Evacuation.Due, IsStandbyPending = false }, Phase.Parked);
    }

    // Null if the node stays as it is for now.
    private StepResult? BeginEvacuation(Run run, ClusterView view)
    {
        if (run.Steering != Steering.None)
            return EndSteering(run);
        if (run.Evacuation is Evacuation.None or Evacuation.Begun)
            return null;
        var hasTried = run.WhyServicesStay.Length > 0;
        // A service may need this node.
        if (hasTried && ports.Cluster.ReadStandby().IsOurs)
            ports.Cluster.ClearStandby();
        if (run.Evacuation == Evacuation.Failed)
            return WatchForChange(run, view);
        // A failure-timeout looks like a cleanup, and comes again and again. So each failed drain doubles the delay.
        var isDelayed = run.FailedEvacuations > 1 && Elapsed(run) < run.Policy.RetryAfter(run.FailedEvacuations - 1);
        if (isDelayed || (hasTried && run.TimeWaited(Now) < s_evacuationRetry))
            return null;
        var found = Fact.Try(() => (View: ports.Cluster.Read(), HasToken: HasToken(run)));
        if (!found.IsKnown(out var now, out _) || !now.HasToken)
            return null;
        var isEarly = Elapsed(run) < s_idleTimeout;
        if (isEarly && (!now.View.IsDcIdle || FleetChecks.CheckOthersAreInService(now.View).Any()))
            return StepResult.Wait(run, s_poll, $"parked: {run.Reason}");
        var checks = new Preflight(ports, run.Policy, run.Node, Now) { Cluster = now.View, Work = Work.Of(run.Patch) };
        if (checks.FindWhyNoEvacuation() is { } issue)
            return PostponeEvacuation(run, issue.ToString());
        run = WithBaselines(run with { Evacuation = Evacuation.Begun }, now.View);
        return GoTo(run with { WhyServicesStay = "", Steering = Steering.Due }, Phase.Standby);
    }

    // Unless you have ended the standby, the node is parked with its services again. It keeps its verdict.
    private StepResult EndEvacuation(Run run, Verdict verdict, string reason)
    {
        if (verdict == Verdict.TakenAway && HasToken(run))
            return ReturnToService(run with { Reason = $"{run.Reason}; then {reason}" });
        run = run with { IsStandbyPending = false, WhyServicesStay = reason };
        if (verdict != Verdict.DrainFailed)
            return PostponeEvacuation(GoTo(run, Phase.Parked).Run!, reason);
        run = run with { Evacuation = Evacuation.Failed, FailedEvacuations = run.FailedEvacuations + 1 };
        return GoTo(run, Phase.Parked);
    }

    // The same cluster would fail again, and each try interrupts the services. So wait until a member has left, joined
    // or been fenced, or until a failure is cleaned up.
    private StepResult? WatchForChange(Run run, ClusterView view)
    {
        static List<(string, string)> ListPlaces(IEnumerable<FailCount> failures) =>
            [.. failures.Select(failure => (failure.Resource, failure.Node))];
        bool HasChanged(NodeView node) =>
            node.IsLost == run.NodeBaseline.Contains(node.Name) || node.LastFenced > Now.Wall - Elapsed(run);
        var (before, now) = (ListPlaces(run.FailureBaseline!), ListPlaces(view.Failures));
        var others = view.Nodes.Where(node => node.IsMember && node.Name != run.Node);
        if (before.Except(now).Any() || others.Any(HasChanged))
            return PostponeEvacuation(run, run.WhyServicesStay);
        return now.Except(before).Any() ? StepResult.AtOnce(run with { FailureBaseline = view.Failures }) : null;
    }

    private StepResult PostponeEvacuation(Run run, string why) =>
        StepResult.AtOnce(run with { Evacuation = Evacuation.Due, WhyServicesStay = why, WaitingSince = Now.Uptime });

    // Pacemaker does not know which nodes have the bad change, and may choose one of them for a service. So those are
    // closed to it, until the cluster has started it elsewhere. If that fails, the service is no worse off.
    private StepResult Steer(Run run)
    {
        _ = Fact.Try(() =>
        {
            var (resources, nodes) = Refuge.FindDetours(run, ports.Cluster.Read(asksDc: false), ports.Trials);
            ports.Trials.KeepAway(resources, nodes);
            return true;
        });
        return StepResult.Wait(run with { Steering = Steering.On }, s_dcSleep, "");
    }

    // Null if the services have not arrived yet, or are not steered. Nothing starts before a lost node is fenced.
    private StepResult? EndSteeringIfIdle(Run run, ClusterView view) =>
        run.Steering == Steering.On && view.IsDcIdle && !view.Nodes.Any(one => one.Unclean) ? EndSteering(run) : null;

    private StepResult EndSteering(Run run)
    {
        ports.Trials.EndKeepAway();
        return StepResult.Wait(run with { Steering = Steering.None }, s_dcSleep, "");
    }
}
