namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch quarantine: the patches that have crashed a node, and the bad versions.</summary>
internal static class QuarantineCommand
{
    public static Subcommand Define(Services services)
    {
        var clear = Subcommand.Flag("--clear", "Allow them again");
        var names = Subcommand.Words("NAME", "With --clear: only these patches or packages");
        return new(
            CommandGroup.Trouble, "quarantine", "list or clear the patches and versions that no node gets",
            [clear, names], parsed => Execute(services, parsed.GetValue(clear), parsed.GetValue(names) ?? []))
        {
            Description = "Lists the patches after whose load a node has crashed, and the versions that you have taken "
                + "back with update --undo. No node of the cluster gets them until you clear them, on any node.",
            Example = "pcmk-kpatch quarantine --clear",
        };
    }

    private static int Execute(Services services, bool clears, string[] names)
    {
        if (names is [var first, ..] && !clears)
            return Terminal.Refuse($"'{first}': only --clear takes names");
        if (clears && OperatorAction.WhyNotHere() is { } why)
            return Terminal.Refuse(why);
        var (host, records) = (services.Host, new CibQuarantines(services.Host));
        // This node may have records that you have cleared on another one.
        if (clears)
            CrashRecords.Update(records, host, DateTimeOffset.UtcNow);
        var ours = CibAdmin.QueryOurs();
        var versions = ours.Log.Merge(new StoredMemory(host).ReadKept()).TakenBack;
        var known = versions.Select(one => one.Name).Concat(ours.Quarantines.Select(one => one.Patch));
        if (names.Except(known).FirstOrDefault() is { } unknown)
            return Terminal.Refuse($"'{unknown}' is not in the list, so nothing was changed: pcmk-kpatch quarantine");
        // A kernel comes together with the tools that are built with it.
        bool IsNamed(string name) => names.Length == 0 || names.Contains(name)
            || (InstalledPackage.IsOfKernel(name) && names.Contains(InstalledPackage.Kernel));
        if (clears && versions.Any(one => IsNamed(one.Name)))
            ClearVersions(services, one => IsNamed(one.Name));
        foreach (var one in clears ? [] : versions)
            Terminal.Print($"{one.Name} {one.Version}: you have taken it back");
        if (!clears && versions.Count > 0)
            Terminal.Print("To let the next update install one again: pcmk-kpatch quarantine --clear NAME");
        ours = ours with { Quarantines = [.. ours.Quarantines.Where(one => IsNamed(one.Patch))] };
        return HandlePatches(host, records, ours, clears, hasVersions: versions.Count > 0);
    }

    private static void ClearVersions(Services services, Func<InstalledPackage, bool> isNamed)
    {
        var allowed = services.Preview((ports, _) => new UpdateMemory(ports, ThisHost.Now).Allow(isNamed));
        foreach (var one in allowed)
            Terminal.Print($"{one.Name} {one.Version}: the next update can install it again");
        var names = LackingPackages.Name([.. allowed.Select(one => one.Name).Distinct()]);
        OperatorAction.Announce(services.Host, Event.QuarantineCleared, $"can be installed again: {names}");
    }

    private static int HandlePatches(
        ThisHost host, CibQuarantines records, CibAdmin.Ours ours, bool clears, bool hasVersions)
    {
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
            Terminal.Print($"On {first.Node}, see how it crashed, {Catalogue.WhereCrashesAre}");
            Terminal.Print("Only if the patch was not the cause, allow it again: pcmk-kpatch quarantine --clear"
                + (hasVersions ? $" {first.Patch.AsWord()}" : ""));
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
        if (quarantines.Count + unpublished.Count == 0 && !hasVersions)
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
