using System.Text.Json;
using System.Xml.Linq;
using PcmkKpatch.Tests.Kernel;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "check" of the published binary, on the CIB of three nodes at rest that "plan" is tried on, without this machine's
/// own /etc. The tools that need a running cluster, systemd or repositories are replaced by scripts.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed partial class CheckTests : IDisposable
{
    private const string Release = "5.14.0-362.8.1.el9_3.x86_64";
    private readonly Sandbox _box = new("forecast");
    private readonly CibFile _cib;
    private string _more = "";

    public CheckTests()
    {
        _cib = _box.Cib;
        _cib.Token = "free";
        _box.Dc("S_IDLE");
        _box.Tool("corosync-cmapctl", "echo 'runtime.config.totem.token (u32) = 3650'");
        _box.Tool("timedatectl", "echo yes");
        HaveAttributes("exit 78");
        _box.Tool("kpatch", "echo 0.9.10");
        _box.Tool(
            "systemctl",
            "case $2 in kpatch.service | pacemaker.service) printf 'LoadState=loaded\\nUnitFileState=enabled\\n"
                + "DropInPaths=/usr/lib/systemd/system/kpatch.service.d/pcmk-kpatch.conf\\nNeedDaemonReload=no\\n';; "
                + "*) echo LoadState=not-found;; esac");
        // A repository that has a patch for this kernel. It is not installed, which is a warning.
        _box.Tool("dnf", Offering(Patch("1-3.el9_3", "patches")));
        _box.Tool("rpm", "echo 'package kpatch-patch-5_14_0-362_8_1 is not installed'; exit 1");
        var document = _cib.Xml;
        document.Descendants("primitive")
            .Single(p => (string?)p.Attribute("id") == "kpatch")
            .Add(
                XElement.Parse(
                    "<operations><op id=\"a\" name=\"start\" interval=\"0s\" timeout=\"60s\"/><op id=\"b\" "
                        + "name=\"stop\" interval=\"0s\" timeout=\"60s\"/><op id=\"c\" name=\"monitor\" "
                        + "interval=\"10s\" timeout=\"60s\"/></operations>"));
        document.Save(_cib.Path);
        foreach (var node in (string[])["n1", "n2", "n3"])
        {
            _cib.Publish(
                node,
                ("kpatch-kernel", Release),
                ("kpatch-patch", "none"),
                ("kpatch-state", "idle"),
                ("kpatch-product", ThisProgram.Version));
            _cib.Ran(node, "kpatch", "monitor");
        }

        Want("allow_stranded=pinned\n");
    }

    public void Dispose() => _box.Dispose();

    [Test]
    [Category("Gate")]
    public void check_reports_a_healthy_cluster_as_ready_and_changes_nothing()
    {
        _box.Tool("dnf", Offering(Patch("0-0.el9_3", "patches")));
        var (before, left) = (_cib.Text, _box.Left());
        var answer = Check();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(answer.Output, Does.StartWith("Check    ready\nNext     not checked yet: "));
        Assert.That(_cib.Text, Is.EqualTo(before));
        Assert.That(_box.Left(), Is.EqualTo(left));
    }

    [Test]
    [Category("Gate")]
    public void the_json_of_check_lists_every_node()
    {
        using var report = Json(0);
        var root = report.RootElement;
        Assert.That(
            (
                root.GetProperty("outcome").GetString(),
                root.GetProperty("local_node").GetString(),
                root.GetProperty("version").GetString()),
            Is.EqualTo(("warnings", "n1", ThisProgram.Version)));
        Assert.That(
            root.GetProperty("nodes").EnumerateArray().Select(node =>
                $"{node.GetProperty("name")} {node.GetProperty("checked_at").ValueKind} {node.GetProperty("kernel")}"),
            Is.EqualTo((string[])[$"n1 String {Release}", $"n2 Null {Release}", $"n3 Null {Release}"]));
        Assert.That(
            root.GetProperty("not_checked").EnumerateArray().Select(n => n.GetString()),
            Is.EqualTo((string[])["n2", "n3"]));
    }

    [Test]
    public void check_reports_what_the_other_nodes_found_in_themselves()
    {
        static string Found(params Issue[] issues) => new NodeFindings(DateTimeOffset.UtcNow, issues).Text;
        var disk = Catalogue.DiskSpace.With(12, "/var", 64);
        var kpatch = Catalogue.KpatchMissing.With() with { Severity = Severity.Note };
        HaveAttributes(
            $"""
            case $* in *kpatch-findings*) ;; *) exit 6;; esac
            echo 'name="kpatch-findings" host="n2" value="{Found(disk, kpatch)}"'
            echo 'name="kpatch-findings" host="n3" value="{Found(kpatch)}"'
            """);
        var answer = Check();
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("Warning  n2: ").And.Contain("Note     n2, n3: loader=kpatch")
                .And.Not.Contain("Next "));
    }

    [Test]
    [Category("Gate")]
    public void a_misconfigured_agent_is_reported_with_the_pcs_command_to_fix_it()
    {
        _cib.Replace("interval=\"10s\"", "interval=\"1h\"")
            .Replace("name=\"interleave\" value=\"true\"", "name=\"globally-unique\" value=\"true\"");
        var answer = Check();
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("\n  Type   pcs resource meta kpatch-clone globally-unique=\n")
                .And.Contain("\n  Type   pcs resource update kpatch op monitor interval=30s timeout=60s\n"));
        Assert.That(
            answer.Output.Split('\n')
                .Where(line => !line.StartsWith("  Type", StringComparison.Ordinal))
                .Select(line => line.Length),
            Is.All.LessThanOrEqualTo(80));
    }

    [Test]
    public void check_reports_bad_answers_of_tools()
    {
        AssertFinds(
            ("timedatectl", "echo no", "warning clock.unsynchronized"),
            ("corosync-cmapctl", "echo 'runtime.config.totem.token (u32) = 1000'", "warning corosync.token"),
            ("kpatch", "echo 0.9.3", "warning kpatch.version"),
            ("dnf", Offering(), "warning kernel.no-patches"),
            (
                "systemctl",
                "case $1 in show) printf 'LoadState=loaded\\nUnitFileState=disabled\\nDropInPaths=\\n"
                    + "NeedDaemonReload=no\\n';; esac",
                "error kpatch.drop-in"));
        var empty = Offering(Patch("0-0.el9_3", "patches"), Patch("0-0.el9_3", "@System"));
        AssertFinds(
            ("dnf", empty, "note kernel.only-empty-patch"),
            ("dnf", empty, "warning kpatch.not-excluded"),
            (
                "systemctl",
                "echo LoadState=not-found; [ $2 != dnf-automatic-install.timer ] || echo UnitFileState=enabled",
                "warning updater.enabled"));
    }

    [Test]
    [Category("Gate")]
    public void check_reports_missing_answers_of_tools() => AssertFinds(
        ("timedatectl", "echo perhaps", "warning clock.unknown"),
        ("corosync-cmapctl", "exit 1", "warning corosync.unknown"),
        ("corosync-quorumtool", "exit 1", "error survivable.unknown"),
        ("kpatch", "exit 1", "warning kpatch.unknown"),
        ("systemctl", "exit 1", "warning kpatch.service-unknown"),
        ("systemctl", "exit 1", "warning updater.unknown"),
        ("dnf", "echo 'Error: Cache-only enabled but no cache' >&2; exit 1", "warning kernel.patches-unknown"),
        ("stonith_admin", "exit 1", "error fencing.unknown"));

    [Test]
    public void check_reports_a_menu_of_grub_that_starts_no_kernel()
    {
        _box.HaveGrub("menuentry firmware { fwsetup; }");
        _more = _box.Mounts;
        Assert.That(Found(), Is.SupersetOf(["warning kernel.next-unknown", "warning reboot.new-kernel"]));
    }

    [Test]
    public void check_reports_that_the_cib_is_not_written_to_the_disk_any_more()
    {
        const string Finding = "warning node.cib-outdated";
        _box.Lay(_box.Library("pacemaker/cib/cib.xml"), _cib.Text);
        Assert.That(Found(), Does.Not.Contain(Finding));
        _cib.Replace(" epoch=\"1\"", " epoch=\"2\"");
        Assert.That(Found(), Does.Contain(Finding));
    }

    [TestCase("cibadmin", "error token.unknown")]
    [TestCase("crm_mon", "error cluster.unknown")]
    public void check_reports_that_the_cluster_cannot_be_read(string tool, string finding) =>
        AssertFinds((tool, "exit 1", finding));

    [Test]
    public void a_node_without_kpatch_service_is_ready()
    {
        _box.Tool("systemctl", "case $1 in show) printf 'LoadState=not-found\\n';; esac");
        Assert.That(Found(), Is.EqualTo((string[])["warning kernel.patch-not-installed"]));
    }

    [Test]
    public void a_patch_that_crashed_another_node_is_not_loaded_at_boot_until_you_allow_it()
    {
        const string Finding = "warning kpatch.quarantined";
        const string Id = CibAdmin.QuarantinePrefix + "ab02-b";
        var file = _box.Library($"kpatch/{Release}/kpatch-1-2.ko");
        _box.Lay(file, "");
        File.WriteAllBytes(file, new ModuleFile { Notes = ModuleFile.BuildIdNote([0xAB, 0x02]) }.Bytes());
        Assert.That(Found(), Does.Not.Contain(Finding));
        _cib.SetProperty(Id, new Quarantine("n2", "b", "kpatch_1_2", "ab02", DateTimeOffset.UtcNow).Text);
        Assert.That(Found(), Does.Contain(Finding));
        Assert.That(File.Exists(file), "check changes nothing");

        var answer = Run("self-check");
        Assert.That(File.Exists(file), Is.False, answer.ToString());
        Assert.That(Found(), Does.Not.Contain(Finding));

        _cib.SetProperty(Id, Quarantine.Cleared);
        answer = Run("self-check");
        Assert.That(File.Exists(file), answer.ToString());
    }

    [Test]
    public void check_uses_the_administrators_tables()
    {
        Etc("supported-kernels", "supported-kernels 1\nel9 9.9 x86_64 - RHEL 99\n");
        Etc("end-of-life", $"end-of-life 1\nkernel {Release} 2020-01-31\n");
        Assert.That(Found(), Does.Contain("warning kernel.unsupported").And.Contain("warning kernel.end-of-life"));
        Etc("supported-kernels", "supported-kernels 7\n");
        Etc("end-of-life", "end-of-life 2\n");
        Assert.That(Found(), Does.Contain("warning kernel.support-unknown").And.Contain("warning end-of-life.unknown"));
    }

    [Test]
    public void a_failed_gate_is_an_error_but_a_closed_window_is_a_note()
    {
        _cib.Add(
            "configuration/crm_config",
            "<cluster_property_set id=\"m\"><nvpair id=\"m-m\" name=\"maintenance-mode\" "
                + "value=\"true\"/></cluster_property_set>");
        Want($"allow_stranded=pinned\nwindow={Sandbox.ClosedWindow}\n");
        Assert.That(Found(), Does.Contain("error cluster.maintenance").And.Contain("note schedule.window"));
        File.Delete(_box.Runtime("parameters"));
        Assert.That(Found(), Does.Contain("note schedule.window"), "the agent is stopped");
        Want("soak=never\n");
        File.Delete(_box.Runtime("parameters"));
        Assert.That(Found(), Does.Contain("error agent.parameter").And.Not.Contain("warning plan.parameters-unknown"));
    }

    [TestCase("agent.none")]
    [TestCase("agent.disabled")]
    public void without_the_agent_check_does_not_list_what_only_follows_from_that(string id)
    {
        if (id == "agent.none")
            _cib.Replace("type=\"kpatch\"", "type=\"Dummy\"");
        else
            _cib.Disable("kpatch-clone");
        foreach (var node in (string[])["n1", "n2", "n3"])
            _cib.Unpublish(node);
        File.Delete(_box.Runtime("parameters"));

        var ids = Found().Select(found => found.Split(' ')[1]).ToList();
        Assert.That(ids, Does.Contain(id));
        Assert.That(ids.Intersect(["plan.unknown", "fleet.unknown", "fleet.product-unknown"]), Is.Empty);
    }

    [Test]
    public void check_reports_differences_between_nodes()
    {
        _box.Tool("attrd_updater", "exit 78");
        _cib.Publish("n2", ("kpatch-kernel", "5.14.0-1"), ("kpatch-product", "0.0.1"));
        _cib.Unpublish("n3");
        Assert.That(
            Found(),
            Does.Contain("warning fleet.kernel-drift").And.Contain("warning fleet.product-drift")
                .And.Contain("warning plan.unknown")
                .And.Not.Contain("warning fleet.unknown"));
    }

    [TestCase(null, "the agent is not started on n3", "node.without-agent")]
    [TestCase("pcmk-kpatch-removed-n3", "the removal of pcmk-kpatch keeps the agent off n3", "agent.removed")]
    [TestCase("never", "the constraint never keeps kpatch-clone off n3", "agent.kept-away")]
    public void a_stopped_agent_needs_a_command_only_if_nobody_wanted_that(string? constraint, string why, string id)
    {
        _cib.Ran("n3", "kpatch", "stop");
        if (constraint is not null)
        {
            _cib.Add(
                "configuration/constraints",
                $"<rsc_location id=\"{constraint}\" rsc=\"kpatch-clone\" node=\"n3\" score=\"-INFINITY\"/>");
        }

        var status = Run("status");
        Assert.That(status.ExitCode, Is.EqualTo(constraint is null ? 2 : 0), status.ToString());
        Assert.That(status.Output, Does.StartWith($"Services all run\nRollout  {why}"));
        string[] ids = ["node.without-agent", "agent.removed", "agent.kept-away"];
        Assert.That(Found().Select(found => found.Split(' ')[1]).Intersect(ids), Is.EqualTo((string[])[id]));
    }

    [Test]
    public void an_issue_that_would_also_prevent_a_run_keeps_its_command()
    {
        var old = DateTimeOffset.UtcNow.AddDays(-8);
        var since = old.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'");
        foreach (var (node, digest) in ((string, string)[])[("n1", "11111111"), ("n2", "22222222"), ("n3", "11111111")])
        {
            _cib.Publish(
                node,
                ("kpatch-packages", $"rpm={digest} kernel={Release}"),
                ("kpatch-since", $"packages={since}"));
        }

        const string Command = "\n  Type   diff <(rpm -qa | sort) <(ssh n2 rpm -qa | sort)\n";
        Assert.That(Check().Output, Does.Contain(Command));
        Assert.That(Run("plan").Output, Does.Contain(Command));
    }

    private void Want(string parameters)
    {
        _cib.Configure(parameters);
        _box.Lay(_box.Runtime("parameters"), parameters);
    }

    private void Etc(string name, string text)
    {
        _box.Lay(_box.Library($"etc/{name}"), text);
        _more = "mkdir -p /etc/pcmk-kpatch; mount --bind /var/lib/etc /etc/pcmk-kpatch";
    }

    // With these scripts in the place of tools, there are these findings: "error …", "warning …" or "note …".
    private static DnfPackage Patch(string version, string repository) => new(
        new("kpatch-patch-5_14_0-362_8_1", version, "x86_64"), DateTimeOffset.UtcNow.ToUnixTimeSeconds(), repository,
        [Release], Modules: [], IsAllowed: true, IsInUpdates: true);

    private static string Offering(params DnfPackage[] patches)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var list = new DnfList("kernel-core", [], patches, [], [], [new("patches", Answers: true, now, now)]);
        return $"read question; echo '{JsonSerializer.Serialize(list, DnfJson.Default.DnfList)}'";
    }

    private void AssertFinds(params (string Tool, string Script, string Finding)[] answers)
    {
        foreach (var (tool, script, _) in answers)
            _box.Tool(tool, script);
        Assert.That(Found(), Is.SupersetOf(answers.Select(answer => answer.Finding)));
    }

    private string[] Found()
    {
        using var report = Json(null);
        var findings = report.RootElement.GetProperty("findings").EnumerateArray().ToList();
        Assert.That(findings.Select(f => f.GetProperty("why").GetString()), Has.All.Not.Empty);
        return [.. findings.Select(f => $"{f.GetProperty("severity")} {f.GetProperty("id")}")];
    }

    private JsonDocument Json(int? exitCode)
    {
        var answer = Check("--json");
        Assert.That(answer.Errors, Is.Empty, answer.ToString());
        var report = JsonDocument.Parse(answer.Output);
        var expected = report.RootElement.GetProperty("outcome").GetString() == "errors" ? 2 : 0;
        if (report.RootElement.GetProperty("local_node").GetString() is null)
            expected = 1;
        Assert.That(answer.ExitCode, Is.EqualTo(exitCode ?? expected).And.EqualTo(expected), answer.ToString());
        return report;
    }

    private Answer Check(params string[] options) => Run("check", options);

    private Answer Run(string command, params string[] options)
    {
        _box.Mounts = Sandbox.KernelFiles(Release)
            + $$"""
            mkdir -p "$fake/empty" "$fake/etc"
            for folder in /lib/modules /boot; do [ ! -d $folder ] || mount --bind "$fake/empty" $folder; done
            cp /etc/passwd /etc/group /etc/nsswitch.conf "$fake/etc"
            [ ! -e /etc/localtime ] || cp -L /etc/localtime "$fake/etc"
            mount --bind "$fake/etc" /etc
            {{_more}}
            """;
        return _box.Verb([command, .. options]);
    }
}
