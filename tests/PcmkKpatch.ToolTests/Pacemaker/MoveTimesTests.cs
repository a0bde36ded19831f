using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>The timeouts of what the real scheduler plans for a drain.</summary>
internal sealed class MoveTimesTests
{
    [TestCase("web", "stop", 1, 1)]
    [TestCase("lock", "start", 0, 1)]
    [TestCase("db", "promote", 1, 1)]
    [TestCase("web", "monitor", 0, 0)]
    public void a_long_timeout_counts_on_each_way_that_needs_its_operation(string id, string name, int drain, int back)
    {
        using var cib = new CibFile("forecast");
        var before = Read();
        var document = cib.Xml;
        var resource = document.Descendants("primitive").Single(one => (string?)one.Attribute("id") == id);
        resource.Elements("operations").Remove();
        resource.Add(XElement.Parse(
            $"<operations><op id=\"slow\" name=\"{name}\" interval=\"0\" timeout=\"2h\"/></operations>"));
        document.Save(cib.Path);

        var after = Read();

        var more = TimeSpan.FromHours(2) - TimeSpan.FromSeconds(20);
        Assert.That(after, Is.EqualTo(new MoveTimes(before.Drain + (drain * more), before.Return + (back * more))));
    }

    private static MoveTimes Read()
    {
        using var forecast = new PacemakerForecast();
        return forecast.MoveTimes("n1");
    }
}
