using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// The whole run: one row for each phase, in the order of <see cref="Phase"/>. Each row names its owner, and is skipped
/// if the work does not need it.
/// </summary>
public static class PhaseTable
{
    private static readonly TimeSpan s_standbyTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_installTimeout = TimeSpan.FromMinutes(10);

    private static readonly Dictionary<Type, Func<RunContext, ChangeSteps>> s_changes = new()
    {
        [typeof(RunHook)] = on => new HookWorkSteps(on),
        [typeof(InstallPackages)] = on => new PackageSteps(on),
        [typeof(BootKernel)] = on => new RebootSteps(on),
        [typeof(LoadPatch)] = on => new PatchSteps(on),
    };

    private static readonly PhaseRow[] s_phases =
    [
        new(Phase.Acquire, (on, run) => new AcquireSteps(on).Acquire(run)),
        new(Phase.Gate, (on, run) => new GateSteps(on).Gate(run))
        {
            Limit = (_, _) => IdleTimeout,
        },
        new(Phase.BeforeDrain, (on, run) => new HookSteps(on).CallBeforeDrain(run))
        {
            // Only the gate leads there.
            IsSkipped = _ => true,
            Limit = (_, run) => run.Policy.DrainTimeout,
        },
        new(Phase.Standby, (on, run) => new DrainSteps(on).Standby(run))
        {
            IsSkipped = run => !run.NeedsStandby(),
            Limit = (_, _) => s_standbyTimeout,
            IfOverdue = FailAs(Verdict.DrainFailed),
        },
        new(Phase.Drain, (on, run) => new DrainSteps(on).Drain(run))
        {
            IsSkipped = run => run.Drain == DrainMode.None,
            Limit = (_, run) => TimeLeftToDrain(run),
            IfOverdue = FailAs(Verdict.DrainFailed),
        },
        new(Phase.Trial, (on, run) => new TrialSteps(on).WaitForTrial(run))
        {
            IsSkipped = run => run.IsHandover || run.Trial is not { IsDrained: true, Step: not TrialStep.Passed },
            Limit = (_, run) => TrialSteps.FindLimit(run),
        },
        new(Phase.Drained, (on, run) => new HookSteps(on).CallDrained(run))
        {
            // On request, phase update makes this call.
            IsSkipped = run => run.Hook is null || run is { Update: RunHook, IsHandover: false },
            Limit = (_, run) => run.Policy.DrainTimeout,
        },
        new(Phase.Leave, (on, run) => new MembershipSteps(on).Leave(run))
        {
            IsSkipped = run => run.Update is null,
            Prepare = NoteHealth,
            Limit = (_, run) => TimeLeftToDrain(run) + (run.Update!.IsAway ? RebootTimeout : Minute),
        },
        new(Phase.Update, (on, run) => ((UpdateSteps)CreateSteps(on, run.Update!)).Update(run))
        {
            IsSkipped = run => run.Update is null,
        },
        new(Phase.Repair, (on, run) => new MembershipSteps(on).WaitForRepair(run))
        {
            IsSkipped = OnlyAfterFailure,
        },
        new(Phase.Reboot, (on, run) => new RebootSteps(on).Reboot(run))
        {
            IsSkipped = run => !run.Work.Reboots,
            Prepare = NoteHealth,
            Limit = (_, run) => TimeLeftToDrain(run) + (run.Work.IsRebootRequested ? RebootTimeout : Minute),
            IfOverdue = (_, run, overdue) => RebootSteps.EndReboot(run, overdue.Reason),
        },
        new(Phase.Rejoin, (on, run) => new MembershipSteps(on).Rejoin(run))
        {
            IsSkipped = run => !run.Work.LeavesCluster,
            Limit = (_, run) => run.Policy.ConfirmTimeout,
            IfOverdue = FailAs(Verdict.RebootFailed),
        },
        new(Phase.Install, (on, run) => new PatchSteps(on).Install(run))
        {
            IsSkipped = run => run.Patch?.Package is null,
            Limit = (_, _) => s_installTimeout,
            IfOverdue = FailAs(Verdict.InstallFailed),
        },
        new(Phase.Load, (on, run) => new PatchSteps(on).Load(run))
        {
            IsSkipped = run => run.Patch is null,
            Prepare = (on, run) => new PatchSteps(on).ContinueToLoad(run),
            // The checks before the load have less time.
            Limit = (_, run) => TimeLeftToDrain(run) + run.Policy.TransitionTimeout,
            ChangesKernel = true,
        },
        new(Phase.Reverse, (on, run) => new PatchSteps(on).Reverse(run))
        {
            IsSkipped = OnlyAfterFailure,
            ChangesKernel = true,
        },
        new(Phase.Verify, (on, run) => run.Rehearsal is null
            ? new PatchSteps(on).Verify(run)
            : new SoakSteps(on).VerifyRehearsal(run))
        {
            IsSkipped = run => run.Patch is null && run.Rehearsal is null,
            Prepare = NoteHealth,
            // In a real run, this phase only reads the kernel.
            Limit = (_, run) => run.Rehearsal is null ? null : HealthWatch.LongestUnknown,
            ChangesKernel = true,
        },
        new(Phase.Soak, (on, run) => new SoakSteps(on).Soak(run))
        {
            IsSkipped = run => run.Rehearsal is not null,
            Limit = (_, run) => run.Policy.Soak,
            IfOverdue = (on, run, _) => new SoakSteps(on).EndSoak(run),
        },
        new(Phase.Rollback, (on, run) => new RollbackSteps(on).RollBack(run))
        {
            IsSkipped = OnlyAfterFailure,
            ChangesKernel = true,
        },
        new(Phase.Join, (on, run) => new MembershipSteps(on).Join(run))
        {
            IsSkipped = run => run.Update is not { IsAway: true },
        },
        new(Phase.BeforeReturn, (on, run) => new HookSteps(on).CallBeforeReturn(run))
        {
            IsSkipped = run => run is not { Hook.IsOver: false, DrainSince: not null },
            Limit = (_, run) => run.Policy.DrainTimeout,
            IfOverdue = (_, run, overdue) => HookSteps.EndCall(run, new HookAnswer(overdue.Error)),
        },
        new(Phase.Unstandby, (on, run) => new ReturnSteps(on).Unstandby(run))
        {
            IsSkipped = run => run.Drain == DrainMode.None && !run.IsStandbyPending,
        },
        new(Phase.Confirm, (on, run) => new ReturnSteps(on).Confirm(run))
        {
            IsSkipped = run => run.IsReleaseRetry,
            Limit = (_, run) => run.ConfirmLimit,
            IfOverdue = (_, run, overdue) => ReturnSteps.GiveUpWaiting(run, overdue.Error),
        },
        new(Phase.AfterReturn, (on, run) => new HookSteps(on).CallAfterReturn(run))
        {
            IsSkipped = run => run.Hook is not { IsOver: false },
        },
        new(Phase.Pause, (on, run) => new SoakSteps(on).Pause(run))
        {
            IsSkipped = run => !run.IsSuccess() || (run.Policy.Pause == TimeSpan.Zero && run.SoakLeft == TimeSpan.Zero),
            Limit = (on, run) => new SoakSteps(on).FindPauseLimit(run),
            IfOverdue = (on, run, _) => new SoakSteps(on).EndPause(run),
        },
        new(Phase.Persist, (on, run) => new PersistSteps(on).PersistPatch(run))
        {
            IsSkipped = run => !run.IsSuccess() || run.Patch is null || run.Policy.Persist == Persist.No,
            Limit = (_, _) => PersistTimeout,
            IfOverdue = FailAs(Verdict.NotPersisted),
        },
        new(Phase.Release, (on, run) => new ReleaseSteps(on).Release(run)),
        new(Phase.Parked, (on, run) => new ParkSteps(on).Park(run))
        {
            IsSkipped = OnlyAfterFailure,
            ChangesKernel = true,
        },
    ];

    /// <summary>The phases of the table, in its order.</summary>
    public static IEnumerable<Phase> Phases => s_phases.Select(row => row.Phase);

    internal static TimeSpan? FindLimit(RunContext on, Run run) => RowOf(run.Phase).Limit(on, run);

    internal static ChangeSteps CreateSteps(RunContext on, Change change) => s_changes[change.GetType()](on);

    internal static PhaseRow RowOf(Phase phase) => s_phases[(int)phase];

    // A run compares the node's health with the moment before it changes the node. A rehearsal does the same.
    private static Outcome NoteHealth(RunContext on, Run run) =>
        GoToNext(run with { HealthBaseline = on.Ports.Health.ReadBaseline() });

    internal static Phase FindNextPhase(Run run, Phase phase) =>
        s_phases.Skip((int)phase + 1).First(row => !row.IsSkipped(run) && !(run.IsHandover && Changes(row))).Phase;

    private static bool Changes(PhaseRow row) => row.Phase is >= Phase.Leave and <= Phase.Soak;

    // No phase leads there by ending. Only a failure does.
    private static bool OnlyAfterFailure(Run _) => true;

    private static Func<RunContext, Run, Overdue, Outcome> FailAs(Verdict verdict) =>
        (_, run, overdue) => Fail(run, verdict, overdue.Reason);

    /// <param name="Phase">Its name.</param>
    /// <param name="Step">Tries the phase once.</param>
    internal sealed record PhaseRow(Phase Phase, Func<RunContext, Run, Outcome> Step)
    {
        /// <summary>It has nothing to do in this run.</summary>
        public Func<Run, bool> IsSkipped { get; init; } = _ => false;

        /// <summary>Notes what the phase needs in the journal, if it is the first one that changes the node.</summary>
        public Func<RunContext, Run, Outcome> Prepare { get; init; } = (_, run) => GoToNext(run);

        /// <summary>How long it may take. Null if it can only try again.</summary>
        public Func<RunContext, Run, TimeSpan?> Limit { get; init; } = (_, _) => null;

        /// <summary>What follows if a tool still fails after that: see <see cref="NodeRun.EndIfOverdue"/>.</summary>
        public Func<RunContext, Run, Overdue, Outcome> IfOverdue { get; init; } = FailAs(Verdict.Refused);

        /// <summary>A reboot may be the only way out, so it does not end the probation.</summary>
        public bool ChangesKernel { get; init; }
    }

    /// <param name="Reason">That the phase has ended, and why.</param>
    /// <param name="Error">What the tool has said.</param>
    internal sealed record Overdue(string Reason, string Error);
}
