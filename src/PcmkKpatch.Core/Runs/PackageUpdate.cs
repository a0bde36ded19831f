using System.Text.Json.Serialization;

namespace PcmkKpatch.Core.Runs;

/// <summary>What an update does to one package.</summary>
/// <param name="Name">The package.</param>
/// <param name="Architecture">Its architecture.</param>
/// <param name="From">The version that goes away. Null if the package is new, or is installed beside others.</param>
/// <param name="To">The version that comes. Null if the package is removed.</param>
public sealed record PackageChange(string Name, string Architecture, string? From, string? To)
{
    [JsonIgnore]
    public InstalledPackage? Old => From is null ? null : new(Name, From, Architecture);

    [JsonIgnore]
    public InstalledPackage? New => To is null ? null : new(Name, To, Architecture);

    public static PackageChange Of(InstalledPackage coming, string? from) =>
        new(coming.Name, coming.Architecture, from, coming.Version);

    public string DescribeVersions() => (From, To) switch
    {
        (null, _) => $"{To} (new)",
        (_, null) => $"{From} (removed)",
        _ => $"{From} -> {To}",
    };

    /// <summary>The same with its name.</summary>
    public string Describe() => $"{Name} {DescribeVersions()}";

    public override string ToString() => $"{Name} {To ?? From}";
}

/// <summary>An update of a package that is not installed.</summary>
/// <param name="Name">The package.</param>
/// <param name="Version">Its newest version.</param>
/// <param name="Reason">Why not. If dnf's solver is the cause, these are its words.</param>
public sealed record SkippedPackage(string Name, string Version, string Reason)
{
    public override string ToString() => $"{Name} {Version}: {Reason}";
}

/// <summary>A security advisory whose fix an update brings.</summary>
/// <param name="Advisory">For example RHSA-2024:0461.</param>
/// <param name="Severity">low, moderate, important or critical. Null if it has none.</param>
/// <param name="Cves">Its CVEs.</param>
public sealed record SecurityFix(string Advisory, string? Severity, IReadOnlyList<string> Cves)
{
    /// <summary>Each advisory once, the most severe ones first.</summary>
    public static IReadOnlyList<SecurityFix> Unite(IEnumerable<SecurityFix> fixes) =>
    [
        .. fixes.DistinctBy(fix => fix.Advisory)
            .OrderByDescending(fix => EnumText.Parse<CveSeverity>(fix.Severity ?? ""))
            .ThenBy(fix => fix.Advisory, StringComparer.Ordinal),
    ];

    public override string ToString() => Advisory + (Severity is null ? "" : $" ({Severity})")
        + (Cves.Count == 0 ? "" : $": {string.Join(", ", Cves)}");
}

/// <summary>
/// What a node has downloaded and tested for a request. It is kept after the update, also on the other nodes, for the
/// report and for an undo.
/// </summary>
/// <param name="Id">The id of the request.</param>
public sealed record PreparedUpdate(string Id)
{
    /// <summary>The format that this version writes.</summary>
    public const int KnownFormat = 4;

    public int Format { get; init; } = KnownFormat;

    /// <summary>It takes an update back, so its changes go to older versions.</summary>
    public bool IsUndo { get; init; }

    /// <summary>The release of the kernel that ran when it was prepared. Empty if that is unknown.</summary>
    public string Running { get; init; } = "";

    /// <summary>The release of the kernel that runs afterwards. If it is empty, the request says which.</summary>
    public string Kernel { get; init; } = "";

    public IReadOnlyList<PackageChange> Changes { get; init; } = [];

    public IReadOnlyList<SkippedPackage> Skipped { get; init; } = [];

    /// <summary>The advisories that the node has afterwards, and did not have before.</summary>
    public IReadOnlyList<SecurityFix> Fixes { get; init; } = [];

    /// <summary>The new packages that only come because others need them. dnf removes them with those.</summary>
    public IReadOnlyList<InstalledPackage> Dependencies { get; init; } = [];

    /// <summary>The live patches that were in force when the kernel of the request was rated.</summary>
    public string InForce { get; init; } = "";

    /// <summary>The live patch for the kernel of the request, if its package is among the changes.</summary>
    public PatchModule? Patch { get; init; }

    /// <summary>The build id of a live patch that an undo takes back, although its kernel stays. Or null.</summary>
    public string? LeavingPatch { get; init; }

    /// <summary>Why this node cannot take part. Null if it can.</summary>
    public string? Problem { get; init; }

    /// <summary>It changes neither a package nor the kernel.</summary>
    [JsonIgnore]
    public bool IsEmpty => Changes.Count == 0 && Running == Kernel;

    public static string Count(int packages) => packages == 1 ? "1 package" : $"{packages} packages";

    /// <summary>The same without the package of its live patch.</summary>
    public PreparedUpdate WithoutPatch() =>
        this with { Patch = null, Changes = [.. Changes.Where(change => !InstalledPackage.IsLivePatch(change.Name))] };

    /// <summary>What a node with these packages has afterwards.</summary>
    public IReadOnlyList<InstalledPackage> ApplyTo(IEnumerable<InstalledPackage> installed) =>
        [.. installed.Except(Changes.Select(change => change.Old)).Union(ListArriving()).OfType<InstalledPackage>()];

    /// <summary>The packages that go without another version in their place.</summary>
    public IReadOnlyList<InstalledPackage> ListRemoved() =>
        [.. Changes.Where(change => change.To is null).Select(change => change.Old!)];

    /// <summary>The packages whose files it needs.</summary>
    public IReadOnlyList<InstalledPackage> ListArriving() =>
        [.. Changes.Select(change => change.New).OfType<InstalledPackage>()];
}

/// <summary>How far dnf is with one attempt to install the packages.</summary>
public enum TransactionState
{
    NotStarted,
    Running,

    /// <summary>It was killed, or the node lost its power. Files may be half written.</summary>
    Interrupted,
    Ended,
}

/// <summary>One attempt to install the packages.</summary>
/// <param name="State">How far it is.</param>
/// <param name="Error">What dnf or a scriptlet has reported. Null if all went well, or if it has not ended.</param>
public sealed record Transaction(TransactionState State, string? Error = null);

/// <summary>What corosync and Pacemaker do on this node.</summary>
public enum ClusterState
{
    Running,

    /// <summary>It is being started or stopped, or only corosync runs.</summary>
    InBetween,
    Stopped,
}
