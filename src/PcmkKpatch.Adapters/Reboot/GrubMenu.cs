using System.Globalization;

namespace PcmkKpatch.Reboot;

/// <summary>GRUB's environment, as "grub-editenv list" prints it.</summary>
internal static class GrubVariables
{
    /// <summary>The entry that starts if the configuration says "saved".</summary>
    public const string Saved = "saved_entry";

    /// <summary>The entry that starts at the next boot only.</summary>
    public const string Next = "next_entry";

    /// <summary>Our own: the saved entry before a kernel was tried once. Empty if none is.</summary>
    public const string Before = "pcmk_kpatch_saved_entry";

    public static Dictionary<string, string> Parse(string list)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in list.Split('\n'))
        {
            if (line.Split('=', 2) is [var name, var value])
                variables[name] = value;
        }

        return variables;
    }
}

/// <summary>An entry of GRUB's menu, or a submenu.</summary>
internal sealed record GrubEntry(string Id, string Title)
{
    /// <summary>The path of its kernel, as GRUB sees it.</summary>
    public string Kernel { get; set; } = "";

    public IReadOnlyList<string> Initramfs { get; set; } = [];

    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>It starts without GRUB's password.</summary>
    public bool IsOpen { get; init; }

    public bool IsEncrypted { get; set; }

    public List<GrubEntry> Entries { get; init; } = [];

    /// <summary>Finds an entry of this submenu as GRUB does: by id, then by title, then by number.</summary>
    public GrubEntry? Find(string name) =>
        Entries.Find(entry => entry.Id == name)
        ?? Entries.Find(entry => entry.Title == name)
        ?? (int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? Entries.ElementAtOrDefault(number)
            : null);

    public IEnumerable<GrubEntry> ListAll() => Entries.SelectMany(entry => entry.ListAll().Prepend(entry));
}

/// <summary>GRUB's menu. What cannot be found in it is a <see cref="FormatException"/>.</summary>
internal sealed class GrubMenu
{
    /// <summary>The first entry starts the newest kernel, also when another one is installed.</summary>
    public const string First = "0";

    /// <summary>It has the entries, and what grub.cfg does outside of them.</summary>
    public GrubEntry Top { get; } = new("", "");

    /// <summary>An entry, or the variable with the saved one.</summary>
    public string Default { get; set; } = First;

    public bool IsSaved => Default == $"${{{GrubVariables.Saved}}}";

    /// <summary>The entry for the next boot comes before the default.</summary>
    public bool ReadsNext { get; set; }

    /// <summary>It only counts once.</summary>
    public bool ClearsNext { get; set; }

    /// <summary>It has the entries in /boot/loader/entries.</summary>
    public bool HasEntryFiles { get; set; }

    public bool HasPassword { get; set; }

    public bool WaitsForChoice { get; set; }

    /// <summary>The entry of the next boot.</summary>
    /// <param name="variables">GRUB's environment.</param>
    public GrubEntry FindNext(IReadOnlyDictionary<string, string> variables)
    {
        var path = ReadsNext && variables.GetValueOrDefault(GrubVariables.Next) is { Length: > 0 } once
            ? once
            : FindDefault(variables.GetValueOrDefault(GrubVariables.Saved, ""));
        return Follow(path) ?? throw NotInMenu(path);
    }

    /// <summary>What makes GRUB wait for you before it starts that entry.</summary>
    public IEnumerable<BootObstacle> CheckQuestions(GrubEntry entry)
    {
        const string Again = "in /etc/default/grub, and run update-grub or grub2-mkconfig";
        if (WaitsForChoice)
            yield return new(Catalogue.RebootLoader, "GRUB waits for your choice", $"set GRUB_TIMEOUT=5 {Again}");
        if (HasPassword && !entry.IsOpen)
            yield return new(Catalogue.RebootPassphrase, "GRUB has a password", "add --unrestricted to its entries");
        if (entry.IsEncrypted || Top.IsEncrypted)
            yield return new(Catalogue.RebootPassphrase, "GRUB unlocks a disk", "move /boot to a plain partition");
    }

    /// <summary>The release of a kernel's file, for example of /boot/vmlinuz-5.14.0-70.13.1.el9_0.x86_64.</summary>
    public static string ReleaseIn(string path) => TryReleaseIn(path)
        ?? throw new FormatException($"the boot loader starts \"{path}\", and this name does not contain a release");

    /// <summary>The kernel that starts by default.</summary>
    /// <param name="savedEntry">The saved entry in GRUB's environment. Empty if there is none.</param>
    public string DefaultRelease(string savedEntry) => ReleaseOf(FindDefault(savedEntry));

    private string FindDefault(string savedEntry)
    {
        if (!IsSaved)
            return Default;
        // If the saved entry was removed, GRUB starts the first one of the same submenu: run_menu() in its
        // grub-core/normal/menu.c.
        var submenu = savedEntry[..(savedEntry.LastIndexOf('>') + 1)];
        string[] entries = [savedEntry, $"{submenu}{First}"];
        return Array.Find(entries, Has) ?? First;
    }

    /// <summary>The kernel that an entry starts.</summary>
    /// <param name="path">
    /// The entry's id, title or number. Before it are the submenus that contain it, each with a ">" after it.
    /// </param>
    public string ReleaseOf(string path) => Follow(path) is { } entry
        ? ReleaseIn(entry.Kernel)
        : throw NotInMenu(path);

    private static FormatException NotInMenu(string path) =>
        new($"GRUB would start the entry \"{path}\", which is not in its menu");

    /// <summary>Whether the menu has this entry.</summary>
    public bool Has(string path) => Follow(path) is not null;

    /// <summary>Whether an entry starts this kernel.</summary>
    public bool Starts(string path, string release) =>
        Follow(path) is { } entry && TryReleaseIn(entry.Kernel) == release;

    private GrubEntry? Follow(string path)
    {
        // A ">" inside of a name is written twice.
        var names = path.Replace(">>", "\0", StringComparison.Ordinal).Split('>');
        return names.Aggregate<string, GrubEntry?>(Top, (menu, name) => menu?.Find(name.Replace('\0', '>')));
    }

    /// <summary>The ids that lead to the entry of a kernel, as <see cref="ReleaseOf"/> reads them.</summary>
    public string EntryFor(string release) => Find(Top, release)
        ?? throw new FormatException($"no entry in GRUB's menu starts the kernel {release}");

    /// <summary>The files in /boot that GRUB loads as the initramfs of a kernel.</summary>
    /// <param name="release">The kernel.</param>
    /// <param name="exists">Says whether there is a file with that path.</param>
    public IReadOnlyList<string> InitramfsOf(string release, Func<string, bool> exists) =>
        FilesOf(release, exists)[1..];

    /// <summary>The same, after the file of the kernel itself.</summary>
    public List<string> FilesOf(string release, Func<string, bool> exists)
    {
        static string WithoutDevice(string path) => path[(path.LastIndexOf(')') + 1)..];
        var entry = Follow(EntryFor(release));
        // GRUB has another name for /boot if it is a file system or a subvolume. The kernel's path shows which.
        var kernel = WithoutDevice(entry?.Kernel ?? "");
        List<int> folders = [.. kernel.Index().Where(letter => letter.Item == '/').Select(slash => slash.Index)];
        var boot = kernel[..folders.FirstOrDefault(end => exists($"/boot{kernel[end..]}"), folders.LastOrDefault())];
        string Locate(string file) => file.StartsWith($"{boot}/", StringComparison.Ordinal)
            ? $"/boot{file[boot.Length..]}"
            : $"/boot/{Path.GetFileName(file)}";
        // tuned adds the variable $tuned_initrd.
        var files = (entry?.Initramfs ?? []).Select(WithoutDevice).Where(file => file.StartsWith('/'));
        List<string> paths = [Locate(kernel), .. files.Select(Locate)];
        return paths.Count > 1 ? paths : throw new FormatException("GRUB's menu has no initramfs for it");
    }

    /// <summary>The change of GRUB's environment that makes this kernel the default.</summary>
    /// <returns>Empty if grub.cfg itself makes it the default.</returns>
    public string[] ChangesForDefault(string release)
    {
        if (IsSaved)
            return [$"{GrubVariables.Saved}={EntryFor(release)}"];
        return ReleaseOf(Default) == release
            ? []
            : throw new FormatException(
                $"grub.cfg always starts the entry \"{Default}\". Set GRUB_DEFAULT=saved in /etc/default/grub, and "
                    + "run update-grub or grub2-mkconfig");
    }

    private static string? Find(GrubEntry menu, string release)
    {
        // RHEL names an entry MACHINE-RELEASE. boom adds MACHINE-SNAPSHOT-RELEASE, with the same kernel.
        int Rank(GrubEntry e) => e.Id.EndsWith($"-{release}", StringComparison.Ordinal) ? e.Id.Length : int.MaxValue;
        foreach (var entry in menu.Entries.OrderBy(Rank))
        {
            // Debian's first entry starts the newest kernel, which changes when another one is installed. The recovery
            // mode of a kernel comes after its usual entry.
            var isNewest = entry.Id.StartsWith("gnulinux-simple", StringComparison.Ordinal);
            var id = entry.Id.Replace(">", ">>", StringComparison.Ordinal);
            if (!isNewest && TryReleaseIn(entry.Kernel) == release)
                return id;
            if (Find(entry, release) is { } inside)
                return $"{id}>{inside}";
        }

        return null;
    }

    /// <summary>Null if the name of the file does not tell.</summary>
    public static string? TryReleaseIn(string path)
    {
        const string Name = "vmlinuz-";
        const string Signed = ".efi.signed";
        var file = Path.GetFileName(path);
        if (!file.StartsWith(Name, StringComparison.Ordinal) || file.Length == Name.Length)
            return null;
        var release = file[Name.Length..];
        return release.EndsWith(Signed, StringComparison.Ordinal) ? release[..^Signed.Length] : release;
    }
}
