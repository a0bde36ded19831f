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

    // pgsql_promote(). It first marks all other nodes as disconnected.
    internal override string? FindLastPrimary(string resource, Outlook outlook) =>
        outlook.Attributes.Where(one => one.Name == $"{resource}-data-status" && one.Value == "LATEST")
            .Select(one => one.Node).ToList() is [var node] ? node : null;

    /// <summary>The agent does not start an old primary before its lock file was removed. Our hook does that.</summary>
    public static bool RemovesLockFile(string? hook, IImpactForecast forecast) =>
        hook is not null && forecast.Replicas.IsCalledBy(Catalogue.PgsqlHook, hook);

    // control_slave_status() gives an asynchronous replica no score if there are more than two nodes.
    public override IReadOnlyList<string> FindCandidates(ResourceView primary, ClusterView view)
    {
        var byStatus = FindUnpromoted(primary, view).ToLookup(node => view.Node(node)?[$"{primary.Id}-data-status"]);
        var isLate = view.Resources.Count(one => one.Id == primary.Id) > 2 && !byStatus.Contains(Synchronous);
        return isLate ? [.. byStatus[Asynchronous]] : [];
    }

    public override string? FindWhyNoReturn(
        ResourceView primary, bool isUpdate, Policy policy, IImpactForecast forecast) =>
        RemovesLockFile(policy.Hook, forecast) ? null : "its lock file keeps the old primary from starting";

    // control_slave_status(). With rep_mode=sync, only the synchronous replica is ever promoted.
    internal override ReplicaState Read(Replica replica) =>
        ReadStatus(replica) switch
        {
            null => ReplicaState.Unknown,
            Synchronous => ReplicaState.CaughtUp,
            Asynchronous => CaughtUpIf(replica.Parameter("rep_mode") != "sync"),
            _ => ReplicaState.Behind,
        };

    // On more than two nodes, most replicas have the lowest score, whether they have caught up or not.
    internal override bool IsCatchingUp(string resource, NodeView? node) =>
        node?[$"{resource}-data-status"] is { Length: > 0 } status && !IsStreaming(status);

    // With rep_mode=sync, the agent changes the setting when a replica stops. Otherwise the setting is yours, and the
    // status of a replica shows whether it names that one.
    internal override CommitRule ReadCommitRule(List<Replica> instances) =>
        instances.Exists(one => IsConnected(one) && ReadStatus(one) != Asynchronous)
        && instances[0].Parameter("rep_mode") != "sync"
            ? AskForCommitRule(instances)
            : CommitRule.None;

    internal override bool IsConnected(Replica replica) => IsStreaming(ReadStatus(replica) ?? "");

    private static bool IsStreaming(string status) => status.StartsWith("STREAMING|", StringComparison.Ordinal);

    private static string? ReadStatus(Replica replica) => replica.Attribute($"{replica.Instance.Id}-data-status");
}

/// <summary>The source is _check_locations() in script/pgsqlms of github.com/ClusterLabs/PAF.</summary>
internal sealed class PafProfile : PostgresqlProfile
{
    public override bool KeepsOldScore => true;

    internal override ReplicaTool? Tool => ReplicaTool.PsqlOfPaf;

    private protected override string[] Names => ["heartbeat:pgsqlms"];

    // Each replica that is connected has a score. Even with maxlag, it may lack the last commits.
    internal override ReplicaState Read(Replica replica) =>
        replica.Score > 0 ? ReplicaState.Unknown : ReplicaState.Behind;

    // PAF never changes synchronous_standby_names.
    internal override CommitRule ReadCommitRule(List<Replica> instances) => AskForCommitRule(instances);
}
