namespace PcmkKpatch.Core.Checks;

/// <summary>What the token says about the run that holds it.</summary>
public sealed partial class Adviser
{
    /// <summary>Gives an issue of the token the steps that "status" shows. The situation is only read for it.</summary>
    public static Issue Fit(Issue issue, Func<Situation> read)
    {
        IssueKind[] kinds = [Catalogue.TokenMissing, Catalogue.TokenHalted, Catalogue.TokenParked];
        if (!kinds.Contains(issue.Kind))
            return issue;
        var adviser = new Adviser(read());
        if (adviser.Token is null)
            return issue with { Remedy = Step.Join(adviser.ListStepsToAllow()) };
        var advice = adviser.AboutStaleReplica() ?? adviser.AboutToken();
        var isHidden = issue.Id == Catalogue.TokenMissing.Id && advice is not null;
        return issue with { Why = isHidden ? advice!.Summary : issue.Why, Remedy = advice?.WhatToDo ?? issue.Remedy };
    }

    /// <summary>What follows a successful rehearsal, if no rollout is allowed yet.</summary>
    /// <param name="isPatchInstalled">You have installed a patch already, or a run does that.</param>
    public static IReadOnlyList<Step> ListStepsAfterRehearsal(bool isPatchInstalled) => isPatchInstalled
        ? [new Step.Resume("allow the rollout")]
        : [new Step.Look($"install the patch on all nodes (RHEL: {Catalogue.HowToInstallPatch})"),
            new Step.Resume("run")];

    private static string Since(Token token) => token.Time is { } time ? TimeText.Utc(time) : token.Since;

    private static Step.Start BringBack(string node) => new(node) { Instead = new Step.Remove(node) };

    private static Advice AboutJoiningNode(string name) => new(
        $"{name} is joining the cluster; it finishes its own run", FollowRemedy(Catalogue.ClusterPending.With(name)));

    private static Advice AboutAbsentHolder(Token token, string name, NodeView? holder)
    {
        // A node that is half updated does not join, and an old configuration may hide that this run is an update.
        var ask = new Step.AskOn(name)
        {
            Words = $"if that has no effect, run on {name}",
            Instead = new Step.Release($"if {name} will never come back"),
        };
        var start = new Step.Start(name) { Instead = ask };
        return holder switch
        {
            null => new(
                $"{name} was in its run, but is no longer a node of this cluster",
                new Step.Release("make sure that it is powered off; then type", Confirmed: name)),
            { Pending: true } => AboutJoiningNode(name),
            { Unclean: true } =>
                new($"{name} was lost during its run and is not fenced yet", new Step.ConfirmOff(name)),
            _ when token.State == TokenState.Parked => new(
                $"{name} is down. It was parked: {token.Reason}",
                start with { Words = $"if you have rebooted it, wait until it is back. Otherwise {start.Words}" }),
            // It crashed, or you rebooted it, or you stopped the cluster there.
            _ => new($"{name} is down during its run", start),
        };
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
                    $"this version cannot read what another node wrote about the rollout: {Token.Text}",
                    new Step.Look("another node runs a newer pcmk-kpatch: upgrade this node"));
            case TokenState.Halted:
                return AboutUndo(Token) ?? AboutHalt(Token);
        }

        var holder = View.Node(Token.Node);
        if (holder is not { Online: true, Pending: false })
            return AboutReboot(Token, holder) ?? AboutAbsentHolder(Token, Token.Node, holder);
        if (Token.Node == View.LocalNode && !_seen.Here.WorkerAlive)
            return AboutRequiredAction() ?? AboutMissingWorker(Token.Node);
        return Token.State == TokenState.Parked ? AboutParkedNode(Token, holder) : AboutRun(Token, holder);
    }

    // A node that is on hold does not say that it also waits for your permission.
    private Advice? AboutMissingToken() =>
        View.Nodes.Any(node => NodeState.Parse(node.State).IsWaitingForPermission)
            ? new($"no rollout is allowed{DescribeDue()}", ListStepsToAllow())
            : null;

    // It leaves out the steps that you have taken already.
    private List<Step> ListStepsToAllow()
    {
        var allow = new Step.Resume("allow the rollout");
        var lastRuns = _seen.Histories
            .SelectMany(history => history.Runs.Where(run => !run.IsPostponed).Take(1)).ToList();
        if (lastRuns.Exists(run => !run.IsGood))
            return [new Step.Look("see why an earlier run has failed: pcmk-kpatch report"), allow];
        // A tool may have deleted the histories, too.
        var isTried = lastRuns.Count > 0 || _seen.Here.LastRun?.Verdict.IsSuccess() == true
            || View.Nodes.All(node => !node.IsInService || RehearsalOutcome.On(node) is { IsGood: true });
        return isTried ? [allow] : [new Step.Rehearse(), allow];
    }

    private Advice AboutMissingWorker(string node) => Journal == new JournalEntry(null)
        ? new($"{node} still counts as being in a run, but has none",
            new Step.Abort("let the other nodes continue", node))
        : AboutStoppedWorker();

    // You have already answered the failure. Null if you have not.
    private Advice? AboutUndo(Token token, NodeState? blocked = null)
    {
        if (_seen.Update is not { IsUndo: true } undo || !undo.Answers(token))
            return _seen.Update is { IsUndo: true } ? AboutRefusedUpdate() : null;
        var failed = undo.Failure?.Node ?? token.Node;
        if (ClusterChecks.CheckForUndo(View, () => _seen.Votes).Any())
        {
            var summary = $"{failed} has failed, and the undo waits until the cluster is complete";
            return new(summary, ListStepsToComplete(View));
        }

        var waiting = new Advice($"{failed} has failed, and the nodes get ready for the undo");
        if (blocked is null)
            return waiting;
        return token.Node == View.LocalNode
            ? AboutRequiredAction() ?? waiting
            : new($"{token.Node} is parked: {WhyOf(blocked)}", new Step.AskOn(token.Node)) { Quoted = token.Node };
    }

    private Advice AboutRun(Token token, NodeView holder)
    {
        var (node, state) = (token.Node, NodeState.Parse(holder.State));
        var isHere = node == View.LocalNode;
        if (isHere && AboutRequiredAction() is { } advice)
            return advice;
        // This node's own file is newer than what it has published.
        if (state.IsRunBlocked && !isHere)
            return Quote(holder, ": ", new Step.AskOn(node));
        if (_seen.Outage.Unknown is { } unknown)
        {
            return new(
                $"a service is down, and it may need {node}: {unknown}", new Step.Look("see what is down: pcs status"));
        }

        var doing = state.IsHandover ? "hands its services over, and returns unchanged" : $"is being {Done}";
        doing = token.IsRehearsal ? "is in a rehearsal" : doing;
        if (_seen.TokenIsOld)
        {
            var abort = new Step.Abort("see below what it waits for. To return it to service", node);
            return new(
                $"{node} {doing} (since {Since(token)}), which is longer than a run takes",
                isHere ? abort : new Step.AskOn(node));
        }

        if (state is { RunPhase: Phase.Trial, Text.Length: > 0 })
            return Quote(holder, $" is not {Done} yet: ") with { IsOptional = true };
        var summary = state.RunPhase switch
        {
            Phase.Pause => $"{node} is {Done} and in its pause; its run began {Since(token)}",
            Phase.Rollback => $"{node} is unhealthy, and is rebooted to undo its run",
            _ => $"{node} {doing} (since {Since(token)})",
        };
        var ifHookHangs = new Step.Abort($"nothing. Only if the hook hangs, end it. On {node}", node);
        return new(summary, state.RunPhase?.CallsHook() == true ? [ifHookHangs] : []) { IsOptional = true };
    }

    private Advice? AboutReboot(Token token, NodeView? holder)
    {
        if (!token.IsReboot || holder is null or { Unclean: true })
            return null;
        if (_seen.TokenIsOld && TokenChecks.DescribeOverdue(token) is var overdue)
            return new(overdue.Why, FollowRemedy(overdue) with { Node = token.Node });
        var doing = token.Use == TokenUse.Update ? "installing updates and rebooting" : "rebooting as part of its run";
        var ask = new Step.AskOn(token.Node)
        {
            Words = $"unknown, because {token.Node} cannot be asked from here. On {token.Node}",
        };
        return new($"{token.Node} is {doing} (since {Since(token)}), as far as is known", ask) { IsUnknown = true };
    }
}
