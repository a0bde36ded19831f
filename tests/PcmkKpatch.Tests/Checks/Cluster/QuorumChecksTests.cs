using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class QuorumChecksTests
{
    private static readonly VotesView s_three = new()
    {
        Total = 3,
        Quorum = 2,
        Own = 1,
    };
    private static readonly VotesView s_twoNode = new()
    {
        Total = 2,
        Quorum = 1,
        Own = 1,
        TwoNode = true,
        WaitForAll = true,
    };

    [Test]
    public void three_nodes_can_lose_one() => Expect(null, s_three, "2 of 3 votes");

    [Test]
    public void two_remaining_nodes_of_three_cannot_lose_one() =>
        Expect("survivable.quorum", s_three with { Total = 2 }, "1 of 2 votes");

    [Test]
    public void a_node_with_more_votes_may_be_indispensable() =>
        Expect("survivable.quorum", s_three with { Total = 4, Own = 2, Quorum = 3 }, "2 of 4");

    [Test]
    public void with_two_node_the_remaining_node_keeps_quorum()
    {
        Expect(null, s_twoNode, "wait_for_all");
        Expect(null, s_twoNode with { WaitForAll = false }, "two_node");
    }

    [Test]
    public void with_two_node_sbd_without_a_disk_resets_the_remaining_node()
    {
        var votes = s_twoNode with { IsLastNodeReset = true };

        Expect("survivable.quorum", votes, "sbd resets the other node");
        Assert.That(QuorumChecks.Describe(votes), Does.Not.Contain("keeps quorum"));
    }

    [TestCase(true, "systemctl enable --now corosync-qdevice")]
    [TestCase(false, "bring the missing nodes back")]
    public void votes_that_no_offline_node_explains_are_those_of_a_stopped_device(bool isOnline, string remedy)
    {
        var view = Views.Cluster.With("b", node => node with { Online = isOnline });

        var issue = QuorumChecks.Check(s_three with { Total = 2, Absent = 1 }, view).Expect("survivable.quorum")[0];

        Assert.That(issue.Remedy, Does.Contain(remedy));
    }

    [Test]
    public void with_two_node_there_must_be_a_remaining_node() =>
        Expect("survivable.quorum", s_twoNode with { Total = 1 }, "0 of 1");

    [Test]
    public void the_vote_of_a_quorum_device_counts_and_is_named()
    {
        Expect(null, s_three with { Device = 1 }, "1 of them must come from the quorum device");
        Expect(null, s_three with { Total = 5, Quorum = 3, Device = 2 }, "2 of them must come from the quorum device");
    }

    [TestCase(2, 0, "10.0.0.1", Description = "this node")]
    [TestCase(3, 1, "10.0.0.2", Description = "another node")]
    public void a_quorum_device_must_give_its_vote_to_every_node(int total, int device, string node) =>
        Expect(
            "survivable.quorum",
            s_three with { Total = total, Device = device, NodeWithoutDevice = node },
            $"gives no vote to {node}");

    [Test]
    public void an_auto_tie_breaker_is_not_relied_on()
    {
        Expect(
            "survivable.quorum",
            new VotesView
            {
                Total = 2,
                Quorum = 2,
                Own = 1,
                AutoTieBreaker = true,
            },
            "auto_tie_breaker");
        Assert.That(
            QuorumChecks.Describe(s_three with { AutoTieBreaker = true }), Does.Not.Contain("auto_tie_breaker"));
    }

    [Test]
    public void unknown_or_impossible_votes_are_refused()
    {
        VotesView?[] bad =
        [
            null,
            s_three with { Quorum = 0 },
            s_three with { Own = -1 },
            s_three with { Own = 4 },
            s_three with { Device = -1 },
            s_three with { Device = 3 },
        ];

        Assert.That(bad.Select(v => QuorumChecks.Check(v).Single().Id), Is.All.EqualTo("survivable.unknown"));
    }

    private static void Expect(string? id, VotesView votes, string words)
    {
        QuorumChecks.Check(votes).Expect(id);
        Assert.That(QuorumChecks.Describe(votes), Does.Contain(words));
    }
}
