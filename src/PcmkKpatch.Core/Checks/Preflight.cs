namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Every check that can prevent a run, in the order in which it is asked. The run itself and the commands plan, check
/// and rehearse all ask this one list, so they cannot disagree.
/// </summary>
public sealed partial record Preflight(NodePorts Ports, Policy Policy, string Node, Moment Now)
{
    private const Stage Always = Stage.Acquire | Stage.Gate | Stage.Load;

    private static readonly Entry[] s_checks =
    [
        // Must this node wait?
        new(Scope.ThisNode, Stage.Acquire, on => ScheduleChecks.CheckRecords(on.Ports.Journal.FindUnreadable())),
        new(Scope.Patch, Stage.Acquire, on => on.CheckRetryDelay()),
        new(Scope.Node, Stage.Acquire | Stage.Gate, on => on.CheckHolds()),
        new(Scope.Cluster, Stage.Acquire, on => on.IsRehearsal ? [] : ScheduleChecks.CheckProperties(on.Holds)),

        // May this node load the patch?
        new(Scope.Patch, Always, on => PatchChecks.Check(on.Patch!, on.Kernel, on.Ports.Probation.ReadQuarantined())),
        new(Scope.Patch, Always, on => Selection.Of(on.Policy, on.Ports).CheckApproved(on.Patch!)),
        new(Scope.Patch, Stage.Acquire, on => on.CheckAge()),
        new(Scope.Reboot, Stage.Acquire, on => on.Following.CheckReboot(on.Work, () => on.Cluster)),
        new(Scope.Reboot, Always, on => on.Following.CheckStillApproved(on.Work)),
        new(Scope.Patch, Stage.Acquire | Stage.Gate, on => KernelChecks.CheckSupport(on.Kernel.Support, on.Patch)),

        // May a run start at this time? The window comes last: if you must act, you learn it before the window opens.
        new(Scope.Cluster, Stage.Acquire, on => on.CheckPermission()),
        new(Scope.Reboot, Stage.Acquire, on => on.CheckRequest()),
        new(Scope.Run, Stage.Acquire, on => on.CheckBeforeWindow()),
        new(Scope.Cluster, Stage.Acquire | Stage.Gate, on => on.CheckTimetable()),

        // May this node reboot?
        new(Scope.Reboot, Stage.Acquire, on => on.CheckRetryDelay()),
        new(Scope.Reboot, Stage.Acquire | Stage.Gate, on => on.ForRebootAlone(on.CheckTakenBack)),
        new(Scope.Reboot, Stage.Acquire | Stage.Gate, on => on.ForRebootAlone(on.CheckFirstTime)),
        new(Scope.Reboot, Stage.Acquire | Stage.Gate, on => on.ForRebootAlone(on.CheckSameKernel)),
        new(Scope.Reboot, Stage.Acquire, on => RebootSafety.CheckSetup(on.Ports, on.Cluster, on.Node)),
        new(Scope.Reboot, Always, on => on.CheckInhibitor()),
        new(Scope.Reboot, Stage.Acquire | Stage.Gate, on => on.CheckNewKernel()),
        new(Scope.Reboot, Stage.Acquire | Stage.Gate, on => on.ForRebootAlone(on.CheckKernelFiles)),
        new(Scope.Reboot, Stage.Acquire | Stage.Gate, on => on.ForRebootAlone(on.CheckPatchesForNewKernel)),
        new(Scope.Reboot, Stage.Gate, on => on.CheckChosenPatch()),
        new(Scope.Reboot, Stage.Acquire | Stage.Gate, on => on.ForRebootAlone(on.CheckNeed)),

        // Is it this node's turn?
        new(Scope.Cluster, Stage.Acquire, on => on.CheckToken()),
        new(Scope.Cluster, Always | Stage.Evacuation, on => on.CheckCluster()),
        new(Scope.Cluster, Stage.Acquire, on => Stored.FirstReleaseNodes.Check(on.Token, on.Cluster)),
        new(Scope.Cluster, Stage.Acquire, on => AgentChecks.CheckStarted(on.Cluster)),
        new(Scope.Cluster, Stage.Acquire | Stage.Gate, on => on.CheckParameterNames()),
        new(Scope.ThisNode, Stage.Acquire | Stage.Evacuation, on => on.CheckStandby()),
        new(Scope.Patch, Always, on => on.CheckQuarantine(on.Patch!)),
        new(Scope.Patch, Stage.Acquire, on => FleetChecks.CheckOthersHavePublished(on.Cluster)),
        new(Scope.Cluster, Stage.Acquire | Stage.Gate, on => on.CheckRehearsal()),
        new(Scope.Cluster, Stage.Acquire, on => FleetChecks.CheckOthersAreInService(on.Cluster)),
        new(Scope.Run, Stage.Acquire, on => on.CheckReports()),
        new(Scope.Run, Stage.Acquire, on => on.CheckRefuge()),
        new(Scope.Cluster, Stage.Acquire | Stage.Gate, on => on.CheckServices()),

        // Is everything set up? These are the errors of "check". It also shows their warnings.
        new(Scope.Cluster, Stage.Acquire, on => on.CheckClusterSetup().Where(IsError)),
        new(Scope.ThisNode, Stage.Acquire, on => on.Ports.Setup.CheckNode(on.Policy).Where(IsError)),

        // What would follow if this node was drained, or crashed?
        new(Scope.Reboot, Stage.Gate | Stage.Load, on => RebootSafety.Check(on.Ports, on.Cluster, on.Node, on.Drain)),
        new(Scope.Node, Stage.Acquire | Stage.Gate, on => on.CheckReturn()),
        new(Scope.Node, Stage.Acquire | Stage.Gate | Stage.Evacuation, on => on.CheckHana()),
        new(Scope.Node, Stage.Acquire | Stage.Gate, on => on.CheckLockFile()),
        new(Scope.Node, Stage.Acquire | Stage.Gate | Stage.Standby | Stage.Evacuation, on => on.CheckReplicas()),
        new(Scope.Node, Stage.Acquire | Stage.Gate | Stage.Standby | Stage.Evacuation, on => on.CheckCommits()),
        new(Scope.ThisNode, Stage.Acquire | Stage.Gate | Stage.Standby | Stage.Evacuation, on => on.CheckDrbd()),
        new(Scope.Node, Stage.Gate, on => on.CheckStores()),
        new(Scope.Node, Stage.Risk | Stage.Evacuation, on => on.CheckOthers()),
        new(Scope.Node, Stage.Risk, on => on.CheckFencing()),
        new(Scope.Node, Stage.Risk, on => QuorumChecks.Check(on.Ports.Forecast, on.Cluster)),
        new(Scope.Node, Stage.Risk | Stage.Evacuation, on => on.WithCause(on.CheckDrain(), on.Ports.Forecast.Drain)),
        new(Scope.Node, Stage.Risk, on => on.WithCause(on.CheckLoss(), on.Ports.Forecast.Loss)),
        new(Scope.Node, Stage.Risk, on => on.CheckMoves()),
        new(Scope.Cluster, Stage.Risk, on => DriftChecks.Check(on.Cluster, on.Now.Wall)),
        new(Scope.Node, Stage.Risk, on => MixtureChecks.Check(on.Node, on.Cluster)),
        new(Scope.ThisNode, Stage.Risk | Stage.Evacuation, on => on.CheckLockspaces()),
        new(Scope.ThisNode, Stage.Risk | Stage.Evacuation, on => on.CheckVolumes()),
        new(Scope.ThisNode, Stage.Risk, on => on.CheckRollback()),

        // Your own programs come last, because they may take long.
        new(Scope.Run, Stage.Risk, on => on.CheckHealthProgram()),
        new(Scope.ThisNode, Stage.Risk | Stage.Evacuation, on => on.CheckGateCommand()),
        new(Scope.Run, Stage.Standby, on => on.Evidence.MayRestOnGateCommand ? on.CheckGateCommand() : []),

        // A container may have been started since the gate, or while those programs ran.
        new(Scope.Run, Stage.Standby, on => on.CheckVolumes()),
    ];

    /// <summary>The cluster. It is read if a check needs it.</summary>
    public ClusterView Cluster
    {
        get => field ??= Ports.Cluster.Read(AsksDc);
        init;
    }

    /// <summary>What the nodes say of themselves. It is read if a check needs it.</summary>
    public NodeReports Reports => field ??= Ports.ReadReports(Cluster);

    /// <summary>Whether the checks need to know that the cluster has finished moving resources.</summary>
    public bool AsksDc { get; init; } = true;

    /// <summary>The running kernel. It is read if a check needs it.</summary>
    public KernelView Kernel
    {
        get => field ??= Ports.Kernel.Read();
        init;
    }

    /// <summary>The holds and quarantines in the cluster. They are read if a check needs them.</summary>
    public HoldsView Holds
    {
        get => field ??= Ports.Holds.ReadAll();
        init;
    }

    /// <summary>The token, or null if there is none.</summary>
    public Token? Token { get; init; }

    /// <summary>A run that you start by hand needs no token.</summary>
    public bool NeedsToken { get; init; } = true;

    /// <summary>What the run would do. None if nothing is due, or in a rehearsal.</summary>
    public Work Work { get; init; } = Work.None;

    /// <summary>The patch that is due for the running kernel, or null.</summary>
    public PatchModule? Patch => Work.PatchAlone;

    /// <summary>The timetable of the whole rollout, if the checks have no work to go by.</summary>
    public Timetable? Planned { get; init; }

    /// <summary>The run is a rehearsal.</summary>
    public bool IsRehearsal { get; init; }

    /// <summary>The run takes an update back. That includes the load of its patch.</summary>
    public bool IsUndo
    {
        get => field || Work.IsUndo;
        init;
    }

    /// <summary>The run has waited for its trial under load already.</summary>
    public bool HasHadTrial { get; init; }

    /// <summary>How the node would be drained. A reboot always drains it.</summary>
    public DrainMode Drain
    {
        get => Work.LeavesCluster ? DrainMode.Standby : field;
        init;
    } = Policy.Drain;

    /// <summary>What the issues lead to in this run.</summary>
    public GateLevels Levels => Policy.Levels(Drain, reboots: Work.LeavesCluster);

    /// <summary>
    /// True if the drain, or the reboot of a rollback, stops everything on the node. An orderly reboot stops the
    /// cluster software first.
    /// </summary>
    public static bool StopsEverything(Policy policy, DrainMode drain) =>
        drain == DrainMode.Standby || policy.Rollback == Rollback.Reboot;

    /// <summary>The checks for that task.</summary>
    public Preflight For(DueTask task) => this with { Work = task.Work };

    /// <summary>
    /// Asks the checks of a stage. The first issue that refuses ends it, so later checks are not asked.
    /// </summary>
    public (Issue? Refusal, IReadOnlyList<Issue> Warnings) Ask(Stage stage)
    {
        var levels = Levels;
        var warnings = new List<Issue>();
        foreach (var issue in s_checks.Where(check => check.Stages.HasFlag(stage)).SelectMany(Find))
        {
            var level = levels.LevelOf(issue);
            if (level == GateLevel.Refuse)
                return (issue, warnings);
            if (level == GateLevel.Warn)
                warnings.Add(issue);
        }

        return (null, warnings);
    }

    /// <summary>
    /// Why the services must stay on this node, which has failed. Null if they may leave. It may stay drained for days,
    /// so no service may stop, whatever you allow for a run. But it need not wait for a node that is down.
    /// </summary>
    public Issue? FindWhyNoEvacuation()
    {
        var on = this with { Policy = Policy with { AllowStranded = "" }, Drain = DrainMode.Standby };
        string[] stops =
        [
            Catalogue.DrainStranded.Id, Catalogue.DrainCapacity.Id, Catalogue.DrainFailedElsewhere.Id,
            Catalogue.ReplicaNeeded.Id,
        ];
        string[] harmless = [Catalogue.ClusterMemberOffline.Id, Catalogue.DrainForecastBusy.Id];
        return s_checks.Where(check => check.Stages.HasFlag(Stage.Evacuation)).SelectMany(on.Find).FirstOrDefault(one =>
            stops.Contains(one.Id) || (!harmless.Contains(one.Id) && on.Levels.LevelOf(one) == GateLevel.Refuse));
    }

    /// <summary>All issues that the checks of a scope find, whatever their level.</summary>
    /// <param name="scope">What the checks are about.</param>
    /// <param name="stage">Only the checks of this stage. Null for all.</param>
    public IEnumerable<Issue> Find(Scope scope, Stage? stage = null) => s_checks
        .Where(check => check.Scope == scope && (stage is null || check.Stages.HasFlag(stage.Value))).SelectMany(Find);

    /// <summary>All issues that only this node can find for its task, whatever their level and stage.</summary>
    public IEnumerable<Issue> FindOnThisNode()
    {
        // A reboot takes longer than a patch, so a window may be too short only for this node.
        var ofWindow = !Work.LeavesCluster ? [] : CheckTimetable().Where(issue =>
            issue.Id == Catalogue.ScheduleTimeLeft.Id || issue.Id == Catalogue.ScheduleTooShort.Id);
        return Find(Scope.ThisNode).Concat(Find(Scope.Patch)).Concat(Find(Scope.Reboot)).Concat(ofWindow);
    }

    /// <summary>
    /// What this node publishes for "plan" on the others: its own checks that need no patch, and no program of yours.
    /// During a run, what they find is soon out of date.
    /// </summary>
    public IEnumerable<Issue> FindToPublish() => Ports.Journal.Read().Run is { Phase: not Phase.Acquire }
        ? []
        : CheckStandby().Concat(CheckLockspaces()).Concat(CheckVolumes()).Select(Levels.Weigh).OfType<Issue>();

    private IEnumerable<Issue> Find(Entry check) => check.Scope switch
    {
        Scope.Patch when Patch is null => [],
        Scope.Reboot when !Work.LeavesCluster => [],
        // The node returns with the Pacemaker of the others.
        _ when Work.Update is { HasPacemaker: true } =>
            check.Find(this).Where(issue => issue.Id != Catalogue.FleetOldestAlone.Id),
        _ => check.Find(this),
    };

    private sealed record Entry(Scope Scope, Stage Stages, Func<Preflight, IEnumerable<Issue>> Find);
}
