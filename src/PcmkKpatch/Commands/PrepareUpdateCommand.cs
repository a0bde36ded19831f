namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch prepare-update: the worker starts it, and reads its result when it has ended.</summary>
internal static class PrepareUpdateCommand
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Internal, "prepare-update", "download and test the packages of the requested update", [],
        _ => Execute(services))
    {
        Description = "Downloads the packages of an update, and tests their transaction. The worker runs it.",
        Example = $"journalctl --unit {Updater.PreparationUnit}",
    };

    private static int Execute(Services services)
    {
        var folder = new UpdateFolder(Paths.Updates);
        if (new CibUpdates().Read() is not { IsUnreadable: false } request || folder.Read(request.Id) is not null)
            return Terminal.Refuse("there is no update to prepare");
        // If this is killed, it is not started again and again.
        var prepared = new PreparedUpdate(request.Id);
        folder.Write(prepared with { Problem = $"the download broke off: journalctl -u {Updater.PreparationUnit}" });
        var approved = new Candidates().ReadKept().FirstOrDefault(kept => kept.Id == request.Digest)?.Approval;
        prepared = FindObstacle(services.Host.Node) is { } problem
            ? prepared with { Problem = problem }
            : new UpdateDownload(Paths.Downloads, approved).Prepare(
                request, services.Kernel.Read().Release, WantsPatch(services.Host.ReadPolicy()));
        folder.Write(prepared);
        Terminal.Print(prepared.Problem ?? $"ready to update {PackageUpdate.Of(prepared).Describe()}");
        return Exit.NothingToDo;
    }

    /// <summary>False if the parameter patch names a file.</summary>
    public static bool WantsPatch(Policy? policy) => policy?.Patch is not ['/', ..];

    private static string? FindObstacle(string node)
    {
        if (DnfUpdate.FindObstacle() is { } why)
            return Catalogue.UpdateNoDnf.With(node, why).ToString();
        return ClusterSoftware.FindUnblockable() is { } unit
            ? $"systemd does not know our drop-in for {unit}; run: systemctl daemon-reload"
            : null;
    }
}
