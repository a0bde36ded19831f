namespace PcmkKpatch.Core.Ports;

/// <summary>What can be learned about the replicas of a resource, besides what crm_mon shows.</summary>
public interface IReplicas
{
    /// <summary>A parameter of the resource. Null if it is not set, or empty.</summary>
    string? ReadParameter(string resource, string name);

    /// <summary>When the resource was last started or probed on that node. Null if the cluster does not say.</summary>
    DateTimeOffset? ReadStart(string resource, string node);

    /// <summary>
    /// Asks the database with its own tool, as its agent does. The resource must be active on this node. A failure
    /// names nothing that the tool has printed, because that may be secret.
    /// </summary>
    /// <returns>The names of those replicas that have the data.</returns>
    IReadOnlyList<string> Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas);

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
