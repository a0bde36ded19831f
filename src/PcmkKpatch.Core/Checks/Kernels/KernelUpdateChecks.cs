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

    /// <summary>What dnf's metadata says about the future of these patches. Null if it cannot be read.</summary>
    public PatchSupply? Supply { get; init; }

    /// <summary>Finds the kernel that an update chooses, which takes seconds. Null if that cannot be known.</summary>
    public Func<UpdateKernel?> ChooseKernel { get; init; } = () => null;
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

    /// <summary>Important CVEs that no live patch will fix, and a list of severities that cannot be used.</summary>
    /// <param name="need">The answer of the last self-check. Null if it is about another kernel or patch.</param>
    /// <param name="severities">Your list.</param>
    public static IEnumerable<Issue> CheckCves(RebootNeed? need, Fact<CveSeverities> severities)
    {
        if (severities.Unknown is { } unknown)
            yield return Catalogue.CveSeveritiesUnknown.With(unknown);
        // If the patches have ended, that is the cause, and it has its own finding.
        if (need is { HasSevereCves: true, HaveEnded: false, NextStep: { } step })
            yield return Catalogue.KernelCvesOpen.With(need.Sentence, step);
    }

    private static IEnumerable<Issue> CheckTaint(KernelView running)
    {
        if (Taint.NewTrouble(0, running.Taint) is { Count: > 0 } signs)
            yield return Catalogue.KernelTainted.With(signs, Reboot);
    }

    private static List<Issue> CheckOffers(string release, KernelsView view)
    {
        Issue WithKernel(Issue issue) => Catalogue.WithKernelOfUpdate(issue, view.ChooseKernel(), release);
        if (!view.Offered.IsKnown(out var offers, out var unknown))
            return [Catalogue.KernelPatchesUnknown.With(release, unknown)];
        if (offers is null)
            return [Catalogue.KernelNoDnf.With(release)];
        if (offers.Count == 0)
            return [WithKernel(Catalogue.KernelNoPatches.With(release))];
        List<Issue> issues = view.Supply switch
        {
            { WhyEnded: { } why } => [WithKernel(Catalogue.KernelPatchesEnded.With(release, why))],
            { IsEnding: true } => [WithKernel(Catalogue.KernelPatchesEnding.With(release, $"{view.Supply.End:O}"))],
            _ => [],
        };
        return issues.Count == 0 && offers.All(offer => offer.IsEmpty)
            ? [Catalogue.KernelOnlyEmptyPatch.With(release, offers[0].Name)]
            : issues;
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
                + $"grubby --set-default /boot/vmlinuz-{newest.AsWord()} (without grubby: grub-set-default)"
            : Reboot;
        yield return Catalogue.KernelRebootDue.With(newest, release, remedy);
    }
}
