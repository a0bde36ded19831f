namespace PcmkKpatch.Core.Checks;

/// <summary>
/// What we know about one resource agent. This class itself stands for an agent that we do not know. If no other source
/// is named, it is the agent in the folder heartbeat of github.com/ClusterLabs/resource-agents.
/// </summary>
public class AgentProfile
{
    private static readonly AgentProfile s_unknown = new();

    private static readonly Dictionary<string, AgentProfile> s_byName = new AgentProfile[]
    {
        new NoDataProfile(), new PgsqlProfile(), new PafProfile(), new DrbdProfile(), new MysqlProfile(),
        new MariadbProfile(), new GaleraProfile(), new RedisProfile(), new Db2Profile(), new SqlServerProfile(),
        new HanaProfile(), new SapInstanceProfile(),
    }.SelectMany(profile => profile.Names, (profile, name) => (name, profile)).ToDictionary(StringComparer.Ordinal);

    private protected AgentProfile()
    {
    }

    /// <summary>A promoted instance has data that its replicas need.</summary>
    public virtual bool HoldsData => true;

    /// <summary>The agent lets the cluster promote a replica that has missed writes.</summary>
    public virtual bool PromotesStaleCopy => false;

    /// <summary>False if "crm_resource --force-check" proves nothing, so only the cluster's monitor counts.</summary>
    public virtual bool CanBeMonitoredByHand => true;

    /// <summary>A replica that was stopped keeps its promotion score, until the next monitor of the primary.</summary>
    public virtual bool KeepsOldScore => false;

    internal bool IsKnown => Names.Length > 0;

    /// <summary>Knows how far the replicas are now. Null if there is none.</summary>
    internal virtual ReplicaTool? Tool => null;

    /// <summary>Shows the replication to you.</summary>
    internal virtual string Command => "crm_mon -1A";

    /// <summary>Each is a provider and a type.</summary>
    private protected virtual string[] Names => [];

    // Pacemaker 2.0 writes two colons before the provider.
    public static AgentProfile Of(ResourceView resource) =>
        s_byName.GetValueOrDefault(string.Join(':', resource.Agent.Split(':').TakeLast(2)), s_unknown);

    /// <summary>A new primary only gets its score after the old one has stopped, however well it replicates.</summary>
    public virtual bool ElectsLate(ResourceView primary, ClusterView view) => false;

    /// <summary>
    /// Why the old primary cannot return at once, without your help, as a replica of a changed node. Null if it can.
    /// </summary>
    public virtual string? FindWhyNoReturn(
        ResourceView primary, bool isUpdate, Policy policy, IImpactForecast forecast) => null;

    /// <summary>This failure is what the agent does by design when another resource moves.</summary>
    /// <param name="failed">The resource that has failed.</param>
    /// <param name="node">Where it has failed.</param>
    /// <param name="operation">monitor, start …</param>
    /// <param name="at">When it has failed.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="replicas">Has the parameters and the times of the starts.</param>
    public virtual bool IsCausedByMove(
        ResourceView failed, string node, string operation, DateTimeOffset at, ClusterView view, IReplicas replicas) =>
        false;

    /// <summary>What the agent publishes in the CIB. That is as old as its last monitor.</summary>
    internal virtual ReplicaState Read(Replica replica) => ReplicaState.Unknown;

    /// <summary>The node has no promoted instance, but the primary needs the one that it has.</summary>
    /// <param name="node">The node.</param>
    /// <param name="instances">All active instances.</param>
    /// <param name="others">Those on other nodes.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="replicas">Has the parameters.</param>
    internal virtual bool IsPartOfPrimary(
        string node, List<ResourceView> instances, List<Replica> others, ClusterView view, IReplicas replicas) => false;

    private protected static ReplicaState CaughtUpIf(bool hasData) =>
        hasData ? ReplicaState.CaughtUp : ReplicaState.Behind;

    private sealed class NoDataProfile : AgentProfile
    {
        public override bool HoldsData => false;

        private protected override string[] Names =>
        [
            "pacemaker:Stateful", "heartbeat:Stateful", "heartbeat:conntrackd", "heartbeat:mpathpersist",
            "heartbeat:portblock", "heartbeat:sg_persist",
        ];
    }
}

/// <summary>What an agent publishes about one replica.</summary>
public enum ReplicaState
{
    /// <summary>Nothing that says whether it has the data.</summary>
    Unknown,

    CaughtUp,

    Behind,
}

/// <summary>An active instance of a promotable resource, on another node than the one that is drained.</summary>
internal sealed record Replica(ResourceView Instance, NodeView Node, ClusterView View, IImpactForecast Forecast)
{
    public int? Score => CibScore.Read(Attribute($"master-{Instance.Id}"));

    public string? Parameter(string name) => Forecast.Replicas.ReadParameter(Instance.Id, name);

    /// <summary>An instance in a bundle may set it on the node that runs its container.</summary>
    public string? Attribute(string name)
    {
        var hosts = View.Resources.Where(guest => guest.Id == Node.GuestOf).SelectMany(guest => guest.Nodes);
        return hosts.Select(View.Node).Prepend(Node).Select(node => node?.Published(name)).OfType<string>()
            .FirstOrDefault();
    }
}
