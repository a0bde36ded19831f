using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// systemctl and systemd-run of systemd 239 (RHEL 8), 252 (RHEL 9) and 257 (RHEL 10), and corosync-cmapctl of corosync
/// 2.4.6 to 3.1.10.
/// </summary>
internal sealed partial class ToolContractTests
{
    private const string NoFile = "No such file or directory\n";

    private static readonly Reply s_noBus = new(1, "", $"Failed to connect to bus: {NoFile}");
    private static readonly Reply s_systemdHangs = new(1, "", "Failed to get properties: Connection timed out\n");
    private static readonly Reply s_chroot = new(0, "", "Running in chroot, ignoring command\n");

    [TestCase("enabled", true)]
    [TestCase("enabled-runtime", false)]
    [TestCase("static", false)]
    [TestCase("disabled", false)]
    [TestCase("linked", false)]
    [TestCase("linked-runtime", false)]
    [TestCase("alias", false)]
    [TestCase("indirect", false)]
    [TestCase("generated", false)]
    [TestCase("transient", false)]
    [TestCase("bad", false)]
    public void a_unit_is_enabled_only_if_every_boot_starts_it(string state, bool isEnabled) => WithTools(() =>
    {
        Install("systemctl", new Reply(0, $"LoadState=loaded\nUnitFileState={state}\n"));
        var unit = SystemdUnits.Read("a.service");
        Assert.That((unit.Installed, unit.Enabled), Is.EqualTo((true, isEnabled)));

        // "is-enabled" exits with 0 or 1.
        Install("systemctl", new Reply(0, $"{state}\n"));
        Assert.That(BootFolder.IsServiceEnabled(), Is.EqualTo(isEnabled));
    });

    private static IEnumerable<TestCaseData> StatesAtBoot =>
    [
        Row("two units", new(0, "Id=a.service\nUnitFileState=\n\nId=b.mount\nUnitFileState=enabled\n"), "b.mount"),
        Row("disabled", new(0, "Id=a.service\nUnitFileState=disabled\n"), ""),
        Row("no bus", s_noBus, null),
        Row("systemd hangs", s_systemdHangs, null),
    ];

    [TestCaseSource(nameof(StatesAtBoot))]
    public void the_units_that_every_boot_starts_are_listed_or_unknown(Reply reply, string? enabled) => WithTools(() =>
    {
        Install("systemctl", reply);
        Assert.That(SystemdUnits.FindEnabled([]), Is.Empty);
        if (enabled is null)
            AssertFails(() => SystemdUnits.FindEnabled(["a", "b"]), reply);
        else
            Assert.That(string.Join(' ', SystemdUnits.FindEnabled(["a", "b"])), Is.EqualTo(enabled));
    });

    private static IEnumerable<TestCaseData> UnitsThatCannotStart =>
    [
        Row("not installed", new(0, "LoadState=not-found\nUnitFileState=\n"), "missing"),
        Row("masked", new(0, "LoadState=masked\nUnitFileState=masked\n"), "masked"),
        Row("masked until the next boot", new(0, "LoadState=masked\nUnitFileState=masked-runtime\n"), "masked"),
        Row("an invalid file", new(0, "LoadState=bad-setting\nUnitFileState=enabled\n"), null),
        Row("an unreadable file", new(0, "LoadState=error\nUnitFileState=enabled\n"), null),
        Row("no bus", s_noBus, null),
        Row("systemd hangs", s_systemdHangs, null),
        Row("a chroot", s_chroot, null),
    ];

    [TestCaseSource(nameof(UnitsThatCannotStart))]
    public void a_unit_that_cannot_start_is_missing_or_masked_or_unknown(Reply reply, string? state) => WithTools(() =>
    {
        Install("systemctl", reply);
        if (state is null)
        {
            AssertFails(() => SystemdUnits.Read("a.service"), reply);
            return;
        }

        var unit = SystemdUnits.Read("a.service");
        Assert.That((unit.Installed, unit.Enabled), Is.EqualTo((false, false)));
    });

    private static IEnumerable<TestCaseData> MissingServices =>
    [
        Row("until 252", new(1, "", $"Failed to get unit file state for kpatch.service: {NoFile}"), true),
        Row("since 253", new(4, "not-found\n"), true),
        Row("masked", new(1, "masked\n"), true),
        Row("masked until the next boot", new(1, "masked-runtime\n"), true),
        Row("no bus", s_noBus, null),
        Row("no bus, 257", new(1, "", $"Failed to connect to system scope bus via local transport: {NoFile}"), null),
        Row("systemd hangs", s_systemdHangs, null),
    ];

    [TestCaseSource(nameof(MissingServices))]
    public void kpatch_service_is_missing_only_if_systemd_says_so(Reply reply, bool? isMissing) => WithTools(() =>
    {
        Install("systemctl", reply);
        if (isMissing is null)
            AssertFails(() => BootFolder.IsServiceEnabled(), reply);
        else
            Assert.That(BootFolder.IsServiceEnabled(), Is.False);
    });

    // The states of pacemaker.service and pacemaker_remote.service. A unit that is not installed is inactive.
    private static IEnumerable<TestCaseData> StatesOfCluster =>
    [
        Row("active", new(0, "active\ninactive\n"), true),
        Row("a remote node", new(0, "inactive\nactive\n"), true),
        Row("reloading", new(0, "reloading\ninactive\n"), true),
        Row("refreshing, 257", new(0, "refreshing\ninactive\n"), true),
        Row("starting", new(3, "activating\ninactive\n"), true),
        Row("stopping", new(3, "deactivating\ninactive\n"), true),
        Row("maintenance, since 252", new(3, "maintenance\ninactive\n"), true),
        Row("failed", new(3, "failed\ninactive\n"), false),
        Row("stopped", new(3, "inactive\ninactive\n"), false),
        Row("not installed, 257", new(4, "inactive\ninactive\n"), false),
        Row("a chroot", s_chroot, false),
        Row("no bus", s_noBus, null),
        Row("only one answer", new(1, "inactive\n", "Failed to retrieve unit state: Connection timed out\n"), null),
    ];

    [TestCaseSource(nameof(StatesOfCluster))]
    public void the_cluster_is_stopped_only_if_both_units_are(Reply reply, bool? mayRun) => WithTools(() =>
    {
        Directory.CreateDirectory("/run/systemd/system");
        Install("systemctl", reply);
        if (mayRun is null)
            AssertFails(() => SystemdUnits.MayClusterRun(), reply);
        else
            Assert.That(SystemdUnits.MayClusterRun(), Is.EqualTo(mayRun));
    });

    [Test]
    public void an_updater_counts_even_if_it_was_only_started() => WithTools(() =>
    {
        Directory.CreateDirectory("/run/systemd/system");
        Shell.WriteProgram("/usr/sbin/systemctl", "[ $1 = show ] && exec echo LoadState=loaded; echo active");
        Assert.That(HostReader.Read().Updaters.OrNull(), Does.Contain("dnf-automatic-install.timer"));
    });

    private static IEnumerable<TestCaseData> JobsOfShutdown =>
    [
        Row("a job", new(0, "1234\n"), true),
        Row("no job", new(0, "\n"), false),
        Row("no bus", s_noBus, null),
        Row("systemd hangs", s_systemdHangs, null),
    ];

    [TestCaseSource(nameof(JobsOfShutdown))]
    public void the_node_shuts_down_if_systemd_has_a_job_for_it(Reply reply, bool? isShuttingDown) => WithTools(() =>
    {
        Install("systemctl", reply);
        if (isShuttingDown is null)
            AssertFails(() => SystemdUnits.IsShuttingDown(), reply);
        else
            Assert.That(SystemdUnits.IsShuttingDown(), Is.EqualTo(isShuttingDown));
    });

    private static IEnumerable<TestCaseData> JobsOfWorker =>
    [
        Row("it is being stopped", new(0, "1234 pcmk-kpatch-run.service stop running\n"), "stop"),
        Row("it is being restarted", new(0, " 234 pcmk-kpatch-run.service restart running\n"), "restart"),
        Row("no job", new(0), ""),
        Row("no bus", s_noBus, null),
        Row("systemd hangs", new(1, "", "Failed to list jobs: Connection timed out\n"), null),
    ];

    [TestCaseSource(nameof(JobsOfWorker))]
    public void systemd_says_whether_it_stops_or_restarts_the_worker(Reply reply, string? job) => WithTools(() =>
    {
        Install("systemctl", reply);
        if (job is null)
            AssertFails(() => SystemdUnits.ReadJob(WorkerUnit.Name), reply);
        else
            Assert.That(SystemdUnits.ReadJob(WorkerUnit.Name) ?? "", Is.EqualTo(job));
    });

    private static IEnumerable<TestCaseData> FailedUnits =>
    [
        Row("none", new(0), ""),
        Row("two", new(0, "a.service loaded failed failed A\nb.mount   error  failed failed B\n"), "a.service b.mount"),
        Row("no bus", s_noBus, null),
        Row("systemd hangs", new(1, "", "Failed to list units: Connection timed out\n"), null),
    ];

    [TestCaseSource(nameof(FailedUnits))]
    public void failed_units_are_listed_or_unknown(Reply reply, string? units) => WithTools(() =>
    {
        var health = ReadHealth(systemctl: reply, cmapctl: new(1));
        Assert.That(string.Join(' ', health.FailedUnits), Is.EqualTo(units ?? ""));
        Assert.That(health.Unknown.Any(why => why.Contains("list-units")), Is.EqualTo(units is null));
    });

    private static IEnumerable<TestCaseData> CorosyncPauses =>
    [
        Row("none", new(1), 0),
        Row(
            "one",
            new(0, "stats.schedmiss.0.delay (flt) = 2500.0\nstats.schedmiss.0.timestamp (u64) = 1700000000000\n"),
            1),
        Row("corosync 2", new(1, "", "/usr/sbin/corosync-cmapctl: invalid option -- 'm'\n"), 0),
        Row("stopped", new(1, "", "Failed to initialize the cmap API. Error CS_ERR_LIBRARY\n"), 0),
        Row("busy", new(1, "", "Failed to initialize the cmap API. Error CS_ERR_TRY_AGAIN\n"), null),
    ];

    [TestCaseSource(nameof(CorosyncPauses))]
    public void pauses_of_corosync_are_counted_or_unknown(Reply reply, int? pauses) => WithTools(() =>
    {
        var health = ReadHealth(systemctl: new(0), cmapctl: reply);
        Assert.That(health.CorosyncPauses, Has.Count.EqualTo(pauses ?? 0));
        Assert.That(health.Unknown.Any(why => why.Contains("corosync-cmapctl")), Is.EqualTo(pauses is null));
    });

    // Entry 0 is the newest, whatever its time is.
    [Test]
    public void a_pause_of_corosync_counts_after_the_clock_was_set_back() => WithTools(() =>
    {
        Install("systemctl", new(0));
        Install("corosync-cmapctl", new(
            0,
            "stats.schedmiss.1.delay (flt) = 4000.0\nstats.schedmiss.1.timestamp (u64) = 2000\n"
                + "stats.schedmiss.0.delay (flt) = 2500.0\nstats.schedmiss.0.timestamp (u64) = 1000\n"));
        Assert.That(
            ReadHealth(lastPause: 2000).CorosyncPauses, Is.EqualTo((TimeSpan[])[TimeSpan.FromSeconds(2.5)]));
    });

    // Each tool waits until the other one has begun.
    [Test]
    public void systemd_and_corosync_are_asked_at_the_same_time() => WithTools(() =>
    {
        static void InstallWaiting(string tool, string other) => Shell.WriteProgram(
            $"/usr/sbin/{tool}", $"touch /run/{tool}; until [ -e /run/{other} ]; do sleep 0.1; done; exit 0");
        InstallWaiting("systemctl", "corosync-cmapctl");
        InstallWaiting("corosync-cmapctl", "systemctl");

        Assert.That(ReadHealth().Unknown, Has.None.Contains("no answer"));
    });

    private static HealthView ReadHealth(Reply systemctl, Reply cmapctl)
    {
        Install("systemctl", systemctl);
        Install("corosync-cmapctl", cmapctl);
        return ReadHealth();
    }

    private static HealthView ReadHealth(ulong lastPause = 0) => new HealthReader().ReadSince(
        new HealthBaseline { Taint = 0, KernelLogSequence = -1, FailedUnits = [], LastCorosyncPause = lastPause });

    private static IEnumerable<TestCaseData> TransientUnits =>
    [
        Row("started", new(0), true),
        Row("another start was faster", NotStarted("Unit a.service was already loaded or has a fragment file."), true),
        Row("access denied", NotStarted("Access denied"), false),
        Row("an unknown property", new(1, "", "Unknown assignment: LockPersonality=yes\n"), false),
        Row("no bus, 239", new(1, "", $"Failed to create bus connection: {NoFile}"), false),
        Row("no bus", s_noBus, false),
    ];

    [TestCaseSource(nameof(TransientUnits))]
    public void a_transient_unit_that_runs_already_is_no_error(Reply reply, bool isRunning) => WithTools(() =>
    {
        Install("systemd-run", reply);
        if (isRunning)
            Assert.That(SystemdRun.StartSelfCheck(), Is.EqualTo(reply.ExitCode == 0));
        else
            AssertFails(() => _ = SystemdRun.StartSelfCheck(), reply);
    });

    private static Reply NotStarted(string why) => new(1, "", $"Failed to start transient service unit: {why}\n");

    [TestCase(1, "Failed to connect to bus: No such file or directory")]
    [TestCase(1, "Failed to start pcmk-kpatch-run.service: Unit pcmk-kpatch-run.service is masked.")]
    [TestCase(5, "Failed to start pcmk-kpatch-run.service: Unit pcmk-kpatch-run.service not found.")]
    [TestCase(4, "Failed to start pcmk-kpatch-run.service: Transaction is destructive.")]
    [TestCase(4, "Failed to start reboot.target: Access denied")]
    // Since 257 also for root.
    [TestCase(1, "Call to Reboot failed: Access denied due to active block inhibitor")]
    public void a_refused_start_or_reboot_is_an_error(int exitCode, string error) => WithTools(() =>
    {
        Reply refusal = new(exitCode, "", $"{error}\n");
        Install("systemctl", refusal);
        AssertFails(() => WorkerUnit.Start("root"), refusal);
        AssertFails(new ThisHost(() => "n1").Reboot, refusal);
    });
}
