namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// A node is only rebooted if the administrator configured that: after an unhealthy load, into a newer kernel, or for
/// an update. It is never rebooted while packages are changed, because systemd only prevents that since 257.
/// </summary>
internal sealed class RebootIsConfigured(World world) : Law(world)
{
    public override void Rebooting(SimNode node)
    {
        if (node.IsChangingPackages)
            Violated($"{node} is rebooted while packages are changed");
        CheckCibVersion(node);
        if (node.Disk.Journal is { Phase: Phase.Reboot } planned
            && (planned.Policy.Reboot != KernelReboot.No || planned.Update is not null))
        {
            CheckPlanned(node, planned);
            return;
        }

        if (!World.RebootWasConfigured)
            Violated($"{node} is rebooted, which is not configured");
        if (node.Disk.Journal is not { Phase: Phase.Rollback, Policy.Rollback: Rollback.Reboot })
            Violated($"{node} is rebooted in phase {node.Disk.Journal?.Phase}");
    }

    public override void Leaving(SimNode node) => CheckCibVersion(node);

    // With faults, the administrator may have changed the configuration since the run raised the version.
    private void CheckCibVersion(SimNode node)
    {
        if (node.Partition?.Cib.HasManyUpdates == false && World.Faults is NoFaults)
            Violated($"{node} leaves, and its empty status may replace that of the cluster when it joins");
    }

    private void CheckPlanned(SimNode node, Run run)
    {
        if (!run.Work.IsRebootRequested)
            Violated($"{node} is rebooted before its journal says so");
        // With faults, the administrator may have chosen another one since.
        if (node.Disk.Boot.NextKernel != run.Work.Kernel && World.Faults is NoFaults)
            Violated($"{node} is rebooted into {node.Disk.Boot.NextKernel}, not into {run.Work.Kernel}");
    }
}
