using System.Globalization;

namespace PcmkKpatch.Pacemaker;

/// <summary>sbd on this node: its configuration file, its disks and its unit.</summary>
internal static class Sbd
{
    /// <summary>corosync starts it, but only if it is enabled.</summary>
    public const string Unit = "sbd.service";

    private const string Name = "sbd";
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    // RHEL and SLES have the first, Debian the second.
    private static readonly string[] s_files = ["/etc/sysconfig/sbd", "/etc/default/sbd"];

    public static SbdSettings ReadSettings()
    {
        var file = s_files.FirstOrDefault(File.Exists) ?? throw new ToolFailedException(s_files[0], null, "is missing");
        return new SbdSettings(name => Files.ReadVariable(file, name));
    }

    /// <summary>The watchdog's timeout in force.</summary>
    public static TimeSpan ReadWatchdog()
    {
        var settings = ReadSettings();
        return settings.FindWatchdog(() => ReadHeader(settings.Disks));
    }

    /// <summary>Null if sbd does not start at boot, or starts without a delay.</summary>
    /// <param name="starts">Says whether the boot starts a unit.</param>
    public static SbdDelay? ReadDelay(Func<string, bool> starts)
    {
        if (!s_files.Any(File.Exists) || !starts(Unit))
            return null;
        var settings = ReadSettings();
        var delay = settings.FindStartDelay(() => ReadHeader(settings.Disks));
        return delay == TimeSpan.Zero ? null : new SbdDelay(delay, SystemdUnits.ReadStartTimeout(Unit));
    }

    /// <summary>sbd only starts with one of two disks, or two of three: quorum_read() in its source.</summary>
    /// <param name="starts">Says whether the boot starts a unit.</param>
    public static IEnumerable<BootObstacle> CheckDisks(Func<string, bool> starts)
    {
        var disks = s_files.Any(File.Exists) && starts(Unit) ? ReadSettings().Disks : [];
        var missing = disks.Where(disk => !File.Exists(disk)).ToList();
        if (missing.Count > 0 && (missing.Count > 1 || disks.Count == 1))
        {
            yield return new(
                Catalogue.RebootClusterBlocked, $"sbd needs {string.Join(", ", missing)}, which does not exist",
                $"correct SBD_DEVICE in {s_files.First(File.Exists)}");
        }
    }

    /// <summary>sbd runs, and resets a node as soon as it does not trust the cluster.</summary>
    public static bool NeedsCluster(Cib cib)
    {
        // The DC writes this property if sbd runs there.
        if (!CibBoolean.IsTrue(cib.Properties["have-watchdog"]) && !SystemdUnits.MayRun(Unit))
            return false;
        // Without the file, only a fence device shows that there is a disk.
        return s_files.Any(File.Exists)
            ? ReadSettings().NeedsCluster
            : !cib.Primitives.Any(device => device.Agent is "stonith::fence_sbd" or "stonith::external/sbd");
    }

    // sbd uses the first disk that it can read: open_any_device() in its src/sbd-md.c.
    private static SbdHeader ReadHeader(IReadOnlyList<string> disks)
    {
        string[] arguments = [.. disks.SelectMany(disk => (string[])["-d", disk]), "dump"];
        // It fails if one of the disks cannot be read, but still shows the others.
        var answer = Tool.TryRun(Name, arguments, s_deadline);
        return (FindTimeout(answer.Output, "watchdog"), FindTimeout(answer.Output, "msgwait")) is ({ } dog, { } wait)
            ? new SbdHeader(dog, wait)
            : throw Tool.Failed(Name, arguments, answer);
    }

    // "Timeout (watchdog) : 5"
    private static TimeSpan? FindTimeout(string dump, string name)
    {
        var words = dump.Split('\n').Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .FirstOrDefault(words => words[0] == $"Timeout ({name})");
        return int.TryParse(words?[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : null;
    }
}
