namespace PcmkKpatch.ToolTests.Published;

/// <summary>A probe of an agent that is started: the cluster was restarted in maintenance mode.</summary>
internal sealed partial class AgentLifeTests
{
    [Test]
    public void a_probe_publishes_all_attributes_again()
    {
        _box.Tool("attrd_updater", "echo \"$@\" >>/run/attributes");
        _box.Tool("corosync", "echo \"Corosync Cluster Engine, version '3.1.7'\"");
        StartAndPublish();
        File.Delete(Attributes);
        _box.Act("monitor");
        Assert.That((File.Exists(Attributes), _box.ChecksItself()), Is.EqualTo((false, true)));

        // The cluster was upgraded, and is busy with its probes.
        _box.Tool("corosync", "echo \"Corosync Cluster Engine, version '3.1.8'\"");
        _box.Dc("S_TRANSITION_ENGINE");
        Assert.That(_box.Probe().ExitCode, Is.Zero);
        Assert.That((File.Exists(Attributes), _box.ChecksItself()), Is.EqualTo((false, true)));
        _box.Dc("S_IDLE");
        _box.Act("monitor");
        Assert.That(
            File.ReadAllText(Attributes),
            Does.Contain("--name kpatch-kernel --update ").And.Contain("--name kpatch-patch --update ")
                .And.Contain("--name kpatch-state --update ").And.Contain(" corosync 3.1.8\n"));
    }
}
