namespace PcmkKpatch.Core.Rollout;

/// <summary>The first two phases: take the token, and make sure that nothing prevents the run.</summary>
public sealed partial class NodeRun
{
    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_attributeTimeout = TimeSpan.FromSeconds(30);

    // After each change of a cluster property, up to Pacemaker 2.1.5: do_pe_invoke_callback() in
    // daemons/controld/controld_schedulerd.c.
    private static readonly TimeSpan s_dcSleep = TimeSpan.FromSeconds(1);

    // A window may stay closed for weeks, and each poll starts processes. But when it opens, no node may notice that so
    // late that it loses its turn.
    private static readonly TimeSpan s_windowPoll = TimeSpan.FromSeconds(30);

    private StepResult Acquire(Run run)
    {
        // This node was made from a copy of another node's disk. The next worker begins a run of its own.
        if (run.Node != ports.Host.Node)
            return StepResult.Done($"the run in the journal belongs to {run.Node}");
        var token = ports.Tokens.Read();
        if (token?.IsHeldOn(run.Node) == true)
            return ContinueWithToken(run, token);
        run = run.WithoutBaseline();
        // Our standby stops the agent too. An old CIB that was pushed from a file may have brought it back.
        if (ports.Host.ReadPolicy() is not { } policy)
            return ports.Cluster.ReadStandby().IsOurs
                ? Recover(run, token: null, "in the standby of pcmk-kpatch, but without a run")
                : StepResult.Done("the agent is stopped on this node");

        // A requested rehearsal comes first. It does not matter whether a patch is due.
        run = WithRequestedRehearsal(run with { Policy = policy });
        var kernel = ports.Kernel.Read();
        var due = run.Rehearsal is null ? FindDue(policy, kernel) : [new DueTask()];
        // A rehearsal, and a run that you start by hand, do not need an allowed rollout.
        var isPrivate = token is null && (run.Rehearsal is not null || ports.Host.IsDebugStart);
        Issue? refusal = null;
        foreach (var task in due)
        {
            var preflight = PreflightOf(run with { Patch = task.Patch, NewKernel = task.NewKernel }, kernel) with
            {
                Token = token,
                NeedsToken = !isPrivate,
                AsksDc = false,
            };
            refusal = ChooseReported(refusal, task.Unusable ?? preflight.Ask(Stage.Acquire).Refusal);
            if (refusal is not null)
                continue;
            if (WaitForTurn(run, token, task.Patch, preflight.Cluster) is { } turn)
                return turn;
            // If the DC still sleeps because of the last release, wait for it here, and not with the token.
            var view = ports.Cluster.Read();
            return WaitWhileMoving(run, view) ?? LetBetterNodeBegin(run, token, task.Patch, view) ?? TakeToken(
                run with { HasPrivateToken = isPrivate, NewKernel = WithPatch(task.NewKernel, policy) },
                token, view, due);
        }

        return refusal is null ? StepResult.Done("no patch is due on this node") : WaitFor(run, refusal);
    }

    // A reboot and a patch may be due. If the patch only waits for its window, report what prevents the reboot. But do
    // not ask you yet whether to reboot: after the load, the node checks again whether that can wait.
    private static Issue? ChooseReported(Issue? ofReboot, Issue? ofPatch)
    {
        var isPatchWaiting = ofPatch is not null && ScheduleChecks.IsOfTimetable(ofPatch.Id);
        return isPatchWaiting && ofReboot?.Id != Catalogue.RebootNeedUnknown.Id ? ofReboot ?? ofPatch : ofPatch;
    }

    // Choose the patch for the new kernel now. With patch=package this asks dnf, which may take minutes and needs the
    // network, so it must not happen while the node is drained.
    private KernelChange? WithPatch(KernelChange? planned, Policy policy) => planned is null
        ? null
        : planned with { Patch = ChoosePatch(policy, planned.To) };

    // Null if there is none, or if it is unusable.
    private PatchModule? ChoosePatch(Policy policy, string release) =>
        (ports.Kernel.Choose(policy.Patch, release) as PatchChoice.Found)?.Module;

    // A reboot comes first, because the node then loads the patch for its new kernel in the same run. If only the
    // reboot is not possible now, the patch for the running kernel does not wait for it.
    private List<DueTask> FindDue(Policy policy, KernelView kernel)
    {
        var due = new List<DueTask>();
        if (NewKernel.Find(policy, kernel, ports) is { } newKernel)
            due.Add(new DueTask { NewKernel = newKernel });
        var choice = ports.Kernel.Choose(policy.Patch, kernel.Release);
        if (choice is PatchChoice.Unusable unusable)
            due.Add(new DueTask { Unusable = unusable.Why });
        else if (PatchStates.FindDue(choice, kernel) is { } patch)
            due.Add(new DueTask { Patch = patch });
        return due;
    }

    private Run WithRequestedRehearsal(Run run)
    {
        var request = ports.Rehearsals.Read();
        var isRequested = request is not null
            && RehearsalNotes.IsWanted(request, run.Node, ports.Journal.ReadRehearsals(), Now.Wall);
        if (!isRequested)
            return run with { Rehearsal = null };
        return run.Rehearsal?.Id == request!.Id ? run : run with { Rehearsal = new RehearsalNotes { Id = request.Id } };
    }

    private StepResult WaitFor(Run run, Issue issue)
    {
        var isAway = issue.Id == Catalogue.FleetAway.Id;
        run = isAway ? run.Waiting(Now) : run with { WaitingSince = null };
        if (isAway && WaitForReturn(run, issue) is { } wait)
            return wait;
        // While the window is closed, there is time for everything but a rehearsal.
        var isClosed = run.Rehearsal is null && run.Policy.Timetable().Open(Now.Wall) is null;
        var poll = isClosed || ScheduleChecks.IsOfTimetable(issue.Id) ? s_windowPoll : s_idlePoll;
        // Before the first rollout, it is normal that none is allowed. Later, something has deleted the token. A run
        // that you started by hand before the first rollout had a token of its own.
        var isFirstRollout = issue.Id == Catalogue.TokenMissing.Id
            && ports.Journal.ReadLast() is null or { HasPrivateToken: true };
        if (issue.Kind.ActionRequired && !isFirstRollout)
        {
            return StepResult.WaitForYou(run, poll, NodeState.JoinRemedy(issue.ToString(), issue.Remedy)) with
            {
                State = NodeState.RequireAction(NodeState.JoinRemedy(issue.Why, issue.Remedy), issue.Id),
                IsReportedElsewhere = issue.Kind.IsReportedElsewhere,
            };
        }

        // You want a run now. So debug-start fails at once, and does not wait for a window or the end of a hold.
        if (ports.Host.IsDebugStart && issue.Id.StartsWith("schedule.", StringComparison.Ordinal))
        {
            return StepResult.WaitForYou(run, s_idlePoll, NodeState.JoinRemedy(issue.ToString(), issue.Remedy)) with
            {
                State = NodeState.WaitingFor(issue),
                IsReportedElsewhere = true,
            };
        }

        return issue.Id == Catalogue.TokenHeld.Id
            ? WaitForNode(run, issue.Why)
            : StepResult.Wait(run, poll, issue.ToString()) with { State = NodeState.WaitingFor(issue) };
    }

    private StepResult TakeToken(Run run, Token? token, ClusterView view, List<DueTask> due)
    {
        // Journal the run before it takes the token. The baseline is the largest part of the record, so the journal has
        // enough space for it later. And if the worker is killed right after it took the token, it knows its run.
        ports.Journal.Write(run with { ResourceBaseline = Baseline.Of(view) });
        // If this node crashes during the load and never comes back, only the token says which patch it was.
        var build = due.Find(task => task.Patch is not null)?.Patch?.BuildId ?? "";
        return ports.Tokens.Swap(token, Token.Held(run.Node, run.Id, run.Boot, Now.Wall, UseOfToken(run), build))
            ? GoToNext(WithTokenTaken(run))
            : StepResult.Wait(run, TimeSpan.Zero, "another node took the token first");
    }

    // This node already has the token. If that is from before this boot, the run was just about to take it, and has
    // journalled its baseline for that. Otherwise the disk was restored, and the run may have crashed this node.
    private StepResult ContinueWithToken(Run run, Token token)
    {
        var isOfRun = token.Run == run.Id && (token.Boot == run.Boot || run.ResourceBaseline.Count > 0);
        run = run.WithoutBaseline();
        if (isOfRun)
            return GoToNext(WithTokenTaken(run));
        return ports.Journal.FindEnded(token.Run) is { } ended
            ? StepResult.AtOnce(ReleaseAgain(ended))
            : Recover(run with { Id = token.Run }, token, "with a token that its journal does not know");
    }

    private StepResult Gate(Run run)
    {
        if (Stops.FindInAnyPhase(run, out var token) is { } stop)
            return Fail(run, stop);
        if (ports.Host.ReadPolicy() is not { } policy)
            return Fail(run, Ending.AgentStopped);
        run = run with { Policy = policy, IsByHand = ports.Host.IsDebugStart };
        return run.Trial is { Step: TrialStep.Asked } trial && !run.IsByHand
            ? WaitAtGate(run, trial)
            : AskGate(run, token!);
    }

    private StepResult AskGate(Run run, Token token)
    {
        var kernel = ports.Kernel.Read();
        var chosen = run.NewKernel is null ? ChoosePatch(run.Policy, kernel.Release) : null;
        if ((FindWhyNoRebootIsDue(run, kernel) ?? FindWhyPatchChanged(run, chosen, token)) is { } why)
            return TryWithoutReboot(run, kernel, why) ?? Fail(run, Verdict.Refused, why);
        // Up to Pacemaker 2.1.5, the DC sleeps now, because the token was changed. The checks use that time. But with
        // patch=package, dnf may have taken minutes.
        var isDcAsleep = Elapsed(run) < s_dcSleep;
        // This is usually the only try. Later ones mostly wait until resources have moved, and need no forecast.
        if (isDcAsleep)
            ports.Forecast.Prepare(run.Node);
        run = run with
        {
            Patch = run is { Rehearsal: null, NewKernel: null } ? chosen : null,
            FoundInStandby = ports.Cluster.ReadStandby().IsAdministrators,
        };
        // The run needs the node's health after the drain. If it can never be read, the run must end before that.
        _ = ports.Health.ReadBaseline();
        var preflight = PreflightOf(run, kernel) with { AsksDc = !isDcAsleep };
        var gate = preflight.Ask(Stage.Gate);
        if (gate.Refusal is { } refusal)
            return TryWithoutReboot(run, kernel, refusal.ToString()) ?? Refuse(run, refusal);
        if (!isDcAsleep && WaitUntilIdle(run, preflight.Cluster) is { } wait)
            return wait;
        var risk = preflight.Ask(Stage.Risk);
        // A refusal only counts if the cluster has finished moving resources. While the DC sleeps, that is unknown.
        if (risk.Refusal is not null && isDcAsleep)
            return StepResult.Wait(run, s_readBack, "");
        if (risk.Refusal is { } danger)
            return WaitForAttributes(run, danger)
                ?? TryWithoutReboot(run, kernel, danger.ToString()) ?? Refuse(run, danger);
        List<Issue> warnings = [.. gate.Warnings, .. risk.Warnings];
        // This may ask dnf about the next kernel.
        run = run.Rehearsal is null ? run : NoteWhatARunWouldMeet(run, warnings, preflight);
        var view = ports.Cluster.Read();
        if ((AskAgainIfChanged(run, preflight.Cluster, view) ?? WaitBeforeDrain(run, view)) is { } again)
            return again;
        if (run.Rehearsal is null && !new PatchKeeper(ports).PrepareRun(run, kernel))
            return Fail(run, Verdict.Refused, "the patch was removed or replaced after the run had taken the token");
        var text = string.Join("; ", warnings.Select(warning => $"warning: {warning}"));
        return BeginDrain(run, view) with { Message = text };
    }

    // A node that has just returned may lack an attribute that a constraint needs, so some resources cannot run there.
    // For example, ocf:pacemaker:ping deletes "pingd" when it stops, and sets it only some seconds after its start.
    private StepResult? WaitForAttributes(Run run, Issue danger) =>
        (danger.Id == Catalogue.DrainStranded.Id || danger.Id == Catalogue.SurvivableStranded.Id)
            && Elapsed(run) < s_attributeTimeout
            ? StepResult.Wait(run, s_idlePoll, danger.Why)
            : null;

    // Null if the cluster has finished moving resources. Only an answer of the DC proves that the CIB is newer than our
    // token: a side of a partition that lost the DC shows an old one until it has another.
    private StepResult? WaitUntilIdle(Run run, ClusterView view)
    {
        if (view.IsDcIdle)
            return null;
        // Your programs may have taken minutes before that. This time never starts again, so the gate always ends.
        run = run.Waiting(Now);
        if (run.TimeWaited(Now) > s_idleTimeout)
            return Fail(run, Verdict.Refused, $"the cluster was still moving resources after {Seconds(s_idleTimeout)}");
        return StepResult.Wait(
            run, PollWhileMoving(run.TimeWaited(Now)), "waiting until the cluster has finished moving resources");
    }

    // Your programs may have taken minutes. If resources move now, or another node has left since, the forecast is out
    // of date. Then the next step asks all checks again.
    private StepResult? AskAgainIfChanged(Run run, ClusterView before, ClusterView view)
    {
        if (WaitUntilIdle(run, view) is { } busy)
            return busy;
        var left = FindOthers(before).Select(node => node.Name).Except(FindOthers(view).Select(node => node.Name));
        return left.FirstOrDefault() is { } other
            ? StepResult.Wait(run, s_readBack, $"{other} went out of service, so all checks are asked again")
            : null;
    }

    // If only the reboot is refused, the patch for the running kernel does not wait for it. Null if none can be loaded.
    private StepResult? TryWithoutReboot(Run run, KernelView kernel, string why)
    {
        if (run.NewKernel is null
            || PatchStates.FindDue(ports.Kernel.Choose(run.Policy.Patch, kernel.Release), kernel) is not { } patch)
            return null;
        var preflight = PreflightOf(run with { Patch = patch, NewKernel = null }, kernel) with { NeedsToken = false };
        return preflight.Ask(Stage.Acquire).Refusal is null
            ? StepResult.AtOnce(run with { NewKernel = null }) with { Message = $"not rebooted: {why}" }
            : null;
    }

    // What has changed since the run took the token for a reboot. Null if nothing has, or if it does not reboot.
    private string? FindWhyNoRebootIsDue(Run run, KernelView kernel)
    {
        if (run.NewKernel is not { } planned)
            return null;
        if (NewKernel.Find(run.Policy, kernel, ports)?.To != planned.To)
            return $"{run.Node} does not start {planned.To} next any more";
        return ports.Cluster.ReadStandby().IsAdministrators
            ? $"an administrator put {run.Node} in standby, so it is not rebooted"
            : null;
    }

    // If this node crashes during the load and never comes back, the build in its token is quarantined. So the token
    // must name the patch that is loaded.
    private static string? FindWhyPatchChanged(Run run, PatchModule? chosen, Token token) => chosen switch
    {
        _ when run is not { Rehearsal: null, NewKernel: null } => null,
        null => "the patch does not exist any more",
        { } patch when patch.IsBuild(token.Build) => null,
        { } patch => $"the patch was replaced by {patch.Name} after the run had taken the token",
    };

    // The gate is open. Journal what the cluster looks like now, because it must look like this again afterwards.
    private StepResult BeginDrain(Run run, ClusterView view)
    {
        var locks = run.Drain == DrainMode.None ? [] : ports.Lockspaces.Read().Uses();
        run = run with
        {
            DrainSince = Now.Uptime,
            IsStandbyPending = !HasNothingToDo(Phase.Standby, run),
            NodeBaseline = [.. view.Nodes.Select(node => node.Name)],
            AttributeBaseline = NeededNode.FindAttributes(view),
            ResourceBaseline = Baseline.Of(view),
            StorageBaseline = [.. locks.Select(use => use.Key)],
        };
        return run.Drain == DrainMode.None ? ContinueDrained(run, view) : GoToNext(run);
    }

    // The checks of the patch do not stop a rehearsal. Note what they would say.
    private Run NoteWhatARunWouldMeet(Run run, List<Issue> warnings, Preflight rehearsal)
    {
        var kernel = rehearsal.Kernel;
        var choice = ports.Kernel.Choose(run.Policy.Patch, kernel.Release);
        var realRun = rehearsal with
        {
            IsRehearsal = false,
            Patch = PatchStates.FindDue(choice, kernel),
            NewKernel = NewKernel.Find(run.Policy, kernel, ports),
        };
        List<Issue> issues =
            [.. warnings, .. realRun.Find(Scope.Patch, Stage.Gate), .. realRun.Find(Scope.Reboot, Stage.Gate)];
        if (choice is PatchChoice.Unusable unusable)
            issues.Add(unusable.Why);
        // A reboot always drains the node, and gates cannot switch off all of its checks.
        if (realRun.NewKernel is not null)
            issues = [.. issues.Union(realRun.Find(Scope.Node, Stage.Risk))];
        var levels = realRun.Levels;
        var notes = run.Rehearsal! with
        {
            PatchBaseline = [.. kernel.Patches.Select(patch => patch.Name)],
            Warnings =
            [
                .. issues.Where(issue => levels.LevelOf(issue) == GateLevel.Warn).Select(issue => issue.ToString()),
                .. issues.Where(issue => levels.LevelOf(issue) == GateLevel.Refuse)
                    .Select(issue => $"a real run would be refused: {issue}"),
            ],
        };
        return run with { Rehearsal = notes };
    }

    // What a run on this node would do.
    private sealed record DueTask
    {
        public PatchModule? Patch { get; init; }

        public KernelChange? NewKernel { get; init; }

        /// <summary>Why the patch that the parameter names cannot be used.</summary>
        public Issue? Unusable { get; init; }
    }
}
