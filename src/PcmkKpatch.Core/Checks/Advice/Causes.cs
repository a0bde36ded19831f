using static PcmkKpatch.Core.Catalogue;

namespace PcmkKpatch.Core.Checks;

/// <summary>What must be true of two findings, so that one of them follows from the other.</summary>
public enum Link
{
    Always,

    /// <summary>Each node of the effect has the cause.</summary>
    SameNode,

    /// <summary>The cause names all that the effect names: its node and each resource.</summary>
    SameNames,

    /// <summary>Both have the same reason.</summary>
    SameReason,

    /// <summary>The effect is about the only node that is in service.</summary>
    LastNode,
}

/// <summary>
/// Which issue follows from which. <see cref="FindingList"/> shows only the cause. A run does not ask this, because it
/// stops at its first refusal.
/// </summary>
public static class Causes
{
    // A node does not say what it runs, or what it is doing.
    private static readonly IssueKind[] s_silence =
        [NodeWithoutAgent, RehearsalNoAgent, PlanUnknown, FleetUnknown, FleetProductUnknown, FleetSilent];

    private static readonly IssueKind[] s_nowhereToGo =
        [DrainStranded, DrainCapacity, SurvivableStranded, SurvivableCapacity, FencingDeviceFailed];

    private static readonly IssueKind[] s_missingNode = [ClusterMemberOffline, ClusterUnclean, ClusterPending];

    private static readonly IssueKind[] s_unknownWithoutCib =
    [
        AgentUnknown, PlanParametersUnknown, PlanFailed, ScheduleHoldUnknown, RehearsalUnknown, DrainUnknown,
        DrainForecastUnknown, SurvivableUnknown, FencingUnknown, DlmUnknown,
    ];

    // No issue may follow from itself, also not through others: then none of them would be shown.
    private static readonly (IssueKind[] Causes, Link Link, IssueKind[] Effects)[] s_rules =
    [
        // Something cannot be read.
        ([ClusterUnknown], Link.Always, [TokenUnknown, QuorumUnknown, CorosyncUnknown, .. s_unknownWithoutCib]),
        ([TokenUnknown], Link.Always, [TokenMissing, KernelUnknown, .. s_unknownWithoutCib]),
        ([DrainForecastUnknown], Link.SameReason, [SurvivableUnknown, FencingUnknown]),
        ([SurvivableUnknown], Link.SameReason, [QuorumUnknown]),

        // The agent is not started.
        (
            [AgentNone, AgentDisabled, AgentParameter, AgentNotCloned, AgentInGroup, AgentCloneMax, ClusterStopAll],
            Link.Always, s_silence),
        ([AgentParameter, AgentSeveral], Link.Always, [PlanParametersUnknown]),
        (
            [AgentOptIn, AgentKeptAway, AgentRemoved, ClusterNodeMaintenance, TokenHeld, TokenParked, .. s_missingNode],
            Link.SameNode, s_silence),
        ([NodeWithoutAgent, RehearsalNoAgent], Link.SameNode, s_silence[2..]),
        ([PlanUnknown], Link.SameNode, s_silence[3..]),
        ([FleetUnknown], Link.SameNode, [FleetProductUnknown]),

        // Nothing moves, so a fence device seems to have no other node.
        ([ClusterMaintenance, ClusterStopAll], Link.Always, [FencingDeviceFailed, DrainForecastBusy]),

        // A node is missing.
        ([ClusterQuorum], Link.Always, [ClusterQuorumMembership, SurvivableQuorum, DrainForecastBusy]),
        (s_missingNode, Link.Always, [SurvivableQuorum, DrainForecastBusy]),
        ([ClusterUnclean], Link.SameNode, [FencingPending]),
        ([FleetStandby, TokenParked, .. s_missingNode], Link.LastNode, s_nowhereToGo),
        ([FleetStandby], Link.SameNames, [NodeWithoutAgent]),

        // A rollout is under way, or has stopped.
        ([TokenHeld, TokenOverdue, TokenParked], Link.SameNode, [FleetAway, PlanActionRequired]),
        ([TokenHeld], Link.Always, [DrainForecastBusy]),
        ([TokenHeld, TokenOverdue, TokenParked, TokenHalted], Link.Always, [FleetPatchDrift]),
        ([PatchQuarantinedElsewhere], Link.SameNames, [PatchQuarantined]),

        // What cannot leave a drained node cannot leave one that has crashed.
        ([DrainStranded, DrainUnmanaged, DrainBlocked], Link.SameNames, [SurvivableStranded]),
        ([DrainCapacity], Link.SameNames, [SurvivableCapacity]),
        ([DrainFailedElsewhere], Link.SameNames, [DrainFailcount]),
        ([DrainFailedElsewhere], Link.SameNode, [SurvivableStranded]),

        // One setting fixes both.
        ([SurvivableQuorum], Link.Always, [QuorumEven, QuorumDeviceStopped]),
        ([RebootWaitForAll], Link.Always, [QuorumWaitForAll]),
        ([QuorumIgnored], Link.Always, [StorageNoQuorumPolicy]),
        ([KernelLivepatch], Link.SameNode, [KernelFtrace]),
    ];

    /// <summary>Each pair of a cause and its effect, by their ids.</summary>
    public static IEnumerable<(string Cause, Link Link, string Effect)> All =>
        from rule in s_rules
        from cause in rule.Causes
        from effect in rule.Effects
        select (cause.Id, rule.Link, effect.Id);

    /// <summary>These only quote another issue, with its id.</summary>
    public static bool IsQuote(string id) => id == PlanWaiting.Id || id == PlanActionRequired.Id;
}
