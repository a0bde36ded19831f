namespace PcmkKpatch.Livepatch;

/// <summary>What /etc/default/grub says. An empty value is one that is not set.</summary>
/// <param name="Default">GRUB_DEFAULT: "saved", or an entry.</param>
/// <param name="UsesEntryFiles">GRUB_ENABLE_BLSCFG: "true" if the menu is made from /boot/loader/entries.</param>
internal sealed record GrubSettings(string Default, string UsesEntryFiles)
{
    private const string File = "/etc/default/grub";
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <summary>The file is a script that grub-mkconfig runs. So only a shell can say what it sets.</summary>
    /// <exception cref="ToolFailedException">The shell fails, or others than root can change the file.</exception>
    public static GrubSettings Read()
    {
        if (!Path.Exists(File))
            return new("", "");
        if (RootOnly.Problem(File) is { } problem)
            throw new ToolFailedException(File, null, $"not read, because {problem}");
        const string Script = $". {File} >/dev/null; printf '%s\\0' \"$GRUB_DEFAULT\" \"$GRUB_ENABLE_BLSCFG\"";
        var answer = Tool.TryRun("sh", ["-c", Script], s_deadline);
        return answer.Output.Split('\0') is [var entry, var usesEntryFiles, ""]
            ? new(entry, usesEntryFiles)
            : throw new ToolFailedException(File, null, $"a shell cannot read it to its end: {answer.LastLine}");
    }
}
