using System.Reflection;
using System.Text;
using System.Text.Json;
using PcmkKpatch.Tests.Kernel;

namespace PcmkKpatch.ToolTests.Input;

/// <summary>Our own parsers, for tests/fuzz. Each may refuse its input in its own way, but must not crash.</summary>
public static class FuzzTargets
{
    private static readonly string s_scratch = Path.Combine(Path.GetTempPath(), $"fuzz-{Environment.ProcessId}");
    private static readonly DateTimeOffset s_now = new(2026, 3, 1, 22, 15, 20, TimeSpan.Zero);

    private delegate List<string> Scanner(ReadOnlySpan<byte> text);

    public static void Run(string target, byte[] input)
    {
        var text = Encoding.UTF8.GetString(input);
        Action run = target switch
        {
            "module" => () => ReadModule(input),
            "grub" => () => ReadMenu(text),
            "calendar" => () => ReadTimes(text),
            "token" => () => ReadWords(text),
            "journal" => () => ReadJournal(input),
            "cib" => () => ScanCib(input),
            _ => throw new ArgumentException($"there is no target {target}"),
        };
        run();
    }

    /// <summary>Valid inputs, from which the fuzzer starts.</summary>
    public static IEnumerable<byte[]> ListSeeds(string target)
    {
        static IEnumerable<byte[]> Read(string folder, string pattern) =>
            Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, folder), pattern).Select(File.ReadAllBytes);
        static IEnumerable<byte[]> Texts(params string[] texts) => texts.Select(Encoding.UTF8.GetBytes);
        const string Run = "node=n1 run=r boot=b since=2026-03-01T22:15:20Z for=run build=ab by= why=a%20b";
        return target switch
        {
            "module" => [new ModuleFile().Bytes(), new ModuleFile { Behind = ModuleFile.Signature() }.Bytes()],
            "grub" => Read("Golden/boot", "*"),
            "calendar" => Texts(
                "Mon-Fri 1:30-3:00; Saturday 10pm-4am", "Fri 22:00-Mon 04:00", "2026-12-24..26, Dec 24, 2026; 05-01",
                "Fri 2030-03-01 06:00:00 +01:00", "9999-W52-5T2400 CEST", "3 days 1.5h ago", "P1DT5M", "@1900000000"),
            "token" => Texts(
                "free next=n2", $"held {Run}", $"halted {Run}", "hold node=n1 until=2026-03-01T22:15:20Z by=a why=b",
                "rehearsal v1 id=a nodes=n1,n2 by=a since=2026-03-01T22:15:20Z", "waiting token.held: n1 has it"),
            "journal" => Read("Golden/stored", "run-*").Concat(Texts($"{"pcmk-kpatch journal 1 2 ab",-127}\n{{}}")),
            _ => Texts("""
                <cib epoch="1"><configuration><crm_config><nvpair id="a-1" name="a" value="free"/></crm_config>
                <nodes><node id="1" uname="n1"><nvpair name="standby" value="y"/></node></nodes><resources/>
                <constraints/></configuration><status><node_state id="1" uname="n1"><lrm id="1"><lrm_resources/></lrm>
                <nvpair id="b" value="" __delete__="value"/></node_state><node_state uname="n2"/></status></cib>
                """),
        };
    }

    private static void ReadModule(byte[] input)
    {
        using var file = new MemoryStream(input);
        _ = ModuleReader.Read(file, "/fuzz.ko");
        _ = ModuleReader.BuildIdIn(input);
    }

    private static void ReadMenu(string text) => MayRefuse<FormatException>(() =>
    {
        var script = new GrubScript(GrubVariables.Parse(text), _ => text, () => [("a-1-1", text)]);
        var menu = script.Parse(text);
        var release = menu.DefaultRelease(text.Split('\n')[^1]);
        _ = menu.ChangesForDefault(release);
        _ = menu.InitramfsOf(release, _ => false);
    });

    private static void ReadTimes(string text)
    {
        var zone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");
        _ = (TypedTime.Future(text, s_now, zone, out _), TypedTime.Past(text, s_now, zone, out _));
        foreach (var name in (string[])["window", "blackout", "soak"])
        {
            if (Parameters.Respell(name, text) is not { } plain)
                continue;
            if (Parameters.Respell(name, plain) != plain)
                throw new InvalidOperationException($"{name}={plain} is not read back");
            _ = Parameters.Parse(asked => asked == name ? text : null, out _)!.Timetable().Open(s_now);
        }
    }

    private static void ReadWords(string text)
    {
        var token = Token.Parse(text);
        _ = (token.IsOlderThan(TimeSpan.FromHours(1), s_now), Core.Stored.FirstReleaseToken.Parse(text).Time);
        _ = (Hold.Parse(text).InForce(s_now), Quarantine.Parse(text), NodeState.Parse(text).IsDue);
        _ = RehearsalRequest.Parse(text).IsExpired(s_now);
    }

    // A checksum protects the record, and no fuzzer finds that. So the input is also read as a record.
    private static void ReadJournal(byte[] input)
    {
        WithFile(Path.GetFileName(Paths.Journal), input, _ => new JournalFile(s_scratch).Read());
        MayRefuse<JsonException>(() => Records.Compact(Records.ReadRun(input)));
    }

    private static void ScanCib(byte[] input)
    {
        WithFile("cib.xml", input, file => CibOnDisk.ReadValues("a", file));
        // Only the node's own CIB gets there by a public way.
        _ = typeof(CibOnDisk).GetMethod("InOurStandby", BindingFlags.Static | BindingFlags.NonPublic)!
            .CreateDelegate<Scanner>()(input);
        MayRefuse<ToolFailedException>(() => Cib.Parse(new CibDocument(input).WithoutHistories()).GetClusterConfig());
    }

    private static void WithFile(string name, byte[] content, Action<string> read)
    {
        Directory.CreateDirectory(s_scratch);
        File.WriteAllBytes(Path.Combine(s_scratch, name), content);
        try
        {
            read(Path.Combine(s_scratch, name));
        }
        finally
        {
            Directory.Delete(s_scratch, recursive: true);
        }
    }

    private static void MayRefuse<T>(Action read)
        where T : Exception
    {
        try
        {
            read();
        }
        catch (T)
        {
            // That is how this parser says no.
        }
    }
}
