using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace PcmkKpatch.Core.Runs;

/// <summary>
/// One run: a node goes through the phases once. This is everything that must survive a crash of the worker, and the
/// journal stores it.
/// </summary>
public sealed record Run
{
    /// <summary>
    /// The format of this record. A version that does not know a format refuses to read it. A new one needs a migration
    /// in <see cref="Stored.RunFormats"/>.
    /// </summary>
    public const int KnownFormat = 8;

    /// <summary>After that many drains without a load the rollout halts.</summary>
    public const int MostFailedDrains = 3;

    private const int MostEvidence = 24;
    private const int MostPhases = 64;

    public int Format { get; init; } = KnownFormat;

    /// <summary>Identifies the run in the token.</summary>
    public required string Id { get; init; }

    public required string Node { get; init; }

    /// <summary>The id of the boot in which the run started or continues.</summary>
    public required string Boot { get; init; }

    /// <summary>The parameters when the run took the token.</summary>
    public required Policy Policy { get; init; }

    /// <summary>Who started the run by hand, as shown to administrators; null if the agent did.</summary>
    public string? StartedBy { get; init; }

    /// <summary>Which rehearsal this is, and its notes; null for a real run.</summary>
    public RehearsalNotes? Rehearsal { get; init; }

    /// <summary>Your hook; null if the run has not come to its first call, or if there is none.</summary>
    public HookCalls? Hook { get; init; }

    /// <summary>The changes of <see cref="Work"/> for which the node leaves the cluster; empty if it stays.</summary>
    public IReadOnlyList<Change> Changes { get; init; } = [];

    /// <summary>What the run does to its node. A patch for the running kernel is only chosen at the gate.</summary>
    [JsonIgnore]
    public Work Work => Changes.Count > 0 ? new([.. Changes]) : Work.Of(Patch);

    /// <inheritdoc cref="Work.Update"/>
    [JsonIgnore]
    public UpdateChange? Update => Work.Update;

    /// <summary>Its packages are not as they should be, so a repair may help.</summary>
    [JsonIgnore]
    public bool HasFailedUpdate => Verdict == Verdict.UpdateFailed && Update is not null;

    /// <summary>
    /// The patch to load; null before <see cref="Phase.Gate"/>, and before <see cref="Phase.Rejoin"/> if the run
    /// reboots the node.
    /// </summary>
    public PatchModule? Patch { get; init; }

    // The times of records are by the system clock. The times of deadlines are measured since boot.

    public required DateTimeOffset Started { get; init; }

    /// <summary>When the run took the token; null before that.</summary>
    public DateTimeOffset? TokenTaken { get; init; }

    /// <summary>The same, since boot.</summary>
    public TimeSpan? TokenSince { get; init; }

    /// <summary>When the run released the token. If it never had it, when it ended. Null before that.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>The node was shut down in an orderly way during the run, so it did not crash.</summary>
    public bool IsShutDown { get; init; }

    /// <summary>What the run does next.</summary>
    public required Phase Phase { get; init; }

    /// <summary>When the phase started, since boot.</summary>
    public required TimeSpan PhaseSince { get; init; }

    /// <summary>
    /// Since when the phase waits, since boot; null if it does not. <see cref="Phase.Acquire"/> waits for its turn,
    /// <see cref="Phase.Gate"/> for an idle cluster, <see cref="Phase.Load"/> for the end of the patch transition, and
    /// later phases until the node's health can be read.
    /// </summary>
    public TimeSpan? WaitingSince { get; init; }

    /// <summary>The phases until now. If there are too many, the last one replaces the one before.</summary>
    public IReadOnlyList<PhaseStart> Timeline { get; init; } = [];

    /// <summary>How long the run has paused, in <see cref="Phase.Pause"/>.</summary>
    public TimeSpan PauseTime { get; init; }

    /// <summary>What was left of soak when the node had to return early. It serves that in its pause.</summary>
    public TimeSpan SoakLeft { get; init; }

    /// <summary>The trial under load for which this run waits, or has waited; null if there is none.</summary>
    public Trial? Trial { get; init; }

    /// <summary>The handover that this node has for its change; null if there was none.</summary>
    public HandoverNotes? Handover { get; init; }

    [JsonIgnore]
    public bool IsHandover => Handover?.Run == Id;

    /// <summary>How far that is. Null if there was none, or if it was for another change.</summary>
    [JsonIgnore]
    public HandoverStep? HandoverStep => Handover?.Change == TrialSubject.Of(Work) ? Handover?.Step : null;

    /// <summary>If a run for this change was deferred: how long the rest will take.</summary>
    public TimeSpan? TimeNeeded { get; init; }

    /// <summary>How long the run has waited in <see cref="Phase.Trial"/>.</summary>
    public TimeSpan TrialTime { get; init; }

    /// <summary>When the run ended, the next node was expected to ask this one for a trial.</summary>
    public bool ExpectsTrial { get; init; }

    public Verdict Verdict { get; init; }

    /// <summary>The reason for the verdict, one sentence. No decision depends on it.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The id of the issue that refused the run; null if none did.</summary>
    public string? RefusedBy { get; init; }

    /// <summary>The node that has failed in the trial for which this run waited; null if none did.</summary>
    public string? FailedInTrial { get; init; }

    /// <inheritdoc cref="Failure.StartsSameKernel"/>
    public bool StartsSameKernel { get; init; }

    /// <inheritdoc cref="Failure.RollbackRefusedBy"/>
    public string? RollbackRefusedBy { get; init; }

    /// <summary>Lines of the kernel log, stacks of tasks and the like. Only the first ones are kept.</summary>
    public IReadOnlyList<string> Evidence { get; init; } = [];

    /// <summary>How many runs for this patch in a row were postponed, this one included.</summary>
    public int TimesPostponed { get; init; }

    /// <summary>
    /// The newest kernel that a run on this node has reached and left as the default, this one included; null if there
    /// is none, or if this run has not ended.
    /// </summary>
    public string? NewestKernel { get; init; }

    /// <summary>
    /// An administrator had put the node in standby. The run patches it there and does not change the standby.
    /// </summary>
    public bool FoundInStandby { get; init; }

    /// <summary>How the node is drained. An administrator's standby drains it too.</summary>
    public DrainMode Drain => Evacuation switch
    {
        Evacuation.Due or Evacuation.Failed => DrainMode.None,
        Evacuation.Begun => DrainMode.Standby,
        _ => FoundInStandby || Work.LeavesCluster ? DrainMode.Standby : Policy.Drain,
    };

    public Evacuation Evacuation { get; init; }

    /// <summary>How often the drain of the parked node has failed.</summary>
    public int FailedEvacuations { get; init; }

    /// <summary>The issue that keeps the services on the parked node; empty if there is none.</summary>
    public string WhyServicesStay { get; init; } = "";

    public Steering Steering { get; init; }

    /// <summary>The run may have requested its standby, and has not seen it yet. It may still take effect.</summary>
    public bool IsStandbyPending { get; init; }

    /// <summary>The run itself has ended its standby, not you.</summary>
    public bool HasEndedStandby { get; init; }

    /// <summary>
    /// Since when drain_timeout counts, since boot: the start of the drain, the last live migration or the planned
    /// reboot. A trial moves it forward. Null before the drain.
    /// </summary>
    public TimeSpan? DrainSince { get; init; }

    /// <summary>What the timeouts of the resources allow. Null before the drain, or if they do not count.</summary>
    public MoveTimes? MoveTimes { get; init; }

    [JsonIgnore]
    public TimeSpan DrainLimit =>
        Policy.DrainTimeoutGrows && MoveTimes?.Drain > Policy.DrainTimeout ? MoveTimes.Drain : Policy.DrainTimeout;

    [JsonIgnore]
    public TimeSpan ConfirmLimit => Policy.ConfirmTimeoutGrows && MoveTimes?.Return > Policy.ConfirmTimeout
        ? MoveTimes.Return
        : Policy.ConfirmTimeout;

    /// <summary>
    /// How many runs in a row, this one included, drained this node without a load. After <see
    /// cref="MostFailedDrains"/> the rollout halts, because each attempt moves the resources.
    /// </summary>
    public int FailedDrains { get; init; }

    /// <summary>What the drain moved and stopped, and what returned; null before the drain has ended.</summary>
    public DrainRecord? DrainRecord { get; init; }

    /// <summary>
    /// Why this node may still be fenced although its drain was taken back, and what to do about it; or null.
    /// </summary>
    public string? FenceWarning { get; init; }

    /// <summary>The nodes of the cluster before the drain.</summary>
    public IReadOnlyList<string> NodeBaseline { get; init; } = [];

    /// <summary>The attributes of this node before the drain, without our own.</summary>
    public IReadOnlyDictionary<string, string> AttributeBaseline { get; init; } = new Dictionary<string, string>();

    /// <summary>What was active in the cluster before.</summary>
    public IReadOnlyDictionary<string, ResourceLevel> ResourceBaseline { get; init; } =
        new Dictionary<string, ResourceLevel>();

    /// <summary>The failures that the cluster had counted before; null if the run has not looked yet.</summary>
    public IReadOnlyList<FailCount>? FailureBaseline { get; init; }

    /// <summary>The services that had failed shortly before. Their failures are not due to the change.</summary>
    public IReadOnlyList<string> FailingBefore { get; init; } = [];

    /// <summary>What used lockspaces here before the drain, as <see cref="LockspaceUse.Key"/>.</summary>
    public IReadOnlyList<string> StorageBaseline { get; init; } = [];

    /// <summary>The live patches that were in force before the load; null if the run did not get that far.</summary>
    public IReadOnlyList<string>? PatchBaseline { get; init; }

    /// <summary>The run may have changed the kernel: it began to load the patch, or to use the new kernel.</summary>
    [JsonIgnore]
    public bool HasReachedKernel => PatchBaseline is not null;

    /// <summary>What the node's health is compared with; null if there is nothing to compare with.</summary>
    public HealthBaseline? HealthBaseline { get; init; }

    /// <summary>While the node is parked: the services that are down and that only this node can run.</summary>
    public string NeededFor { get; init; } = "";

    /// <summary>The node left standby, but not all resources that were active before are active again.</summary>
    public bool HasMissingResources { get; init; }

    /// <summary>
    /// There was no token, so the run created one for itself and deletes it at its end. Only an administrator allows
    /// the rollout.
    /// </summary>
    public bool HasPrivateToken { get; init; }

    /// <summary>How far the run is with the release of its token.</summary>
    public TokenRelease TokenRelease { get; init; }

    /// <summary>The run has halted the rollout, and is no rehearsal.</summary>
    public bool HasHalted { get; init; }

    /// <summary>The run had ended before, and only releases the token once more. Its verdict stays.</summary>
    public bool IsReleaseRetry { get; init; }

    /// <summary>
    /// How long the run had the token, without its pause and a trial; null if it did not succeed. With a reboot, this
    /// is wrong if the clock was set meanwhile.
    /// </summary>
    [JsonIgnore]
    public TimeSpan? TimeTaken
    {
        get
        {
            var time = (Work.LeavesCluster ? Ended - TokenTaken : PhaseSince - TokenSince) - PauseTime - TrialTime;
            return Verdict.IsSuccess() && !IsReleaseRetry && time > TimeSpan.Zero ? time : null;
        }
    }

    /// <summary>
    /// The node waits for retry_delay before it tries again. After a hold or a closed window, it need not wait longer.
    /// </summary>
    [JsonIgnore]
    public bool DelaysNextRun => Verdict.DelaysNextRun()
        && RefusedBy?.StartsWith("schedule.", StringComparison.Ordinal) != true;

    /// <summary>
    /// How long the next run on this node will take, without its pause: as long as the last one, if that has succeeded
    /// with the same kind of work, but at least soak. Otherwise transition_timeout + soak + 10 minutes, or + 30 minutes
    /// if the node leaves the cluster.
    /// </summary>
    public static TimeSpan Estimate(Policy policy, Run? last, Work next)
    {
        if (last is { TimeNeeded: { } rest, TimeTaken: null, HasReachedKernel: false } && last.Work.IsLike(next))
            return rest;
        return IsComparable(policy, last, next)
            ? TimeSpan.FromTicks(Math.Max(last.TimeTaken!.Value.Ticks, policy.Soak.Ticks))
            : policy.TransitionTimeout + policy.Soak + TimeSpan.FromMinutes(next.LeavesCluster ? 30 : 10);
    }

    private static bool IsComparable(Policy policy, [NotNullWhen(true)] Run? last, Work next) =>
        last is { TimeTaken: { } time } && last.Work.IsLike(next)
        // If it took longer, its worker was stopped for a while, or the clock was set. But a drain may take longer,
        // because it waits for live migrations.
        && time - (last.DrainRecord?.DrainTime ?? TimeSpan.Zero)
            <= policy.LongestRun + (last.MoveTimes?.Return ?? TimeSpan.Zero);

    public Run With(Work work)
    {
        var changes = work.LeavesCluster ? work.Changes : [];
        // Runs with the same list are equal, so the journal is not written again.
        return this with
        {
            Changes = changes.SequenceEqual(Changes) ? Changes : changes,
            Patch = work.LeavesCluster ? Patch : work.Patch,
        };
    }

    /// <summary>Notes how far that change is.</summary>
    public Run With(Change change) => With(Work.With(change));

    /// <summary>After a cleanup, the same count means a new failure.</summary>
    public Run WithoutCleanedFailures(ClusterView view)
    {
        bool IsKept(FailCount before) => view.Failures.Any(
            now => now.Resource == before.Resource && now.Node == before.Node && now.Count >= before.Count);
        return FailureBaseline?.All(IsKept) == true
            ? this
            : this with { FailureBaseline = [.. (FailureBaseline ?? view.Failures).Where(IsKept)] };
    }

    public Run WithEvidence(IEnumerable<string> evidence) =>
        this with { Evidence = [.. Evidence.Concat(evidence).Distinct().Take(MostEvidence)] };

    /// <summary>Adds the current phase to the timeline.</summary>
    public Run WithPhaseStart(DateTimeOffset at) =>
        this with { Timeline = [.. Timeline.Take(MostPhases - 1), new PhaseStart(Phase, at)] };

    /// <summary>Removes what is only information and makes the record large. No decision depends on it.</summary>
    public Run WithoutNotes() => this with
    {
        Timeline = [],
        Evidence = [],
        DrainRecord = DrainRecord is null ? null : DrainRecord with
        {
            Moved = [],
            Stopped = [],
            Returned = [],
            Downtimes = [],
            ReturnDowntimes = [],
        },
    };

    public Run WithoutBaseline() => ResourceBaseline.Count == 0
        ? this
        : this with { ResourceBaseline = new Dictionary<string, ResourceLevel>() };
}

/// <summary>How far a run is with the release of its token.</summary>
public enum TokenRelease
{
    /// <summary>The run still needs its token.</summary>
    NotBegun,

    /// <summary>The run failed in the kernel and lost its token. It waits until it can halt the rollout.</summary>
    WaitsToHalt,

    /// <summary>
    /// The run has released the token, or was about to when its node crashed, or you released it while the node was
    /// down. So it is no error if it is gone.
    /// </summary>
    Begun,
}

/// <summary>When a run entered a phase, by the node's clock.</summary>
public sealed record PhaseStart(Phase Phase, DateTimeOffset At);
