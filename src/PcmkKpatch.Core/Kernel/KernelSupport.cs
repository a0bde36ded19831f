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
    /// <summary>The line that names the format.</summary>
    public const string Head = "supported-kernels 1";

    private const string Example = "el9 5.14.0-70.13.1 x86_64,ppc64le - RHEL 9";

    private static readonly string[] s_architectures = ["x86_64", "ppc64le", "aarch64", "s390x", "i686", "riscv64"];

    private static readonly Table s_table = new(
        Head, [], ["distribution", "dist"], ["kernel"], ["architectures", "architecture", "arch"], ["patch"],
        ["vendor"]);

    private readonly IReadOnlyCollection<SupportedKernels> _lines;

    private SupportTable(IReadOnlyCollection<SupportedKernels> lines) => _lines = lines;

    /// <summary>Reads the file.</summary>
    /// <param name="text">The file's content.</param>
    /// <param name="error">What is wrong in which line, and what to write; null if the file is valid.</param>
    public static SupportTable? Parse(string text, out string? error)
    {
        var lines = new Dictionary<string, SupportedKernels>(StringComparer.Ordinal);
        error = s_table.Read(text, cells => Add(cells, lines));
        return error is null ? new SupportTable(lines.Values) : null;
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

    private static string? Add(string[] cells, Dictionary<string, SupportedKernels> lines)
    {
        // The list may be one cell, or several words.
        var list = cells.Skip(2).Select(cell => Lists.Split(cell.ToLowerInvariant(), Lists.BetweenNames))
            .TakeWhile(names => names.Count > 0 && names.All(IsArchitecture)).ToList();
        if (list.Count == 0 && cells.Length > 2)
            return $"{AdminText.Quote(cells[2])} is not a list of these: {string.Join(", ", s_architectures)}";
        if (cells.Skip(2 + list.Count).ToArray() is not [var patch, [_, ..], ..] rest)
            return $"write distribution, first kernel, architectures, first patch or -, and vendor: {Example}";
        if (patch is not ("-" or "") && !(patch.Any(char.IsAsciiDigit) && patch.AsSpan().ContainsAny('_', '-')))
            return $"{AdminText.Quote(patch)} is no architecture, no module of a patch, and not -; write: {Example}";
        if (KernelRelease.Parse(KernelNames.Read(cells[1]) ?? "") is not { Rest: "" } first)
            return $"{AdminText.Quote(cells[1])} is not a kernel version; write for example 5.14.0-70.13.1";
        var line = new SupportedKernels(
            cells[0].ToLowerInvariant(), first, [.. list.SelectMany(names => names)],
            patch is "-" or "" ? null : patch.Replace('-', '_'), string.Join(' ', rest[1..]));
        return lines.TryAdd(line.Distribution, line) ? null : $"{AdminText.Quote(cells[0])} appears twice";
    }

    // A variant of the kernel follows a plus: x86_64+rt.
    private static bool IsArchitecture(string name) => s_architectures.Contains(name.Split('+')[0]);
}

/// <summary>One line of the table: the supported kernels of one distribution.</summary>
/// <param name="Distribution">The word in the kernel's release that names the distribution, such as el9.</param>
/// <param name="First">The first supported kernel.</param>
/// <param name="Architectures">The supported architectures.</param>
/// <param name="FirstPatch">The module name of the first supported patch for that kernel; null for all.</param>
/// <param name="Vendor">The vendor and release, as shown to administrators.</param>
public sealed record SupportedKernels(
    string Distribution, KernelRelease First, IReadOnlyList<string> Architectures, string? FirstPatch, string Vendor);
