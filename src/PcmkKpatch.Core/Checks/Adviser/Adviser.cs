namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Says what is going on, and what to do (law 18). All commands, the metrics and the notices ask this. If several
/// things are wrong, the first one in this order counts.
/// </summary>
public sealed partial class Adviser
{
    private readonly Situation _seen;

    private Adviser(Situation seen) => (_seen, Token) = (seen, seen.FindLostHalt() ?? seen.Token);

    private ClusterView View => _seen.View;

    private Token? Token { get; }

    private JournalEntry Journal => _seen.Here.Journal;

    private bool HasUnfinishedRun => Journal is { Damaged: not null } or { Run.Phase: not Phase.Acquire };

    private Issue? Agent => _seen.AgentIssue;

    // What a run does to its node.
    private string Done => _seen.Update switch
    {
        { IsRefused: false } update => update.IsUndo ? "restored" : "updated",
        _ when Token is { Use: TokenUse.Update } => "updated",
        _ => _seen.IsRebootRun ? "rebooted" : "patched",
    };

    public static Advice Advise(Situation seen) => new Adviser(seen).Explain();

    /// <summary>No run starts, because a record cannot be read, or because the upgrade is not complete.</summary>
    public static IEnumerable<Advice> FindStoredProblems(Situation seen)
    {
        const string HowToFix = "if a newer pcmk-kpatch wrote the file, upgrade this node. Otherwise "
            + "find out which patch has crashed this node, remove that patch, and delete the file";
        if (seen.Here.UnreadablePatch is { } why)
            yield return new($"no run starts on {seen.View.LocalNode}: {why}", new Step.Look(HowToFix));
        foreach (var issue in ScheduleChecks.CheckRecords(seen.Here.UnreadableRun).Concat(seen.StoredIssues))
            yield return new(issue.ToString(), FollowRemedy(issue));
    }

    private static Step.Fix FollowRemedy(Issue issue) => new(issue.Remedy, issue.Id, Node: null);

    // Any member of the group haclient can write what a node publishes, and root types what is shown. So what to do is
    // never read from it.
    private static string WhyOf(NodeState published) => NodeReports.Trim(NodeState.WithoutRemedy(published.Text));

    private static Advice Quote(NodeView node, string words, params Step[] steps) =>
        new($"{node.Name}{words}{WhyOf(NodeState.Parse(node.State))}", steps) { Quoted = node.Name };

    private static bool IsOfQuarantine(NodeState state) => Catalogue.IsOfQuarantine(FindCause(state));

    // If the node waits because its last run was refused, that is the id of the refusal.
    private static string FindCause(NodeState state) => state.Cause.Split(' ')[^1];

    private Advice Explain() => _seen.IsOutside
        ? AboutStoppedCluster()
        : AboutStaleReplica() ?? AboutNeededNode() ?? WithOutage(AboutRollout());

    private Advice AboutRollout() =>
        AboutWorker() ?? AboutIsolation() ?? AboutForgottenStandby() ?? AboutToken() ?? AboutAgent()
            ?? FindStoredProblems(_seen).FirstOrDefault() ?? AboutRefusedUpdate() ?? AboutThisNode()
            ?? AboutOtherNodes() ?? AboutNewQuarantine() ?? AboutLateFailure() ?? AboutFailedService()
            ?? AboutBlockedNode() ?? AboutNodeThatDiffers() ?? AboutLackingPatch() ?? AboutUnlistedPackages()
            ?? AboutQuarantine() ?? AboutPostponedRun() ?? Idle();

    private Advice AboutStoppedCluster()
    {
        if (_seen.Here.ActionRequired is { } action)
            return new(action.Why, FollowWorker(action));
        const string Summary = "the cluster is stopped on this node for its update";
        return _seen.Here.WorkerAlive
            ? new(Summary, new Step.Look("wait, and do not reset the node")) { IsOptional = true }
            : new($"{Summary}, but its run has no worker", new Step.StartWorker("start it"));
    }

    private Advice? AboutRefusedUpdate()
    {
        if (_seen.Update is not { IsRefused: true } update)
            return null;
        Step step = update.Kind == UpdateKind.Approved
            ? new Step.Cancel("fix that, and withdraw it. The nodes then request it again")
            : new Step.Update("fix that, and request it again", update.Kind)
            {
                Choice = update.Choice,
                Instead = new Step.Cancel("or withdraw it"),
            };
        return new(Catalogue.UpdateRefused.With(update.RefusedBy, update.Reason).Why, step);
    }

    // No approved file ever brings their fixes.
    private Advice? AboutUnlistedPackages() => View.Nodes
        .Select(node => (node.Name, Packages: SecurityUpdates.Of(node)?.Unlisted))
        .Where(node => node.Packages?.Count > 0 && _seen.Update is null && _seen.Policy.Approved is not null)
        .Select(node => Catalogue.ApprovedUnlisted.With(node.Name, node.Packages!))
        .Select(issue => new Advice(issue.Why, FollowRemedy(issue))).FirstOrDefault();

    private Advice Idle()
    {
        if (Agent is not null)
            return new(Agent.Why);
        if (Token is null)
        {
            var steps = ListStepsToAllow();
            steps[0] = steps[0] with { Words = $"when you are ready, {steps[0].Words}" };
            return new($"no rollout is allowed{DescribeDue()}", steps) { IsOptional = true };
        }

        var idle = $"no node is being {Done}{DescribeDue()}";
        // Nothing is urgent, but the next rollout would wait for this.
        if (ClusterChecks.Check(View).FirstOrDefault() is { } issue)
            return new($"{idle}; {issue.Why}", FollowRemedy(issue)) { IsOptional = true };
        var states = View.Nodes.Select(node => (node.Name, State: NodeState.Parse(node.State))).ToList();
        if (states.Find(node => node.State.IsWaitingForTrial) is (var refuge, { } trial))
            return new($"the rollout is in a trial: {WhyOf(trial)}") { Quoted = refuge };
        var (name, waiting) = states.Find(node => node.State.IsKeptWaiting);
        var summary = waiting is null ? idle : $"{idle}; {WhyOf(waiting)}";
        // An update has a line of its own, with its time.
        var hasWindowLeft = _seen.Update is null && states.Exists(node => node.State.IsDue == true)
            && (waiting is null ? !(_seen.Urgent?.Until > _seen.Now) : ScheduleChecks.IsOfTimetable(waiting.Cause));
        var due = View.Nodes.Select(node => _seen.Reports.Of(node.Name)?.Due).Where(kinds => kinds > DueKinds.None);
        var work = due.Distinct().ToList() is [DueKinds.Reboot] ? Work.OfAnyReboot : Work.None;
        var start = hasWindowLeft ? DescribeStart(_seen.Policy, _seen.Here.LastRun, _seen.Now, work) : null;
        return new(start is null ? summary : $"{summary}. The next run begins {start}") { Quoted = name };
    }

    /// <summary>When the windows let the next run of such work begin. Null if they do now, or never.</summary>
    public static string? DescribeStart(Policy policy, Run? last, DateTimeOffset now, Work work) =>
        policy.TimetableFor(work).NextOpening(now, Run.Estimate(policy, last, work)) is { } start && start > now
            ? $"at {policy.Timetable().Describe(start)}"
            : null;

    private string DescribeDue()
    {
        var due = View.Nodes.Where(node => NodeState.Parse(node.State).IsDue == true).Select(node => node.Name);
        var what = _seen switch
        {
            { Update: { IsRefused: false } update } => update.IsUndo ? "an undo" : "an update",
            { Policy.Approved: not null } => "the approved file",
            // The state of a node does not say which of them.
            _ => _seen.Policy.Reboot == KernelReboot.No ? "a patch" : "a patch or a reboot",
        };
        return string.Join(", ", due) is { Length: > 0 } names ? $", and {what} is due on {names}" : "";
    }

    private Advice? AboutAgent()
    {
        if (Agent is null or { Severity: Severity.Note })
            return null;
        var cause = Agent.Id == Catalogue.AgentParameter.Id ? "no node is patched, because a parameter is wrong: " : "";
        return new(cause + Agent.Why, Step.Of(Agent));
    }

    // A check refuses the run there again and again.
    private Advice? AboutBlockedNode()
    {
        foreach (var node in View.Nodes.Where(node => node is { IsMember: true, Online: true }))
        {
            var state = NodeState.Parse(node.State);
            if (!state.IsBlocked || IsOfQuarantine(state))
                continue;
            if (ClusterChecks.Check(View).FirstOrDefault(issue => issue.Id == state.Cause) is { } shared)
                return new($"no node is {Done}, because {shared.Why}", FollowRemedy(shared)) { Quoted = node.Name };
            var words = $"to see what to do, run on {node.Name}: pcmk-kpatch plan";
            return Quote(node, $" is not {Done}: ", new Step.Fix(words, FindCause(state), node.Name));
        }

        return null;
    }

    private Advice? AboutLackingPatch()
    {
        foreach (var (node, issue) in _seen.Lacks.Select(found => (View.Node(found.Node!)!, found.Issue)))
        {
            var summary = $"{node.Name}: {issue.Why}";
            if (issue.Id != Catalogue.PatchOverdue.Id && _seen.Policy.Patch == Parameters.Defaults.Patch)
                return new(summary, Step.Of(issue));
            if (issue.Id == Catalogue.PatchOverdue.Id && !IsOfQuarantine(NodeState.Parse(node.State)))
                return new(summary, ListStepsToEndWait(node) ?? [Step.Of(issue)]);
        }

        return null;
    }

    // The reasons that are normal for a while. Null if it is none of them.
    private List<Step>? ListStepsToEndWait(NodeView node)
    {
        if (Agent is { Command: not null })
            return [Step.Of(Agent with { Remedy = Agent.Why })];
        if (ClusterChecks.Check(View).FirstOrDefault() is { } issue)
            return [FollowRemedy(issue)];
        if (_seen.Holds.FirstOrDefault(stored => stored.Hold.AppliesTo(node.Name)) is { } hold)
            return [new Step.ClearHold(hold.Node)];
        if (node.Standby)
            return [new Step.Unstandby(node.Name, "end its standby")];
        return Token is null ? ListStepsToAllow() : null;
    }

    // You may only look after the window has closed. This requires no action, because the cause may be gone by now. The
    // next run checks it again.
    private Advice? AboutPostponedRun()
    {
        foreach (var history in _seen.Histories)
        {
            var isWaiting = NodeState.Parse(View.Node(history.Node)?.State ?? "").IsKeptWaiting;
            if (isWaiting && history.Runs is [{ IsPostponed: true, IsDeferred: false } last, ..])
                return new($"{history.Node} was not {Done} at {TimeText.Utc(last.Ended)}: {last.Reason}");
        }

        return null;
    }

    private Advice? AboutWorker()
    {
        if (_seen.Here.Stuck is not { } stuck)
            return null;
        const string SeeWhy = "see what it waits for: systemctl status pcmk-kpatch-run";
        var words = stuck switch
        {
            { Process: null } => SeeWhy,
            { State: 'T' or 't' } => $"let it continue: kill -CONT {stuck.Process:D}",
            { State: 'D' } => $"see where: cat /proc/{stuck.Process:D}/stack; if that does not end, bring all other "
                + $"nodes online, then {HowToForceReboot()}",
            _ => $"{SeeWhy}; then restart it, so that it repeats this step: kill -KILL {stuck.Process:D}",
        };
        var place = stuck is { Process: not null, State: 'D' } ? "; it waits in the kernel" : "";
        // Without the delay: this is also the label of a metric, and must not change each time.
        return new($"{View.LocalNode}: {stuck.What}{place}", new Step.Look(words));
    }

    // This reboot does not stop services first.
    private string HowToForceReboot()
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
        var issue = ClusterChecks.CheckIsolation(View, () => _seen.Votes);
        var hasRebooted = Journal.Run is { Phase: Phase.Rejoin } && _seen.Here.WorkerAlive;
        // Its worker tells you if that takes too long.
        if (hasRebooted && _seen.RequiredAction is null && (issue is not null || View.Local is not { HasJoined: true }))
        {
            var wait = new Step.Look("unknown until it has joined. Ask again in a minute");
            return new($"{View.LocalNode} is back from its reboot, and is joining the cluster", wait)
            {
                IsUnknown = true,
            };
        }

        return issue is null ? null : new(issue.Why, FollowRemedy(issue));
    }

    private Advice? AboutForgottenStandby()
    {
        var hasRunHere = _seen.Here.WorkerAlive || HasUnfinishedRun;
        var left = _seen.LeftInStandby.Where(name => name != View.LocalNode || !hasRunHere);
        return left.Select(View.Node).OfType<NodeView>().Select(AboutStandbyWithoutToken).FirstOrDefault();
    }

    // The token was deleted, or taken from the node while it was down. Its run still ends the standby.
    private Advice AboutStandbyWithoutToken(NodeView node)
    {
        var name = node.Name;
        if (node.Pending)
            return AboutJoiningNode(name);
        if (node.IsLost)
            return new($"{name} is down, and still in the standby of its run", BringBack(name));

        var state = NodeState.Parse(node.State);
        if (name == View.LocalNode || state.RunPhase is null)
            return new($"{name} was left in standby without a run", new Step.Unstandby(name));
        return state.RunPhase == Phase.Parked || state.IsRunBlocked
            ? Quote(node, " waits for you: ", new Step.AskOn(name))
            : new($"{name} is still in its run, although the other nodes no longer wait for it");
    }

    private Advice? AboutThisNode()
    {
        // If the worker keeps crashing, it does not help to start it.
        if (AboutRequiredAction() is { } advice)
            return advice;
        return HasUnfinishedRun && !_seen.Here.WorkerAlive ? AboutStoppedWorker() : null;
    }

    private Advice AboutStoppedWorker() =>
        new($"{View.LocalNode} has an unfinished run but no worker", new Step.StartWorker());

    // What the worker of this node needs from you.
    private Advice? AboutRequiredAction() => _seen.RequiredAction is { } action
        ? new($"{View.LocalNode}: action required: {action.Why}", FollowWorker(action)) { Quoted = View.LocalNode }
        : null;

    // Only root can write the file with those words.
    private Step.Fix FollowWorker(RequiredAction action) => new(
        action.WhatToDo ?? "fix what the line above names. This node then continues by itself",
        action.IssueId ?? "",
        View.LocalNode);

    private Advice? AboutOtherNodes()
    {
        var others = View.Nodes.Where(node => node.Online && (node.Name != View.LocalNode || !node.IsMember));
        return others.OrderByDescending(node => node.IsMember).Select(AboutOtherNode).OfType<Advice>().FirstOrDefault();
    }

    private Advice? AboutOtherNode(NodeView node)
    {
        var (name, state) = (node.Name, NodeState.Parse(node.State));
        var isInCib = IsOfQuarantine(state) && _seen.Quarantines.Count > 0;
        if (!state.ActionRequired || Catalogue.IsOfOtherNode(state.Cause) || isInCib)
            return null;
        var byHand = $"hold the rollout, and patch {name} by hand: {Catalogue.HowToPatchByHand}";
        return node.IsMember
            ? Quote(node, ": action required: ", new Step.AskOn(name))
            : Quote(node, ": ", new Step.Look(byHand));
    }
}
