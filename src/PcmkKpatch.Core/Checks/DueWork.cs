namespace PcmkKpatch.Core.Checks;

/// <summary>One alternative of what a run on this node would do.</summary>
public sealed record DueTask
{
    public Work Work { get; init; } = Work.None;

    /// <summary>Why the patch or the update cannot be used. No run chooses such a task.</summary>
    public Issue? Unusable { get; init; }
}

/// <summary>The task that a run would do now, and what keeps it from doing those that come first.</summary>
public sealed record DueChoice(DueTask? Chosen, IReadOnlyList<(DueTask Task, Issue Why)> Refused);

/// <summary>What is due on a node, and which of it a run does. The run, the agent and the commands ask this.</summary>
public static class DueWork
{
    /// <summary>Reads what is due on this node. An update comes first, because its run includes the rest.</summary>
    public static IReadOnlyList<DueTask> Read(Policy policy, KernelView kernel, NodePorts ports) =>
        Read(policy, kernel, ports, ports.Updates.Read);

    /// <summary>The same, for a caller that has read the requested update already.</summary>
    public static IReadOnlyList<DueTask> Read(
        Policy policy, KernelView kernel, NodePorts ports, Func<UpdateRequest?> readRequest)
    {
        var patch = ports.ChoosePatch(policy, kernel.Release);
        if (ReadUpdate(readRequest(), kernel, ports) is { } update)
        {
            var reboot = update.Unusable is null ? null : ReadReboot(policy, kernel, ports);
            return [update, .. Find(reboot, patch, kernel)];
        }

        var due = Find(ReadReboot(policy, kernel, ports), patch, kernel);
        var wait = due.Count == 0 ? new FollowingChecks(ports, policy).FindWait() : null;
        return wait is null ? due : [new() { Unusable = wait }];
    }

    /// <summary>The task of that request on this node. Null if it has none.</summary>
    public static DueTask? ReadUpdate(UpdateRequest? request, KernelView kernel, NodePorts ports)
    {
        if (request is null || !request.IsOpenOn(ports.Host.Node))
            return null;
        if (request.IsRefused)
            return new() { Unusable = Catalogue.UpdateRefused.With(request.RefusedBy, request.Reason) };
        if (request is { IsAgreed: true, AsksForHook: true })
            return new() { Work = Work.Of(request, kernel.Release) };
        return request.IsAgreed && ports.Updater.ReadPrepared(request.Id) is { } prepared
            && Work.Of(request, kernel.Release, prepared) is { IsNeedless: false } work
            ? new() { Work = work }
            : new() { Unusable = Catalogue.UpdatePreparing.With() };
    }

    /// <summary>A reboot comes first, because its run also loads the patch for the new kernel.</summary>
    /// <param name="reboot">The reboot that is due, or null.</param>
    /// <param name="patch">The patch for the running kernel.</param>
    /// <param name="kernel">The running kernel.</param>
    public static IReadOnlyList<DueTask> Find(BootKernel? reboot, PatchChoice patch, KernelView kernel)
    {
        List<DueTask> due = reboot is null ? [] : [new() { Work = new(reboot) }];
        if (patch is PatchChoice.Unusable unusable)
            due.Add(new() { Unusable = unusable.Why });
        else if (patch is PatchChoice.Found found && PatchStates.Check(patch, kernel) == PatchState.Due)
            due.Add(new() { Work = Work.Of(found.Module) });
        return due;
    }

    /// <summary>The first task that nothing refuses. So the patch does not wait for a reboot that is refused.</summary>
    /// <param name="due">The tasks.</param>
    /// <param name="findRefusal">The run asks the checks of one stage, and "plan" those of all stages.</param>
    public static DueChoice Choose(IReadOnlyList<DueTask> due, Func<DueTask, Issue?> findRefusal)
    {
        var refused = new List<(DueTask, Issue)>();
        foreach (var task in due)
        {
            if ((task.Unusable ?? findRefusal(task)) is not { } why)
                return new DueChoice(task, refused);
            refused.Add((task, why));
        }

        return new DueChoice(null, refused);
    }

    /// <summary>The patch that is due for the running kernel, or null.</summary>
    public static PatchModule? FindPatch(IReadOnlyList<DueTask> due) =>
        due.Select(task => task.Work.PatchAlone).FirstOrDefault(patch => patch is not null);

    /// <summary>What a node publishes while no worker runs there.</summary>
    public static NodeState StateOf(IReadOnlyList<DueTask> due) =>
        due.Any(task => task.Unusable is null) ? NodeState.Due : NodeState.Idle;

    /// <summary>The reboot that is due, from the boot loader itself. Null if none is.</summary>
    public static BootKernel? ReadReboot(Policy policy, KernelView kernel, NodePorts ports) => FindReboot(
        policy,
        kernel.Release,
        () => ports.BootLoader.ReadNextKernel().OrNull(),
        () => ports.Cluster.Read(asksDc: false).Local is { } node && RebootNeed.Of(node).Answer == RebootAnswer.Wait);

    /// <summary>The same from the last self-check of a node, for those that cannot ask its boot loader.</summary>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="running">The release of its kernel.</param>
    /// <param name="next">The release of the kernel that it starts next. Null if that is unknown.</param>
    /// <param name="need">What <see cref="RebootNeed.TextOf"/> returned. Null if it has not checked that yet.</param>
    public static BootKernel? FindReboot(Policy policy, string running, string? next, string? need) =>
        FindReboot(policy, running, () => next, () => need is null || need.Split(' ')[0] == RebootAnswer.Wait.Word());

    // If it is unknown whether the reboot may wait, it is due, and a check tells you.
    private static BootKernel? FindReboot(Policy policy, string running, Func<string?> readNext, Func<bool> mayWait)
    {
        if (policy.Reboot == KernelReboot.No || readNext() is not { } next || !KernelRelease.IsNewer(next, running))
            return null;
        return policy.Reboot == KernelReboot.Needed && mayWait() ? null : new BootKernel(running, next);
    }
}
