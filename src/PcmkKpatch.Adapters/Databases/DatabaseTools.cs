using System.Globalization;

namespace PcmkKpatch.Databases;

/// <summary>
/// Asks a database about its replicas, with the database's own tool, and with the parameters and defaults of its agent.
/// A password is passed in the environment, which other users cannot read.
/// </summary>
/// <param name="parameter">Reads a parameter of the resource.</param>
internal abstract class DatabaseTool(Func<string, string?> parameter)
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(15);

    /// <summary>The state of each of these replicas.</summary>
    public abstract IEnumerable<ReplicaState> Ask(IReadOnlyList<NodeView> replicas);

    /// <inheritdoc cref="IReplicas.ReadCommitRule"/>
    public virtual CommitRule ReadCommitRule(bool isPrimary) => CommitRule.None;

    protected string? Parameter(string name) => parameter(name);

    protected static ReplicaState CaughtUpIf(bool hasData) => hasData ? ReplicaState.CaughtUp : ReplicaState.Behind;

    // If it cannot be read, the tool says whether it was needed.
    protected static string[] ReadLines(string path) =>
        Fact.Try(() => Files.ReadText(path)).OrNull()?.ReplaceLineEndings("\n").Split('\n') ?? [];

    // Of the lines "name: value".
    protected static List<string> FindValues(string text, params string[] names) =>
    [
        .. text.Split('\n').Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts.Length == 2 && names.Contains(parts[0])).Select(parts => parts[1]),
    ];

    // Of the lines "name|value". Empty if none names the replica.
    protected static List<string> FindRows(string text, NodeView replica) =>
    [
        .. text.Split('\n').Select(line => line.Split('|', 2, StringSplitOptions.TrimEntries))
            .Where(row => replica.IsNamed(row[0])).Select(row => row.ElementAtOrDefault(1) ?? ""),
    ];

    protected static long? ToNumber(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    // The failure is published. So it only has the name: the arguments may have a password (law 17).
    protected static string Run(
        string name, string program, string[] arguments, (string Name, string? Value)[]? environment = null,
        string? input = null)
    {
        var set = environment?.Where(one => one.Value is not null).ToDictionary(one => one.Name, one => one.Value!);
        ToolAnswer answer;
        try
        {
            answer = Tool.TryRun(program, arguments, s_deadline, set, input);
        }
        catch (ToolFailedException e)
        {
            var why = e.TooSlow ? Tool.NoAnswer(s_deadline) : "it cannot be started";
            throw new ToolFailedException(name, null, why) { TooSlow = e.TooSlow, IsMissing = !e.TooSlow };
        }

        const string Refused = "it cannot ask with the parameters of the resource";
        return answer.ExitCode == 0
            ? answer.Output
            : throw new ToolFailedException(name, answer.ExitCode, answer.LastLine.KeepAfter(Refused, name));
    }
}

internal sealed class RedisCli(Func<string, string?> parameter) : DatabaseTool(parameter)
{
    /// <summary>
    /// A replica reports its position once a second, so the second answer shows whether it has reached the first one.
    /// Redis only knows the addresses of its replicas. So all of them count, or none.
    /// </summary>
    public override IEnumerable<ReplicaState> Ask(IReadOnlyList<NodeView> replicas)
    {
        var info = Call("-r", "2", "-i", "1.2", "info", "replication");
        // It also exits with 0 if it may not ask.
        if (FindValues(info, "master_repl_offset") is not [var first, ..] || ToNumber(first) is not { } goal)
            throw new ToolFailedException("redis-cli", null, "it does not show the replication");
        // Like slave0:ip=192.0.2.2,port=6379,state=online,offset=1400,lag=0
        var connected = info.Split("connected_slaves:")[^1].Split('\n').Select(line => line.Trim().Split(','));
        var caughtUp = connected.Count(fields => fields.Contains("state=online")
            && fields.Any(field => field.Split('=') is ["offset", var offset] && ToNumber(offset) >= goal));
        return replicas.Select(_ => CaughtUpIf(caughtUp >= replicas.Count));
    }

    /// <summary>Each instance may be promoted, so all have the same setting. The command CONFIG may be off.</summary>
    public override CommitRule ReadCommitRule(bool isPrimary)
    {
        string[] names = ["min-slaves-to-write", "min-replicas-to-write"];
        var shown = Fact.Try(() => Call("config", "get", names[0])).OrNull()?.Split('\n').ElementAtOrDefault(1);
        return CommitRule.OfAny((int)(ToNumber(shown) ?? ToNumber(ReadSetting(names)) ?? 0));
    }

    // No program of Redis prints the password without it. The agent reads it like this: the end of heartbeat/redis.in.
    private string Call(params string[] words) => Run(
        "redis-cli", Parameter("client_bin") ?? "/usr/bin/redis-cli",
        ["-s", $"{Parameter("rundir") ?? "/var/run/redis"}/{Parameter("socket_name") ?? "redis.sock"}", .. words],
        [("REDISCLI_AUTH", ReadSetting("requirepass"))]);

    private string? ReadSetting(params string[] names)
    {
        var usual = File.Exists("/etc/redis.conf") ? "/etc/redis.conf" : "/etc/redis/redis.conf";
        return ReadLines(Parameter("config") ?? usual).Select(line => line.Trim().Split([' ', '\t'], 2))
            .LastOrDefault(words => words.Length == 2 && names.Contains(words[0]))?[1].Trim();
    }
}

internal sealed class Sqlcmd(Func<string, string?> parameter) : DatabaseTool(parameter)
{
    /// <summary>The health 2 means that all databases of a replica with synchronous commit are synchronized.</summary>
    public override IEnumerable<ReplicaState> Ask(IReadOnlyList<NodeView> replicas)
    {
        var group = (Parameter("ag_name") ?? "").Replace("'", "''", StringComparison.Ordinal);
        var query = "set nocount on; select r.replica_server_name + case when r.availability_mode = 1 "
            + "and s.connected_state = 1 and s.synchronization_health = 2 then '' else '|behind' end "
            + "from sys.availability_groups g join sys.availability_replicas r on r.group_id = g.group_id "
            + "join sys.dm_hadr_availability_replica_states s on s.replica_id = r.replica_id "
            + $"where g.name = N'{group}'";
        string[] places = ["/opt/mssql-tools18/bin/sqlcmd", "/opt/mssql-tools/bin/sqlcmd"];
        // The name and the password: ReadCredentialsFile() in mssqlcommon/lib.go of mssql-server-ha.
        var login = ReadLines(Parameter("monitoring_credentials_file") ?? "/var/opt/mssql/secrets/passwd");
        var rows = Run(
            "sqlcmd", Array.Find(places, File.Exists) ?? "sqlcmd",
            ["-S", $"localhost,{Parameter("port") ?? "1433"}", "-C", "-b", "-h", "-1", "-W", "-Q", query],
            [("SQLCMDUSER", login.ElementAtOrDefault(0)), ("SQLCMDPASSWORD", login.ElementAtOrDefault(1))]);
        // A login without the right to view the group gets no rows.
        return replicas.Select(replica =>
            FindRows(rows, replica) is [var row, ..] ? CaughtUpIf(row.Length == 0) : ReplicaState.Unknown);
    }
}

/// <summary>The source is connection_status() in user/v9/drbdsetup.c and user/v84/drbdsetup.c of drbd-utils.</summary>
internal sealed class Drbdsetup(string resource, Func<string, string?> parameter) : DatabaseTool(parameter)
{
    public const string Name = "drbdsetup";

    public static IReadOnlyList<DrbdResource> ReadAll() => Parse(Run(Name, Name, ["status"]));

    public override IEnumerable<ReplicaState> Ask(IReadOnlyList<NodeView> replicas)
    {
        var status = Run(Name, Name, ["status", Parameter("drbd_resource") ?? resource]);
        var peers = Parse(status).SelectMany(one => one.Peers).ToList();
        // If the cluster has another name for the node, it may be any of them.
        var ofAny = peers.Select(peer => peer.HasData).Distinct().ToList() switch
        {
            [true] => ReplicaState.CaughtUp,
            [false] or [] => ReplicaState.Behind,
            _ => ReplicaState.Unknown,
        };
        return replicas.Select(replica =>
            peers.Find(peer => replica.IsNamed(peer.Name)) is { } named ? CaughtUpIf(named.HasData) : ofAny);
    }

    // A resource begins with a line that is not indented, and each of its peers with one that has two spaces.
    private static List<DrbdResource> Parse(string status)
    {
        List<List<List<string>>> resources = [];
        foreach (var line in status.Split('\n').Where(line => line.Trim() is not ("" or ['#', ..])))
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (line[0] != ' ' || resources.Count == 0)
                resources.Add([[]]);
            else if (line is [' ', ' ', not ' ', ..] && !words[0].Contains(':', StringComparison.Ordinal))
                resources[^1].Add([]);
            resources[^1][^1].AddRange(words);
        }

        return resources.ConvertAll(hosts => new DrbdResource(
            hosts[0][0], hosts[0].Contains("role:Primary"), FindStates(hosts[0], "disk"),
            [.. hosts.Skip(1).Where(peer => !IsClient(peer)).Select(peer => new DrbdPeer(peer[0], HasData(peer)))]));
    }

    private static bool HasData(List<string> peer) =>
        FindStates(peer, "peer-disk") is { Count: > 0 } disks && disks.TrueForAll(disk => disk == "UpToDate");

    private static bool IsClient(List<string> peer) =>
        peer.Contains("peer-client:yes") && FindStates(peer, "peer-disk").TrueForAll(disk => disk == "Diskless");

    private static List<string> FindStates(List<string> words, string name) =>
        FindValues(string.Join('\n', words), name);
}
