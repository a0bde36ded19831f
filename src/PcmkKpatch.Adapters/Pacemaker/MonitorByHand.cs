namespace PcmkKpatch.Pacemaker;

/// <summary>What "pcs resource debug-monitor" does. The agent sees the same as in a probe.</summary>
internal static class MonitorByHand
{
    private const int NotRunning = 7;
    private const int RunningPromoted = 8;
    private const int UnitIsNotActive = 3;

    /// <returns>Whether the resource runs on this node. Null if that is not certain.</returns>
    public static bool? Run(ResourceView resource, TimeSpan limit)
    {
        // crm_resource can run neither these nor a unit: cli_resource_execute() in tools/crm_resource_runtime.c.
        if (resource.Bundle is not null || !resource.Nodes.Contains(CrmNode.LocalName()))
            return null;
        if (resource.Agent.Split(':', 2) is ["systemd", var unit])
        {
            return Tool.TryRun("systemctl", ["is-active", "--quiet", "--", unit], limit).ExitCode switch
            {
                0 => true,
                UnitIsNotActive => false,
                _ => null,
            };
        }

        // In a unit of its own, because an agent may need what the unit of the worker forbids.
        string[] arguments =
        [
            "--quiet", "--collect", "--wait", $"--property=RuntimeMaxSec={Math.Ceiling(limit.TotalSeconds)}",
            $"--property=SuccessExitStatus={RunningPromoted}", "--description=A monitor at the end of a soak",
            Tool.Find("crm_resource") ?? "crm_resource", "--force-check", $"--resource={resource.Id}",
        ];
        return Tool.TryRun("systemd-run", arguments, limit).ExitCode switch
        {
            0 or RunningPromoted => true,
            // The agent of a clone lacks what the cluster tells it about its instance.
            NotRunning when !resource.IsClone => false,
            _ => null,
        };
    }
}
