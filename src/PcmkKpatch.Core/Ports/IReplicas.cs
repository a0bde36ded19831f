namespace PcmkKpatch.Core.Ports;

/// <summary>
/// What can be learned about the replicas of a resource, besides what crm_mon shows. A failure names nothing that a
/// database's tool has printed, because that may be secret.
/// </summary>
public interface IReplicas
{
    /// <summary>A parameter of the resource. Null if it is not set, or empty.</summary>
    string? ReadParameter(string resource, string name);

    /// <summary>When the resource was last started or probed on that node. Null if the cluster does not say.</summary>
    DateTimeOffset? ReadStart(string resource, string node);

    /// <summary>Asks the database with its own tool, as its agent does. It must be active on this node.</summary>
    /// <returns>The state of each of these replicas, in their order.</returns>
    IReadOnlyList<ReplicaState> Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas);

    /// <summary>Which replicas each commit of the primary needs. The resource must be active on this node.</summary>
    /// <param name="tool">That of PostgreSQL or Redis.</param>
    /// <param name="resource">The resource.</param>
    /// <param name="isPrimary">This node runs the primary.</param>
    CommitRule ReadCommitRule(ReplicaTool tool, string resource, bool isPrimary);

    /// <summary>All that DRBD runs on this node, whether the cluster manages it or not.</summary>
    IReadOnlyList<DrbdResource> ReadDrbd();

    /// <summary>Your hook is this program, a copy of it, or a script that calls it. Does not throw.</summary>
    bool IsCalledBy(string program, string hook);
}

/// <summary>The tools that know how far a replica is.</summary>
public enum ReplicaTool
{
    PsqlOfPgsql,
    PsqlOfPaf,
    Drbdsetup,
    Mysql,
    RedisCli,
    Sqlcmd,
}

/// <summary>What a tool or an agent shows about one replica.</summary>
public enum ReplicaState
{
    /// <summary>Nothing that says whether it has the data.</summary>
    Unknown,

    CaughtUp,

    Behind,
}

/// <summary>A primary only commits while this many of these replicas are connected.</summary>
/// <param name="Count">0 if it needs none.</param>
/// <param name="Names">The names of the replicas that count. <see cref="Any"/> stands for all.</param>
public sealed record CommitRule(int Count, IReadOnlyList<string> Names)
{
    public const string Any = "*";

    public static CommitRule None { get; } = OfAny(0);

    public static CommitRule OfAny(int count) => new(count, [Any]);

    /// <summary>Reads synchronous_standby_names: "a, b", "2 (a, b)", "FIRST 2 (a, b)" or "ANY 2 (a, b)".</summary>
    public static CommitRule OfPostgresql(string setting)
    {
        var parts = setting.Split(['(', ')'], StringSplitOptions.TrimEntries);
        var names = parts[parts.Length > 1 ? 1 : 0]
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var count = parts.Length > 1 && int.TryParse(parts[0].Split(' ', '\t')[^1], out var number) ? number : 1;
        return names.Length == 0 ? None : new(count, [.. names.Select(name => name.Trim('"'))]);
    }

    public bool Counts(NodeView node) => Names.Any(name => name == Any || node.IsNamed(name));
}

/// <summary>A resource of DRBD, as this node sees it.</summary>
/// <param name="Name">Its name in DRBD.</param>
/// <param name="IsPrimary">It is in use on this node.</param>
/// <param name="Disks">The state of each of its disks on this node, such as UpToDate.</param>
/// <param name="Peers">The other hosts, without those that are meant to have no disk.</param>
public sealed record DrbdResource(
    string Name, bool IsPrimary, IReadOnlyList<string> Disks, IReadOnlyList<DrbdPeer> Peers);

/// <param name="Name">DRBD 9 names a peer by its host, and 8.4 "peer".</param>
/// <param name="HasData">It is connected, and all its disks are up to date.</param>
public sealed record DrbdPeer(string Name, bool HasData);
