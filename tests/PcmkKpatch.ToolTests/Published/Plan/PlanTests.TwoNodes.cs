namespace PcmkKpatch.ToolTests.Published;

/// <summary>The plan for two nodes with a fence device each, which may not run on the node that it fences.</summary>
internal sealed partial class PlanTests
{
    private const string VotesOfTwo =
        """
        cat <<end
        Nodes:            2
        Node ID:          1
        Total votes:      2
        Quorum:           1
        Flags:            2Node Quorate WaitForAll
        Membership information
             1          1 10.0.0.1 (local)
             2          1 10.0.0.2
        end
        """;

    // A fencer has only the devices that may run on its own node, and asks the other fencers for the rest.
    private const string FencerOfN1 =
        """
        case $1 in --list=*) device=fence-${1#--list=};; *) device=fence-n2;; esac
        item="<item name=\"device\">$device</item>"
        echo "<pacemaker-result><list name=\"devices\">$item</list><status code=\"0\"/></pacemaker-result>"
        """;

    [TestCase("")]
    [TestCase("drain=none\n")]
    public void two_nodes_with_a_fence_device_each_can_be_patched(string parameters)
    {
        HaveTwoNodes(parameters);

        Assert.That(Ids(Json("--node", "n1"), 0), Is.Empty);
        Assert.That(Ids(Json("--node", "n2"), 0), Is.Empty);
        Assert.That(Plan().Output, Does.Not.Contain("fence-n"), "a stopped device still fences");
    }

    [Test]
    public void a_node_whose_fencing_level_cannot_fence_it_is_refused()
    {
        HaveTwoNodes("");
        _cib.Add(
            "configuration",
            "<fencing-topology><fencing-level id=\"l\" index=\"1\" target-pattern=\"1$\" devices=\"fence-n1,other\"/>"
            + "</fencing-topology>");

        Assert.That(Ids(Json("--node", "n1"), 1), Is.EqualTo((string[])["fencing.no-device"]));
        Assert.That(Ids(Json("--node", "n2"), 0), Is.Empty);
    }

    // Because of the standby, no service can move, and fence-n1 is stopped.
    [Test]
    public void the_standby_of_the_other_node_is_the_first_reason()
    {
        HaveTwoNodes("");
        _cib.Ran("n2", "fence-n1", "stop").Ran("n2", "kpatch", "stop").Publish("n2", ("standby", "on"));

        Assert.That(Ids(Json("--node", "n1"), 1)[0], Is.EqualTo("fleet.standby"));
    }

    private void HaveTwoNodes(string parameters)
    {
        _cib.Load("two-nodes");
        _cib.Token = "free";
        Says("n2", "due");
        _box.Tool("corosync-quorumtool", VotesOfTwo);
        _box.Tool("stonith_admin", FencerOfN1);
        Want(parameters);
    }
}
