using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Compatibility;

/// <summary>The files of the first release open whole.</summary>
internal sealed class FirstReleaseRecordTests
{
    [TestCase("last.patched.json", Verdict.Patched)]
    [TestCase("last.down.json", Verdict.NodeDown)]
    [TestCase("last.tolerated.json", Verdict.LoadRefused)]
    public void a_run_that_has_ended_is_read_and_converted(string name, Verdict verdict)
    {
        var sample = FirstReleaseSamples.Read(name);
        var old = JsonNode.Parse(sample)!;

        var run = Records.ReadRun(sample);

        Assert.That((run.Verdict, run.Reason), Is.EqualTo((verdict, (string)old["why"]!)));
        Assert.That(run.TokenTaken, Is.EqualTo((DateTimeOffset)old["taken"]!));
        Assert.That(run.Patch!.BuildId, Is.EqualTo((string)old["patch"]!["build_id"]!));
        Assert.That(run.Timeline, Has.Count.EqualTo(old["timeline"]!.AsArray().Count));
        Assert.That(run.ResourceBaseline.Keys, Is.EqualTo(old["before"]!.AsObject().Select(member => member.Key)));
        Assert.That(run.DrainRecord!.Moved, Has.Count.EqualTo(old["moves"]!["moved"]!.AsArray().Count));
        var converted = Records.Convert(sample)!;
        Assert.That(Records.Text(Records.ReadRun(converted)), Is.EqualTo(Records.Text(run)));
        Assert.That(AgentRecords.ReadEndedRuns(converted).Single().Verdict, Is.EqualTo(verdict));
        Assert.That(Records.Convert(converted), Is.Null);
    }

    [Test]
    public void a_rehearsal_is_read()
    {
        var run = Records.ReadRuns(FirstReleaseSamples.Read("rehearsed.json")).Single();

        Assert.That((run.Rehearsal!.Id, run.Verdict), Is.EqualTo(("e90bc5b9c23e", Verdict.Rehearsed)));
        Assert.That(run.Rehearsal.PatchBaseline.Single(), Is.EqualTo("kpatch_5_14_0_362_8_1_1_5"));
        Assert.That(run.DrainRecord!.ReturnTime, Is.EqualTo(TimeSpan.FromSeconds(0.46)));
    }

    [TestCase("run.journal.load.gz", Phase.Load)]
    [TestCase("run.journal.parked.gz", Phase.Parked)]
    public void a_journal_is_read_and_continued(string name, Phase phase)
    {
        using var folder = new TempFolder();
        File.WriteAllBytes(folder.At("run.journal"), FirstReleaseSamples.Read(name));
        var journal = new JournalFile(folder.Path);

        var run = journal.Read().Run!;

        Assert.That((run.Id, run.Phase, journal.IsOfFirstRelease()), Is.EqualTo(("2ef31cb47e21", phase, true)));
        Assert.That(run.PatchBaseline!.Single(), Is.EqualTo("kpatch_5_14_0_362_8_1_1_1"));
        journal.Write(run);
        Assert.That((journal.Read().Run!.Phase, journal.IsOfFirstRelease()), Is.EqualTo((phase, false)));
    }

    [TestCase("attempt.load", false)]
    [TestCase("attempt.probation", true)]
    [TestCase("quarantine.json", false)]
    public void a_probation_is_read(string name, bool hasEnd)
    {
        var probation = AgentRecords.ReadProbation(FirstReleaseSamples.Read(name));

        Assert.That((probation.BuildId.Length, probation.EndsAt is not null), Is.EqualTo((40, hasEnd)));
    }

    [TestCase("\"tries\": 0", "\"tries\": 0, \"later\": 1")]
    [TestCase("\"tries\": 0", "\"tries\": []")]
    [TestCase("\"Patched\"", "\"Later\"")]
    [TestCase("\"format\": 1", "\"format\": 3")]
    public void a_record_with_anything_unknown_is_refused_and_not_converted(string old, string changed)
    {
        var text = Encoding.UTF8.GetString(FirstReleaseSamples.Read("last.patched.json"));
        var record = Encoding.UTF8.GetBytes(text.Replace(old, changed, StringComparison.Ordinal));

        Assert.That(() => Records.ReadRun(record), Throws.InstanceOf<JsonException>());
        Assert.That(Records.Convert(record), Is.Null);
    }
}
