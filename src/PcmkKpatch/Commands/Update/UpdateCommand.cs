using System.CommandLine;

namespace PcmkKpatch.Commands;

/// <summary>What you have typed.</summary>
/// <param name="Kind">On a cluster that follows an approved file, all updates are the approved ones.</param>
internal sealed record UpdateWish(UpdateKind Kind)
{
    /// <inheritdoc cref="UpdateRequest.Packages"/>
    public IReadOnlyList<string> Packages { get; init; } = [];

    public IReadOnlyList<string> Advisories { get; init; } = [];

    public IReadOnlyList<string> Cves { get; init; } = [];

    /// <summary>The text after --reason. Empty if there is none.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>The text after --at, or null.</summary>
    public string? At { get; init; }

    public bool IsConfirmed { get; init; }

    public bool Waits { get; init; }

    public bool AsJson { get; init; }

    /// <summary>The window that the timer has chosen, in the place of --at.</summary>
    public (DateTimeOffset From, DateTimeOffset? Until)? Window { get; init; }

    public string By { get; init; } = Caller.Name;

    public (DateTimeOffset From, DateTimeOffset? Until)? ReadTime(DateTimeOffset now, out string? error)
    {
        error = null;
        return At is null ? Window : TypedTime.FutureRange(At, now, TimeZoneInfo.Local, out error);
    }

    /// <summary>That request is what this command has placed, or would have. "3d" counts from then.</summary>
    public bool IsRepeatOf(UpdateRequest request) => !request.IsUnreadable && request.Packages.SequenceEqual(Packages)
        && request.Advisories.SequenceEqual(Advisories) && request.Cves.SequenceEqual(Cves)
        && request.Purpose == Purpose
        && (request.Kind == Kind || (request.Kind, Kind) is (UpdateKind.Approved, UpdateKind.All))
        && ReadTime(request.Since, out var error) is var time && error is null
        && (request.At, request.Until) == (time?.From, time?.Until);

    /// <summary>Says how far it is. With --json, the standard output only has the result.</summary>
    public void Say(string line) => (AsJson ? Console.Error : Console.Out).WriteLine(Terminal.Show(line));
}

/// <summary>pcmk-kpatch update: its options, and the withdrawal of a request.</summary>
internal static class UpdateCommand
{
    public const string HowToCancel = "To withdraw it: pcmk-kpatch update --cancel";

    private static readonly Option<bool> s_security = Subcommand.Flag("--security", "Only security updates");
    private static readonly Option<bool> s_undo = Subcommand.Flag("--undo", "Take the last update back");
    private static readonly Option<bool> s_hook = Subcommand.Flag("--hook", "Have your hook do the work, not dnf");
    private static readonly Option<bool> s_reboot = Subcommand.Flag("--reboot", "With --hook: reboot after it");
    private static readonly Option<bool> s_yes = Subcommand.Flag("--yes", "Do not ask before it begins");
    private static readonly Option<bool> s_wait = Subcommand.Flag("--wait", "Stay until all nodes are done");
    private static readonly Option<bool> s_json = Subcommand.Json();

    private static readonly Option<string?> s_at = Subcommand.Text(
        "--at", "TIME", "From then on: 2026-12-05T22:00 or 3d. Or only within: 'Sat 22:00-04:00'");

    private static readonly Option<bool> s_monthly =
        Subcommand.Flag("--monthly", "For the timer: once a month, a day before a window, and for that window");

    private static readonly Option<bool> s_catchUp =
        Subcommand.Flag("--catch-up", "Bring the nodes that are behind to the versions of the last update");

    private static readonly Option<string[]> s_advisories =
        Subcommand.Texts("--advisory", "ID", "Only the updates for this advisory. You can repeat it");

    private static readonly Option<string[]> s_cves =
        Subcommand.Texts("--cve", "ID", "Only the updates for this CVE. You can repeat it");

    private static readonly Option<string?> s_reason =
        Subcommand.Text("--reason", "TEXT", "For the report, such as the number of the change");

    private static readonly Option<bool> s_cancel =
        Subcommand.Flag("--cancel", "Withdraw the request. A node that is installing finishes its run");

    private static readonly Option<bool> s_repair =
        Subcommand.Flag("--repair", "Repeat the update of this node, after it has failed");

    private static readonly Argument<string[]> s_packages =
        Subcommand.Words("PACKAGE", "Only these packages, also with --undo. For the kernel, name kernel");

    public static Subcommand Define(Services services)
    {
        Symbol[] ofChoice = [s_security, s_advisories, s_cves];
        Symbol[] ofRequest = [.. ofChoice, s_catchUp, s_undo, s_hook, s_reboot, s_at, s_reason, s_yes, s_wait, s_json];
        var command = new Subcommand(
            CommandGroup.Everyday, "update", "update the packages of all nodes, one node at a time",
            [.. ofRequest, s_monthly, s_cancel, s_repair, s_packages], parsed => Execute(services, parsed))
        {
            Description = "Shows which packages dnf would install, which kernel would run, and what fails over, and "
                + "asks. Then all nodes download and test their packages. If they agree on the versions, each node is "
                + "drained once, updated, rebooted, and gets its live patch. Windows and holds apply. Ctrl-C does not "
                + "withdraw the request, and you can repeat the command. Exit code 2 means that the update was "
                + "refused, or with --wait that it has failed, was withdrawn, or has left a node behind.",
            Example = "pcmk-kpatch update --security",
        };
        return command.Alone(s_cancel, [.. ofRequest, s_repair, s_packages]).Alone(s_repair, [.. ofRequest, s_packages])
            .Alone(s_security, s_hook, s_reboot, s_undo).Alone(s_undo, s_hook, s_reboot, s_advisories, s_cves)
            .Alone(s_catchUp, [.. ofChoice, s_undo, s_hook, s_reboot, s_packages])
            .Alone(s_hook, s_advisories, s_cves, s_packages)
            .Alone(s_monthly, s_cancel, s_repair, s_undo, s_catchUp, s_at, s_reason, s_wait, s_json);
    }

    /// <summary>From now on, no configuration that you restore lets that request run (law 14).</summary>
    public static void NoteWithdrawn(Services services, UpdateRequest request, string by) =>
        services.Preview((ports, _) => new UpdateMemory(ports, ThisHost.Now).NoteEnd(request, by));

    private static int Execute(Services services, ParseResult parsed)
    {
        // As in dnf, a value may be a list with commas.
        static List<string> Read(string[]? values) =>
        [
            .. (values ?? []).SelectMany(value => value.Split(',', StringSplitOptions.TrimEntries))
                .Distinct().Order(StringComparer.Ordinal),
        ];

        var (packages, advisories) = (Read(parsed.GetValue(s_packages)), Read(parsed.GetValue(s_advisories)));
        var cves = Read([.. (parsed.GetValue(s_cves) ?? []).Select(id => id.ToUpperInvariant())]);
        List<string> words = [.. packages, .. advisories, .. cves];
        if (words.Find(word => !UpdateRequest.IsPattern(word)) is { } wrong)
            return Terminal.Refuse($"'{wrong}' is not the name of a package, an advisory or a CVE");
        var purpose = parsed.GetValue(s_reason)?.Trim() ?? "";
        if (PlainText.Clean(purpose, UpdateRequest.LongestPurpose) != purpose)
            return Terminal.Refuse($"--reason takes one line of at most {UpdateRequest.LongestPurpose} characters");
        if (parsed.GetValue(s_reboot) && !parsed.GetValue(s_hook))
            return Terminal.Refuse("--reboot needs --hook. An update with dnf always reboots the nodes");
        if (parsed.GetValue(s_cancel))
            return Cancel(services, new CibUpdates());
        if (parsed.GetValue(s_repair))
            return UpdateRepair.Execute();
        var kind = parsed switch
        {
            _ when parsed.GetValue(s_reboot) => UpdateKind.HookAndReboot,
            _ when parsed.GetValue(s_hook) => UpdateKind.Hook,
            _ when parsed.GetValue(s_undo) => UpdateKind.Undo,
            _ when parsed.GetValue(s_catchUp) => UpdateKind.CatchUp,
            _ => parsed.GetValue(s_security) ? UpdateKind.Security : UpdateKind.All,
        };
        var wish = new UpdateWish(kind)
        {
            Packages = packages,
            Advisories = advisories,
            Cves = cves,
            Purpose = purpose,
            At = parsed.GetValue(s_at),
            IsConfirmed = parsed.GetValue(s_yes),
            Waits = parsed.GetValue(s_wait),
            AsJson = parsed.GetValue(s_json),
        };
        return parsed.GetValue(s_monthly)
            ? MonthlyRequest.Execute(services, wish)
            : new UpdateRequester(services, new CibUpdates(), wish).Execute();
    }

    private static int Cancel(Services services, CibUpdates updates)
    {
        // The nodes may change it at the same moment.
        while (updates.Read() is { } request)
        {
            if (!request.IsUnreadable)
                NoteWithdrawn(services, request, Caller.Name);
            // A node may have deleted it since, because it has ended.
            if (!updates.Swap(request, null) && updates.Read()?.Id == request.Id)
                continue;
            var what = $"withdrawn: {request.DescribeWithOrigin()}";
            Terminal.Print(what);
            OperatorAction.Announce(services.Host, Event.UpdateWithdrawn, what);
            if (request.Kind == UpdateKind.Approved)
                Terminal.Print("The nodes request it again, as it is approved. To stop them: pcmk-kpatch hold --all");
            else if (request is { Done.Count: > 0, IsUndo: false })
            {
                Terminal.Print($"{string.Join(", ", request.Done)} had it already, so the nodes may differ now. To "
                    + "update the others: pcmk-kpatch update. To take it back: pcmk-kpatch update --undo");
            }

            if (services.Tokens.Read() is { State: TokenState.Held } token)
                Terminal.Print($"{token.Node} ends its run by itself. If it is installing, it finishes that first");
            return Exit.NothingToDo;
        }

        Terminal.Print("no update is requested");
        return Exit.NothingToDo;
    }
}
