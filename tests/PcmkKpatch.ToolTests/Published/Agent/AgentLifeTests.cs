using System.Diagnostics;
using System.Text.RegularExpressions;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>What start, monitor and stop of the published binary do, leave, and never do.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed partial class AgentLifeTests : IDisposable
{
    private const string Nothing =
        "mkdir -p $box/empty; mount --bind $box/empty /usr/sbin; mount --bind $box/empty /usr/bin";
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [Test]
    [Category("Gate")]
    public void a_start_starts_the_worker_as_a_systemd_service()
    {
        Assert.That(_box.Act("start").ExitCode, Is.Zero);
        Assert.That(_box.Started(), Is.EqualTo("start\n--no-block\npcmk-kpatch-run.service\n"));
        Assert.That(File.ReadAllText(_box.Runtime("started-by")), Is.EqualTo("the agent"));
        var unit = File.ReadAllLines(Sources.Path("rpm/dist/usr/lib/systemd/system/pcmk-kpatch-run.service.in"));
        // Conditions with "|": one that holds is enough.
        var conditions = unit.Where(line => line.StartsWith("Condition", StringComparison.Ordinal)).ToList();
        Assert.That(conditions, Has.All.Contain("=|"));
        Assert.That(conditions, Has.Member("ConditionPathExists=|/run/pcmk-kpatch/started-by"));
        Assert.That(unit, Is.SupersetOf((string[])["Restart=on-failure", "KillMode=mixed"]));
        Assert.That(unit.TakeWhile(line => line != "[Service]"), Has.Member("StartLimitIntervalSec=0"));
    }

    [Test]
    public void the_worker_starts_even_if_its_runtime_directory_is_full()
    {
        _box.Act("start");
        _box.Started();
        _box.Lay(_box.State("run.journal"), "a run");
        _box.Mounts =
            """
            mount -t tmpfs -o size=12k full /run/pcmk-kpatch
            cp $box/run/pcmk-kpatch/* /run/pcmk-kpatch/
            cat /dev/zero >/run/pcmk-kpatch/ballast || :
            """;

        _box.Act("monitor");
        Assert.That(_box.Started(), Does.Contain("pcmk-kpatch-run.service"));
    }

    [Test]
    public void a_monitor_of_an_idle_node_writes_and_starts_nothing()
    {
        _box.Act("start");
        _box.Act("monitor");
        _box.Started();
        var before = Stamps();
        Assert.That(_box.Act("monitor").ExitCode, Is.Zero);
        Assert.That(Stamps(), Is.EqualTo(before));
        Assert.That(_box.Started(), Is.Empty);
    }

    [Test]
    public void versions_and_their_start_times_are_published_and_survive_a_restart()
    {
        _box.Tool("attrd_updater", "echo \"$@\" >>/run/attributes");
        _box.Tool("corosync", "echo \"Corosync Cluster Engine, version '3.1.7'\"; echo Copyright 2.0");
        StartAndPublish();
        Assert.That(Published("kpatch-version"), Does.Match("^pacemaker [0-9.]+.* corosync 3\\.1\\.7$"));
        Assert.That(Published("kpatch-since"), Does.Match("^kernel=[^ ]+Z patch=[^ ]+Z version=[^ ]+Z$"));

        var kept = File.ReadAllText(_box.State("first-seen"));
        File.WriteAllText(
            _box.State("first-seen"), Regex.Replace(kept, "[0-9]{4}-[0-9-]+T[0-9:]+Z", "2026-01-02T03:04:05Z"));
        _box.Act("stop");
        _box.Tool("corosync", "echo \"Corosync Cluster Engine, version '3.1.8'\"");
        StartAndPublish();
        Assert.That(
            Published("kpatch-since"),
            Does.Match("^kernel=2026-01-02T03:04:05Z patch=2026-01-02T03:04:05Z version=.*Z$")
                .And.Not.Contain("version=2026-01-02T03:04:05Z"));

        _box.Without("corosync");
        StartAndPublish();
        Assert.That(Published("kpatch-version"), Is.EqualTo("--delete"), "what is not known is not said");
        File.Delete(_box.State("first-seen"));
        Directory.CreateDirectory(_box.State("first-seen"));
        Assert.That(_box.Act("monitor").ExitCode, Is.Zero, "and nothing depends on it");
        Assert.That(Published("kpatch-kernel"), Is.Not.Empty);

        string Published(string attribute) =>
            File.ReadAllLines(Attributes)
                .Last(line => line.StartsWith($"--name {attribute} ", StringComparison.Ordinal))[
                    $"--name {attribute} ".Length..
                ]
                .Replace("--update ", "", StringComparison.Ordinal);
    }

    [Test]
    public void the_agent_notes_since_when_the_nodes_have_different_packages_until_they_are_equal()
    {
        _box.Tool("attrd_updater", "exit 0");
        StartAndPublish();
        foreach (var (differ, isNoted) in ((string, bool)[])[("True", true), ("", true), ("False", false)])
        {
            _box.Lay(_box.Runtime("facts"), $"packages rpm=1\npackages-differ {differ}\n");
            _box.Act("monitor");
            var seen = File.ReadAllText(_box.State("first-seen"));
            Assert.That(seen.Contains("difference ", StringComparison.Ordinal), Is.EqualTo(isNoted), differ);
        }
    }

    [Test]
    public void a_monitor_saves_changed_parameters()
    {
        _box.Act("start");
        var before = File.ReadAllText(_box.Runtime("parameters"));
        _box.Act("monitor", ("OCF_RESKEY_drain_timeout", "77s"));
        Assert.That(
            File.ReadAllText(_box.Runtime("parameters")), Is.Not.EqualTo(before).And.Contain("drain_timeout=77s"));
    }

    [Test]
    public void a_monitor_starts_the_worker_for_an_unusable_patch_or_an_unfinished_run()
    {
        _box.Act("start");
        _box.Started();
        _box.Act("monitor", ("OCF_RESKEY_patch", "/no/such/patch.ko"));
        Assert.That(_box.Started(), Does.Contain("run"));
        _box.Act("monitor");
        Assert.That(_box.Started(), Is.Empty);
        _box.Lay(_box.State("run.journal"), "damaged");
        Assert.That(_box.Act("monitor").ExitCode, Is.Zero);
        Assert.That(_box.Started(), Does.Contain("run"));
    }

    [Test]
    public void a_monitor_starts_the_worker_if_this_node_has_the_token_but_no_run()
    {
        _box.Act("start");
        (string Token, bool Starts)[] cases =
        [
            ("held node=n1 run=r boot=b since=2026-01-31T22:15:00Z for=run build= by= why=", true),
            ("parked node=n1 run=r boot=b since=2026-01-31T22:15:00Z for=run build= by= why=stuck", true),
            ("held node=n2 run=r boot=b since=2126-01-31T22:15:00Z for=run build= by= why=", false),
            ("halted node=n1 run=r boot=b since=2026-01-31T22:15:00Z for=run build= by= why=failed", false),
            ("free", false),
            ("held by a later version", false),
        ];
        foreach (var (token, starts) in cases)
        {
            var nvpair = $"<nvpair id=\"pcmk-kpatch-token\" value=\"{token}\"/>";
            Assert.That(MonitorStartsWorker(nvpair), Is.EqualTo(starts), token);
        }
    }

    [Test]
    public void a_monitor_starts_the_worker_for_a_new_rehearsal_request()
    {
        var ended = Runs.Full with
        {
            TokenTaken = DateTimeOffset.UnixEpoch,
            Verdict = Verdict.Rehearsed,
            Rehearsal = new RehearsalNotes { Id = "ended" },
        };
        Directory.CreateDirectory(_box.State(""));
        new JournalFile(_box.State("")).Close(ended);
        _box.Act("start");
        var now = $"{DateTimeOffset.UtcNow:yyyy-MM-dd'T'HH:mm:ss'Z'}";
        (string Request, bool Starts)[] cases =
        [
            ($"rehearsal v1 id=3f2a nodes=n1,n2 by=anna since={now}", true),
            ("rehearsal v1 id=3f2a nodes=n1,n2 by=anna since=2026-01-31T22:15:00Z", false),
            ($"rehearsal v1 id=ended nodes=n1,n2 by=anna since={now}", false),
            ($"rehearsal v1 id=3f2a nodes=n2 by=anna since={now}", false),
            ("rehearsal v2 of n1", false),
        ];
        // In a large cluster, the histories of all nodes come before the request.
        var histories = string.Concat(Enumerable.Range(1, 64)
            .Select(i => $"<nvpair id=\"pcmk-kpatch-history-n{i}\" value=\"{new string('x', 4000)}\"/>"));
        foreach (var (request, starts) in cases)
        {
            var nvpair = $"<nvpair id=\"pcmk-kpatch-rehearsal\" value=\"{request}\"/>";
            Assert.That(MonitorStartsWorker(histories + nvpair), Is.EqualTo(starts), request);
        }
    }

    // After each change, the DC starts nothing new until all operations have ended.
    [Test]
    public void attributes_are_only_published_while_the_cluster_is_idle()
    {
        _box.Tool("attrd_updater", "echo \"$@\" >>/run/attributes");
        _box.Dc("S_TRANSITION_ENGINE");
        foreach (var action in (string[])["start", "monitor", "stop", "start"])
            Assert.That(_box.Act(action).ExitCode, Is.Zero, action);
        Assert.That(File.Exists(Attributes), Is.False);

        _box.Dc("S_IDLE");
        _box.Act("monitor");
        Assert.That(File.ReadAllText(Attributes), Does.Contain("--name kpatch-state --update "));
        File.Delete(Attributes);
        _box.Act("stop");
        Assert.That(File.Exists(Attributes), Is.False);
    }

    [Test]
    public void the_agent_starts_no_second_worker_and_keeps_the_files_of_the_first()
    {
        _box.Act("start");
        _box.Started();
        _box.Lay(_box.State("run.journal"), "a run");
        _box.Lay(_box.Runtime("action-required"), "look at it");
        using (new FileStream(_box.Runtime("lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None))
        {
            foreach (var action in (string[])["monitor", "stop", "start"])
                Assert.That(_box.Act(action).ExitCode, Is.Zero.Or.EqualTo((int)ExitCode.Degraded), action);
            Assert.That(_box.Started(), Is.Empty);
            Assert.That(File.Exists(_box.Runtime("action-required")));
        }
    }

    // crm_mon keeps the first reason, so it must stay true when there is another one.
    [Test]
    public void the_monitor_is_degraded_if_you_must_act_and_its_reason_never_changes()
    {
        _box.Act("start");
        foreach (var why in (string[])["the patch is damaged", "the rollout is halted"])
        {
            _box.Lay(_box.Runtime("action-required"), why);
            var answer = _box.Act("monitor");
            Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.Degraded));
            Assert.That(answer.Errors, Does.EndWith("ocf-exit-reason:you must act: run pcmk-kpatch status\n"));
        }

        _box.Act("stop");
        Assert.That(File.Exists(_box.Runtime("action-required")), Is.False, "a stop clears it");
    }

    [Test]
    public void a_start_succeeds_if_systemd_fails_once_and_the_monitor_starts_the_worker()
    {
        _box.Tool("systemctl", """
            [ "$1" = start ] || exit 1
            mkdir /run/asked 2>/dev/null || exec touch /run/worker
            echo 'Failed to connect to bus: Host is down' >&2; exit 1
            """);
        var start = _box.Act("start");
        Assert.That(start.ExitCode, Is.Zero, start.ToString());
        Assert.That(start.Errors, Does.Match("the worker cannot be started: systemctl start .*see systemctl in "));
        _box.Lay(_box.State("run.journal"), "a run");
        Assert.That(_box.Act("monitor").ExitCode, Is.Zero);
        Assert.That(File.Exists(_box.Runtime("../worker")));
    }

    [Test]
    public void a_monitor_and_a_debug_start_say_why_the_worker_cannot_be_started()
    {
        _box.Tool("systemctl", "echo 'Failed to connect to bus: Host is down' >&2; exit 1");
        var start = _box.Act("start", ("PCMK_service", "crm_resource"));
        _box.Lay(_box.State("run.journal"), "a run");
        var monitor = _box.Act("monitor");
        Assert.That(
            (start.ExitCode, monitor.ExitCode), Is.EqualTo(((int)ExitCode.Generic, (int)ExitCode.Degraded)));
        Assert.That(start.Errors, Does.Match("ocf-exit-reason:systemctl start .*Host is down"));
        Assert.That(
            monitor.Errors, Does.Match("ocf-exit-reason:systemctl start .*see systemctl in ").And.Not.Contain("down"));
        Assert.That(File.ReadAllText(_box.State("output")), Does.Contain("Host is down"));
    }

    [Test]
    public void a_monitor_succeeds_even_if_attributes_cannot_be_published()
    {
        _box.Dc("S_IDLE");
        _box.Act("start");
        var answer = _box.Act("monitor");
        Assert.That(answer.ExitCode, Is.Zero);
        Assert.That(answer.Errors, Does.Contain("not published").And.Contain("attrd_updater"));
    }

    [Test]
    public void closed_standard_streams_do_not_change_the_exit_code()
    {
        const string Script =
            "for action in start monitor validate-all; do \"$0\" $action <&- >&- 2>&-; echo $?; done";
        var answer = _box.Run(["sh", "-c", Script, _box.Agent], ("OCF_RESKEY_patch", "bad"));
        Assert.That(answer.Output.TrimEnd().Split('\n'), Has.All.EqualTo($"{(int)ExitCode.BadParameters}"));
    }

    // After a failed start, the cluster keeps the agent off this node, which harms nothing. After a failed monitor, it
    // would restart the agent, and that would not help.
    [TestCase("start", ExitCode.Generic)]
    [TestCase("monitor", ExitCode.Degraded)]
    public void a_read_only_disk_is_reported_as_the_reason(string action, ExitCode expected)
    {
        if (action == "monitor")
            _box.Lay(_box.Runtime("parameters"), "{}");
        _box.Mounts = "mount -o remount,bind,ro /run; mount -o remount,bind,ro /var/lib";
        var answer = _box.Act(action);
        Assert.That(answer.ExitCode, Is.EqualTo((int)expected), answer.ToString());
        Assert.That(answer.Errors, Does.Match("ocf-exit-reason:.*(/run|/var/lib)").And.Not.Contain("   at "));
        Assert.That(_box.Started(), Is.Empty);
    }

    [Test]
    public void a_full_disk_fails_the_start_and_leaves_no_partial_file()
    {
        _box.Mounts =
            "mkdir /run/pcmk-kpatch; mount -t tmpfs -o size=4k full /run/pcmk-kpatch; cat /dev/zero "
                + ">/run/pcmk-kpatch/ballast || :";
        var answer = _box.Run(["sh", "-c", "\"$0\" start; code=$?; ls /run/pcmk-kpatch; exit $code", _box.Agent]);
        Assert.That(answer.ExitCode, Is.EqualTo((int)ExitCode.Generic), answer.ToString());
        Assert.That(
            answer.Errors, Does.EndWith("ocf-exit-reason:/run/pcmk-kpatch/parameters.new: No space left on device\n"));
        Assert.That(answer.Output, Is.EqualTo("ballast\n"));
    }

    // Pacemaker waits for 60 s, or for 20 s if the operation is not configured.
    [TestCase(300)]
    [TestCase(4)]
    public void a_monitor_ends_in_time_if_the_attribute_daemon_is_slow(int seconds)
    {
        _box.Dc("S_IDLE");
        _box.Act("start");
        _box.Tool("attrd_updater", $"exec sleep {seconds}");
        var clock = Stopwatch.StartNew();
        var answer = _box.Act("monitor");
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(clock.Elapsed, Is.LessThan(TimeSpan.FromSeconds(60)));
        Assert.That(answer.Errors, Does.Contain("no answer in "));
    }

    [Test]
    public void after_a_timeout_only_the_missing_attributes_are_published()
    {
        _box.Tool("attrd_updater",
            "echo \"$@\" >>/run/attributes; [ $(wc -l </run/attributes) -le 3 ] || exec sleep 300");
        StartAndPublish();
        var sent = File.ReadAllLines(Attributes);
        File.Delete(Attributes);
        _box.Tool("attrd_updater", "echo \"$@\" >>/run/attributes");
        _box.Act("monitor");

        Assert.That(sent, Has.Length.EqualTo(4));
        Assert.That(File.ReadAllLines(Attributes), Has.Member(sent[3]).And.No.Member(sent[0]).And.No.Member(sent[2]));
    }

    [TestCase("kpatch-state idle\nkpatch-state due\n")]
    [TestCase("kpatch-state\n \n \n\0")]
    public void a_damaged_record_of_published_attributes_is_rewritten(string damaged)
    {
        _box.Tool("attrd_updater", "exit 0");
        StartAndPublish();
        File.WriteAllText(_box.Runtime("published"), damaged);

        Assert.That(_box.Act("monitor").ExitCode, Is.Zero);
        var names = File.ReadAllLines(_box.Runtime("published")).Select(line => line.Split(' ')[0]).ToList();
        Assert.That(names, Is.Unique.And.SupersetOf((string[])["kpatch-kernel", "kpatch-patch", "kpatch-state"]));
    }

    private string Attributes => Path.Combine(_box.Runtime(".."), "attributes");

    // Monitors the agent on n1 with these cluster properties in the CIB on its disk.
    private bool MonitorStartsWorker(string properties)
    {
        _box.Started();
        _box.Lay(
            _box.Library("pacemaker/cib/cib.xml"), $"<cib><crm_config>{properties}</crm_config><nodes></nodes></cib>");
        var answer = _box.Act("monitor", ("OCF_RESKEY_CRM_meta_on_node", "n1"));
        // 190 for a parked node, because you must act.
        Assert.That(answer.ExitCode, Is.AnyOf(0, 190), answer.ToString());
        return _box.Started().Contains("run", StringComparison.Ordinal);
    }

    private void StartAndPublish()
    {
        _box.Dc("S_IDLE");
        _box.Act("start");
        _box.Act("monitor");
    }

    private string[] Stamps() =>
        [
            .. ((string[])[_box.State(""), _box.Runtime("")])
                .SelectMany(Directory.GetFileSystemEntries)
                .Select(f => $"{f} {File.GetLastWriteTimeUtc(f):O} {new FileInfo(f).Length}"),
        ];
}
