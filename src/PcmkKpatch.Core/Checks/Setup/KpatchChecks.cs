using System.Globalization;

namespace PcmkKpatch.Core.Checks;

/// <summary>A systemd unit.</summary>
/// <param name="Installed">It exists, and is not masked.</param>
/// <param name="Enabled">systemd starts it at boot.</param>
/// <param name="DropIns">The drop-in files that systemd has read.</param>
/// <param name="Stale">Its files changed after systemd read them.</param>
public sealed record UnitView(bool Installed, bool Enabled, IReadOnlyList<string> DropIns, bool Stale);

/// <summary>The file triggers of our RPM, which keep a package from loading its live patch.</summary>
public enum Triggers
{
    /// <summary>There are none, but this node does not get its kpatch utility and patches from rpm.</summary>
    Unneeded,

    /// <summary>This pcmk-kpatch is not from the RPM.</summary>
    Missing,

    /// <summary>They do not stop the kpatch utility.</summary>
    Ineffective,

    Working,
}

/// <summary>What loads live patches on this node.</summary>
public sealed record KpatchView
{
    /// <summary>The version of the kpatch utility. A known null means that it is not installed.</summary>
    public required Fact<string?> Utility { get; init; }

    /// <summary>kpatch.service, which loads patches at boot.</summary>
    public required Fact<UnitView> Service { get; init; }

    /// <summary>
    /// The installed package with live patches for the running kernel that regular updates replace. A known null means
    /// that there is none, or that it is excluded.
    /// </summary>
    public required Fact<string?> InUpdates { get; init; }

    public Fact<Triggers> Triggers { get; init; } = Fact.Known(Checks.Triggers.Unneeded);
}

/// <summary>Is everything that loads live patches installed and configured?</summary>
public static class KpatchChecks
{
    private const string DropIn = "kpatch.service.d/pcmk-kpatch.conf";

    // The utility is a script. These are the versions whose messages and waiting times are known.
    private const int FirstKnown = 7;
    private const int LastKnown = 11;

    public static IEnumerable<Issue> Check(KpatchView view, Policy policy) =>
    [
        .. CheckUtility(view.Utility, policy.Loader),
        .. CheckService(view.Service),
        .. CheckUpdates(view.Triggers, view.InUpdates),
    ];

    private static IEnumerable<Issue> CheckUtility(Fact<string?> utility, Loader loader)
    {
        if (loader == Loader.Kernel)
            yield break;
        if (!utility.IsKnown(out var version, out var unknown))
            yield return Catalogue.KpatchUnknown.With(unknown);
        else if (version is null && loader == Loader.Kpatch)
            yield return Catalogue.KpatchMissing.With();
        else if (version is not null && !IsKnownVersion(version))
            yield return Catalogue.KpatchVersion.With(version, $"0.9.{FirstKnown} to 0.9.{LastKnown}");
    }

    private static bool IsKnownVersion(string version) => version.Split('.', '-') is ["0", "9", var last, ..]
        && int.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number is >= FirstKnown and <= LastKnown;

    public static IEnumerable<Issue> CheckService(Fact<UnitView> service)
    {
        if (!service.IsKnown(out var unit, out var unknown))
        {
            yield return Catalogue.KpatchServiceUnknown.With(unknown);
            yield break;
        }

        if (!unit.Installed)
            yield break;
        if (unit.Stale)
            yield return Catalogue.KpatchServiceStale.With();
        else if (!unit.DropIns.Any(file => file.EndsWith("/" + DropIn, StringComparison.Ordinal)))
            yield return Catalogue.KpatchDropIn.With(DropIn);
    }

    public static IEnumerable<Issue> CheckUpdates(Fact<Triggers> read, Fact<string?> package)
    {
        if (!read.IsKnown(out var triggers, out var unknown))
            yield return Catalogue.KpatchTriggersUnknown.With(unknown);
        else if (triggers == Triggers.Working)
            yield break;
        else if (triggers == Triggers.Missing)
            yield return Catalogue.KpatchUnguarded.With("this pcmk-kpatch is not from the RPM");
        else if (triggers == Triggers.Ineffective)
            yield return Catalogue.KpatchUnguarded.With("the triggers of pcmk-kpatch do not stop the kpatch utility");
        // If dnf does not answer, the check for the kernel's patches reports that.
        if (package.OrNull() is { } name)
            yield return Catalogue.KpatchNotExcluded.With(name);
    }
}
