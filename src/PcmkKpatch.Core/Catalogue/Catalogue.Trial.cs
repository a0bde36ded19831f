namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    public static readonly IssueKind TrialProbation = new(
        "trial.probation",
        "{node} stays unchanged and in service until {time}, while the services are tried on {nodes}",
        "wait. The parameter probation says how long")
    { IsNormal = true, EndsForAllNodes = true };

    public static readonly IssueKind ServiceFailing = new(
        "service.failing",
        "{resource} has failed on {node} at {time}, so a trial could not tell whether a change harms it",
        "fix it, then run: pcs resource cleanup {resource}. Without a further failure, the rollout continues at {end}")
    { IsSettable = true, ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind ReplicaStale = new(
        "replica.stale",
        "{resource} has lost its primary, and {node} stays in standby, because its copy may lack acknowledged writes",
        "bring the primary back. Then {node} returns by itself. Or accept the loss of those writes: "
            + "pcs node unstandby {node}")
    { IsSettable = true, ActionRequired = true };
}
