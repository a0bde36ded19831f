using PcmkKpatch.Core.Stored;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Compatibility;

/// <summary>Each state in which the first release has left a node of a real cluster, and its CIB.</summary>
[Category("Long")]
internal sealed class FirstReleaseClusterTests
{
    private static IEnumerable<ReleasedSample> First => ReleasedSample.Of("ea0d886");

    private static IEnumerable<ReleasedSample> All => ReleasedSample.Commits.SelectMany(ReleasedSample.Of);

    [TestCaseSource(nameof(First))]
    [Category("Gate")]
    public void every_file_can_be_read(ReleasedSample sample)
    {
        using var folder = new TempFolder();
        sample.CopyTo("state", folder.Path);
        var journal = new JournalFile(folder.Path);

        Assert.That((journal.Read().Damaged, journal.FindUnreadable()), Is.EqualTo(((string?)null, (string?)null)));
        Assert.That(journal.Read().Run is not null, Is.EqualTo(File.Exists(folder.At("run.journal"))));
        foreach (var file in sample.FilesIn("state/quarantine").Append(folder.At("attempt")).Where(File.Exists))
            Assert.That(AgentRecords.ReadProbation(File.ReadAllBytes(file)).BuildId, Has.Length.EqualTo(40));
        var since = File.ReadAllText(folder.At("since"));
        Assert.That(FirstSeen.FromLines(since).Lines, Is.EqualTo(since));
        var parameters = sample.At("run/wanted");
        Assert.That(ThisHost.ReadParameters(parameters) is not null, Is.EqualTo(File.Exists(parameters)));
    }

    [TestCaseSource(nameof(First))]
    public void every_property_is_the_same_after_the_move(ReleasedSample sample)
    {
        using var cib = Load(sample);
        var before = CibAdmin.QueryOurs();
        var holds = sample.Values(CibAdmin.HoldName);

        Assert.That(FirstReleaseMove.Read().Move(), Is.True);

        var after = CibAdmin.QueryOurs();
        Assert.That(before.Token!.State, Is.Not.EqualTo(TokenState.Unreadable));
        Assert.That(after.Token, Is.EqualTo(before.Token with { HasOldFormat = false }));
        Assert.That(after.Rehearsal, Is.EqualTo(before.Rehearsal));
        Assert.That(after.Holds.Select(stored => stored.Hold.Text), Is.EqualTo(holds));
        // The agent only reads the CIB up to the nodes.
        Assert.That(cib.Text, Does.Match("(?s)</crm_config>.*</nodes>"));
        Assert.That(after.Histories, Is.Not.Empty.And.EqualTo(before.Histories));
        var verdicts = after.Histories.SelectMany(text => NodeHistory.Parse(text)!.Runs).Select(run => run.Verdict);
        Assert.That(verdicts.Select(EnumText.Parse<Verdict>), Has.None.Null);
    }

    [TestCaseSource(nameof(All))]
    public void only_the_releases_before_0_2_0_prevent_a_run(ReleasedSample sample)
    {
        using var cib = Load(sample);

        var view = PacemakerCluster.View(CrmMon.Ask(), "node1", quorumByMembership: true, isDcIdle: true);

        var isBefore = sample.Commit is "ea0d886" or "7463dd3f";
        Assert.That(FirstReleaseNodes.Check(Token.Free, view).Any(), Is.EqualTo(isBefore));
    }

    private static CibFile Load(ReleasedSample sample)
    {
        var cib = new CibFile();
        File.WriteAllText(cib.Path, File.ReadAllText(sample.At("cib.xml")));
        return cib;
    }
}
