namespace PcmkKpatch.Core.Service;

/// <summary>
/// Starts the worker now if the next monitor would. Each change of the cluster's configuration reaches the disk of
/// every node, and there pcmk-kpatch-wake.path has this called. So a command wakes all nodes by writing its request to
/// the CIB, if <see cref="WorkerStart"/> knows that request.
/// </summary>
public static class WakeUp
{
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
