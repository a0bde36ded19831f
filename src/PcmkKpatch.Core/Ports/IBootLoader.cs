namespace PcmkKpatch.Core.Ports;

/// <summary>The boot loader: which kernel starts at the next boot.</summary>
public interface IBootLoader
{
    /// <summary>The release of the kernel that starts at the next boot. Does not throw.</summary>
    Fact<string> ReadNextKernel();

    /// <summary>
    /// Why no live patch for the kernel of the next boot is known, as this node found out when it last checked itself.
    /// If it has not looked yet, that is the reason. Null if there are some, or if dnf is not installed. Does not
    /// throw.
    /// </summary>
    string? FindWhyNoPatches(string release);

    /// <summary>
    /// Would a new kernel start, and would the running one return if it fails? Changes nothing, and does not throw.
    /// </summary>
    IReadOnlyList<BootObstacle> CheckNewKernel(string running);

    /// <summary>
    /// Checks the files of an installed kernel. If /boot was full, they are incomplete, but the package is installed.
    /// </summary>
    /// <returns>Null if they are complete, otherwise what is wrong or unknown. Does not throw.</returns>
    string? CheckFiles(string release);

    /// <summary>
    /// Has a kernel started once, at the next boot, and another one at every boot after that. So a node whose new
    /// kernel does not start returns with its old one. If the boot loader cannot do this, nothing changes.
    /// </summary>
    /// <param name="release">The kernel of the next boot.</param>
    /// <param name="afterwards">The kernel of all later boots. Null: the default stays.</param>
    /// <returns>Null if it is set up, otherwise why not. Does not throw.</returns>
    string? TryOnce(string release, string? afterwards);

    /// <summary>Has this kernel started at every boot.</summary>
    /// <returns>Null if it is set up, otherwise why not. Does not throw.</returns>
    string? SetDefault(string release);
}
