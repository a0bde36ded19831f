namespace PcmkKpatch.ToolTests.Published;

/// <summary>How the agent publishes that a patch crashed its node, and learns that you have cleared that.</summary>
internal sealed partial class AgentLifeTests
{
    private const string Quarantined = CibAdmin.QuarantinePrefix + "abc1-b";

    // Law 7: no run begins elsewhere before the probe has ended. The agent may never be started here.
    [TestCase(true)]
    [TestCase(false)]
    public void a_probe_and_a_monitor_publish_a_quarantine_that_is_missing_in_the_CIB(bool isProbe)
    {
        _box.Quarantine("kpatch_1", "abc1");
        // At the probe, the worker has not quarantined it yet.
        if (isProbe)
            File.Move(_box.State("quarantine/abc1.json"), _box.State("probation"));
        else
            _box.Act("start");
        Assert.That(ChangesOfCib(isProbe, ""), Does.Contain(Quarantined).And.Contain("build=abc1"));
        Assert.That(ChangesOfCib(isProbe, $"<nvpair id=\"{Quarantined}\" value=\"build=abc1\"/>"), Is.Empty);
    }

    [Test]
    public void a_quarantine_that_you_cleared_on_another_node_ends_here()
    {
        _box.Quarantine("kpatch_1", "abc1");
        var cleared = $"<nvpair id=\"{Quarantined}\" value=\"cleared\"/>";
        Assert.That(ChangesOfCib(isProbe: true, cleared), Does.StartWith("--delete").And.Contain(Quarantined));
        Assert.That(File.Exists(_box.State("quarantine/abc1.json")), Is.False);
    }

    [Test]
    public void nothing_is_published_while_a_worker_runs()
    {
        _box.Tool("attrd_updater", "echo \"$@\" >>/run/attributes");
        _box.Dc("S_IDLE");
        _box.Quarantine("kpatch_1", "abc1");
        _box.Act("start");
        using (new FileStream(_box.Runtime("lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None))
            Assert.That(ChangesOfCib(isProbe: false, ""), Is.Empty);
        Assert.That(File.Exists(Attributes), Is.False);
    }

    // Law 5.
    [TestCase(false, true)]
    [TestCase(true, false)]
    public void a_node_that_is_not_part_of_the_cluster_publishes_no_quarantine(bool hasJoined, bool hasQuorum)
    {
        _box.Quarantine("kpatch_1", "abc1");
        var cleared = $"<nvpair id=\"{Quarantined}\" value=\"cleared\"/>";

        Assert.That(ChangesOfCib(isProbe: true, "", hasJoined, hasQuorum), Is.Empty);
        Assert.That(ChangesOfCib(isProbe: true, cleared, hasJoined, hasQuorum), Is.Empty);
        Assert.That(File.Exists(_box.State("quarantine/abc1.json")));
    }

    // What a monitor changes with cibadmin, if the CIB on the disk has these cluster properties.
    private string ChangesOfCib(bool isProbe, string properties, bool hasJoined = true, bool hasQuorum = true)
    {
        var changes = Path.Combine(_box.Runtime(".."), "changes");
        File.Delete(changes);
        _box.Tool("crm_node", $"case $1 in --name) echo n1;; *) echo {(hasQuorum ? 1 : 0)};; esac");
        _box.Tool("cibadmin", $"""
            case $* in
                --query*node_state*) exit {(hasJoined ? 0 : CibAdmin.NoSuchObject)} ;;
                --query*) exit {CibAdmin.NoSuchObject} ;;
            esac
            echo "$@" >>/run/changes
            """);
        _box.Lay(
            _box.Library("pacemaker/cib/cib.xml"), $"<cib><crm_config>{properties}</crm_config><nodes></nodes></cib>");
        (string, string) here = ("OCF_RESKEY_CRM_meta_on_node", "n1");
        _ = isProbe ? _box.Probe(here) : _box.Act("monitor", here);
        return File.Exists(changes) ? File.ReadAllText(changes) : "";
    }
}
