namespace PcmkKpatch.Core.Service;

/// <summary>The quarantines on this node's disk, and those in the CIB.</summary>
public interface IQuarantineRecords
{
    /// <summary>The patches that the worker has quarantined on this node.</summary>
    IReadOnlyList<PatchProbation> ReadOwn();

    PatchProbation? ReadProbation();

    /// <summary>What the CIB on this node's disk says of that crash. Null if nothing.</summary>
    string? ReadStored(Quarantine crash);

    /// <summary>Writes it to the CIB, unless it is there. Fails if this node may not write (law 5).</summary>
    void Publish(Quarantine crash);

    /// <summary>Deletes it from this node, and then from the CIB. Fails in the same way.</summary>
    void Clear(Quarantine crash);
}

/// <summary>Law 7 across nodes: the others learn which patches have crashed this one.</summary>
public static class CrashRecords
{
    /// <summary>
    /// Publishes the patches that crashed this node, and forgets those that you have cleared on another node. The agent
    /// does this when it is probed, because no run begins elsewhere before that has ended.
    /// </summary>
    public static void Update(IQuarantineRecords records, IHost host, DateTimeOffset now)
    {
        // The worker may not have quarantined it yet. Read it first, because the worker may be doing that right now.
        var left = records.ReadProbation();
        var crashes = left is not null && left.Boot != host.BootId ? [.. records.ReadOwn(), left] : records.ReadOwn();
        foreach (var patch in crashes)
        {
            var crash = new Quarantine(host.Node, patch.Boot, patch.Patch, patch.BuildId, now);
            var text = records.ReadStored(crash);
            if (text is null)
                records.Publish(crash);
            else if (text == Quarantine.Cleared)
                records.Clear(crash);
        }
    }
}
