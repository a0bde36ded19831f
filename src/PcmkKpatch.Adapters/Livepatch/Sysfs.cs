using System.Globalization;
using System.Text;

namespace PcmkKpatch.Livepatch;

/// <summary>Small files of the kernel, each with one value.</summary>
internal static class SysFile
{
    /// <summary>Reads the file's only line.</summary>
    /// <exception cref="ToolFailedException">It cannot be read.</exception>
    public static string Line(string file) =>
        LineIfThere(file) ?? throw new ToolFailedException(file, null, "does not exist");

    /// <summary>
    /// The same, or null if there is no such file: this kernel does not have it, or has just removed it.
    /// </summary>
    public static string? LineIfThere(string file) =>
        BytesIfThere(file) is { } bytes ? Encoding.UTF8.GetString(bytes).Trim() : null;

    /// <summary>The same as bytes.</summary>
    public static byte[]? BytesIfThere(string file) => Files.ReadIfThere(file, Files.ReadSmallBytes);

    /// <summary>Reads a file that has 0 or 1; null if there is no such file.</summary>
    public static bool? FlagIfThere(string file) => LineIfThere(file) switch
    {
        null => null,
        "0" => false,
        "1" => true,
        var other => throw new ToolFailedException(file, null, $"is neither 0 nor 1: {other}"),
    };

    /// <summary>Reads a file that has a number.</summary>
    /// <exception cref="ToolFailedException">It cannot be read, or is not a number.</exception>
    public static ulong Number(string file) =>
        ulong.TryParse(Line(file), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new ToolFailedException(file, null, "is not a number");
}

/// <summary>
/// Finds the tasks that a patch transition waits for, and those that hang. /proc/PID/task/TID/patch_state is 0 for the
/// old code, 1 for the new one, and −1 if there is no patch transition (Linux 4.12 and later, for root). Kernel threads
/// are tasks too.
/// </summary>
internal static class TaskStates
{
    private const int MostBlockers = 10;

    /// <summary>Reads the tasks that have not changed over yet. Tasks that end meanwhile are left out.</summary>
    /// <param name="root">The folder that holds proc, with its slash.</param>
    /// <param name="target">1 if the patch is being enabled, 0 if it is being disabled.</param>
    public static PatchTransition Read(string root, int target)
    {
        var waiting = target == 1 ? "0" : "1";
        var count = 0;
        var blockers = new List<Blocker>();
        foreach (var task in TasksIn(root))
        {
            if (Text($"{task}/patch_state") != waiting)
                continue;
            count++;
            if (blockers.Count < MostBlockers)
                blockers.Add(ReadBlocker(task));
        }

        return new PatchTransition(count, blockers);
    }

    /// <summary>
    /// The ids of the tasks that wait in the kernel and cannot be interrupted. Only these can be reported as hung.
    /// </summary>
    /// <param name="root">The folder that holds proc, with its slash.</param>
    public static IReadOnlyList<int> FindBlocked(string root) =>
        [.. TasksIn(root).Where(task => ReadState(task) == 'D').Select(IdOf)];

    /// <summary>
    /// The state of a task or process, a letter as in ps(1); null if it has ended. The file has it after the name in
    /// parentheses, which may contain anything: proc(5).
    /// </summary>
    /// <param name="task">Its folder in /proc.</param>
    public static char? ReadState(string task) =>
        Text($"{task}/stat")?.Split(')')[^1].TrimStart().FirstOrDefault();

    private static Blocker ReadBlocker(string task) =>
        new(IdOf(task), Text($"{task}/comm") ?? "?", Stack(Text($"{task}/stack") ?? ""));

    private static int IdOf(string task) =>
        int.Parse(Path.GetFileName(task), NumberStyles.None, CultureInfo.InvariantCulture);

    // "[<0>] do_wait+0x60/0x100", before Linux 4.15 "[<ffffffff81a0b2c3>] …". A module's name may follow in brackets.
    private static List<string> Stack(string text)
    {
        var functions = new List<string>();
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var start = line.IndexOf("] ", StringComparison.Ordinal) is >= 0 and var at ? at + 2 : 0;
            var function = line[start..].Split('+', ' ')[0];
            if (function.Length > 0 && !function.StartsWith("0x", StringComparison.Ordinal))
                functions.Add(function);
        }

        return functions;
    }

    private static IEnumerable<string> TasksIn(string root) =>
        NumberedIn($"{root}proc").SelectMany(process => NumberedIn($"{process}/task"));

    private static IEnumerable<string> NumberedIn(string folder)
    {
        try
        {
            var folders = Directory.EnumerateDirectories(folder);
            return [.. folders.Where(path => char.IsAsciiDigit(path[path.LastIndexOf('/') + 1]))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    // A task that is ending (ESRCH) or that we may not see has no text.
    private static string? Text(string file) => Fact.Try(() => SysFile.LineIfThere(file)).OrNull();
}
