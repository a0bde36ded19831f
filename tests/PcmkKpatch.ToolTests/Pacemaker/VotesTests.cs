using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// The output of corosync-quorumtool, written as in its source (tools/corosync-quorumtool.c, the same in 3.0.0 to
/// 3.1.10) because no corosync runs here. Only the answer without corosync is from the real tool.
/// </summary>
internal sealed class VotesTests
{
    private const string Three =
        """
        Quorum information
        ------------------
        Date:             Sun Nov 22 18:54:30 2026
        Quorum provider:  corosync_votequorum
        Nodes:            3
        Node ID:          2
        Ring ID:          1.1f
        Quorate:          Yes

        Votequorum information
        ----------------------
        Expected votes:   3
        Highest expected: 3
        Total votes:      3
        Quorum:           2
        Flags:            Quorate

        Membership information
        ----------------------
            Nodeid      Votes Name
                 1          1 10.0.0.1
                 2          1 10.0.0.2 (local)
                 3          1 10.0.0.3

        """;

    private const string WithDevice =
        """
        Quorum information
        ------------------
        Date:             Sun Nov 22 18:54:30 2026
        Quorum provider:  corosync_votequorum
        Nodes:            2
        Node ID:          1
        Ring ID:          1/8
        Quorate:          Yes

        Votequorum information
        ----------------------
        Expected votes:   3
        Highest expected: 3
        Total votes:      3
        Quorum:           2
        Flags:            Quorate Qdevice

        Membership information
        ----------------------
            Nodeid      Votes    Qdevice Name
                 1          1    A,V,NMW 10.0.0.1 (local)
                 2          1    A,V,NMW 10.0.0.2
                 0          1            Qdevice

        """;

    [Test]
    public void the_votes_of_three_nodes_are_read() =>
        Assert.That(Votes.Parse(Three), Is.EqualTo(new VotesView { Total = 3, Quorum = 2, Own = 1 }));

    [Test]
    public void trailing_spaces_are_ignored() =>
        Assert.That(
            Votes.Parse(
                Three.Replace("Quorum:           2\n", "Quorum:           2  \n").Replace("Quorate\n", "Quorate \n")),
            Is.EqualTo(Votes.Parse(Three)));

    [Test]
    public void the_two_node_and_wait_for_all_flags_are_read()
    {
        var text = Three.Replace("         3          1 10.0.0.3\n", "")
            .Replace("Nodes:            3", "Nodes:            2").Replace("Total votes:      3", "Total votes:      2")
            .Replace("Quorum:           2", "Quorum:           1  ")
            .Replace("Flags:            Quorate", "Flags:            2Node Quorate WaitForAll ");

        Assert.That(
            Votes.Parse(text),
            Is.EqualTo(new VotesView { Total = 2, Quorum = 1, Own = 1, TwoNode = true, WaitForAll = true }));
    }

    [Test]
    public void the_vote_of_a_quorum_device_is_read() =>
        Assert.That(Votes.Parse(WithDevice), Is.EqualTo(new VotesView { Total = 3, Quorum = 2, Own = 1, Device = 1 }));

    [Test]
    public void a_quorum_device_can_have_no_vote()
    {
        var text = WithDevice.Replace("A,V,NMW", "A,NV,NMW")
            .Replace("         0          1            Qdevice", "         0          0            Qdevice (votes 1)")
            .Replace("Total votes:      3", "Total votes:      2");
        var votes = new VotesView { Total = 2, Quorum = 2, Own = 1, Device = 0, NodeWithoutDevice = "10.0.0.1" };

        Assert.That(Votes.Parse(text), Is.EqualTo(votes));
        Assert.That(
            Votes.Parse(text.Replace("Quorate Qdevice", "Quorate")),
            Is.EqualTo(votes),
            "it runs on the other node only");
    }

    // Then the other node has only its own vote while this one is away.
    [TestCase("NR")]
    [TestCase("A,NV,NMW")]
    [TestCase("NA,NV,MW")]
    public void a_quorum_device_may_give_the_other_node_no_vote(string flags)
    {
        var votes = Votes.Parse(WithDevice.Replace("A,V,NMW 10.0.0.2", $"{flags} 10.0.0.2"));

        Assert.That((votes.NodeWithoutDevice, votes.WithoutThisNode), Is.EqualTo(("10.0.0.2", 1)));
    }

    [Test]
    public void votes_are_read_without_quorum_and_with_unequal_nodes()
    {
        var text = Three.Replace("         2          1 10", "         2         40 10")
            .Replace("Total votes:      3", "Total votes:      42")
            .Replace("Quorum:           2", "Quorum:           50 Activity blocked")
            .Replace("Flags:            Quorate", "Flags:            AutoTieBreaker ");

        Assert.That(
            Votes.Parse(text), Is.EqualTo(new VotesView { Total = 42, Quorum = 50, Own = 40, AutoTieBreaker = true }));
    }

    [TestCase("Total votes:      3", "Total votes:      4")]
    [TestCase("Total votes:      3", "Total votes:      many")]
    [TestCase("Total votes:      3\n", "")]
    [TestCase("Quorum:           2", "Quorum:           -2")]
    [TestCase("Quorum:           2\n", "")]
    [TestCase("Flags:            Quorate\n", "")]
    [TestCase("Nodes:            3", "Nodes:            2")]
    [TestCase("Node ID:          2", "Node ID:          9")]
    [TestCase("Node ID:          2", "Node ID:          0x00000002")]
    [TestCase("Node ID:          2", "Node ID:          0")]
    [TestCase("         3          1 10.0.0.3", "         2          1 10.0.0.3")]
    [TestCase("         3          1 10.0.0.3", "         3 4294967295 10.0.0.3")]
    [TestCase("Expected votes:   3", "Total votes:      3")]
    [TestCase("10.0.0.3", "Membership information")]
    [TestCase("Membership information", "Members")]
    public void contradictory_output_is_a_failure(string was, string now)
    {
        var text = Three.Replace(was, now);
        Assert.That(text, Is.Not.EqualTo(Three));
        Assert.That(
            () => Votes.Parse(text),
            Throws.TypeOf<ToolFailedException>().With.Message.StartsWith("corosync-quorumtool: "));
    }

    [Test]
    public void truncated_quorum_output_is_a_failure()
    {
        for (var length = 0; length < Three.LastIndexOf("3          1", StringComparison.Ordinal); length += 5)
            Assert.That(() => Votes.Parse(Three[..length]), Throws.TypeOf<ToolFailedException>(), $"cut at {length}");
    }

    [Test]
    public void corosync_quorumtool_fails_without_corosync() =>
        Assert.That(
            Votes.Read,
            Throws.TypeOf<ToolFailedException>().With.Property("ExitCode").EqualTo(1)
                .And.Message.Matches<string>(message => message.Shown!.Contains("CMAP")));
}
