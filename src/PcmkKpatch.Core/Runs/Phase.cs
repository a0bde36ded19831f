namespace PcmkKpatch.Core.Runs;

/// <summary>
/// What a run does next. The journal names the phase before it starts, so a worker that was killed continues there.
/// Every phase may therefore run twice, and makes at most one change. A run takes them in this order, and files store
/// their names. docs/design.md has a diagram.
/// </summary>
/// <remarks>"make reference" writes these sentences to pcmk-kpatch(8).</remarks>
public enum Phase
{
    /// <summary>Waits until the cluster is ready and the token is free, then takes the token.</summary>
    Acquire,

    /// <summary>Checks again whether the run may start, and notes which resources are active.</summary>
    Gate,

    /// <summary>Calls the hook, if one is set. Then the run passes the gate again.</summary>
    BeforeDrain,

    /// <summary>Puts the node in standby, unless drain=none is set.</summary>
    Standby,

    /// <summary>Waits until no resource is active on the node.</summary>
    Drain,

    /// <summary>Waits until each service on a changed node has run there for long enough.</summary>
    Trial,

    /// <summary>Calls the hook on the drained node.</summary>
    Drained,

    /// <summary>Stops the cluster on the drained node, if you have requested an update.</summary>
    Leave,

    /// <summary>Installs and verifies the packages of the update, or has the hook do its work.</summary>
    Update,

    /// <summary>Keeps the node out of the cluster, because its update is incomplete: you must act.</summary>
    Repair,

    /// <summary>Reboots the drained node after an update, or into its newer kernel if reboot=yes is set.</summary>
    Reboot,

    /// <summary>Waits until the rebooted node has joined the cluster, and checks which kernel it runs.</summary>
    Rejoin,

    /// <summary>Installs the package that contains the patch, if patch=package is set.</summary>
    Install,

    /// <summary>Loads the patch and waits until the kernel has switched all tasks to the patched code.</summary>
    Load,

    /// <summary>Removes what a failed load left in the kernel.</summary>
    Reverse,

    /// <summary>Reads from the kernel whether exactly this patch is in force.</summary>
    Verify,

    /// <summary>Checks the health of the patched node before it returns to service.</summary>
    Soak,

    /// <summary>Reboots the node because it is unhealthy, if rollback=reboot is set.</summary>
    Rollback,

    /// <summary>Starts the cluster on the node again, if its update has ended without a reboot.</summary>
    Join,

    /// <summary>Calls the hook before the node returns to service, also after a failure.</summary>
    BeforeReturn,

    /// <summary>Ends the standby that the run has set, also after a failure.</summary>
    Unstandby,

    /// <summary>Waits until all resources that were active before are active again.</summary>
    Confirm,

    /// <summary>Calls the hook for the last time, also after a failure.</summary>
    AfterReturn,

    /// <summary>Checks the node with its resources, for pause or for the rest of a soak that ended early.</summary>
    Pause,

    /// <summary>Sets up the patch to be loaded at boot.</summary>
    Persist,

    /// <summary>Releases the token after a success, or halts the rollout after a failure.</summary>
    Release,

    /// <summary>
    /// Leaves the node as it is and keeps the token, because the kernel may be damaged: you must act.
    /// </summary>
    Parked,
}

public static class Phases
{
    /// <summary>The node is out of service, or may be in a moment. Only one node may be.</summary>
    public static bool IsOutOfService(this Phase phase) =>
        phase is (>= Phase.Gate and <= Phase.Unstandby) or Phase.Parked;

    public static bool CallsHook(this Phase phase) =>
        phase is Phase.BeforeDrain or Phase.Drained or Phase.BeforeReturn or Phase.AfterReturn;
}
