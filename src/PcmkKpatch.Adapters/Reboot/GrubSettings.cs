namespace PcmkKpatch.Reboot;

/// <summary>What /etc/default/grub says. An empty value is one that is not set.</summary>
/// <param name="Default">GRUB_DEFAULT: "saved", or an entry.</param>
/// <param name="UsesEntryFiles">GRUB_ENABLE_BLSCFG: "true" if the menu is made from /boot/loader/entries.</param>
internal sealed record GrubSettings(string Default, string UsesEntryFiles)
{
    private const string File = "/etc/default/grub";

    /// <summary>The file is a script that grub-mkconfig runs.</summary>
    /// <exception cref="ToolFailedException">The file cannot be read, or a value is not clear.</exception>
    public static GrubSettings Read()
    {
        try
        {
            var script = new ShellFile(Files.ReadIfThere(File, Files.ReadText) ?? "");
            var settings = new GrubSettings(script.Find("GRUB_DEFAULT"), script.Find("GRUB_ENABLE_BLSCFG"));
            // To a shell, "saved" with a carriage return is another word.
            return settings.Default.EndsWith('\r')
                ? throw new FormatException($"it has the line endings of Windows. Run: sed -i 's/\\r$//' {File}")
                : settings;
        }
        catch (FormatException e)
        {
            throw new ToolFailedException(File, null, e.Message);
        }
    }
}
