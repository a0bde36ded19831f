namespace PcmkKpatch.Reboot;

/// <summary>
/// Does another kernel have the modules that are loaded now? RHEL has some in kernel-modules-extra, which dnf does not
/// install with a kernel of a given version, and other vendors' modules have packages of their own.
/// </summary>
/// <param name="root">The folder that has proc and lib.</param>
internal sealed class KernelModules(string root = "/")
{
    /// <summary>Null if none is missing, or if the next kernel is unknown: another check reports that.</summary>
    public MissingModules? FindMissingAtNextBoot() =>
        BootLoader.IsInstalled && new BootLoader().ReadNextKernel().OrNull() is { } next ? FindMissing(next) : null;

    /// <summary>Null if none is missing, or if that kernel is running.</summary>
    public MissingModules? FindMissing(string release)
    {
        var running = Files.ReadText($"{root}proc/sys/kernel/osrelease").Trim();
        if (release == running)
            return null;
        var loaded = ReadLoaded();
        if (loaded.Count == 0)
            return null;
        var folder = $"{root}lib/modules/{release}";
        var available = Parse(Files.ReadText($"{folder}/modules.dep") + Files.ReadText($"{folder}/modules.builtin"));
        var missing = loaded.Except(available.Select(module => module.Name)).Order(StringComparer.Ordinal).ToList();
        // Another minor release always renames or merges some of its own. And a program may bring its module itself.
        var needed = Parse(Files.ReadIfThere($"{root}lib/modules/{running}/modules.dep", Files.ReadText) ?? "")
            .Where(module => !module.IsInTree || IsSameRhelMinor(release, running)).Select(module => module.Name);
        return missing.Count == 0 ? null : new(release, missing, IsNeeded: missing.Intersect(needed).Any());
    }

    private static bool IsSameRhelMinor(string one, string other) =>
        KernelRelease.Parse(one)?.Minor is not null && KernelRelease.IsSameMinor(one, other);

    // Lines like "kernel/net/sctp/sctp.ko.xz: kernel/lib/libcrc32c.ko.xz". depmod includes weak-updates and extra.
    private static IEnumerable<(string Name, bool IsInTree)> Parse(string list) => list.Split('\n').Select(line => (
        Path.GetFileName(line.Split(':')[0]).Split(".ko")[0].Replace('-', '_'),
        line.StartsWith("kernel/", StringComparison.Ordinal)));

    // Lines like "drbd 700416 3 - Live 0xffffffffc0a00000 (OE)". A live patch has a K there, also after it was
    // replaced. The file does not exist if the kernel cannot load modules.
    public IReadOnlyList<string> ReadLoaded() =>
    [
        .. (Files.ReadIfThere($"{root}proc/modules", Files.ReadText) ?? "")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' '))
            .Where(words => !(words[^1].StartsWith('(') && words[^1].Contains('K', StringComparison.Ordinal)))
            .Select(words => words[0]),
    ];
}
