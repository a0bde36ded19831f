namespace PcmkKpatch.Core.Kernel;

/// <summary>The reader of the names that you write for kernels.</summary>
public static class KernelNames
{
    private static readonly string[] s_prefixes = ["kernel-core-", "kernel-", "vmlinuz-", "linux-image-"];

    /// <summary>
    /// Reads a release or its beginning, also from the name of a package or a file: kernel-core-5.14.0-….rpm,
    /// /boot/vmlinuz-5.14.0-…. Null if it names no kernel.
    /// </summary>
    public static string? Read(string text)
    {
        var name = text[(text.LastIndexOf('/') + 1)..];
        name = name.EndsWith(".rpm", StringComparison.Ordinal) ? name[..^4] : name;
        var prefix = Array.Find(s_prefixes, one => name.StartsWith(one, StringComparison.OrdinalIgnoreCase)) ?? "";
        return KernelRelease.IsPlain(name[prefix.Length..]) ? name[prefix.Length..] : null;
    }

    /// <summary>
    /// Vendors leave out the architecture, and sometimes the distribution: 5.14.0-427.13.1.el9_4, 5.14.0-427.13.1.
    /// Letter case does not count.
    /// </summary>
    public static bool Means(string name, string release) =>
        release.StartsWith(name, StringComparison.OrdinalIgnoreCase)
        && release.AsSpan(name.Length) is [] or ['.' or '-' or '+', >= 'a' and <= 'z', ..];

    /// <summary>The whole release that the name means on a node with that kernel. Null if it can run none.</summary>
    public static string? Complete(string name, string running)
    {
        if (Means(name, running))
            return running;
        var own = KernelRelease.Parse(running);
        var lower = name.ToLowerInvariant();
        string[] releases = own?.Minor is null ? [name] : [lower, $"{lower}.{own.Architecture}"];
        // Only one of them can have the letters of this node's kernel.
        return Array.Find(releases, release => KernelRelease.Parse(release) is { } kernel
            && kernel.Kind == own?.Kind);
    }
}
