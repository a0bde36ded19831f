using PcmkKpatch.Databases;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// The tools that cannot run here: DRBD needs its kernel module, and SQL Server is no package of Debian. The others are
/// asked in the folder Servers.
/// </summary>
internal sealed class DatabaseToolsTests
{
    private const string Primary = "r0 role:Primary\n  disk:UpToDate\n";
    private const string Elm = "  elm role:Secondary\n    ";
    private const string Good = " role:Secondary\n    peer-disk:UpToDate\n";

    [TestCase(Primary + "  elm" + Good + "  fir" + Good, "CaughtUp CaughtUp")]
    [TestCase(Primary + "  elm.example" + Good + "  fir connection:Connecting\n", "CaughtUp Behind")]
    [TestCase(Primary + Elm + "replication:SyncSource peer-disk:Inconsistent done:4.2\n", "Behind Behind")]
    [TestCase(Primary + Elm + "volume:0 peer-disk:UpToDate\n    volume:1 peer-disk:Outdated\n", "Behind Behind")]
    [TestCase(Primary + Elm + "peer-disk:Diskless\n  backup" + Good, "Behind Unknown")]
    [TestCase(Primary + "  peer role:Secondary\n    replication:Established peer-disk:UpToDate\n", "CaughtUp CaughtUp")]
    [TestCase(Primary + "  peer connection:Connecting\n", "Behind Behind")]
    [TestCase(Primary, "Behind Behind")]
    public void a_peer_of_drbd_has_the_data_if_all_its_disks_are_up_to_date(string status, string states) =>
        With("drbdsetup", $"[ \"$*\" = 'status r0' ] && cat <<END\n{status}\nEND", () =>
            Assert.That(Ask(new Drbdsetup("db", Of(("drbd_resource", "r0")))), Is.EqualTo(states)));

    [Test]
    public void all_resources_of_drbd_are_read_without_their_clients()
    {
        const string Status = Primary + Elm + "replication:SyncSource peer-disk:Inconsistent\n"
            + "  fir role:Secondary\n    peer-disk:Diskless peer-client:yes\n\n"
            + "r1 role:Secondary\n  volume:0 disk:UpToDate\n  volume:1 disk:Outdated\n  elm" + Good;
        static string Show(DrbdResource one) =>
            $"{one.Name} {one.IsPrimary} {string.Join(',', one.Disks)} {one.Peers.Single().HasData}";

        With("drbdsetup", $"cat <<END\n{Status}\nEND", () => Assert.That(
            Drbdsetup.ReadAll().Select(Show),
            Is.EqualTo((string[])["r0 True UpToDate False", "r1 False UpToDate,Outdated True"])));
        With("drbdsetup", "echo '# No currently configured DRBD found.'", () =>
            Assert.That(Drbdsetup.ReadAll(), Is.Empty));
    }

    [TestCase("ELM", "CaughtUp Unknown")]
    [TestCase("fir|behind", "Unknown Behind")]
    public void sql_server_is_asked_with_the_login_of_the_agent(string row, string states) => With(
        "sqlcmd", $"[ \"$SQLCMDUSER $SQLCMDPASSWORD\" = 'pacemaker a secret' ] && echo '{row}'", () =>
        {
            File.WriteAllText("/usr/sbin/login-file", "pacemaker\na secret\n");

            var tool = new Sqlcmd(Of(("monitoring_credentials_file", "/usr/sbin/login-file")));

            Assert.That(Ask(tool), Is.EqualTo(states));
        });

    // MySQL is no package of Debian either. Since 8.4, it only knows these words.
    [TestCase(157, "CaughtUp CaughtUp")]
    [TestCase(156, "Behind Behind")]
    public void a_new_mysql_is_asked_in_its_own_words(int received, string states) => With(
        "mysql",
        $"""
        case $* in
            *'SHOW BINARY LOG STATUS'*) printf 'Id: 1\nFile: binlog.000002\nPosition: 157\n' ;;
            *'SHOW REPLICA STATUS'*) printf '%s\n' 'Source_Log_File: binlog.000002' 'Read_Source_Log_Pos: {received}' \
                'Replica_IO_Running: Yes' 'Replica_SQL_Running: Yes' 'Seconds_Behind_Source: 0' 'Source_Server_Id: 1' ;;
            *) exit 1 ;;
        esac
        """,
        () => Assert.That(Ask(new MysqlClient("db", Of())), Is.EqualTo(states)));

    [Test]
    public void a_failure_names_neither_the_parameters_nor_the_output() => With(
        "mysql", "echo \"$* $MYSQL_PWD\" | tee /dev/stderr; exit 1", () =>
        {
            var tool = new MysqlClient("db", Of(("replication_user", "secret"), ("replication_passwd", "secret")));

            var failure = Assert.Throws<ToolFailedException>(() => Ask(tool));

            Assert.That(failure!.Message, Does.Contain("mysql: exit code 1").And.Not.Contain("secret"));
        });

    [TestCase("/usr/share/pcmk-kpatch/hooks/pgsql \"$@\" || exit", true)]
    [TestCase("# /usr/share/pcmk-kpatch/hooks/pgsql \"$@\"", false)]
    [TestCase("exit 0", false)]
    public void your_hook_counts_if_it_calls_ours(string script, bool counts) => With("hook", script, () => Assert.That(
        new Replicas(null!, null!).IsCalledBy("/usr/share/pcmk-kpatch/hooks/pgsql", "/usr/sbin/hook"),
        Is.EqualTo(counts)));

    private static void With(string program, string script, Action test) => MountNamespace.Run(() =>
    {
        Shell.WriteProgram($"/usr/sbin/{program}", script);
        test();
    }, "/usr/sbin");

    /// <summary>The parameters of a resource.</summary>
    public static Func<string, string?> Of(params (string Name, string Value)[] parameters) =>
        name => parameters.FirstOrDefault(one => one.Name == name).Value;

    private static string Ask(DatabaseTool tool) => string.Join(' ', tool.Ask([Views.Node("elm"), Views.Node("fir")]));
}
