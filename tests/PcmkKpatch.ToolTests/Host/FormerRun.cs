using System.Text.Json.Nodes;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>Where the values of an older record of a run must be after it was opened.</summary>
internal static class FormerRun
{
    /// <summary>A copy of that record, with its values in those places.</summary>
    public static JsonNode Rename(JsonNode stored)
    {
        var copy = stored.DeepClone().AsObject();
        // Up to format 7, it exempted the run from its trial. started_by says the same.
        copy.Remove("is_by_hand");
        if (copy["trial"] is JsonObject trial && trial.ContainsKey("node"))
            RenameTrial(trial);
        if (copy.Remove("new_kernel", out var reboot))
            copy["changes"] = new JsonArray([.. reboot is null ? [] : ListChanges(reboot.AsObject())]);
        return copy;
    }

    // Up to format 3, it had one node. The sum of the failures at its start has no place: the run counts them anew.
    private static void RenameTrial(JsonObject trial)
    {
        trial["carriers"] = JsonNode.Parse($$"""[{ "node": "{{trial["node"]}}", "boot": "{{trial["boot"]}}" }]""");
        Array.ForEach(["node", "boot", "fail_count"], member => trial.Remove(member));
    }

    // Up to format 4, an update was a part of a reboot.
    private static IEnumerable<JsonNode> ListChanges(JsonObject reboot)
    {
        if (reboot["update"]?.DeepClone() is JsonObject update)
        {
            var isHook = (bool)update["is_by_hook"]!;
            update["change"] = isHook ? "run-hook" : "install-packages";
            if (isHook)
                (update["running"], update["expected"]) = ((string)reboot["from"]!, (string)reboot["to"]!);
            Array.ForEach(["is_by_hook", "skips_reboot", isHook ? "is_tested" : ""], member => update.Remove(member));
            yield return update;
        }

        if ((bool?)reboot["update"]?["skips_reboot"] != true)
        {
            yield return new JsonObject
            {
                ["from"] = (string)reboot["from"]!,
                ["to"] = (string)reboot["to"]!,
                ["is_requested"] = (bool)reboot["is_reboot_requested"]!,
                ["default_kernel"] = (string)reboot["default_kernel"]!,
            };
        }

        if (reboot["patch"] is { } patch)
            yield return new JsonObject { ["module"] = patch.DeepClone() };
    }
}
