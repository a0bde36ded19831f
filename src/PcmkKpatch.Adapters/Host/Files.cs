using System.Text;
using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>
/// Reads and writes files. A file is replaced as a whole: readers see the old text or the new one, never a part.
/// Writing and deleting throw <see cref="ToolFailedException"/>. Reading throws what .NET throws, because callers treat
/// a missing file differently.
/// </summary>
internal static class Files
{
    /// <summary>Only root can read and write the file.</summary>
    public const UnixFileMode ForRoot = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Everybody can read the file, for example an installed kernel module.</summary>
    public const UnixFileMode ForAll = ForRoot | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>The limit for a text file. It has room for half a million lines with a CVE each.</summary>
    public const int LargestText = 16 * MiB;

    /// <summary>The limit for any other file, such as a live patch with its debugging information.</summary>
    public const int LargestFile = 256 * MiB;

    private const int MiB = 1024 * 1024;
    private const int Page = 4096;

    /// <summary>
    /// Replaces a file for root. It is on the disk when this returns: after a crash, the old text or the new one is
    /// there. Only one process at a time may write such a file.
    /// </summary>
    public static void WriteDurably(string path, ReadOnlySpan<byte> content)
    {
        Replace(path, path + ".new", content, ForRoot, durable: true);
        Posix.SyncFolder(path);
    }

    /// <summary>Replaces a file for root. Several processes may do so at once. A crash may lose the file.</summary>
    public static void Write(string path, string text) =>
        Replace(path, TemporaryOf(path), Encoding.UTF8.GetBytes(text), ForRoot, durable: false);

    /// <summary>Replaces a file that everybody can read, in a folder that may belong to another user.</summary>
    public static void WriteForAll(string path, string text)
    {
        var full = Path.GetFullPath(path);
        if (!Directory.Exists(Path.GetDirectoryName(full)))
            throw new ToolFailedException(full, null, "its folder does not exist: create it or name another file");
        if (Directory.Exists(full))
            throw new ToolFailedException(full, null, "is a folder: name a file in it");
        Replace(full, TemporaryOf(full), Encoding.UTF8.GetBytes(text), ForAll, durable: false);
    }

    /// <summary>
    /// Replaces a file for root with a line "name value" for each pair. <see cref="ReadPairs"/> reads it.
    /// </summary>
    public static void WritePairs(string path, Dictionary<string, string> pairs) =>
        Write(path, string.Concat(pairs.Select(pair => $"{pair.Key} {pair.Value}\n")));

    /// <summary>Creates a file for root. Fails if anything with that name exists, also a link.</summary>
    public static void WriteNew(string path, string text) =>
        Create(path, [Encoding.UTF8.GetBytes(text)], ForRoot, durable: true);

    /// <summary>Appends to a file for root, and creates it if necessary.</summary>
    public static void Append(string path, string text)
    {
        var fd = Posix.Open(path, OpenFlags.O_WRONLY | OpenFlags.O_CREAT | OpenFlags.O_APPEND);
        try
        {
            // Linux ignores the offset because of O_APPEND, see pwrite(2).
            Posix.WriteAt(fd, path, 0, Encoding.UTF8.GetBytes(text));
        }
        finally
        {
            _ = Syscall.close(fd);
        }
    }

    /// <summary>
    /// Copies a regular file durably. An old copy is replaced, and no part of a copy is left after a failure.
    /// </summary>
    public static void Copy(string from, string to, UnixFileMode mode)
    {
        try
        {
            using var source = OpenLimited(from);
            _ = Syscall.unlink(to);
            Create(to, ReadParts(source), mode, durable: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(from, null, e.Message);
        }
    }

    /// <summary>Both have the same bytes.</summary>
    /// <exception cref="IOException">One cannot be read.</exception>
    public static bool AreEqual(string one, string other)
    {
        using FileStream first = OpenLimited(one), second = OpenLimited(other);
        return first.Length == second.Length
            && ReadParts(first).Zip(ReadParts(second)).All(pair => pair.First.Span.SequenceEqual(pair.Second.Span));
    }

    /// <summary>Renames a file within its folder, durably.</summary>
    public static void Rename(string from, string to)
    {
        if (Syscall.rename(from, to) != 0)
            throw Posix.Failed(to);
        Posix.SyncFolder(to);
    }

    /// <summary>Deletes a file durably. A missing file is no error.</summary>
    public static void Delete(string path)
    {
        if (Syscall.unlink(path) == 0)
            Posix.SyncFolder(path);
        else if (Stdlib.GetLastError() is var errno and not Errno.ENOENT)
            throw Posix.Failed(path, errno);
    }

    /// <summary>
    /// Reads a small file of our own or of the kernel with one system call: every monitor reads several of them, and
    /// the stream and reader of <see cref="File.ReadAllText(string)"/> would cost more than the rest.
    /// </summary>
    public static string ReadSmall(string path) => Encoding.UTF8.GetString(ReadSmallBytes(path));

    /// <summary>The same, as bytes.</summary>
    public static byte[] ReadSmallBytes(string path)
    {
        using var handle = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        Span<byte> page = stackalloc byte[Page];
        var length = RandomAccess.Read(handle, page, fileOffset: 0);
        return length < Page ? page[..length].ToArray() : ReadBytes(path, LargestText);
    }

    /// <summary>
    /// Reads what <see cref="WritePairs"/> wrote. Empty if the file is missing or cannot be read. A name that appears
    /// twice does not count.
    /// </summary>
    public static Dictionary<string, string> ReadPairs(string path)
    {
        // Every monitor reads such files, and an exception for a missing one would cost more than this question.
        if (!File.Exists(path))
            return [];
        return Fact.Try(() => ReadSmall(path).Split('\n')
            .Select(line => line.Split(' ', 2)).Where(words => words.Length == 2)
            .GroupBy(words => words[0], words => words[1], StringComparer.Ordinal)
            .Where(values => values.Count() == 1)
            .ToDictionary(values => values.Key, values => values.Single(), StringComparer.Ordinal)).OrNull() ?? [];
    }

    /// <summary>
    /// Opens a file that another program wrote. Reading a named pipe may never end, and opening a device may have
    /// effects, so both are refused before they are opened.
    /// </summary>
    /// <exception cref="IOException">It is missing, cannot be read, or is not a regular file.</exception>
    public static FileStream Open(string path)
    {
        // If the file is missing, opening it reports that. Most files need no stat(), because only regular files and
        // links have a length.
        var isRegular = new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 };
        if (!isRegular && Syscall.stat(path, out var stat) == 0 && KindOf(stat) is { } kind)
            throw new IOException($"it is {kind}, not a regular file");
        const FileShare WithAll = FileShare.ReadWrite | FileShare.Delete;
        return new FileStream(path, FileMode.Open, FileAccess.Read, WithAll, bufferSize: 0);
    }

    /// <summary>Reads a file that another program wrote, see <see cref="Open"/>.</summary>
    /// <exception cref="IOException">Also if it is larger than <see cref="LargestFile"/>.</exception>
    public static byte[] ReadBytes(string path) => ReadBytes(path, LargestFile);

    /// <summary>The same for text. It is UTF-8, unless a byte order mark says otherwise.</summary>
    /// <exception cref="IOException">Also if it is larger than <see cref="LargestText"/>.</exception>
    public static string ReadText(string path)
    {
        using var reader = new StreamReader(new MemoryStream(ReadBytes(path, LargestText)));
        return reader.ReadToEnd();
    }

    /// <summary>Reads a variable from an <see cref="EnvironmentFile"/>. Null if it or the file is missing.</summary>
    /// <exception cref="ToolFailedException">The file cannot be read, or the value is not clear.</exception>
    public static string? ReadVariable(string path, string name)
    {
        try
        {
            // systemd knows no byte order mark.
            var bytes = ReadIfThere(path, file => ReadBytes(file, LargestText));
            return bytes is null ? null : EnvironmentFile.Find(Encoding.UTF8.GetString(bytes), name);
        }
        catch (FormatException e)
        {
            throw new ToolFailedException(path, null, e.Message);
        }
    }

    /// <summary>Reads a file with that method, or returns null if there is no such file.</summary>
    /// <exception cref="ToolFailedException">The file cannot be read.</exception>
    public static T? ReadIfThere<T>(string path, Func<string, T> read)
        where T : class
    {
        try
        {
            return read(path);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(path, null, e.Message);
        }
    }

    /// <summary>Reads a table that an administrator wrote.</summary>
    /// <returns>The table, or why it cannot be used; null if there is no such file.</returns>
    public static Fact<T>? ReadTable<T>(string path, TableParser<T> parse)
        where T : class
    {
        try
        {
            var table = parse(ReadText(path), out var error);
            return table is null ? Fact.Unknown<T>($"{path}: {error}") : Fact.Known(table);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Fact.Unknown<T>($"{path} cannot be read: {e.Message}");
        }
    }

    // A file may grow while it is read, and those of the kernel do not know their length.
    private static byte[] ReadBytes(string path, int largest)
    {
        using var file = Open(path);
        var expected = file.CanSeek ? file.Length : 0;
        using var bytes = new MemoryStream(expected <= largest ? (int)expected : 0);
        var buffer = new byte[4 * Page];
        while (Math.Max(expected, bytes.Length) <= largest)
        {
            var length = file.Read(buffer);
            if (length == 0)
                return bytes.Length == bytes.Capacity ? bytes.GetBuffer() : bytes.ToArray();
            bytes.Write(buffer, 0, length);
        }

        throw TooLarge(largest);
    }

    private static string TemporaryOf(string path) => $"{path}.{Environment.ProcessId}";

    private static void Replace(
        string path, string temporary, ReadOnlySpan<byte> content, UnixFileMode mode, bool durable)
    {
        // Left by a crash, or put there by the folder's owner. Never write through it.
        _ = Syscall.unlink(temporary);
        Create(temporary, [content.ToArray()], mode, durable);
        if (Syscall.rename(temporary, path) == 0)
            return;
        var errno = Stdlib.GetLastError();
        _ = Syscall.unlink(temporary);
        throw Posix.Failed(path, errno);
    }

    private static FileStream OpenLimited(string path)
    {
        var file = Open(path);
        if (file.Length <= LargestFile)
            return file;
        file.Dispose();
        throw TooLarge(LargestFile);
    }

    private static IOException TooLarge(int largest) => new($"it is larger than the limit of {largest / MiB} MiB");

    // A live patch may not fit into the memory that this process is allowed.
    private static IEnumerable<ReadOnlyMemory<byte>> ReadParts(Stream file)
    {
        var buffer = new byte[16 * Page];
        while (file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is > 0 and var length)
            yield return buffer.AsMemory(0, length);
    }

    private static void Create(string path, IEnumerable<ReadOnlyMemory<byte>> parts, UnixFileMode mode, bool durable)
    {
        var fd = Posix.Open(path, OpenFlags.O_WRONLY | OpenFlags.O_CREAT | OpenFlags.O_EXCL, mode);
        try
        {
            var offset = 0L;
            foreach (var part in parts)
            {
                Posix.WriteAt(fd, path, offset, part.Span);
                offset += part.Length;
            }

            // The umask of this process may have taken rights away.
            _ = Syscall.fchmod(fd, (FilePermissions)mode);
            if (durable)
                Posix.Sync(fd, path);
        }
        catch (Exception e) when (e is ToolFailedException or IOException)
        {
            // An incomplete file is useless, and wastes space on a full disk.
            _ = Syscall.unlink(path);
            throw;
        }
        finally
        {
            _ = Syscall.close(fd);
        }
    }

    private static string? KindOf(in Stat stat) => (stat.st_mode & FilePermissions.S_IFMT) switch
    {
        FilePermissions.S_IFREG => null,
        FilePermissions.S_IFIFO => "a named pipe",
        FilePermissions.S_IFDIR => "a folder",
        FilePermissions.S_IFSOCK => "a socket",
        _ => "a device",
    };
}

/// <summary>Parses a table. Returns null and an error if the text is invalid.</summary>
internal delegate T? TableParser<T>(string text, out string? error)
    where T : class;
