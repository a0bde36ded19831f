using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>Keeps services off the nodes that have a bad change, until they have arrived elsewhere.</summary>
internal sealed class SteeringSteps(RunContext context) : PhaseSteps(context)
{
    // Pacemaker does not know which nodes have the bad change, and may choose one of them for a service. So those are
    // closed to it, until the cluster has started it elsewhere. If that fails, the service is no worse off. If this
    // run cannot lift the bans, those nodes do: see BanWatch.
    public Outcome Steer(Run run)
    {
        _ = Fact.Try(() =>
        {
            Ports.Trials.KeepAway(Refuge.FindBans(run, Ports.Cluster.Read(asksDc: false), Ports));
            return true;
        });
        return Wait(run with { Steering = Steering.On }, DcSleep, "");
    }

    // Null if the services have not arrived yet, or are not steered. Nothing starts before a lost node is fenced.
    public Outcome? EndSteeringIfIdle(Run run, ClusterView view) =>
        run.Steering == Steering.On && view.IsDcIdle && !view.Nodes.Any(one => one.Unclean) ? EndSteering(run) : null;

    public Outcome EndSteering(Run run)
    {
        Ports.Trials.EndKeepAway();
        return Wait(run with { Steering = Steering.None }, DcSleep, "");
    }
}
