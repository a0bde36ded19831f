namespace PcmkKpatch.Tests.Simulation;

/// <summary>The records of the program in the CIB: quarantines, and the last runs of each node.</summary>
internal sealed partial class SimCluster
{
    /// <summary>
    /// The node publishes which patches crashed it, and forgets those that an administrator has cleared.
    /// </summary>
    public void UpdateQuarantines(SimNode node)
    {
        if (node.Partition is null || FindWhyNoWrite(node) is not null)
            return;
        foreach (var build in node.Disk.Quarantined.ToList())
        {
            var key = $"{node} {build}";
            var text = (node.CibBeforeJoin ?? node.Partition.Cib).Configuration.Quarantines.GetValueOrDefault(key);
            if (text is null)
            {
                Publish(node, new Quarantine(node.Name, node.BootId, build, build, _world.MomentOn(node).Wall));
            }
            else if (text == Quarantine.Cleared)
            {
                BeginWrite(node, "cibadmin");
                node.Disk.Quarantined.Remove(build);
                WriteOn(node, cib => cib.SetQuarantine(key, null));
            }
        }
    }

    /// <summary>The last runs of the node, as the other nodes read them.</summary>
    public void PublishHistory(SimNode node, Run ended)
    {
        var runs = node.Disk.History.Where(run => run.Id != ended.Id).Prepend(ended);
        CibOf(node).AddToLastChange(NodeHistory.Parse(NodeHistory.Text(node.Name, runs))!);
    }

    /// <summary>The program on this node writes a quarantine, unless it is there.</summary>
    public void Publish(SimNode node, Quarantine quarantine)
    {
        var key = $"{quarantine.Node} {quarantine.Build}";
        var partition = BeginWrite(node, "cibadmin");
        if (!(node.CibBeforeJoin ?? partition.Cib).Configuration.Quarantines.ContainsKey(key))
            WriteOn(node, cib => cib.SetQuarantine(key, quarantine.Text));
    }

    /// <summary>The node forgets all patches that crashed it, and so does the CIB.</summary>
    public void ClearQuarantines(SimNode node)
    {
        node.Disk.Quarantined.Clear();
        foreach (var partition in Partitions.ToList())
        {
            var keys = partition.Cib.Configuration.Quarantines.Keys;
            foreach (var key in keys.Where(key => key.StartsWith($"{node} ", StringComparison.Ordinal)).ToList())
                Write(partition, cib => cib.SetQuarantine(key, null));
        }
    }
}
