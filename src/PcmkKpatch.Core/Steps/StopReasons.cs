namespace PcmkKpatch.Core.Steps;

/// <summary>Why a run cannot continue.</summary>
internal sealed record Ending(Verdict Verdict, string Reason, string? FailedInTrial = null)
{
    public static Ending AgentStopped { get; } = new(Verdict.AgentStopped, "the agent was stopped on this node");

    /// <param name="trial">The trial under load.</param>
    /// <param name="node">The node that has failed in it.</param>
    /// <param name="what">What it did.</param>
    /// <param name="details">What it has reported, or null.</param>
    public static Ending OfTrial(Trial trial, string node, string what, string? details = null) => new(
        Verdict.TrialFailed,
        $"{node} {what} in its trial under load with {trial.Subject}, so no other node gets that"
            + (details is null ? "" : $": {details}"),
        node);

    /// <summary>The run knows the node that has failed in its trial, whatever happens to it later.</summary>
    public Run NoteIn(Run run) => run with { FailedInTrial = run.FailedInTrial ?? FailedInTrial };
}

/// <summary>Why a run must end, or its node must return early: you, a lost node, or a service that is down.</summary>
internal sealed class StopReasons(
    IHost host, ITokenStore tokens, IHoldStore holds, IRehearsalStore rehearsals, IUpdates updates, ICluster cluster,
    IImpactForecast forecast, Func<Moment> clock)
{
    /// <summary>An abort, a lost token or a cancelled request ends the run, whatever it is doing.</summary>
    public Ending? FindInAnyPhase(Run run) => FindInAnyPhase(run, out _);

    public Ending? FindInAnyPhase(Run run, out Token? token)
    {
        token = null;
        if (host.IsAbortRequested())
            return new Ending(Verdict.Aborted, DescribeAbort());
        token = tokens.Read();
        if (token?.IsHeldBy(run.Node, run.Id) != true)
            return new Ending(Verdict.TakenAway, "the token was taken away from this run");
        // If the packages are installed, the run continues to its end.
        if (run.Update is { IsInstalled: false } update && !IsStillRequested(update))
            return new Ending(Verdict.Cancelled, "the update was cancelled");
        return run.Rehearsal is { } rehearsal && rehearsals.Read()?.Id != rehearsal.Id
            ? new Ending(Verdict.Cancelled, "the rehearsal was cancelled")
            : null;
    }

    public string DescribeAbort() =>
        host.ReadWhoAborted() is { } name ? $"{name} aborted the run" : "the run was aborted";

    /// <summary>Why a drained node returns to service before its kernel is changed.</summary>
    public Ending? FindBeforeChange(Run run, ClusterView view) =>
        FindEndOfStandby(run, view) ?? FindReasonToReturn(run, view) ?? FindQuarantine(run);

    /// <summary>Why the wait for a trial under load ends early.</summary>
    public Ending? FindInTrial(Run run, ClusterView view)
    {
        var trial = run.Trial!;
        return FindFailedTrial(run, view) ?? (trial.IsDrained ? FindBeforeChange(run, view) : FindStopOfAgent())
            ?? FindLossInTrial(trial, view);
    }

    /// <summary>If you end the standby, you want the node back. Do not set it again.</summary>
    public Ending? FindEndOfStandby(Run run, ClusterView view)
    {
        // If the journal was lost, it is unknown whether the parked node was drained at all.
        var mayBeSetLater = run.IsStandbyPending
            && (run.Verdict == Verdict.JournalLost || run.TimeInPhase(clock()) < RunTimes.WriteLag);
        var isInService = run.Drain == DrainMode.Standby && !mayBeSetLater
            && view.Local is { Online: true, Pending: false, Standby: false };
        return isInService ? new Ending(Verdict.TakenAway, $"the standby of {run.Node} was ended") : null;
    }

    /// <summary>If another member is lost, no load may begin. And the node may be needed (law 10).</summary>
    public Ending? FindReasonToReturn(Run run, ClusterView view)
    {
        if (!IsDrainedByUs(run, view))
            return null;
        if (FindFailedTrial(run, view) is { } failure)
            return failure;
        if (FindLostNode(run, view) is { } lost)
            return new Ending(Verdict.Refused, $"{lost} was lost while {run.Node} was in standby");
        if (run.Phase == Phase.Drain && FindOpenElection(run, view) is not null)
            return null;
        var down = FindNeeded(run, view) ?? FindFailingPromotions(run, view);
        return down.Count == 0
            ? null
            : new Ending(Verdict.DrainFailed, $"{string.Join(", ", down)} did not start on another node");
    }

    /// <summary>A database whose primary was here, and whose agent is still to choose the next one. Or null.</summary>
    public static string? FindOpenElection(Run run, ClusterView view) => view.Resources.FirstOrDefault(replica =>
        replica is { Active: true, Failed: false, IsKeptUnpromoted: false } && !replica.Nodes.Contains(run.Node)
        && run.ResourceBaseline.GetValueOrDefault(replica.Id)?.PromotedNodes.Contains(run.Node) == true
        && !view.Resources.Any(other => other.Id == replica.Id && other.Promoted)
        && AgentProfile.Of(replica).ElectsLate(replica, view))?.Id;

    /// <summary>A node that you add during the drain does not count, although it looks lost while it joins.</summary>
    public static string? FindLostNode(Run run, ClusterView view) => view.Nodes
        .FirstOrDefault(node => node.IsLost && node.Name != run.Node && run.NodeBaseline.Contains(node.Name))?.Name;

    /// <summary>
    /// The services that are down because of our standby (law 10). Null if that is unknown, because the cluster is
    /// moving resources. But if it has lost a member, do not wait: fencing that one may take minutes.
    /// </summary>
    public IReadOnlyList<Outage>? FindNeeded(Run run, ClusterView view)
    {
        var needed = new NeededNode(forecast, run.Policy);
        if (!IsDrainedByUs(run, view) || !needed.IsAnythingDown(view))
            return [];
        return view.IsDcIdle || view.Nodes.Any(node => node.IsLost)
            ? needed.FindOutages(run.Node, view, run.AttributeBaseline)
            : null;
    }

    /// <summary>
    /// Reads the cluster for a node that waits for a long time. The DC is only asked if the answer matters, because it
    /// logs each question.
    /// </summary>
    public ClusterView ReadWhileWaiting(Run run)
    {
        var view = cluster.Read(asksDc: false);
        var mayBeDrained = run.Phase == Phase.Drain && view.ActiveOn(run.Node).Count == 0;
        var mayNeedThisNode = new NeededNode(forecast, run.Policy).IsAnythingDown(view);
        return mayBeDrained || mayNeedThisNode ? cluster.Read() : view;
    }

    /// <summary>A fence may be shorter than one poll. And without fencing, a crashed node is only offline.</summary>
    public static Carrier? FindCrashed(Run run, Trial trial, ClusterView view) => trial.Carriers.FirstOrDefault(one =>
        view.Node(one.Node) is { IsLost: true } node
        && (node.Unclean || node.LastFenced >= (run.TokenTaken ?? run.Started)
            || (!node.Online && !view.FencingEnabled)));

    // Services move to the changed nodes from the start of the drain, so a crash or a failure counts from then.
    public Ending? FindFailedTrial(Run run, ClusterView view)
    {
        if (run.Trial is not { Step: not (TrialStep.Asked or TrialStep.Passed) } trial)
            return null;
        if (FindCrashed(run, trial, view) is { } crashed)
            return Ending.OfTrial(trial, crashed.Node, "crashed");
        return new ServiceFailures(view, forecast).FindInRun(run, trial.Nodes) is var (node, services)
            ? Ending.OfTrial(trial, node, $"had a failure of {services}")
            : null;
    }

    // You have stopped the cluster there, or rebooted that node.
    private static Ending? FindLossInTrial(Trial trial, ClusterView view) =>
        trial.Nodes.FirstOrDefault(node => view.Node(node) is not { IsLost: false }) is { } lost
            ? new Ending(Verdict.Refused, $"{lost} left the cluster in its trial under load")
            : null;

    // Once the node has changed, its health decides. And a reboot that was requested cannot be taken back.
    private Ending? FindQuarantine(Run run) =>
        run is { Evacuation: Evacuation.None, Rehearsal: null, Work.IsRebootRequested: false }
        && run.Work.Patch is { } patch && holds.ReadLastKnownQuarantines().Contains(patch.BuildId)
            ? new Ending(Verdict.Refused, $"{patch.Name} has been quarantined")
            : null;

    private bool IsStillRequested(UpdateChange update) =>
        updates.Read() is { IsAgreed: true } now && now.Id == update.Id;

    private Ending? FindStopOfAgent() => host.ReadPolicy() is null ? Ending.AgentStopped : null;

    // After a failed promotion, Pacemaker restarts the instance and tries again, by default without end. Meanwhile, the
    // DC is never idle, and the scheduler always plans a promotion. The second try may succeed, so one failure is not
    // enough. The fail count tells, because crm_mon shows an instance as failed only until it has stopped.
    private static IReadOnlyList<Outage> FindFailingPromotions(Run run, ClusterView view)
    {
        var failing = view.Resources
            .Where(r => run.ResourceBaseline.GetValueOrDefault(r.Id) is { Promoted: > 0 } before
                && r.FailCount >= before.FailCount + 2)
            .Select(r => r.Bundle ?? r.UniqueInstance ?? r.Id).ToHashSet();
        return failing.Count == 0
            ? []
            : [.. Availability.Of(view).FindDown(run.Policy.Stranded()).Where(down => failing.Contains(down.Service))];
    }

    private static bool IsDrainedByUs(Run run, ClusterView view) =>
        run is { Drain: DrainMode.Standby, FoundInStandby: false }
        && view.Local is { Online: true, Pending: false, Unclean: false };
}
