namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    /// <summary>Our hook for the agent pgsql.</summary>
    internal const string PgsqlHook = "/usr/share/pcmk-kpatch/hooks/pgsql";

    private const string SeeHana = "See /usr/share/pcmk-kpatch/docs/your-cluster.md";

    /// <summary>The cause of drain.stranded and survivable.stranded if no replica can become the primary.</summary>
    public static Issue BecauseReplicaIsBehind(Issue stranded, string resource, string replicas) => stranded with
    {
        Why = $"{stranded.Why}. The replica of {resource} is behind, and cannot be promoted on {replicas}",
        Values = [.. stranded.Values, ("replicas", replicas)],
        Remedy = "wait until the replica has caught up, or repair the replication; see: crm_mon -1A. The run is then "
            + "tried again",
    };

    // Law 10

    public static readonly IssueKind ReplicaNeeded = new(
        "replica.needed",
        "while {node} is drained, {resource} cannot commit: it needs {needed} of its replicas, and {left} would remain",
        "add a replica, or let the database commit with fewer. To accept that clients wait while each node is drained, "
            + "add replica.needed=warn to gates, and keep what is set there: pcs resource update kpatch gates={gates}")
    { IsSettable = true, ActionRequired = true };

    /// <summary>replica.unknown, if the tool does not say which replicas the primary waits for.</summary>
    public static Issue WhetherReplicaIsNeeded(string node, string resource, string reason) =>
        ReplicaUnknown.With(node, resource, reason) with
        {
            Why = $"it is unknown whether {resource} can commit while {node} is drained: {reason}",
        };

    // Law 16

    public static readonly IssueKind ReplicaBehind = new(
        "replica.behind",
        "a drain of {node} would lose data of {resource}, because {reason}",
        "{node} continues by itself when a replica has caught up. If none does, run there: {command}")
    { ActionRequired = true };

    public static readonly IssueKind ReplicaStarting = new(
        "replica.starting",
        "{node} waits for the replica of {resource} on {replica}, which has just started",
        "wait until it has caught up")
    { IsNormal = true };

    public static readonly IssueKind ReplicaUnknown = new(
        "replica.unknown",
        "{node} runs the primary of {resource}, and it is unknown whether a replica has its data: {reason}",
        "let a program of yours say that by its exit code (see \"Databases\" in "
            + "/usr/share/pcmk-kpatch/docs/your-cluster.md): "
            + "pcs resource update kpatch gate_command=/usr/local/sbin/replicas-gate")
    { ActionRequired = true };

    /// <summary>replica.unknown, if DRBD does not answer.</summary>
    public static Issue WhetherPeerHasData(string node, string reason) => ReplicaUnknown.With(node, "", reason) with
    {
        Why = $"it is unknown whether a peer has the data of the DRBD devices on {node}: {reason}",
    };

    /// <summary>replica.unknown, if the tool is in a package of its own.</summary>
    public static Issue WithoutTool(Issue unknown, string package) => unknown with
    {
        Remedy = $"install the tool on every node: dnf install {package.AsWord()}. Or {unknown.Remedy}",
    };

    public static readonly IssueKind ReplicaUnchecked = new(
        "replica.unchecked",
        "the replicas of {resource} are not checked: a node is drained even if no other one has its data",
        "let a program of yours check that (see \"Databases\" in /usr/share/pcmk-kpatch/docs/your-cluster.md): "
            + "pcs resource update kpatch gate_command=/usr/local/sbin/replicas-gate")
    { IsSettable = true, Level = GateLevel.Warn };

    public static readonly IssueKind PgsqlLockFile = new(
        "pgsql.lock-file",
        "{node} runs the primary of {resource}, which would not start again after a drain, because of its lock file",
        $"let our hook remove that file if it is safe: pcs resource update kpatch hook={PgsqlHook}")
    { IsSettable = true, ActionRequired = true };

    /// <summary>The command of pgsql.lock-file would replace your own hook.</summary>
    public static Issue BesideYourHook(Issue lockFile, string hook) => lockFile with
    {
        Remedy = $"add this line to {hook}: {PgsqlHook} \"$@\" || exit. Or instead of yours, {lockFile.Remedy}",
    };

    // SAP HANA with system replication

    public static readonly IssueKind HanaScaleOut = new(
        "hana.scale-out",
        "{node} is part of the SAP HANA scale-out system {resource}: a standby stops the database of its whole site, "
            + "which on the primary site means an outage or a takeover. The agent also does not recognise our standby",
        "patch without a drain: pcs resource update kpatch drain=none rollback=. Or accept the risk: add "
            + "hana.scale-out=warn to gates, and keep what is set there: pcs resource update kpatch gates={gates}. "
            + SeeHana)
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind HanaNoRegister = new(
        "hana.no-register",
        "{node} {role} of SAP HANA ({resource}), and {setting}: after a takeover, the old primary does not return as "
            + "the secondary",
        "make the takeover yourself, and register the old primary. Then {node} is patched. Or let the cluster register "
            + "it: pcs resource update {resource} AUTOMATED_REGISTER=true. " + SeeHana)
    { IsSettable = true, ActionRequired = true };

    public static readonly IssueKind HanaTakeover = new(
        "hana.takeover",
        "{node} {role} of SAP HANA ({resource}): its standby causes a takeover, and all clients lose their connections",
        "to choose the time, make the takeover yourself. A run waits for that if gates has hana.takeover=refuse. "
            + SeeHana)
    { IsSettable = true, Level = GateLevel.Warn, ActionRequired = true };
}
