namespace PcmkKpatch.Core.Cluster;

/// <summary>The times in the header of a disk of sbd.</summary>
/// <param name="Watchdog">The watchdog's timeout.</param>
/// <param name="MessageWait">How long a node waits until a fence message counts as delivered (msgwait).</param>
public sealed record SbdHeader(TimeSpan Watchdog, TimeSpan MessageWait);

/// <summary>The settings of sbd, as main() in its src/sbd-inquisitor.c reads them.</summary>
/// <param name="variable">Returns a variable of sbd's configuration file, or null.</param>
public sealed class SbdSettings(Func<string, string?> variable)
{
    // The letters of the options that have a value.
    private const string WithValue = "CFISdnprstw12345";
    private static readonly TimeSpan s_defaultWatchdog = TimeSpan.FromSeconds(5);

    private readonly ILookup<char, string> _options = ReadOptions(variable("SBD_OPTS") ?? "")
        .ToLookup(option => option.Letter, option => option.Value);

    /// <summary>Its shared disks. Those among the options replace the others.</summary>
    public IReadOnlyList<string> Disks => _options.Contains('d')
        ? [.. _options['d']]
        : (variable("SBD_DEVICE") ?? "")
            .Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>
    /// Only the cluster keeps the watchdog from resetting the node: there is no disk, or the option -z ranks the
    /// cluster above it.
    /// </summary>
    public bool NeedsCluster => Disks.Count == 0 || _options.Contains('z');

    /// <summary>The watchdog's timeout in force. A disk overrides every setting.</summary>
    /// <exception cref="FormatException">The setting is no time.</exception>
    public TimeSpan FindWatchdog(Func<SbdHeader> readHeader)
    {
        if (Disks.Count > 0)
            return readHeader().Watchdog;
        var text = _options['1'].LastOrDefault() ?? variable("SBD_WATCHDOG_TIMEOUT")?.Trim();
        return string.IsNullOrEmpty(text) ? s_defaultWatchdog : Parse("SBD_WATCHDOG_TIMEOUT", text);
    }

    /// <summary>How long sbd waits at each start. systemd counts that as part of the start.</summary>
    /// <exception cref="FormatException">A setting is no time.</exception>
    public TimeSpan FindStartDelay(Func<SbdHeader> readHeader)
    {
        var text = variable("SBD_DELAY_START")?.Trim();
        if (string.IsNullOrEmpty(text) || CibBoolean.IsFalse(text))
            return TimeSpan.Zero;
        if (!CibBoolean.IsTrue(text))
            return Parse("SBD_DELAY_START", text);
        return Disks.Count > 0 ? readHeader().MessageWait : 2 * FindWatchdog(readHeader);
    }

    private static TimeSpan Parse(string name, string text) =>
        TimeText.ParseDuration(text, TimeSpan.FromDays(30)) is { } time
            ? TimeSpan.FromSeconds((long)time.TotalSeconds)
            : throw new FormatException($"{name}={text} is not a time");

    // As getopt(3): letters may share one hyphen, and a value follows its letter with or without a space.
    private static IEnumerable<(char Letter, string Value)> ReadOptions(string text)
    {
        var words = new Queue<string>(text.Split([' ', '\t', '\n', '"', '\''], StringSplitOptions.RemoveEmptyEntries));
        while (words.TryDequeue(out var word))
        {
            for (var at = 1; word[0] == '-' && at < word.Length; at++)
            {
                if (!WithValue.Contains(word[at], StringComparison.Ordinal))
                {
                    yield return (word[at], "");
                    continue;
                }

                var value = word[(at + 1)..];
                if (value.Length > 0 || words.TryDequeue(out value))
                    yield return (word[at], value);
                break;
            }
        }
    }
}
