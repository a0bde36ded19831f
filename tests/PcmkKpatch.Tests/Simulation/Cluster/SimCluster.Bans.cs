namespace PcmkKpatch.Tests.Simulation;

/// <summary>Our fail counts, as test_pacemaker_writes.py shows them with the real attribute daemon.</summary>
internal sealed partial class SimCluster
{
    /// <summary>Those in the partition of that node.</summary>
    public static List<Ban> ReadBans(SimNode node) =>
        [.. PartitionOf(node, "cibadmin").Members.SelectMany(on => on.KeptAway, (on, id) => new Ban(id, on.Name))];

    /// <summary>Changes only the attributes with these names. It does not reach a node in another partition.</summary>
    public void WriteBans(SimNode node, IReadOnlyList<Ban> bans, bool isSet)
    {
        if (bans.Count == 0)
            return;
        var members = BeginWrite(node, "attrd_updater").Members;
        foreach (var ban in bans.Where(ban => members.Contains(_world[ban.Node])))
        {
            _world.Trace.Note(_world.Now, node.Name, isSet ? "keeps" : "no longer keeps", ban);
            var on = _world[ban.Node];
            _ = isSet ? on.KeptAway.Add(ban.Resource) : on.KeptAway.Remove(ban.Resource);
        }

        AttributesChanged(node);
    }

    public void LiftAllBans(SimNode node) => WriteBans(node, ReadBans(node), isSet: false);
}
