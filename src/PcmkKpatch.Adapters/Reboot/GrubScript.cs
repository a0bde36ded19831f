using System.Text;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Reboot;

/// <summary>
/// Makes GRUB's menu from grub.cfg. This is no interpreter: it knows the blocks that RHEL and Debian write. Any other
/// one that sets the default entry is a <see cref="FormatException"/>.
/// </summary>
/// <param name="environment">The variables in grubenv.</param>
/// <param name="readFile">Reads a file beside grub.cfg by its name. Null if there is none.</param>
/// <param name="readEntries">Reads the files in /boot/loader/entries: the name without .conf, and the text.</param>
internal sealed partial class GrubScript(
    IReadOnlyDictionary<string, string> environment, Func<string, string?> readFile,
    Func<IEnumerable<(string Id, string Text)>> readEntries)
{
    private const string Else = "else ";

    private readonly GrubMenu _menu = new();
    private readonly Dictionary<string, string> _variables = [];
    private readonly HashSet<string> _sourced = [];
    private readonly Stack<GrubEntry> _open = [];
    private Stack<string> _conditions = [];
    private bool _hasLoaded;

    private GrubEntry Within => _open.TryPeek(out var entry) ? entry : _menu.Top;

    public GrubMenu Parse(string config)
    {
        Read(config);
        if (!_hasLoaded)
            (_menu.Default, _menu.ReadsNext) = (_menu.IsSaved ? GrubMenu.First : _menu.Default, false);
        // GRUB only looks at the variables of an entry when it starts it.
        foreach (var entry in _menu.Top.ListAll())
            entry.Arguments = [.. entry.Arguments.SelectMany(word => word.Contains('$') ? Expand(word) : [word])];
        return _menu;
    }

    /// <summary>Each command as its words, without their quotes, which are those of a shell.</summary>
    public static IEnumerable<List<string>> ReadCommands(string text)
    {
        foreach (var line in text.Split('\n'))
        {
            List<string> command = [];
            foreach (var word in ReadWords(line).Append(";"))
            {
                if (word is not (";" or "then" or "do") || (word != ";" && command.Count > 0))
                    command.Add(word);
                if (command.Count == 0 || !(word is ";" or "{" || command is ["else"]))
                    continue;
                yield return command;
                command = [];
            }
        }
    }

    /// <summary>A semicolon outside of quotes is a word of its own.</summary>
    public static List<string> ReadWords(string line)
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
            else if (quote is not null || !(char.IsWhiteSpace(c) || c == ';'))
                word.Append(c);
            else
            {
                words.AddRange(word.ToString(), c == ';' ? ";" : "");
                word.Clear();
            }
        }

        return words.FindAll(one => one.Length > 0);
    }

    private void Read(string text)
    {
        var outer = _conditions;
        _conditions = [];
        foreach (var words in ReadCommands(text))
        {
            ReadBlock(words);
            ReadEntry(words);
            if (_open.Count == 0)
                ReadSetting(words);
        }

        _conditions = outer;
    }

    private void ReadBlock(List<string> words)
    {
        var former = words is ["elif" or "else" or "fi" or "done", ..] && _conditions.TryPop(out var last) ? last : "";
        if (words is ["if" or "elif" or "while" or "until" or "for", .. var condition])
            _conditions.Push(string.Join(' ', condition));
        else if (words is ["else"])
            _conditions.Push(Else + former);
    }

    private void ReadEntry(List<string> words)
    {
        switch (words)
        {
            case ["menuentry" or "submenu", var title, .., "{"]:
                var entry = new GrubEntry(ReadId(words) ?? title, title) { IsOpen = words.Contains("--unrestricted") };
                Within.Entries.Add(entry);
                _open.Push(entry);
                break;
            case ["function", .., "{"]:
                _open.Push(new("", ""));
                break;
            case ["}"]:
                _ = _open.TryPop(out _);
                break;
            case ["linux" or "linux16" or "linuxefi", var kernel, .. var arguments]:
                (Within.Kernel, Within.Arguments) = (kernel, arguments);
                break;
            case ["initrd" or "initrd16" or "initrdefi", .. var files]:
                Within.Initramfs = files;
                break;
            case ["cryptomount", "-a"] or ["cryptomount", "-u", _]:
                Within.IsEncrypted = true;
                break;
        }
    }

    private void ReadSetting(List<string> words)
    {
        switch (words)
        {
            // It starts a kernel without any menu.
            case ["boot"]:
                _menu.Top.Entries.Insert(0, _menu.Top with { Id = GrubMenu.First, Entries = [] });
                break;
            case ["blscfg" or "bls_import"] when !_menu.HasEntryFiles:
                _menu.HasEntryFiles = true;
                _menu.Top.Entries.AddRange(readEntries().OrderByDescending(file => file.Id, EntryFiles.Order)
                    .Select(file => ParseEntryFile(file.Id, file.Text)).Where(entry => entry.Kernel.Length > 0));
                break;
            case ["load_env", ..] when !_hasLoaded:
                _hasLoaded = true;
                foreach (var (name, value) in environment)
                    _variables[name] = value;
                break;
            case ["save_env", .. var names] when names.Contains(GrubVariables.Next):
                _menu.ClearsNext = true;
                break;
            // The conditions around it only ask whether the file exists.
            case ["source" or ".", var path] when Path.GetFileName(path) is var name && _sourced.Add(name):
                Read(readFile(name) ?? "");
                break;
            case ["set", _] or [_] when words[^1].Split('=', 2) is [var name, var value]:
                Set(name, Variable().Replace(value, "$${${name}}"));
                break;
        }
    }

    private void Set(string name, string value)
    {
        bool Depends(string variable) => _conditions.Any(one => one.Contains(variable, StringComparison.Ordinal));
        bool IsOff(string variable) => Depends(variable) && _variables.GetValueOrDefault(variable, "").Length == 0;
        switch (name)
        {
            // Only a system that greenboot watches has a counter.
            case "default" when !IsOff("boot_counter"):
                SetDefault(value, isOfNext: _conditions.Count == 1 && Depends(GrubVariables.Next));
                break;
            case "timeout" when value == "-1" && !_conditions.Any(IsAfterFailedBoot):
                _menu.WaitsForChoice = true;
                break;
            case "superusers" when !IsOff("GRUB2_PASSWORD"):
                _menu.HasPassword = true;
                break;
            // RHEL 8 sets kernelopts if grubenv lacks it.
            case var _ when _conditions.Count == 0 || IsOff(name):
                _variables[name] = Variable().Replace(value, Look);
                break;
        }
    }

    // Debian and Ubuntu may wait then. GRUB_TIMEOUT is in the other branch.
    private static bool IsAfterFailedBoot(string condition) =>
        condition.Contains("recordfail", StringComparison.Ordinal)
        && !condition.StartsWith(Else, StringComparison.Ordinal);

    private void SetDefault(string value, bool isOfNext)
    {
        if (_conditions.Count == 0)
            (_menu.Default, _menu.ReadsNext) = (value, false);
        else if (isOfNext && _conditions.Peek().StartsWith(Else, StringComparison.Ordinal))
            _menu.Default = value;
        else if (isOfNext && value == $"${{{GrubVariables.Next}}}")
            _menu.ReadsNext = true;
        else
            throw new FormatException("GRUB's configuration sets the default entry under an unknown condition");
    }

    // read_entry() and create_entry() in grub-core/commands/blscfg.c of Red Hat's GRUB. An empty line ends the entry.
    private GrubEntry ParseEntryFile(string id, string text)
    {
        var values = text.Split('\n').Select(line => line.Trim()).Where(line => !line.StartsWith('#'))
            .Select(line => line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries))
            .TakeWhile(words => words.Length == 2).ToLookup(words => words[0], words => words[1]);
        return new(id, values["title"].FirstOrDefault(id))
        {
            Kernel = values["linux"].FirstOrDefault(""),
            Initramfs = [.. values["initrd"].SelectMany(ReadWords)],
            Arguments = ReadWords(values["options"].FirstOrDefault("$default_kernelopts")),
            IsOpen = Expand(values["grub_users"].FirstOrDefault("")).Count == 0,
        };
    }

    private List<string> Expand(string text) => ReadWords(Variable().Replace(text, Look));

    private string Look(Match variable) => _variables.GetValueOrDefault(variable.Groups["name"].Value, "");

    // The id comes after a variable that contains "--id".
    private static string? ReadId(List<string> words)
    {
        var option = words.FindIndex(word => word is "$menuentry_id_option" or "--id");
        var joined = words.Find(word => word.StartsWith("--id=", StringComparison.Ordinal));
        return option > 0 ? words[option + 1] : joined?["--id=".Length..];
    }

    [GeneratedRegex(@"\$\{(?<name>\w+)\}|\$(?<name>\w+)")]
    private static partial Regex Variable();
}
