using System.Globalization;
using System.Text;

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

/// <summary>What GRUB does when it starts an entry of its menu.</summary>
/// <param name="Release">The kernel. Null if the name of its file does not tell.</param>
/// <param name="Arguments">The arguments of the kernel.</param>
/// <param name="Obstacles">What makes GRUB wait for you.</param>
internal sealed record GrubEntry(
    string? Release, IReadOnlyList<string> Arguments, IReadOnlyList<BootObstacle> Obstacles);

/// <summary>GRUB's menu. What cannot be found in it is a <see cref="FormatException"/>.</summary>
internal sealed class GrubMenu
{
    /// <summary>The first entry starts the newest kernel, also when another one is installed.</summary>
    public const string First = "0";

    /// <summary>What grub.cfg says if the saved entry is the default.</summary>
    public const string SavedEntry = "${" + GrubVariables.Saved + "}";
    private const string NextEntry = "${" + GrubVariables.Next + "}";

    private readonly Entry _top = new("", "");

    // An entry, or the variable with the saved one.
    private string _default = SavedEntry;

    private bool _hasPassword;
    private bool _waitsForChoice;

    private GrubMenu()
    {
    }

    /// <summary>Parses what "grubby --info=ALL" prints: the entries, without submenus.</summary>
    /// <param name="info">That output.</param>
    /// <param name="setting">GRUB_DEFAULT in /etc/default/grub: "saved", an entry, or empty.</param>
    public static GrubMenu ParseGrubby(string info, string setting)
    {
        var menu = new GrubMenu
        {
            _default = setting switch
            {
                "saved" => SavedEntry,
                "" => First,
                _ => setting,
            },
        };
        // Each entry begins with its number, for example index=0. Then come lines like id="…".
        foreach (var entry in $"\n{info}".Split("\nindex=").Skip(1))
        {
            var values = GrubVariables.Parse(entry);
            string Value(string name, string other = "") => values.GetValueOrDefault(name, other).Trim('"');
            // grubby-deprecated does not print an id. GRUB also finds an entry by its title.
            menu._top.Entries.Add(new Entry(Value("id", other: Value("title")), Value("title"))
            {
                Kernel = Value("kernel"),
                Initramfs = Value("initrd").Split(' '),
                Arguments = ReadWords($"root={Value("root")} {Value("args")}"),
            });
        }

        return menu;
    }

    /// <summary>Parses a grub.cfg that grub-mkconfig wrote.</summary>
    public static GrubMenu ParseConfig(string config)
    {
        var menu = new GrubMenu();
        var open = new Stack<Entry>([menu._top]);
        List<string> before = [];
        foreach (var words in config.Split('\n').Select(ReadWords))
        {
            menu.NoteQuestion(words, before, open.Peek());
            before = words;
            switch (words)
            {
                case ["menuentry" or "submenu", var title, .., "{"]:
                    var entry = new Entry(ReadId(words) ?? title, title) { IsOpen = words.Contains("--unrestricted") };
                    open.Peek().Entries.Add(entry);
                    open.Push(entry);
                    break;
                case ["function", .., "{"]:
                    open.Push(new Entry("", ""));
                    break;
                case ["}"] when open.Count > 1:
                    open.Pop();
                    break;
                case ["linux" or "linux16" or "linuxefi", var kernel, .. var arguments]:
                    (open.Peek().Kernel, open.Peek().Arguments) = (kernel, arguments);
                    break;
                // It starts a kernel without any menu.
                case ["boot"] when open.Count == 1:
                    menu._top.Entries.Insert(0, menu._top with { Id = First, Entries = [] });
                    break;
                case ["initrd" or "initrd16" or "initrdefi", .. var files]:
                    open.Peek().Initramfs = files;
                    break;
                // It is set twice: if there is an entry for the next boot only, and otherwise.
                case ["set", var value] when value.StartsWith("default=", StringComparison.Ordinal)
                        && !value.EndsWith(NextEntry, StringComparison.Ordinal):
                    menu._default = value["default=".Length..];
                    break;
            }
        }

        return menu;
    }

    private void NoteQuestion(List<string> words, List<string> before, Entry within)
    {
        switch (words)
        {
            // Debian and Ubuntu may wait after a boot that has failed.
            case ["set", "timeout=-1"] when !before.Contains("${recordfail}"):
                _waitsForChoice = true;
                break;
            case ["set", var value] when value.StartsWith("superusers=", StringComparison.Ordinal):
                _hasPassword = true;
                break;
            case ["cryptomount", "-a"] or ["cryptomount", "-u", _]:
                within.IsEncrypted = true;
                break;
        }
    }

    /// <summary>What happens at the next boot.</summary>
    /// <param name="variables">GRUB's environment.</param>
    /// <param name="config">grub.cfg, which may be this menu itself.</param>
    public GrubEntry FindNext(Dictionary<string, string> variables, GrubMenu? config)
    {
        var path = variables.GetValueOrDefault(GrubVariables.Next) is { Length: > 0 } once
            ? once
            : FindDefault(variables.GetValueOrDefault(GrubVariables.Saved, ""));
        var entry = Follow(path) ?? throw NotInMenu(path);
        const string Again = "in /etc/default/grub, and run update-grub or grub2-mkconfig";
        var obstacles = new List<BootObstacle>();
        if (config?._waitsForChoice == true)
            obstacles.Add(new(Catalogue.RebootLoader, "GRUB waits for your choice", $"set GRUB_TIMEOUT=5 {Again}"));
        if (_hasPassword && !entry.IsOpen)
            obstacles.Add(new(Catalogue.RebootPassphrase, "GRUB has a password", "add --unrestricted to its entries"));
        if (entry.IsEncrypted || config?._top.IsEncrypted == true)
            obstacles.Add(new(Catalogue.RebootPassphrase, "GRUB unlocks a disk", "move /boot to a plain partition"));
        return new(TryReleaseIn(entry.Kernel), entry.Arguments, obstacles);
    }

    /// <summary>The release of a kernel's file, for example of /boot/vmlinuz-5.14.0-70.13.1.el9_0.x86_64.</summary>
    public static string ReleaseIn(string path) => TryReleaseIn(path)
        ?? throw new FormatException($"the boot loader starts \"{path}\", and this name does not contain a release");

    /// <summary>The kernel that starts by default.</summary>
    /// <param name="savedEntry">The saved entry in GRUB's environment. Empty if there is none.</param>
    public string DefaultRelease(string savedEntry) => ReleaseOf(FindDefault(savedEntry));

    private string FindDefault(string savedEntry)
    {
        if (_default != SavedEntry)
            return _default;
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

    private Entry? Follow(string path)
    {
        // A ">" inside of a name is written twice.
        var names = path.Replace(">>", "\0", StringComparison.Ordinal).Split('>');
        return names.Aggregate<string, Entry?>(_top, (menu, name) => menu?.Find(name.Replace('\0', '>')));
    }

    /// <summary>The ids that lead to the entry of a kernel, as <see cref="ReleaseOf"/> reads them.</summary>
    public string EntryFor(string release) => Find(_top, release)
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
        if (_default == SavedEntry)
            return [$"{GrubVariables.Saved}={EntryFor(release)}"];
        return ReleaseOf(_default) == release
            ? []
            : throw new FormatException(
                $"grub.cfg always starts the entry \"{_default}\". Set GRUB_DEFAULT=saved in /etc/default/grub, and "
                    + "run update-grub or grub2-mkconfig");
    }

    private static string? Find(Entry menu, string release)
    {
        // RHEL names an entry MACHINE-RELEASE. boom adds MACHINE-SNAPSHOT-RELEASE, with the same kernel.
        int Rank(Entry e) => e.Id.EndsWith($"-{release}", StringComparison.Ordinal) ? e.Id.Length : int.MaxValue;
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

    private static string? TryReleaseIn(string path)
    {
        const string Name = "vmlinuz-";
        const string Signed = ".efi.signed";
        var file = Path.GetFileName(path);
        if (!file.StartsWith(Name, StringComparison.Ordinal) || file.Length == Name.Length)
            return null;
        var release = file[Name.Length..];
        return release.EndsWith(Signed, StringComparison.Ordinal) ? release[..^Signed.Length] : release;
    }

    // The id comes after a variable that contains "--id".
    private static string? ReadId(List<string> words)
    {
        var option = words.FindIndex(word => word is "$menuentry_id_option" or "--id");
        var joined = words.Find(word => word.StartsWith("--id=", StringComparison.Ordinal));
        return option > 0 ? words[option + 1] : joined?["--id=".Length..];
    }

    // The words of a line without their quotes, which are those of a shell.
    private static List<string> ReadWords(string line)
    {
        var words = new List<string>();
        var word = new StringBuilder();
        char? quote = null;
        foreach (var c in $"{line} ")
        {
            var isEscaped = word.Length > 0 && word[^1] == '\\' && quote != '\'';
            if (isEscaped)
                word[^1] = c;
            else if (c == quote)
                quote = null;
            else if (quote is null && c is '\'' or '"')
                quote = c;
            else if (quote is null && c == '#' && word.Length == 0)
                break;
            else if (quote is not null || !char.IsWhiteSpace(c))
                word.Append(c);
            else if (word.Length > 0)
            {
                words.Add(word.ToString());
                word.Clear();
            }
        }

        return words;
    }

    private sealed record Entry(string Id, string Title)
    {
        public string Kernel { get; set; } = "";

        public IReadOnlyList<string> Initramfs { get; set; } = [];

        public IReadOnlyList<string> Arguments { get; set; } = [];

        /// <summary>It starts without GRUB's password.</summary>
        public bool IsOpen { get; init; }

        public bool IsEncrypted { get; set; }

        public List<Entry> Entries { get; init; } = [];

        /// <summary>Finds an entry of this submenu as GRUB does: by id, then by title, then by number.</summary>
        public Entry? Find(string name) =>
            Entries.Find(entry => entry.Id == name)
            ?? Entries.Find(entry => entry.Title == name)
            ?? (int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? Entries.ElementAtOrDefault(number)
                : null);
    }
}
