namespace PcmkKpatch.Core.Cluster;

/// <summary>The times in the header of a disk of sbd.</summary>
/// <param name="Watchdog">The watchdog's timeout.</param>
/// <param name="MessageWait">How long a node waits until a fence message counts as delivered (msgwait).</param>
public sealed record SbdHeader(TimeSpan Watchdog, TimeSpan MessageWait);

/// <summary>The settings of sbd, as main() in its src/sbd-inquisitor.c reads them.</summary>
/// <param name="variable">Returns a variable of sbd's configuration file, or null.</param>
public sealed class SbdSettings(Func<string, string?> variable)
{
    private static readonly TimeSpan s_defaultWatchdog = TimeSpan.FromSeconds(5);

    private readonly string[] _options =
        (variable("SBD_OPTS") ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Its shared disks. Those among the options replace the others.</summary>
    public IReadOnlyList<string> Disks => FindOption("-d") is { Count: > 0 } disks
        ? disks
        : (variable("SBD_DEVICE") ?? "")
            .Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>
    /// Only the cluster keeps the watchdog from resetting the node: there is no disk, or the option -z ranks the
    /// cluster above it.
    /// </summary>
    public bool NeedsCluster => Disks.Count == 0 || _options.Contains("-z");

    /// <summary>The watchdog's timeout in force. A disk overrides every setting.</summary>
    /// <exception cref="FormatException">The setting is no time.</exception>
    public TimeSpan FindWatchdog(Func<SbdHeader> readHeader)
    {
        if (Disks.Count > 0)
            return readHeader().Watchdog;
        var text = FindOption("-1") is [.., var option] ? option : variable("SBD_WATCHDOG_TIMEOUT");
        return string.IsNullOrEmpty(text) ? s_defaultWatchdog : Parse("SBD_WATCHDOG_TIMEOUT", text);
    }

    /// <summary>How long sbd waits at each start. systemd counts that as part of the start.</summary>
    /// <exception cref="FormatException">A setting is no time.</exception>
    public TimeSpan FindStartDelay(Func<SbdHeader> readHeader)
    {
        var text = variable("SBD_DELAY_START");
        if (string.IsNullOrEmpty(text) || CibBoolean.IsFalse(text))
            return TimeSpan.Zero;
        if (!CibBoolean.IsTrue(text))
            return Parse("SBD_DELAY_START", text);
        return Disks.Count > 0 ? readHeader().MessageWait : 2 * FindWatchdog(readHeader);
    }

    private static TimeSpan Parse(string name, string text) => TimeText.ParseDuration(text, TimeSpan.FromDays(30))
        ?? throw new FormatException($"{name}={text} is not a time");

    // The value follows the option, with or without a space.
    private List<string> FindOption(string option) =>
    [
        .. _options.Index().Where(word => word.Item.StartsWith(option, StringComparison.Ordinal))
            .Select(word => word.Item == option ? _options.ElementAtOrDefault(word.Index + 1) : word.Item[2..])
            .OfType<string>(),
    ];
}
