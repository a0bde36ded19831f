using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// The phases that change the kernel: install, load, verify and soak. If one fails: reverse and rollback.
/// </summary>
internal sealed partial class NodeRun
{
    private static readonly TimeSpan s_reverseTimeout = TimeSpan.FromSeconds(60);

    // The kernel itself only retries the remaining tasks once a second.
    private static readonly TimeSpan s_transitionPoll = TimeSpan.FromSeconds(1);

    private Outcome Install(Run run) => TryUnlessEnded(run, InstallPackage);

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

    // Note how healthy the node is, and journal it before the load.
    private Outcome ContinueToLoad(Run run)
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

    private Outcome Load(Run run)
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
        var copy = FindFile(run);
        var answer = Ports.Kernel.Load(copy, run.Policy.Loader);
        run = answer.Blocked is { } blocked ? run.WithEvidence(blocked.Evidence) : run;
        // Believe the kernel, not the loader. But kpatch may have begun to remove a patch that stalled.
        if (Ports.Kernel.Read().Patch(module.Name) is { } loaded && (loaded.Enabled || !answer.Stalled))
            return Wait(run, TimeSpan.Zero, $"{module.Name} is loaded");
        // You know the original. And the path of the copy is so long that the token would cut off the error.
        var reason = answer.Words.Length > 0
            ? answer.Words.Replace(copy.Path, module.Path, StringComparison.Ordinal)
            : "the loader reported success, but the kernel does not have the patch";
        return Fail(run, answer.Stalled ? Verdict.Stalled : Verdict.LoadRefused, reason);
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

    private Outcome Reverse(Run run)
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

    private Outcome Verify(Run run)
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

    private Outcome VerifyRehearsal(Run run) => TryUnlessEnded(run, CheckRehearsed);

    // Is the node healthy, and was no patch loaded meanwhile?
    private Outcome CheckRehearsed(Run run, ClusterView _)
    {
        var patches = Ports.Kernel.Read().Patches.Select(patch => patch.Name);
        var loaded = patches.Except(run.Rehearsal!.PatchBaseline).ToList();
        if (loaded.Count > 0)
        {
            var reason = $"{string.Join(", ", loaded)} was loaded during this rehearsal";
            return Fail(run, Verdict.Unhealthy, reason);
        }

        var health = Watch.Check(run);
        run = Watch.Note(run, health);
        if (health.IsGood)
        {
            var reason = "everything went as in a real run, but no patch was loaded";
            return GoToNext(run with { Verdict = Verdict.Rehearsed, Reason = reason });
        }

        if (health.Problems.Count == 0 && !IsOverdue(run))
            return Wait(run, IdlePoll, health.Unknown!);
        return FailUnhealthy(run, health, run.Drain == DrainMode.None ? "" : "when it was drained");
    }

    // Watch the patched node for a while before any resource returns to it.
    private Outcome Soak(Run run)
    {
        if (Stops.FindInAnyPhase(run) is { } stop)
            return Fail(run, stop);
        var kernel = Ports.Kernel.Read();
        if (run.Patch is not null && !kernel.HasInForce(run.Patch))
            return FailWithoutPatch(run, kernel);
        var view = Stops.ReadWhileWaiting(run);
        if (Stops.FindEndOfStandby(run, view) is { } end)
            return Fail(run, end);
        // On a drained node, no failure can be due to the change.
        run = run.WithoutCleanedFailures(view);
        if (run.Drain == DrainMode.Standby && view.Failures.Except(run.FailureBaseline!).Any())
            run = run with { FailureBaseline = view.Failures };
        var done = Succeed(run);
        if (Stops.FindNeeded(run, view) is { Count: > 0 } down)
        {
            var why = $"it returned to service early, because only {run.Node} can run {string.Join(", ", down)}";
            var rest = run.Policy.Soak > Elapsed(run) ? run.Policy.Soak - Elapsed(run) : TimeSpan.Zero;
            return Watch.ReturnIfHealthy(done with { Reason = $"{done.Reason}; {why}", SoakLeft = rest });
        }

        var health = Watch.Check(run, view);
        run = Watch.Note(run, health);
        var isTooLate = Elapsed(run) > run.Policy.Soak + HealthWatch.LongestUnknown && Watch.IsUnknownForLong(run);
        if (health.Problems.Count > 0 || isTooLate)
            return FailUnhealthy(run, health, run.Patch is null ? "after the reboot" : "after the load");
        var left = run.Policy.Soak - Elapsed(run);
        if (health.IsGood && left <= TimeSpan.Zero)
            return FinishSoak(run);
        var next = left > TimeSpan.Zero && left < IdlePoll ? left : IdlePoll;
        return Wait(run, next, $"watching the node for {Seconds(run.Policy.Soak)}; {done.Reason}");
    }

    // With drain=none, the node has had its services. If a monitor is still to come, the pause waits for it.
    private Outcome FinishSoak(Run run)
    {
        if (run.Drain != DrainMode.None || run.Policy.Soak == TimeSpan.Zero)
            return GoToNext(Succeed(run));
        var (dead, wait) = new ServiceCheck(Ports, Clock).Run(run.Policy);
        return dead is null
            ? GoToNext(Succeed(run) with { SoakLeft = wait })
            : Fail(run, Verdict.Unhealthy, $"unhealthy after the load: {dead} has died on {run.Node}");
    }

    private static Run Succeed(Run run)
    {
        run = run with { SoakLeft = TimeSpan.Zero };
        if (run.Work is { Update: not null, Reboots: false })
            return run with { Verdict = Verdict.Maintained, Reason = $"the hook has done its work on {run.Node}" };
        var updated = run.Update is { } update ? $"{update.DescribeResult()}, " : "";
        var kernel = run.Work.Kernel is { } release ? $"{run.Node} {updated}runs {release}" : "";
        if (run.Patch is not { } patch)
            return run with { Verdict = Verdict.Rebooted, Reason = kernel };
        var separator = kernel.Length > 0 ? ", and " : "";
        return run with { Verdict = Verdict.Patched, Reason = $"{kernel}{separator}{patch.Name} is in force" };
    }

    // The soak is over, but the token cannot be read. The node may still return if its kernel is healthy.
    private Outcome EndSoak(Run run)
    {
        var kernel = Ports.Kernel.Read();
        if (run.Patch is not null && !kernel.HasInForce(run.Patch))
            return FailWithoutPatch(run, kernel);
        if (Watch.RunProgram(run) is { } problem)
            return Fail(run, Verdict.Unhealthy, $"unhealthy after the load: {problem.Why}");
        return Watch.ReturnIfHealthy(Succeed(run));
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

    // The run works with its own copy. Only a run that an older version began has none.
    private PatchModule FindFile(Run run) => Ports.Copies.Find(run.Patch!.BuildId) ?? run.Patch;
}
