using System.Globalization;

namespace PcmkKpatch.Packaging;

/// <summary>
/// The CVEs that installed kernels and live patches fix. rpm needs seconds for the changelog of a kernel.
/// </summary>
internal static class Changelogs
{
    // The package, the time of its newest entry, and the texts of all entries.
    private const string Format = "%{nevra} %{changelogtime}\n[%{changelogtext}\n]";

    // Debian's changelog of an urgent update can name no CVE. So the answer could wrongly be that the reboot can wait.
    private static string AskRpm(string release, params string[] query) => PackageList.IsFromRpm(release)
        ? Tool.Run("rpm", ["-q", .. query])
        : throw new FormatException("Debian's changelogs do not name all CVEs that a kernel fixes");

    /// <exception cref="ToolFailedException">rpm failed, or no package owns that kernel.</exception>
    public static PackageCves ReadKernel(string release)
    {
        var output = AskRpm(release, "-f", $"/lib/modules/{release}/vmlinuz", "--queryformat", Format);
        var head = output.Split('\n', 2)[0].Split(' ');
        if (head is not [var package, var time]
            || !long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
            throw new ToolFailedException("rpm", 0, $"the package of the kernel {release} has no changelog");
        var newest = DateOnly.FromDateTime(DateTimeOffset.FromUnixTimeSeconds(seconds).UtcDateTime);
        return new PackageCves(package, newest, CveText.FindAll(output));
    }

    /// <summary>The CVEs of the patches in force.</summary>
    public static IReadOnlyList<string> ReadPatches(KernelView running) =>
    [
        .. running.Patches.Where(patch => patch.InForce)
            .SelectMany(patch => ReadPatch(running.Release, patch.Name)).Distinct(),
    ];

    /// <summary>The package may have been updated since the load. Its changelog still has the older version.</summary>
    public static IReadOnlyList<string> ReadPatch(string release, string patch)
    {
        var folder = $"{PatchFolders.OfPackages}/{release}";
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.ko") : [];
        var file = files.FirstOrDefault(
            file => PatchOrder.Compare(Path.GetFileNameWithoutExtension(file), patch) is not null);
        if (file is null)
            throw new ToolFailedException(patch, null, $"no package in {folder} has a version of it");
        return FixedCves.UpTo(AskRpm(release, "--changelog", "-f", file), patch)
            ?? throw new ToolFailedException(patch, null, $"the changelog for {file} does not have this version");
    }
}
