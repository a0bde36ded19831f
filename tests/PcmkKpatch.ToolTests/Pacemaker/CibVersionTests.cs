using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>The count of updates that protects the tickets, with the real cibadmin.</summary>
internal sealed class CibVersionTests
{
    [Test]
    public void a_low_count_is_raised_and_nothing_else_changes(
        [Values("two-nodes", "three-nodes")] string cluster, [Values(0, 35, 9999)] int count)
    {
        using var cib = new CibFile(cluster).Replace("num_updates=\"0\"", $"num_updates=\"{count}\"");
        var before = Describe(cib);

        CibWriter.BumpVersion();

        Assert.That(ReadCount(cib), Is.AtLeast(10000));
        Assert.That(Describe(cib), Is.EqualTo(before));
    }

    [Test]
    public void a_high_count_stays([Values(10000, 123456)] int count)
    {
        using var cib = new CibFile().Replace("num_updates=\"0\"", $"num_updates=\"{count}\"");

        CibWriter.BumpVersion();

        Assert.That(ReadCount(cib), Is.EqualTo(count));
    }

    [Test]
    public void a_hold_on_all_nodes_leaves_a_high_count()
    {
        using var cib = new CibFile();

        CibAdmin.UpdateHold(null, Hold.Of(null, null, "backup", "anna").Text);

        Assert.That(ReadCount(cib), Is.AtLeast(10000));
    }

    private static int? ReadCount(CibFile cib) => (int?)cib.Xml.Root!.Attribute("num_updates");

    private static string Describe(CibFile cib) => $"{cib.Xml.Root!.Attribute("epoch")} "
        + string.Join(' ', cib.Xml.Descendants().Select(element => $"{element.Name} {element.Attribute("id")}"));
}
