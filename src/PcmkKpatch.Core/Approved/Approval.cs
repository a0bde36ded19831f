using System.Security.Cryptography;
using System.Text;

namespace PcmkKpatch.Core.Approved;

/// <summary>A live patch in an approved file.</summary>
/// <param name="Name">The name of its module.</param>
/// <param name="Build">Its build id. Only that counts.</param>
/// <param name="Package">The package that has it, in its exact version. Null if none has.</param>
public sealed record ApprovedPatch(string Name, string Build, string? Package = null)
{
    public override string ToString() => $"{Name} {Build} {Package}".TrimEnd();
}

/// <summary>What a cluster has run successfully. "approve" prints it, and other clusters follow it.</summary>
public sealed record Approval
{
    /// <summary>The first line of the file.</summary>
    public const string Head = "pcmk-kpatch-approved 1";

    /// <summary>The name of that cluster, only for people.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>Since when all its nodes have run all of this.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>The release of the kernel.</summary>
    public required string Kernel { get; init; }

    /// <summary>Null if no live patch was in force.</summary>
    public ApprovedPatch? Patch { get; init; }

    /// <summary>The patches that have crashed a node there.</summary>
    public IReadOnlyList<ApprovedPatch> Rejected { get; init; } = [];

    /// <summary>One version of each package, without live patches.</summary>
    public IReadOnlyList<InstalledPackage> Packages { get; init; } = [];

    /// <summary>The file, with one fact in each line, in a fixed order.</summary>
    public string Text => string.Concat(Lines.Select(line => line + "\n"));

    /// <summary>It is the same for all files that say the same.</summary>
    public string Digest => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Text)))[..16];

    private IEnumerable<string> Lines =>
    [
        Head,
        .. Cluster.Length > 0 ? [$"cluster {Cluster}"] : Array.Empty<string>(),
        $"since {CibText.Of(Since)}",
        $"kernel {Kernel}",
        $"patch {Patch?.ToString() ?? "none"}",
        .. Rejected.Select(patch => $"rejected {patch}").Distinct().Order(StringComparer.Ordinal),
        .. Packages.Select(package => $"package {package.Name} {package.Version} {package.Architecture}")
            .Order(StringComparer.Ordinal),
        "end",
    ];

    /// <summary>The packages of a node that has run this kernel. Its other kernels were not tested.</summary>
    public static IReadOnlyList<InstalledPackage> FindTested(IEnumerable<InstalledPackage> installed, string kernel)
    {
        bool IsRunning(InstalledPackage package) => package.IsFromKernel(kernel);
        return
        [
            .. GroupComparable(installed).Select(versions =>
                versions.FirstOrDefault(IsRunning) ?? versions.MaxBy(package => package.Version, RpmVersion.Order)!),
        ];
    }

    public IReadOnlyList<string> ListNames() => [.. Packages.Select(package => package.Name).Distinct()];

    public bool Rejects(string build) => Rejected.Any(patch => patch.Build == build);

    /// <summary>The kernel that a node is to run. None goes back to an older one.</summary>
    public string ChooseKernel(string running) => KernelRelease.IsNewer(Kernel, than: running) ? Kernel : running;

    /// <summary>That node needs an update for this file.</summary>
    public bool IsAhead(string running, Func<IEnumerable<InstalledPackage>> readInstalled) =>
        ChooseKernel(running) != running || (Packages.Count > 0 && FindBehind(readInstalled()).Count > 0);

    /// <summary>The packages of this file of which that node only has older versions.</summary>
    public IReadOnlyList<InstalledPackage> FindBehind(IEnumerable<InstalledPackage> installed)
    {
        var own = GroupComparable(installed).ToDictionary(versions => versions.Key);
        return
        [
            .. Packages.Where(wanted => own.GetValueOrDefault((wanted.Name, wanted.Architecture))
                ?.All(has => RpmVersion.Order.Compare(has.Version, wanted.Version) < 0) == true),
        ];
    }

    /// <summary>The names of the packages of that node that this file lacks, or only has in an older version.</summary>
    public IReadOnlyList<string> FindUntested(IEnumerable<InstalledPackage> installed)
    {
        var tested = Packages.ToDictionary(package => (package.Name, package.Architecture), package => package.Version);
        return
        [
            .. GroupComparable(installed).Where(versions => tested.GetValueOrDefault(versions.Key) is not { } version
                    || versions.Any(has => RpmVersion.Order.Compare(has.Version, version) > 0))
                .Select(versions => versions.Key.Name).Distinct().Order(StringComparer.Ordinal),
        ];
    }

    public override string ToString() => $"what {(Cluster.Length > 0 ? Cluster : "a cluster")} has run since "
        + TimeText.Utc(Since);

    // rpm also lists the keys of repositories.
    private static IEnumerable<IGrouping<(string Name, string Architecture), InstalledPackage>> GroupComparable(
        IEnumerable<InstalledPackage> packages) => packages
        .Where(one => one.Name != "gpg-pubkey" && !InstalledPackage.IsLivePatch(one.Name))
        .GroupBy(package => (package.Name, package.Architecture));
}
