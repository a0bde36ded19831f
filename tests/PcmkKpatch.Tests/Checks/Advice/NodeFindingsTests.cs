using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class NodeFindingsTests
{
    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);

    [Test]
    public void findings_are_read_without_what_another_program_could_make_you_type()
    {
        Issue[] issues =
        [
            Catalogue.KpatchMissing.With(),
            Catalogue.DiskSpace.With(12, "/var/lib, \"quoted\" = 50 %", 64),
            Catalogue.DiskUnknown.With("/var/lib", "no answer"),
        ];
        var text = new NodeFindings(s_night, issues).Text;

        Assert.That(text, Does.Match("^[!-~ ]*$"));
        var read = NodeFindings.Parse(text)!;
        Assert.That(read.At, Is.EqualTo(s_night));
        const string See = "see there what to do: pcmk-kpatch check";
        // What to do about the last one contains a value.
        Assert.That(read.Issues, Is.EqualTo((Issue[])[.. issues[..2], issues[2] with { Remedy = See }]));
        Assert.That(
            NodeFindings.Parse("at=2026-01-31T22:15:00Z issue=kpatch.new,0,broken")!.Issues.Single().Remedy,
            Is.EqualTo(See));
    }

    [Test]
    public void a_long_list_keeps_the_most_severe_issues()
    {
        var notes = Enumerable.Range(0, 50).Select(_ => Catalogue.AgentDisabled.With("kpatch"));
        var text = new NodeFindings(s_night, [.. notes, Catalogue.KpatchMissing.With()]).Text;

        Assert.That(text, Has.Length.LessThan(20_000));
        Assert.That(NodeFindings.Parse(text)!.Issues[0].Id, Is.EqualTo(Catalogue.KpatchMissing.Id));
    }

    [TestCase("")]
    [TestCase("something else")]
    [TestCase("at=yesterday issue=a,0,b")]
    public void unreadable_text_gives_nothing(string text) => Assert.That(NodeFindings.Parse(text), Is.Null);

    [Test]
    public void an_issue_in_an_unknown_form_is_left_out() => Assert.That(
        NodeFindings.Parse("at=2026-01-31T22:15:00Z issue=a,9,b issue=a,0,b,-,- issue=a,0,b")!.Issues,
        Has.Count.EqualTo(1));
}
