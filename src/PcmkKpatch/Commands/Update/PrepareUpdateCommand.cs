namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch prepare-update: the worker starts it, and reads its result when it has ended.</summary>
internal static class PrepareUpdateCommand
{
    public static Subcommand Define(Services services)
    {
        var id = Subcommand.Word("ID", "Only fetch the files of this prepared update that are gone or damaged");
        return new(
            CommandGroup.Internal, "prepare-update", "download and test the packages of the requested update", [id],
            parsed => parsed.GetValue(id) is { } prepared ? Complete(prepared) : Execute(services))
        {
            Description = "Downloads the packages of an update, and tests their transaction. The worker runs it.",
            Example = $"journalctl --unit {Updater.PreparationUnit}",
        };
    }

    private static int Complete(string id)
    {
        if (new UpdateFolder(Paths.Updates).Read(id) is not { } prepared)
            return Terminal.Refuse("no update with that id was prepared on this node");
        return Attempt.Run(() => DownloadFolder.Complete(prepared)) is { } failure
            ? Terminal.Refuse($"its files are gone, and cannot be fetched: {failure}")
            : Exit.NothingToDo;
    }

    private static int Execute(Services services)
    {
        var folder = new UpdateFolder(Paths.Updates);
        if (new CibUpdates().Read() is not { IsUnreadable: false } request || folder.Read(request.Id) is not null)
            return Terminal.Refuse("there is no update to prepare");
        // If this is killed, it is not started again and again.
        var prepared = new PreparedUpdate(request.Id);
        folder.Write(prepared with { Problem = $"the download broke off: journalctl -u {Updater.PreparationUnit}" });
        // On a parked node, the worker may have waited since before an upgrade, and could not read this record.
        if (Attempt.Run(WorkerUnit.RestartIfReplaced) is { } notRestarted)
            Terminal.Warn(notRestarted);
        var approved = request.Kind == UpdateKind.CatchUp && StoredMemory.ReadLog().Baseline is { } baseline
            ? new StoredMemory(services.Host).ReadBaseline(baseline)
            : new Candidates().ReadKept().FirstOrDefault(kept => kept.Id == request.Digest)?.Approval;
        var node = services.Host.Node;
        // On a parked node, the agent is stopped.
        var policy = services.Host.ReadPolicy() ?? JournalFile.OfThisNode.Read().Run?.Policy;
        var past = request.IsUndo ? LastUpdate.Read(request.Undoes, node, policy) : null;
        var download = new UpdateDownload(node, approved, past) { Bad = StoredMemory.ReadBadChanges() };
        prepared = FindObstacle(node) is { } problem
            ? prepared with { Problem = problem }
            : download.Prepare(request, services.Kernel.Read(), WantsPatch(policy));
        folder.Write(prepared);
        Terminal.Print(prepared.Problem ?? $"ready to update {InstallPackages.Of(prepared).Describe()}");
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
