namespace PcmkKpatch.Commands;

/// <summary>What is going on, in one sentence, and what you must do; null if you need not do anything.</summary>
internal sealed record Advice(string Summary, string? WhatToDo)
{
    /// <summary>What you can do next, if you need not do anything.</summary>
    public string? Hint { get; init; }

    /// <summary>The node that is in its run cannot be asked, so it is unknown whether you must act.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>A service is down, but the rollout itself does not need you.</summary>
    public bool IsOnlyOfServices { get; init; }
}

/// <summary>
/// Finds what to tell the user first. If several things are wrong, the first one in this order counts.
/// </summary>
internal sealed partial class StatusDiagnosis(StatusQuery query)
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

    public Advice Explain() => AboutStaleReplica() ?? AboutNeededNode() ?? WithOutage(AboutRollout());

    private Advice AboutRollout() =>
        AboutWorker() ?? AboutIsolation() ?? AboutForgottenStandby() ?? AboutToken() ?? AboutAgent()
            ?? query.FindStoredProblems().FirstOrDefault() ?? AboutRefusedUpdate() ?? AboutThisNode()
            ?? AboutOtherNodes() ?? AboutQuarantine() ?? AboutFailedService() ?? AboutBlockedNode()
            ?? AboutLackingPatch() ?? AboutPostponedRun() ?? AboutUnlistedPackages() ?? Idle();

    private Advice? AboutRefusedUpdate() => query.Cluster.Update is { IsRefused: true } update
        && Catalogue.UpdateRefused.With(update.RefusedBy, update.Reason) is var issue
        ? new(issue.Why, issue.Remedy)
        : null;

    // No approved file ever brings their fixes.
    private Advice? AboutUnlistedPackages() => View.Nodes
        .Select(node => (node.Name, Packages: SecurityUpdates.Of(node)?.Unlisted))
        .Where(node => node.Packages?.Count > 0 && query.Cluster.Update is null && query.Policy.Approved is not null)
        .Select(node => Catalogue.ApprovedUnlisted.With(node.Name, node.Packages!))
        .Select(issue => new Advice(issue.Why, issue.Remedy)).FirstOrDefault();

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
        var states = View.Nodes.Select(node => NodeState.Parse(node.State)).ToList();
        if (states.Find(state => state.IsWaitingForTrial) is { } trial)
            return new($"the rollout is in a trial: {WhyOf(trial)}", null);
        var waiting = states.Find(state => state.IsKeptWaiting);
        return new(waiting is null ? idle : $"{idle}; {WhyOf(waiting)}", null);
    }

    private string DescribeDue()
    {
        var due = View.Nodes.Where(node => NodeState.Parse(node.State).IsDue == true).Select(node => node.Name);
        // The state of a node does not say which of them.
        var what = query.Policy.Reboot == KernelReboot.No ? "a patch" : "a patch or a reboot";
        what = query.Policy.Approved is null ? what : "the approved file";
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

    private Advice? AboutLackingPatch()
    {
        var found = View.Nodes.Select(node =>
            (Node: node, Issue: PatchDelay.FindPublished(node, query.Cluster.Lacks.GetValueOrDefault(node.Name, ""))));
        foreach (var (node, issue) in found)
        {
            if (issue?.Id == Catalogue.PatchOverdue.Id)
                return new($"{node.Name}: {issue.Why}", HowToEndWait(node) ?? $"{issue.Remedy}: {issue.Command}");
            if (issue is not null && query.Policy.Patch == Parameters.Defaults.Patch)
                return new($"{node.Name}: {issue.Why}", $"{issue.Remedy}: {issue.Command}");
        }

        return null;
    }

    // The reasons that are normal for a while. Null if it is none of them.
    private string? HowToEndWait(NodeView node)
    {
        if (Agent?.Command is { } command)
            return $"{Agent.Why}: {command}";
        if (ClusterChecks.Check(View).FirstOrDefault() is { } issue)
            return issue.Remedy;
        if (query.Cluster.Holds.FirstOrDefault(stored => stored.Hold.AppliesTo(node.Name)) is { } hold)
            return $"remove the hold: {HoldCommand.HowToClear(hold.Node)}";
        if (node.Standby)
            return $"end its standby: pcs node unstandby {node.Name.AsWord()}";
        return Token is null ? query.Steps.HowToAllow() : null;
    }

    // You may only look after the window has closed. This requires no action, because the cause may be gone by now. The
    // next run checks it again.
    private Advice? AboutPostponedRun()
    {
        foreach (var history in query.Cluster.Histories)
        {
            var isWaiting = NodeState.Parse(View.Node(history.Node)?.State ?? "").IsKeptWaiting;
            if (isWaiting && history.Runs is [{ IsPostponed: true, IsDeferred: false } last, ..])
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
            { State: 'T' or 't' } => new(summary, $"let it continue: kill -CONT {stuck.Process:D}"),
            { State: 'D' } => new(
                $"{summary}; it waits in the kernel",
                $"see where: cat /proc/{stuck.Process:D}/stack; if that does not end, bring all other nodes online, "
                    + $"then {HowToReboot()}"),
            _ => new(summary, $"{SeeWhy}; then restart it, so that it repeats this step: kill -KILL {stuck.Process:D}"),
        };
    }

    // This reboot does not stop services first.
    private string HowToReboot()
    {
        const string Reboot = "reboot the node: systemctl reboot --force";
        return View.Local is { Standby: true }
            ? Reboot
            : $"put the node in standby: pcs node standby {View.LocalNode.AsWord()}; "
                + $"wait until no resource is active there; then {Reboot}. "
                + $"When it is back: pcs cluster start --wait; pcs node unstandby {View.LocalNode.AsWord()}";
    }

    // The other nodes may be fine. This one only sees that it has lost them.
    private Advice? AboutIsolation()
    {
        using var forecast = new PacemakerForecast();
        var issue = ClusterChecks.CheckIsolation(View, forecast);
        var hasRebooted = Journal.Run is { Phase: Phase.Rejoin } && query.Here.WorkerAlive;
        // Its worker tells you if that takes too long.
        if (hasRebooted && RequiredAction is null && (issue is not null || View.Local is not { HasJoined: true }))
        {
            return new($"{View.LocalNode} is back from its reboot, and is joining the cluster", null)
            {
                IsUnknown = true,
                Hint = "unknown until it has joined. Ask again in a minute",
            };
        }

        return issue is null ? null : new(issue.Why, issue.Remedy);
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
            ? new($"{name} is still in its run, although the other nodes no longer wait for it", null)
            : new($"{name} was left in standby without a run", $"end the standby: pcs node unstandby {name.AsWord()}");
    }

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
            : new($"{node} has an unfinished run but no worker", StartWorker);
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
        .Select(one => one.ToIssue())
        .Select(issue => new Advice($"{issue.Why}, so that patch is quarantined", query.Steps.HowToEndQuarantine()))
        .FirstOrDefault();

    private bool IsAboutKnownQuarantine(string requiredAction) => query.Cluster.Quarantines.Count > 0
        && requiredAction.Contains($"({Catalogue.PatchQuarantined.Id})", StringComparison.Ordinal);
}
