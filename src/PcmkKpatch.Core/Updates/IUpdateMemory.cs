namespace PcmkKpatch.Core.Updates;

/// <summary>Where the cluster remembers its updates.</summary>
public interface IUpdateMemory
{
    /// <summary>The copy of the log in the CIB.</summary>
    UpdateLog ReadShared();

    /// <summary>Replaces that copy, unless all our properties are gone.</summary>
    void Share(UpdateLog log);

    /// <summary>The copy on this node's disk. This starts no process.</summary>
    UpdateLog ReadKept();

    void Keep(UpdateLog log);

    /// <summary>The versions after that update. Null if this node has none, and no other one publishes them.</summary>
    Approval? ReadBaseline(string id);

    /// <summary>Keeps them on this node, and publishes them unless another node does.</summary>
    void KeepBaseline(string id, Approval baseline);

    /// <summary>Null if that node has not published it since it joined.</summary>
    Inventory? ReadInventory(string node);

    /// <summary>What each node has prepared for that request, as far as this node knows it.</summary>
    IReadOnlyDictionary<string, PreparedUpdate> ReadRecords(string id);
}
