using System.Text;

namespace PcmkKpatch.Host;

/// <summary>The two files with the boots of this node, and the places in which the kernel leaves a panic.</summary>
internal sealed class BootNotes : IBootNotes
{
    private const string KdumpSettings = "/etc/kdump.conf";
    private static readonly string[] s_records = ["/var/crash", "/sys/fs/pstore", "/var/lib/systemd/pstore"];

    public BootNote? ReadOpen() => BootNote.Parse(Files.ReadIfThere(Paths.Boot, Files.ReadSmall));

    // In this order, because a note without the unit would count as a crash.
    public void Open(BootNote note)
    {
        SystemdRun.DeleteAtShutdown(Paths.Boot);
        Paths.Prepare();
        Files.WriteDurably(Paths.Boot, Encoding.UTF8.GetBytes(note.Text + "\n"));
    }

    public IReadOnlyList<BootNote> ReadCrashes()
    {
        var lines = Files.ReadIfThere(Paths.Crashes, Files.ReadSmall)?.Split('\n') ?? [];
        return [.. lines.Select(BootNote.Parse).OfType<BootNote>()];
    }

    public void WriteCrashes(IReadOnlyList<BootNote> crashes) => Files.WriteDurably(
        Paths.Crashes, Encoding.UTF8.GetBytes(string.Concat(crashes.Select(one => one.Text + "\n"))));

    // kdump writes vmcore and vmcore-dmesg.txt on RHEL, and dump.TIME and dmesg.TIME on Debian. pstore has dmesg-*.
    public bool HasPanicSince(DateTimeOffset time)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 3 };
        var ofKdump = (Files.ReadIfThere(KdumpSettings, Files.ReadText) ?? "").Split('\n')
            .Select(line => line.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is ["path", _, ..]).Select(words => words[1]);
        return s_records.Union(ofKdump).Where(Directory.Exists)
            .SelectMany(folder => new DirectoryInfo(folder).EnumerateFiles("*", options))
            .Any(file => file.Name.Split('-', '.')[0] is "vmcore" or "dmesg" or "dump" && file.LastWriteTimeUtc > time);
    }
}
