using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mono.Unix.Native;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Host;

/// <summary>
/// The journal of the current run: one file with two slots of the same size, which are written in turn. Each slot has a
/// number and a checksum, and the intact slot with the higher number counts. So a torn write leaves the record before
/// it. A full disk can only make the first writes of a run fail, when nothing was changed yet. If a record needs more
/// room, the file is replaced by a larger one. In a large cluster this happens when the run notes what is active,
/// before it takes the token. The checksum only has to detect torn writes. A cryptographic one would load the
/// distribution's OpenSSL.
/// </summary>
/// <param name="folder">The journal's folder. It also has the records of runs that ended.</param>
internal sealed class JournalFile(string folder) : IJournal
{
    private const int SmallestSlot = 128 * 1024;
    private const int HeaderSize = 128;
    private const string Magic = "pcmk-kpatch journal";
    private readonly string _path = Path.Combine(folder, Path.GetFileName(Paths.Journal));
    private readonly string _lastPath = Path.Combine(folder, Path.GetFileName(Paths.Last));
    private readonly string _rehearsedPath = Path.Combine(folder, Path.GetFileName(Paths.Rehearsed));
    private bool _isOwn;
    private readonly HistoryFolder _history = new(Path.Combine(folder, Path.GetFileName(Paths.History)));

    public static JournalFile OfThisNode { get; } = new(Paths.State);

    public JournalEntry Read()
    {
        if (Files.ReadIfThere(_path, Files.ReadBytes) is not { } file)
            return new JournalEntry(null);
        if (Newest(file) is not { } newest)
            return new JournalEntry(null, $"{_path} is damaged");
        try
        {
            return new JournalEntry(Records.ReadRun(newest.Record));
        }
        catch (JsonException e)
        {
            return new JournalEntry(null, $"{_path} cannot be read: {e.Message}");
        }
    }

    /// <summary>The first release wrote the run that <see cref="Read"/> has returned.</summary>
    public bool IsOfFirstRelease() =>
        Newest(Files.ReadBytes(_path)) is { } newest && FirstReleaseRun.IsOne(JsonNode.Parse(newest.Record));

    public void Write(Run run)
    {
        KeepUnreadable();
        var old = Files.ReadIfThere(_path, Files.ReadBytes);
        var newest = old is null ? null : Newest(old);
        var number = (newest?.Number ?? 0) + 1;
        var room = SlotSizeOf(old) - HeaderSize;
        var record = Records.Compact(run);
        if (record.Length > room)
        {
            var larger = LargerFile(Slot(number, record));
            if (Attempt.Run(() => Files.WriteDurably(_path, larger)) is not { } failure)
                return;
            // The notes for administrators are added after the drain, when the run must go on. They never keep it from
            // being journalled.
            record = Records.Compact(run.WithoutNotes());
            if (record.Length > room)
            {
                var why = $"the record of this run needs {2 * record.Length / 1024} KiB";
                var remedy = $"free some space in {Path.GetDirectoryName(_path)}";
                throw new ToolFailedException(_path, null, $"{why}: {remedy} ({failure})");
            }
        }

        WriteInPlace(old, slot: newest is { Slot: 0 } ? 1 : 0, Slot(number, record));
    }

    public void Close(Run? run)
    {
        // This must succeed. Otherwise the rehearsal would be repeated.
        if (run is not null && RehearsalNotes.IsCompleted(run))
        {
            var runs = RehearsalNotes.Keep(ReadRehearsals(), run);
            var json = JsonSerializer.SerializeToUtf8Bytes(runs, Records.Default.IReadOnlyListRun);
            Files.WriteDurably(_rehearsedPath, json);
        }

        var isKept = true;
        if (run is { Rehearsal: null })
        {
            isKept = TryKeepLast(run);
            _history.Keep(run);
        }

        KeepUnreadable();
        Files.Delete(_path);
        // The disk was full, and deleting the journal has freed space, so try again. Without this record, the node
        // would not wait before its next run.
        if (!isKept)
            _ = TryKeepLast(run!);
    }

    public void Keep(Run ended)
    {
        _ = TryKeepLast(ended);
        _history.Keep(ended);
    }

    // The last runs decide about the next try and about rehearsals. If a record cannot be read, the current run
    // continues as if there was none, because it must end. But no new run begins, see FindUnreadable().

    public Run? ReadLast() => ReadRecord<Run?>(_lastPath, null, Records.ReadRun, out _);

    public IReadOnlyList<Run> ReadRehearsals() => ReadRecord(_rehearsedPath, [], Records.ReadRuns, out _);

    public string? FindUnreadable()
    {
        _ = ReadRecord<Run?>(_lastPath, null, Records.ReadRun, out var last);
        _ = ReadRecord(_rehearsedPath, [], Records.ReadRuns, out var rehearsed);
        return last ?? rehearsed ?? _history.FindUnreadable();
    }

    // A journal that is damaged, or that a newer version wrote, is kept for a support case. This process needs to look
    // only once: after that, the journal is its own.
    private void KeepUnreadable()
    {
        if (!_isOwn && Read().Damaged is not null)
            _ = Syscall.rename(_path, _path + ".damaged");
        _isOwn = true;
    }

    private bool TryKeepLast(Run run)
    {
        try
        {
            Files.WriteDurably(_lastPath, JsonSerializer.SerializeToUtf8Bytes(run, Records.Default.Run));
            return true;
        }
        catch (ToolFailedException) when (Directory.Exists(Path.GetDirectoryName(_lastPath)))
        {
            // The run has already released everything. A full disk must not keep it from ending.
            return false;
        }
    }

    private void WriteInPlace(byte[]? old, int slot, byte[] content)
    {
        var fd = Posix.Open(_path, OpenFlags.O_RDWR | OpenFlags.O_CREAT);
        try
        {
            if (old is null || !IsWhole(old))
            {
                // Take all the room that a run in most clusters will ever need now.
                Posix.WriteAt(fd, _path, 0, new byte[2 * SmallestSlot]);
                Posix.Sync(fd, _path);
                Posix.SyncFolder(_path);
            }

            Posix.WriteAt(fd, _path, (long)slot * SlotSizeOf(old), content);
            Posix.Sync(fd, _path);
        }
        catch (ToolFailedException) when (old is null)
        {
            _ = Syscall.unlink(_path);
            throw;
        }
        finally
        {
            _ = Syscall.close(fd);
        }
    }

    // A file with this content in its first slot, and a quarter to spare: resources are created and moved during the
    // run.
    private static byte[] LargerFile(byte[] content)
    {
        var sizes = ((content.Length * 5L / 4) + SmallestSlot - 1) / SmallestSlot;
        var file = new byte[2 * sizes * SmallestSlot];
        content.CopyTo(file, 0);
        return file;
    }

    // A file that was cut off is treated as one of the smallest size.
    private static int SlotSizeOf(byte[]? file) => file is not null && IsWhole(file) ? file.Length / 2 : SmallestSlot;

    private static bool IsWhole(byte[] file) => file.Length > 0 && file.Length % (2 * SmallestSlot) == 0;

    private static byte[] Slot(int number, byte[] record)
    {
        var slot = new byte[HeaderSize + record.Length];
        var header = $"{Magic} {number} {record.Length} {Checksum(record)}";
        Encoding.ASCII.GetBytes(header.PadRight(HeaderSize - 1) + "\n", slot);
        record.CopyTo(slot, HeaderSize);
        return slot;
    }

    private static SlotContent? Newest(byte[] file) =>
        new[] { ReadSlot(file, 0), ReadSlot(file, 1) }.OfType<SlotContent>().MaxBy(slot => slot.Number);

    // Returns null if the slot is empty or damaged.
    private static SlotContent? ReadSlot(byte[] file, int slot)
    {
        var size = SlotSizeOf(file);
        var start = slot * size;
        if (file.Length < start + HeaderSize)
            return null;
        var header = Encoding.ASCII.GetString(file, start, HeaderSize).Trim().Split(' ');
        if (header.Length != 5 || $"{header[0]} {header[1]}" != Magic)
            return null;
        if (!int.TryParse(header[2], out var number) || !int.TryParse(header[3], out var length))
            return null;
        if (number <= 0 || length < 0 || length > size - HeaderSize || file.Length < start + HeaderSize + length)
            return null;
        var record = file.AsSpan(start + HeaderSize, length).ToArray();
        return Checksum(record) == header[4] ? new SlotContent(number, slot, record) : null;
    }

    private static string Checksum(byte[] record) => Convert.ToHexStringLower(XxHash128.Hash(record));

    private static T ReadRecord<T>(string file, T none, Func<ReadOnlySpan<byte>, T> read, out string? error)
    {
        error = null;
        try
        {
            return Files.ReadIfThere(file, Files.ReadBytes) is { } bytes ? read(bytes) : none;
        }
        catch (JsonException e)
        {
            error = $"{file} cannot be read: {e.Message}";
            return none;
        }
    }

    private sealed record SlotContent(int Number, int Slot, byte[] Record);
}
