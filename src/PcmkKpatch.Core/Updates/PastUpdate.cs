namespace PcmkKpatch.Core.Updates;

/// <summary>What an undo is to do on one node, before dnf has looked at it.</summary>
/// <param name="Wanted">The changes that you have asked for.</param>
/// <param name="Possible">These, and those that dnf may add because they need each other.</param>
/// <param name="Staying">The changes that are never made, each with its reason.</param>
public sealed record UndoList(
    IReadOnlyList<PackageChange> Wanted, IReadOnlyList<PackageChange> Possible,
    IReadOnlyList<(PackageChange Change, string Why)> Staying)
{
    public IReadOnlyList<SkippedPackage> ListSkipped() => [.. Staying.Select(one => Skip(one.Change, one.Why))];

    public static SkippedPackage Skip(PackageChange back, string why) => new(back.Name, back.From ?? back.To!, why);
}

/// <summary>An update that nodes have got, and the way back from it.</summary>
/// <param name="records">What each node has prepared for it. Those of some nodes may be missing.</param>
/// <param name="takesPatchBack">False if the nodes would fetch its live patch again by themselves.</param>
public sealed class PastUpdate(IReadOnlyDictionary<string, PreparedUpdate> records, bool takesPatchBack)
{
    private const string Kernel = "kernel";

    // access.redhat.com/solutions/186763
    private static readonly string[] s_unsupported = ["dbus", "glibc", "gcc", "selinux-policy"];

    public IReadOnlyDictionary<string, PreparedUpdate> Records => records;

    /// <summary>A node that has only got that update in a catch-up goes back from the catch-up.</summary>
    /// <param name="id">The update.</param>
    /// <param name="log">Has its catch-ups.</param>
    /// <param name="readRecords">Reads what each node has prepared for a request.</param>
    public static IReadOnlyDictionary<string, PreparedUpdate> FindRecords(
        string id, UpdateLog log, Func<string, IReadOnlyDictionary<string, PreparedUpdate>> readRecords) =>
        log.Entries.Where(entry => entry.Kind == UpdateKind.CatchUp && entry.Baseline == id)
            .Select(entry => entry.Id).Prepend(id).SelectMany(readRecords).GroupBy(one => one.Key, one => one.Value)
            .ToDictionary(own => own.Key, own => own.FirstOrDefault(record => !record.IsEmpty) ?? own.First());

    /// <summary>With patch=package and with approved, a live patch comes whether there is an update or not.</summary>
    public static bool TakesPatchBack(Policy? policy) =>
        policy is null || (policy.Approved is null && !Parameters.IsPackage(policy.Patch));

    /// <summary>The kernel that the update has replaced there, and its own. Null if the kernel is to stay.</summary>
    public (string Former, string New)? FindKernels(string node, IReadOnlyList<string> names) =>
        records.GetValueOrDefault(node) is { } own && own.Running != own.Kernel
        && (names.Count == 0 || names.Any(IsKernel))
            ? (own.Running, own.Kernel)
            : null;

    /// <summary>The same for the node that had the newest one.</summary>
    public (string Former, string New)? FindKernels(IReadOnlyList<string> names) => records.Keys
        .Select(node => FindKernels(node, names)).Where(kernels => kernels is not null)
        .MaxBy(kernels => kernels!.Value.Former, KernelRelease.Order);

    /// <summary>The kernel that the node runs after the undo. It only goes back from the one of the update.</summary>
    public string ChooseKernel(string node, IReadOnlyList<string> names, string running) =>
        FindKernels(node, names) is var (former, own) && own == running ? former : running;

    /// <summary>Why these packages cannot be taken back. No name stands for all.</summary>
    public Issue? FindObstacle(IReadOnlyList<string> names)
    {
        var kernels = FindKernels(names);
        foreach (var node in records.Keys)
        {
            if (FindKernels(node, names) is var (former, own) && !KernelRelease.IsSameMinor(former, own))
                return Catalogue.UndoMinor.With($"kernel {own} -> {former}");
        }

        var changes = records.Keys.SelectMany(node => ListWayBack(node, names)).ToList();
        var asked = changes.Where(change => names.Count == 0 || names.Contains(change.Name)).ToList();
        if (asked.Find(IsOtherRelease) is { } release)
            return Catalogue.UndoMinor.With(release.Describe());
        foreach (var name in names.Where(name => !IsKernel(name) || kernels is null))
        {
            var change = asked.Find(change => change.Name == name);
            if ((change is null ? "the last update has not changed it" : FindWhyStays(change)) is { } why)
                return Catalogue.UndoPackage.With(name, why);
        }

        return null;
    }

    /// <param name="node">The node.</param>
    /// <param name="names">The packages that you have named. Empty for all.</param>
    /// <param name="installed">Its packages now. Null if it is taken to have the whole update.</param>
    public UndoList Choose(string node, IReadOnlyList<string> names, IReadOnlyList<InstalledPackage>? installed)
    {
        var has = (installed ?? records[node].ListArriving()).ToLookup(package => (package.Name, package.Architecture));
        var changes = ListWayBack(node, names).Where(back => back.Old is { } current
            ? has[(back.Name, back.Architecture)].Contains(current)
            : !has.Contains((back.Name, back.Architecture))).ToLookup(back => FindWhyStays(back) is null);
        bool IsAsked(PackageChange back) => names.Count == 0 || names.Contains(back.Name);
        return new(
            [.. changes[true].Where(IsAsked)],
            [.. changes[true]],
            [.. changes[false].Where(IsAsked).Select(back => (back, FindWhyStays(back)!))]);
    }

    // Law 13: each node returns to what it had itself.
    private IEnumerable<PackageChange> ListWayBack(string node, IReadOnlyList<string> names)
    {
        var own = records.GetValueOrDefault(node);
        // A kernel that is left stays installed, with all that belongs to it. One that was removed is not needed.
        bool GoesBack(PackageChange change) => change switch
        {
            _ when InstalledPackage.IsLivePatch(change.Name) =>
                change.To is not null && FindKernels(node, names) is null && own?.Patch is not null,
            { From: not null, To: not null } => true,
            _ => change.Name.Split('-')[0] is not (Kernel or "kmod"),
        };
        return (own?.Changes ?? []).Where(GoesBack)
            .Select(change => change with { From = change.To, To = change.From })
            .OrderBy(change => change.Name, StringComparer.Ordinal);
    }

    private string? FindWhyStays(PackageChange back)
    {
        bool IsOf(string family) => back.Name == family || back.Name.StartsWith($"{family}-", StringComparison.Ordinal);
        return back switch
        {
            _ when s_unsupported.Any(IsOf) => "Red Hat does not support its downgrade",
            _ when IsOf("shim") || IsOf("grub2") => "Secure Boot may refuse an older boot loader",
            _ when IsOf("pcmk-kpatch") => "its former version could not finish the undo",
            _ when IsOf("pacemaker") && IsOtherVersion(back) => "an older Pacemaker may not be able to join the others",
            _ when InstalledPackage.IsLivePatch(back.Name) && !takesPatchBack =>
                "the parameter patch or approved would install it again",
            _ => null,
        };
    }

    private bool IsKernel(string name) => name == Kernel || (name.StartsWith($"{Kernel}-", StringComparison.Ordinal)
        && records.Values.Any(record => record.Changes.Any(change => change.Name == name && change.From is null)));

    // The version of redhat-release, and of its likes, is the minor release: 9.4-0.5.el9.
    private static bool IsOtherRelease(PackageChange back) => IsOtherVersion(back)
        && back.Name is "redhat-release" or "rocky-release" or "almalinux-release" or "oraclelinux-release";

    private static bool IsOtherVersion(PackageChange change) =>
        change is { From: { } from, To: { } to } && from.Split('-')[0] != to.Split('-')[0];
}
