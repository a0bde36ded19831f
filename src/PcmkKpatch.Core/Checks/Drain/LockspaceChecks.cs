namespace PcmkKpatch.Core.Checks;

/// <summary>
/// What this node locks together with other nodes (DLM: GFS2, OCFS2, shared LVM). dlm_controld cannot stop while a
/// lockspace is in use. If the cluster does not manage one, the stop of dlm_controld times out, and the node is fenced.
/// Nothing that we do may fence a node (law 4).
/// </summary>
public static class LockspaceChecks
{
    // Without its constraints, a new resource would not stop in time, and the next standby would fence the node.
    private const string OrCreateResource = ". Or create a resource for it, with its order and colocation: see "
        + "/usr/share/pcmk-kpatch/docs/your-cluster.md";

    /// <summary>What prevents a run, before anything is changed.</summary>
    /// <param name="lockspaces">This node's locks.</param>
    /// <param name="forecast">Only asked if a lockspace exists.</param>
    /// <param name="readCluster">Only called if a lockspace exists.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="mode">How the node would be drained.</param>
    public static IReadOnlyList<Issue> Check(
        ILockspaces lockspaces, IImpactForecast forecast, Func<ClusterView> readCluster, Policy policy, DrainMode mode)
    {
        try
        {
            var locks = lockspaces.Read();
            if (locks.IsEmpty)
                return [];
            var issues = new List<Issue>();
            var view = readCluster();
            if (mode == DrainMode.None)
                issues.Add(DescribeLossWithoutDrain(locks, view.LocalNode, forecast.LossTimes(view.LocalNode)));
            // The reboot of a rollback stops everything on the node, like a drain.
            if (mode != DrainMode.None || policy.Rollback == Rollback.Reboot)
                issues.AddRange(FindUnmanaged(locks, forecast.StorageResources(), view));
            return issues;
        }
        catch (ToolFailedException e)
        {
            return [Catalogue.DlmUnknown.With(e.Message)];
        }
    }

    /// <summary>
    /// What is still locked on a node that is being drained. Locks that the cluster does not manage come first.
    /// </summary>
    /// <param name="lockspaces">This node's locks.</param>
    /// <param name="forecast">Only asked if a lockspace without a mount remains.</param>
    /// <param name="view">
    /// The cluster. Read it before this call, so that a resource that it shows as stopped has released its locks.
    /// </param>
    /// <param name="mode">How the node is drained.</param>
    /// <param name="before">What used lockspaces when the drain began. The cluster managed all of it.</param>
    public static IReadOnlyList<Issue> CheckRemaining(
        ILockspaces lockspaces,
        IImpactForecast forecast,
        ClusterView view,
        DrainMode mode,
        IReadOnlyCollection<string> before)
    {
        if (mode == DrainMode.None)
            return [];
        try
        {
            var locks = lockspaces.Read();
            if (locks.IsEmpty)
                return [];
            var isStopping = locks.Uses().ToLookup(
                use => before.Contains(use.Key) || IsBeingUnmounted(use, before, forecast, view));
            return
            [
                .. isStopping[false].Select(use => Unmanaged(use, view.LocalNode, [])),
                .. isStopping[true].Select(StillInUse),
            ];
        }
        catch (ToolFailedException e)
        {
            return [Catalogue.DlmUnknown.With(e.Message)];
        }
    }

    // Finds lockspaces that the cluster would not release, because no resource that it manages here uses them.
    private static IEnumerable<Issue> FindUnmanaged(
        LockspaceView locks, IReadOnlyList<StorageResource> resources, ClusterView view)
    {
        var active = FindActive(resources, view);
        foreach (var use in locks.Uses())
        {
            var volumes = FindUnmanagedVolumes(use.Lockspace, locks, active);
            var isManaged = use.Mount is { } mount
                ? active.Exists(resource => resource.MountsAt(mount.Point))
                : IsManagedByLvm(use.Lockspace, active) && volumes.Count == 0;
            if (!isManaged)
                yield return Unmanaged(use, view.LocalNode, volumes);
        }
    }

    // A lockspace may remain some seconds after its mount is gone, if other nodes use it a lot. As long as the
    // resource is stopping, that is normal. If it stays afterwards, it is also mounted in another mount namespace.
    private static bool IsBeingUnmounted(
        LockspaceUse use, IReadOnlyCollection<string> before, IImpactForecast forecast, ClusterView view)
    {
        if (use.Mount is not null)
            return false;
        var points = before.Select(LockspaceUse.Parts)
            .Where(mounted => mounted.Point is not null && IsOf(mounted.Lockspace, use.Lockspace))
            .Select(mounted => mounted.Point!).ToList();
        return points.Count > 0
            && FindActive(forecast.StorageResources(), view).Exists(resource => points.Exists(resource.MountsAt));
    }

    private static bool IsOf(string mounted, string lockspace) =>
        mounted == lockspace || (mounted == LockspaceView.Ocfs2 && LockspaceView.IsOfVolume(lockspace));

    private static List<StorageResource> FindActive(IReadOnlyList<StorageResource> resources, ClusterView view)
    {
        var active = view.ActiveOn(view.LocalNode, resource => resource.Managed);
        return [.. resources.Where(resource => active.Contains(resource.Id))];
    }

    // lvmlockd removes its lockspaces when it stops. But it fails if a volume is still active.
    private static bool IsManagedByLvm(string lockspace, List<StorageResource> active) =>
        lockspace.StartsWith(LockspaceView.OfLvm, StringComparison.Ordinal)
        && active.Exists(resource => resource.Kind == StorageResourceKind.LockDaemon);

    // The active volumes of a group that LVM-activate would not deactivate.
    private static List<string> FindUnmanagedVolumes(
        string lockspace, LockspaceView locks, List<StorageResource> active)
    {
        if (lockspace == LockspaceView.OfLvmItself || !IsManagedByLvm(lockspace, active))
            return [];
        var group = lockspace[LockspaceView.OfLvm.Length..];
        var resources = active.FindAll(
            resource => resource.Kind == StorageResourceKind.VolumeGroup && resource.Names.Contains(group));
        if (resources.Exists(resource => resource.Volumes.Count == 0))
            return [];
        var managed = resources.SelectMany(resource => resource.Volumes);
        return [.. locks.FindVolumes(group).Except(managed).Select(volume => $"{group}/{volume}")];
    }

    private static Issue Unmanaged(LockspaceUse use, string node, List<string> volumes)
    {
        if (volumes.Count == 0)
            return Catalogue.DlmUnmanaged.With(use, node, FindRemedy(use));
        var remedy = $"lvchange --activate n {volumes.AsWords()}{OrCreateResource}";
        return Catalogue.DlmUnmanaged.With($"{use} ({string.Join(", ", volumes)})", node, remedy);
    }

    private static string FindRemedy(LockspaceUse use)
    {
        if (use.Mount is { } mount)
            return $"umount {mount.Point.AsWord()}{OrCreateResource}";
        if (use.Lockspace == LockspaceView.OfLvmItself)
            return $"lvmlockctl --stop-lockspaces{OrCreateResource}";
        if (use.Lockspace.StartsWith(LockspaceView.OfLvm, StringComparison.Ordinal))
        {
            var group = use.Lockspace[LockspaceView.OfLvm.Length..];
            return $"vgchange --activate n {group.AsWord()} && vgchange --lockstop {group.AsWord()}{OrCreateResource}";
        }

        return $"see what uses it: dlm_tool lockdebug {use.Lockspace.AsWord()}. "
            + "A file system may be mounted in another mount namespace: findmnt --all --task PID";
    }

    private static Issue StillInUse(LockspaceUse use)
    {
        var command = use.Mount is { } mount
            ? $"umount {mount.Point.AsWord()}"
            : $"dlm_tool lockdebug {use.Lockspace.AsWord()}";
        return Catalogue.DrainLockspace.With(use, command);
    }

    private static Issue DescribeLossWithoutDrain(LockspaceView locks, string node, LossTimes times)
    {
        static object Show(Fact<TimeSpan> time) =>
            time.IsKnown(out var known, out var reason) ? known : $"an unknown time ({reason})";
        return Catalogue.DlmDrain.With(locks.Uses(), node, Show(times.DetectionTime), Show(times.FencingTime));
    }
}
