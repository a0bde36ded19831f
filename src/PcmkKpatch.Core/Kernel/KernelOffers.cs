namespace PcmkKpatch.Core.Kernel;

/// <summary>A kernel in a repository.</summary>
/// <param name="Release">As uname -r prints it.</param>
/// <param name="Built">When its package was built.</param>
public sealed record OfferedKernel(string Release, DateOnly Built);

/// <summary>One version of a package with live patches in a repository.</summary>
/// <param name="Kernel">The release of the kernel that it is for.</param>
/// <param name="Name">The package, with its version.</param>
/// <param name="Module">The name of its patch. Null if the package is still empty.</param>
/// <param name="Built">When it was built.</param>
public sealed record PatchPackage(string Kernel, string Name, string? Module, DateOnly Built);
