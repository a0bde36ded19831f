using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>sbd's files and unit. Neither sbd nor systemd runs here, so scripts give their answers.</summary>
internal sealed class SbdTests
{
    // Written by sbd 1.5.2, for a disk that is gone and one that was created with -1 60 -4 130.
    private const string Dump =
        """
        [ "$*" = '-d /dev/gone -d /dev/loop0 dump' ] || exit 2
        cat <<end
        ==Dumping header on disk /dev/gone
        ==Dumping header on disk /dev/loop0
        Header version     : 2.1
        UUID               : f7b2be5d-98ff-4a68-b665-7e4fef113416
        Number of slots    : 255
        Sector size        : 512
        Timeout (watchdog) : 60
        Timeout (allocate) : 2
        Timeout (loop)     : 1
        Timeout (msgwait)  : 130
        ==Header on disk /dev/loop0 is dumped
        end
        echo '== disk /dev/gone unreadable!' >&2
        exit 1
        """;

    private const string TwoNodes =
        """
        printf '%s\n' 'Nodes: 2' 'Node ID: 1' 'Expected votes: 2' 'Total votes: 2' 'Quorum: 1' \
            'Flags: 2Node Quorate WaitForAll' 'Membership information' '1 1 10.0.0.1 (local)' '2 1 10.0.0.2'
        """;

    private const string Disks = "SBD_DEVICE=\"/dev/gone;/dev/loop0\"\n";

    [TestCase("SBD_WATCHDOG_TIMEOUT=15\n", 15)]
    [TestCase(" SBD_WATCHDOG_TIMEOUT = '30 S' \r\n", 30)]
    [TestCase("export SBD_WATCHDOG_TIMEOUT=30\n", 5)]
    [TestCase(Disks + "SBD_WATCHDOG_TIMEOUT=15\n", 60)]
    public void a_disk_decides_the_timeout_of_the_watchdog(string file, int seconds) =>
        With(file, () => Assert.That(Sbd.ReadWatchdog().TotalSeconds, Is.EqualTo(seconds)));

    [TestCase("PCMK_node_start_state = Online\n", "online")]
    [TestCase("PCMK_node_start_state=standby\nPCMK_node_start_state=\"DEFAULT\"\n", "default")]
    [TestCase("PCMK_node_start_state=\n", "default")]
    public void pacemaker_also_gets_its_start_state_from_the_file_of_sbd(string file, string state) =>
        With(file, () => Assert.That(PacemakerSettings.ReadStartState(), Is.EqualTo(state)));

    [Test]
    public void without_a_readable_disk_the_timeout_is_unknown() =>
        With("SBD_DEVICE=/dev/gone\n", () => Assert.Throws<ToolFailedException>(() => Sbd.ReadWatchdog()));

    [TestCase(Disks + "SBD_DELAY_START=yes\n", "1min 30s", "reboot.sbd-delay")]
    [TestCase(Disks + "SBD_DELAY_START=yes\n", "2min 10.500000s", "")]
    [TestCase("SBD_DELAY_START=yes\n", "1min 30s", "")]
    [TestCase("SBD_DELAY_START=600\n", "10min", "reboot.sbd-delay")]
    [TestCase("SBD_DELAY_START=600\n", "infinity", "")]
    [TestCase("SBD_DELAY_START=600\n", "soon", "reboot.unknown")]
    [TestCase("SBD_DELAY_START=no\n", "soon", "")]
    public void the_delay_of_sbd_must_fit_into_its_start(string file, string timeout, string ids) => With(file, () =>
    {
        Systemctl(timeout, disabled: "none");
        Assert.That(CheckStart(), Is.EqualTo(ids));
    });

    [Test]
    public void a_running_quorum_device_must_start_at_boot() => With("", () =>
    {
        Systemctl("1min 30s", disabled: "corosync-qdevice.service");
        Assert.That(CheckStart(), Is.EqualTo("reboot.qdevice-disabled"));
    });

    [TestCase("true", "SBD_WATCHDOG_TIMEOUT=5\n", true)]
    [TestCase("true", null, true)]
    [TestCase("true", Disks, false)]
    [TestCase("false", "SBD_WATCHDOG_TIMEOUT=5\n", false)]
    public void two_node_does_not_help_if_sbd_has_no_disk(string hasWatchdog, string? file, bool isRefused)
    {
        using var cib = new CibFile("two-nodes");
        cib.SetProperty("have-watchdog", hasWatchdog);
        With(file, () =>
        {
            Shell.WriteProgram("/usr/sbin/corosync-quorumtool", TwoNodes);
            using var forecast = new PacemakerForecast();

            var ids = QuorumChecks.Check(forecast.Votes()).Select(issue => issue.Id);

            Assert.That(ids, Is.EqualTo(isRefused ? (string[])["survivable.quorum"] : []));
        });
    }

    [Test]
    public void a_quorum_device_that_runs_nowhere_shows_in_the_expected_votes()
    {
        var text = Shell.Script(TwoNodes).Output.Replace("Expected votes: 2", "Expected votes: 3")
            .Replace("2Node ", "");

        Assert.That(Votes.Parse(text).IsDeviceStopped(Tests.Views.Cluster));
    }

    private static string CheckStart() => string.Join(
        ' ', RebootSafety.CheckClusterStart(new ThisHost(() => "n1").ReadClusterStart([]), "n1").Select(i => i.Id));

    // All units run, and all but one are enabled.
    private static void Systemctl(string startTimeout, string disabled)
    {
        Directory.CreateDirectory("/run/systemd/system");
        Shell.WriteProgram("/usr/sbin/systemctl", $"""
            case $* in
                is-active*) echo active ;;
                get-default) echo pacemaker.service ;;
                *Triggers*) printf '%s\n' Id=pacemaker.service LoadState=loaded ;;
                *sbd.service*TimeoutStartUSec) echo 'TimeoutStartUSec={startTimeout}' ;;
                *{disabled}*) printf '%s\n' LoadState=loaded UnitFileState=disabled ;;
                *) printf '%s\n' LoadState=loaded UnitFileState=enabled ;;
            esac
            """);
    }

    private static void With(string? file, Action test) => MountNamespace.Run(() =>
    {
        Shell.WriteProgram("/usr/sbin/sbd", Dump);
        if (file is not null)
            File.WriteAllText("/etc/default/sbd", file);
        test();
    }, "/usr/sbin", "/etc");
}
