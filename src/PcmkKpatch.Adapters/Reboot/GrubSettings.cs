namespace PcmkKpatch.Reboot;

/// <summary>What /etc/default/grub says. An empty value is one that is not set.</summary>
/// <param name="Default">GRUB_DEFAULT: "saved", or an entry.</param>
/// <param name="UsesEntryFiles">GRUB_ENABLE_BLSCFG: "true" if the menu is made from /boot/loader/entries.</param>
internal sealed record GrubSettings(string Default, string UsesEntryFiles)
{
    private const string File = "/etc/default/grub";

    // What the file prints itself is no answer.
    private const string Ask =
        $"""sh -n {File} || exit; . {File} >&2; printf '%s\0%s\0' "$GRUB_DEFAULT" "$GRUB_ENABLE_BLSCFG" """;

    /// <summary>The file is a script. So sh runs it, as it does for grub-mkconfig and grubby.</summary>
    /// <exception cref="ToolFailedException">The file cannot be read, or a value is not clear.</exception>
    public static GrubSettings Read()
    {
        if (!Path.Exists(File))
            return new("", "");
        if (RootOnly.Problem(File) is { } problem)
            throw new ToolFailedException(File, null, $"not run: {problem}");
        // Its errors may quote the kernel's command line, so they stay here (law 17).
        if (Tool.TryRun("sh", ["-c", Ask]).Output.Split('\0') is not [var entry, var usesFiles, ""])
            throw new ToolFailedException(File, null, $"sh cannot run it to its end. To see why: sh {File}");
        // To a shell, "saved" with a carriage return is another word.
        const string Convert = $"sed -i 's/\\r$//' {File}";
        return entry.EndsWith('\r')
            ? throw new ToolFailedException(File, null, $"it has the line endings of Windows. Run: {Convert}")
            : new(entry, usesFiles);
    }
}
