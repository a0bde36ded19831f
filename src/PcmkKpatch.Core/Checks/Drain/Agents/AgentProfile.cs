namespace PcmkKpatch.Core.Checks;

/// <summary>
/// What we know about one resource agent. This class itself stands for an agent that we do not know. If no other source
/// is named, it is the agent in the folder heartbeat of github.com/ClusterLabs/resource-agents.
/// </summary>
public class AgentProfile
{
    private static readonly AgentProfile s_unknown = new();
    private static readonly AgentProfile s_store = new StoreProfile();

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

    /// <summary>The agent lowers the promotion score of a replica that falls behind, or may do that.</summary>
    internal virtual bool IsScoreCurrent => true;

    /// <summary>What follows if a replica stays stopped for long. Null if it is only the lack of a replica.</summary>
    internal virtual string? CostOfAbsence => null;

    internal bool IsKnown => Names.Length > 0;

    /// <summary>As a plain clone, it may replicate data by itself.</summary>
    internal virtual bool IsStore => Tool is not null;

    /// <summary>Knows how far the replicas are now. Null if there is none.</summary>
    internal virtual ReplicaTool? Tool => null;

    /// <summary>The package of that tool, if the database does not bring it along.</summary>
    internal virtual string? PackageOfTool => null;

    /// <summary>Shows the replication to you.</summary>
    internal virtual string Command => "crm_mon -1A";

    /// <summary>Each is a provider and a type.</summary>
    private protected virtual string[] Names => [];

    public static AgentProfile Of(ResourceView resource)
    {
        // Pacemaker 2.0 writes two colons before the provider.
        var parts = resource.Agent.Split(':');
        if (s_byName.TryGetValue(string.Join(':', parts.TakeLast(2)), out var profile))
            return profile;
        // To change an agent, administrators copy it to a provider of their own. But a name proves no lack of data.
        if (parts[0] == "ocf" && s_byName.GetValueOrDefault($"heartbeat:{parts[^1]}") is { HoldsData: true } original)
            return original;
        return StoreProfile.IsNamed(parts[^1]) ? s_store : s_unknown;
    }

    /// <summary>A new primary only gets its score after the old one has stopped, however well it replicates.</summary>
    public bool ElectsLate(ResourceView primary, ClusterView view) => FindCandidates(primary, view).Count > 0;

    /// <summary>The nodes among which the agent elects then. Empty if it gives its scores beforehand.</summary>
    public virtual IReadOnlyList<string> FindCandidates(ResourceView primary, ClusterView view) => [];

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

    /// <summary>The node that was promoted last, as the agent has noted it in the CIB. Null if it has not.</summary>
    internal virtual string? FindLastPrimary(string resource, Outlook outlook) => null;

    /// <summary>What the agent publishes in the CIB. That is as old as its last monitor.</summary>
    internal virtual ReplicaState Read(Replica replica) => ReplicaState.Unknown;

    /// <summary>The agent says that the replica on that node lacks data, although its score may not show it.</summary>
    internal virtual bool IsCatchingUp(string resource, NodeView? node) => false;

    /// <summary>False if the instance has no copy of its own, because it shares the data of the primary.</summary>
    internal virtual bool HasOwnCopy(Replica replica) => true;

    /// <summary>Which replicas each commit needs. It throws if the tool does not say.</summary>
    /// <param name="instances">All active ones, with the primary.</param>
    internal virtual CommitRule ReadCommitRule(List<Replica> instances) => CommitRule.None;

    /// <summary>The replica can confirm commits, as far as its agent says.</summary>
    internal virtual bool IsConnected(Replica replica) => Read(replica) != ReplicaState.Behind;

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

    private protected static IReadOnlyList<string> FindUnpromoted(ResourceView primary, ClusterView view) =>
    [
        .. view.Resources.Where(one => one is { Active: true, Failed: false, Role: "Unpromoted" })
            .Where(one => one.Id == primary.Id).SelectMany(one => one.Nodes),
    ];

    // Only a node that runs an instance can ask.
    private protected CommitRule AskForCommitRule(List<Replica> instances) =>
        instances.Find(one => one.Node.Name == one.View.LocalNode) is { Instance: var own, Forecast: var forecast }
            ? forecast.Replicas.ReadCommitRule(Tool!.Value, own.Id, own.Promoted)
            : CommitRule.None;

    // A store that replicates by itself, and that we cannot ask. Its unit or its agent may come from anywhere.
    private sealed class StoreProfile : AgentProfile
    {
        private static readonly string[] s_names =
        [
            "cassandra", "ceph", "clickhouse", "cockroach", "consul", "couchdb", "elasticsearch", "etcd", "glusterd",
            "kafka", "mariadb", "minio", "mongod", "mongodb", "mysql", "mysqld", "opensearch", "patroni",
            "pgautofailover", "postgresql", "rabbitmq", "redis", "repmgrd", "scylla", "valkey", "zookeeper",
        ];

        internal override bool IsStore => true;

        // Such as patroni@main.service or rabbitmq-cluster, but not mysql-proxy.
        public static bool IsNamed(string type) => type.ToLowerInvariant().Split('@', '.', '-', '_') is var words
            && words.Intersect(s_names).Any() && !words.Intersect(["proxy", "exporter"]).Any();
    }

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

/// <summary>An active instance of a promotable resource, with its node.</summary>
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
