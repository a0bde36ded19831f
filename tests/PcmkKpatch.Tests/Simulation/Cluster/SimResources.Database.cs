namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// The promotable resource "db", and its data. A client writes all the time, so writes are counted in the time for
/// which a primary has taken them.
/// </summary>
internal sealed partial class SimResources
{
    /// <summary>It lets the cluster promote any replica, also one that lags.</summary>
    public const string Mysql = "ocf:heartbeat:mysql";

    /// <summary>Like that, but a replica only gets its score when there is no primary.</summary>
    public const string Mariadb = "ocf:heartbeat:mariadb";

    /// <summary>It holds no data.</summary>
    public const string Stateful = "ocf:pacemaker:Stateful";

    public string DatabaseAgent { get; set; } = Stateful;

    /// <summary>How long a replica needs after its start, until it has the data of its primary.</summary>
    public TimeSpan TimeToCatchUp { get; set; }

    /// <summary>The agent has given these nodes no promotion score yet.</summary>
    public HashSet<SimNode> NotElected { get; } = [];

    /// <summary>The writes that were acknowledged, and that no promotion has lost yet.</summary>
    public TimeSpan Writes { get; private set; }

    /// <summary>Those that were lost.</summary>
    public TimeSpan LostWrites { get; private set; }

    public bool HasData => DatabaseAgent != Stateful;

    public bool ShouldHavePrimary(Partition partition) =>
        FindWanted(partition).Any(resource => MayPromote(partition, resource));

    /// <summary>It runs as a replica, and gets each write.</summary>
    public bool Follows(SimNode node) => node.Running.ContainsKey("db") && node.LagsSince is null
        && world.Now - node.ReplicaSince >= TimeToCatchUp;

    /// <summary>That much time passes.</summary>
    public void TakeWrites(TimeSpan time)
    {
        if (!HasData || world.Nodes.Find(IsTakingWrites) is not { } primary)
            return;
        Writes += time;
        foreach (var node in world.Nodes)
        {
            if (node == primary || (node.PoweredOn && node.Partition == primary.Partition && Follows(node)))
                node.Writes = Writes;
        }
    }

    public static bool IsTakingWrites(SimNode node) =>
        node.PoweredOn && node.Carries("db") && !node.Dead.Contains("db");

    // The copy of the new primary counts, and the others drop what it lacks.
    private void NoteData(SimNode node, string role)
    {
        if (!node.Running.ContainsKey("db"))
            node.ReplicaSince = world.Now;
        if (role != "Promoted")
            return;
        LostWrites += Writes - node.Writes;
        Writes = node.Writes;
        world.Nodes.ForEach(other => other.Writes = other.Writes < Writes ? other.Writes : Writes);
    }
}
