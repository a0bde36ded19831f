namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch hold: lists the holds, or prevents new runs on one node or on all nodes. A run that already has the
/// token continues. To end it, use "abort".
/// </summary>
internal sealed class HoldCommand(IHost host)
{
    public static Subcommand Define(Services services)
    {
        var node = Subcommand.Word("NODE", "The node");
        var all = Subcommand.Flag("--all", "All nodes together");
        var until = Subcommand.Text("--until", "TIME", "The end of the hold: 2026-12-01, 2026-12-01T06:00 or 3d");
        var reason = Subcommand.Text("--reason", "TEXT", "Why. pcmk-kpatch status shows it");
        var clear = Subcommand.Flag("--clear", "Remove the hold");
        var command = new Subcommand(
            CommandGroup.Everyday, "hold", "keep a node, or all nodes, from being patched; or list the holds",
            [all, until, reason, clear, node],
            parsed =>
            {
                var hold = new HoldCommand(services.Host);
                var name = parsed.GetValue(node);
                if (name is null && !parsed.GetValue(all))
                    return List();
                return parsed.GetValue(clear)
                    ? hold.Clear(name)
                    : hold.Place(name, parsed.GetValue(until), parsed.GetValue(reason));
            })
        {
            Description = "Prevents new runs on one node, or on all nodes. A run that has begun continues. Without a "
                + "node and --all, it lists the holds and changes nothing.",
            Example = "pcmk-kpatch hold node2 --until 3d --reason 'new disks'",
        };
        return command.Alone(all, node).Alone(clear, until, reason).Needs([clear, until, reason], all, node);
    }

    private static int List()
    {
        var stored = CibHolds.ReadStored();
        foreach (var hold in stored)
            Terminal.Print($"{HoldStatus.Of(hold)}{(hold.Hold.InForce(DateTimeOffset.UtcNow) ? "" : " (over)")}");
        if (stored.Count == 0)
            Terminal.Print("no node is held");
        return Exit.NothingToDo;
    }

    private int Place(string? node, string? end, string? reason)
    {
        string? error = null;
        var until = end is null ? null : TypedTime.Future(end, DateTimeOffset.UtcNow, TimeZoneInfo.Local, out error);
        if (error is null && node is not null)
            node = FindNode(node, out error);
        if (error is not null)
            return Terminal.Refuse(error);

        var hold = Hold.Of(node, until, reason ?? "", Caller.Name);
        if ((FindConflict(hold) ?? OperatorAction.WhyNotHere()) is { } why)
            return Terminal.Refuse(why);

        OperatorAction.WaitUntilIdle();
        // Another administrator may have placed one during the wait.
        if (FindConflict(hold) is { } conflict)
            return Terminal.Refuse(conflict);

        CibHolds.Place(hold);
        var after = CibHolds.ReadStored();
        foreach (var ours in after.Where(stored => stored.Hold == hold))
            Terminal.Print($"held: {HoldStatus.Of(ours)}");
        var because = hold.Reason.Length > 0 ? $" ({hold.Reason})" : "";
        OperatorAction.Announce(host, Event.HoldPlaced, $"held: {node ?? "every node"}{because}");
        Print("also held", after.Where(stored => stored.Hold != hold));
        var effect = node is null
            ? "No node starts while the hold is in force. A node that has started finishes first."
            : "No run begins there. A run that has begun continues.";
        Terminal.Print($"{effect} To remove the hold: {Hold.HowToClear(node)}");
        return Exit.NothingToDo;
    }

    private int Clear(string? node)
    {
        if (OperatorAction.WhyNotHere() is { } why)
            return Terminal.Refuse(why);
        OperatorAction.WaitUntilIdle();
        var cleared = CibHolds.Clear(node);
        // The hold of a node that was removed can be cleared, too. So ask the cluster for the name only now.
        if (cleared.Count == 0 && node is not null)
        {
            if (FindNode(node, out var error) is not { } known)
                return Terminal.Refuse(error!);
            if (known != node)
                return Clear(known);
        }

        foreach (var hold in cleared)
            Terminal.Print($"no longer held: {HoldStatus.Of(hold)}");
        if (cleared.Count > 0)
            OperatorAction.Announce(host, Event.HoldCleared, $"no longer held: {node ?? "all nodes together"}");
        else
            Terminal.Print(node is null ? "there is no hold of all nodes" : $"there is no hold of {node}");
        Print("also held", CibHolds.ReadStored());
        return Exit.NothingToDo;
    }

    /// <summary>The command that removes the hold of this node, or that of all nodes.</summary>
    // The hold in force may be a change freeze. If yours replaced it, you would end the freeze when you clear yours.
    // But you can repeat your own hold, also with another end: a playbook does that on all nodes at once. If there is a
    // reason, it tells which hold is meant, because your colleague may run the playbook the next time.
    private static string? FindConflict(Hold hold)
    {
        var before = CibHolds.ReadStored().Where(stored => stored.Node == hold.Node).ToList();
        if (before.Count > 1)
            return $"there is more than one hold. Remove them first: {Hold.HowToClear(hold.Node)}";
        bool IsSame(Hold old) => old.Reason == hold.Reason && (hold.Reason.Length > 0 || old.By == hold.By);
        var other = before.Find(stored => stored.Hold.InForce(DateTimeOffset.UtcNow) && !IsSame(stored.Hold));
        return other is null
            ? null
            : $"already held: {HoldStatus.Of(other)}. Continue without a hold of your own, and do not clear this one "
                + $"at the end. To replace it, clear it first: {Hold.HowToClear(hold.Node)}";
    }

    // Prints the holds that are in force.
    private static void Print(string head, IEnumerable<StoredHold> holds)
    {
        foreach (var hold in holds.Where(stored => stored.Hold.InForce(DateTimeOffset.UtcNow)))
            Terminal.Print($"{head}: {HoldStatus.Of(hold)}");
    }

    // Remote and guest nodes are never patched, so they cannot be held.
    private static string? FindNode(string typed, out string? error)
    {
        var names = CrmMon.Ask().Nodes.Where(known => known.IsMember).Select(known => known.Name).ToList();
        var node = Names.FindNode(typed, names);
        error = node is null
            ? $"this cluster has no node {typed} that could be patched; its nodes are {string.Join(", ", names)}"
            : null;
        return node;
    }
}
