using System.Globalization;

namespace PcmkKpatch.Databases;

/// <summary>
/// Asks a database which of its replicas have its data. Each question is one call of the database's own tool, with the
/// parameters and defaults of its agent. A password is passed in the environment, which other users cannot read.
/// </summary>
/// <param name="resource">The id of the resource.</param>
/// <param name="parameter">Reads one of its parameters.</param>
/// <param name="replicas">The nodes in question.</param>
internal sealed class DatabaseTools(string resource, Func<string, string?> parameter, IReadOnlyList<NodeView> replicas)
{
    // The agents let a replica apply what it has received before they promote it.
    private const int MostSecondsBehind = 5;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(15);

    public IEnumerable<NodeView> AskPgsql() => AskPostgresql(
        parameter("pgdba") ?? "postgres",
        parameter("psql") ?? "/usr/bin/psql",
        ("PGHOST", parameter("pghost") ?? parameter("socketdir")),
        ("PGPORT", parameter("pgport")),
        ("PGDATABASE", parameter("pgdb") ?? "template1"),
        ("PGUSER", parameter("monitor_user")),
        ("PGPASSWORD", parameter("monitor_password")));

    public IEnumerable<NodeView> AskPaf() => AskPostgresql(
        parameter("system_user") ?? "postgres",
        $"{parameter("bindir") ?? "/usr/bin"}/psql",
        ("PGHOST", parameter("pghost") ?? "/tmp"),
        ("PGPORT", parameter("pgport")),
        ("PGDATABASE", "postgres"));

    /// <summary>
    /// A peer begins with a line that is indented by two spaces. DRBD 9 names it by its host, and 8.4 "peer":
    /// connection_status() in user/v9/drbdsetup.c and user/v84/drbdsetup.c of drbd-utils.
    /// </summary>
    public IEnumerable<NodeView> AskDrbd()
    {
        var status = Run("drbdsetup", "drbdsetup", ["status", parameter("drbd_resource") ?? resource]);
        var peers = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        List<string> disks = [];
        foreach (var line in status.Split('\n'))
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (line is [' ', ' ', not ' ', ..] && !words[0].Contains(':', StringComparison.Ordinal))
                peers[words[0]] = disks = [];
            disks.AddRange(words.Where(word => word.StartsWith("peer-disk:", StringComparison.Ordinal)));
        }

        static bool IsGood(List<string> peer) => peer.Count > 0 && peer.TrueForAll(one => one == "peer-disk:UpToDate");
        // If the cluster has another name for the node, it may be any of them.
        return replicas.Where(replica => peers.Keys.FirstOrDefault(peer => IsNamed(replica, peer)) is { } name
            ? IsGood(peers[name])
            : peers.Count > 0 && peers.Values.All(IsGood));
    }

    /// <summary>
    /// Only a replica knows how far behind it is. The agents need the same login on every node: set_master() in
    /// heartbeat/mysql and heartbeat/mariadb.in.
    /// </summary>
    public IEnumerable<NodeView> AskMysql()
    {
        List<(NodeView Node, Fact<string> Status)> answers =
            [.. replicas.Select(replica => (replica, Fact.Try(() => AskMysql(replica))))];
        if (answers.TrueForAll(answer => answer.Status.Unknown is not null))
            throw new ToolFailedException($"on {replicas[0].Name}", null, answers[0].Status.Unknown!);
        static bool HasCaughtUp(string status) =>
            FindValues(status, "Slave_IO_Running") is ["Yes"] && FindValues(status, "Slave_SQL_Running") is ["Yes"]
            && FindValues(status, "Seconds_Behind_Master") is [var lag] && ToNumber(lag) <= MostSecondsBehind;
        return answers.Where(answer => HasCaughtUp(answer.Status.OrNull() ?? "")).Select(answer => answer.Node);
    }

    /// <summary>
    /// A replica reports its position once a second, so the second answer shows whether it has reached the first one.
    /// Redis only knows the addresses of its replicas. So all of them count, or none.
    /// </summary>
    public IEnumerable<NodeView> AskRedis()
    {
        var socket = $"{parameter("rundir") ?? "/var/run/redis"}/{parameter("socket_name") ?? "redis.sock"}";
        var info = Run(
            "redis-cli", parameter("client_bin") ?? "/usr/bin/redis-cli",
            ["-s", socket, "-r", "2", "-i", "1.2", "info", "replication"], ("REDISCLI_AUTH", ReadRedisPassword()));
        // It also exits with 0 if it may not ask.
        if (FindValues(info, "master_repl_offset") is not [var first, ..] || ToNumber(first) is not { } goal)
            throw new ToolFailedException("redis-cli", null, "it does not show the replication");
        // Like slave0:ip=192.0.2.2,port=6379,state=online,offset=1400,lag=0
        var connected = info.Split("connected_slaves:")[^1].Split('\n').Select(line => line.Trim().Split(','));
        var caughtUp = connected.Count(fields => fields.Contains("state=online")
            && fields.Any(field => field.Split('=') is ["offset", var offset] && ToNumber(offset) >= goal));
        return caughtUp >= replicas.Count ? replicas : [];
    }

    /// <summary>The health 2 means that all databases of a replica with synchronous commit are synchronized.</summary>
    public IEnumerable<NodeView> AskSqlServer()
    {
        var group = (parameter("ag_name") ?? "").Replace("'", "''", StringComparison.Ordinal);
        var query = "set nocount on; select r.replica_server_name from sys.availability_groups g "
            + "join sys.availability_replicas r on r.group_id = g.group_id "
            + "join sys.dm_hadr_availability_replica_states s on s.replica_id = r.replica_id "
            + $"where g.name = N'{group}' and r.availability_mode = 1 and s.connected_state = 1 "
            + "and s.synchronization_health = 2";
        string[] places = ["/opt/mssql-tools18/bin/sqlcmd", "/opt/mssql-tools/bin/sqlcmd"];
        // The name and the password: ReadCredentialsFile() in mssqlcommon/lib.go of mssql-server-ha.
        var login = ReadLines(parameter("monitoring_credentials_file") ?? "/var/opt/mssql/secrets/passwd");
        return FindNamed(Run(
            "sqlcmd", Array.Find(places, File.Exists) ?? "sqlcmd",
            ["-S", $"localhost,{parameter("port") ?? "1433"}", "-C", "-b", "-h", "-1", "-W", "-Q", query],
            ("SQLCMDUSER", login.ElementAtOrDefault(0)), ("SQLCMDPASSWORD", login.ElementAtOrDefault(1))));
    }

    // Under load, a replica is never at the same position as its primary. So it gets a second to reach the position of
    // now. Each command is a transaction of its own, and so sees new positions.
    private IEnumerable<NodeView> AskPostgresql(string owner, string psql, params (string, string?)[] environment)
    {
        const string Goal = "current_setting('pcmk_kpatch.goal')::pg_lsn";
        string[] arguments =
        [
            "--user", owner, "--", psql, "--no-psqlrc", "--no-password", "--no-align", "--tuples-only",
            "--set=ON_ERROR_STOP=1",
            "--command=select set_config('pcmk_kpatch.goal', pg_current_wal_flush_lsn()::text, false) is null",
            $"--command=select pg_sleep(1) from pg_stat_replication where flush_lsn < {Goal} limit 1",
            $"--command=select application_name from pg_stat_replication where flush_lsn >= {Goal}",
        ];
        return FindNamed(Run("psql", "runuser", arguments, environment));
    }

    private string AskMysql(NodeView replica) => Run(
        "mysql", parameter("client_binary") ?? "mysql",
        [
            // A password in /root/.my.cnf would win.
            "--no-defaults", "--protocol=tcp", "--connect-timeout=5", "--vertical", "--execute=SHOW SLAVE STATUS",
            $"--host={replica.Published($"{resource}_mysql_master_IP") ?? replica.Name}",
            $"--port={parameter("replication_port") ?? "3306"}", $"--user={parameter("replication_user") ?? "root"}",
            .. parameter("replication_master_ssl_ca") is { } authority ? [$"--ssl-ca={authority}"] : (string[])[],
        ],
        ("MYSQL_PWD", parameter("replication_passwd")));

    // No program of Redis prints it without it. This is what the agent takes: the end of heartbeat/redis.in.
    private string? ReadRedisPassword()
    {
        const string Name = "requirepass";
        var usual = File.Exists("/etc/redis.conf") ? "/etc/redis.conf" : "/etc/redis/redis.conf";
        return ReadLines(parameter("config") ?? usual).Select(line => line.Trim())
            .LastOrDefault(line => line.StartsWith(Name, StringComparison.Ordinal))?[Name.Length..].Trim();
    }

    // If it cannot be read, the tool says whether it was needed.
    private static string[] ReadLines(string path) =>
        Fact.Try(() => Files.ReadText(path)).OrNull()?.ReplaceLineEndings("\n").Split('\n') ?? [];

    private IEnumerable<NodeView> FindNamed(string lines) =>
        replicas.Where(replica => lines.Split('\n').Any(line => IsNamed(replica, line.Trim())));

    // One of the two may lack the domain.
    private static bool IsNamed(NodeView node, string name) =>
        $"{node.Name}.".StartsWith($"{name}.", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith($"{node.Name}.", StringComparison.OrdinalIgnoreCase);

    // Of the lines "name: value".
    private static List<string> FindValues(string text, string name) =>
    [
        .. text.Split('\n').Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts.Length == 2 && parts[0] == name).Select(parts => parts[1]),
    ];

    private static long? ToNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    // The failure is published. So it has neither the arguments, nor what the tool has printed (law 17).
    private static string Run(
        string name, string program, string[] arguments, params (string Name, string? Value)[] environment)
    {
        var set = environment.Where(one => one.Value is not null).ToDictionary(one => one.Name, one => one.Value!);
        ToolAnswer answer;
        try
        {
            answer = Tool.TryRun(program, arguments, s_deadline, set);
        }
        catch (ToolFailedException e)
        {
            throw new ToolFailedException(name, null, e.TooSlow ? Tool.NoAnswer(s_deadline) : "it cannot be started");
        }

        return answer.ExitCode == 0
            ? answer.Output
            : throw new ToolFailedException(name, answer.ExitCode, "it cannot ask with the parameters of the resource");
    }
}
