using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// How long a trial takes (law 12). A node in service costs no redundancy, so it waits for probation, and does that
/// without the token: its run ends as deferred, and the next one takes the trial over while it is in phase acquire.
/// </summary>
internal sealed class TrialWait(RunContext context) : PhaseSteps(context)
{
    // The wait may last for a day, and each look starts processes.
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(10);

    // For the last question of the trial, and the checks after it.
    private static readonly TimeSpan s_reserve = TimeSpan.FromMinutes(5);

    private TrialTalk Talk => new(Ports.Trials);

    /// <summary>You may move or enable services. Each needs the whole time.</summary>
    public Trial BeginToCarry(Trial trial, ServiceLoad carried) => trial with
    {
        // One that is being restarted is missing for a moment, so the list only grows.
        Services = trial.Step == TrialStep.Watched ? carried.List() : [.. trial.Services.Union(carried.List())],
        Starts = Ports.Trials.ReadStarts([.. carried.Instances.Select(one => one.Resource)]),
        Step = TrialStep.Carrying,
        Since = Now.Uptime,
        CarriedSince = Now.Uptime,
    };

    /// <summary>How long the services are still to be carried. After a restart, they only need soak again.</summary>
    public TimeSpan FindTimeLeft(Run run, Work work)
    {
        var trial = run.Trial!;
        var ofSoak = run.Policy.Soak - (Now.Uptime - trial.Since);
        if (trial.IsDrained || trial.Services.Count == 0)
            return ofSoak;
        var left = Handover.FindWait(run.Policy, work) - (Now.Uptime - trial.CarriedSince);
        if (left > ofSoak && work.Update is not null
            && run.Policy.TimetableFor(work, Ports.Updates.Read()).Open(Now.Wall) is { } closes)
            left = Enumerable.Min([left, closes - Now.Wall - EstimateRestOfUpdate(run, work)]);
        return left > ofSoak ? left : ofSoak;
    }

    /// <summary>The run is about to release its token. The changed nodes go on watching themselves.</summary>
    public Run Defer(Run run)
    {
        var left = FindTimeLeft(run, run.Work);
        // As long as the token names this run, its question counts, too.
        Ports.Trials.Send(AskUntil(run, left).Text);
        var reason = $"{run.Node} waits in service for {Seconds(left)}, until {run.Trial!.Describe()}";
        return NoteTimeNeeded(run) with { Verdict = Verdict.Deferred, Reason = reason };
    }

    /// <summary>The next run must fit into the same window. What a handover has moved is not moved again.</summary>
    public Run NoteTimeNeeded(Run run)
    {
        var estimate = Run.Estimate(run.Policy, Ports.Journal.ReadLast(), run.Work);
        var spent = Now.Uptime - run.TokenSince!.Value;
        return run with { TimeNeeded = estimate - Enumerable.Min([spent, estimate / 2]) };
    }

    /// <summary>In phase acquire: takes over the trial of the last run, as long as its change is due.</summary>
    public Run Resume(Run run, IReadOnlyList<DueTask> due)
    {
        if (run.Trial is { } own)
            return FindWork(own.Subject, due) is null ? Forget(run) : run;
        if (ReadUnfinished() is not { Trial: { IsInService: true } trial } last
            || FindWork(trial.Subject, due) is null)
            return run;
        // All that is known of a time before this boot is that it lies before it.
        var isSameBoot = last.Boot == run.Boot && trial.Since <= Now.Uptime;
        trial = isSameBoot ? trial : trial with { Since = TimeSpan.Zero, CarriedSince = TimeSpan.Zero };
        return run with
        {
            Trial = trial with { Step = TrialStep.Carrying },
            FailureBaseline = last.FailureBaseline,
            FailingBefore = last.FailingBefore,
        };
    }

    /// <summary>In phase acquire, before any check: watches the changed nodes. Null if the wait is over.</summary>
    public Outcome? WaitForEnd(Run run, Token? token, IReadOnlyList<DueTask> due)
    {
        if (run.Trial is not { IsInService: true } trial)
            return null;
        var left = FindTimeLeft(run, FindWork(trial.Subject, due)!);
        if (run.FailureBaseline is not null && WatchChangedNodes(run, left) is { } news)
            return news;
        // The checks tell you what is wrong with the token.
        if (left <= TimeSpan.Zero || token is { State: not (TokenState.Free or TokenState.Held) })
            return null;
        // If one of several changed nodes crashes, its services must be steered before it is fenced.
        var poll = trial.Carriers.Count > 1 ? IdlePoll : s_poll;
        return WaitUntil(run, run.Node, AskUntil(run, left), left < poll ? left : poll);
    }

    /// <summary>
    /// If another node waits for the same change, this one does too. Otherwise its services would move to that node,
    /// which is empty. Null if it need not wait.
    /// </summary>
    public Outcome? WaitForOtherNode(Run run, ClusterView view, IReadOnlyList<DueTask> due)
    {
        if (run.Rehearsal is not null)
            return null;
        var (node, question) = TrialQuestion.FindBetweenRuns(Ports.Trials.ReadMessages(), () => view, Now.Wall)
            .Where(one => one.Node != run.Node && !one.Question.Nodes.Contains(run.Node))
            .FirstOrDefault(one => FindWork(one.Question.Subject, due) is not null);
        return question is null ? null : WaitUntil(run, node, question, s_poll);
    }

    /// <summary>The run is about to take the token. It continues what the last run has left to do.</summary>
    public Run TakeOver(Run run, Work work)
    {
        var last = run.Rehearsal is null ? ReadUnfinished() : null;
        return (run.Trial is { IsInService: true } ? run : Forget(run)) with
        {
            Handover = last?.Handover is { Step: HandoverStep.Done or HandoverStep.Failed } over ? over : null,
            TimeNeeded = last?.Work.IsLike(work) == true ? last.TimeNeeded : null,
        };
    }

    /// <summary>No other node must wait for a node that does not wait any more.</summary>
    public Run Forget(Run run)
    {
        if (run.Trial is null)
            return run;
        _ = Attempt.Run(() => Ports.Trials.Send(""));
        return run with { Trial = null, FailureBaseline = null, FailingBefore = [] };
    }

    private Run? ReadUnfinished() => Ports.Journal.ReadLast() is { } last && RunSummary.Of(last).HasChangedNothing
        && !last.HasReachedKernel ? last : null;

    // Null if nothing has happened on the changed nodes.
    private Outcome? WatchChangedNodes(Run run, TimeSpan left)
    {
        // No worker has run at the end of the wait, and what has happened since does not count.
        if (left < -s_reserve)
            return EndWatch(run);
        var (trial, view) = (run.Trial!, Ports.Cluster.Read(asksDc: false));
        if (view is not { QuorumByMembership: true, Local.HasJoined: true })
            return null;
        var end = Stops.FindInTrial(run, view) ?? TrialTalk.FindEnd(trial, Talk.Ask(run, AskUntil(run, left)));
        if (end is { Verdict: Verdict.TrialFailed })
            return Fail(WithWorkOf(run, Ports.Journal.ReadLast()), end);
        // A changed node has left, or has lost the change. The next run begins another trial.
        if (end is not null)
            return EndWatch(run with { Trial = trial with { Step = TrialStep.Asked } });
        var carried = new ServiceLoad(view, trial.Nodes);
        if (carried.List().Except(trial.Services).Any())
            return AtOnce(run with { Trial = BeginToCarry(trial, carried) });
        if (left <= TimeSpan.Zero)
            return EndWatch(run);
        return run.WithoutCleanedFailures(view) is var cleaned && cleaned != run ? AtOnce(cleaned) : null;
    }

    // The work that would bring this node what is tried. Null if a newer patch has replaced it, or if an undo is due.
    private static Work? FindWork(TrialSubject subject, IReadOnlyList<DueTask> due) =>
        due is [{ Work.IsUndo: true }, ..] && subject.Update is null
            ? null
            : due.Select(task => task.Work).FirstOrDefault(work => IsOf(subject, work));

    // The patch for a new kernel is only chosen with the token.
    private static bool IsOf(TrialSubject subject, Work work) =>
        TrialSubject.Of(work) is { } wanted && (wanted with { Patch = wanted.Patch ?? subject.Patch }).Covers(subject);

    // The deferred run knows which build is to be quarantined.
    private static Run WithWorkOf(Run run, Run? last) =>
        last is null ? run : run.With(last.Work) with { Patch = last.Patch };

    private Outcome EndWatch(Run run)
    {
        Ports.Trials.Send("");
        return AtOnce(run with { FailureBaseline = null });
    }

    // To the minute, so that it does not change with each poll.
    private TrialQuestion AskUntil(Run run, TimeSpan left)
    {
        var minutes = (Now.Wall + left).ToUnixTimeSeconds() / TimeSpan.SecondsPerMinute;
        var question = TrialQuestion.Of(run) with { Until = DateTimeOffset.UnixEpoch.AddMinutes(minutes + 1) };
        return run.Phase == Phase.Acquire ? question with { Run = run.Trial!.Id } : question;
    }

    private static Outcome WaitUntil(Run run, string node, TrialQuestion question, TimeSpan poll)
    {
        var issue = Catalogue.TrialProbation.With(node, TimeText.Utc(question.Until!.Value), question.Nodes);
        var step = StepResult.Wait(run with { WaitingSince = null }, poll, issue.ToString());
        return Stay(step with { State = NodeState.WaitingFor(issue) });
    }

    // The other nodes may have no run to estimate from, and may need trials of their own.
    private TimeSpan EstimateRestOfUpdate(Run run, Work work)
    {
        var own = Run.Estimate(run.Policy, Ports.Journal.ReadLast(), work);
        var ofOther = Enumerable.Max([own, Run.Estimate(run.Policy, last: null, work)]);
        var others = Ports.Updates.Read()?.Open.Count(node => node != run.Node) ?? 0;
        return own + (others * (ofOther + run.Policy.Pause)) + ((others + 1) * (run.Policy.Soak + s_reserve));
    }
}
