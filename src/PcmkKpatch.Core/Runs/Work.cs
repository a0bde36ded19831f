namespace PcmkKpatch.Core.Runs;

/// <summary>
/// What a run does to its node: its changes, in their order.
/// <code>
/// patch          LoadPatch
/// reboot         BootKernel, LoadPatch?
/// update, undo   InstallPackages, BootKernel, LoadPatch?
/// update --hook  RunHook, BootKernel?
/// rehearsal      none
/// </code>
/// </summary>
public sealed class Work(params Change[] changes)
{
    public static Work None { get; } = new();

    public IReadOnlyList<Change> Changes => changes;

    /// <inheritdoc cref="Change.LeavesCluster"/>
    public bool LeavesCluster => Array.Exists(changes, change => change.LeavesCluster);

    /// <inheritdoc cref="Change.IsPredictable"/>
    public bool IsPredictable => Array.TrueForAll(changes, change => change.IsPredictable);

    /// <summary>The release of the kernel with which the node returns. Null if it stays in the cluster.</summary>
    public string? Kernel => Array.FindLast(changes, change => change.Kernel is not null)?.Kernel;

    /// <summary>The change that was requested with "pcmk-kpatch update". Null if there is none.</summary>
    public UpdateChange? Update => Find<UpdateChange>();

    /// <summary>The patch that the node has afterwards. Null if none is chosen.</summary>
    public PatchModule? Patch => Find<LoadPatch>()?.Module;

    /// <summary>The same, but only if it is for the kernel that runs now.</summary>
    public PatchModule? PatchAlone => LeavesCluster ? null : Patch;

    /// <summary>It takes an update back.</summary>
    public bool IsUndo => Update is InstallPackages { IsUndo: true };

    /// <summary>That includes the live patch of a kernel that stays.</summary>
    public bool TakesPatchBack => Update is InstallPackages { LeavingPatch: not null };

    /// <summary>It is an update that changes neither a package nor the kernel.</summary>
    public bool IsNeedless => changes is [InstallPackages { Packages: 0 }, BootKernel boot, ..] && boot.To == boot.From;

    public bool Reboots => Find<BootKernel>() is not null;

    /// <summary>The node returns with another kernel.</summary>
    public bool ChangesKernel => Find<BootKernel>() is { } boot && boot.To != boot.From;

    /// <inheritdoc cref="BootKernel.IsRequested"/>
    public bool IsRebootRequested => Find<BootKernel>() is { IsRequested: true };

    /// <inheritdoc cref="BootKernel.PatchesBefore"/>
    public IReadOnlyList<string> PatchesBefore =>
        Find<BootKernel>()?.PatchesBefore.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>The boot loader starts the old kernel by default, although the run was to replace it.</summary>
    public bool KeepsOldKernel => Find<BootKernel>() is { DefaultKernel: not DefaultKernel.New };

    /// <summary>The word that your hook gets.</summary>
    public string Word => changes switch
    {
        [RunHook, ..] => "request",
        [InstallPackages, ..] => "update",
        [BootKernel, ..] => "reboot",
        _ => "patch",
    };

    /// <summary>Only loads that patch. No work if it is null.</summary>
    public static Work Of(PatchModule? patch) => None.WithPatch(patch);

    /// <summary>Only for an estimate of its time.</summary>
    public static Work OfAnyReboot => new(new BootKernel("", ""));

    /// <summary>What the request asks of a node.</summary>
    /// <param name="request">The request.</param>
    /// <param name="running">The release of its kernel.</param>
    /// <param name="prepared">Its downloads. Null if they are not known.</param>
    public static Work Of(UpdateRequest request, string running, PreparedUpdate? prepared = null)
    {
        string?[] kernels = [prepared?.Kernel, request.Kernel, running];
        var reboot = new BootKernel(running, kernels.FirstOrDefault(kernel => kernel is { Length: > 0 }) ?? "");
        UpdateChange update = prepared switch
        {
            _ when request.AsksForHook => new RunHook(request.Id, running, reboot.To),
            null => new InstallPackages(request.Id, Packages: 0, HasPacemaker: true),
            _ => InstallPackages.Of(prepared),
        };
        update = update with { By = request.By, Requested = request.Since };
        return request.Kind == UpdateKind.Hook ? new(update) : new Work(update, reboot).WithPatch(prepared?.Patch);
    }

    public T? Find<T>()
        where T : Change => (T?)Array.Find(changes, change => change is T);

    /// <summary>Replaces the change of the same type.</summary>
    public Work With(Change change) =>
        new([.. changes.Select(own => own.GetType() == change.GetType() ? change : own)]);

    /// <summary>Loads that patch at the end, unless it is null, or the work has one already.</summary>
    public Work WithPatch(PatchModule? patch) =>
        patch is null || Patch is not null ? this : new([.. changes, new LoadPatch(patch)]);

    /// <summary>It takes about as long as the other. A patch after a reboot hardly adds to that.</summary>
    public bool IsLike(Work other) => ListLongChanges().SequenceEqual(other.ListLongChanges());

    public string Describe() => changes switch
    {
        [RunHook] => "the hook",
        [RunHook, ..] => "the hook, and a reboot",
        [InstallPackages packages, ..] =>
            $"{(IsUndo ? "take back" : "update")} {packages.Describe()}, and reboot into {Kernel}",
        [BootKernel, ..] => $"reboot into {Kernel}",
        _ => Patch!.Name,
    };

    private IEnumerable<Type> ListLongChanges() =>
        changes.Where(change => change.LeavesCluster).Select(change => change.GetType());
}
