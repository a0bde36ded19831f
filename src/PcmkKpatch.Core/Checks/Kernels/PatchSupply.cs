namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Does the vendor still make live patches for a kernel? No date is published for programs, and old packages stay in
/// the repositories. So this is inferred from dnf's metadata and the rules in access.redhat.com/articles/7057149.
/// </summary>
public sealed class PatchSupply
{
    // Red Hat serves some kernels for longer than its rule says. So a recent patch outweighs every other sign.
    private const int QuietDays = 90;

    private readonly string _release;
    private readonly KernelOffers _offers;
    private readonly DateOnly _today;
    private readonly List<PatchPackage> _own;

    /// <param name="release">The kernel.</param>
    /// <param name="offers">dnf's metadata.</param>
    /// <param name="today">The date.</param>
    /// <param name="isEndKnown">You have written down a date, so nothing is estimated.</param>
    public PatchSupply(string release, KernelOffers offers, DateOnly today, bool isEndKnown = false)
    {
        (_release, _offers, _today) = (release, offers, today);
        _own = [.. offers.Patches.Where(patch => patch.Kernel == release)];
        if (_own.Count > 0 && !isEndKnown)
            (End, WhyEnded) = Estimate();
    }

    /// <summary>There is a package for this kernel, maybe still an empty one.</summary>
    public bool HasPackages => _own.Count > 0;

    /// <summary>The estimated last day. Null if there is no package, or if you have written down a date.</summary>
    public DateOnly? End { get; }

    /// <summary>The sign that no further patch will come, half a sentence. Null if there is none.</summary>
    public string? WhyEnded { get; }

    /// <summary>It is time to plan the next kernel.</summary>
    public bool IsEnding => End <= _today.AddDays(EndOfLife.SoonDays);

    /// <summary>A package with a newer patch than those in force. Null if there is none.</summary>
    public string? FindNewerPatch(KernelView running)
    {
        bool IsInForce(string module) =>
            running.Patches.Any(patch => patch.InForce && PatchOrder.Compare(patch.Name, module) >= 0);
        return _own.Where(patch => patch.Module is { } module && !IsInForce(module)).MaxBy(patch => patch.Built)?.Name;
    }

    private (DateOnly End, string? WhyEnded) Estimate()
    {
        var (first, last) = (_own.Min(patch => patch.Built), _own.Max(patch => patch.Built));
        var newer = _offers.Kernels.Where(kernel => KernelRelease.IsNewer(kernel.Release, than: _release));
        // With EUS, the repositories only have the kernels of one minor release.
        var next = newer.Where(kernel => !KernelRelease.IsSameMinor(kernel.Release, _release)).MinBy(k => k.Built);
        if (next is not null && last <= next.Built.AddDays(QuietDays))
            return (next.Built, $"{next.Release} belongs to a newer minor release, and without EUS that ends them");

        var quietFrom = last.AddDays(QuietDays);
        var hasSuccessor = _offers.Patches.Any(patch => patch.Module is not null && patch.Built > quietFrom
            && KernelRelease.IsNewer(patch.Kernel, than: _release)
            && KernelRelease.IsSameMinor(patch.Kernel, _release));
        if (hasSuccessor)
            return (quietFrom, $"since {last:yyyy-MM-dd}, only newer kernels have got any");

        var end = first.AddYears(1) > quietFrom ? first.AddYears(1) : quietFrom;
        // Old metadata cannot show that no patch has come since.
        var isOver = end < _today && (end < _offers.Date || _offers.IsCurrent(_today));
        var why = $"they last about a year, began on {first:yyyy-MM-dd}, and the last is of {last:yyyy-MM-dd}";
        return (end, isOver ? why : null);
    }
}
