namespace PcmkKpatch.Core;

/// <summary>
/// The commands that we suggest. A command is what follows a colon, or begins a sentence, if its first word is a known
/// program. It must work when you paste it, whatever the names in it are.
/// </summary>
public static class ShellText
{
    private static readonly string[] s_programs =
    [
        "apt", "cat", "chmod", "chown", "cibadmin", "clevis", "corosync-qdevice-tool", "corosync-quorumtool", "crm",
        "crm_attribute", "crm_mon", "crm_node", "crm_resource", "crm_simulate", "df", "diff", "dlm_tool", "dnf", "du",
        "grub-mkconfig", "grub-set-default", "grub2-mkconfig", "grubby", "journalctl", "kernel-install", "kill",
        "kpatch", "kpatch-build", "lvchange", "lvmlockctl", "man", "pcmk-kpatch", "pcs", "rm", "rpm", "sed",
        "ssh", "stonith_admin", "sudo", "systemctl", "systemd-inhibit", "timedatectl", "umount", "vgchange",
    ];

    public static bool IsProgram(string word) => s_programs.Contains(word);

    /// <summary>The text as one word for a shell.</summary>
    public static string AsWord(this string text) =>
        text.Length > 0 && text.All(sign => char.IsAsciiLetterOrDigit(sign) || "-_./:=+,@%".Contains(sign))
            ? text
            : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>Each text as one word.</summary>
    public static string AsWords(this IEnumerable<string> texts) => string.Join(' ', texts.Select(AsWord));

    /// <summary>What follows this text is part of a command.</summary>
    public static bool EndsInCommand(string text)
    {
        var start = ((string[])[": ", ". ", ", "]).Max(
            mark => text.LastIndexOf(mark, StringComparison.Ordinal) is >= 0 and var at ? at + mark.Length : 0);
        return text[start..].Split(' ', 2) is [var first, _] && IsProgram(first);
    }
}
