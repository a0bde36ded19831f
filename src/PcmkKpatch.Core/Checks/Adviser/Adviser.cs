namespace PcmkKpatch.Core.Checks;

/// <summary>What is going on, in one sentence, and what you must do; null if you need not do anything.</summary>
public sealed record Advice(string Summary, string? WhatToDo)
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
public sealed partial class Adviser(Situation seen)
{
    private const string StartWorker = "start the worker: systemctl start pcmk-kpatch-run";

    private ClusterView View => seen.View;

    private Token? Token => seen.Token;

    private JournalEntry Journal => seen.Here.Journal;

    private bool HasUnfinishedRun => Journal is { Damaged: not null } or { Run.Phase: not Phase.Acquire };

    private RequiredAction? RequiredAction => seen.RequiredAction;

    private Issue? Agent => seen.AgentIssue;

    private RolloutAdvice Steps => new(View, Token, seen.Histories)
    {
        Quarantines = seen.Quarantines,
        Installed = seen.InstalledPatch,
        Update = seen.Update,
    };

    public static Advice Advise(Situation seen) => new Adviser(seen).Explain();

    /// <summary>No run starts, because a record cannot be read, or because the upgrade is not complete.</summary>
    public static IEnumerable<Advice> FindStoredProblems(Situation seen)
    {
        const string HowToFixPatchRecord = "if a newer pcmk-kpatch wrote the file, upgrade this node. Otherwise "
            + "find out which patch has crashed this node, remove that patch, and delete the file";
        if (seen.Here.UnreadablePatch is { } why)
            yield return new($"no run starts on {seen.View.LocalNode}: {why}", HowToFixPatchRecord);
        foreach (var issue in ScheduleChecks.CheckRecords(seen.Here.UnreadableRun).Concat(seen.StoredIssues))
            yield return new(issue.ToString(), issue.Remedy);
    }

    private Advice Explain() => seen.IsOutside
        ? AboutStoppedCluster()
        : AboutStaleReplica() ?? AboutNeededNode() ?? WithOutage(AboutRollout());

    private Advice AboutStoppedCluster()
    {
        if (seen.Here.ActionRequired is (var why, var whatToDo, _))
            return new(why, whatToDo ?? "do what the line above says");
        const string Summary = "the cluster is stopped on this node for its update";
        return seen.Here.WorkerAlive
            ? new(Summary, null) { Hint = "wait, and do not reset the node" }
            : new($"{Summary}, but its run has no worker", "start it: systemctl start pcmk-kpatch-run");
    }

    private Advice AboutRollout() =>
        AboutWorker() ?? AboutIsolation() ?? AboutForgottenStandby() ?? AboutToken() ?? AboutAgent()
            ?? FindStoredProblems(seen).FirstOrDefault() ?? AboutRefusedUpdate() ?? AboutThisNode()
            ?? AboutOtherNodes() ?? AboutQuarantine() ?? AboutFailedService() ?? AboutBlockedNode()
            ?? AboutLackingPatch() ?? AboutPostponedRun() ?? AboutUnlistedPackages() ?? Idle();

    private Advice? AboutRefusedUpdate() => seen.Update is { IsRefused: true } update
        && Catalogue.UpdateRefused.With(update.RefusedBy, update.Reason) is var issue
        ? new(issue.Why, issue.Remedy)
        : null;

    // No approved file ever brings their fixes.
    private Advice? AboutUnlistedPackages() => View.Nodes
        .Select(node => (node.Name, Packages: SecurityUpdates.Of(node)?.Unlisted))
        .Where(node => node.Packages?.Count > 0 && seen.Update is null && seen.Policy.Approved is not null)
        .Select(node => Catalogue.ApprovedUnlisted.With(node.Name, node.Packages!))
        .Select(issue => new Advice(issue.Why, issue.Remedy)).FirstOrDefault();

    private Advice Idle()
    {
        if (Agent is not null)
            return new(Agent.Why, null);
        if (Token is null)
        {
            var hint = $"when you are ready, {Steps.HowToAllow()}";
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
        var what = seen.Policy.Reboot == KernelReboot.No ? "a patch" : "a patch or a reboot";
        what = seen.Policy.Approved is null ? what : "the approved file";
        what = seen.Update is { IsRefused: false } ? "an update" : what;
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
        foreach (var (node, issue) in seen.Lacks.Select(found => (View.Node(found.Node!)!, found.Issue)))
        {
            if (issue.Id == Catalogue.PatchOverdue.Id)
                return new($"{node.Name}: {issue.Why}", HowToEndWait(node) ?? $"{issue.Remedy}: {issue.Command}");
            if (seen.Policy.Patch == Parameters.Defaults.Patch)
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
        if (seen.Holds.FirstOrDefault(stored => stored.Hold.AppliesTo(node.Name)) is { } hold)
            return $"remove the hold: {Hold.HowToClear(hold.Node)}";
        if (node.Standby)
            return $"end its standby: pcs node unstandby {node.Name.AsWord()}";
        return Token is null ? Steps.HowToAllow() : null;
    }

    // You may only look after the window has closed. This requires no action, because the cause may be gone by now. The
    // next run checks it again.
    private Advice? AboutPostponedRun()
    {
        foreach (var history in seen.Histories)
        {
            var isWaiting = NodeState.Parse(View.Node(history.Node)?.State ?? "").IsKeptWaiting;
            if (isWaiting && history.Runs is [{ IsPostponed: true, IsDeferred: false } last, ..])
                return new($"{history.Node} was not patched at {TimeText.Utc(last.Ended)}: {last.Reason}", null);
        }

        return null;
    }

    private Advice? AboutWorker()
    {
        if (seen.Here.Stuck is not { } stuck)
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
        var issue = ClusterChecks.CheckIsolation(View, () => seen.Votes);
        var hasRebooted = Journal.Run is { Phase: Phase.Rejoin } && seen.Here.WorkerAlive;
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
        var hasRunHere = seen.Here.WorkerAlive || HasUnfinishedRun;
        var left = seen.LeftInStandby.Where(name => name != View.LocalNode || !hasRunHere);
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
        if (!HasUnfinishedRun || seen.Here.WorkerAlive)
            return null;
        var node = View.LocalNode;
        return Journal.Damaged is { } damaged
            ? new($"{node}: {damaged}", $"{StartWorker}; it cleans up after that run")
            : new($"{node} has an unfinished run but no worker", StartWorker);
    }

    // What the worker of this node needs from you.
    private Advice? AboutRequiredAction()
    {
        if (RequiredAction is not (var why, var whatToDo, _))
            return null;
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
        var isInCib = state.Cause == Catalogue.PatchQuarantined.Id && seen.Quarantines.Count > 0;
        if (!state.ActionRequired || Blame.IsOnlyWaiting(state) || isInCib)
            return null;
        var why = WhyOf(state);
        return node.IsMember
            ? new($"{name}: action required: {why}", AskOn(name))
            : new($"{name}: {why}", $"hold the rollout, and patch {name} by hand: {Catalogue.HowToPatchByHand}");
    }

    // Any member of the group haclient can write what a node publishes, and root types what is shown. So what to do is
    // never read from it.
    private static string WhyOf(NodeState published) => NodeReports.Trim(NodeState.WithoutRemedy(published.Text));

    private static string AskOn(string node) => $"to see the details, run on {node}: pcmk-kpatch status";

    private Advice? AboutQuarantine() => seen.Quarantines
        .Select(one => one.ToIssue())
        .Select(issue => new Advice($"{issue.Why}, so that patch is quarantined", Steps.HowToEndQuarantine()))
        .FirstOrDefault();
}
