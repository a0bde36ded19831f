using NUnit.Framework;

namespace PcmkKpatch.Tests.Schedule;

public sealed class OrderTests
{
    private static readonly ClusterView s_view = Views.Cluster with
    {
        Nodes = [Views.Node("node1"), Views.Node("node3"), Views.Node("remote1") with { IsMember = false }],
    };

    [TestCase("node5,node1", "node1 node2 node5", "node5")]
    [TestCase("node2 , node1", "node1 node2 node3", "node2")]
    [TestCase("node5,node1", "node1 node2", "node1")]
    [TestCase("node9", "node1 node3", null)]
    [TestCase("", "node1 node3", null)]
    [TestCase("node1", "", null)]
    [TestCase("NODE2 node1", "node1 node2", "node2")]
    [TestCase("node2", "node1.site node2.site", "node2.site")]
    public void the_first_named_node_that_is_due_is_next(string text, string due, string? next) =>
        Assert.That(Of(text).First(Names(due)), Is.EqualTo(next));

    [Test]
    public void the_named_nodes_come_first() =>
        Assert.That(Of("node5,node1").Sort(["node3", "node1", "node2"]), Is.EqualTo(Names("node1 node3 node2")));

    [TestCase(
        "node9,node1",
        "order=node9,node1: \"node9\" is not a member of this cluster; crm_node -l lists the names")]
    [TestCase(
        "remote1", "order=remote1: \"remote1\" is not a member of this cluster; crm_node -l lists the names")]
    public void an_unknown_node_is_reported(string text, string problem) =>
        Assert.That(Of(text).Problems(s_view), Is.EqualTo((string[])[problem]));

    [TestCase("")]
    [TestCase("node3,node1")]
    public void members_are_accepted(string text) => Assert.That(Of(text).Problems(s_view), Is.Empty);

    [TestCase("node1,node1", "\"node1\" appears twice")]
    [TestCase("node1\0", "a control character")]
    public void a_malformed_value_is_reported_with_an_example(string text, string problem)
    {
        Assert.That(Order.Parse(text, out var error), Is.Null);
        Assert.That(
            error,
            Does.Contain(problem).And.Contains("write for example node names such as \"node3,node1\""));
    }

    private static Order Of(string text)
    {
        var order = Order.Parse(text, out var error);
        Assert.That(error, Is.Null);
        return order!;
    }

    private static string[] Names(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
