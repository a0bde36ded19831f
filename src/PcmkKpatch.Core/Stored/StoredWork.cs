namespace PcmkKpatch.Core.Stored;

/// <summary>
/// How the journal stores <see cref="Work"/> for which the node leaves the cluster. It has an update as a part of a
/// reboot, and a hook as an update without packages.
/// </summary>
/// <param name="From">The release of the running kernel.</param>
/// <param name="To">The release of the kernel with which the node returns.</param>
public sealed record StoredWork(string From, string To)
{
    public StoredUpdate? Update { get; init; }

    /// <summary>The patch for the new kernel, as chosen before the drain; null if there was none.</summary>
    public PatchModule? Patch { get; init; }

    public bool IsRebootRequested { get; init; }

    public DefaultKernel DefaultKernel { get; init; }

    /// <summary>Null if the node stays in the cluster.</summary>
    public static StoredWork? Of(Work work)
    {
        if (!work.LeavesCluster)
            return null;
        var reboot = work.Find<BootKernel>();
        return new(reboot?.From ?? work.Find<RunHook>()!.Running, work.Kernel!)
        {
            Update = work.Update is { } update ? StoredUpdate.Of(update) with { SkipsReboot = reboot is null } : null,
            Patch = work.Patch,
            IsRebootRequested = work.IsRebootRequested,
            DefaultKernel = reboot?.DefaultKernel ?? default,
        };
    }

    public Work ToWork()
    {
        var reboot = new BootKernel(From, To) { IsRequested = IsRebootRequested, DefaultKernel = DefaultKernel };
        Work work = Update switch
        {
            null => new(reboot),
            { SkipsReboot: true } => new(Update.ToChange(From, To)),
            _ => new(Update.ToChange(From, To), reboot),
        };
        return work.WithPatch(Patch);
    }
}

/// <summary>How the journal stores an <see cref="UpdateChange"/>.</summary>
public sealed record StoredUpdate(string Id, int Packages, bool HasPacemaker)
{
    public bool IsByHook { get; init; }

    public bool SkipsReboot { get; init; }

    public bool IsTested { get; init; }

    public bool IsAway { get; init; }

    public int Repairs { get; init; }

    public bool IsInstalled { get; init; }

    public bool IsRebooted { get; init; }

    public bool MustPark { get; init; }

    internal static StoredUpdate Of(UpdateChange update) => new(update.Id, update.Packages, update.HasPacemaker)
    {
        IsByHook = update is RunHook,
        IsTested = update is InstallPackages { IsTested: true },
        IsAway = update.IsAway,
        Repairs = update.Repairs,
        IsInstalled = update.IsInstalled,
        IsRebooted = update.IsRebooted,
        MustPark = update.MustPark,
    };

    internal UpdateChange ToChange(string from, string to)
    {
        UpdateChange change = IsByHook
            ? new RunHook(Id, from, to)
            : new InstallPackages(Id, Packages, HasPacemaker) { IsTested = IsTested };
        return change with
        {
            IsAway = IsAway,
            Repairs = Repairs,
            IsInstalled = IsInstalled,
            IsRebooted = IsRebooted,
            MustPark = MustPark,
        };
    }
}
