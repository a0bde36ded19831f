namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// The output of attrd_updater for all nodes, as captured. The tool needs a running cluster, so the node lab tests it.
/// </summary>
public sealed class NodeAttributesTests
{
    [Test]
    public void the_attribute_value_of_each_node_is_read() => Assert.That(
        NodeAttributes.Parse(
            "name=\"kpatch-state\" host=\"node1\" value=\"waiting token.held: another node comes first\"\n"
                + "name=\"kpatch-state\" host=\"node2\" value=\"\"\n"),
        Is.EquivalentTo(
            new Dictionary<string, string>
            {
                ["node1"] = "waiting token.held: another node comes first",
                ["node2"] = "",
            }));

    [TestCase("name=\"kpatch-state\" host=\"a\" value=\"say \"x\" value=\"y\"\"", "a", "say \"x\" value=\"y\"")]
    [TestCase("name=\"kpatch-state\" host=\"a b\" value=\"=\"", "a b", "=")]
    [TestCase(@"name=""kpatch-state"" host=""a"" value=""Gr\u00f6\u00dfe""", "a", "Größe")]
    public void an_attribute_value_may_contain_any_character(string line, string node, string value) =>
        Assert.That(NodeAttributes.Parse(line), Is.EquivalentTo(new Dictionary<string, string> { [node] = value }));

    [TestCase("")]
    [TestCase("Could not query value of kpatch-state: attribute does not exist")]
    [TestCase("name=\"kpatch-state\" host=\"a\" value=\"")]
    [TestCase("name=\"kpatch-state\" value=\"x\" host=\"a\"")]
    [TestCase("host=\"a\" value=\"cut off")]
    public void unknown_lines_are_skipped(string line) =>
        Assert.That(NodeAttributes.Parse(line), Is.Empty);
}
