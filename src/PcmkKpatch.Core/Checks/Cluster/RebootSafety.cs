namespace PcmkKpatch.Core.Checks;

/// <summary>
/// The one question before every reboot that we cause, planned or as a rollback: do the other nodes stay up, and will
/// this node come back? Weigh the answer with <see cref="GateLevels.NodeReboots"/>.
/// </summary>
public static class RebootSafety
{
    /// <summary>The whole question.</summary>
    /// <param name="ports">This node.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="node">This node's name.</param>
    /// <param name="drain">How the node is drained before the reboot.</param>
    public static IEnumerable<Issue> Check(NodePorts ports, ClusterView view, string node, DrainMode drain) =>
    [
        .. QuorumChecks.Check(ports.Forecast, view),
        .. drain == DrainMode.None ? CheckShutdownLock(ports.Forecast, node) : [],
        .. MixtureChecks.Check(node, view),
        .. CheckSetup(ports, view, node, mayBeOld: false),
    ];

    /// <summary>The part that only you can fix. A node asks it before it takes the token.</summary>
    public static IEnumerable<Issue> CheckSetup(NodePorts ports, ClusterView view, string node) =>
        CheckSetup(ports, view, node, mayBeOld: true);

    /// <summary>What matters in addition if the node is to start another kernel than the running one.</summary>
    public static IEnumerable<Issue> CheckNewKernel(IBootLoader loader, string running, string node) =>
        loader.CheckNewKernel(running).Select(obstacle => obstacle.ToIssue(node));

    /// <summary>
    /// Why a node must not reboot after its packages have changed. Null if it may. The cluster is stopped there, so it
    /// cannot tell what it manages. But an update does not enable what you have disabled.
    /// </summary>
    public static Issue? FindAfterUpdate(IHost host, string node, Policy policy)
    {
        var levels = policy.Levels(DrainMode.Standby, reboots: true);
        Issue? Find() => CheckClusterStart(host.ReadClusterStart([]), node)
            .FirstOrDefault(issue => levels.LevelOf(issue) == GateLevel.Refuse);
        // A tool that fails once must not park the node.
        return Find() is null ? null : Find();
    }

    private static IEnumerable<Issue> CheckSetup(NodePorts ports, ClusterView view, string node, bool mayBeOld) =>
    [
        .. Fact.Try(ports.Forecast.Config).IsKnown(out var config, out var unknown)
            ? CheckClusterStart(ports.Host.ReadClusterStart(ManagedItems.Find(view.Resources, config), mayBeOld), node)
            : [Catalogue.RebootUnknown.With(node, unknown)],
        .. Fact.Try(ports.Forecast.Votes).IsKnown(out var votes, out var reason)
            ? CheckStartAlone(votes, node)
            : [Catalogue.SurvivableUnknown.With(reason)],
    ];

    /// <summary>What would keep an unhealthy node from its reboot with rollback=reboot.</summary>
    public static IEnumerable<Issue> CheckRollback(
        NodePorts ports, ClusterView view, string node, Policy policy, DrainMode drain)
    {
        var levels = policy.Levels(drain, reboots: true);
        return Check(ports, view, node, drain).Where(issue => levels.LevelOf(issue) == GateLevel.Refuse).Distinct();
    }

    /// <summary>
    /// A node that starts while its network is not ready yet must not have quorum alone, because it would fence the
    /// other one, which runs all services.
    /// </summary>
    public static IEnumerable<Issue> CheckStartAlone(VotesView? votes, string node)
    {
        if (votes is { TwoNode: true, WaitForAll: false })
            yield return Catalogue.RebootWaitForAll.With(node);
    }

    /// <summary>
    /// After the reboot, the node must join the cluster by itself, stay in our standby, and have its watchdog. It must
    /// not start a service that the cluster runs on another node.
    /// </summary>
    public static IEnumerable<Issue> CheckClusterStart(ClusterStart start, string node) =>
        CheckSteps(start, node).Concat(CheckSoftware(start, node));

    private static IEnumerable<Issue> CheckSteps(ClusterStart start, string node)
    {
        var issues = start.Steps.SelectMany(step => step.IsKnown(out var obstacles, out var unknown)
            ? obstacles.Select(obstacle => obstacle.ToIssue(node))
            : [Catalogue.RebootUnknown.With(node, unknown)]);
        return start.IncompleteKernel is { } kernel
            ? issues.Append(Catalogue.RebootKernelIncomplete.With(node, kernel.Release, kernel.Problem))
            : issues;
    }

    private static IEnumerable<Issue> CheckSoftware(ClusterStart start, string node)
    {
        if (!start.IsEnabled.IsKnown(out var isEnabled, out var unknown))
            yield return Catalogue.RebootUnknown.With(node, unknown);
        else if (!isEnabled)
            yield return Catalogue.RebootClusterDisabled.With(node);
        if (!start.StartState.IsKnown(out var state, out unknown))
            yield return Catalogue.RebootUnknown.With(node, unknown);
        else if (state is not "default")
            yield return Catalogue.RebootStartState.With(node, state);
        if (!start.LosesSbd.IsKnown(out var losesSbd, out unknown))
            yield return Catalogue.RebootUnknown.With(node, unknown);
        else if (losesSbd)
            yield return Catalogue.RebootSbdDisabled.With(node);
        if (!start.SbdDelay.IsKnown(out var sbd, out unknown))
            yield return Catalogue.RebootUnknown.With(node, unknown);
        else if (sbd is not null && sbd.Delay >= sbd.StartTimeout)
            yield return Catalogue.RebootSbdDelay.With(node, sbd.Delay, sbd.StartTimeout, SecondsToStart(sbd));
        if (!start.LosesQuorumDevice.IsKnown(out var losesDevice, out unknown))
            yield return Catalogue.RebootUnknown.With(node, unknown);
        else if (losesDevice)
            yield return DescribeLostQuorumDevice(start, node);
        if (!start.EnabledUnits.IsKnown(out var units, out unknown))
            yield return Catalogue.RebootUnknown.With(node, unknown);
        else if (units.Count > 0)
            yield return Catalogue.RebootUnitEnabled.With(node, units);
        // If the services do not move back, the lack would only show when the next node is drained.
        if (!start.MissingModules.IsKnown(out var missing, out unknown))
            yield return Catalogue.RebootModulesUnknown.With(node, unknown);
        else if (missing is not null)
        {
            var kind = missing.IsNeeded ? Catalogue.RebootModulesNeeded : Catalogue.RebootModulesMissing;
            yield return kind.With(node, missing.Kernel, string.Join(", ", missing.Names));
        }
    }

    // If it was enabled, it would start corosync before the timer has elapsed.
    private static Issue DescribeLostQuorumDevice(ClusterStart start, string node) => start.Delay == TimeSpan.Zero
        ? Catalogue.RebootQdeviceDisabled.With(node)
        : Catalogue.RebootQdeviceDisabled.With(node) with
        {
            Remedy = $"on {node}, run: systemctl add-wants pacemaker.service corosync-qdevice.service",
        };

    // With shutdown-lock, what was active on a node that shuts down in an orderly way stays stopped until it is back.
    private static IEnumerable<Issue> CheckShutdownLock(IImpactForecast forecast, string node)
    {
        if (!Fact.Try(forecast.Config).IsKnown(out var config, out var reason))
            yield return Catalogue.SurvivableUnknown.With(reason);
        else if (CibBoolean.IsTrue(config.Properties.GetValueOrDefault("shutdown-lock")))
            yield return Catalogue.RebootShutdownLock.With(node);
    }

    // The delay, and what systemd gives any service by default.
    private static double SecondsToStart(SbdDelay sbd) => Math.Ceiling(sbd.Delay.TotalSeconds) + 90;
}
