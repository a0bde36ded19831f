namespace PcmkKpatch.ToolTests.Published;

/// <summary>What "update" makes of the plan before it asks.</summary>
internal sealed partial class PlanTests
{
    // The sandbox has no systemd, so the update always lists its obstacles.
    [Test]
    public void a_busy_cluster_is_no_obstacle_to_requesting_an_update()
    {
        Want(Parameters + "hook=/bin/true\n");
        _cib.Add("configuration/resources", """<primitive id="new" class="ocf" provider="pacemaker" type="Dummy"/>""");

        Assert.That(Plan().Output, Does.Contain("(drain.forecast-busy)"));
        Assert.That(
            _box.Verb("update", "--hook").Output,
            Does.Contain("(reboot.unknown)").And.Not.Contain("drain.forecast-busy"));
    }
}
