namespace PcmkKpatch.Core.Cluster;

/// <summary>The transient node attributes that a node publishes. "crm_mon -A" shows them.</summary>
public static class AttributeNames
{
    /// <summary>What the node is doing, for example "drain" or "waiting schedule.window: …".</summary>
    public const string State = "kpatch-state";

    /// <summary>
    /// How the node's run is progressing, in words. A private attribute, which only attrd_updater shows.
    /// </summary>
    public const string Progress = "kpatch-progress";

    /// <summary>What the node has, is getting and is doing, as facts for the other nodes. Private, too.</summary>
    public const string Report = "kpatch-report";

    /// <summary>What the node found when it last checked itself. Private, too.</summary>
    public const string Findings = "kpatch-findings";

    /// <summary>The finding that the node lacks a patch, if it does. Private, too.</summary>
    public const string Lacks = "kpatch-lacks";

    /// <summary>The last run that the node knows to have halted the rollout, and its node. Private, too.</summary>
    public const string Halt = "kpatch-halt";

    /// <summary>In a trial under load: the question of the waiting node, or the answer to it. Private, too.</summary>
    public const string Trial = "kpatch-trial";

    /// <summary>Before an update: the versions that the node is about to install. Private, too.</summary>
    public const string Update = "kpatch-update";

    /// <summary>The same in full and compressed, with the old versions and what is skipped. Private, too.</summary>
    public const string UpdateRecord = "kpatch-update-record";

    /// <summary>The digests of the approved file, and of the one that is old enough. Private, too.</summary>
    public const string Approved = "kpatch-approved";

    /// <summary>All packages of the node, compressed. Private, too.</summary>
    public const string Inventory = "kpatch-inventory";

    /// <summary>The versions of the last finished update, compressed. One node is enough. Private, too.</summary>
    public const string Baseline = "kpatch-baseline";

    /// <summary>Whether the node is behind those, and whether it keeps crashing. Private, too.</summary>
    public const string Standing = "kpatch-standing";

    /// <summary>The running kernel.</summary>
    public const string Kernel = "kpatch-kernel";

    /// <summary>The kernel that the node starts at its next boot.</summary>
    public const string NextKernel = "kpatch-next-kernel";

    /// <summary>The live patches in force, or "none".</summary>
    public const string Patch = "kpatch-patch";

    /// <summary>The versions of Pacemaker and corosync when the agent was started.</summary>
    public const string Version = "kpatch-version";

    /// <summary>
    /// A digest of the installed packages, and the versions of those that matter to a cluster.
    /// </summary>
    public const string Packages = "kpatch-packages";

    /// <summary>Whether the reboot into a newer kernel can wait, and what is known about it.</summary>
    public const string Reboot = "kpatch-reboot";

    /// <summary>How many security advisories the node has not installed, by their severity.</summary>
    public const string Security = "kpatch-security";

    /// <summary>Since when the node has had this kernel, these patches, versions and packages.</summary>
    public const string Since = "kpatch-since";

    /// <summary>The version of pcmk-kpatch.</summary>
    public const string Product = "kpatch-product";

    /// <summary>How the requested rehearsal ended on this node. If none is requested, the last one.</summary>
    public const string Rehearsal = "kpatch-rehearsed";

    /// <summary>
    /// These are out of date if the agent is stopped and the node is not in a run. The others stay valid.
    /// </summary>
    public static IReadOnlyList<string> OfAgent { get; } =
        [State, Kernel, NextKernel, Patch, Version, Packages, Reboot, Security, Since, Product];
}
