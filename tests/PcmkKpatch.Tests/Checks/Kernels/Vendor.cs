namespace PcmkKpatch.Tests.Checks;

/// <summary>Repositories like Red Hat's, and a node with RHEL 9.6 that has nothing to worry about.</summary>
internal static class Vendor
{
    public const string Running = "5.14.0-570.17.1.el9_6.x86_64";
    public const string Next = "5.14.0-570.39.1.el9_6.x86_64";
    public const string Latest = "5.14.0-570.44.1.el9_6.x86_64";
    public const string OfNextMinor = "5.14.0-611.5.1.el9_7.x86_64";

    public static DateOnly Today { get; } = new(2026, 3, 1);

    /// <summary>Its patch is in force.</summary>
    public static KernelOffers Offers { get; } = new(
        [Build(Running, 200), Build(Next, 50)],
        [Patch(Running, 0, 200), Patch(Running, 2, 45), Patch(Next, 0, 50)],
        Ago(1));

    /// <summary>The newer kernel is installed, and only fixes a moderate CVE. The patch fixes CVE 1.</summary>
    public static RebootView View { get; } = new()
    {
        Running = Views.Kernel with
        {
            Release = Running,
            Patches = [new LivePatch(Patch(Running, 2, 0).Module!, Enabled: true, InTransition: false, BuildId: null)],
        },
        Newer = Fact.Known<string?>(Next),
        Offers = Fact.Known<KernelOffers?>(Offers with { Advisories = [Fix(Next, CveSeverity.Moderate, 45, 9)] }),
        OfRunning = Fact.Unknown<PackageCves>("no package"),
        OfNewer = Fact.Unknown<PackageCves>("no package"),
        OfPatches = Fact.Known<IReadOnlyList<string>>([Cve(1)]),
        IsPatchDue = false,
        EndOfLife = Fact.Known(EndOfLife.Empty),
        Severities = Fact.Known(CveSeverities.Empty),
    };

    public static DateOnly Ago(int days) => Today.AddDays(-days);

    public static string Cve(int number) => $"CVE-2026-{1000 + number}";

    public static OfferedKernel Build(string release, int daysAgo) => new(release, Ago(daysAgo));

    /// <summary>Number 0 is the empty package.</summary>
    public static PatchPackage Patch(string kernel, int number, int daysAgo)
    {
        var name = $"kpatch-patch-{kernel.Split(".el")[0].Replace('.', '_')}-1-{number}.el9_6.x86_64";
        return new(kernel, name, number == 0 ? null : PatchPackage.ModuleIn(name), Ago(daysAgo));
    }

    public static Advisory Fix(string kernel, CveSeverity? severity, int daysAgo, params int[] cves) =>
        new($"RHSA-2026:{daysAgo}", kernel, Ago(daysAgo), [.. cves.Select(Cve)])
        {
            IsSecurity = true,
            Severity = severity,
        };

    public static RebootView With(this RebootView view, params Advisory[] advisories) =>
        view with { Offers = Fact.Known<KernelOffers?>(view.Offers.OrNull()! with { Advisories = advisories }) };

    public static RebootView With(this RebootView view, KernelOffers offers) =>
        (view with { Offers = Fact.Known<KernelOffers?>(offers) }).With([.. view.Offers.OrNull()?.Advisories ?? []]);

    public static KernelOffers And(this KernelOffers offers, OfferedKernel kernel) =>
        offers with { Kernels = [.. offers.Kernels, kernel] };

    public static KernelOffers And(this KernelOffers offers, PatchPackage patch) =>
        offers with { Patches = [.. offers.Patches, patch] };

    public static RebootNeed Check(this RebootView view) => RebootNeed.Check(view, Today);
}
