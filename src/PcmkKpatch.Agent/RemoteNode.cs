using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Ocf;

/// <summary>A remote or guest node. No run ever begins there, so the agent only says what you must do.</summary>
internal static class RemoteNode
{
    // On a cluster node, the executor has another name. If you run the agent by hand, the installed packages decide. If
    // both are installed, the worker checks it.
    public static bool IsThisNode =>
        OcfEnvironment.IsByRemoteExecutor
        || (Tool.Find("pacemakerd") is null && Tool.Find("pacemaker-remoted") is not null);

    /// <summary>Publishes the state of the node.</summary>
    /// <returns>True if you must act.</returns>
    public static bool Publish(SysKernel sys, NodePublisher publisher, Policy policy, ILogger log)
    {
        var kernel = sys.ReadBriefly();
        var state = DueWork.Find(reboot: null, sys.Choose(policy.Patch, kernel.Release), kernel) switch
        {
            [{ Unusable: { } issue }] => NodeState.RequireAction(issue.Why, issue.Id),
            [{ Work.Patch: { } patch }] => NodeState.RequireAction(
                $"{patch.Name} must be loaded by hand, because no run starts on a remote or guest node"),
            _ => NodeState.Idle,
        };
        try
        {
            // No worker publishes it later, so this does not wait until the cluster is idle.
            publisher.PublishAll(kernel, rehearsed: null, state, onlyIf: () => true);
        }
        catch (ToolFailedException e)
        {
            log.NotPublished(e.Message);
        }

        return state.ActionRequired;
    }
}
