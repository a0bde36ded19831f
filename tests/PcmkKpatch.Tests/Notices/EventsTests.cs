using System.Text.RegularExpressions;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Notices;

/// <summary>The declared events must match the journal catalog and docs/reference.md.</summary>
public sealed partial class EventsTests
{
    private static readonly IReadOnlyList<Event> s_all =
        [.. typeof(Event).GetFields().Select(field => (Event)field.GetValue(null)!)];

    [Test]
    public void no_id_or_name_is_used_twice()
    {
        Assert.That(s_all.Select(entry => entry.Id), Is.Unique);
        Assert.That(s_all.Select(entry => entry.Name), Is.Unique);
    }

    [Test]
    public void an_id_is_a_random_id_in_the_format_of_systemd()
    {
        // Version 4 of RFC 9562, without dashes.
        Assert.That(s_all.Select(entry => entry.Id), Has.All.Match("^[0-9a-f]{12}4[0-9a-f]{3}[89ab][0-9a-f]{15}$"));
        Assert.That(s_all.Select(entry => entry.Name), Has.All.Match("^[a-z]+(-[a-z]+)*$"));
    }

    [Test]
    public void the_journal_catalog_has_exactly_one_entry_for_each_event()
    {
        var entries = Entry()
            .Matches(Sources.Text("rpm/dist/usr/lib/systemd/catalog/pcmk-kpatch.catalog"))
            .Select(match => (match.Groups["id"].Value, match.Groups["name"].Value));

        Assert.That(entries, Is.EqualTo(s_all.Select(entry => (entry.Id, entry.Name))));
    }

    [Test]
    public void the_journal_catalog_only_uses_fields_that_a_notice_has()
    {
        var fields = Field()
            .Matches(Sources.Text("rpm/dist/usr/lib/systemd/catalog/pcmk-kpatch.catalog"))
            .Select(match => match.Groups["name"].Value)
            .Distinct();

        Assert.That(fields, Is.SubsetOf(NoticeTests.Full.Fields().Select(field => field.Name)));
    }

    [Test]
    public void each_event_is_documented()
    {
        var rows = Row()
            .Matches(Sources.Text("docs/reference.md"))
            .Select(match => (match.Groups["name"].Value, match.Groups["weight"].Value));

        Assert.That(rows, Is.EqualTo(s_all.Select(entry => (entry.Name, entry.Level.Word()))));
    }

    [GeneratedRegex(
        "^# (?<name>[a-z-]+)\n-- (?<id>[^\n]*)\nSubject: [^\n]+\nDefined-By: pcmk-kpatch\nDocumentation: "
            + "man:pcmk-kpatch\\(8\\)\n\n[^\n]",
        RegexOptions.Multiline)]
    private static partial Regex Entry();

    [GeneratedRegex("@(PCMK_KPATCH_)?(?<name>[A-Z_]+)@")]
    private static partial Regex Field();

    [GeneratedRegex(@"^\| `(?<name>[a-z-]+)` \| .+ \| (?<weight>[a-z]+) \|$", RegexOptions.Multiline)]
    private static partial Regex Row();
}
