namespace PcmkKpatch.Databases;

/// <summary>
/// Asks MySQL or MariaDB. Only a replica knows what it has received. The agents need the same login on every node:
/// set_master() in heartbeat/mysql and heartbeat/mariadb.in.
/// </summary>
internal sealed class MysqlClient(string resource, Func<string, string?> parameter) : DatabaseTool(parameter)
{
    // The agents let a replica apply what it has received before they promote it.
    private const int MostSecondsBehind = 5;

    /// <summary>Under load, a replica is never where its primary is. So it gets a second to get there.</summary>
    public override IEnumerable<ReplicaState> Ask(IReadOnlyList<NodeView> replicas)
    {
        var goal = ReadPosition();
        List<Fact<ReplicaState>> answers = [.. replicas.Select(replica => Fact.Try(() => Ask(replica, goal)))];
        if (answers.TrueForAll(answer => answer.Unknown is not null))
            throw new ToolFailedException($"on {replicas[0].Name}", null, answers[0].Unknown!);
        return answers.Select(answer => answer.IsKnown(out var state, out _) ? state : ReplicaState.Unknown);
    }

    // Each distribution has its own default for the socket, and gives the same to the agent and to the client.
    private Position ReadPosition()
    {
        string[] server = Parameter("socket") is { } socket ? [$"--socket={socket}"] : [];
        const string Id = "SELECT @@server_id AS Id;";
        var status = Call(server, $"{Id} SHOW MASTER STATUS", $"{Id} SHOW BINARY LOG STATUS");
        return Position.Of(FindValues(status, "Id"), FindValues(status, "File"), FindValues(status, "Position"))
            ?? throw new ToolFailedException("mysql", null, "it does not show the position of the binary log");
    }

    private ReplicaState Ask(NodeView replica, Position goal)
    {
        string[] server =
        [
            "--protocol=tcp", $"--host={replica.Published($"{resource}_mysql_master_IP") ?? replica.Name}",
            $"--port={Parameter("replication_port") ?? "3306"}",
            .. Parameter("replication_master_ssl_ca") is { } authority ? [$"--ssl-ca={authority}"] : (string[])[],
        ];
        ReplicaState Read(string first) =>
            Compare(Call(server, $"{first}SHOW SLAVE STATUS", $"{first}SHOW REPLICA STATUS"), goal);
        return Read("") is var state and not ReplicaState.Behind ? state : Read("DO SLEEP(1); ");
    }

    // Seconds_Behind_Master only covers what the replica has received. Over a slow link it is 0.
    private static ReplicaState Compare(string status, Position goal)
    {
        List<string> Find(string name) => FindValues(
            status, name,
            name.Replace("Master", "Source", StringComparison.Ordinal)
                .Replace("Slave", "Replica", StringComparison.Ordinal));
        if (!Find("Slave_IO_Running").Contains("Yes") || !Find("Slave_SQL_Running").Contains("Yes"))
            return ReplicaState.Behind;
        var received = Position.Of(Find("Master_Server_Id"), Find("Master_Log_File"), Find("Read_Master_Log_Pos"));
        // It may have several sources, or copy from another replica.
        if (received?.Server != goal.Server)
            return ReplicaState.Unknown;
        var hasAll = (received.File, received.Offset).CompareTo((goal.File, goal.Offset)) >= 0;
        return CaughtUpIf(hasAll && Find("Seconds_Behind_Master") is [var lag] && ToNumber(lag) <= MostSecondsBehind);
    }

    // MySQL 8.4 only knows the new words, and MariaDB before 10.5 only the old ones.
    private string Call(string[] server, string oldWords, string newWords)
    {
        try
        {
            return Call(server, oldWords);
        }
        catch (ToolFailedException e) when (e.ExitCode is not null)
        {
            return Call(server, newWords);
        }
    }

    private string Call(string[] server, string statements) => Run(
        "mysql", Parameter("client_binary") ?? "mysql",
        [
            // A password in /root/.my.cnf would win.
            "--no-defaults", "--connect-timeout=5", "--vertical", $"--execute={statements}",
            $"--user={Parameter("replication_user") ?? "root"}", .. server,
        ],
        [("MYSQL_PWD", Parameter("replication_passwd"))]);

    // A place in the binary log of a server. Its files are named like bin.000012.
    private sealed record Position(string Server, long File, long Offset)
    {
        public static Position? Of(List<string> servers, List<string> files, List<string> offsets) =>
            (servers, files, offsets) is ([var server], [var file], [var offset])
            && (ToNumber(file.Split('.')[^1]), ToNumber(offset)) is ({ } number, { } bytes)
                ? new(server, number, bytes)
                : null;
    }
}
