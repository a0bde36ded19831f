namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // What a standby of this node would do

    public static readonly IssueKind DrainStranded = new(
        "drain.stranded",
        "while {node} is in standby, these resources cannot run on any other node: {resources}",
        "allow them on another node (see: pcs constraint location), or " + LetThemStop);

    /// <summary>drain.stranded or survivable.stranded, if the whole list for allow_stranded is known.</summary>
    public static Issue LettingStop(Issue stranded, IEnumerable<string> names) => stranded with
    {
        Remedy = "if they belong to their node, let them stop with it: pcs resource update kpatch "
            + $"allow_stranded={string.Join(',', names)}".AsWord()
            + ". Otherwise allow them on another node (see: pcs constraint location)",
    };

    public static readonly IssueKind DrainCapacity = new(
        "drain.capacity",
        "while {node} is in standby, no other node has enough capacity for {resources}",
        "see: pcs node utilization; pcs resource utilization. Or " + LetThemStop);

    public static readonly IssueKind DrainFailedElsewhere = new(
        "drain.failed-elsewhere",
        "{resource} has nowhere to go, because it has failed too often on {node}",
        "find the cause, then run: pcs resource cleanup {resource}");

    // crmsh writes this value into the CIB when a temporary standby ends. The attribute daemon only deletes what it has
    // written itself, so the remedy first has it write the value.
    public static readonly IssueKind DrainStandbyOff = new(
        "drain.standby-off",
        "{node} cannot be put in standby, because its temporary attribute \"standby\" is off",
        "delete the attribute with both commands, in this order: crm_attribute -N {node} -n standby -l reboot -v off; "
            + "crm_attribute -N {node} -n standby -l reboot -D")
    { ActionRequired = true };

    public static readonly IssueKind DrainForecastFence = new(
        "drain.forecast-fence",
        "putting {node} in standby would fence {nodes}",
        "see: crm_mon. Fix what failed there, then run: pcs resource cleanup");

    public static readonly IssueKind DrainForecastBusy = new(
        "drain.forecast-busy",
        "the cluster still has work to do before a node can be put in standby: {actions}",
        "wait until it is done; see: crm_simulate --live-check")
    { IsNormal = true, ShortensLists = true };

    public static readonly IssueKind DrainForecastUnknown = new(
        "drain.forecast-unknown",
        "it is unknown what a standby of this node would do: {reason}",
        "see: crm_simulate --live-check");

    public static readonly IssueKind DrainBlocked = new(
        "drain.blocked",
        "{resource} is blocked on {node} and cannot move",
        "see: crm_mon. Fix the resource, then run: pcs resource cleanup {resource}")
    { IsSettable = true };

    public static readonly IssueKind DrainOrphaned = new(
        "drain.orphaned",
        "{resource} is active on {node}, but is no longer configured",
        "stop it there, then run: pcs resource cleanup {resource}")
    { IsSettable = true };

    public static readonly IssueKind DrainUnmanaged = new(
        "drain.unmanaged",
        "{resource} is active on {node}, but unmanaged, so it cannot move",
        "pcs resource manage {resource}. For a fence device: crm_resource --resource {resource} --meta "
            + "--set-parameter is-managed --parameter-value true")
    { IsSettable = true };

    public static readonly IssueKind DrainInterleave = new(
        "drain.interleave",
        "when a node returns from standby, {clone} restarts on all other nodes, because it lacks interleave=true",
        "pcs resource meta {clone} interleave=true. If it is a bundle: pcs resource bundle update {clone} meta "
            + "interleave=true")
    { IsSettable = true, ActionRequired = true, EndsForAllNodes = true };

    public static readonly IssueKind DrainLeftoverConstraint = new(
        "drain.leftover-constraint",
        "the constraint {constraint} is left over from moving or banning {resource}",
        "crm_resource --clear --resource {resource}")
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind DrainFailcount = new(
        "drain.failcount",
        "{resource} has failed too often on {node} to move there",
        "find the cause, then run: pcs resource cleanup {resource}")
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind DrainUnknown = new(
        "drain.unknown", "it is unknown whether every resource can move away: {reason}", "see: crm_mon");

    // A node that is being drained

    public static readonly IssueKind DrainOffline = new(
        "drain.offline", "{node} is not online in the cluster", "start the cluster on it: pcs cluster start");

    public static readonly IssueKind DrainStandby = new(
        "drain.standby", "{node} is not in standby yet", "wait");

    public static readonly IssueKind DrainActive = new(
        "drain.active", "still active here: {resources}", "wait; crm_mon shows what is stopping")
    { ShortensLists = true };

    public static readonly IssueKind DrainClusterBusy = new(
        "drain.cluster-busy", "the cluster is still moving resources", "wait");

    public static readonly IssueKind DrainLockspace = new(
        "drain.lockspace",
        "the lockspace {lockspace} is still in use here",
        "wait. If nothing is stopping any more: {command}");
}
