namespace PcmkKpatch.Tests.Simulation;

/// <summary>The records of the program in the CIB: quarantines, and the last runs of each node.</summary>
internal sealed partial class SimCluster
{
    public static string KeyOf(Quarantine crash) => $"{crash.Node} {crash.Build} {crash.Boot}";

    /// <summary>The last runs of the node become a part of the change that releases its token.</summary>
    public void AddHistory(SimNode node, Run ended)
    {
        var runs = node.Disk.History.Where(run => run.Id != ended.Id).Prepend(ended);
        CibOf(node).AddToLastChange(new StoredHistory(NodeHistory.Text(node.Name, runs)));
    }

    /// <summary>The node writes its last runs, unless they are there.</summary>
    public void PublishHistory(SimNode node)
    {
        var text = NodeHistory.Text(node.Name, node.Disk.History);
        if (CibOf(node).Configuration.Histories.GetValueOrDefault(node.Name)?.Text == text)
            return;
        BeginWrite(node, "cibadmin");
        WriteOn(node, cib => cib.SetHistory(new StoredHistory(text)));
        BumpCibVersion(node);
    }

    /// <summary>The request goes through its text, as in the real CIB.</summary>
    public bool SwapUpdate(SimNode node, UpdateRequest? from, UpdateRequest? to)
    {
        var partition = BeginWrite(node, "cibadmin");
        _oldCopies.Remove(node);
        if (partition.Cib.ParsedUpdate != from)
            return false;
        _world.Laws.UpdateChanges(node, from!, to);
        _world.Trace.Note(_world.Now, "cib", "update:", to?.Text ?? "deleted");
        var stored = to is null ? null : UpdateRequest.Parse(to.Text);
        Write(partition, cib => cib.Configuration = cib.Configuration with { Update = stored });
        return true;
    }

    /// <summary>The log goes through its text, too.</summary>
    public void Share(SimNode node, UpdateLog log)
    {
        BeginWrite(node, "cibadmin");
        WriteOn(node, cib => cib.Configuration = cib.Configuration with { Log = UpdateLog.Parse(log.Text) });
        BumpCibVersion(node);
    }

    /// <summary>The node forgets a crash of its own.</summary>
    public void Clear(SimNode node, Quarantine crash)
    {
        BeginWrite(node, "cibadmin");
        if (node.Disk.Probation is { } left && left.Boot != node.BootId && left.BuildId == crash.Build)
            node.Disk.Probation = null;
        node.Disk.Quarantined.Remove(crash.Build);
        node.Runtime.SelfCheckedAt = null;
        WriteOn(node, cib => cib.SetQuarantine(KeyOf(crash), null));
    }

    /// <summary>The program on this node writes a quarantine, unless it is there.</summary>
    public void Publish(SimNode node, Quarantine quarantine)
    {
        var key = KeyOf(quarantine);
        var partition = BeginWrite(node, "cibadmin");
        if (!(node.CibBeforeJoin ?? partition.Cib).Configuration.Quarantines.ContainsKey(key))
            WriteOn(node, cib => cib.SetQuarantine(key, quarantine.Text));
    }

    /// <summary>The node forgets all patches that crashed it, and so does the CIB.</summary>
    public void ClearQuarantines(SimNode node)
    {
        node.Disk.Quarantined.Clear();
        node.Runtime.SelfCheckedAt = null;
        foreach (var partition in Partitions.ToList())
        {
            var keys = partition.Cib.Configuration.Quarantines.Keys;
            foreach (var key in keys.Where(key => key.StartsWith($"{node} ", StringComparison.Ordinal)).ToList())
                Write(partition, cib => cib.SetQuarantine(key, null));
        }
    }
}
