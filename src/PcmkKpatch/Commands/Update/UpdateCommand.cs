using System.CommandLine;

namespace PcmkKpatch.Commands;

/// <summary>What you have typed.</summary>
/// <param name="Kind">On a cluster that follows an approved file, all updates are the approved ones.</param>
internal sealed record UpdateWish(UpdateKind Kind)
{
    /// <summary>The packages of an undo.</summary>
    public IReadOnlyList<string> Packages { get; init; } = [];

    /// <summary>The text after --at, or null.</summary>
    public string? At { get; init; }

    public bool IsConfirmed { get; init; }

    public bool Waits { get; init; }

    public bool AsJson { get; init; }

    public DateTimeOffset? ReadTime(DateTimeOffset now, out string? error)
    {
        error = null;
        return At is null ? null : TypedTime.Future(At, now, TimeZoneInfo.Local, out error);
    }

    /// <summary>That request is what this command has placed, or would have. "3d" counts from then.</summary>
    public bool IsRepeatOf(UpdateRequest request) => !request.IsUnreadable && request.Packages.SequenceEqual(Packages)
        && (request.Kind == Kind || (request.Kind, Kind) is (UpdateKind.Approved, UpdateKind.All))
        && request.At == ReadTime(request.Since, out var error) && error is null;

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
        "--at", "TIME", "Begin then, or in the first window after that: 2026-12-05T22:00 or 3d");

    private static readonly Option<bool> s_cancel =
        Subcommand.Flag("--cancel", "Withdraw the request. A node that is installing finishes its run");

    private static readonly Option<bool> s_repair =
        Subcommand.Flag("--repair", "Repeat the update of this node, after it has failed");

    private static readonly Argument<string[]> s_packages =
        Subcommand.Words("PACKAGE", "With --undo: only these packages. For the kernel, name kernel");

    public static Subcommand Define(Services services)
    {
        Symbol[] ofRequest = [s_security, s_undo, s_hook, s_reboot, s_at, s_yes, s_wait, s_json];
        var command = new Subcommand(
            CommandGroup.Everyday, "update", "update the packages of all nodes, one node at a time",
            [.. ofRequest, s_cancel, s_repair, s_packages], parsed => Execute(services, parsed))
        {
            Description = "Shows which packages dnf would install, which kernel would run, and what fails over, and "
                + "asks. Then all nodes download and test their packages. If they agree on the versions, each node is "
                + "drained once, updated, rebooted, and gets its live patch. Windows and holds apply. Ctrl-C does not "
                + "withdraw the request, and you can repeat the command. Exit code 2 means that the update was "
                + "refused, or with --wait that it has failed or was withdrawn.",
            Example = "pcmk-kpatch update --security",
        };
        return command.Alone(s_cancel, [.. ofRequest, s_repair]).Alone(s_repair, ofRequest)
            .Alone(s_security, s_hook, s_reboot, s_undo).Alone(s_undo, s_hook, s_reboot);
    }

    private static int Execute(Services services, ParseResult parsed)
    {
        var packages = parsed.GetValue(s_packages) ?? [];
        if (packages is [var first, ..] && !parsed.GetValue(s_undo))
            return Terminal.Refuse($"'{first}': only --undo takes the names of packages");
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
            _ => parsed.GetValue(s_security) ? UpdateKind.Security : UpdateKind.All,
        };
        var wish = new UpdateWish(kind)
        {
            Packages = [.. packages.Distinct().Order(StringComparer.Ordinal)],
            At = parsed.GetValue(s_at),
            IsConfirmed = parsed.GetValue(s_yes),
            Waits = parsed.GetValue(s_wait),
            AsJson = parsed.GetValue(s_json),
        };
        return new UpdateRequester(services, new CibUpdates(), wish).Execute();
    }

    private static int Cancel(Services services, CibUpdates updates)
    {
        // The nodes may change it at the same moment.
        while (updates.Read() is { } request)
        {
            if (!updates.Swap(request, null))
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
