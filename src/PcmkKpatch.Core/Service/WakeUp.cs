namespace PcmkKpatch.Core.Service;

/// <summary>
/// Starts the worker now if the next monitor would. Each change of the cluster's configuration reaches the disk of
/// every node, and there pcmk-kpatch-wake.path has this called. So a command wakes all nodes by writing its request to
/// the CIB, if <see cref="WorkerStart"/> knows that request.
/// </summary>
public static class WakeUp
{
    /// <summary>
    /// A quarantine must take effect before the next boot, and the others must know what this node has. That also holds
    /// in standby, where no monitor runs. Only a run of this node comes first.
    /// </summary>
    /// <param name="node">This node.</param>
    /// <param name="mayClusterRun">Asks whether the cluster runs here.</param>
    public static void StartSelfCheckIfNeeded(IAgentNode node, Func<bool> mayClusterRun)
    {
        var token = node.ReadCib().Token;
        if (node.HasNewsForSelfCheck && mayClusterRun()
            && !(token is { State: TokenState.Held } && token.Node == node.Host.Node))
            node.StartSelfCheck();
    }

    /// <param name="node">This node.</param>
    /// <param name="policy">The parameters with which the agent is started.</param>
    /// <param name="isMonitored">
    /// Asks whether the cluster monitors the agent here. If it does not, as in maintenance mode, no run may begin.
    /// </param>
    public static void StartWorkerIfNeeded(IAgentNode node, Policy policy, Func<bool> isMonitored)
    {
        var cib = node.ReadCib();
        // A worker notices the change itself. And unless the token is free or missing, no run could begin.
        if (node.IsWorkerRunning || cib.Token is { State: not TokenState.Free })
            return;
        var rehearsals = cib.Rehearsal is null ? null : node.ReadRehearsals();
        var (kernel, due) = node.ReadDue(policy);
        if (WorkerStart.IsNeeded(node, new MonitorView(policy, cib, kernel, due, rehearsals)) && isMonitored())
            node.StartWorker(isByHand: false);
    }
}
