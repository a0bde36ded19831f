using System.Globalization;
using System.Text.RegularExpressions;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// Votes and quorum, parsed from the text of corosync-quorumtool, which is the same in corosync 3.0.0 to 3.1.10. The
/// cmap has only the configuration and flags. It lacks the quorum, the present votes, and votes changed at run time.
/// </summary>
internal static partial class Votes
{
    private const string QuorumTool = "corosync-quorumtool";
    private const string Members = "Membership information";
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <exception cref="ToolFailedException">
    /// corosync does not run, or its numbers contradict each other, as they do while a node joins or leaves.
    /// </exception>
    public static VotesView Read()
    {
        // -i prints addresses. Names would be looked up on a name server, and could be any text.
        string[] arguments = ["-s", "-i"];
        var answer = Tool.TryRun(QuorumTool, arguments, s_deadline);
        // The exit code does not tell: 3.0.0 returns 1 with quorum and 0 without. Later versions return 0 and 2, and 1
        // for a failure.
        return answer.Output.Contains(Members, StringComparison.Ordinal)
            ? Parse(answer.Output)
            : throw Tool.Failed(QuorumTool, arguments, answer);
    }

    /// <summary>Parses the output of corosync-quorumtool -s.</summary>
    internal static VotesView Parse(string text)
    {
        if (text.Split(Members) is not [var head, var table])
            throw Unexpected("its output does not have exactly one list of members");
        var fields = ReadFields(head);
        var votes = ReadMembers(table);
        var flags = fields.GetValueOrDefault("Flags")?.Split(' ') ?? throw Unexpected("its output has no flags");
        var total = Number(fields, "Total votes");
        var id = fields.GetValueOrDefault("Node ID");
        if (!uint.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var self)
            || self == 0 || !votes.TryGetValue(self, out var own))
            throw Unexpected("its list of members does not include this node");
        var nodes = votes.Keys.Count(member => member != 0);
        if (votes.Values.Sum(vote => (long)vote) != total || nodes != Number(fields, "Nodes"))
            throw Unexpected("its numbers contradict each other, as they do while a node joins or leaves");
        var expected = fields.ContainsKey("Expected votes") ? Number(fields, "Expected votes") : total;
        return new VotesView
        {
            Total = total,
            Quorum = Number(fields, "Quorum"),
            Own = own,
            Device = votes.TryGetValue(0, out var device) ? device : null,
            Absent = votes.ContainsKey(0) || flags.Contains("2Node") ? 0 : Math.Max(expected - total, 0),
            NodeWithoutDevice = RowWithoutDevice().Match(table) is { Success: true } row ? row.Groups[1].Value : null,
            TwoNode = flags.Contains("2Node"),
            WaitForAll = flags.Contains("WaitForAll"),
            AutoTieBreaker = flags.Contains("AutoTieBreaker"),
        };
    }

    private static Dictionary<string, string> ReadFields(string head)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var words in head.Split('\n').Select(line => line.Split(':', 2)))
        {
            if (words.Length == 2 && !fields.TryAdd(words[0].Trim(), words[1].Trim()))
                throw Unexpected($"its output has {words[0]} twice");
        }

        return fields;
    }

    private static int Number(Dictionary<string, string> fields, string name)
    {
        var text = fields.GetValueOrDefault(name)?.Split(' ')[0];
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Unexpected($"its output has no number for {name}");
    }

    // The votes by node id. The quorum device has the id 0. It is listed if any node has registered it, but without
    // votes if this node has not.
    private static Dictionary<uint, int> ReadMembers(string table)
    {
        var votes = new Dictionary<uint, int>();
        foreach (var row in table.Split('\n').Select(line => Row().Match(line)).Where(match => match.Success))
        {
            var isValid = uint.TryParse(row.Groups[1].ValueSpan, CultureInfo.InvariantCulture, out var id)
                & int.TryParse(row.Groups[2].ValueSpan, CultureInfo.InvariantCulture, out var cast);
            if (!isValid || !votes.TryAdd(id, cast))
                throw Unexpected($"its list of members has an invalid row: {row.Value.Trim()}");
        }

        return votes;
    }

    private static ToolFailedException Unexpected(string why) => new(QuorumTool, null, why);

    [GeneratedRegex(@"^ *(\d+) +(\d+) .*$")]
    private static partial Regex Row();

    // "NR": corosync-qdevice does not run on that node. "NV": the device gives it no vote.
    [GeneratedRegex(@"^ *\d+ +\d+ +(?:NR|N?A,NV,N?MW) (\S*)", RegexOptions.Multiline)]
    private static partial Regex RowWithoutDevice();
}

/// <summary>The times after which corosync considers a node lost.</summary>
internal static class CorosyncTimes
{
    private const string Cmap = "corosync-cmapctl";
    private const string TokenKey = "runtime.config.totem.token";
    private const string ConsensusKey = "runtime.config.totem.consensus";
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <summary>The token timeout in force, with what corosync adds for each node.</summary>
    public static TimeSpan TokenTimeout() => Totem(TokenKey);

    /// <summary>
    /// How long a silent node remains a member: until the token times out and the other nodes agree on a new membership
    /// (corosync.conf(5): token, consensus).
    /// </summary>
    public static TimeSpan Noticed() => TokenTimeout() + Totem(ConsensusKey);

    // The keys below runtime.config have the values in force, including defaults (cmap_keys(7)).
    private static TimeSpan Totem(string key)
    {
        string[] arguments = ["-g", key];
        var answer = Tool.TryRun(Cmap, arguments, s_deadline);
        // "runtime.config.totem.token (u32) = 3000"
        var value = answer.ExitCode == 0 && answer.Output.Split(" = ") is [_, var text] ? text.Trim() : null;
        return int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : throw Tool.Failed(Cmap, arguments, answer);
    }
}

/// <summary>
/// The installed versions of the cluster software. The agent reads them when it is started or probed. That is soon
/// after the cluster started, so the installed versions are those that run. Neither program tells its running version
/// directly.
/// </summary>
internal static partial class Versions
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(5);

    /// <summary>Both versions, such as "pacemaker 2.1.5 corosync 3.1.7". Null if one is unknown.</summary>
    public static string? Installed()
    {
        var ofCorosync = BackgroundQuery.Start(() => VersionOf("corosync", "-v"));
        var (pacemaker, corosync) = (VersionOf("crm_mon", "--version"), ofCorosync.Await());
        return pacemaker is null || corosync is null ? null : $"pacemaker {pacemaker} corosync {corosync}";
    }

    // "Pacemaker 2.1.5"; "Corosync Cluster Engine, version '3.1.7'".
    private static string? VersionOf(string tool, string option) => Fact.Try(() =>
    {
        var firstLine = Tool.Run(tool, [option], s_deadline).Split('\n')[0];
        return Version().Match(firstLine) is { Success: true } found ? found.Value : null;
    }).OrNull();

    [GeneratedRegex("[0-9]+(\\.[0-9A-Za-z-]+)+")]
    private static partial Regex Version();
}
