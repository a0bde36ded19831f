using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Changes;

/// <summary><see cref="LoadPatch"/>: the phases install, load and verify. If the load fails: reverse.</summary>
internal sealed class PatchSteps(RunContext context) : ChangeSteps(context)
{
    private static readonly TimeSpan s_reverseTimeout = TimeSpan.FromSeconds(60);

    // The kernel itself only retries the remaining tasks once a second.
    private static readonly TimeSpan s_transitionPoll = TimeSpan.FromSeconds(1);

    private DrainWatch DrainWatch => new(Context);

    public Outcome Install(Run run) => TryUnlessEnded(run, InstallPackage);

    // Note how healthy the node is, and journal it before the load.
    public Outcome ContinueToLoad(Run run)
    {
        // The gate has just asked your health_check.
        if (run.Phase != Phase.Gate && Watch.RunProgram(run) is { } problem)
            return Fail(run, Verdict.LoadRefused, $"not loaded: {problem.Why}");
        // The load may crash the node.
        Ports.Cluster.BumpCibVersion();
        var patches = Ports.Kernel.Read().ListInForce();
        // After a reboot, the node's health is compared with the moment when it was back.
        var health = run.Work.LeavesCluster ? run.HealthBaseline : Ports.Health.ReadBaseline();
        return GoToNext(run with { HealthBaseline = health, PatchBaseline = patches });
    }

    public Outcome Load(Run run)
    {
        var module = run.Patch!;
        var kernel = Ports.Kernel.Read();
        if (kernel.Patch(module.Name) is { } patch && module.IsBuild(patch.BuildId))
        {
            // This run is responsible for the patch from now on, also if another program loaded it.
            if (Probation.WasStarted(run) != true)
                Probation.Start(run);
            return patch.InForce ? GoToNext(run) : WaitForTransition(run, patch);
        }

        OwnReport.AnnounceChange(Ports, run);
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        if (PatchStates.Check(new PatchChoice.Found(module), kernel) == PatchState.NewerInForce)
            return Fail(run, Verdict.Refused, $"a newer patch than {module.Name} was loaded meanwhile");
        var view = Ports.Cluster.Read();
        if (Stops.FindBeforeChange(run, view) is { } end)
            return Fail(run, end);
        if ((DrainWatch.CheckBeforeChange(run, kernel, view) ?? CheckFile(run)) is { } issue)
        {
            return Elapsed(run) > TimeLeftToDrain(run) || !CanPass(issue)
                ? Refuse(run, issue)
                : Wait(run, Poll, issue.Why);
        }

        Probation.Start(run);
        var answer = Ports.Kernel.Load(FindFile(run), run.Policy.Loader);
        run = answer.Blocked is { } blocked ? run.WithEvidence(blocked.Evidence) : run;
        // Believe the kernel, not the loader. But kpatch may have begun to remove a patch that stalled.
        if (Ports.Kernel.Read().Patch(module.Name) is { } loaded && (loaded.Enabled || !answer.Stalled))
            return Wait(run, TimeSpan.Zero, $"{module.Name} is loaded");
        var reason = answer.Words.Length > 0
            ? answer.Words
            : "the loader reported success, but the kernel does not have the patch";
        return Fail(run, answer.Stalled ? Verdict.Stalled : Verdict.LoadRefused, reason);
    }

    public Outcome Reverse(Run run)
    {
        var name = run.Patch!.Name;
        var kernel = Ports.Kernel.Read();
        var patch = kernel.Patch(name);
        if (IsAnotherBuild(patch, run) || (patch is null && !kernel.Modules.Contains(name)))
            return Watch.ReturnIfHealthy(run);
        // The transition ended after all. Writing 0 to "enabled" now would remove a complete patch.
        if (patch is { InForce: true })
        {
            const string Stays = "the patch was already in force and stays";
            return run.Verdict == Verdict.Aborted
                ? Watch.ReturnIfHealthy(run with { Reason = $"{Stops.DescribeAbort()}; {Stays}" })
                : GoTo(run with { Verdict = Verdict.Undecided, Reason = "" }, Phase.Verify);
        }

        if (Elapsed(run) > s_reverseTimeout)
        {
            var timeout = Seconds(s_reverseTimeout);
            var reason = $"{run.Reason}, and it could not be reversed within {timeout}: reboot {run.Node}";
            return Fail(run, Verdict.ReversalStalled, reason);
        }

        if (patch is null)
            Ports.Kernel.Remove(name);
        else if (patch.Enabled)
            Ports.Kernel.Disable(name);
        return Wait(run, Poll, $"reversing {name}");
    }

    public Outcome Verify(Run run)
    {
        var kernel = Ports.Kernel.Read();
        if (!kernel.HasInForce(run.Patch!))
            return FailWithoutPatch(run, kernel);
        var withoutEffect = kernel.Patch(run.Patch!.Name)!.WithoutEffect(kernel.Modules);
        if (withoutEffect.Count == 0)
            return GoToNext(run);
        var reason = $"{run.Patch.Name} is in force, but has no effect on {string.Join(", ", withoutEffect)}";
        return Fail(run, Verdict.Unhealthy, reason);
    }

    // Null if the patch can be loaded now. Otherwise the node returns without it.
    public override string? FindWhySkipped(Run run, KernelView kernel, ClusterView view)
    {
        var patch = run.Work.Patch!;
        if (PatchStates.Check(new PatchChoice.Found(patch), kernel) == PatchState.NewerInForce)
            return $"a newer patch than {patch.Name} is in force";
        if (Stops.FindReasonToReturn(run, view) is { } end)
            return end.Reason;
        var preflight = PreflightOf(run.With(Work.Of(patch)), kernel) with { Cluster = view };
        var levels = preflight.Levels;
        var issues = preflight.Find(Scope.Patch, Stage.Gate);
        return issues.FirstOrDefault(issue => levels.LevelOf(issue) == GateLevel.Refuse)?.ToString();
    }

    public override Outcome? CheckInSoak(Run run, KernelView kernel) =>
        run.Patch is null || kernel.HasInForce(run.Patch) ? null : FailWithoutPatch(run, kernel);

    // The run works with its own copy. Only a run that an older version began has none.
    public PatchModule FindFile(Run run) => Ports.Copies.Find(run.Patch!.BuildId) ?? run.Patch;

    private Outcome InstallPackage(Run run, ClusterView _)
    {
        var (package, path) = (run.Patch!.Package!, run.Patch.Path);
        bool MustEnd() =>
            (Stops.FindInAnyPhase(run) ?? Stops.FindBeforeChange(run, Stops.ReadWhileWaiting(run))) is not null;
        // Install the package even if the file exists: a package manager that was killed leaves files behind.
        if (Ports.Packages.Install(package, MustEnd) is { } failure)
        {
            return IsOverdue(run)
                ? Fail(run, Verdict.InstallFailed, $"{package} could not be installed: {failure}")
                : Wait(run, IdlePoll, $"{package} is not installed yet: {failure}");
        }

        return Ports.Copies.Keep(run.Patch)
            ? ContinueToLoad(run)
            : Fail(run, Verdict.InstallFailed, $"{package} was installed, but {path} is missing or was changed");
    }

    // A drained node only waits for what can pass. What is wrong with the patch or the kernel stays until you fix it.
    private static bool CanPass(Issue issue) =>
        issue.Id == Catalogue.KernelTransition.Id || issue.Id.Split('.')[0] is not ("patch" or "kernel");

    private Outcome WaitForTransition(Run run, LivePatch patch)
    {
        if (!patch.Enabled)
            return Fail(run, Verdict.Stalled, "the patch transition was reversed from outside the run");
        if (Ports.Host.IsAbortRequested())
            return Fail(run, Verdict.Aborted, $"{Stops.DescribeAbort()} during the patch transition");
        run = run.Waiting(Now);
        var transition = Ports.Kernel.ReadTransition();
        if (run.TimeWaited(Now) > run.Policy.TransitionTimeout)
        {
            var timeout = Seconds(run.Policy.TransitionTimeout);
            var reason = $"the patch transition did not end within {timeout}: {transition.Summary}";
            return Fail(run.WithEvidence(transition.Evidence), Verdict.Stalled, reason);
        }

        return Wait(run, s_transitionPoll, transition.Summary);
    }

    private static Outcome FailWithoutPatch(Run run, KernelView kernel)
    {
        var name = run.Patch!.Name;
        return kernel.Patch(name) is { } patch && !IsAnotherBuild(patch, run)
            ? Fail(run, Verdict.ReversalStalled, $"{name} is being removed from outside the run")
            : Fail(run, Verdict.LoadRefused, $"{name} was loaded, but has been removed");
    }

    // False if the kernel does not show a build id, because then this is unknown.
    private static bool IsAnotherBuild(LivePatch? patch, Run run) =>
        patch is { BuildId: { } build } && !run.Patch!.IsBuild(build);

    private Issue? CheckFile(Run run)
    {
        var choice = Ports.Kernel.Choose(Parameters.PatchOf(FindFile(run).Path), run.Patch!.Release);
        return choice is PatchChoice.Found { Module: var file } && file.IsBuild(run.Patch.BuildId)
            ? null
            : Catalogue.PatchChanged.With(run.Patch.Path);
    }
}
