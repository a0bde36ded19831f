namespace PcmkKpatch.Databases;

/// <summary>Asks PostgreSQL, as the user of the operating system who owns it.</summary>
internal sealed class Psql(Func<string, string?> parameter, bool isPaf) : DatabaseTool(parameter)
{
    private const string Goal = "current_setting('pcmk_kpatch.goal')::pg_lsn";

    // Under load, a replica is never at the same position as its primary. So it gets a second to reach the position of
    // now. A user without the right to see the positions gets the rows all the same, with only the names.
    private const string Positions = $"""
        select set_config('pcmk_kpatch.goal', pg_current_wal_flush_lsn()::text, false) as goal \gset
        select pg_sleep(1) from pg_stat_replication where flush_lsn < {Goal} limit 1;
        select application_name, case when state is null then 'hidden' when flush_lsn >= {Goal} then 'there'
            else 'behind' end from pg_stat_replication;
        """;

    // A connection for replication only knows this word in capitals.
    private const string Settings = """
        SHOW synchronous_commit;
        SHOW synchronous_standby_names;
        """;

    // A replica may only log in to its primary for replication, and that allows SHOW. The agents must not take this
    // connection for the replica, so it has another name. Before PostgreSQL 12, primary_conninfo is no setting.
    private const string ToPrimary = """
        select coalesce(current_setting('primary_conninfo', true), conninfo)
            || ' application_name=pcmk-kpatch replication=true connect_timeout=5' as login
            from pg_stat_wal_receiver \gset
        \connect -reuse-previous=off :login

        """;

    /// <summary>The agents give a replica the name of its node. One without a row is not connected.</summary>
    public override IEnumerable<ReplicaState> Ask(IReadOnlyList<NodeView> replicas)
    {
        var rows = Call(Positions);
        return replicas.Select(replica => FindRows(rows, replica)).Select(states =>
            states.Contains("hidden") ? ReplicaState.Unknown : CaughtUpIf(states.Contains("there")));
    }

    /// <summary>
    /// If a replica cannot ask its primary, its own settings count. They were copied from there, and may be in force at
    /// any moment.
    /// </summary>
    public override CommitRule ReadCommitRule(bool isPrimary)
    {
        var ofPrimary = isPrimary ? null : Fact.Try(() => Call(ToPrimary + Settings)).OrNull();
        return (ofPrimary ?? Call(Settings)).Split('\n') switch
        {
            ["off" or "local", ..] => CommitRule.None,
            [{ Length: > 0 }, var names, ..] => CommitRule.OfPostgresql(names),
            _ => throw new ToolFailedException("psql", null, "it does not show synchronous_standby_names"),
        };
    }

    // pgsql asks about the replicas as the owner: exec_sql(). Its monitor_user may be unable to see them.
    private string Call(string script)
    {
        if (isPaf)
            return Call(script, Parameter("system_user"), $"{Parameter("bindir") ?? "/usr/bin"}/psql", user: null);
        var (owner, psql) = (Parameter("pgdba"), Parameter("psql") ?? "/usr/bin/psql");
        try
        {
            return Call(script, owner, psql, user: null);
        }
        catch (ToolFailedException e) when (!e.TooSlow && Parameter("monitor_user") is { } user)
        {
            return Call(script, owner, psql, user);
        }
    }

    // Each command of the script is a transaction of its own, and so sees new positions.
    private string Call(string script, string? owner, string psql, string? user)
    {
        string[] options = ["--no-psqlrc", "--no-password", "--quiet", "--no-align", "--tuples-only"];
        var host = isPaf ? Parameter("pghost") ?? "/tmp" : Parameter("pghost") ?? Parameter("socketdir");
        return Run(
            "psql", "runuser", ["--user", owner ?? "postgres", "--", psql, .. options, "--set=ON_ERROR_STOP=1"],
            [
                ("PGHOST", host),
                ("PGPORT", Parameter("pgport")),
                ("PGDATABASE", isPaf ? "postgres" : Parameter("pgdb") ?? "template1"),
                ("PGUSER", user),
                ("PGPASSWORD", user is null ? null : Parameter("monitor_password")),
            ],
            input: script);
    }
}
