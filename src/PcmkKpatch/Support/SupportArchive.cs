using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Mono.Unix.Native;

namespace PcmkKpatch.Support;

/// <summary>
/// A tar.gz of texts that only root can read, or the same texts on standard output. The MANIFEST says which parts are
/// missing, and why.
/// </summary>
internal sealed class SupportArchive : IDisposable
{
    /// <summary>The path that means standard output.</summary>
    public const string ToOutput = "-";

    private const int LongestPart = 16 * 1024 * 1024;
    private const long LongestArchive = 96L * 1024 * 1024;
    private readonly string _path;
    private readonly string _folder;
    private readonly DateTimeOffset _begun;
    private readonly HarmlessText _words;
    private readonly TarWriter? _tar;
    private readonly StringBuilder _manifest = new();
    private readonly PosixSignalRegistration? _onInterrupt;
    private long _length;
    private bool _isComplete;

    /// <summary>Creates the file. It must not exist.</summary>
    public SupportArchive(string path, DateTimeOffset begun, HarmlessText words)
    {
        (_path, _begun, _words) = (path, begun, words);
        _folder = Path.GetFileName(path).Split('.')[0];
        if (path == ToOutput)
            return;
        const OpenFlags Create = OpenFlags.O_WRONLY | OpenFlags.O_CREAT | OpenFlags.O_EXCL;
        var file = new SafeFileHandle(Posix.Open(path, Create), ownsHandle: true);
        // Ctrl-C still ends the process.
        _onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => File.Delete(path));
        var compressed = new GZipStream(new FileStream(file, FileAccess.Write), CompressionLevel.Optimal);
        _tar = new TarWriter(compressed, TarEntryFormat.Pax);
    }

    /// <summary>Adds a part that has only what is harmless, or notes why it is missing.</summary>
    public void Add(string name, Func<string> read)
    {
        try
        {
            var text = read();
            var isCut = text.Length > LongestPart;
            // The end is kept, because the newest lines are there.
            var bytes = Encoding.UTF8.GetBytes(isCut ? text[^LongestPart..] : text);
            if (_length + bytes.Length > LongestArchive)
                throw new ToolFailedException(name, null, "left out, because the archive is large enough");
            Write(name, bytes);
            _length += bytes.Length;
            Note(name, isCut ? "cut: only the end is here" : "complete");
        }
        catch (Exception e) when (Failures.IsOfToolOrFile(e))
        {
            Note(name, $"missing: {_words.Pass(e.Message).ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>Adds the MANIFEST, with this summary at its beginning.</summary>
    public void End(string summary)
    {
        Write("MANIFEST", Encoding.UTF8.GetBytes($"{summary}\n{_manifest}"));
        _isComplete = true;
    }

    /// <summary>Closes the file, and deletes it if it is not complete.</summary>
    public void Dispose()
    {
        try
        {
            _onInterrupt?.Dispose();
            _tar?.Dispose();
        }
        finally
        {
            if (!_isComplete && _tar is not null)
                File.Delete(_path);
        }
    }

    private void Note(string name, string what) => _manifest.Append($"{name}: {what}\n");

    private void Write(string name, byte[] bytes)
    {
        if (_tar is null)
        {
            Console.Out.Write($"==> {name} <==\n{Encoding.UTF8.GetString(bytes)}\n");
            return;
        }

        var entry = new PaxTarEntry(TarEntryType.RegularFile, $"{_folder}/{name}")
        {
            DataStream = new MemoryStream(bytes),
            Mode = Files.ForRoot,
            ModificationTime = _begun,
        };
        _tar.WriteEntry(entry);
    }
}
