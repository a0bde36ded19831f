namespace PcmkKpatch.Core.Kernel;

/// <summary>Whether the vendor supports live patching a kernel in a High Availability cluster.</summary>
/// <param name="State">The answer.</param>
/// <param name="Why">The reason, half a sentence.</param>
public sealed record KernelSupport(SupportState State, string Why)
{
    public static KernelSupport NotChecked { get; } = new(SupportState.Unknown, "it was not checked");

    /// <summary>
    /// The module name of the oldest supported patch for the first supported kernel; null if there is no limit.
    /// </summary>
    public string? FirstPatch { get; init; }
}

public enum SupportState
{
    Unknown,
    Supported,
    Unsupported,
}

/// <summary>
/// The kernels that vendors support for live patching in a High Availability cluster. They are in a file that an
/// administrator may replace. A file with an unknown format or an error is rejected as a whole.
/// </summary>
public sealed class SupportTable
{
    /// <summary>The first line of the file, after comments.</summary>
    public const string Head = "supported-kernels 1";

    private readonly IReadOnlyList<SupportedKernels> _lines;

    private SupportTable(IReadOnlyList<SupportedKernels> lines) => _lines = lines;

    /// <summary>Reads the file.</summary>
    /// <param name="text">The file's content.</param>
    /// <param name="error">What is wrong in which line, and what to write; null if the file is valid.</param>
    public static SupportTable? Parse(string text, out string? error)
    {
        var lines = new List<SupportedKernels>();
        error = AdminText.CheckTable(text, Head, words => Add(words, lines));
        return error is null ? new SupportTable(lines) : null;
    }

    /// <summary>Looks up a kernel release.</summary>
    public KernelSupport Find(string release)
    {
        if (KernelRelease.Parse(release) is not { } kernel)
            return new(SupportState.Unknown, $"{release} is not a known form of a kernel release");
        if (_lines.FirstOrDefault(l => kernel.IsOf(l.Distribution)) is not { } line)
            return new(SupportState.Unknown, $"no vendor's list contains kernels like {release}");
        if (!line.Architectures.Contains(kernel.Architecture))
        {
            var supported = string.Join(", ", line.Architectures);
            return new(SupportState.Unsupported, $"{line.Vendor}: not for {kernel.Architecture}, only for {supported}");
        }

        return line.First.IsNewerThan(kernel)
            ? new(SupportState.Unsupported, $"{line.Vendor}: {release} is older than the first supported kernel")
            : new(SupportState.Supported, line.Vendor) { FirstPatch = line.FirstPatch };
    }

    private static string? Add(string[] words, List<SupportedKernels> lines)
    {
        if (words.Length < 5)
        {
            return "write distribution, first kernel, architectures separated by commas, first patch or -, and vendor: "
                + "el9 5.14.0-70.13.1 x86_64 - RHEL 9";
        }

        var (distribution, version, architectures, firstPatch) = (words[0], words[1], words[2], words[3]);
        if (KernelRelease.Parse(version) is not { Rest: "" } first)
            return $"{AdminText.Quote(version)} is not a kernel version; write for example 5.14.0-70.13.1";
        if (lines.Exists(l => l.Distribution == distribution))
            return $"{AdminText.Quote(distribution)} appears twice";
        lines.Add(new(
            distribution,
            first,
            architectures.Split(','),
            firstPatch == "-" ? null : firstPatch.Replace('-', '_'),
            string.Join(' ', words[4..])));
        return null;
    }
}

/// <summary>One line of the table: the supported kernels of one distribution.</summary>
/// <param name="Distribution">The word in the kernel's release that names the distribution, such as el9.</param>
/// <param name="First">The first supported kernel.</param>
/// <param name="Architectures">The supported architectures.</param>
/// <param name="FirstPatch">The module name of the first supported patch for that kernel; null for all.</param>
/// <param name="Vendor">The vendor and release, as shown to administrators.</param>
public sealed record SupportedKernels(
    string Distribution, KernelRelease First, IReadOnlyList<string> Architectures, string? FirstPatch, string Vendor);
