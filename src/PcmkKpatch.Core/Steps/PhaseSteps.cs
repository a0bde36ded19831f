using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>What the steps get from the run that asks them.</summary>
/// <param name="Ports">The node.</param>
/// <param name="Clock">A step may take minutes, because it starts your own programs. So it asks again.</param>
/// <param name="FindLimit">How long the phase of that run may take. Null if it can only try again.</param>
/// <param name="StepsOf">The owner of that change.</param>
internal sealed record RunContext(
    NodePorts Ports,
    Func<Moment> Clock,
    Func<RunContext, Run, TimeSpan?> FindLimit,
    Func<RunContext, Change, ChangeSteps> StepsOf);

/// <summary>
/// The owner of some phases. The journal names a phase before it is tried, so a worker that was killed starts again
/// right there. A step first reads what is left to do, may be killed after any change, and never sleeps.
/// </summary>
internal abstract class PhaseSteps(RunContext context)
{
    private SteeringSteps SteeringSteps => new(Context);

    protected RunContext Context => context;

    protected NodePorts Ports => context.Ports;

    protected Func<Moment> Clock => context.Clock;

    protected Moment Now => context.Clock();

    protected StopReasons Stops => new(
        Ports.Host, Ports.Tokens, Ports.Holds, Ports.Rehearsals, Ports.Updates, Ports.Cluster, Ports.Forecast, Clock);

    protected HealthWatch Watch => new(Ports.Health, Ports.Kernel, Ports.Holds, Ports.Forecast, Stops, Clock);

    protected Probation Probation => Probation.Of(Ports, Clock);

    protected TimeSpan Elapsed(Run run) => run.TimeInPhase(Now);

    protected bool IsOverdue(Run run) => Elapsed(run) > context.FindLimit(context, run);

    protected IEnumerable<ChangeSteps> StepsOf(Work work) =>
        work.Changes.Select(change => context.StepsOf(context, change));

    /// <summary>Asks the changes in their order, until one has an answer.</summary>
    protected T? AskChanges<T>(Work work, Func<ChangeSteps, T?> ask)
        where T : class => StepsOf(work).Select(ask).FirstOrDefault(answer => answer is not null);

    protected bool HasToken(Run run) => Ports.Tokens.Read()?.IsHeldBy(run.Node, run.Id) == true;

    protected Preflight PreflightOf(Run run, KernelView kernel) => new(Ports, run.Policy, run.Node, Now)
    {
        Kernel = kernel,
        Work = run.Work,
        IsRehearsal = run.Rehearsal is not null,
        Drain = run.Drain,
        HasHadTrial = run.Trial is { Step: TrialStep.Passed } or { IsInService: true },
    };

    // Null if there is none, or if it is unusable.
    protected PatchModule? ChoosePatch(Policy policy, string release) =>
        (Ports.ChoosePatch(policy, release) as PatchChoice.Found)?.Module;

    // Choose the patch for the new kernel now. With patch=package this asks dnf, which may take minutes and needs the
    // network, so it must not happen while the node is drained. If an undo takes a patch back, it is still installed.
    protected Work WithPatch(Work work, Policy policy) =>
        work is { Kernel: { } release, IsPredictable: true, Patch: null, TakesPatchBack: false }
            ? work.WithPatch(ChoosePatch(policy, release))
            : work;

    // First ask whether the run may continue. An abort works even if the cluster cannot be read.
    protected Outcome TryUnlessEnded(Run run, Func<Run, ClusterView, Outcome> phase)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var isSlowDrain = run.Phase == Phase.Drain && Elapsed(run) >= ShortWait;
        var view = isSlowDrain ? Stops.ReadWhileWaiting(run) : Ports.Cluster.Read();
        if (SteeringSteps.EndSteeringIfIdle(run, view) is { } steered)
            return steered;
        var end = Stops.FindBeforeChange(run, view);
        return end is null ? phase(run, view) : Fail(run, end);
    }
}
