namespace PcmkKpatch.Core.Checks;

/// <summary>A package with live patches for a kernel.</summary>
/// <param name="Name">The package, with its version.</param>
/// <param name="IsEmpty">It contains no patch yet. It only makes dnf offer later ones as updates.</param>
public sealed record OfferedPatch(string Name, bool IsEmpty);

/// <summary>The kernels of this node.</summary>
public sealed record KernelsView
{
    public required Fact<KernelView> Running { get; init; }

    /// <summary>The kernel that the next boot starts.</summary>
    public required Fact<string> Next { get; init; }

    /// <summary>The installed kernels that could be booted.</summary>
    public required Fact<IReadOnlyList<string>> Installed { get; init; }

    /// <summary>What dnf offers for the running kernel. A known null means that dnf is not installed.</summary>
    public required Fact<IReadOnlyList<OfferedPatch>?> Offered { get; init; }

    /// <summary>You install the patches of this node, and there is none for the running kernel.</summary>
    public required bool IsPatchMissing { get; init; }
}

/// <summary>Do live patches for the running kernel exist, or is a reboot due anyway?</summary>
public static class KernelUpdateChecks
{
    private const string Reboot = "with reboot=yes, pcmk-kpatch reboots the nodes. By hand, one node at a time, type "
        + "there: pcs node standby. When crm_mon -1n shows nothing active on it: systemctl reboot. When it is back: "
        + "pcs cluster start --wait; pcs node unstandby";

    public static IEnumerable<Issue> Check(KernelsView view, GateLevels levels)
    {
        if (!view.Running.IsKnown(out var running, out var unknown))
            return [Catalogue.KernelUnknown.With(unknown)];
        var ofRun = KernelChecks.Check(running).Concat(KernelChecks.CheckSupport(running.Support, module: null));
        return
        [
            .. ofRun.Select(levels.Weigh).OfType<Issue>(),
            .. CheckTaint(running),
            .. CheckOffers(running.Release, view),
            .. CheckInstalled(running.Release, view),
        ];
    }

    /// <summary>The newest installed kernel that can replace the running one. Null if none is newer.</summary>
    public static string? FindNewer(string release, IReadOnlyList<string> installed)
    {
        if (KernelRelease.Parse(release) is not { } newest)
            return null;
        string? text = null;
        foreach (var candidate in installed)
        {
            if (KernelRelease.Parse(candidate) is { } other && other.Kind == newest.Kind && other.IsNewerThan(newest))
                (newest, text) = (other, candidate);
        }

        return text;
    }

    private static IEnumerable<Issue> CheckTaint(KernelView running)
    {
        if (Taint.NewTrouble(0, running.Taint) is { Count: > 0 } signs)
            yield return Catalogue.KernelTainted.With(signs, Reboot);
    }

    private static IEnumerable<Issue> CheckOffers(string release, KernelsView view)
    {
        if (!view.Offered.IsKnown(out var offers, out var unknown))
            yield return Catalogue.KernelPatchesUnknown.With(release, unknown);
        else if (offers is null)
            yield return Catalogue.KernelNoDnf.With(release);
        else if (offers.Count == 0)
            yield return Catalogue.KernelNoPatches.With(release);
        else if (offers.All(offer => offer.IsEmpty))
            yield return Catalogue.KernelOnlyEmptyPatch.With(release, offers[0].Name);
        else if (view.IsPatchMissing)
            yield return Catalogue.KernelPatchNotInstalled.With(release);
    }

    private static IEnumerable<Issue> CheckInstalled(string release, KernelsView view)
    {
        if (!view.Installed.IsKnown(out var releases, out var unknown))
        {
            yield return Catalogue.KernelInstalledUnknown.With(unknown);
            yield break;
        }

        if (FindNewer(release, releases) is not { } newest)
            yield break;
        var startsAgain = view.Next.IsKnown(out var next, out _) && next == release;
        var remedy = startsAgain
            ? $"if you chose {release} for its live patches, ignore this until their support ends. Otherwise first "
                + "make the newer kernel the default, because the next boot would not start it: "
                + $"grubby --set-default /boot/vmlinuz-{newest} (without grubby: grub-set-default)"
            : Reboot;
        yield return Catalogue.KernelRebootDue.With(newest, release, remedy);
    }
}
