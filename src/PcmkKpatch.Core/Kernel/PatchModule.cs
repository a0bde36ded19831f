namespace PcmkKpatch.Core.Kernel;

/// <summary>A live patch module in a file that is not loaded yet.</summary>
/// <param name="Path">The file.</param>
/// <param name="Name">The module's name in the kernel.</param>
/// <param name="BuildId">The build id in hexadecimal.</param>
/// <param name="Release">The kernel release for which it was built: the first word of its vermagic.</param>
/// <param name="IsLivePatch">Its .modinfo has livepatch=Y.</param>
public sealed record PatchModule(string Path, string Name, string BuildId, string Release, bool IsLivePatch)
{
    /// <summary>It has a signature. Only the kernel can verify it.</summary>
    public bool IsSigned { get; init; }

    /// <summary>The package that must be installed to get the file; null if the file is there.</summary>
    public string? Package { get; init; }

    public bool IsBuild(string? buildId) => string.Equals(BuildId, buildId, StringComparison.OrdinalIgnoreCase);

    /// <summary>The node publishes that it runs the kernel of this patch, but does not have the patch.</summary>
    public bool IsMissingOn(NodeView node) => node[AttributeNames.Kernel] == Release
        && !node[AttributeNames.Patch].Split(' ').Contains(Name);
}

/// <summary>The patch to load, or why there is none.</summary>
public closed record PatchChoice
{
    public sealed record Found(PatchModule Module) : PatchChoice;

    /// <summary>There is no patch for this kernel. That is no error.</summary>
    public sealed record None : PatchChoice;

    /// <summary>There is a patch that cannot be used. An administrator must act.</summary>
    public sealed record Unusable(Issue Why) : PatchChoice;
}
