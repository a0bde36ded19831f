using System.Text.Json.Nodes;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>Up to format 3, the trial of a run had one node.</summary>
internal static class FormerTrial
{
    /// <summary>
    /// A copy of that record, with its values where they must be after it was opened. The sum of the failures at the
    /// start of the trial has no place: the run counts them anew.
    /// </summary>
    public static JsonNode Rename(JsonNode stored)
    {
        var copy = stored.DeepClone();
        if (copy["trial"] is not JsonObject trial || !trial.ContainsKey("node"))
            return copy;
        trial["carriers"] = JsonNode.Parse($$"""[{ "node": "{{trial["node"]}}", "boot": "{{trial["boot"]}}" }]""");
        Array.ForEach(["node", "boot", "fail_count"], member => trial.Remove(member));
        return copy;
    }
}
