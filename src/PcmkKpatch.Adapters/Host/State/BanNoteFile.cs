using System.Globalization;

namespace PcmkKpatch.Host;

/// <summary>The agent's <see cref="BanNote"/>: an uptime in seconds, or an empty file. Nothing here throws.</summary>
internal static class BanNoteFile
{
    public static BanNote? Read()
    {
        if (!File.Exists(Paths.Bans))
            return null;
        var text = Fact.Try(() => Files.ReadSmall(Paths.Bans)).OrNull();
        return new(int.TryParse(text, CultureInfo.InvariantCulture, out var at) ? TimeSpan.FromSeconds(at) : null);
    }

    /// <summary>If this fails, a ban is still lifted when its writer is offline or has lost the token.</summary>
    public static void Write(BanNote? note)
    {
        if (note == Read())
            return;
        var seconds = (int?)note?.SeenAt?.TotalSeconds;
        _ = note is null
            ? Attempt.Run(() => Files.Delete(Paths.Bans))
            : Attempt.Run(() => Files.Write(Paths.Bans, seconds?.ToString(CultureInfo.InvariantCulture) ?? ""));
    }
}
