using System.Text;
using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>
/// During an upgrade or after a downgrade, this version finds files of a newer one. It refuses them and never guesses.
/// </summary>
internal sealed class NewerFormatTests
{
    private const string Remedy = "upgrade this node";
    private static readonly Moment s_now = new(
        new DateTimeOffset(2026, 1, 31, 21, 15, 0, TimeSpan.Zero), TimeSpan.FromHours(1));

    [Test]
    public void the_journal_is_refused()
    {
        using var folder = new TempFolder();
        var journal = new JournalFile(folder.Path);
        journal.Write(Runs.Full with { Format = Run.KnownFormat + 1 });

        Assert.That(journal.Read().Run, Is.Null);
        Assert.That(journal.Read().Damaged, Does.Contain(Remedy));
    }

    [Test]
    public void records_are_refused()
    {
        var run = Newer(Runs.Json(Runs.Full));
        var attempt = Newer(
            JsonSerializer.Serialize(new PatchProbation("boot", "kpatch_1", "abcd"), Records.Default.PatchProbation));

        Assert.That(
            () => Records.ReadRun(Bytes(run)), Throws.InstanceOf<JsonException>().With.Message.Contains(Remedy));
        Assert.That(
            () => Records.ReadRuns(Bytes($"[{run}]")),
            Throws.InstanceOf<JsonException>().With.Message.Contains(Remedy));
        Assert.That(
            () => AgentRecords.ReadProbation(Bytes(attempt)),
            Throws.InstanceOf<JsonException>().With.Message.Contains(Remedy));
    }

    [Test]
    public void the_token_and_a_hold_are_refused()
    {
        var token = TokenChecks.Check(Token.Parse("token v2 node=n1"), Parameters.Defaults, s_now).Single();
        var hold = ScheduleChecks.CheckHolds([Hold.Parse("hold v2 node=n1")], "n1", s_now).Single();

        Assert.That((token.Id, hold.Id), Is.EqualTo(("token.unreadable", "schedule.hold-unknown")));
        Assert.That((string[])[token.Remedy, hold.Remedy], Is.All.Match("upgrade .*this node"));
    }

    // A newer format has members that this version does not know.
    private static string Newer(string json) =>
        json.Replace("\"format\": ", "\"new\": true, \"format\": 9", StringComparison.Ordinal);

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
