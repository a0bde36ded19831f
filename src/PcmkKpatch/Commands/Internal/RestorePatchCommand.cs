namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch restore-patch: systemd runs it at boot. It loads the persisted patch if kpatch.service does not. After a
/// run that failed, it loads the patch that this node had before (law 13).
/// </summary>
internal static class RestorePatchCommand
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Internal, "restore-patch", "load the patch that this node had before its boot", [],
        _ => services.Preview((ports, _) => Execute(ports)))
    {
        Description = "If no patch is in force, loads the persisted one in the place of kpatch.service, or the one "
            + "that this node had before a run that failed. pcmk-kpatch-restore.service runs it at boot, before the "
            + "cluster starts.",
        Example = "journalctl --boot --unit pcmk-kpatch-restore",
    };

    // If the load fails, the node starts its cluster all the same, and the worker notifies you.
    private static int Execute(NodePorts ports)
    {
        // Law 3.
        if (SystemdUnits.MayClusterRun())
            return Terminal.Refuse("the cluster runs on this node, so only a run may load a patch");
        _ = SelfCheckCommand.CheckBoot(ports);
        var keeper = new PatchKeeper(ports);
        foreach (var line in keeper.LoadPersisted(Thread.Sleep))
            Terminal.Print(line);
        if (keeper.RestoreAtBoot(Thread.Sleep) is { } result)
            Terminal.Print(result);
        // The self-check repeats it.
        _ = Attempt.Run(new CrashLog(new BootNotes(), ports, ThisHost.Now).NoteThisBoot);
        return Exit.NothingToDo;
    }
}
