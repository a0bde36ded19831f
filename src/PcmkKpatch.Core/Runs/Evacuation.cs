namespace PcmkKpatch.Core.Runs;

/// <summary>How far the services of a node are that has failed in service.</summary>
public enum Evacuation
{
    /// <summary>It has not failed in service.</summary>
    None,

    /// <summary>It is parked, and still has its services.</summary>
    Due,

    /// <summary>It is drained, or is being drained.</summary>
    Begun,

    /// <summary>Its drain has failed, so it has its services again. Nothing has changed in the cluster since.</summary>
    Failed,
}

/// <summary>Whether a run keeps services away from the nodes that have a bad change.</summary>
public enum Steering
{
    None,

    /// <summary>It is about to, and may have begun.</summary>
    Due,

    On,
}
