using System.Text.RegularExpressions;

namespace PcmkKpatch.Core.Updates;

/// <summary>Whether a node has the fix. The worst state comes last.</summary>
public enum FixState
{
    NotAffected,
    Fixed,
    Unknown,
    Open,
}

/// <summary>What one part of a node says about a CVE or an advisory.</summary>
/// <param name="State">Fixed, open or unknown.</param>
/// <param name="Part">package, kernel or live-patch.</param>
/// <param name="Has">The package with its version, the release of the kernel, or the name of the patch.</param>
/// <param name="Needs">The version with the fix. Null if the node has it, or if it is unknown.</param>
/// <param name="Advisory">Null if only a changelog says so.</param>
/// <param name="Since">When the package was installed, or since when the kernel or patch runs. Null if unknown.</param>
public sealed record FixFinding(
    FixState State, string Part, string Has, string? Needs, string? Advisory, DateTimeOffset? Since);

/// <summary>
/// Is a CVE fixed on a node? "Fixed" needs evidence from its RPM database or its kernel (law 9). A kernel that is only
/// installed fixes nothing.
/// </summary>
/// <param name="inventory">Its packages.</param>
/// <param name="has">Its kernel and the patches in force.</param>
/// <param name="since">What it has published in <see cref="AttributeNames.Since"/>.</param>
/// <param name="fixes">Each package of the advisories in question, and of the others with their CVEs.</param>
public sealed partial class CveCheck(Inventory inventory, Possession has, string since, IReadOnlyList<PackageFix> fixes)
{
    private const string OfPackage = "package";
    private const string OfKernel = "kernel";
    private const string OfPatch = "live-patch";

    private readonly IReadOnlyList<InstalledPackage> _installed = Approval.FindTested(inventory.Packages, has.Kernel);

    public static bool IsCve(string id) => CveText.FindAll(id) is [var found] && found == id;

    public static FixState StateOf(IReadOnlyList<FixFinding> findings) =>
        findings.Count == 0 ? FixState.NotAffected : findings.Max(finding => finding.State);

    /// <summary>Empty if the node has nothing that it is about. Null if nothing is known about that id.</summary>
    public IReadOnlyList<FixFinding>? Check(string id)
    {
        if (IsCve(id))
            return CheckCve(id);
        var own = fixes.Where(fix => fix.Advisory == id).ToList();
        if (own.Count == 0)
            return null;
        var findings = Check(own, cve: null);
        if (StateOf(findings) == FixState.Fixed || own[0].Cves.Count == 0 || !own.Exists(IsAboutKernel))
            return findings;
        // A live patch may have the fixes of a kernel's advisory, and a newer kernel those of a live patch's.
        List<FixFinding> ofCves = [.. own[0].Cves.SelectMany(cve => CheckCve(cve)!).Distinct()];
        return StateOf(ofCves) == FixState.Fixed || StateOf(findings) != FixState.Open ? ofCves : findings;
    }

    private static bool IsAboutKernel(PackageFix fix) =>
        IsKernel(fix.Package.Name) || InstalledPackage.IsLivePatch(fix.Package.Name);

    private static bool IsKernel(string name) => name == InstalledPackage.Kernel
        || (InstalledPackage.IsOfKernel(name) && name.EndsWith("-core", StringComparison.Ordinal));

    private List<FixFinding>? CheckCve(string cve)
    {
        var own = fixes.Where(fix => fix.Cves.Contains(cve)).ToList();
        return own.Count == 0 && FindInChangelog(cve) is null ? null : Check(own, cve);
    }

    // Tools that are built with the kernel, such as perf, share its advisories. But the flaw is in the kernel.
    private List<FixFinding> Check(List<PackageFix> own, string? cve)
    {
        var ofKernel = own.Where(IsAboutKernel).Select(fix => fix.Advisory).ToHashSet();
        var others = own.Where(fix => !ofKernel.Contains(fix.Advisory)).ToLookup(fix => fix.Package.Name);
        var findings = _installed.Select(one => Compare(one, others[one.Name])).OfType<FixFinding>().ToList();
        if (ofKernel.Count > 0 || FindInChangelog(cve) is not null)
            findings.Add(CheckKernel(own, cve));
        return findings;
    }

    private FixFinding CheckKernel(List<PackageFix> own, string? cve)
    {
        var byName = own.ToLookup(fix => fix.Package.Name);
        var kernel = _installed.Where(package => IsKernel(package.Name) && package.IsFromKernel(has.Kernel))
            .Select(package => Compare(package, byName[package.Name])).OfType<FixFinding>().FirstOrDefault();
        if (kernel is { State: FixState.Fixed })
            return kernel with { Part = OfKernel, Has = has.Kernel, Since = Since(FirstSeen.Kernel) };
        var patches = byName[$"kpatch-patch-{has.Kernel.Split(".el")[0].Replace('.', '_')}"].ToList();
        string? FindInForce(PackageFix fix) => has.Patches.FirstOrDefault(patch =>
            PatchOrder.Compare(patch, PatchPackage.ModuleIn(fix.Package.Nevra)) >= 0);
        var applied = patches.Find(fix => FindInForce(fix) is not null);
        if ((applied is null ? FindInChangelog(cve) : FindInForce(applied)) is { } name)
            return new(FixState.Fixed, OfPatch, name, null, applied?.Advisory, Since(FirstSeen.Patch));
        if (patches is [var offered, ..])
            return new(FixState.Open, OfKernel, has.Kernel, offered.Package.Nevra, offered.Advisory, null);
        return kernel is null
            ? new(FixState.Unknown, OfKernel, has.Kernel, null, null, null)
            : kernel with { Part = OfKernel, Has = has.Kernel };
    }

    private DateTimeOffset? Since(string what) => FirstSeen.SinceIn(since, what);

    private string? FindInChangelog(string? cve) =>
        has.Patches.FirstOrDefault(patch => inventory.PatchCves.GetValueOrDefault(patch)?.Contains(cve) == true);

    // Each minor release gets a fix of its own, and a second advisory may complete the first one.
    private FixFinding? Compare(InstalledPackage package, IEnumerable<PackageFix> named)
    {
        var all = named.Where(fix => fix.Package.Architecture == package.Architecture
            || fix.Package.Architecture == "noarch" || package.Architecture == "noarch").ToList();
        var ofRelease = all.FindAll(fix => FindRelease(fix.Package) == FindRelease(package));
        if ((ofRelease.Count > 0 ? ofRelease : all).MaxBy(fix => fix.Package.Version, RpmVersion.Order) is not { } last)
            return null;
        return RpmVersion.Order.Compare(package.Version, last.Package.Version) >= 0
            ? new(FixState.Fixed, OfPackage, package.Nevra, null, last.Advisory, inventory.Times[package])
            : new(FixState.Open, OfPackage, package.Nevra, last.Package.Version, last.Advisory, null);
    }

    private static string FindRelease(InstalledPackage package) => Distribution().Match(package.Version).Value;

    [GeneratedRegex("[.+]el[0-9]+(?:[_.][0-9]+)?")]
    private static partial Regex Distribution();
}
