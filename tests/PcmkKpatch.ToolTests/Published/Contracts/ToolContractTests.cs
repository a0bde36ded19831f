using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// What tools answer to the calls of this program, for each exit code that they can give, and how the program must
/// react. The tools need a running cluster, systemd or GRUB, so scripts answer here. The answers come from the sources,
/// for Pacemaker of 2.0.5 to 3.0.1. Success, missing nodes and attributes, and stopped daemons were also seen on
/// one-node clusters of 2.0.5, 2.1.5 and 3.0.0. The other errors were not.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed partial class ToolContractTests
{
    private const string NotConnected = "Transport endpoint is not connected";

    private static IEnumerable<TestCaseData> Quorum =>
    [
        Row("quorum", new(0, "1\n"), true),
        Row("no quorum, until 2.1.6", new(106, "0\n"), false),
        Row("no quorum, since 2.1.7", new(0, "0\n"), false),
        Row("no cluster", new(102, "", "Connection to controller failed\n"), null),
        Row("an unknown reply", new(76), null),
        Row("an error of its own", new(70), null),
        Row("no reply in time, since 2.1.2", new(124), null),
        Row("no output", new(0), null),
    ];

    [TestCaseSource(nameof(Quorum))]
    [Category("Gate")]
    public void an_unknown_quorum_is_an_error(Reply reply, bool? quorum) => WithTools(() =>
    {
        Install("crm_node", reply);
        if (quorum is null)
            AssertFails(() => CrmNode.HasQuorum(), reply);
        else
            Assert.That(CrmNode.HasQuorum(), Is.EqualTo(quorum));
    });

    private static readonly string s_wholeCluster =
        Path.Combine(AppContext.BaseDirectory, "Golden", "2.1.5", "whole.crm_mon.xml");

    private static IEnumerable<TestCaseData> StatusOfDc =>
    [
        Row("idle, 2.0", new(0, "Status of crmd@n2: S_IDLE (ok)\n"), true),
        Row("idle, since 2.1.0", new(0, "Controller on n2 in state S_IDLE: ok\n"), true),
        Row("moving resources, 2.0", new(0, "Status of crmd@n2: S_TRANSITION_ENGINE (ok)\n"), false),
        Row("moving resources", new(0, "Controller on n2 in state S_TRANSITION_ENGINE: ok\n"), false),
        Row("checking the cluster for a long time", new(0, "Controller on n2 in state S_POLICY_ENGINE: ok\n"), false),
        Row("another node became the DC", new(0, "Controller on n2 in state S_NOT_DC: ok\n"), false),
        Row("the DC's controller restarted", new(0, "Controller on n2 in state S_PENDING: ok\n"), false),
        // A node that died or is unknown does not answer. The tool waits for 30 s, then exits with 124 (2.0) or 113.
        Row("the DC does not answer", new(113, Seconds: 30), false),
        Row("a node is called like a state", new(0, "Controller on S_1 in state S_IDLE: ok\n"), true),
        Row("a node is called S_IDLE", new(0, "Controller on S_IDLE in state S_PENDING: ok\n"), false),
        Row("the state is missing", new(0, "Controller on n2 in state unknown state: unknown\n"), null),
        Row("no cluster, 2.0", new(102, "", $"error: Could not connect to controller: {NotConnected}\n"), null),
        Row("no cluster", new(102, "", "error: Command failed: Connection refused\n"), null),
        Row("the controller exits", new(102, "", "error: Lost connection to controller\n"), null),
        Row("an unknown reply", new(76, "", "error: Bad reply from controller: Protocol violated"), null),
        Row("busy, 2.1", new(113, "", "error: Command failed: Resource temporarily unavailable\n"), null),
        Row("access denied", new(4, "", "error: Command failed: Permission denied\n"), null),
        Row("bad usage", new(64, "", "crmadmin: Unknown option --status\n"), null),
    ];

    // Unknown is the refusal cluster.unknown (PlanTests), and in a run the same step again.
    [TestCaseSource(nameof(StatusOfDc))]
    public void the_dc_is_idle_only_if_it_says_so(Reply reply, bool? isIdle)
    {
        var mon = CrmMon.Parse(new StringReader(File.ReadAllText(s_wholeCluster)));
        var cluster = new PacemakerCluster(() => "node1", () => mon);
        WithTools(() =>
        {
            Install("crm_node", new Reply(0, "1\n"));
            Install("crmadmin", reply);
            if (isIdle is null)
                AssertFails(() => cluster.Read(), reply);
            else
                Assert.That(cluster.Read().IsDcIdle, Is.EqualTo(isIdle));
        });
    }

    private static IEnumerable<TestCaseData> NamesOfDc =>
    [
        Row("a DC", new(0, "Designated Controller is: n2\n"), true),
        Row("none, until 2.1.4", new(0, "Designated Controller is: <null>\n"), false),
        Row("none, since 2.1.5", new(0, "Designated Controller is: not yet elected\n"), false),
        Row("the DC does not answer", new(124, Seconds: 30), false),
        Row("no cluster", new(102, "", $"error: Could not connect to controller: {NotConnected}\n"), false),
    ];

    [TestCaseSource(nameof(NamesOfDc))]
    public void without_a_dc_the_cluster_is_not_idle(Reply reply, bool isIdle) => WithTools(() =>
    {
        // Only n2 answers.
        const string Status = """
            case "$1 $2" in
                "--status n2") exec echo "Controller on n2 in state S_IDLE: ok" ;;
                --status*) exec sleep 30 ;;
            esac
            """;
        Shell.WriteProgram("/usr/sbin/crmadmin", $"{Status}\n{reply.Script}");
        Assert.That(PacemakerCluster.IsIdle(), Is.EqualTo(isIdle));
    });

    // After a change, the DC sleeps for a second, and answers before it has checked the cluster.
    [Test]
    public void a_dc_that_is_checking_the_cluster_is_asked_again() => WithTools(() =>
    {
        Shell.WriteProgram("/usr/sbin/crmadmin", """
            mkdir /run/asked 2>/dev/null && state=S_POLICY_ENGINE || state=S_IDLE
            echo "Controller on n2 in state $state: ok"
            """);
        Assert.That(PacemakerCluster.IsIdle("n2"), Is.True);
    });

    // A resource that crm_mon still showed as stopped may run when the DC says that it has finished.
    [Test]
    public void the_dc_is_not_idle_if_it_finished_only_after_crm_mon() => WithTools(() =>
    {
        Reply busy = new(0, "Controller on n2 in state S_TRANSITION_ENGINE: ok\n");
        Reply idle = new(0, "Controller on n2 in state S_IDLE: ok\n");
        var mon = CrmMon.Parse(new StringReader(File.ReadAllText(s_wholeCluster)));
        var cluster = new PacemakerCluster(() => "node1", () =>
        {
            Install("crmadmin", idle);
            return mon;
        });
        Install("crm_node", new Reply(0, "1\n"));
        cluster.Read();
        Install("crmadmin", busy);
        Assert.That(cluster.Read().IsDcIdle, Is.False);
        Assert.That(cluster.Read().IsDcIdle, Is.True);
    });

    private static IEnumerable<TestCaseData> FenceDevices =>
    [
        Row("two devices, 2.0", Devices("Registered fence devices", "fence2", "fence"), "fence2 fence"),
        Row("two devices", Devices("registered fence devices", "fence2", "fence"), "fence2 fence"),
        // So it is also if the node is unknown, and until a fencer that has just started has read the CIB.
        Row("no device", Devices("registered fence devices"), ""),
        Row("no cluster", Problem(102, $"Could not connect to fencer: {NotConnected}"), null),
        Row("the fencer exits", Unlisted(71, "Communication error on send"), null),
        Row("an unknown reply", Unlisted(76, "No message of desired type"), null),
        Row("bad usage", new(64, "", "stonith_admin: Unknown option --list\n"), null),
        Row("no output", new(0), null),
        Row("half its output", new(0, "<pacemaker-result><list name=\"devices\" count=\"0\"/>"), null),
    ];

    // Unknown is the refusal fencing.unknown (PlanTests).
    [TestCaseSource(nameof(FenceDevices))]
    public void a_failure_to_list_fence_devices_is_an_error(Reply reply, string? devices) => WithTools(() =>
    {
        Install("stonith_admin", reply);
        foreach (var ask in (Func<IReadOnlyList<string>>[])[StonithAdmin.Registered, () => StonithAdmin.Able("n1")])
        {
            if (devices is null)
                AssertFails(() => ask(), reply);
            else
                Assert.That(string.Join(' ', ask()), Is.EqualTo(devices));
        }
    });

    private static Reply Devices(string title, params string[] devices)
    {
        var items = string.Concat(devices.Select(device => $"<item name=\"device\">{device}</item>"));
        var list = $"<list name=\"{title}\" count=\"{devices.Length}\">{items}</list>";
        return new Reply(0, $"<pacemaker-result>{list}<status code=\"0\" message=\"OK\"/></pacemaker-result>");
    }

    // With --output-as=xml, errors are part of the output.
    private static Reply Problem(int exitCode, string error)
    {
        var status = $"<status code=\"{exitCode}\" message=\"\"><errors><error>{error}</error></errors></status>";
        return new Reply(exitCode, $"<pacemaker-result>{status}</pacemaker-result>");
    }

    private static Reply Unlisted(int exitCode, string why) =>
        Problem(exitCode, $"Failed to list registered devices: {why}");

    private static TestCaseData Row(string name, Reply reply, object? expected) =>
        new TestCaseData(reply, expected).SetArgDisplayNames(name);

    // The error must name the exit code, because the log and the refusals quote it. Or it says what to do.
    private static void AssertFails(Action call, Reply reply)
    {
        var failure = Assert.Throws<ToolFailedException>(call);
        if (reply.ExitCode != 0 && !failure!.Message.EndsWith("Start it: pcs cluster start", StringComparison.Ordinal))
            Assert.That(failure.ExitCode, Is.EqualTo(reply.ExitCode), failure.Message);
    }

    // Runs the test in a thread with its own /usr/sbin and /run.
    private static void WithTools(Action test) => MountNamespace.Run(() =>
    {
        Paths.Prepare();
        test();
    }, "/usr/sbin");

    private static void Install(string tool, Reply reply) => Shell.WriteProgram($"/usr/sbin/{tool}", reply.Script);

    /// <summary>How a tool answers, and how long it takes.</summary>
    internal sealed record Reply(int ExitCode, string Output = "", string Errors = "", int Seconds = 0)
    {
        public string Script =>
            $"sleep {Seconds}; printf %s {Quote(Output)}; printf %s {Quote(Errors)} >&2; exit {ExitCode}";

        private static string Quote(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
    }
}
