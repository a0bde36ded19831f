using System.Xml;
using System.Xml.Linq;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Configuration;

/// <summary>
/// Compares the agent's metadata with ocf/metadata.xml, so that they only change on purpose. PCMK_KPATCH_REFRESH=1
/// rewrites the file.
/// </summary>
public sealed class MetadataTests
{
    private static readonly string s_golden = Sources.Path("ocf", "metadata.xml");

    [Test]
    public void the_metadata_match_the_golden_file()
    {
        var metadata = Metadata.Of(Version());
        if (Sources.Refresh)
            File.WriteAllText(s_golden, metadata);

        Assert.That(
            metadata,
            Is.EqualTo(File.ReadAllText(s_golden)),
            "to accept the change, run with PCMK_KPATCH_REFRESH=1, and commit ocf/metadata.xml");
    }

    [Test]
    public void every_parameter_is_declared_once_with_its_default()
    {
        var declared = Document()
            .Descendants("parameter")
            .Select(p => (p.Attribute("name")!.Value, p.Element("content")!.Attribute("default")!.Value));
        var former = Core.Stored.FormerParameters.All.Select(p => (p.Name, p.Default));

        Assert.That(declared, Is.EqualTo(Parameters.All.Select(p => (p.Name, p.Default)).Concat(former)));
    }

    [Test]
    public void the_agent_accepts_every_default() =>
        Assert.That(
            Parameters.Parse(name => Parameters.All.Single(p => p.Name == name).Default, out _),
            Is.EqualTo(Parameters.Defaults with { DrainTimeoutGrows = false, ConfirmTimeoutGrows = false }));

    [Test]
    public void every_action_is_declared_with_a_timeout()
    {
        var actions = Document().Descendants("action").ToList();

        Assert.That(
            actions.Select(a => a.Attribute("name")!.Value),
            Is.EqualTo(new[] { "start", "stop", "monitor", "meta-data", "validate-all" }));
        Assert.That(actions.Select(a => a.Attribute("timeout")?.Value), Has.All.Match("^[0-9]+s$"));
        Assert.That(
            actions.Single(a => a.Attribute("name")!.Value == "monitor").Attribute("interval")?.Value,
            Is.EqualTo("30s"));
    }

    private static XDocument Document()
    {
        using var reader = XmlReader.Create(
            new StringReader(Metadata.Of("1")),
            new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore, XmlResolver = null });
        return XDocument.Load(reader);
    }

    // The version from Directory.Build.props.
    private static string Version() => typeof(Metadata).Assembly.GetName().Version!.ToString(3);
}
