namespace PcmkKpatch.Core.Cluster;

/// <summary>The whole cluster at one moment, as this node sees it.</summary>
public sealed record ClusterView
{
    /// <summary>The node on which this view was read.</summary>
    public required string LocalNode { get; init; }

    /// <summary>The node of the designated controller; null if there is none, so that nothing is scheduled.</summary>
    public required string? Dc { get; init; }

    /// <summary>
    /// Quorum according to the CIB. Only the DC writes it, so it is out of date just after a partition.
    /// </summary>
    public required bool QuorumByCib { get; init; }

    /// <summary>Quorum according to corosync on this node.</summary>
    public required bool QuorumByMembership { get; init; }

    /// <summary>The cluster property maintenance-mode.</summary>
    public required bool Maintenance { get; init; }

    /// <summary>The cluster property stop-all-resources.</summary>
    public required bool StopAllResources { get; init; }

    /// <summary>
    /// Fencing is enabled, so a node that is offline and not unclean is down. False if crm_mon does not say.
    /// </summary>
    public bool FencingEnabled { get; init; }

    /// <summary>The DC has nothing left to do (S_IDLE).</summary>
    public required bool IsDcIdle { get; init; }

    /// <summary>Every configured node.</summary>
    public required IReadOnlyList<NodeView> Nodes { get; init; }

    /// <summary>Every resource instance.</summary>
    public required IReadOnlyList<ResourceView> Resources { get; init; }

    /// <summary>The failures that the cluster counts. A <see cref="Ban"/> is none.</summary>
    public IReadOnlyList<FailCount> Failures { get; init; } = [];

    /// <summary>This node; null if the cluster does not know it.</summary>
    public NodeView? Local => Node(LocalNode);

    /// <summary>The attributes of a node are missing, see <see cref="HasLostAttributesOf"/>.</summary>
    public bool HasLostAttributes => Nodes.Any(HasLostAttributesOf);

    /// <summary>
    /// The node runs our agent, but its attributes are missing in the CIB, and with them the promotion scores of its
    /// resources. The DC deletes them when the node's controller dies. The attribute daemons do not notice that.
    /// </summary>
    public bool HasLostAttributesOf(NodeView node) => node.HasJoined
        && node[AttributeNames.Kernel].Length == 0
        && Resources.Any(r => r is { IsOurs: true, Role: "Started" } && r.Nodes.Contains(node.Name));

    public NodeView? Node(string name) => Nodes.FirstOrDefault(node => node.Name == name);

    /// <summary>It is that node, or a container or virtual machine that is stopped with it.</summary>
    public bool LeavesWith(string name, string node) => name == node || (Node(name)?.GuestOf is { } guest
        && Resources.Any(resource => resource.Id == guest && resource.Nodes.Contains(node)));

    public IEnumerable<NodeView> FindOthersInService() =>
        Nodes.Where(node => node.IsInService && node.Name != LocalNode);

    /// <summary>The names of the nodes on which our agent is started.</summary>
    public IReadOnlySet<string> FindNodesWithAgent() =>
        Resources.Where(r => r is { IsOurs: true, Active: true }).SelectMany(r => r.Nodes).ToHashSet();

    /// <summary>The ids of the resources that are active on that node, each once.</summary>
    /// <param name="node">The node.</param>
    /// <param name="counts">Selects the resources; null for all.</param>
    public IReadOnlyList<string> ActiveOn(string node, Func<ResourceView, bool>? counts = null)
    {
        var active = Resources.Where(r => r.Active && r.Nodes.Contains(node) && counts?.Invoke(r) != false);
        return [.. active.Select(r => r.Id).Distinct().Order(StringComparer.Ordinal)];
    }
}

/// <summary>One node as crm_mon reports it.</summary>
public sealed record NodeView
{
    public required string Name { get; init; }

    /// <summary>True if corosync runs there; false for remote and guest nodes.</summary>
    public required bool IsMember { get; init; }

    /// <summary>The resource (a bundle or a virtual machine) that runs this guest node; null for other nodes.</summary>
    public string? GuestOf { get; init; }

    /// <summary>
    /// Why the rollout never patches this node; null for members. The reasons are in docs/dev/decisions.md.
    /// </summary>
    public string? WhyNotPatched => this switch
    {
        { IsMember: true } => null,
        { GuestOf: { } resource } => $"it is a guest of {resource}: a container uses its host's kernel, "
            + "and a virtual machine must be patched by hand",
        _ => "it is a remote node and must be patched by hand",
    };

    public required bool Online { get; init; }

    /// <summary>In standby, permanently or until the next reboot.</summary>
    public required bool Standby { get; init; }

    /// <summary>
    /// The cluster moves resources away because of the node's health. False if crm_mon does not say (before 2.1.3).
    /// </summary>
    public bool Unhealthy { get; init; }

    public required bool Maintenance { get; init; }

    /// <summary>
    /// The node is joining the cluster, or only corosync runs there. crm_mon shows it as online and in standby.
    /// </summary>
    public required bool Pending { get; init; }

    /// <summary>
    /// The cluster is being stopped there. Until its last resource has stopped, the node is online, and the DC is busy.
    /// </summary>
    public bool ShuttingDown { get; init; }

    /// <summary>The node must be fenced before the cluster knows its state.</summary>
    public required bool Unclean { get; init; }

    /// <summary>When the node was last fenced. Null if the cluster remembers no fence, or does not say.</summary>
    public DateTimeOffset? LastFenced { get; init; }

    /// <summary>The feature set of the node's Pacemaker. Null if crm_mon does not say (before 2.1).</summary>
    public string? FeatureSet { get; init; }

    public IReadOnlyDictionary<string, string> Attributes { get; init; } = new Dictionary<string, string>();

    /// <summary>What the node is doing, as it published it. Empty if it published nothing.</summary>
    public string State => this[AttributeNames.State];

    /// <summary>A member whose Pacemaker is online and not still joining.</summary>
    public bool HasJoined => this is { IsMember: true, Online: true, Pending: false };

    /// <summary>
    /// A member that the cluster cannot use now: it left or is leaving, was fenced, must still be fenced, or has not
    /// joined yet.
    /// </summary>
    public bool IsLost => IsMember && (!Online || Unclean || Pending || ShuttingDown);

    /// <summary>A member on which the cluster may start resources.</summary>
    public bool IsInService => this is { IsMember: true, Online: true, Standby: false, Maintenance: false };

    /// <summary>The value of a node attribute. Empty if the node does not have it.</summary>
    public string this[string attribute] => Attributes.GetValueOrDefault(attribute, "");

    /// <summary>Another program means this node by that name. One of the two may lack the domain.</summary>
    public bool IsNamed(string name) => $"{Name}.".StartsWith($"{name}.", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith($"{Name}.", StringComparison.OrdinalIgnoreCase);

    /// <summary>What the node published, or null. An offline node's old attributes do not count.</summary>
    public string? Published(string attribute) =>
        Online && !string.IsNullOrWhiteSpace(this[attribute]) ? this[attribute] : null;
}

/// <summary>One instance of a resource as crm_mon reports it.</summary>
public sealed record ResourceView
{
    /// <summary>The resource's id without a clone's instance number.</summary>
    public required string Id { get; init; }

    /// <summary>
    /// Started, Stopped, Promoted, Unpromoted, Starting, Stopping … (Master and Slave are read as the new names).
    /// </summary>
    public required string Role { get; init; }

    /// <summary>Active on any node.</summary>
    public required bool Active { get; init; }

    public required bool Managed { get; init; }

    /// <summary>An operation failed and was not cleaned up.</summary>
    public required bool Failed { get; init; }

    /// <summary>How many failures of the resource the cluster counts, on all nodes.</summary>
    public int FailCount { get; init; }

    /// <summary>The cluster can no longer act on the resource.</summary>
    public required bool Blocked { get; init; }

    /// <summary>The resource is active but no longer configured.</summary>
    public bool Orphaned { get; init; }

    /// <summary>The administrator stopped it (target-role=Stopped).</summary>
    public required bool Disabled { get; init; }

    /// <summary>The administrator wants no primary (target-role=Unpromoted).</summary>
    public bool IsKeptUnpromoted { get; init; }

    /// <summary>
    /// The agent, such as stonith:fence_ipmilan or ocf:heartbeat:IPaddr2 (Pacemaker 2.0 writes ocf::). Empty if crm_mon
    /// does not say.
    /// </summary>
    public string Agent { get; init; } = "";

    /// <summary>The bundle to which this resource belongs; null if it belongs to none.</summary>
    public string? Bundle { get; init; }

    /// <summary>The group to which this resource belongs; null if it belongs to none.</summary>
    public string? Group { get; init; }

    /// <summary>The id of the clone to which this resource belongs; null if it belongs to none.</summary>
    public string? CloneId { get; init; }

    /// <summary>It is an instance of a clone.</summary>
    public bool IsClone { get; init; }

    /// <summary>The id with its instance number, if the clone is globally unique; otherwise null.</summary>
    public string? UniqueInstance { get; init; }

    /// <summary>The nodes on which the instance is active.</summary>
    public required IReadOnlyList<string> Nodes { get; init; }

    public bool Promoted => Active && Role == "Promoted";

    /// <summary>The cluster monitors the promoted instances. A monitor without a role skips them.</summary>
    public bool HasPromotedMonitor { get; init; }

    /// <summary>The shortest interval at which the cluster monitors this instance; null if it does not.</summary>
    public TimeSpan? MonitorInterval { get; init; }

    /// <summary>It is the agent of this program.</summary>
    public bool IsOurs => Agent.Replace("::", ":", StringComparison.Ordinal) == "ocf:pcmk:kpatch";

    public bool IsFenceDevice => Agent.StartsWith("stonith:", StringComparison.Ordinal);
}

/// <summary>The two standby attributes of this node in the CIB.</summary>
/// <param name="Transient">The value until the next reboot, or null. It overrides the permanent one.</param>
/// <param name="Permanent">The permanent value, or null.</param>
public sealed record Standby(string? Transient, string? Permanent)
{
    /// <summary>
    /// The value that this program writes. Pacemaker reads it as true. Administrators and their tools write "on" or
    /// "true", so the value tells who set the standby.
    /// </summary>
    public const string OurValue = "y";

    /// <summary>This program set the standby.</summary>
    public bool IsOurs => Permanent == OurValue;

    /// <summary>An administrator set the standby.</summary>
    public bool IsAdministrators => IsOn && !(Transient is null && IsOurs);

    public bool IsOn => CibBoolean.IsTrue(Transient ?? Permanent);

    /// <summary>The transient value keeps every permanent standby from taking effect.</summary>
    public bool IsPrevented => Transient is not null && !IsOn;
}

/// <summary>A score in the CIB, as Pacemaker reads it (char2score).</summary>
public static class CibScore
{
    public const int Infinity = 1_000_000;

    /// <summary>Null if it is no score.</summary>
    public static int? Read(string? value) => value?.ToUpperInvariant() switch
    {
        "INFINITY" or "+INFINITY" => Infinity,
        "-INFINITY" => -Infinity,
        _ => long.TryParse(value, out var score) ? (int)Math.Clamp(score, -Infinity, Infinity) : null,
    };
}

/// <summary>A boolean in the CIB, as Pacemaker reads it (crm_str_to_boolean).</summary>
public static class CibBoolean
{
    public static bool IsTrue(string? value) => value?.ToUpperInvariant() is "TRUE" or "ON" or "YES" or "Y" or "1";

    public static bool IsFalse(string? value) => value?.ToUpperInvariant() is "FALSE" or "OFF" or "NO" or "N" or "0";
}
