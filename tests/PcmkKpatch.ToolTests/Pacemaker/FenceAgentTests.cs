using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>What the CIB says of a device besides its list of nodes. Both devices run on n2.</summary>
internal sealed class FenceAgentTests
{
    private const string ForN1 = """<nvpair id="list" name="pcmk_host_list" value="n1"/>""";

    [Test]
    public void a_device_that_cannot_isolate_a_node_that_hangs_does_not_count(
        [Values("fence_ssh", "external/ssh", "fence_dummy", "fence_kdump", "fence_ipmilan")] string agent)
    {
        using var cib = new CibFile();
        Add(cib, "d1", agent, ForN1);

        var issues = Check(cib, able: ["d1"]);

        if (agent == "fence_ipmilan")
            Assert.That(issues, Is.Empty);
        else
            Assert.That((issues.Single().Id, issues[0].Why.Contains(agent)), Is.EqualTo(("fencing.no-device", true)));
    }

    [Test]
    public void one_command_names_the_nodes_of_all_devices()
    {
        using var cib = new CibFile();
        Add(cib, "d1", "fence_gce", """<nvpair id="port" name="port" value="n1.example"/>""");
        Add(cib, "d3", "fence_ipmilan", """<nvpair id="ip" name="ip" value="192.0.2.3"/>""");
        cib.Add("configuration/constraints", """<rsc_location id="ban" rsc="d3" node="n3" score="-INFINITY"/>""");

        Assert.That(
            Check(cib, able: []).Single().Remedy,
            Does.EndWith(": pcs stonith update d1 pcmk_host_list=n1 && pcs stonith update d3 pcmk_host_list=n3"));
    }

    private static void Add(CibFile cib, string id, string agent, string pairs) => cib.Add(
        "configuration/resources",
        $"""<primitive id="{id}" class="stonith" type="{agent}"><instance_attributes id="{id}-p">{pairs}"""
            + "</instance_attributes></primitive>").Ran("n2", id, "start");

    private static List<Issue> Check(CibFile cib, string[] able)
    {
        var config = Cib.Parse(new StringReader(cib.Text));
        var view = Fencing.Combine("n1", CrmMon.Ask(), able, able, config, () => throw new AssertionException("drain"));
        return [.. FencingChecks.Check(view with { Enabled = true, History = [] }, DateTimeOffset.UtcNow)];
    }
}
