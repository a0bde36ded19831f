using System.Globalization;
using System.Text;
using Mono.Unix.Native;

namespace PcmkKpatch.Livepatch;

/// <summary>Reads the health of this node from the kernel, systemd and corosync.</summary>
internal sealed class HealthReader : IHealth
{
    private const string WarningCount = "/sys/kernel/warn_count";
    private const string OopsCount = "/sys/kernel/oops_count";
    private static readonly TimeSpan s_toolDeadline = TimeSpan.FromSeconds(10);

    public HealthBaseline ReadBaseline()
    {
        // This fails until corosync runs. Right after a boot, units that fail at each boot may not have failed yet.
        var pauses = BackgroundQuery.Start(() => ReadCorosyncPauses(mayBeStopped: false));
        return new HealthBaseline
        {
            Taint = ReadTaint(),
            Warnings = ReadCount(WarningCount),
            Oopses = ReadCount(OopsCount),
            KernelLogSequence = KernelLogFile.ReadAfter(-1).LastSequence,
            BlockedTasks = TaskStates.FindBlocked("/"),
            FailedUnits = ReadFailedUnits(),
            LastCorosyncPause = pauses.Await() is [var newest, ..] ? newest.At : 0,
        };
    }

    public HealthView ReadSince(HealthBaseline mark)
    {
        var unknown = new List<string>();
        T Try<T>(Func<T> read, T otherwise)
        {
            try
            {
                return read();
            }
            catch (ToolFailedException e)
            {
                unknown.Add(e.Message);
                return otherwise;
            }
        }

        // You may have stopped the cluster since. If corosync had crashed, its unit would have failed.
        var pauses = BackgroundQuery.Start(() => ReadCorosyncPauses(mayBeStopped: true));
        // Do not compare which time is later, because the clock may have been set back.
        List<TimeSpan> NewPauses() =>
            [.. pauses.Await().TakeWhile(pause => pause.At != mark.LastCorosyncPause).Select(pause => pause.Length)];

        var noLog = new KernelLogRead(mark.KernelLogSequence, [], Overrun: false);
        var log = Try(() => KernelLogFile.ReadAfter(mark.KernelLogSequence), noLog);
        return new HealthView
        {
            Taint = Try(ReadTaint, mark.Taint),
            Warnings = Try(() => ReadCount(WarningCount), mark.Warnings),
            Oopses = Try(() => ReadCount(OopsCount), mark.Oopses),
            KernelLog = log.Lines,
            KernelLogSequence = Math.Max(log.LastSequence, mark.KernelLogSequence),
            KernelLogWasOverwritten = log.Overrun,
            FailedUnits = Try(ReadFailedUnits, mark.FailedUnits),
            CorosyncPauses = Try(NewPauses, []),
            Unknown = unknown,
        };
    }

    public string? RunCheck(string command, Func<bool>? mustEnd = null) =>
        AdminProgram.Check(command, mustEnd: mustEnd);

    private static ulong ReadTaint() => SysFile.Number("/proc/sys/kernel/tainted");

    // The counters came with Linux 6.2.
    private static long? ReadCount(string file) => File.Exists(file) ? (long)SysFile.Number(file) : null;

    private static IReadOnlyList<string> ReadFailedUnits()
    {
        string[] arguments = ["list-units", "--state=failed", "--plain", "--no-legend", "--no-pager"];
        var lines = Tool.Run("systemctl", arguments, s_toolDeadline)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return [.. lines.Select(line => line.Split(' ')[0])];
    }

    // stats.schedmiss.N.timestamp and .delay (milliseconds), N from 0 to 9: corosync's own list of the times when it
    // could not run for more than 80 % of its token timeout (cmap_keys(7); since corosync 3.0.4). 0 is the newest.
    private static List<(ulong At, TimeSpan Length)> ReadCorosyncPauses(bool mayBeStopped)
    {
        const string Name = "corosync-cmapctl";
        string[] arguments = ["-m", "stats", "stats.schedmiss"];
        var answer = Tool.TryRun(Name, arguments, s_toolDeadline);
        if (answer.ExitCode != 0 && !HasNoPauses(answer, mayBeStopped))
            throw Tool.Failed(Name, arguments, answer);
        // "stats.schedmiss.0.delay (flt) = 1234.5"
        var values = answer.Output.Split('\n')
            .Select(line => line.Split([" (", ") = "], StringSplitOptions.None))
            .Where(words => words.Length == 3)
            .ToDictionary(words => words[0], words => words[2], StringComparer.Ordinal);
        var pauses = new List<(ulong At, TimeSpan Length)>();
        var timestamps = values.Where(v => v.Key.EndsWith(".timestamp", StringComparison.Ordinal))
            .OrderBy(v => v.Key, StringComparer.Ordinal);
        foreach (var (key, value) in timestamps)
        {
            var delay = values.GetValueOrDefault(key.Replace(".timestamp", ".delay", StringComparison.Ordinal));
            if (!ulong.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var at)
                || !double.TryParse(delay, NumberStyles.Float, CultureInfo.InvariantCulture, out var milliseconds))
                throw Tool.Unexpected(Name, $"{key} = {value}, with the delay {delay}");
            pauses.Add((at, TimeSpan.FromMilliseconds(milliseconds)));
        }

        return pauses;
    }

    private static bool HasNoPauses(ToolAnswer answer, bool mayBeStopped)
    {
        // Nobody listens on corosync's socket.
        const string Stopped = "Failed to initialize the cmap API. Error CS_ERR_LIBRARY";
        // corosync 2 has neither this list nor the option that reads it (SLES 15).
        const string TooOld = "invalid option -- 'm'";
        var error = answer.LastLine;
        return answer.ExitCode == 1
            && (error.IsEmpty || error.Contains(TooOld) || (mayBeStopped && error.Contains(Stopped)));
    }
}

/// <summary>What the kernel logged.</summary>
/// <param name="LastSequence">The sequence number of the last record; -1 if there is none.</param>
/// <param name="Lines">The kernel's own lines after the requested record, the oldest first.</param>
/// <param name="Overrun">Records after the requested one were overwritten before they could be read.</param>
internal sealed record KernelLogRead(long LastSequence, IReadOnlyList<string> Lines, bool Overrun);

/// <summary>
/// Reads /dev/kmsg from its oldest record on. A record is "priority,sequence,microseconds,flags;text", and lines that
/// begin with a space may follow. EPIPE means that the next record was overwritten (the kernel's
/// Documentation/ABI/testing/dev-kmsg).
/// </summary>
internal static class KernelLogFile
{
    // Longer than any record of the kernel. With a shorter buffer, reading fails with EINVAL.
    private const int LongestRecord = 16 * 1024;

    // After this many lines, only faults are kept, and at most the same number of them.
    private const int MostLines = 4096;

    /// <summary>Reads what was logged after the record with that number; with -1, everything.</summary>
    public static KernelLogRead ReadAfter(long sequence, string path = "/dev/kmsg")
    {
        var fd = Syscall.open(path, OpenFlags.O_RDONLY | OpenFlags.O_NONBLOCK | OpenFlags.O_CLOEXEC);
        if (fd < 0)
            throw Posix.Failed(path);
        try
        {
            return ReadAll(fd, path, new RecordParser(sequence));
        }
        finally
        {
            _ = Syscall.close(fd);
        }
    }

    private static KernelLogRead ReadAll(int fd, string path, RecordParser records)
    {
        var buffer = new byte[LongestRecord];
        while (true)
        {
            var length = Read(fd, buffer);
            if (length > 0)
            {
                records.Add(buffer.AsSpan(0, (int)length));
                continue;
            }

            // Only a plain file has an end. The tests use one instead of the device.
            var errno = length == 0 ? Errno.EAGAIN : Stdlib.GetLastError();
            if (errno == Errno.EAGAIN)
                return records.End();
            if (errno is not (Errno.EPIPE or Errno.EINTR))
                throw Posix.Failed(path, errno);
        }
    }

    private static unsafe long Read(int fd, byte[] buffer)
    {
        fixed (byte* start = buffer)
            return Syscall.read(fd, start, (ulong)buffer.Length);
    }

    // One read of the device returns one record. One read of a plain file returns a part of it, so lines are collected.
    private sealed class RecordParser(long after)
    {
        private readonly List<byte> _rest = [];
        private readonly List<string> _lines = [];
        private long _last = -1;
        private bool _overrun;

        public void Add(ReadOnlySpan<byte> bytes)
        {
            while (bytes.IndexOf((byte)'\n') is >= 0 and var end)
            {
                _rest.AddRange(bytes[..end]);
                AddLine(Encoding.UTF8.GetString([.. _rest]));
                _rest.Clear();
                bytes = bytes[(end + 1)..];
            }

            _rest.AddRange(bytes);
        }

        public KernelLogRead End() => new(_last, _lines, _overrun);

        private void AddLine(string line)
        {
            var textAt = line.IndexOf(';', StringComparison.Ordinal);
            if (textAt < 0 || line[0] == ' ')
                return;
            var head = line[..textAt].Split(',');
            if (head.Length < 3
                || !int.TryParse(head[0], NumberStyles.None, CultureInfo.InvariantCulture, out var priority)
                || !long.TryParse(head[1], NumberStyles.None, CultureInfo.InvariantCulture, out var sequence))
                return;
            // The numbers have no gaps. If one is missing after the requested one, that record was overwritten.
            _overrun |= sequence > Math.Max(_last, after) + 1;
            _last = sequence;
            // Below 8 is the facility "kern". Everything else was written by programs.
            if (sequence <= after || priority >= 8)
                return;
            var text = line[(textAt + 1)..];
            var hasRoom = _lines.Count < MostLines || (_lines.Count < 2 * MostLines && KernelLog.IsFault(text));
            if (hasRoom)
                _lines.Add(text);
        }
    }
}
