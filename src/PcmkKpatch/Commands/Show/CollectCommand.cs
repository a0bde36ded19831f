using System.Text;
using System.Text.RegularExpressions;
using PcmkKpatch.Support;

namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch collect: one archive for a support case, with what this node knows about its runs, the cluster and its
/// kernel. It only has what is known to be harmless (law 17). If something does not answer, the rest is still
/// collected.
/// </summary>
internal sealed partial class CollectCommand(IHost host, IKernel kernel)
{
    private const string DefaultFolder = "/var/tmp";
    private const int LongestFile = 4 * 1024 * 1024;
    private const int MostFiles = 200;
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(20);

    // "status" and "check" wait for several tools.
    private static readonly TimeSpan s_commandDeadline = TimeSpan.FromSeconds(90);

    // Any other file stays on the node: the output of your programs and of dnf, and whatever you keep in these folders.
    private static readonly string[] s_records =
        [Paths.Last, Paths.Rehearsed, Paths.Probation, Paths.Fallback, Paths.Trial, Paths.Package];

    private static readonly string[] s_foldersOfRecords = [Paths.Quarantine, Paths.History, Paths.Updates];

    private static readonly string[] s_texts =
    [
        Paths.FirstSeen, Paths.Parameters, Paths.LastParameters, Paths.StartedBy, Paths.Progress, Paths.ActionRequired,
        Paths.Announced, Paths.Published, Paths.Facts, Paths.SupportedKernels, Paths.EndOfLife, Paths.CveSeverities,
    ];

    private static readonly string[] s_units =
    [
        "pcmk-kpatch-run.service", "pcmk-kpatch-probation.service", "pcmk-kpatch-restore.service",
        "pcmk-kpatch-update.service", "kpatch.service", "pacemaker.service", "pacemaker_remote.service",
        "corosync.service", "sbd.service",
    ];

    private static readonly string[] s_unitProperties =
    [
        "Id", "LoadState", "UnitFileState", "ActiveState", "SubState", "Result", "ExecMainCode", "ExecMainStatus",
        "ExecMainStartTimestamp", "NRestarts", "DropInPaths", "NeedDaemonReload",
    ];

    private static readonly (string Tool, string Option)[] s_versions =
    [
        ("crm_mon", "--version"), ("corosync", "-v"), ("pcs", "--version"), ("crm", "--version"), ("kpatch", "version"),
        ("dnf", "--version"), ("systemctl", "--version"), ("uname", "-a"),
    ];

    private readonly HarmlessText _words = new();

    public static Subcommand Define(Services services)
    {
        var output = Subcommand.Text(
            "--output", Subcommand.File, "The archive, in a folder of root. With -, its parts are printed");
        return new(
            CommandGroup.Trouble, "collect", "make an archive for a support case", [output],
            parsed => new CollectCommand(services.Host, services.Kernel).Execute(parsed.GetValue(output)))
        {
            Description = "Makes one archive for a support case: status, check, the journal, the configuration of the "
                + "cluster and the kernel's messages. It only has what is known to be harmless, such as ids, "
                + "agents, scores and times.",
            Example = "pcmk-kpatch collect --output /root/case.tar.gz",
        };
    }

    /// <param name="output">The archive; null for the default name.</param>
    public int Execute(string? output)
    {
        var (node, now) = (host.NameOfNode(), DateTimeOffset.UtcNow);
        var isPrinted = output == SupportArchive.ToOutput;
        var path = isPrinted ? output! : Path.GetFullPath(output ?? DefaultPath(node, now));
        if (!isPrinted && WhyNot(path) is { } why)
            return Terminal.Refuse(why);
        LearnNames(node);
        using (var archive = new SupportArchive(path, now, _words))
        {
            // In this order, because the ids in each part are then known in the texts of the next ones.
            var xml = new HarmlessXml(_words);
            AddCluster(archive, xml);
            AddProduct(archive, new HarmlessJson(_words, xml));
            AddKernel(archive);
            archive.Add("versions.txt", Versions);
            archive.End(Summary(node, now));
        }

        if (!isPrinted)
            Console.Out.Write($"{path}\nIts MANIFEST says what is missing, and why.\n");
        return Exit.NothingToDo;
    }

    private static string DefaultPath(string node, DateTimeOffset now)
    {
        var name = string.Concat(node.Select(c => char.IsAsciiLetterOrDigit(c) || c == '-' ? c : '_'));
        var time = now.ToString("yyyyMMdd'T'HHmmss'Z'");
        return $"{DefaultFolder}/pcmk-kpatch-{name}-{time}.tar.gz";
    }

    // A user who can change the folder could replace the archive.
    private static string? WhyNot(string path)
    {
        if (Path.GetDirectoryName(path) is not { } folder || !Directory.Exists(folder))
            return $"{path}: there is no such folder. Name a file in an existing one, with --output";
        if (RootOnly.ProblemForNewFile(folder) is { } problem)
            return $"{problem}. Name a file in a folder that only root can change, with --output";
        return Path.Exists(path) || new FileInfo(path).LinkTarget is not null
            ? $"{path} exists already, and is not overwritten. Name another file, with --output"
            : null;
    }

    private static string Summary(string node, DateTimeOffset begun) => $"""
        pcmk-kpatch {ThisProgram.Version} collect on {PlainText.Clean(node, 200)}
        Begun {TimeText.Utc(begun)}, ended {TimeText.Utc(DateTimeOffset.UtcNow)}
        What is not known to be harmless is left out: {HarmlessText.Gap} stands for words, and withheld-N for a value.

        """;

    private void LearnNames(string node)
    {
        var release = Fact.Try(() => kernel.Read().Release).OrNull() ?? "";
        var files = PatchModules().Select(file => Path.GetFileName(file));
        foreach (var name in ReadModules().Concat(files).Concat([node, release, Environment.MachineName]))
            _words.Learn(name);
    }

    private void AddCluster(SupportArchive archive, HarmlessXml xml)
    {
        string AskForXml(string tool, params string[] arguments) => xml.Pass(tool, Ask(tool, arguments));
        archive.Add("cluster/cib.xml", () => AskForXml("cibadmin", "--query"));
        archive.Add("cluster/cib-on-disk.xml", () => xml.Pass(CibOnDisk.Path, File.ReadAllText(CibOnDisk.Path)));
        archive.Add("cluster/crm_mon.xml", () => AskForXml("crm_mon", "--output-as=xml", "--inactive"));
        archive.Add("cluster/quorum.txt", () => _words.Pass(Ask("corosync-quorumtool", "-s")));
        archive.Add("cluster/links.txt", () => _words.Pass(Ask("corosync-cfgtool", "-s")));
        archive.Add("cluster/fences.xml", () => AskForXml("stonith_admin", "--history", "*", "--output-as=xml"));
    }

    private void AddProduct(SupportArchive archive, HarmlessJson json)
    {
        archive.Add("run.json", () => UnfinishedRun() is { } run ? json.Pass(run) : "there is no unfinished run\n");
        var others = s_foldersOfRecords.SelectMany(folder => FilesIn(folder).AsEnumerable().Reverse())
            .Where(file => OurRecord().IsMatch(file));
        foreach (var file in s_records.Where(File.Exists).Concat(others).Take(MostFiles))
            archive.Add($"files{file}", () => json.Pass(Content(file)));
        archive.Add("status.json", () => json.Pass(AskOurselves("status", "--json")));
        archive.Add("check.json", () => json.Pass(AskOurselves("check", "--json")));
        // Only the file of a node has a name that is known.
        var summaries = FilesIn(Paths.Summaries)
            .Where(file => Path.GetFileNameWithoutExtension(file) is var name && _words.Pass(name) == name);
        foreach (var file in summaries)
            archive.Add($"files{file}", () => PassRecords(Content(file)));
        foreach (var file in s_texts.Where(File.Exists))
            archive.Add($"files{file}", () => _words.Pass(Content(file)));
        archive.Add("notices.json", () => ReadNotices(json));
        // Your programs log under their own names.
        const string Ours = "--identifier=pcmk-kpatch";
        string[] options = ["--output=short-iso-precise", "--unit=pcmk-kpatch-*", Ours, "--identifier=systemd"];
        archive.Add("journal.txt", () => _words.Pass(Journal(20_000, options)));
        string[] show = ["show", "--no-pager", $"--property={string.Join(',', s_unitProperties)}", .. s_units];
        archive.Add("units.txt", () => _words.Pass(Ask("systemctl", show)));
    }

    private string PassRecords(string records)
    {
        _words.LearnRecord(records);
        return _words.Pass(records);
    }

    private static string ReadNotices(HarmlessJson json)
    {
        var fields = string.Join(',', JournalEntries.FieldNames.Prepend("MESSAGE_ID").Prepend("MESSAGE,PRIORITY"));
        var entries = Journal(10_000, "--output=json", $"--output-fields={fields}", "--identifier=pcmk-kpatch");
        return string.Concat(
            entries.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(entry => json.Pass(entry, false)));
    }

    private void AddKernel(SupportArchive archive)
    {
        archive.Add("kernel/log.txt", ReadKernelLog);
        var patches = FilesIn("/sys/kernel/livepatch").Take(2000);
        archive.Add(
            "kernel/livepatch.txt",
            () => string.Concat(patches.Select(file => $"{file}: {ContentOrWhyNot(file)}\n")));
        archive.Add(
            "kernel/state.txt",
            () => $"""
                release: {kernel.Read().Release}
                tainted: {ContentOrWhyNot("/proc/sys/kernel/tainted")}
                lockdown: {ContentOrWhyNot("/sys/kernel/security/lockdown")}
                command line: {_words.Pass(ContentOrWhyNot("/proc/cmdline"))}

                """);
        archive.Add("kernel/modules.txt", () => string.Concat(ReadModules().Select(name => $"{name}\n")));
        foreach (var module in PatchModules())
            archive.Add($"kernel/inspect{module}.json", () => AskOurselves("inspect", "--json", module));
    }

    // Faults, their stacks, and live patches. Other lines may have anything, also the content of memory.
    private string ReadKernelLog()
    {
        static bool IsWanted(string line) => KernelLog.IsFault(line.Split(" kernel: ", 2)[^1])
            || line.Contains("+0x", StringComparison.Ordinal) || line.Contains("patch", StringComparison.Ordinal);
        var lines = Journal(20_000, "--dmesg", "--boot", "--output=short-monotonic").Split('\n').Where(IsWanted);
        return _words.Pass(string.Concat(lines.Select(line => $"{line}\n")));
    }

    // Only their names, because the file also has the addresses of the kernel.
    private static IEnumerable<string> ReadModules() => (Fact.Try(() => Content("/proc/modules")).OrNull() ?? "")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0]);

    // The patches from which this node chooses, and those that are loaded at boot.
    private List<string> PatchModules() => Fact.Try(
        () => PatchFolders.Of(kernel.Read().Release).SelectMany(FilesIn).Where(PatchFolders.IsModule)
            .Take(20).ToList()).OrNull() ?? [];

    private string Versions()
    {
        var lines = s_versions.Select(version => $"{version.Tool}: {VersionOf(version.Tool, version.Option)}");
        var system = ContentOrWhyNot("/etc/os-release").Split('\n')
            .Where(line => line.StartsWith("PRETTY_NAME=", StringComparison.Ordinal));
        string[] all = [$"pcmk-kpatch: {ThisProgram.Version}", .. lines, .. system, ""];
        return string.Join('\n', all);
    }

    private string VersionOf(string tool, string option)
    {
        if (Tool.Find(tool) is null)
            return "not installed";
        var version = Fact.Try(() => Tool.TryRun(tool, [option], s_deadline).Output);
        return version.IsKnown(out var text, out var why) ? text.Split('\n')[0] : $"not known: {_words.Pass(why)}";
    }

    // The journal's file has two copies of the run, and much empty space.
    private static string? UnfinishedRun()
    {
        var entry = JournalFile.OfThisNode.Read();
        if (entry.Damaged is { } damaged)
            throw new ToolFailedException(Paths.Journal, null, damaged);
        return entry.Run is null ? null : Records.Text(entry.Run);
    }

    private static string Journal(int lines, params string[] options)
    {
        var most = $"--lines={lines}";
        return Ask("journalctl", ["--no-pager", "--quiet", most, .. options]);
    }

    private static string Ask(string tool, params string[] arguments) => Ask(tool, arguments, s_deadline);

    // A process of its own, so that one deadline holds for all of the command's tools.
    private static string AskOurselves(params string[] arguments) =>
        Ask(Environment.ProcessPath!, arguments, s_commandDeadline);

    // The output counts, whatever the exit code is.
    private static string Ask(string tool, string[] arguments, TimeSpan deadline)
    {
        var answer = Tool.TryRun(tool, arguments, deadline);
        if (answer.Output.Length == 0 && answer.ExitCode != 0)
            throw Tool.Failed(tool, arguments, answer);
        return answer.Output;
    }

    private static List<string> FilesIn(string folder)
    {
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        return Fact.Try(() => Directory.EnumerateFiles(folder, "*", options)
            .Order(StringComparer.Ordinal).ToList()).OrNull() ?? [];
    }

    private static string ContentOrWhyNot(string file) =>
        Fact.Try(() => Content(file).Trim()).OrNull() ?? "cannot be read";

    // Files of the kernel do not know their length, so it is limited here.
    private static string Content(string path)
    {
        using var file = Files.Open(path);
        var bytes = new byte[LongestFile];
        return Encoding.UTF8.GetString(bytes, 0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
    }

    // Its name is a time, an id, or both.
    [GeneratedRegex(@"/(\d{8}T\d{6}Z-)?[\da-f]+\.json$")]
    private static partial Regex OurRecord();
}
