using System.Text;
using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// The byte positions in a CIB, and the copy that is changed in place. The results must be the same as with an XML
/// parser.
/// </summary>
internal sealed class CibDocumentTests
{
    private const string Odd =
        """
        <cib epoch="1"><!-- <status><node_state uname="n1"/> -->
          <configuration><nodes><node id="1" uname="n1"/></nodes><resources/><constraints/></configuration>
        <status>
          <node_state uname='a"/>ü' id="1" note="/x>"
            in_ccm="true"><transient_attributes id="1"><instance_attributes id="status-1">
              <nvpair id="x" name="standby" value="on"/><nvpair id="y" name="other" value="1 > 0"/>
            </instance_attributes></transient_attributes
            ><lrm id="1"><lrm_resources><lrm_resource id="w"><lrm_rsc_op id="o" exit-reason="-- &lt;lrm> ü"/>
            </lrm_resource></lrm_resources></lrm></node_state >
          <node_state id="2" uname="n2"/>
          <node_state id="3" uname="n3"><lrm id="3"/></node_state>
          <node_state id="4" uname="n4"></node_state>
          <node_state id="5"><lrm id="5"><lrm_resources/></lrm></node_state>
          <node_state id="6" uname="twice"/><node_state id="7" uname="twice"/>
        </status></cib>
        """;

    private TempFolder _folder = null!;

    private static CibDocument Cib => Of(Odd);

    private string Path => _folder.At("cib.xml");

    [SetUp]
    public void Begin() => _folder = new TempFolder();

    [TearDown]
    public void End() => _folder.Dispose();

    [Test]
    public void the_parsed_text_has_everything_but_the_histories()
    {
        var expected = XDocument.Parse(Odd);
        foreach (var history in expected.Descendants("lrm").ToList())
            history.ReplaceWith(new XElement("lrm"));
        Assert.That(XNode.DeepEquals(XDocument.Load(Cib.WithoutHistories()), expected));
        Assert.That(
            Cib.States.Select(s => s.Name),
            Is.EqualTo((string?[])["a\"/>ü", "n2", "n3", "n4", null, "twice", "twice"]));
    }

    [Test]
    public void a_copy_has_only_the_last_change_and_can_be_reset()
    {
        using var copy = new CibCopy(Cib, Path);
        AssertCopy(_ => { });
        copy.SetStandby("a\"/>ü");
        AssertCopy(document => Standby(document, "1"));
        copy.SetFenced("a\"/>ü");
        AssertCopy(document => Lose(document, "1"));
        foreach (var (id, name) in ((string, string)[])[("2", "n2"), ("3", "n3"), ("4", "n4")])
        {
            copy.SetStandby(name);
            AssertCopy(document => Standby(document, id));
            copy.SetFenced(name);
            AssertCopy(document => Lose(document, id));
        }

        copy.Reset("n2");
        AssertCopy(_ => { });
    }

    [TestCase("<nvpair id='a' name='standby' value=\"\" __delete__=\"value\"/>", "")]
    [TestCase(
        "<nvpair id='a>' name='standby' __delete__=\"value\" value=''/>"
        + "<nvpair name='b' value='' __delete__=\"value\" />",
        "")]
    [TestCase("<nvpair id='a' name='master-db' value='10' __delete__=\"value\"/>", null)]
    [TestCase("<nvpair id='a' name='b' value='' __delete__=\"name\"/>", null)]
    [TestCase("<nvpair id='a' name='b' __delete__=\"value\"/>", null)]
    [TestCase("<nvpair id='a' name='b' value='' __delete__=\"value\"></nvpair>", null)]
    [TestCase("<expression id='a' value='' __delete__=\"value\"/>", null)]
    [TestCase("<nvpair id='a' name='b' value=''/>", null)]
    [TestCase("<nvpair id='a' name='b' value='__delete__=&quot;value&quot;'/>", null)]
    public void only_values_that_an_older_node_deleted_are_removed(string marked, string? left)
    {
        const string Own = "<nvpair id=\"y\" name=\"other\" value=\"1 > 0\"/>";
        var text = Odd.Replace(Own, marked + Own);
        var cib = Of(text);
        Assert.That(cib.Text.Length, Is.EqualTo(Encoding.UTF8.GetByteCount(text)));
        var expected = Plain(XDocument.Parse(left is null ? text : Odd.Replace(Own, left + Own)));
        Assert.That(Plain(XDocument.Parse(Encoding.UTF8.GetString(cib.Text.Span))), Is.EqualTo(expected));
        Assert.That(cib.States.Select(s => s.Name), Is.EqualTo(Cib.States.Select(s => s.Name)));
    }

    [TestCase("__delete__=\"value\"<cib><status></status></cib>")]
    [TestCase("<cib><nvpair value='' __delete__=\"value\"<status></status></cib>")]
    public void a_deletion_mark_outside_of_elements_is_kept(string text) =>
        Assert.That(Encoding.UTF8.GetString(Of(text).Text.Span), Is.EqualTo(text));

    [Test]
    public void a_node_without_exactly_one_state_is_a_failure()
    {
        using var copy = new CibCopy(Cib, Path);
        foreach (var ask in (Action<string>[])[copy.Reset, node => copy.SetStandby(node), copy.SetFenced])
        {
            Assert.That(
                () => ask("n9"), Throws.TypeOf<ToolFailedException>().With.Message.Contains("0 states of the node n9"));
            Assert.That(
                () => ask("twice"),
                Throws.TypeOf<ToolFailedException>().With.Message.Contains("2 states of the node twice"));
        }
    }

    [Test]
    public void a_truncated_cib_is_an_error()
    {
        var whole = Encoding.UTF8.GetBytes(Odd);
        for (var length = 0; length < whole.Length; length++)
            Assert.That(
                () => new CibDocument(whole.AsMemory(0, length)),
                Throws.TypeOf<ToolFailedException>().With.Message.EqualTo("cibadmin: its output is incomplete"),
                $"cut at {length}");
    }

    [TestCase("<cib/>")]
    [TestCase("<cib><status><node_state</cib>")]
    [TestCase("<cib><status><node_state uname=\"n1\"></status></cib>")]
    [TestCase("<cib><status><node_state uname=\"n1\"><lrm></node_state></status></cib>")]
    [TestCase("<cib><status><node_state uname='\"></node_state></status></cib>")]
    [TestCase("<cib><status><!-- <node_state uname=\"n1\"/> --></status></cib>")]
    [TestCase("<cib><status><![CDATA[<node_state uname=\"n1\"/>]]></status></cib>")]
    [TestCase("<cib><status><node_state uname=&oops;/></status></cib>")]
    [TestCase("<cib><nvpair value __delete__=\"value\"/><status></status></cib>")]
    public void other_text_than_a_CIB_is_a_failure(string text) =>
        Assert.That(
            () => Of(text), Throws.TypeOf<ToolFailedException>().With.Message.StartsWith("cibadmin: its output "));

    [Test]
    public void a_state_that_becomes_too_long_is_a_failure()
    {
        var cib = Of(Odd.Replace("id=\"2\"", $"id=\"{new string('x', 8000)}\""));
        using var copy = new CibCopy(cib, Path);
        Assert.That(
            () => copy.SetStandby("n2"), Throws.TypeOf<ToolFailedException>().With.Message.Contains("is too long"));
    }

    private static CibDocument Of(string text) => new(Encoding.UTF8.GetBytes(text));

    private void AssertCopy(Action<XDocument> change)
    {
        var expected = XDocument.Parse(Odd);
        change(expected);
        Assert.That(Plain(XDocument.Load(Path)), Is.EqualTo(Plain(expected)));
    }

    // Ignores white space, and the difference between the two forms of an empty element.
    private static string Plain(XDocument document)
    {
        document.DescendantNodes().OfType<XText>().Where(t => string.IsNullOrWhiteSpace(t.Value)).Remove();
        foreach (var empty in document.Descendants().Where(e => !e.Nodes().Any()))
            empty.RemoveNodes();
        return document.ToString();
    }

    private static XElement State(XDocument document, string id) =>
        document.Descendants("node_state").Single(s => (string?)s.Attribute("id") == id);

    private static void Standby(XDocument document, string id)
    {
        var state = State(document, id);
        if (state.Element("transient_attributes") is null)
            state.Add(
                new XElement(
                    "transient_attributes",
                    new XAttribute("id", id),
                    new XElement("instance_attributes", new XAttribute("id", $"status-{id}"))));
        var set = state.Element("transient_attributes")!.Element("instance_attributes")!;
        set.Elements().Where(e => (string?)e.Attribute("name") == "standby").Remove();
        set.Add(
            new XElement(
                "nvpair",
                new XAttribute("id", $"status-{id}-standby"),
                new XAttribute("name", "standby"),
                new XAttribute("value", "y")));
    }

    private static void Lose(XDocument document, string id)
    {
        var state = State(document, id);
        state.Elements().Remove();
        (string, string)[] changes =
        [
            ("in_ccm", "false"), ("crmd", "offline"), ("join", "down"), ("expected", "down"),
        ];
        foreach (var (name, value) in changes)
            state.SetAttributeValue(name, value);
    }
}
