namespace PcmkKpatch.Core.Ports;

/// <summary>
/// Everything that a run reads or changes outside of itself. Every call may throw <see cref="ToolFailedException"/>
/// if it does not say otherwise: then the effect may have happened or not. So every change can be repeated.
/// </summary>
public sealed record NodePorts(
    ICluster Cluster,
    ITokenStore Tokens,
    IHoldStore Holds,
    IImpactForecast Forecast,
    IKernel Kernel,
    IHealth Health,
    IPackages Packages,
    IBootStore Boot,
    IBootLoader BootLoader,
    IProbationStore Probation,
    IJournal Journal,
    IHost Host,
    IRehearsalStore Rehearsals,
    ILockspaces Lockspaces,
    ITrials Trials,
    IPatchCopies Copies,
    IUpdates Updates,
    IUpdater Updater,
    IClusterSoftware Software,
    IHalts Halts,
    ISetup Setup,
    ICandidates Candidates,
    IReports Reports,
    IUpdateMemory Memory)
{
    /// <summary>What the members of that cluster say of themselves now.</summary>
    public NodeReports ReadReports(ClusterView view) => new(view, Reports.ReadAll(), Trials.ReadHistories);
}
