using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Rollout;

/// <summary>The phases that start a drained node with a newer kernel: reboot and rejoin.</summary>
internal sealed partial class NodeRun
{
    private Outcome Reboot(Run run) =>
        run.Update is null ? TryUnlessEnded(run, RebootFromCluster) : RebootAfterUpdate(run);

    // Everything is checked again before each request, because the worker may have been killed after the last one.
    private Outcome RebootFromCluster(Run run, ClusterView view)
    {
        var kernel = Ports.Kernel.Read();
        if (DrainWatch.CheckBeforeChange(run, kernel, view) is { } issue)
        {
            return IsOverdue(run)
                ? EndReboot(run with { RefusedBy = issue.Id }, issue.ToString())
                : Wait(run, Poll, issue.Why);
        }

        var planned = run.Work.Find<BootKernel>()!;
        if (!planned.IsRequested)
            return PrepareReboot(run, planned, kernel);
        if (IsOverdue(run))
            return EndReboot(run, $"{run.Node} did not reboot within {Seconds(RebootTimeout)}");
        if (!SetRebootToken(run, isRebooting: true))
            return Wait(run, ReadBack, "publishing that this node is about to reboot");
        Ports.Cluster.BumpCibVersion();
        return RequestReboot(run);
    }

    private Outcome RequestReboot(Run run)
    {
        var planned = run.Work.Find<BootKernel>()!;
        // If the boot loader cannot try a kernel once, the new one is the default already. Ask twice, because the first
        // call may fail after it has made the change.
        if (planned.DefaultKernel == DefaultKernel.Old && !TryOnce(planned) && !TryOnce(planned))
            return AtOnce(run.With(planned with { DefaultKernel = DefaultKernel.New }));
        // The reboot is orderly: the cluster software stops first, so nobody fences the node.
        Ports.Host.Reboot();
        return Wait(run, Minute, $"rebooting {run.Node} into {planned.To}");
    }

    // The token tells the other nodes that this one reboots, and has not crashed. If the node was parked because it did
    // not reboot, and you have rebooted it since, the token becomes "held" again. Returns false after an attempt to
    // change the token: read it again.
    private bool SetRebootToken(Run run, bool isRebooting)
    {
        var token = Ports.Tokens.Read();
        if (token?.IsHeldBy(run.Node, run.Id) != true
            || (token.State == TokenState.Held && token.IsReboot == isRebooting))
            return true;
        var whileAway = run.Phase is Phase.Leave or Phase.Parked ? TokenUse.Update : TokenUse.Reboot;
        var use = isRebooting ? whileAway : TokenUse.Run;
        // Nothing is loaded before the reboot.
        var build = isRebooting ? "" : run.Work.Patch?.BuildId ?? "";
        var absence = isRebooting ? FindLongestAbsence(run, use) : null;
        _ = Ports.Tokens.Swap(token, Token.Held(run.Node, run.Id, run.Boot, Now.Wall, use, build, absence));
        return false;
    }

    private TimeSpan? FindLongestAbsence(Run run, TokenUse use) =>
        Absence.FindLongest(Ports.Trials.ReadHistories(), run.Node, use == TokenUse.Update ? run.Work : null)
        ?? (Ports.Host.ReadClusterStart([], mayBeOld: true).Delay is { Ticks: > 0 } delay
            ? Policy.UsualAbsence + delay
            : null);

    private Outcome PrepareReboot(Run run, BootKernel planned, KernelView kernel)
    {
        if (FindWhyNoRebootIsDue(run, kernel) is { } why)
            return Fail(run, Verdict.Refused, why);
        return AtOnce(run.With(WithRebootRequested(planned)));
    }

    // Journal this before the boot loader is changed, and before the request, which soon stops the worker.
    private static BootKernel WithRebootRequested(BootKernel planned) => planned with
    {
        DefaultKernel = planned.To == planned.From ? DefaultKernel.New : DefaultKernel.Old,
        IsRequested = true,
    };

    private bool TryOnce(BootKernel planned) =>
        Ports.BootLoader.TryOnce(planned.To, afterwards: planned.From) is null;

    // After the request, the node may still go down at any time. So it does not return to service by itself.
    private static Outcome EndReboot(Run run, string reason) => run.Work.IsRebootRequested
        ? LeaveParked(run with { Verdict = Verdict.RebootFailed, Reason = reason })
        : Fail(run, Verdict.Refused, reason);

    // The node is back, still in standby. It takes no resources before it was checked.
    private Outcome Rejoin(Run run)
    {
        // The node may have lost its power before the cluster was allowed to start.
        if (run.Update is { IsAway: true })
            return StartCluster(run);
        var kernel = Ports.Kernel.Read();
        var release = run.Work.Kernel;
        if (kernel.Release != release)
            return Fail(run, Verdict.RebootFailed, DescribeOtherKernel(run, kernel));
        if (run.Update is { IsRebooted: false } update)
            return AtOnce(run.With(update with { IsRebooted = true }));
        var view = Ports.Cluster.Read();
        // A node without network is online in a cluster of its own.
        if (!view.QuorumByMembership || view.Local is not { Online: true, Pending: false })
        {
            return IsOverdue(run)
                ? Fail(run, Verdict.RebootFailed, $"{run.Node} runs {release}, but has not joined the cluster")
                : Wait(run, Poll, $"waiting until {run.Node} has joined the cluster");
        }

        if ((Stops.FindInAnyPhase(run) ?? Stops.FindEndOfStandby(run, view)) is { } end)
            return Fail(run, end);
        if (!SetRebootToken(run, isRebooting: false))
            return Wait(run, ReadBack, $"{run.Node} is back with {release}");
        // Services may need a while after the boot.
        if (Watch.RunProgram(run) is { } problem
            && Stops.FindNeeded(run, view) is not { Count: > 0 })
        {
            return IsOverdue(run)
                ? Fail(run, Verdict.Unhealthy, $"unhealthy after the reboot: {problem.Why}")
                : Wait(run, IdlePoll, $"{run.Node} runs {release}, but {problem.Why}");
        }

        return ContinueWithNewKernel(run, kernel, view);
    }

    private static string DescribeOtherKernel(Run run, KernelView kernel)
    {
        var remedy = run.Work.Changes is [BootKernel { DefaultKernel: DefaultKernel.Old }, ..]
            ? ". Find out why, and make the new one the default to try it again"
            : "";
        return $"{run.Node} started {kernel.Release} instead of {run.Work.Kernel}{remedy}";
    }

    private Outcome ContinueWithNewKernel(Run run, KernelView kernel, ClusterView view)
    {
        var obstacle = FindWhyNoPatchIsLoaded(run, kernel, view);
        var patch = obstacle is null ? run.Work.Patch : null;
        // The load may crash the node. When a kernel has started for the first time, kdump builds an initramfs for it.
        if (patch is not null && !IsOverdue(run) && Ports.Host.IsKdumpStarting())
            return Wait(run, IdlePoll, $"{run.Node} runs {kernel.Release}, but kdump is not ready yet");
        Ports.Cluster.BumpCibVersion();
        // What has gone wrong since the boot counts, unless it was the same before the reboot.
        var before = run.HealthBaseline;
        var next = GoToNext(run with
        {
            Patch = patch,
            PatchBaseline = kernel.ListInForce(),
            HealthBaseline = Ports.Health.ReadBaseline() with
            {
                FailedUnits = before?.FailedUnits ?? [],
                Taint = before?.Taint ?? kernel.Taint,
            },
        });
        return obstacle is null || !run.Work.IsPredictable
            ? next
            : next with { Message = $"this run loads no patch: {obstacle}" };
    }

    // Null if the patch can be loaded now. Otherwise the node returns without it.
    private string? FindWhyNoPatchIsLoaded(Run run, KernelView kernel, ClusterView view)
    {
        if (run.Work.Patch is not { } patch)
            return $"no usable patch for {kernel.Release} was found before the reboot";
        if (PatchStates.Check(new PatchChoice.Found(patch), kernel) == PatchState.NewerInForce)
            return $"a newer patch than {patch.Name} is in force";
        if (Stops.FindReasonToReturn(run, view) is { } end)
            return end.Reason;
        var preflight = PreflightOf(run.With(Work.Of(patch)), kernel) with { Cluster = view };
        var levels = preflight.Levels;
        var issues = preflight.Find(Scope.Patch, Stage.Gate);
        return issues.FirstOrDefault(issue => levels.LevelOf(issue) == GateLevel.Refuse)?.ToString();
    }

    /// <summary>
    /// The new kernel becomes the default if the node was healthy with it. If it failed, the old one does.
    /// </summary>
    /// <returns>Null if there is nothing to change.</returns>
    private Outcome? ChooseDefaultKernel(Run run)
    {
        if (run.Work.Find<BootKernel>() is not { IsRequested: true } planned)
            return null;
        var isOldDefault = planned.DefaultKernel == DefaultKernel.Old;
        var hasFailed = run.HasMissingResources || run.Verdict
            is Verdict.RebootFailed or Verdict.Unhealthy or Verdict.NodeDown or Verdict.ReversalStalled;
        if (hasFailed)
        {
            return !isOldDefault && Ports.Kernel.Read().Release == planned.From
                ? SetDefaultKernel(run, planned, DefaultKernel.Old)
                : null;
        }

        if (!isOldDefault)
            return null;
        if (run.HasReachedKernel || Ports.Kernel.Read().Release != planned.To)
            return SetDefaultKernel(run, planned, DefaultKernel.New);
        // The new kernel was not checked, so it does not become the default.
        return AtOnce(run.With(planned with { DefaultKernel = DefaultKernel.StaysOld }) with
        {
            Reason = $"{run.Reason}. {run.Node} runs {planned.To}, but will start {planned.From} at its next boot",
        });
    }

    private Outcome SetDefaultKernel(Run run, BootKernel planned, DefaultKernel choice)
    {
        var done = run.With(planned with { DefaultKernel = choice });
        // Meanwhile an even newer kernel may have been installed, or you chose another one.
        if (Ports.BootLoader.ReadNextKernel().IsKnown(out var next, out _)
            && next != planned.From && next != planned.To)
            return AtOnce(done);
        var (wanted, other) = choice == DefaultKernel.Old ? (planned.From, planned.To) : (planned.To, planned.From);
        var failure = Ports.BootLoader.SetDefault(wanted);
        if (failure is null)
            return AtOnce(done);
        return Elapsed(run) <= PersistTimeout
            ? Wait(run, IdlePoll, $"{wanted} is not the default kernel yet: {failure}")
            : AtOnce(done with
            {
                Reason = $"{run.Reason}; but {run.Node} will start {other} at its next boot: {failure}",
            });
    }
}
