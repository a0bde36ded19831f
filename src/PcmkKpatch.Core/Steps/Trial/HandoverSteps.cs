using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// What makes a run a handover: see <see cref="HandoverNotes"/>. It takes the phases of any run, without those that
/// change the node.
/// </summary>
internal sealed class HandoverSteps(RunContext context) : PhaseSteps(context)
{
    private static readonly TimeSpan s_answerPoll = TimeSpan.FromMilliseconds(500);

    private TrialTalk Talk => new(Ports.Trials);

    private TrialWait TrialWait => new(Context);

    // The gate is open, and the changed nodes watch themselves. Your hook must know what the run is.
    public Run Choose(Run run, ClusterView view)
    {
        if (run is not { Trial: { Step: TrialStep.Watched, IsDrained: true } trial, HandoverStep: null, Hook: null }
            || run.IsHandover)
            return run;
        var drain = Ports.Forecast.Drain(run.Node);
        var planner = new TrialPlanner(Ports.ReadReports(view));
        var isNew = ServiceMap.Of(view).FindArrivals(drain).Any(arrival => trial.Nodes.Contains(arrival.Node))
            || (trial.Services.Count > 0 && !planner.HasPassed(trial.Subject, trial.Services));
        return isNew && new Handover(view, run.Policy, run.Work, Ports.Forecast).FindWhyNot(drain) is null
            ? run with { Handover = new(run.Id, TrialSubject.Of(run.Work)!) }
            : run;
    }

    public static Outcome EndDrain(Run run) => ContinueToChanges(
        run with { Verdict = Verdict.Deferred, Reason = $"{run.Node} has handed its services over, and is unchanged" });

    // The node is on its way back. Null if the trial has not failed meanwhile.
    public Outcome? WatchReturn(Run run, ClusterView view) =>
        IsOpen(run) && Stops.FindFailedTrial(run, view) is { } failure ? End(run, failure) : null;

    // All resources are back. Null if the run may end.
    public Outcome? WaitForReplicas(Run run, ClusterView view)
    {
        if (!IsOpen(run))
            return null;
        var (trial, record) = (run.Trial!, run.DrainRecord!);
        if (record.Moved.FirstOrDefault(move => record.Returned.Contains(move.Resource)) is { } back)
            return GiveUp(run, $"{back.Resource} has moved back");
        if (run.Handover!.Step == HandoverStep.Begun)
            return AtOnce(AtStep(run, HandoverStep.Returned) with { Trial = trial with { Since = Now.Uptime } });
        if (Stops.FindInAnyPhase(run) is { } stop)
            return End(run, stop);
        var primaries = trial.Nodes.Where(node => Handover.FindPrimaries(view, [node]).Any()).ToList();
        var answers = primaries.Count == 0 ? [] : Talk.Ask(run, TrialQuestion.Of(run) with { AsksForReplicas = true });
        if (TrialTalk.FindEnd(trial, answers) is { } end)
            return End(run, end);
        if (Baseline.Missing(run.ResourceBaseline, view).Count == 0
            && !primaries.Exists(node => IsReplicaBehind(run, view, node, answers.GetValueOrDefault(node))))
        {
            trial = TrialWait.BeginToCarry(trial with { IsDrained = false }, new ServiceLoad(view, trial.Nodes));
            return AtOnce(TrialWait.Defer(AtStep(run, HandoverStep.Done) with { Trial = trial }));
        }

        return IsOverdue(run) || view.Local!.Standby
            ? GiveUp(run, $"its replica has not caught up within {Seconds(run.ConfirmLimit)}")
            : Wait(run, Elapsed(run) < Minute ? s_answerPoll : IdlePoll, "waiting until the replicas have caught up");
    }

    private static bool IsOpen(Run run) =>
        run is { IsHandover: true, Verdict: Verdict.Deferred, Handover.Step: < HandoverStep.Done };

    private static Run AtStep(Run run, HandoverStep step) => run with { Handover = run.Handover! with { Step = step } };

    // Only the node of a primary can ask its database. If it does not tell, what the agent publishes counts.
    private bool IsReplicaBehind(Run run, ClusterView view, string primary, TrialAnswer? answer)
    {
        var isAnswered = answer?.Id == TrialQuestion.Of(run).Id;
        if (!isAnswered && TrialPlanner.CanAnswer(view, primary))
            return true;
        return (isAnswered ? answer!.IsReplicaBehind : null)
            ?? new ReplicaEvidence(Ports, view, primary, run.Policy, Now.Wall).Check().Any();
    }

    // That is no fault of the change.
    private Outcome GiveUp(Run run, string why)
    {
        Ports.Trials.Send("");
        return AtOnce(TrialWait.NoteTimeNeeded(AtStep(run, HandoverStep.Failed)) with
        {
            Trial = null,
            Reason = $"{run.Node} will wait for the trial in standby, because {why}",
        });
    }

    // The run stays in its phase until its resources are back.
    private static Outcome End(Run run, Ending end) => AtOnce(end.NoteIn(run) with
    {
        Verdict = end.Verdict,
        Reason = end.Reason,
        Steering = end.Verdict == Verdict.TrialFailed ? Steering.Due : run.Steering,
    });
}
