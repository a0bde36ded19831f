using PcmkKpatch.Databases;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Pacemaker.DatabaseToolsTests;

namespace PcmkKpatch.ToolTests.Servers;

/// <summary>A real primary and its replica "elm", each on its port. They run in the tree "postgresql".</summary>
[Category("Server")]
internal sealed class PostgresqlServerTests : IDisposable
{
    private const string Primary = "5441";
    private const string Replica = "5442";

    private readonly TempFolder _folder = new();

    [OneTimeSetUp]
    public void Start()
    {
        Shell.Script("chown postgres \"$1\"", _folder.Path);
        AsOwner($"""
            initdb --no-sync --auth=trust -D {Primary}
            echo "unix_socket_directories = '$PWD'" >>{Primary}/postgresql.conf
            pg_ctl -D {Primary} -o '-p {Primary}' -l {Primary}.log -w start
            psql -p {Primary} -c 'create table entries (number int)' -c "create user watcher" \
                -c "create user copier replication password 'a secret'"
            pg_basebackup -p {Primary} --no-sync -c fast -D {Replica}
            sed -i '1i host all all all reject\nhost replication copier all scram-sha-256' {Primary}/pg_hba.conf
            pg_ctl -D {Primary} reload
            touch {Replica}/standby.signal
            login="host=127.0.0.1 port={Primary} user=copier password=''a secret'' application_name=elm"
            echo "primary_conninfo = '$login'" >>{Replica}/postgresql.conf
            pg_ctl -D {Replica} -o '-p {Replica}' -l {Replica}.log -w start
            """);
    }

    [SetUp]
    public void WaitUntilCaughtUp() => Assert.That(() => Ask(Paf(Primary)), Becomes("CaughtUp Behind"));

    [OneTimeTearDown]
    public void Stop() => AsOwner($"for data in {Replica} {Primary}; do pg_ctl -D $data -m immediate stop; done");

    public void Dispose() => _folder.Dispose();

    [Test]
    public void a_replica_that_streams_but_lacks_a_commit_is_behind()
    {
        var receiver = Sql(Replica, "select pid from pg_stat_wal_receiver");
        AsOwner($"kill -STOP {receiver}");
        Sql(Primary, "insert into entries values (1)");

        var states = Ask(Paf(Primary));

        AsOwner($"kill -CONT {receiver}");
        Assert.That(states, Is.EqualTo("Behind Behind"));
    }

    [Test]
    public void the_owner_asks_and_what_is_hidden_from_the_monitor_user_is_unknown()
    {
        var pgsql = new Psql(
            Of(("socketdir", _folder.Path), ("pgport", Primary), ("monitor_user", "watcher")), isPaf: false);
        Assert.That(Ask(pgsql), Is.EqualTo("CaughtUp Behind"));

        AsOwner($"sed -i '1i local template1 postgres reject' {Primary}/pg_hba.conf; pg_ctl -D {Primary} reload");

        Assert.That(() => Ask(pgsql), Becomes("Unknown Behind"));
    }

    [TestCase("", "on", "0 *")]
    [TestCase("elm, fir", "on", "1 elm fir")]
    [TestCase("ANY 2 (\\\"elm\\\", fir)", "remote_apply", "2 elm fir")]
    [TestCase("*", "local", "0 *")]
    public void both_servers_know_which_replicas_the_primary_waits_for(string names, string commit, string rule)
    {
        Set(Primary, names, commit);
        try
        {
            Assert.That(() => ReadRule(Primary), Becomes(rule));
            Assert.That(ReadRule(Replica), Is.EqualTo(rule));
        }
        finally
        {
            Set(Primary, "", "on");
        }
    }

    [Test]
    public void a_replica_that_cannot_log_in_to_its_primary_takes_its_own_setting()
    {
        Set(Replica, "fir", "on");
        Assert.That(ReadRule(Replica), Is.EqualTo("0 *"));
        Sql(Primary, "alter user copier nologin");

        var rule = ReadRule(Replica);

        Sql(Primary, "alter user copier login");
        Assert.That(rule, Is.EqualTo("1 fir"));
    }

    private static NUnit.Framework.Constraints.DelayedConstraint Becomes(string text) =>
        Is.EqualTo(text).After(60_000, 100);

    private static string Ask(Psql tool) => string.Join(' ', tool.Ask([Views.Node("elm"), Views.Node("fir")]));

    private Psql Paf(string port) => new(Of(("pghost", _folder.Path), ("pgport", port)), isPaf: true);

    private string ReadRule(string port)
    {
        var rule = Paf(port).ReadCommitRule(isPrimary: port == Primary);
        return $"{rule.Count} {string.Join(' ', rule.Names)}";
    }

    private void Set(string port, string names, string commit)
    {
        Sql(port, $"alter system set synchronous_standby_names = '{names}'");
        Sql(port, $"alter system set synchronous_commit = {commit}");
        Sql(port, "select pg_reload_conf()");
    }

    private string Sql(string port, string statement) => AsOwner($"psql -At -p {port} -c \"{statement}\"");

    private string AsOwner(string script)
    {
        var whole = $"cd {_folder.Path}; export PGHOST=$PWD PATH=$(echo /usr/lib/postgresql/*/bin):$PATH\n{script}";
        var answer = Shell.Run("runuser", ["--user", "postgres", "--", "sh", "-ec", whole]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output.Trim();
    }
}
