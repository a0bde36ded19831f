namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch quarantine: the patches after whose load a node has crashed.</summary>
internal static class QuarantineCommand
{
    public static Subcommand Define(Services services)
    {
        var clear = Subcommand.Flag("--clear", "Allow these patches again");
        return new(
            CommandGroup.Trouble, "quarantine", "list or clear the patches that crashed a node", [clear],
            parsed => Execute(services.Host, parsed.GetValue(clear)))
        {
            Description = "Lists the patches after whose load a node has crashed. No node of the cluster loads "
                + "them until you clear them, on any node.",
            Example = "pcmk-kpatch quarantine --clear",
        };
    }

    private static int Execute(ThisHost host, bool clears)
    {
        if (clears && OperatorAction.WhyNotHere() is { } why)
            return Terminal.Refuse(why);
        var records = new CibQuarantines(host);
        // This node may have records that you have cleared on another one.
        if (clears)
            CrashRecords.Update(records, host, DateTimeOffset.UtcNow);
        var ours = CibAdmin.QueryOurs();
        var quarantines = ours.Quarantines;
        foreach (var one in quarantines)
        {
            if (clears)
                records.Clear(one);
            var cause = one.IsRejection ? "the approved file rejects it" : $"{one.Node} crashed with it";
            var crash = $"{one.Patch} (build {one.Build}): {cause}, noted {TimeText.Utc(one.Since)}";
            Terminal.Print(clears ? $"{crash}. It can be loaded again" : crash);
        }

        if (!clears && quarantines.FirstOrDefault(one => !one.IsRejection) is { } first)
        {
            Terminal.Print($"To see how it crashed, run on {first.Node}: journalctl -k -b -1");
            Terminal.Print("Only if the patch was not the cause, allow it again: pcmk-kpatch quarantine --clear");
        }

        var patches = string.Join(", ", quarantines.Select(one => one.Patch).Distinct());
        if (clears && quarantines.Count > 0)
            OperatorAction.Announce(host, Event.QuarantineCleared, $"can be loaded again: {patches}");
        var unpublished = records.ReadOwn().Where(own => !quarantines.Any(one => one.Build == own.BuildId))
            .Where(own => !records.IsPublished(own)).ToList();
        foreach (var own in unpublished)
            Terminal.Print($"{own.Patch} (build {own.BuildId}): {host.Node} crashed with it, not published yet");
        if (FindUnreadable(ours) is { } issue)
            return Terminal.Refuse(new RequiredAction(issue.Why, issue.Remedy).ToString());
        if (quarantines.Count + unpublished.Count == 0)
            Terminal.Print("no patch is quarantined");
        return Exit.NothingToDo;
    }

    private static Issue? FindUnreadable(CibAdmin.Ours ours) => ours.Unreadable
        .Where(name => name.StartsWith(CibAdmin.QuarantinePrefix, StringComparison.Ordinal))
        .Select(name => Catalogue.RecordUnreadable.With(name)).FirstOrDefault();
}

/// <summary>
/// pcmk-kpatch end-probation: systemd runs it when the probation of a patch is over, or at an orderly shutdown. Then
/// the patch did not crash this node.
/// </summary>
internal static class EndProbationCommand
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Internal, "end-probation", "end the probation of a patch", [], _ => Execute(services.Host))
    {
        Description = "Ends the probation of a patch. pcmk-kpatch-probation.service runs it.",
        Example = "systemctl stop pcmk-kpatch-probation",
    };

    // If the run has not ended, or a worker takes care of it, the probation continues. So does one of an earlier boot,
    // because that boot did not end with an orderly shutdown.
    private static int Execute(ThisHost host)
    {
        if (new ProbationStore().Read() is { } probation && probation.Boot == host.BootId
            && (probation.EndsAt is not null || !(File.Exists(Paths.Journal) || WorkerLock.IsHeld())))
            ProbationStore.Delete();
        return Exit.NothingToDo;
    }
}
