using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Changes;

/// <summary><see cref="BootKernel"/>: phase reboot, and which kernel is the default afterwards.</summary>
internal sealed class RebootSteps(RunContext context) : ChangeSteps(context)
{
    private Departure Departure => new(Context);

    private DrainWatch DrainWatch => new(Context);

    public Outcome Reboot(Run run) =>
        run.Update is null ? TryUnlessEnded(run, RebootFromCluster) : RebootAfterUpdate(run);

    // After the request, the node may still go down at any time. So it does not return to service by itself.
    public static Outcome EndReboot(Run run, string reason) => run.Work.IsRebootRequested
        ? LeaveParked(run with { Verdict = Verdict.RebootFailed, Reason = reason })
        : Fail(run, Verdict.Refused, reason);

    // You have chosen the kernel of an update for all nodes, so only a reboot alone can stop being due.
    public override string? FindWhyNotDue(Run run, KernelView kernel) =>
        run.Update is null && DueWork.ReadReboot(run.Policy, kernel, Ports)?.To != Planned(run).To
            ? $"{run.Node} does not start {Planned(run).To} next any more"
            : null;

    public override Outcome ContinueAfterUpdate(Run run)
    {
        var planned = Planned(run);
        // Only the boot loader knows which kernel a hook has installed.
        if (!run.Work.IsPredictable)
            planned = planned with { To = Ports.BootLoader.ReadNextKernel().OrNull() ?? planned.From };
        return (PrepareBootLoader(planned, run.Policy) ?? FindWhyNoReturn(run)) is { } failure
            ? ParkAfterUpdate(run.With(planned), failure)
            : GoToNext(WithRebootRequested(run, planned, Fact.Try(Ports.Kernel.Read).OrNull()));
    }

    // The new kernel may have no initramfs. If this fails, the old one can still be chosen at the console.
    public override void KeepBootable(Run run) => _ = Ports.BootLoader.SetDefault(Planned(run).From);

    // A reboot is the way out, so it must not start the new kernel again.
    public override Run PrepareParking(Run run) =>
        Planned(run) is { DefaultKernel: DefaultKernel.New } planned && planned.To != planned.From && !run.Work.IsUndo
        && Ports.BootLoader.SetDefault(planned.From) is null
            ? run.With(planned with { DefaultKernel = DefaultKernel.Old })
            : run;

    /// <summary>
    /// The new kernel becomes the default if the node was healthy with it. If it failed, the old one does.
    /// </summary>
    public override Outcome? PrepareRelease(Run run)
    {
        if (Planned(run) is not { IsRequested: true } planned)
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

    private static BootKernel Planned(Run run) => run.Work.Find<BootKernel>()!;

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

        var planned = Planned(run);
        if (!planned.IsRequested)
            return PrepareReboot(run, planned, kernel);
        if (IsOverdue(run))
            return EndReboot(run, $"{run.Node} did not reboot within {Seconds(RebootTimeout)}");
        if (!Departure.SetRebootToken(run, isRebooting: true))
            return Wait(run, ReadBack, "publishing that this node is about to reboot");
        Ports.Cluster.BumpCibVersion();
        return RequestReboot(run);
    }

    // The reboot has nothing to check any more, unless you have started the cluster since.
    private Outcome RebootAfterUpdate(Run run)
    {
        if (Ports.Software.ReadState() != ClusterState.Stopped)
            return TryUnlessEnded(run, RebootFromCluster);
        var inhibitor = Ports.Host.FindInhibitor();
        var late = $"{run.Node} did not reboot within {Seconds(RebootTimeout)}";
        if (IsOverdue(run))
            return EndReboot(run, inhibitor?.ToString() ?? late);
        if (inhibitor is not null)
            return Wait(run, IdlePoll, inhibitor.Why);
        Ports.Software.Unblock();
        return RequestReboot(run);
    }

    private Outcome PrepareReboot(Run run, BootKernel planned, KernelView kernel)
    {
        if (Departure.FindWhyNotLeave(run, kernel) is { } why)
            return Fail(run, Verdict.Refused, why);
        return AtOnce(WithRebootRequested(run, planned, kernel));
    }

    private Outcome RequestReboot(Run run)
    {
        var planned = Planned(run);
        // If the boot loader cannot try a kernel once, the new one is the default already. Ask twice, because the first
        // call may fail after it has made the change.
        if (planned.DefaultKernel == DefaultKernel.Old && TryOnce(planned) is not null && TryOnce(planned) is { } why)
        {
            var lasting = run.With(planned with { DefaultKernel = DefaultKernel.New });
            return Wait(lasting, TimeSpan.Zero, $"{planned.To} starts at every boot from now on, because {why}");
        }

        // A parked node has its patch on probation, so that a reboot quarantines it. But you have blamed the update.
        if (run.Work.IsUndo)
            Probation.EndForShutdown();
        // The reboot is orderly: the cluster software stops first, so nobody fences the node.
        Ports.Host.Reboot();
        return Wait(run, Minute, $"rebooting {run.Node} into {planned.To}");
    }

    // Journal this before the boot loader is changed, and before the request, which soon stops the worker.
    // The kernel of an undo is not only tried once: the node has run it before, and you do not want the other one.
    private static Run WithRebootRequested(Run run, BootKernel planned, KernelView? kernel) => run.With(planned with
    {
        PatchesBefore = string.Join(' ', kernel?.NamesInForce ?? []),
        DefaultKernel = planned.To == planned.From || run.Work.IsUndo ? DefaultKernel.New : DefaultKernel.Old,
        IsRequested = true,
    });

    private string? TryOnce(BootKernel planned) => Ports.BootLoader.TryOnce(planned.To, afterwards: planned.From);

    // The kernel that was installed last has become the default, and it may be another one. Null if all is well.
    private string? PrepareBootLoader(BootKernel planned, Policy policy)
    {
        var isKnown = Ports.BootLoader.ReadNextKernel().IsKnown(out var next, out _);
        // Not every machine has a boot loader that we know. Phase rejoin checks the kernel anyway.
        var isAccepted = policy.Levels(DrainMode.Standby).LevelOf(Catalogue.RebootNewKernel.With("", "", ""))
            != GateLevel.Refuse;
        if (!isKnown && (planned.To == planned.From || isAccepted))
            return null;
        // Each is asked twice, because a tool that fails once must not park the node.
        string? Prepare() => Ports.BootLoader.CheckFiles(planned.To)
            ?? (next == planned.To ? null : Ports.BootLoader.SetDefault(planned.To));
        return Prepare() is null ? null : Prepare();
    }

    // The checks before the drain could not see the new kernel, nor what the scriptlets have done.
    private string? FindWhyNoReturn(Run run) =>
        RebootSafety.FindAfterUpdate(Ports.Host, run.Node, run.Policy)?.ToString();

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
