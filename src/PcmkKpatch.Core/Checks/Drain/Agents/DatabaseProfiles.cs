namespace PcmkKpatch.Core.Checks;

/// <summary>
/// It publishes nothing about the data. Its attribute "readable" rests on Seconds_Behind_Master, which only covers what
/// a replica has received: check_slave().
/// </summary>
internal class MysqlProfile : AgentProfile
{
    public override bool PromotesStaleCopy => true;

    internal override ReplicaTool? Tool => ReplicaTool.Mysql;

    internal override string Command =>
        "mysql --host=REPLICA --user=USER --password --execute='show slave status\\G'";

    private protected override string[] Names => ["heartbeat:mysql"];

    // mysql_promote(). The position in the log may follow.
    internal override string? FindLastPrimary(string resource, Outlook outlook) =>
        outlook.Properties.GetValueOrDefault($"{resource}_REPL_INFO")?.Split('|')[0];
}

internal sealed class MariadbProfile : MysqlProfile
{
    private protected override string[] Names => ["heartbeat:mariadb"];

    // attempt_to_set_master()
    public override IReadOnlyList<string> FindCandidates(ResourceView primary, ClusterView view) =>
        FindUnpromoted(primary, view);
}

internal sealed class GaleraProfile : AgentProfile
{
    private protected override string[] Names => ["heartbeat:galera"];

    public override string? FindWhyNoReturn(
        ResourceView primary, bool isUpdate, Policy policy, IImpactForecast forecast) =>
        "a node that joins Galera can block the node from which it copies the data";

    // It is only promoted when it has synchronised: wait_for_sync().
    internal override ReplicaState Read(Replica replica) => CaughtUpIf(replica.Instance.Promoted);
}

/// <summary>It publishes nothing about the data. Its score is set once, after the start: redis_monitor().</summary>
internal sealed class RedisProfile : AgentProfile
{
    public override bool PromotesStaleCopy => true;

    internal override bool IsScoreCurrent => false;

    internal override ReplicaTool? Tool => ReplicaTool.RedisCli;

    internal override string Command => "redis-cli info replication";

    private protected override string[] Names => ["heartbeat:redis"];

    internal override CommitRule ReadCommitRule(List<Replica> instances) => AskForCommitRule(instances);

    // set_master().
    internal override string? FindLastPrimary(string resource, Outlook outlook) =>
        outlook.Properties.GetValueOrDefault($"{resource}_REPL_INFO");
}

internal sealed class Db2Profile : AgentProfile
{
    private protected override string[] Names => ["heartbeat:db2"];

    // Only a standby in the state PEER has a score: db2_monitor().
    internal override ReplicaState Read(Replica replica) => CaughtUpIf(replica.Score > 0);
}

/// <summary>The source is ag-helper/main.go of github.com/microsoft/mssql-server-ha.</summary>
internal sealed class SqlServerProfile : AgentProfile
{
    internal override ReplicaTool? Tool => ReplicaTool.Sqlcmd;

    internal override string? PackageOfTool => "mssql-tools18";

    private protected override string[] Names => ["mssql:ag", "mssql:agv2"];

    public override string? FindWhyNoReturn(
        ResourceView primary, bool isUpdate, Policy policy, IImpactForecast forecast) =>
        isUpdate ? "an older SQL Server cannot follow a newer one" : null;

    // monitor() gives each replica with synchronous commit the same score, whether it has caught up or not.
    internal override ReplicaState Read(Replica replica) =>
        replica.Score > 0 ? ReplicaState.Unknown : ReplicaState.Behind;

    // Without the parameter: CalculateRequiredSynchronizedSecondariesToCommit() in mssqlcommon/ag/lib.go. That also
    // counts replicas that have failed.
    internal override CommitRule ReadCommitRule(List<Replica> instances)
    {
        var any = instances[0];
        var set = any.Parameter("required_synchronized_secondaries_to_commit")
            ?? any.Parameter("required_copies_to_commit");
        if (int.TryParse(set, out var required) && required >= 0)
            return CommitRule.OfAny(required);
        var failed = any.View.Resources.Count(one => one.Id == any.Instance.Id && !one.Active && one.FailCount > 0);
        var synchronous = instances.Count(one => one.Instance.Promoted || IsConnected(one)) + failed;
        return CommitRule.OfAny(synchronous > 2 ? synchronous / 2 : 0);
    }
}

/// <summary>The source is scripts/drbd.ocf of github.com/LINBIT/drbd-utils.</summary>
internal sealed class DrbdProfile : AgentProfile
{
    internal override ReplicaTool? Tool => ReplicaTool.Drbdsetup;

    internal override string Command => "drbdadm status";

    private protected override string[] Names => ["linbit:drbd"];

    // drbd_update_master_score(). The third score means that the disk was up to date, but that a peer is not connected.
    // That may be the primary, or a third node.
    internal override ReplicaState Read(Replica replica)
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

    // A primary without a good disk uses that of its replica.
    internal override bool IsPartOfPrimary(
        string node, List<ResourceView> instances, List<Replica> others, ClusterView view, IReplicas replicas) =>
        !others.Exists(other => Read(other) == ReplicaState.CaughtUp);
}
