namespace PcmkKpatch.Commands;

/// <summary>What is going on, in one sentence, and what you must do; null if you need not do anything.</summary>
internal sealed record Advice(string Summary, string? WhatToDo)
{
    /// <summary>What you can do next, if you need not do anything.</summary>
    public string? Hint { get; init; }
}

/// <summary>
/// Finds what to tell the user first. If several things are wrong, the first one in this order counts.
/// </summary>
internal sealed class StatusDiagnosis(StatusQuery query)
{
    private const string StartWorker = "start the worker: systemctl start pcmk-kpatch-run";

    private ClusterView View => query.Cluster.View;

    private Token? Token => query.Cluster.Token;

    private JournalEntry Journal => query.Here.Journal;

    private bool HasUnfinishedRun => Journal is { Damaged: not null } or { Run.Phase: not Phase.Acquire };

    // If the worker only waits for the token or a quarantine, the cluster knows better what to do now.
    private string? RequiredAction => query.Here.ActionRequired is { } text && !Blame.IsOnlyWaiting(text)
        && !IsAboutKnownQuarantine(text) ? text : null;

    private Issue? Agent => query.Cluster.AgentIssue;

    public Advice Explain() =>
        AboutOutage() ?? AboutWorker() ?? AboutIsolation() ?? AboutForgottenStandby() ?? AboutToken() ?? AboutAgent()
            ?? query.FindStoredProblems().FirstOrDefault() ?? AboutRefusedUpdate() ?? AboutThisNode()
            ?? AboutOtherNodes() ?? AboutQuarantine() ?? AboutBlockedNode() ?? AboutPostponedRun() ?? Idle();

    // A parked node has a text of its own, which also says why it is parked.
    private Advice? AboutOutage()
    {
        if (query.Outage.OrNull() is not { } outage || (outage.IsNodeNeeded && Token?.State == TokenState.Parked))
            return null;
        var (node, services) = (outage.Node, string.Join(", ", outage.Services));
        if (!outage.IsNodeNeeded)
        {
            return new(
                $"{services} is down: the drain of {node} has stopped it, and the cluster does not manage it now",
                HowToManage(outage));
        }

        var whatToDo = Token?.IsHeldOn(node) == true
            ? $"{node} returns by itself, unless its kernel is being changed. If it does not: pcs node unstandby {node}"
            : $"end the standby: pcs node unstandby {node}";
        return new($"{services} is down, and only starts if the standby of {node} ends", whatToDo);
    }

    private string HowToManage(RunOutage outage)
    {
        if (View.Maintenance)
            return "end the maintenance mode: pcs property set maintenance-mode=false";
        var nodes = View.Nodes.Where(node => node.Maintenance).Select(node => node.Name).ToList();
        var resources = outage.Services.Select(one => one.Service.Split(':')[0]).Distinct();
        return nodes.Count > 0
            ? $"end the maintenance mode: pcs node unmaintenance {string.Join(' ', nodes)}"
            : $"let the cluster manage it again: pcs resource manage {string.Join(' ', resources)}";
    }

    private Advice? AboutRefusedUpdate() => query.Cluster.Update is { IsRefused: true } update
        && Catalogue.UpdateRefused.With(update.RefusedBy, update.Reason) is var issue
        ? new(issue.Why, issue.Remedy)
        : null;

    private Advice Idle()
    {
        if (Agent is not null)
            return new(Agent.Why, null);
        if (Token is null)
        {
            var hint = $"when you are ready, {query.Steps.HowToAllow()}";
            return new($"no rollout is allowed{DescribeDue()}", null) { Hint = hint };
        }

        var idle = $"no node is being patched{DescribeDue()}";
        // Nothing is urgent, but the next rollout would wait for this.
        if (ClusterChecks.Check(View).FirstOrDefault() is { } issue)
            return new($"{idle}; {issue.Why}", null) { Hint = issue.Remedy };
        var waiting = View.Nodes.Select(node => NodeState.Parse(node.State)).FirstOrDefault(one => one.IsKeptWaiting);
        return new(waiting is null ? idle : $"{idle}; {WhyOf(waiting)}", null);
    }

    private string DescribeDue()
    {
        var due = View.Nodes.Where(node => NodeState.Parse(node.State).IsDue == true).Select(node => node.Name);
        // The state of a node does not say which of them.
        var what = query.Policy.Reboot == KernelReboot.No ? "a patch" : "a patch or a reboot";
        what = query.Cluster.Update is { IsRefused: false } ? "an update" : what;
        return string.Join(", ", due) is { Length: > 0 } names ? $", and {what} is due on {names}" : "";
    }

    private Advice? AboutAgent()
    {
        if (Agent is null or { Severity: Severity.Note })
            return null;
        string?[] steps = [Agent.Remedy, Agent.Command];
        var cause = Agent.Id == Catalogue.AgentParameter.Id ? "no node is patched, because a parameter is wrong: " : "";
        return new(cause + Agent.Why, string.Join(": ", steps.Where(step => !string.IsNullOrEmpty(step))));
    }

    // A check refuses the run there again and again.
    private Advice? AboutBlockedNode()
    {
        foreach (var node in View.Nodes.Where(node => node is { IsMember: true, Online: true }))
        {
            var state = NodeState.Parse(node.State);
            if (!state.IsBlocked)
                continue;
            if (ClusterChecks.Check(View).FirstOrDefault(issue => issue.Id == state.Cause) is { } shared)
                return new($"no node is patched, because {shared.Why}", shared.Remedy);
            var whatToDo = $"to see what to do, run on {node.Name}: pcmk-kpatch plan";
            return new($"{node.Name} is not patched: {WhyOf(state)}", whatToDo);
        }

        return null;
    }

    // You may only look after the window has closed. This requires no action, because the cause may be gone by now. The
    // next run checks it again.
    private Advice? AboutPostponedRun()
    {
        foreach (var history in query.Cluster.Histories)
        {
            var isWaiting = NodeState.Parse(View.Node(history.Node)?.State ?? "").IsKeptWaiting;
            if (isWaiting && history.Runs is [{ IsPostponed: true } last, ..])
                return new($"{history.Node} was not patched at {TimeText.Utc(last.Ended)}: {last.Reason}", null);
        }

        return null;
    }

    private Advice? AboutWorker()
    {
        if (query.Here.Stuck is not { } stuck)
            return null;
        const string SeeWhy = "see what it waits for: systemctl status pcmk-kpatch-run";
        // Without the delay: this is also the label of a metric, and must not change each time.
        var summary = $"{View.LocalNode}: {stuck.What}";
        return stuck switch
        {
            { Process: null } => new(summary, SeeWhy),
            { State: 'T' or 't' } => new(summary, $"let it continue: kill -CONT {stuck.Process}"),
            { State: 'D' } => new(
                $"{summary}; it waits in the kernel",
                $"see where: cat /proc/{stuck.Process}/stack; if that does not end, bring all other nodes online, then "
                    + HowToReboot()),
            _ => new(summary, $"{SeeWhy}; then restart it, so that it repeats this step: kill -KILL {stuck.Process}"),
        };
    }

    // This reboot does not stop services first.
    private string HowToReboot()
    {
        const string Reboot = "reboot the node: systemctl reboot --force";
        return View.Local is { Standby: true }
            ? Reboot
            : $"put the node in standby: pcs node standby {View.LocalNode}; wait until no resource is active there; "
                + $"then {Reboot}. When it is back: pcs cluster start --wait; pcs node unstandby {View.LocalNode}";
    }

    // The other nodes may be fine. This one only sees that it has lost them.
    private Advice? AboutIsolation()
    {
        if (View.QuorumByMembership)
            return null;
        var lost = View.Nodes.Where(node => node.IsLost).Select(node => node.Name).ToList();
        var others = lost.Count > 0 ? $", and cannot see {string.Join(", ", lost)}" : "";
        return new(
            $"{View.LocalNode} has no quorum{others}",
            "run on a node that has quorum: pcmk-kpatch status. If no node has it, bring the missing nodes back");
    }

    private Advice? AboutForgottenStandby()
    {
        var hasRunHere = query.Here.WorkerAlive || HasUnfinishedRun;
        var left = query.Cluster.LeftInStandby.Where(name => name != View.LocalNode || !hasRunHere);
        return left.Select(View.Node).OfType<NodeView>().Select(AboutStandbyWithoutToken).FirstOrDefault();
    }

    // The token was deleted, or taken from the node while it was down. Its run still ends the standby.
    private Advice AboutStandbyWithoutToken(NodeView node)
    {
        var name = node.Name;
        if (node.Pending)
            return AboutJoiningNode(name);
        if (node.IsLost)
            return new($"{name} is down, and still in the standby of its run", HowToBringBack(name));

        var isInRun = name != View.LocalNode && NodeState.Parse(node.State).RunPhase is not null;
        return isInRun
            ? new($"{name} is still in its run, although the token was taken away", null)
            : new($"{name} was left in standby without a run", $"end the standby: pcs node unstandby {name}");
    }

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
                    $"another node wrote a token that this version cannot read: {Token.Text}",
                    "another node runs a newer pcmk-kpatch: upgrade this node");
            case TokenState.Halted:
                return AboutHalt(Token);
        }

        var holder = View.Node(Token.Node);
        if (holder is not { Online: true, Pending: false })
            return AboutReboot(Token, holder) ?? AboutAbsentHolder(Token, Token.Node, holder);
        if (Token.Node == View.LocalNode && !query.Here.WorkerAlive)
            return AboutRequiredAction() ?? AboutMissingWorker(Token.Node);
        return Token.State == TokenState.Parked ? AboutParkedNode(Token, holder) : AboutRun(Token, holder);
    }

    // A node that is on hold does not say that it also waits for your permission.
    private Advice? AboutMissingToken() =>
        View.Nodes.Any(node => NodeState.Parse(node.State).IsWaitingForPermission)
            ? new($"no rollout is allowed{DescribeDue()}", query.Steps.HowToAllow())
            : null;

    private Advice AboutHalt(Token token)
    {
        var whatToDo = query.Steps.HowToContinue();
        var isHolderDown = View.Node(token.Node) is { Online: false };
        var failed = View.Node(Blame.FindFailedNode(token)!);
        var first = failed is { Online: false } ? $"{HowToStart(failed.Name)}. Then " : "";
        return !isHolderDown || !token.WasTakenFromNode
            ? new($"halted by {token.Node}: {token.Reason}", first + whatToDo)
            : new(
                $"halted, and {token.Node} is down: {token.Reason}",
                $"{HowToBringBack(token.Node)}. Then {whatToDo}");
    }

    private static string HowToStart(string node) =>
        $"switch {node} on. If it runs, start its cluster: pcs cluster start {node}";

    private static string HowToBringBack(string node) =>
        $"{HowToStart(node)}. Only if it will never come back: pcs cluster node remove {node} --skip-offline --force";

    private Advice AboutMissingWorker(string node) => Journal == new JournalEntry(null)
        ? new($"{node} has the token but no run", "release the token: pcmk-kpatch abort")
        : new($"{node} has an unfinished run but no worker", StartWorker);

    // The worker also notices if a service that is down needs the parked node. What it publishes only decides which of
    // two texts is shown; see WhyOf.
    private Advice AboutParkedNode(Token token, NodeView holder)
    {
        var node = token.Node;
        var outage = query.Outage.OrNull() is { IsNodeNeeded: true } needed ? needed : null;
        var state = NodeState.Parse((node == View.LocalNode ? query.Here.ActionRequired : null) ?? holder.State);
        if (outage is null && !state.Text.StartsWith(NodeState.Outage, StringComparison.Ordinal))
        {
            var whatToDo = ParkedAdvice.Find(token, View, isUpdateRequested: query.Cluster.Update is not null);
            return new($"{node} is parked: {token.Reason}", whatToDo);
        }

        var services = outage is null ? "" : $": {string.Join(", ", outage.Services)}";
        return new(
            $"{node} is parked: {NodeState.Outage}{services}. It is parked because: {token.Reason}",
            $"only {node} can run them. To start them on its kernel as it is, run on {node}: pcmk-kpatch abort");
    }

    private Advice AboutRun(Token token, NodeView holder)
    {
        var isHere = token.Node == View.LocalNode;
        if (isHere && AboutRequiredAction() is { } advice)
            return advice;
        var state = NodeState.Parse(holder.State);
        if (state.IsRunBlocked)
            return new($"{token.Node}: {WhyOf(state)}", AskOn(token.Node));
        if (query.Outage.Unknown is { } unknown)
            return new($"a service is down, and it may need {token.Node}: {unknown}", "see what is down: pcs status");
        var doing = token.IsRehearsal ? "is in a rehearsal" : "is being patched";
        if (query.TokenIsOld)
        {
            return new(
                $"{token.Node} {doing} (since {token.Since}), which is longer than a run takes",
                isHere
                    ? "see below what it waits for. To return it to service: pcmk-kpatch abort"
                    : AskOn(token.Node));
        }

        var summary = state.RunPhase switch
        {
            Phase.Pause => $"{token.Node} is patched and in its pause; it has had the token since {token.Since}",
            Phase.Rollback => $"{token.Node} is unhealthy, and is rebooted to undo its run",
            Phase.Trial when state.Text.Length > 0 => $"{token.Node} is not patched yet: {WhyOf(state)}",
            _ => $"{token.Node} {doing} (since {token.Since})",
        };
        return new(summary, null);
    }

    private Advice? AboutReboot(Token token, NodeView? holder)
    {
        if (!token.IsReboot || holder is null or { Unclean: true })
            return null;
        var doing = token.Use == TokenUse.Update ? "installing updates and rebooting" : "rebooting as part of its run";
        if (!query.TokenIsOld)
            return new($"{token.Node} is {doing} (since {token.Since})", null);
        var overdue = TokenChecks.DescribeOverdue(token);
        return new(overdue.Why, overdue.Remedy);
    }

    private static Advice AboutJoiningNode(string name) => new(
        $"{name} is joining the cluster; it finishes its own run", Catalogue.ClusterPending.With(name).Remedy);

    private static Advice AboutAbsentHolder(Token token, string name, NodeView? holder) => holder switch
    {
        null => new(
            $"{name} has the token but is no longer a node of this cluster",
            $"make sure that it is powered off; then type: pcmk-kpatch release --confirm {name}"),
        { Pending: true } => AboutJoiningNode(name),
        { Unclean: true } => new(
            $"{name} was lost during patching and is not fenced yet",
            $"see why: stonith_admin --history {name}. If it is certainly powered off: pcs stonith confirm {name}"),
        _ when token.State == TokenState.Parked => new(
            $"{name} is down. It was parked: {token.Reason}",
            $"if you have rebooted it, wait until it is back. Otherwise {HowToStart(name)}. If {name} will never come "
                + "back: pcmk-kpatch release"),
        // It crashed, or you rebooted it, or you stopped the cluster there.
        _ => new(
            $"{name} is down during its run",
            $"{HowToStart(name)}. It then finishes its own run. If {name} will never come back: pcmk-kpatch release"),
    };

    private Advice? AboutThisNode()
    {
        // If the worker keeps crashing, it does not help to start it.
        if (AboutRequiredAction() is { } advice)
            return advice;
        if (!HasUnfinishedRun || query.Here.WorkerAlive)
            return null;
        var node = View.LocalNode;
        return Journal.Damaged is { } damaged
            ? new($"{node}: {damaged}", $"{StartWorker}; it cleans up after that run")
            : new($"{node} has an unfinished run in phase {Journal.Run!.Phase.Word()} but no worker", StartWorker);
    }

    // What the worker of this node needs from you.
    private Advice? AboutRequiredAction()
    {
        if (RequiredAction is not { } text)
            return null;
        var (why, whatToDo) = NodeState.SplitRemedy(text);
        return new(
            $"{View.LocalNode}: action required: {why}",
            whatToDo ?? "fix what the line above names. This node then continues by itself");
    }

    private Advice? AboutOtherNodes()
    {
        var others = View.Nodes.Where(node => node.Online && (node.Name != View.LocalNode || !node.IsMember));
        return others.OrderByDescending(node => node.IsMember).Select(AboutOtherNode).OfType<Advice>().FirstOrDefault();
    }

    private Advice? AboutOtherNode(NodeView node)
    {
        var (name, state) = (node.Name, NodeState.Parse(node.State));
        var isInCib = state.Cause == Catalogue.PatchQuarantined.Id && query.Cluster.Quarantines.Count > 0;
        if (!state.ActionRequired || Blame.IsOnlyWaiting(state) || isInCib)
            return null;
        var why = WhyOf(state);
        return node.IsMember
            ? new($"{name}: action required: {why}", AskOn(name))
            : new($"{name}: {why}", $"hold the rollout, and patch {name} by hand: {Catalogue.HowToPatchByHand}");
    }

    // Any member of the group haclient can write what a node publishes, and root types what is shown. So what to do is
    // never read from it.
    private static string WhyOf(NodeState published) => Countdown.Split(NodeState.SplitRemedy(published.Text).Why).Text;

    private static string AskOn(string node) => $"to see the details, run on {node}: pcmk-kpatch status";

    private Advice? AboutQuarantine() => query.Cluster.Quarantines
        .Select(one => Catalogue.PatchQuarantinedElsewhere.With(one.Node, one.Patch))
        .Select(issue => new Advice($"{issue.Why}, so that patch is quarantined", query.Steps.HowToEndQuarantine()))
        .FirstOrDefault();

    private bool IsAboutKnownQuarantine(string requiredAction) => query.Cluster.Quarantines.Count > 0
        && requiredAction.Contains($"({Catalogue.PatchQuarantined.Id})", StringComparison.Ordinal);
}
