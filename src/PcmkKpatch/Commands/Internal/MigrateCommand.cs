namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch migrate: the package runs it after an upgrade. The agent would do the same, but it is stopped on a node
/// in standby. If the first release has left nothing on this node, it changes nothing.
/// </summary>
internal static class MigrateCommand
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Internal, "migrate", "take over what an older version has stored", [], _ => Execute(services.Host))
    {
        Description = "Takes over what an older version has stored. The package runs it after an upgrade.",
        Example = "pcmk-kpatch migrate",
    };

    private static int Execute(IHost host)
    {
        if (!FirstReleaseFiles.AreLeft)
            return Exit.NothingToDo;
        FirstReleaseFiles.Adopt(host);
        // The worker converts the rest. If the cluster is down, the agent starts it later.
        if (SystemdUnits.MayClusterRun() && !WorkerLock.IsHeld())
            WorkerUnit.Start(WorkerUnit.ByTheCluster);
        return Exit.NothingToDo;
    }
}
