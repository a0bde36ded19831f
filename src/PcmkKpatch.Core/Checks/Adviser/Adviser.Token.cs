namespace PcmkKpatch.Core.Checks;

/// <summary>What the token says: about the run that holds it, or about the one that has halted the rollout.</summary>
public sealed partial class Adviser
{
    private Advice? AboutToken()
    {
        switch (Token?.State)
        {
            case null:
                return AboutMissingToken();
            case TokenState.Free:
                return null;
            case TokenState.Unreadable:
                return new(
                    $"this version cannot read what another node wrote about the rollout: {Token.Text}",
                    "another node runs a newer pcmk-kpatch: upgrade this node");
            case TokenState.Halted:
                return AboutUndo(Token) ?? AboutHalt(Token);
        }

        var holder = View.Node(Token.Node);
        if (holder is not { Online: true, Pending: false })
            return AboutReboot(Token, holder) ?? AboutAbsentHolder(Token, Token.Node, holder);
        if (Token.Node == View.LocalNode && !seen.Here.WorkerAlive)
            return AboutRequiredAction() ?? AboutMissingWorker(Token.Node);
        return Token.State == TokenState.Parked ? AboutParkedNode(Token, holder) : AboutRun(Token, holder);
    }

    // A node that is on hold does not say that it also waits for your permission.
    private Advice? AboutMissingToken() =>
        View.Nodes.Any(node => NodeState.Parse(node.State).IsWaitingForPermission)
            ? new($"no rollout is allowed{DescribeDue()}", Steps.HowToAllow())
            : null;

    private Advice AboutHalt(Token token)
    {
        var whatToDo = Steps.HowToContinue();
        var isHolderDown = View.Node(token.Node) is { Online: false };
        var failed = View.Node(token.FailedNode!);
        var first = failed is { Online: false } ? $"{Outages.HowToStart(failed.Name)}. Then " : "";
        return !isHolderDown || !token.WasTakenFromNode
            ? new($"halted by {token.Node}: {token.Reason}", first + whatToDo)
            : new(
                $"halted, and {token.Node} is down: {token.Reason}",
                $"{HowToBringBack(token.Node)}. Then {whatToDo}");
    }

    private static string HowToBringBack(string node) =>
        $"{Outages.HowToStart(node)}. Only if it will never come back: "
        + $"pcs cluster node remove {node.AsWord()} --skip-offline --force";

    private Advice AboutMissingWorker(string node) => Journal == new JournalEntry(null)
        ? new($"{node} still counts as being in a run, but has none", "let the other nodes continue: pcmk-kpatch abort")
        : new($"{node} has an unfinished run but no worker", StartWorker);

    // The worker also notices if a service that is down needs the parked node. What it publishes only decides which of
    // two texts is shown; see WhyOf.
    private Advice AboutParkedNode(Token token, NodeView holder)
    {
        var node = token.Node;
        var outage = seen.Outage.OrNull();
        var state = NodeState.Parse((node == View.LocalNode ? seen.Here.ActionRequired?.Why : null) ?? holder.State);
        if (outage is null && !state.Text.StartsWith(NodeState.Outage, StringComparison.Ordinal))
        {
            var whatToDo = ParkedAdvice.Find(token, View, seen.Update?.Kind);
            return AboutUndo(token, state) ?? new($"{node} is parked: {token.Reason}", whatToDo);
        }

        var services = outage is null ? "" : $": {string.Join(", ", outage.Services)}";
        return new(
            $"{node} is parked: {NodeState.Outage}{services}. It is parked because: {token.Reason}",
            $"only {node} can run them. To start them on its kernel as it is, run on {node}: pcmk-kpatch abort");
    }

    // You have already answered the failure. Null if you have not.
    private Advice? AboutUndo(Token token, NodeState? parked = null)
    {
        if (seen.Update is not { IsUndo: true } undo || !undo.Answers(token))
            return seen.Update is { IsUndo: true } ? AboutRefusedUpdate() : null;
        if (parked?.Text.StartsWith(NodeState.NoUndo, StringComparison.Ordinal) != true)
            return new($"{undo.Failure?.Node ?? token.Node} has failed, and the nodes get ready for the undo", null);
        return (token.Node == View.LocalNode ? AboutRequiredAction() : null)
            ?? new($"{token.Node} is parked: {WhyOf(parked)}", AskOn(token.Node));
    }

    private Advice AboutRun(Token token, NodeView holder)
    {
        var isHere = token.Node == View.LocalNode;
        if (isHere && AboutRequiredAction() is { } advice)
            return advice;
        var state = NodeState.Parse(holder.State);
        if (state.IsRunBlocked)
            return new($"{token.Node}: {WhyOf(state)}", AskOn(token.Node));
        if (seen.Outage.Unknown is { } unknown)
            return new($"a service is down, and it may need {token.Node}: {unknown}", "see what is down: pcs status");
        var doing = state.IsHandover ? "hands its services over, and returns unchanged" : "is being patched";
        doing = token.IsRehearsal ? "is in a rehearsal" : doing;
        if (seen.TokenIsOld)
        {
            return new(
                $"{token.Node} {doing} (since {token.Since}), which is longer than a run takes",
                isHere
                    ? "see below what it waits for. To return it to service: pcmk-kpatch abort"
                    : AskOn(token.Node));
        }

        var summary = state.RunPhase switch
        {
            Phase.Pause => $"{token.Node} is patched and in its pause; its run began {token.Since}",
            Phase.Rollback => $"{token.Node} is unhealthy, and is rebooted to undo its run",
            Phase.Trial when state.Text.Length > 0 => $"{token.Node} is not patched yet: {WhyOf(state)}",
            _ => $"{token.Node} {doing} (since {token.Since})",
        };
        var ifHookHangs = $"nothing. Only if the hook hangs, end it. On {token.Node}: pcmk-kpatch abort";
        return new(summary, null) { Hint = state.RunPhase?.CallsHook() == true ? ifHookHangs : null };
    }

    private Advice? AboutReboot(Token token, NodeView? holder)
    {
        if (!token.IsReboot || holder is null or { Unclean: true })
            return null;
        if (seen.TokenIsOld && TokenChecks.DescribeOverdue(token) is var overdue)
            return new(overdue.Why, overdue.Remedy);
        var doing = token.Use == TokenUse.Update ? "installing updates and rebooting" : "rebooting as part of its run";
        return new($"{token.Node} is {doing} (since {token.Since}), as far as is known", null)
        {
            IsUnknown = true,
            Hint = $"unknown, because {token.Node} cannot be asked from here. On {token.Node}: pcmk-kpatch status",
        };
    }

    private static Advice AboutJoiningNode(string name) => new(
        $"{name} is joining the cluster; it finishes its own run", Catalogue.ClusterPending.With(name).Remedy);

    private static Advice AboutAbsentHolder(Token token, string name, NodeView? holder) => holder switch
    {
        null => new(
            $"{name} was in its run, but is no longer a node of this cluster",
            $"make sure that it is powered off; then type: pcmk-kpatch release --confirm {name.AsWord()}"),
        { Pending: true } => AboutJoiningNode(name),
        { Unclean: true } => new($"{name} was lost during patching and is not fenced yet", Outages.HowToFence(name)),
        _ when token.State == TokenState.Parked => new(
            $"{name} is down. It was parked: {token.Reason}",
            $"if you have rebooted it, wait until it is back. Otherwise {Outages.HowToStart(name)}. "
                + $"If {name} will never come back: pcmk-kpatch release"),
        // It crashed, or you rebooted it, or you stopped the cluster there.
        _ => new(
            $"{name} is down during its run",
            $"{Outages.HowToStart(name)}. It then finishes its own run. "
                + $"If {name} will never come back: pcmk-kpatch release"),
    };
}
