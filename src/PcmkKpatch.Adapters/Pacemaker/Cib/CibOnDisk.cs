using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The CIB as the cluster stores it on this node's disk, written at each change. Reading it starts no process and never
/// waits, so the agent can read it in every monitor. It may be outdated: ask the cluster before you act on it.
/// </summary>
internal static class CibOnDisk
{
    public const string Path = Folder + "/cib.xml";

    private const string Folder = "/var/lib/pacemaker/cib";
    private const int Chunk = 16 * 1024;
    private const int MostTries = 5;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly byte[] s_endOfNodes = "</nodes>"u8.ToArray();

    /// <summary>
    /// Reads the token, the requested rehearsal and the nodes in our standby. Anything missing or unreadable is left
    /// out.
    /// </summary>
    public static StoredCib Read()
    {
        try
        {
            var start = ReadStart();
            var old = FirstReleaseSet.FindIn(start);
            var text = ValueIn(start, CibAdmin.TokenId);
            var token = text is null ? null : FirstReleaseSet.ParseToken(text, old.HasToken);
            var request = ValueIn(start, CibAdmin.RehearsalId) is { } words ? RehearsalRequest.Parse(words) : null;
            return new StoredCib(token?.With(ValueIn(start, CibAdmin.FailureId)), request, InOurStandby(start))
            {
                HasOldProperties = old.HasAny,
                Update = ValueIn(start, CibUpdates.Id) is { } update ? UpdateRequest.Parse(update) : null,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ToolFailedException)
        {
            return new StoredCib(null, null, []);
        }
    }

    /// <summary>The whole CIB, with the empty status section that the file lacks. Null if there is no file.</summary>
    public static TextReader? OpenAll() => Files.ReadIfThere(Path, File.ReadAllText) is { } text
        ? new StringReader(text.Replace("</cib>", "<status/></cib>", StringComparison.Ordinal))
        : null;

    /// <summary>The value of the nvpair with that id. Null if it is missing or unreadable.</summary>
    public static string? ReadValue(string id) => Fact.Try(() => ValueIn(ReadStart(), id)).OrNull();

    /// <summary>The values of all nvpairs whose ids begin like that. Empty if the file is unreadable.</summary>
    public static IReadOnlyList<string> ReadValues(string prefix, string file = Path) => Fact.Try(() =>
    {
        var (values, tag) = (new List<string>(), Encoding.UTF8.GetBytes($"<nvpair id=\"{prefix}"));
        for (var rest = ReadStart(file); rest.IndexOf(tag) is >= 0 and var at; rest = rest[(at + 1)..])
            values.Add(ReadAttribute(rest[at..], "value") ?? "");
        return values;
    }).OrNull() ?? [];

    /// <summary>It changes if a quarantine or the log of updates does.</summary>
    public static ulong ReadMemoryDigest()
    {
        var values = ReadValues(CibAdmin.QuarantinePrefix).Append(ReadValue(CibAdmin.LogId));
        return XxHash64.HashToUInt64(MemoryMarshal.AsBytes(string.Concat(values).AsSpan()));
    }

    /// <summary>As <see cref="ReadValues"/>, for the backups.</summary>
    public static IEnumerable<string> ReadFormerValues(string prefix) =>
        ListBackups().SelectMany(file => ReadValues(prefix, file));

    /// <summary>The last 100 versions of the file: see cib_file_backup() in lib/cib/cib_file.c.</summary>
    public static string[] ListBackups() =>
        Fact.Try(() => Directory.GetFiles(Folder, "cib-*.raw")).OrNull() ?? [];

    /// <summary>
    /// True if Pacemaker has stopped writing the file. After one failed write, for example to a full disk, it does not
    /// write again before it is restarted: see cib_diskwrite_complete() in daemons/based/based_io.c.
    /// </summary>
    /// <exception cref="ToolFailedException">The cluster does not answer.</exception>
    public static bool IsOutdated()
    {
        var inForce = ReadVersion(CibAdmin.Query().Text.Span);
        for (var tries = 0; tries < MostTries; tries++)
        {
            if (ReadVersion(ReadStart()).CompareTo(inForce) >= 0)
                return false;
            // It may be writing the file right now.
            Thread.Sleep(s_pause);
        }

        return true;
    }

    // It increases with each change of the configuration, and only then is the file written.
    private static (int AdminEpoch, int Epoch) ReadVersion(ReadOnlySpan<byte> cib)
    {
        var tag = cib[Math.Max(0, cib.IndexOf("<cib "u8))..];
        return (ReadNumber(tag, "admin_epoch"), ReadNumber(tag, "epoch"));
    }

    private static int ReadNumber(ReadOnlySpan<byte> tag, string name) =>
        int.TryParse(ReadAttribute(tag, name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new ToolFailedException(CibAdmin.Name, null, $"the CIB has no {name}");

    // The cluster properties and the nodes come first. The rest of the file may have many megabytes.
    private static ReadOnlySpan<byte> ReadStart(string file = Path)
    {
        const FileShare Share = FileShare.ReadWrite | FileShare.Delete;
        using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.Read, Share);
        var bytes = new byte[Chunk];
        for (var length = 0; ;)
        {
            if (length == bytes.Length)
                Array.Resize(ref bytes, 2 * length);
            var read = RandomAccess.Read(handle, bytes.AsSpan(length), length);
            // The end tag may be split between two reads.
            var from = Math.Max(0, length - s_endOfNodes.Length);
            length += read;
            if (read == 0 || bytes.AsSpan(from, length - from).IndexOf(s_endOfNodes) >= 0)
                return bytes.AsSpan(0, length);
        }
    }

    // Goes from tag to tag without an XML reader. With one linked in, each monitor of the agent takes longer.
    private static List<string> InOurStandby(ReadOnlySpan<byte> start)
    {
        var nodes = new List<string>();
        var (from, to) = (start.IndexOf("<nodes>"u8), start.IndexOf(s_endOfNodes));
        // Nearly always, no node is in standby.
        if (from < 0 || to < from || start[from..to].IndexOf("\"standby\""u8) < 0)
            return nodes;
        var node = "";
        var rest = start[from..to];
        while (rest.IndexOf((byte)'<') is >= 0 and var tag)
        {
            rest = rest[tag..];
            if (rest.StartsWith("<node "u8))
                node = ReadAttribute(rest, "uname") ?? "";
            else if (ReadAttribute(rest, "name") == "standby" && ReadAttribute(rest, "value") == Standby.OurValue)
                nodes.Add(node);
            rest = rest[1..];
        }

        return nodes;
    }

    private static string? ValueIn(ReadOnlySpan<byte> text, string id)
    {
        var element = text.IndexOf(Encoding.UTF8.GetBytes($"<nvpair id=\"{id}\""));
        return element < 0 ? null : ReadAttribute(text[element..], "value");
    }

    // Reads an attribute of the tag at the beginning of the text. The values that are read here never have a character
    // that XML escapes.
    private static string? ReadAttribute(ReadOnlySpan<byte> text, string name)
    {
        var tag = text[..Math.Max(0, text.IndexOf((byte)'>'))];
        var start = Encoding.UTF8.GetBytes($" {name}=\"");
        var at = tag.IndexOf(start);
        if (at < 0)
            return null;
        var value = tag[(at + start.Length)..];
        var end = value.IndexOf((byte)'"');
        return end < 0 ? null : Encoding.UTF8.GetString(value[..end]);
    }
}
