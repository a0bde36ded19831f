using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Interface;

/// <summary>Asks the native programs of any release what they accept, and how they end.</summary>
/// <param name="folder">The folder "out" of a tree that was built.</param>
internal sealed partial class NativePrograms(string folder)
{
    private const string AsNobody = "setpriv --reuid=nobody --regid=nogroup --clear-groups";

    // Each is a command of the shell, in which $0 is the command line and $1 is the agent.
    private static readonly (string Situation, string Script)[] s_withoutCluster =
    [
        ("wrong usage", "\"$0\" status --wrong"),
        ("no command", "\"$0\""),
        ("--help", "\"$0\" --help"),
        ("--version", "\"$0\" --version"),
        ("status without root", $"{AsNobody} \"$0\" status"),
        ("status without a cluster", "\"$0\" status"),
        ("plan without a cluster", "\"$0\" plan"),
        ("check without a cluster", "\"$0\" check"),
        ("metrics without a cluster", "\"$0\" metrics"),
        ("resume without a cluster", "\"$0\" resume"),
        ("inspect of a file that is refused", "\"$0\" inspect /usr/lib/os-release"),
        ("agent meta-data", "\"$1\" meta-data"),
        ("agent with an unknown action", "\"$1\" promote"),
        ("agent start without root", $"{AsNobody} \"$1\" start"),
        ("agent start with a wrong value", "OCF_RESKEY_soak=wrong \"$1\" start"),
        ("agent validate-all with a wrong value", "OCF_RESKEY_soak=wrong \"$1\" validate-all"),
        ("agent monitor while it is stopped", "\"$1\" monitor"),
        ("agent stop", "\"$1\" stop"),
    ];

    // This cluster has no fencing, and the agent is not configured. Each command sees what those before it did.
    private static readonly (string Situation, string Script)[] s_withCluster =
    [
        ("check with errors", "\"$0\" check"),
        ("plan that is refused", "\"$0\" plan --node n9"),
        ("rehearse that is refused", "\"$0\" rehearse --node n9"),
        ("rehearse --cancel without a rehearsal", "\"$0\" rehearse --cancel"),
        ("report without a rollout", "\"$0\" report"),
        ("hold of a node", "\"$0\" hold n2 --until 3d"),
        ("hold of an unknown node", "\"$0\" hold n9"),
        ("hold of a node that is held for another reason", "\"$0\" hold n2 --reason other"),
        ("hold --clear of a node", "\"$0\" hold --clear n2"),
        ("quarantine", "\"$0\" quarantine"),
        ("abort without a run", "\"$0\" abort"),
        ("release without a holder", "\"$0\" release"),
        ("metrics", "\"$0\" metrics"),
        ("hold alone, and grep for a hold of all nodes", "\"$0\" hold && grep -q 'hold node= ' \"$CIB_file\""),
    ];

    /// <summary>All that the programs can be asked.</summary>
    /// <param name="samples">Items. Those of the kinds "usage" and "value" are tried.</param>
    public List<string> Read(IReadOnlyCollection<string> samples)
    {
        var metadata = ReadMetadata();
        var parameters = metadata.Descendants("parameter").ToDictionary(
            parameter => (string)parameter.Attribute("name")!,
            parameter => (string?)parameter.Element("content")!.Attribute("default"));
        var usages = FindAcceptedUsages([.. Items.Of("usage", samples)]);
        var values = Items.Of("value", samples).Concat(FindChoices([.. parameters.Keys]))
            .Where(value => parameters.ContainsKey(value.Split('=')[0])).Distinct();
        return
        [
            .. metadata.Descendants("action").Select(action => $"action {action.Attribute("name")!.Value}"),
            .. parameters.Keys.Select(name => $"parameter {name}"),
            .. parameters.Where(p => p.Value is { Length: > 0 }).Select(p => $"default {p.Key}={p.Value}"),
            .. FindAcceptedValues([.. values]).Select(value => $"value {value}"),
            .. usages.Select(usage => $"usage {usage}"),
            .. usages.SelectMany(Items.OfUsage),
            .. ReadExitCodes(),
        ];
    }

    public string Print(params string[] arguments)
    {
        using var box = Open("three-nodes");
        return box.Verb(arguments).Output;
    }

    private XDocument ReadMetadata()
    {
        using var box = Open();
        using var text = new StringReader(box.Act("meta-data").Output);
        using var xml = XmlReader.Create(text, new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore });
        return XDocument.Load(xml);
    }

    // Without root, no command does anything. Only wrong usage leads to a hint at the help on standard error.
    private List<string> FindAcceptedUsages(string[] usages)
    {
        const string Try = $"""
            for words; do
                case $({AsNobody} "$0" $words 2>&1 >/dev/null) in *--help*) ;; *) echo "$words" ;; esac
            done
            """;
        using var box = Open();
        return Lines(box.Run(["sh", "-c", Try, box.Program, .. usages]));
    }

    // The agent names the valid words when it refuses one.
    private IEnumerable<string> FindChoices(string[] parameters)
    {
        const string Try = """for name; do env "OCF_RESKEY_$name=?" "$0" validate-all 2>&1; done; true""";
        using var box = Open();
        return from match in Choices().Matches(box.Run(["sh", "-c", Try, box.Agent, .. parameters]).Output)
               from word in match.Groups[2].Value.Split(", ")
               select $"{match.Groups[1].Value}={word}";
    }

    // 5 only says that this machine lacks a tool. The agent looks for tools after it has read the parameters.
    private List<string> FindAcceptedValues(string[] values)
    {
        const string Try = """
            for value; do
                env "OCF_RESKEY_$value" "$0" validate-all >/dev/null 2>&1
                case $? in 0 | 5) echo "$value" ;; esac
            done
            """;
        using var box = Open();
        return Lines(box.Run(["sh", "-c", Try, box.Agent, .. values]));
    }

    private List<string> ReadExitCodes()
    {
        static string Run(Sandbox box, string situation, string script) =>
            $"exit {situation}: {box.Run(["sh", "-c", script, box.Program, box.Agent]).ExitCode}";
        using var alone = Open();
        using var cluster = Open("three-nodes");
        cluster.Cib.Token = "free";
        List<string> codes =
        [
            .. s_withoutCluster.Select(test => Run(alone, test.Situation, test.Script)),
            .. s_withCluster.Select(test => Run(cluster, test.Situation, test.Script)),
        ];
        cluster.Lay(cluster.State("run.journal"), "damaged");
        return [.. codes, Run(cluster, "status with a damaged journal", "\"$0\" status")];
    }

    // The first release was one program, which is the agent if it is called "kpatch".
    private Sandbox Open(string? cib = null)
    {
        var box = new Sandbox(cib) { Mounts = $"mount --bind '{folder}' \"$box/libexec\"" };
        box.Dc("S_IDLE");
        if (!File.Exists(Path.Combine(folder, "pcmk-kpatch-agent")))
        {
            File.Delete(box.Agent);
            File.CreateSymbolicLink(box.Agent, box.Program);
        }

        return box;
    }

    private static List<string> Lines(Answer answer)
    {
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return [.. answer.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
    }

    [GeneratedRegex(@"(\w+)=\?: write one of ([\w, ]+)")]
    private static partial Regex Choices();
}
