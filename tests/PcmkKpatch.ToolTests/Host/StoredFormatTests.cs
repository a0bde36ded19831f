using System.Text.Json;
using System.Text.Json.Nodes;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>
/// The files in Golden/stored were written by the real programs on a cluster, and never change. If we write something
/// else, that is a new format: give it a new number, and add a sample.
/// </summary>
internal sealed class StoredFormatTests
{
    [Test]
    public void each_format_of_a_run_opens_whole([Range(1, Run.KnownFormat)] int format)
    {
        var sample = Read($"run-{format}.json");
        var stored = FormerRun.Rename(JsonNode.Parse(sample)!).AsObject();

        var opened = JsonNode.Parse(Records.Text(Records.ReadRun(sample)))!;

        // This is computed from the other parameters, and never read.
        opened["policy"]!["longest_run"] = stored["policy"]!["longest_run"]!.DeepClone();
        var lost = stored.Where(member => !IsKept(member.Value, opened[member.Key]));
        Assert.That(lost.Select(member => member.Key).Except(["format"]), Is.Empty);
        Assert.That(AgentRecords.ReadEndedRuns(sample).Single().Verdict, Is.EqualTo(Verdict.Patched));
    }

    [Test]
    public void a_run_is_written_in_the_newest_format()
    {
        var sample = Read($"run-{Run.KnownFormat}.json");

        Assert.That(JsonNode.DeepEquals(JsonNode.Parse(sample), JsonNode.Parse(Records.Text(Records.ReadRun(sample)))));
    }

    [Test]
    public void the_fallback_is_written_in_the_newest_format()
    {
        var sample = Read($"fallback-{Fallback.KnownFormat}.json");

        var opened = JsonSerializer.Deserialize(sample, Records.Default.Fallback)!;

        var written = JsonSerializer.SerializeToNode(opened, Records.Default.Fallback);
        Assert.That(JsonNode.DeepEquals(JsonNode.Parse(sample), written));
    }

    // A newer format may have more members.
    private static bool IsKept(JsonNode? stored, JsonNode? opened) =>
        (stored, opened) switch
        {
            (JsonObject old, JsonObject now) =>
                old.All(member => now.ContainsKey(member.Key) && IsKept(member.Value, now[member.Key])),
            (JsonArray old, JsonArray now) => old.Count == now.Count && old.Zip(now, IsKept).All(isKept => isKept),
            _ => JsonNode.DeepEquals(stored, opened),
        };

    private static byte[] Read(string name) =>
        File.ReadAllBytes(Path.Combine(TestContext.CurrentContext.TestDirectory, "Golden", "stored", name));
}
