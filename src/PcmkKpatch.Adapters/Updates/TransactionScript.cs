using System.Globalization;

namespace PcmkKpatch.Updates;

/// <summary>
/// The shell script that installs the downloaded packages, or calls your hook. From its first change on, it needs
/// nothing of pcmk-kpatch, which may be updated. It prints straight to the disk, so a power cut loses nothing.
/// </summary>
internal static class TransactionScript
{
    private const int MostErrors = 3;
    private const int MostLines = 100;
    private const int LongestLine = 4096;

    /// <summary>The scriptlets of a live patch would have it loaded at the next boot, without a probation.</summary>
    public static IEnumerable<string> ToInstall(PreparedUpdate prepared)
    {
        var isPatch = prepared.ListArriving()
            .ToLookup(package => InstalledPackage.IsLivePatch(package.Name), DownloadFolder.PathOf);
        // What an update has brought may be in the way of the former versions. The test has shown that nothing else is.
        string[] erasing = prepared.IsUndo ? ["--allowerasing"] : [];
        string[] install = ["dnf", .. Dnf.FromFiles, "--setopt=exit_on_lock=False", .. erasing];
        return
        [
            .. ForAll(install, isPatch[false]),
            .. ForAll([.. install, Dnf.WithoutScriptlets], isPatch[true]),
            .. prepared.IsUndo ? ToRemove(prepared) : [],
            .. ToMark(prepared),
        ];
    }

    /// <summary>
    /// After an interruption, dnf says "Nothing to do" if both versions of a package are installed, and "dnf remove
    /// --duplicates" also removes what needs the old ones. rpm installs each file again, runs its scriptlets, and
    /// removes the old version. The dependencies were tested for all files together.
    /// </summary>
    public static IEnumerable<string> ToRepair(PreparedUpdate prepared)
    {
        string[] older = prepared.IsUndo ? ["--oldpackage"] : [];
        string[] again = ["--replacepkgs", "--replacefiles", "--nodeps", .. older];
        var installed = Rpm.ReadInstalled().ToLookup(package => (package.Name, package.Architecture));
        // A kernel replaces none of its other versions.
        bool IsBeside(PackageChange change) => change.From is null && !InstalledPackage.IsLivePatch(change.Name)
            && installed[(change.Name, change.Architecture)].Any(other => other.Version != change.To);
        var files = prepared.Changes.Where(change => change.New is not null).ToLookup(
            change => (IsPatch: InstalledPackage.IsLivePatch(change.Name), IsBeside: IsBeside(change)),
            change => DownloadFolder.PathOf(change.New!));
        return
        [
            .. ForAll(["rpm", "--upgrade", .. again], files[(IsPatch: false, IsBeside: false)]),
            .. ToRemove(prepared),
            .. ForAll(["rpm", "--install", .. again], files[(IsPatch: false, IsBeside: true)]),
            .. ForAll(["rpm", "--upgrade", "--noscripts", .. again], files[(IsPatch: true, IsBeside: false)]),
            .. ToMark(prepared),
        ];
    }

    /// <summary>Downloads the files again that are gone or damaged.</summary>
    public static string ToFetch(PreparedUpdate prepared) =>
        Command([Path.Combine(AppContext.BaseDirectory, "pcmk-kpatch"), "prepare-update", prepared.Id]);

    public static IEnumerable<string> ToCall(HookCall call) =>
    [
        Command(["export", .. call.Variables.Select(pair => $"{pair.Key}={pair.Value}")]),
        Command([call.Program, call.Argument]),
    ];

    /// <summary>The log exists before the first change, and the exit code only after all are on the disk.</summary>
    public static string Text(UpdateFolder folder, string attempt, IEnumerable<string> commands)
    {
        var (log, exitCode) = (folder.LogOf(attempt).AsWord(), folder.ExitCodeOf(attempt).AsWord());
        return $"""
            # Written by pcmk-kpatch for pcmk-kpatch-update.service. It only runs once.
            export LC_ALL=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin
            set -o noclobber
            exec >{log} 2>&1 </dev/null
            sync --file-system {log} || exit
            {string.Join(" &&\n", commands.DefaultIfEmpty("true"))}
            code=$?
            sync --file-system / /boot /etc /usr /var /var/lib/rpm
            echo $code >{exitCode}
            sync --file-system {exitCode}

            """;
    }

    /// <summary>Reads what became of a script that does not run any more.</summary>
    public static Transaction ReadResult(UpdateFolder folder, string attempt, HookCall? hook = null)
    {
        var log = folder.LogOf(attempt);
        if (!File.Exists(log))
            return new(TransactionState.NotStarted);
        var text = Files.ReadIfThere(folder.ExitCodeOf(attempt), Files.ReadSmall);
        if (!int.TryParse(text, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var code)
            || Tool.DescribeSignal(code) is not null)
            return new(TransactionState.Interrupted);
        if (!Fact.Try(() => FindErrors(log, code)).IsKnown(out var errors, out var unknown))
            throw new ToolFailedException(log, null, unknown);
        if (errors.Count == 0 && code == 0)
            return new(TransactionState.Ended);
        var scriptlets = errors.FindAll(IsOfScriptlet);
        var why = scriptlets.Count == 0 || (hook is not null && code != 0)
            ? $"exit code {code}"
            : DescribeScriptlets(scriptlets);
        var lines = PlainText.Clean(string.Join("; ", errors.Take(MostErrors)), 400);
        var printed = errors.Count == 0 ? PrintedText.None : new($"{lines} (see {log})");
        return new(TransactionState.Ended, printed.KeepAfter(why, hook is null ? "update" : AdminProgram.NameOf(hook)));
    }

    // If a scriptlet fails after its package was installed, dnf and rpm exit with 0.
    private static List<string> FindErrors(string log, int exitCode)
    {
        bool IsError(string line) => IsOfScriptlet(line)
            || (exitCode != 0 && line.StartsWith("error", StringComparison.OrdinalIgnoreCase));
        List<string> errors = [.. ReadLines(log).Where(IsError).Take(MostLines)];
        return errors.Count > 0 || exitCode == 0
            ? errors
            : [.. ReadLines(log).Where(line => line.Length > 0).TakeLast(1)];
    }

    private static bool IsOfScriptlet(string line) => line.Contains("scriptlet failed", StringComparison.Ordinal)
        || (line.StartsWith("Error in ", StringComparison.Ordinal)
            && line.Contains(" scriptlet in rpm package ", StringComparison.Ordinal));

    // A scriptlet can print such a line itself. So the names come from rpm's database, and not from the log.
    private static string DescribeScriptlets(List<string> lines)
    {
        // dnf says "… in rpm package app", and rpm says "%post(app-2-1.x86_64) scriptlet failed".
        var words = lines.SelectMany(line => line.Split(' ', '(', ')').Skip(1)
            .Select(word => string.Join('-', word.Split('-').SkipLast(2))).Append(line.Split(' ')[^1]));
        var installed = Fact.Try(Rpm.ReadInstalled).OrNull() ?? [];
        var names = installed.Select(package => package.Name).Intersect(words).Order(StringComparer.Ordinal).ToList();
        return names.Count == 0
            ? "a scriptlet has failed"
            : $"a scriptlet of {string.Join(", ", names.Take(MostErrors))} has failed";
    }

    // A hook may print a line without end, so only the end of a long one is kept.
    private static IEnumerable<string> ReadLines(string log)
    {
        using var reader = new StreamReader(log);
        var (buffer, begun) = (new char[LongestLine], "");
        while (reader.Read(buffer) is > 0 and var length)
        {
            var lines = (begun + new string(buffer, 0, length)).Split('\n', '\r');
            begun = lines[^1][Math.Max(0, lines[^1].Length - LongestLine)..];
            foreach (var line in lines[..^1])
                yield return PrintedText.Show(line);
        }

        yield return PrintedText.Show(begun);
    }

    // The scriptlets of a live patch that an undo takes back would unload it.
    private static IEnumerable<string> ToRemove(PreparedUpdate prepared) =>
        from package in prepared.ListRemoved()
        let name = Spell(package).AsWord()
        let scripts = prepared.IsUndo && InstalledPackage.IsLivePatch(package.Name) ? " --noscripts" : ""
        select $"{{ ! rpm --query --quiet {name} || rpm --erase --nodeps{scripts} {name}; }}";

    // dnf takes each file for a package that you have asked for, and would never remove it by itself.
    private static IEnumerable<string> ToMark(PreparedUpdate prepared) =>
        ForAll(["dnf", "mark", "remove", .. Dnf.Offline], prepared.Dependencies.Select(Spell))
            .Select(command => $"{{ {command} || true; }}");

    private static string Spell(InstalledPackage package) => PackageId.Of(package).ToString();

    private static string[] ForAll(string[] start, IEnumerable<string> packages) =>
        packages.Any() ? [Command([.. start, .. packages])] : [];

    private static string Command(string[] words) => string.Join(" \\\n    ", words.Select(ShellText.AsWord));
}
