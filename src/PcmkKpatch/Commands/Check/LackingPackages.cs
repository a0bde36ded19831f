namespace PcmkKpatch.Commands;

/// <summary>What the self-check finds out from dnf's metadata about the packages that this node lacks.</summary>
/// <param name="policy">The agent's parameters.</param>
/// <param name="running">The release of the running kernel.</param>
internal sealed class LackingPackages(Policy? policy, string running)
{
    private const int MostNamed = 12;

    private readonly Approval? _file = ReadFile(policy);
    private IReadOnlyList<PackageFix>? _fixes;

    /// <inheritdoc cref="NodeFacts.Approved"/>
    public string? Approved { get; private set; }

    /// <summary>What is wrong with the approved file.</summary>
    public IReadOnlyList<Issue> Issues { get; private set; } = [];

    /// <summary>What the last self-check has found about the approved file. Null if this node has all of it.</summary>
    public static string? DescribeApproved(Policy policy) =>
        policy.Approved is not null && NodeFacts.Read()?.Approved?.Split(' ', 2) is [var digest, var text]
        && ReadFile(policy)?.Digest == digest ? text : null;

    /// <summary>Does not throw: what cannot be read stays unknown.</summary>
    public void Ask(DnfSession dnf) => _ = Attempt.Run(() =>
    {
        var installed = Rpm.ReadInstalled();
        _fixes = dnf.ListFixes(Approval.FindTested(installed, running));
        // A typing error would look like a file that asks for nothing.
        if (_file is not null && _file.Kernel != running && dnf.ListKernels(running).FindVersion(_file.Kernel) is null)
            Issues = [Catalogue.ApprovedKernelUnknown.With(policy!.Approved!, _file.Kernel)];
        if (_file is not null && Describe(dnf, _file, installed) is { Length: > 0 } text)
            Approved = $"{_file.Digest} {text}";
    });

    /// <inheritdoc cref="NodeFacts.Security"/>
    public string? CountSecurityUpdates(RebootView view) =>
        _fixes is null ? null : SecurityUpdates.Of(_fixes, view.Patched, _file?.ListNames()).ToAttribute();

    public static string Name<T>(IReadOnlyList<T> packages) => string.Join(", ", packages.Take(MostNamed))
        + (packages.Count > MostNamed ? $" and {packages.Count - MostNamed} more" : "");

    private string Describe(DnfSession dnf, Approval file, IReadOnlyList<InstalledPackage> installed)
    {
        var (allowed, skipped) = DnfUpdate.ListAllowed(dnf, file.FindBehind(installed), BadChanges.None);
        var isKernelHeld = skipped.Exists(one => file.Kernel.StartsWith($"{one.Version}.", StringComparison.Ordinal));
        var coming = allowed.ConvertAll(package => $"{package.Name} {package.Version}");
        if (file.ChooseKernel(running) != running && !isKernelHeld)
            coming.Insert(0, $"a reboot into {file.Kernel}");
        var held = skipped.ConvertAll(package => $"{package.Name} {package.Version}");
        string?[] parts =
        [
            .. Issues.Select(issue => issue.Why),
            held.Count == 0 ? null : $"{DnfKernels.Held} {Name(held)}",
            coming.Count == 0 ? null : $"this node lacks {Name(coming)}. To see the update: pcmk-kpatch update",
        ];
        return string.Join("; ", parts.OfType<string>());
    }

    private static Approval? ReadFile(Policy? policy) =>
        policy?.Approved is { } path ? new Candidates().ReadApproved(path).OrNull() : null;
}
