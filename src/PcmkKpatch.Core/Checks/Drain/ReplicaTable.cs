namespace PcmkKpatch.Core.Checks;

/// <summary>What an agent publishes about one replica.</summary>
public enum ReplicaState
{
    /// <summary>Nothing that says whether it has the data.</summary>
    Unknown,

    CaughtUp,

    Behind,
}

/// <summary>How an agent shows that a replica has the data of its primary.</summary>
/// <param name="Read">What it publishes in the CIB. That is as old as its last monitor.</param>
/// <param name="Tool">Knows how far the replicas are now. Null if there is none.</param>
/// <param name="Command">Shows the replication to you.</param>
internal sealed record ReplicaRule(
    Func<Replica, ReplicaState> Read, ReplicaTool? Tool = null, string Command = "crm_mon -1A");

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

/// <summary>
/// The promotable agents that we know (law 16). If no other source is named, it is the agent in the folder heartbeat of
/// github.com/ClusterLabs/resource-agents.
/// </summary>
internal static class ReplicaTable
{
    /// <summary>A MySQL replica that is no more than this many seconds behind catches up in the promotion.</summary>
    private const int MostSeconds = 5;

    private const string ShowPostgresql = "su - postgres -c \"psql -xc 'table pg_stat_replication'\"";
    private const string ShowMysql = "mysql --host=REPLICA --user=USER --password --execute='show slave status\\G'";

    // A null stands for an agent that holds no data.
    private static readonly Dictionary<string, ReplicaRule?> s_rules = new(StringComparer.Ordinal)
    {
        ["pacemaker:Stateful"] = null,
        ["heartbeat:Stateful"] = null,
        ["heartbeat:conntrackd"] = null,
        ["heartbeat:mpathpersist"] = null,
        ["heartbeat:portblock"] = null,
        ["heartbeat:sg_persist"] = null,
        ["heartbeat:pgsql"] = new(ReadPgsql, ReplicaTool.PsqlOfPgsql, ShowPostgresql),
        ["heartbeat:pgsqlms"] = new(ReadPaf, ReplicaTool.PsqlOfPaf, ShowPostgresql),
        ["linbit:drbd"] = new(ReadDrbd, ReplicaTool.Drbdsetup, "drbdadm status"),
        ["heartbeat:mysql"] = new(ReadMysql, ReplicaTool.Mysql, ShowMysql),
        ["heartbeat:mariadb"] = new(_ => ReplicaState.Unknown, ReplicaTool.Mysql, ShowMysql),
        // It is only promoted when it has synchronised: wait_for_sync().
        ["heartbeat:galera"] = new(replica => CaughtUpIf(replica.Instance.Promoted)),
        // Its score is set once, after the start: redis_monitor().
        ["heartbeat:redis"] = new(_ => ReplicaState.Unknown, ReplicaTool.RedisCli, "redis-cli info replication"),
        // Only a standby in the state PEER has a score: db2_monitor().
        ["heartbeat:db2"] = new(replica => CaughtUpIf(replica.Score > 0)),
        ["mssql:ag"] = new(ReadSqlServer, ReplicaTool.Sqlcmd),
        ["heartbeat:SAPHana"] = new(ReadHana),
        ["heartbeat:SAPHanaController"] = new(ReadHana),
        ["suse:SAPHana"] = new(ReadHana),
        ["suse:SAPHanaController"] = new(ReadHana),
    };

    public static bool HoldsNoData(ResourceView resource) =>
        s_rules.TryGetValue(NameOf(resource), out var rule) && rule is null;

    /// <summary>Null if the agent is unknown, or holds no data.</summary>
    public static ReplicaRule? Find(ResourceView resource) => s_rules.GetValueOrDefault(NameOf(resource));

    /// <summary>The provider and the type. Pacemaker 2.0 writes two colons before them.</summary>
    public static string NameOf(ResourceView resource) => string.Join(':', resource.Agent.Split(':').TakeLast(2));

    private static ReplicaState CaughtUpIf(bool hasData) => hasData ? ReplicaState.CaughtUp : ReplicaState.Behind;

    // control_slave_status(). With rep_mode=sync, only the synchronous replica is ever promoted.
    private static ReplicaState ReadPgsql(Replica replica) =>
        replica.Attribute($"{replica.Instance.Id}-data-status") switch
        {
            null => ReplicaState.Unknown,
            "STREAMING|SYNC" => ReplicaState.CaughtUp,
            "STREAMING|ASYNC" => CaughtUpIf(replica.Parameter("rep_mode") != "sync"),
            _ => ReplicaState.Behind,
        };

    // _check_locations() in script/pgsqlms of github.com/ClusterLabs/PAF. Without maxlag, each replica that is
    // connected has a score, however far behind it is.
    private static ReplicaState ReadPaf(Replica replica)
    {
        if (replica.Score is not > 0)
            return ReplicaState.Behind;
        var hasLimit = long.TryParse(replica.Parameter("maxlag"), out var bytes) && bytes > 0;
        return hasLimit ? ReplicaState.CaughtUp : ReplicaState.Unknown;
    }

    // drbd_update_master_score() in scripts/drbd.ocf of github.com/LINBIT/drbd-utils. The third score means that the
    // disk was up to date, but that a peer is not connected. That may be the primary, or a third node.
    private static ReplicaState ReadDrbd(Replica replica)
    {
        var set = replica.Parameter("adjust_master_score")?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        var (alone, best) = set.Select(CibScore.Read).ToList() is [>= 0, >= 0, >= 0 and var third, >= 0 and var last]
            ? (third, last)
            : (1000, 10000);
        var score = replica.Score ?? 0;
        if (score < alone)
            return ReplicaState.Behind;
        return score >= best && best > alone ? ReplicaState.CaughtUp : ReplicaState.Unknown;
    }

    // check_slave(). A replica is readable while it lags by no more than max_slave_lag, which is an hour by default.
    // But one that is not readable may be fine: in 4.12, a monitor only looks at it if OCF_CHECK_LEVEL is set.
    private static ReplicaState ReadMysql(Replica replica)
    {
        var isStrict = int.TryParse(replica.Parameter("max_slave_lag"), out var seconds) && seconds <= MostSeconds;
        return isStrict && replica.Attribute(replica.Parameter("reader_attribute") ?? "readable") == "1"
            ? ReplicaState.CaughtUp
            : ReplicaState.Unknown;
    }

    // monitor() in ag-helper/main.go of github.com/microsoft/mssql-server-ha gives each replica with synchronous commit
    // the same score, whether it has caught up or not.
    private static ReplicaState ReadSqlServer(Replica replica) =>
        replica.Score > 0 ? ReplicaState.Unknown : ReplicaState.Behind;

    // get_SRHOOK() in github.com/SUSE/SAPHanaSR, classic and angi: what HANA itself has
    // reported last counts, and otherwise what the agent has polled. A secondary that is in sync gets the score 100.
    private static ReplicaState ReadHana(Replica replica)
    {
        var prefix = $"hana_{replica.Parameter("SID")?.ToLowerInvariant()}";
        var site = replica.Attribute($"{prefix}_site");
        var properties = replica.Forecast.Config().Properties;
        string?[] reports =
        [
            properties.GetValueOrDefault($"{prefix}_site_srHook_{site}"),
            properties.GetValueOrDefault($"{prefix}_site_srPoll_{site}"),
            replica.Attribute($"{prefix}_sync_state"),
        ];
        return Array.Find(reports, report => report is not (null or "" or "SWAIT")) is { } state
            ? CaughtUpIf(state == "SOK" && replica.Score is not < 0)
            : CaughtUpIf(replica.Score == 100 && reports[0] != "SWAIT");
    }
}
