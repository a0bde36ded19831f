using System.Text;

namespace PcmkKpatch.Host;

/// <summary>
/// Since when this node has its kernel, patches, cluster software and packages. The file survives a reboot. It has
/// plain lines, because the agent reads it in every monitor.
/// </summary>
internal static class FirstSeenFile
{
    public static FirstSeen Read() => FirstSeen.FromLines(Files.ReadIfThere(Paths.FirstSeen, Files.ReadSmall) ?? "");

    /// <summary>Adds what is seen now, and writes the file if that is new.</summary>
    /// <returns>
    /// Null if the file cannot be read or written, for example on a full disk. Publish everything else anyway.
    /// </returns>
    public static FirstSeen? Update(Func<FirstSeen, FirstSeen> see) => Fact.Try(() =>
    {
        var before = Read();
        var after = see(before);
        if (after != before)
            Files.WriteDurably(Paths.FirstSeen, Encoding.UTF8.GetBytes(after.Lines));
        return after;
    }).OrNull();
}
