using PcmkKpatch.Databases;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// The tools that cannot run here: DRBD needs its kernel module, and SQL Server is no package of Debian. The others are
/// asked in test_postgresql.py and test_replicas.py.
/// </summary>
internal sealed class DatabaseToolsTests
{
    private const string Primary = "r0 role:Primary\n  disk:UpToDate\n";
    private const string Good = " role:Secondary\n    peer-disk:UpToDate\n";

    [TestCase(Primary + "  elm" + Good + "  fir" + Good, "elm fir")]
    [TestCase(Primary + "  elm.example" + Good + "  fir connection:Connecting\n", "elm")]
    [TestCase(Primary + "  elm role:Secondary\n    replication:SyncSource peer-disk:Inconsistent done:4.2\n", "")]
    [TestCase(Primary + "  elm role:Secondary\n    volume:0 peer-disk:UpToDate\n    volume:1 peer-disk:Outdated\n", "")]
    [TestCase(Primary + "  elm role:Secondary\n    peer-disk:Diskless\n  backup" + Good, "")]
    [TestCase(Primary + "  peer role:Secondary\n    replication:Established peer-disk:UpToDate\n", "elm fir")]
    [TestCase(Primary + "  peer connection:Connecting\n", "")]
    [TestCase(Primary, "")]
    public void a_peer_of_drbd_has_the_data_if_all_its_disks_are_up_to_date(string status, string nodes) =>
        With("drbdsetup", $"[ \"$*\" = 'status r0' ] && cat <<END\n{status}\nEND", () =>
            Assert.That(NamesOf(Tools(("drbd_resource", "r0")).AskDrbd()), Is.EqualTo(nodes)));

    [Test]
    public void sql_server_is_asked_with_the_login_of_the_agent() => With(
        "sqlcmd", "[ \"$SQLCMDUSER $SQLCMDPASSWORD\" = 'pacemaker a secret' ] && echo ELM", () =>
        {
            File.WriteAllText("/usr/sbin/login-file", "pacemaker\na secret\n");

            var caughtUp = Tools(("monitoring_credentials_file", "/usr/sbin/login-file")).AskSqlServer();

            Assert.That(NamesOf(caughtUp), Is.EqualTo("elm"));
        });

    [Test]
    public void a_failure_names_neither_the_parameters_nor_the_output() => With(
        "mysql", "echo \"$* $MYSQL_PWD\" | tee /dev/stderr; exit 1", () =>
        {
            var tools = Tools(("replication_user", "secret"), ("replication_passwd", "secret"));

            var failure = Assert.Throws<ToolFailedException>(() => tools.AskMysql());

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

    private static DatabaseTools Tools(params (string Name, string Value)[] parameters) =>
        new("db", name => parameters.FirstOrDefault(one => one.Name == name).Value,
            [Views.Node("elm"), Views.Node("fir")]);

    private static string NamesOf(IEnumerable<NodeView> nodes) => string.Join(' ', nodes.Select(node => node.Name));
}
