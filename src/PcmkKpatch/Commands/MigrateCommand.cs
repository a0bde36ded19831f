namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch migrate: the package runs it after an upgrade. The agent would do the same, but it is stopped on a node
/// that is in its run. If the first release has left nothing on this node, it changes nothing.
/// </summary>
internal static class MigrateCommand
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Internal, "migrate", "take over what an older version has stored", [],
        _ => FirstReleaseFiles.AreLeft ? services.Preview((ports, _) => Execute(ports)) : Exit.NothingToDo)
    {
        Description = "Takes over what an older version has stored. The package runs it after an upgrade.",
        Example = "pcmk-kpatch migrate",
    };

    private static int Execute(NodePorts ports)
    {
        FirstReleaseFiles.Adopt(ports.Host);
        // The agent starts the worker when the cluster starts.
        if (!SystemdUnits.MayClusterRun())
            return Exit.NothingToDo;
        // An old worker may be about to release the token. So the guard cannot wait for a new one.
        if (Attempt.Run(new FirstReleaseUpgrade(ports, Terminal.Warn).UpdateCluster) is { } failure)
            Terminal.Warn($"the worker will try this again: {failure}");
        if (!WorkerLock.IsHeld())
            WorkerUnit.Start(WorkerUnit.ByTheCluster);
        return Exit.NothingToDo;
    }
}
