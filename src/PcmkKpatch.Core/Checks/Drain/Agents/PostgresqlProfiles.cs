namespace PcmkKpatch.Core.Checks;

internal abstract class PostgresqlProfile : AgentProfile
{
    internal override string Command => "su - postgres -c \"psql -xc 'table pg_stat_replication'\"";
}

internal sealed class PgsqlProfile : PostgresqlProfile
{
    private const string Synchronous = "STREAMING|SYNC";
    private const string Asynchronous = "STREAMING|ASYNC";

    internal override ReplicaTool? Tool => ReplicaTool.PsqlOfPgsql;

    private protected override string[] Names => ["heartbeat:pgsql"];

    /// <summary>The agent does not start an old primary before its lock file was removed. Our hook does that.</summary>
    public static bool RemovesLockFile(string? hook, IImpactForecast forecast) =>
        hook is not null && forecast.Replicas.IsCalledBy(Catalogue.PgsqlHook, hook);

    // control_slave_status() gives an asynchronous replica no score if there are more than two nodes.
    public override bool ElectsLate(ResourceView primary, ClusterView view)
    {
        var instances = view.Resources.Where(instance => instance.Id == primary.Id).ToList();
        var states = instances.Where(instance => instance.Role == "Unpromoted").SelectMany(instance => instance.Nodes)
            .Select(node => view.Node(node)?[$"{primary.Id}-data-status"]).ToList();
        return instances.Count > 2 && states.Contains(Asynchronous) && !states.Contains(Synchronous);
    }

    public override string? FindWhyNoReturn(
        ResourceView primary, bool isUpdate, Policy policy, IImpactForecast forecast) =>
        RemovesLockFile(policy.Hook, forecast) ? null : "its lock file keeps the old primary from starting";

    // control_slave_status(). With rep_mode=sync, only the synchronous replica is ever promoted.
    internal override ReplicaState Read(Replica replica) =>
        replica.Attribute($"{replica.Instance.Id}-data-status") switch
        {
            null => ReplicaState.Unknown,
            Synchronous => ReplicaState.CaughtUp,
            Asynchronous => CaughtUpIf(replica.Parameter("rep_mode") != "sync"),
            _ => ReplicaState.Behind,
        };
}

/// <summary>The source is _check_locations() in script/pgsqlms of github.com/ClusterLabs/PAF.</summary>
internal sealed class PafProfile : PostgresqlProfile
{
    public override bool KeepsOldScore => true;

    internal override ReplicaTool? Tool => ReplicaTool.PsqlOfPaf;

    private protected override string[] Names => ["heartbeat:pgsqlms"];

    // Without maxlag, each replica that is connected has a score, however far behind it is.
    internal override ReplicaState Read(Replica replica)
    {
        if (replica.Score is not > 0)
            return ReplicaState.Behind;
        var hasLimit = long.TryParse(replica.Parameter("maxlag"), out var bytes) && bytes > 0;
        return hasLimit ? ReplicaState.CaughtUp : ReplicaState.Unknown;
    }
}
