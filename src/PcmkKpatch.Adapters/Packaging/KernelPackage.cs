namespace PcmkKpatch.Packaging;

/// <summary>The package that has the kernels of one kind: 5.14.0-427.el9.x86_64+rt is in kernel-rt-core.</summary>
internal sealed class KernelPackage
{
    private readonly string _architecture;
    private readonly string _variant;

    /// <param name="release">Any kernel of that kind.</param>
    public KernelPackage(string release)
    {
        var parts = release[(release.LastIndexOf('.') + 1)..].Split('+', 2);
        (_architecture, _variant) = (parts[0], parts is [_, var variant] ? $"+{variant}" : "");
        // The real-time kernel up to RHEL 9.2, and Oracle's own, have no variant after a +.
        var family = release.Contains(".rt", StringComparison.Ordinal) ? "-rt" : "";
        if (release.Contains("uek.", StringComparison.Ordinal))
            family = "-uek";
        Name = $"kernel{family}{_variant.Replace('+', '-').Replace('_', '-')}-core";
    }

    /// <summary>Its usual name. It only counts if no installed package says that it has the running kernel.</summary>
    public string Name { get; }

    /// <summary>The release of a kernel is the version and the architecture of its package, as on RHEL.</summary>
    public bool IsNamedLikeRelease => _architecture is "x86_64" or "ppc64le" or "aarch64" or "s390x";

    /// <summary>The release of the kernel in a version of this package. Null for another architecture.</summary>
    public string? FindRelease(DnfPackage package)
    {
        // It may begin with an epoch.
        var release = IsNamedLikeRelease && package.Id.Architecture == _architecture
            ? $"{package.Id.Version.Split(':')[^1]}.{_architecture}{_variant}"
            : package.Releases.FirstOrDefault("");
        return KernelRelease.IsPlain(release) ? release : null;
    }
}
