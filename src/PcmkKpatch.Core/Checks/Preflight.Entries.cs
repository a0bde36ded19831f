namespace PcmkKpatch.Core.Checks;

/// <summary>The entries of the list: each reads from the ports what its check needs.</summary>
public sealed partial record Preflight
{
    // You have chosen the kernel of an update for all nodes, and it is not installed yet.
    private IEnumerable<Issue> ForRebootAlone(Func<BootKernel, IEnumerable<Issue>> check) =>
        Work.Changes is [BootKernel planned, ..] ? check(planned) : [];

    private BadChanges Bad => new(Holds.OfPatches, Holds.OfVersions);

    private FollowingChecks Following => new(Ports, Policy);

    private ReplicaEvidence Evidence => new(Ports, Cluster, Node, Policy, Now.Wall);

    private IEnumerable<Issue> CheckAge() =>
        (Following.FindObstacle(() => Cluster) ?? Selection.Of(Policy, Ports).FindWait(Patch!)) is { } why ? [why] : [];

    private IEnumerable<Issue> CheckSameKernel(BootKernel planned) => RebootChecks.CheckSameKernel(planned, Cluster);

    // If you start a run by hand, or request a new update, you have fixed what made the last run fail.
    private IEnumerable<Issue> CheckRetryDelay()
    {
        var last = Ports.Host.IsDebugStart ? null : Ports.Journal.ReadLast();
        var isNewUpdate = Work.Update is { } update && update.Id != last?.Update?.Id;
        return isNewUpdate ? [] : ScheduleChecks.CheckRetryDelay(last, Patch, Policy, Now);
    }

    private IEnumerable<Issue> CheckCluster() =>
        IsUndo ? ClusterChecks.CheckForUndo(Cluster, Ports.Forecast.Votes) : ClusterChecks.Check(Cluster);

    // You asked for a rehearsal now, so it waits neither for a window nor for the end of a hold. And a service that is
    // down has no use for a window.
    private IEnumerable<Issue> CheckTimetable()
    {
        if (IsRehearsal || (IsUndo && IsServiceDown()))
            return [];
        var estimate = Run.Estimate(Policy, Ports.Journal.ReadLast(), Work);
        var request = Work.Update is null ? null : Ports.Updates.Read();
        var timetable = Planned ?? Policy.TimetableFor(Work, request, estimate);
        var isLimited = !timetable.Windows.AreNone || Policy.Blackout.Length > 0 || timetable.Ends is not null;
        estimate += isLimited ? EstimateTrial() : TimeSpan.Zero;
        List<Issue> issues = [.. ScheduleChecks.CheckTimetable(timetable, estimate, Now)];
        return issues.Count > 0 && Patch is not null && Ports.Candidates.ReadUrgent()?.Covers(Patch, Now.Wall) == true
            ? ScheduleChecks.CheckTimetable(timetable with { Windows = Windows.None }, estimate, Now)
            : issues;
    }

    private bool IsServiceDown() => Outages.Read(Cluster, () => Cluster, Ports.Forecast, Policy).Stuck.Count > 0;

    // The wait for a trial under load must fit into the window, too.
    private TimeSpan EstimateTrial()
    {
        if (HasHadTrial || !Policy.HasTrials(withReboot: Work.LeavesCluster) || TrialSubject.Of(Work) is not { } wanted)
            return TimeSpan.Zero;
        var planner = new TrialPlanner(Reports);
        return planner.FindSubjects(Node, wanted, isKernelNew: Work.LeavesCluster, Work.IsUndo).Count * Policy.Soak;
    }

    // The closed window ends the list. So ask the later checks now: you can fix what they find before the window opens.
    private IEnumerable<Issue> CheckBeforeWindow()
    {
        if (!CheckTimetable().Any())
            return [];
        var later = s_checks.SkipWhile(check => check.Scope != Scope.Run).Skip(1);
        return later.Where(check => check.Stages.HasFlag(Stage.Acquire)).SelectMany(Find)
            .Where(issue => issue.Kind.ActionRequired);
    }

    private IEnumerable<Issue> CheckFirstTime(BootKernel planned) =>
        RebootChecks.CheckFirstTime(planned, Ports.Journal.ReadLast(), Node);

    // You should learn this before a node is unhealthy. But do not repeat what refuses the run anyway.
    private IEnumerable<Issue> CheckRollback()
    {
        if (Policy.Rollback != Rollback.Reboot || Work.LeavesCluster)
            return [];
        var known = QuorumChecks.Check(Ports.Forecast, Cluster).Where(why => Levels.LevelOf(why) == GateLevel.Refuse);
        return RebootSafety.CheckRollback(Ports, Cluster, Node, Policy, Drain).Except(known)
            .Select(why => Catalogue.RebootNoRollback.With(Node, why, why.Remedy) with { Command = why.Command });
    }

    private IEnumerable<Issue> CheckInhibitor()
    {
        if (Ports.Host.FindInhibitor() is { } issue)
            yield return issue;
    }

    // The kernel of an undo has run before.
    private IEnumerable<Issue> CheckNewKernel() => Work.ChangesKernel && !IsUndo
        ? RebootSafety.CheckNewKernel(Ports.BootLoader, Work.Find<BootKernel>()!.From, Node)
        : [];

    private IEnumerable<Issue> CheckKernelFiles(BootKernel planned)
    {
        if (Ports.BootLoader.CheckFiles(planned.To) is { } problem)
            yield return Catalogue.RebootKernelIncomplete.With(Node, planned.To, problem);
    }

    private IEnumerable<Issue> CheckPatchesForNewKernel(BootKernel planned)
    {
        if (Ports.BootLoader.FindWhyNoPatches(planned.To) is { } reason)
            yield return Catalogue.KernelNextWithoutPatches.With(planned.To, reason);
    }

    // Only the gate asks this. With patch=package, a node that waits would ask dnf about both kernels again and again,
    // because only the last answer is kept. If no patch for the new kernel is known, the check above reports that.
    private IEnumerable<Issue> CheckChosenPatch()
    {
        if (!Work.IsPredictable)
            return [];
        var choice = Work is { Update: not null, Patch: { } downloaded }
            ? new PatchChoice.Found(downloaded)
            : Ports.ChoosePatch(Policy, Work.Kernel!);
        // Such a patch is never loaded, so the node would return without one.
        if (choice is PatchChoice.Found { Module: var patch } && patch.Release == Work.Kernel)
        {
            return PatchChecks.CheckTrust(patch, Kernel, Ports.Probation.ReadQuarantined())
                .Concat(CheckQuarantine(patch)).Concat(Selection.Of(Policy, Ports).CheckApproved(patch));
        }

        return ForRebootAlone(planned => Ports.BootLoader.FindWhyNoPatches(planned.To) is null
            ? RebootChecks.CheckPatch(planned, choice, Policy, Node)
            : []);
    }

    // The trial needs to know which nodes have the change.
    private IEnumerable<Issue> CheckReports() => Work.Changes.Count == 0
        ? []
        : FleetChecks.CheckReports(Reports, Work.Update is null ? null : Ports.Updates.Read());

    private IEnumerable<Issue> CheckRequest() => Work.Update is { } update && Ports.Updates.Read() is { } request
        && request.Id == update.Id ? ScheduleChecks.CheckRequest(request, Node, Policy, Now) : [];

    // With debug-start, you have asked for this node.
    private IEnumerable<Issue> CheckRefuge() => Patch is not null && Drain == DrainMode.None && !Ports.Host.IsDebugStart
        ? FleetChecks.CheckRefuge(Patch, Reports, Policy.NodeOrder())
        : [];

    // An undo is often the answer to such a failure, and a rehearsal judges no service.
    private IReadOnlyList<Issue> CheckServices() => IsRehearsal || Work.IsUndo ? [] : OrUnknown(
        () => new ServiceFailures(Cluster, Ports.Forecast).Check(Policy, Now.Wall),
        reason => Catalogue.ClusterUnknown.With(reason));

    private IEnumerable<Issue> CheckNeed(BootKernel _) => RebootChecks.CheckNeed(Policy, Cluster, Now.Wall);

    private IEnumerable<Issue> CheckHolds() =>
        IsRehearsal ? [] : ScheduleChecks.CheckHolds(Holds.OfNodes, Node, Now);

    // PatchChecks reports what this node itself has quarantined.
    private IEnumerable<Issue> CheckQuarantine(PatchModule patch) =>
        !Ports.Probation.ReadQuarantined().Contains(patch.BuildId) && Bad.Check(patch) is { } issue ? [issue] : [];

    private IEnumerable<Issue> CheckTakenBack(BootKernel planned) =>
        Bad.CheckKernel(planned.To) is { } issue ? [issue] : [];

    // Only an administrator allows a rollout. A rehearsal need not be allowed.
    private IEnumerable<Issue> CheckPermission() =>
        NeedsToken && !IsRehearsal ? TokenChecks.CheckPermission(Token) : [];

    private IEnumerable<Issue> CheckToken() => NeedsToken ? TokenChecks.Check(Token, Policy, Now) : [];

    private IReadOnlyList<Issue> CheckParameterNames() => OrUnknown(
        () => Ports.Forecast.Config().Agents.SelectMany(ParameterChecks.CheckNames),
        reason => Catalogue.AgentUnknown.With(reason));

    private static bool IsError(Issue issue) => issue.Severity == Severity.Error;

    // Without the agent, no run is asked for.
    private IEnumerable<Issue> CheckClusterSetup() =>
        Fact.Try(Ports.Forecast.Config) is var config && config.OrNull() is { Agents.Count: > 0 } known
            ? AgentChecks.Check(config, Cluster)
                .Concat(ClusterSetupChecks.CheckWatchdogWait(known.Properties, Ports.Setup.ReadWatchdog))
            : [];

    private IEnumerable<Issue> CheckStandby()
    {
        if (Drain == DrainMode.Standby && Ports.Cluster.ReadStandby().IsPrevented)
            yield return Catalogue.DrainStandbyOff.With(Node);
    }

    private IEnumerable<Issue> CheckRehearsal() =>
        IsRehearsal ? [] : OrUnknown(
            () => FleetChecks.CheckRehearsal(Ports.Rehearsals.Read(), Cluster, Now.Wall),
            reason => Catalogue.RehearsalUnknown.With(reason));

    private IReadOnlyList<Issue> CheckReturn() => !StopsEverything(Policy, Drain) ? [] : OrUnknown(
        () => ImpactChecks.CheckReturn(Node, Cluster, Ports.Forecast.CloneOrders()),
        reason => Catalogue.DrainForecastUnknown.With(reason));

    private IReadOnlyList<Issue> CheckHana() => !StopsEverything(Policy, Drain) ? [] : OrUnknown(
        () => HanaChecks.Check(Node, Cluster, Ports.Forecast.Config, Policy),
        reason => Catalogue.DrainForecastUnknown.With(reason));

    private IEnumerable<Issue> CheckLockFile() =>
        Drain == DrainMode.None ? [] : ReplicaChecks.CheckLockFile(Node, Cluster, Policy.Hook, Ports.Forecast);

    private IReadOnlyList<Issue> CheckReplicas() => !StopsEverything(Policy, Drain) ? [] : OrUnknown(
        () => Evidence.Check(), reason => Catalogue.DrainForecastUnknown.With(reason));

    private IReadOnlyList<Issue> CheckCommits() => !StopsEverything(Policy, Drain) ? [] : OrUnknown(
        () => new NeededReplicas(Ports.Forecast, Cluster, Node, Policy).Check(),
        reason => Catalogue.DrainForecastUnknown.With(reason));

    private IReadOnlyList<Issue> CheckDrbd() => !StopsEverything(Policy, Drain) ? [] : OrUnknown(
        () => DataWithoutRole.CheckDrbd(Ports, Cluster, Policy, Now.Wall),
        reason => Catalogue.DrainForecastUnknown.With(reason));

    private IEnumerable<Issue> CheckStores() =>
        StopsEverything(Policy, Drain) ? DataWithoutRole.CheckStores(Node, Cluster, Policy) : [];

    private IEnumerable<Issue> WithCause(IEnumerable<Issue> issues, Func<string, Forecast> predict)
    {
        var advised = issues.Select(issue => new PinnedResources(Cluster, Policy, predict).Advise(issue, Node));
        return ReplicaChecks.Explain(advised, Node, Cluster, Policy.Stranded());
    }

    // While a run has the token, it may be the run's own standby. You must not end that.
    private IEnumerable<Issue> CheckOthers()
    {
        var mayBeOurs = Token is { State: not (TokenState.Free or TokenState.Halted) };
        return mayBeOurs || !StopsEverything(Policy, Drain)
            ? []
            : ImpactChecks.CheckOthers(Node, Cluster, Policy.Stranded());
    }

    private IReadOnlyList<Issue> CheckFencing() => OrUnknown(
        () => FencingChecks.Check(Ports.Forecast.Fencing(Node), Now.Wall),
        reason => Catalogue.FencingUnknown.With(Node, reason));

    private IReadOnlyList<Issue> CheckDrain() => !StopsEverything(Policy, Drain) ? [] : OrUnknown(
        () => ImpactChecks.CheckDrain(
            Ports.Forecast.Drain(Node), Cluster, Policy.Stranded(), Ports.Forecast.FailCounts),
        reason => Catalogue.DrainForecastUnknown.With(reason));

    private IReadOnlyList<Issue> CheckLoss() => OrUnknown(
        () => ImpactChecks.CheckLoss(Ports.Forecast.Loss(Node), Cluster, Policy.Stranded()),
        reason => Catalogue.SurvivableUnknown.With(reason));

    private IReadOnlyList<Issue> CheckMoves() => !StopsEverything(Policy, Drain) ? [] : OrUnknown(
        () => MoveChecks.Check(Node, Cluster, Ports.Forecast.MoveConstraints(), Ports.Forecast.FailCounts(), Now),
        reason => Catalogue.DrainUnknown.With(reason));

    private IReadOnlyList<Issue> CheckLockspaces() =>
        LockspaceChecks.Check(Ports.Lockspaces, Ports.Forecast, () => Cluster, Policy, Drain);

    private IReadOnlyList<Issue> CheckVolumes() => VolumeChecks.Check(Ports, () => Cluster, Policy, Drain);

    private IEnumerable<Issue> CheckHealthProgram()
    {
        if (Policy.HealthCheck is { } program && Ports.Health.RunCheck(program) is { } complaint)
            yield return Catalogue.HealthCheck.With($"{program}: {complaint}");
    }

    private IEnumerable<Issue> CheckGateCommand()
    {
        if (Policy.GateCommand is { } program
            && Ports.Host.RunGateCommand(program, Kernel.Release, Patch) is { } complaint)
            yield return Catalogue.GateCommand.With(program, complaint);
    }

    // What cannot be determined counts as unsafe.
    private static IReadOnlyList<Issue> OrUnknown(Func<IEnumerable<Issue>> check, Func<string, Issue> unknown) =>
        Fact.Try<IReadOnlyList<Issue>>(() => [.. check()]).IsKnown(out var issues, out var reason)
            ? issues
            : [unknown(reason)];
}
