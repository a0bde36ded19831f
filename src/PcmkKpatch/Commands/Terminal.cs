using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace PcmkKpatch.Commands;

/// <summary>Prints lines. Text from the CIB, a tool or a node cannot move the cursor or begin a new line.</summary>
internal static class Terminal
{
    /// <summary>A node can have many resources. All of them are in the JSON.</summary>
    public const int LongestLine = 4000;

    public static void Print(string line) => Console.Out.WriteLine(Show(line));

    public static void Warn(string line) => Console.Error.WriteLine($"pcmk-kpatch: {Show(line)}");

    /// <summary>The line as root sees it: with what other programs have printed on this node (law 17).</summary>
    public static string Show(string line) => PlainText.Clean(ProgramOutputFile.Show(line), LongestLine);

    /// <summary>Says why the command does nothing. Returns its exit code.</summary>
    public static int Refuse(string why)
    {
        Warn(why);
        return Exit.NotDone;
    }

    /// <summary>What is wrong, and how to fix it: each line with its head.</summary>
    public static IEnumerable<(string Head, string Text)> Lines(this Issue issue, string head)
    {
        yield return (head, issue.ToString());
        if (issue.Remedy.Length > 0)
            yield return ("  To do", issue.Remedy);
        if (issue.Command is not null)
            yield return ("  Type", issue.Command);
    }

    public static void PrintJson<T>(T report, JsonTypeInfo<T> type) =>
        Console.Out.WriteLine(JsonSerializer.Serialize(report, type));
}

/// <summary>The reports as JSON.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    Converters = [typeof(LowerCaseDrainMode), typeof(LowerCaseSeverity)],
    WriteIndented = true)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(PlanReport))]
[JsonSerializable(typeof(CheckReport))]
[JsonSerializable(typeof(InspectReport))]
[JsonSerializable(typeof(RehearsalReport))]
[JsonSerializable(typeof(RolloutReport))]
[JsonSerializable(typeof(UpdateReport))]
[JsonSerializable(typeof(CveReport))]
[JsonSerializable(typeof(ProofReport))]
[JsonSerializable(typeof(List<Proof>))]
internal sealed partial class CommandJson : JsonSerializerContext;

/// <summary>The values of the parameter "drain".</summary>
internal sealed class LowerCaseDrainMode() : JsonStringEnumConverter<DrainMode>(JsonNamingPolicy.SnakeCaseLower);

/// <summary>error, warning or note.</summary>
internal sealed class LowerCaseSeverity() : JsonStringEnumConverter<Severity>(JsonNamingPolicy.SnakeCaseLower);

/// <summary>Sentences in a column, broken at 80 characters. Commands are broken so that you can paste them.</summary>
internal static class TerminalText
{
    private const int Width = 80;

    /// <summary>Writes the sentence behind its head. Null writes nothing.</summary>
    /// <param name="indent">The column in which each line begins.</param>
    public static void WriteWrapped(TextWriter text, string head, string? sentence, int indent)
    {
        if (sentence is null)
            return;
        var hasCommands = head.Trim() is "To do" or "Type";
        // What another program has printed never becomes a part of what you paste.
        var clean = hasCommands ? PlainText.Clean(sentence, Terminal.LongestLine) : Terminal.Show(sentence);
        var room = Width - indent;
        foreach (var line in hasCommands ? StepText.Wrap(clean, room) : PlainText.Wrap(clean, room))
        {
            text.Write($"{head.PadRight(indent)}{line}\n");
            head = "";
        }
    }
}

/// <summary>What commands do before and after they change the cluster.</summary>
internal static class OperatorAction
{
    private static readonly TimeSpan s_untilIdle = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Why this node cannot change the cluster; null if it can. Pacemaker accepts a change on a node without quorum.
    /// The nodes with quorum do not see it, and overwrite it later.
    /// </summary>
    public static string? WhyNotHere() =>
        CrmNode.HasQuorum() ? null : "this node has no quorum: run this on a node that has it";

    /// <summary>
    /// Waits until no service is moving, but not for long. After a change of the configuration, the cluster starts
    /// nothing until every stop in progress has ended.
    /// </summary>
    public static void WaitUntilIdle()
    {
        var began = Environment.TickCount64;
        if (IsIdle())
            return;
        Terminal.Print("the cluster is moving services, and this change would delay them. Waiting for up to "
            + $"{s_untilIdle.TotalSeconds:0} s");
        while (!IsIdle() && Environment.TickCount64 - began < s_untilIdle.TotalMilliseconds)
            Thread.Sleep(s_pause);
    }

    /// <summary>
    /// Tells systemd's journal, and the program in the parameter "notify". The command has already done its work, so a
    /// failure here is only a warning.
    /// </summary>
    public static void Announce(IHost host, Event which, string what, Run? run = null)
    {
        var notice = new Notice(which, run?.Node ?? host.NameOfNode(), what) { Run = run, By = Caller.Name };
        _ = JournalEntries.Write($"{notice.Node}: {notice.By}: {what}", notice.Event.Level, notice);
        if (Notifier.Send(host, notice) is { } failure)
            Terminal.Warn($"notify: {failure.Why}");
    }

    private static bool IsIdle() => Fact.IsTrue(PacemakerCluster.IsIdle);
}

/// <summary>
/// A terminal's screen that is drawn again and again. It uses the terminal's alternate screen, so that the old content
/// comes back, and a single write for each picture, so that nothing flickers. .NET's Console would change the
/// terminal's settings, so it is not used.
/// </summary>
internal sealed partial class Screen : IDisposable
{
    // Lines are not wrapped, because terminals do not agree on the width of some characters.
    private const string Enter = "\e[?1049h\e[?25l\e[?7l\e[2J";
    private const string Leave = "\e[?7h\e[?25h\e[?1049l";

    // TIOCGWINSZ, the same on x86 and arm.
    private const nuint GetWindowSize = 0x5413;
    private bool _entered;

    private Screen()
    {
    }

    /// <summary>Null if standard output is no terminal whose cursor can be moved.</summary>
    public static Screen? Open() => IsTerminal ? new Screen() : null;

    /// <summary>Standard output is a terminal that understands escape sequences.</summary>
    public static bool IsTerminal =>
        !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb");

    /// <summary>Only on a terminal. The variable NO_COLOR forbids colours if it is set and not empty.</summary>
    public static bool MayColour => IsTerminal && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    /// <summary>Columns and lines; 80 and 24 if the terminal does not say.</summary>
    public static (int Width, int Height) Size()
    {
        var isAnswered = Ioctl(Posix.StandardOutput, GetWindowSize, out var size) == 0;
        return isAnswered && size is { Columns: > 0, Rows: > 0 } ? (size.Columns, size.Rows) : (80, 24);
    }

    public void Draw(IReadOnlyList<string> lines)
    {
        // Erase before each line, not after it. After a full line, the cursor stays on its last letter.
        var picture = string.Join("\r\n", lines.Select((line, i) => (i + 1 < lines.Count ? "\e[K" : "\e[J") + line));
        Write((_entered ? "" : Enter) + "\e[H" + picture);
        _entered = true;
    }

    /// <summary>Leaves the alternate screen.</summary>
    public void Restore()
    {
        if (_entered)
            Write(Leave);
        _entered = false;
    }

    public void Dispose() => Restore();

    private static void Write(string text) => Posix.WriteToOutput(Encoding.UTF8.GetBytes(text));

    [LibraryImport("libc", EntryPoint = "ioctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Ioctl(int fd, nuint request, out WindowSize size);

    [StructLayout(LayoutKind.Sequential)]
    private struct WindowSize
    {
        public ushort Rows;
        public ushort Columns;
        public ushort Width;
        public ushort Height;
    }
}
