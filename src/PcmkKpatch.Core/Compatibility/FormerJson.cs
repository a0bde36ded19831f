using System.Text.Json;
using System.Text.Json.Nodes;

namespace PcmkKpatch.Core.Compatibility;

/// <summary>
/// The JSON members that only the first release had. They stand after today's members. One that was renamed has the
/// same value as the new one. One whose feature is gone is null.
/// </summary>
public static class FormerJson
{
    /// <summary>Adds the former members to the JSON of that command. All others stay as they are written.</summary>
    public static string AddTo(string command, string json)
    {
        var report = JsonNode.Parse(json)!.AsObject();
        switch (command)
        {
            case "status":
                report["failures"] = null;
                break;
            case "plan":
                AddToPlan(report);
                break;
            case "check":
                AddToCheck(report);
                break;
            case "inspect":
                report["signer"] = null;
                report["signer_key"] = null;
                break;
            case "rehearse":
                Copy(Find(report, "nodes"), "return_seconds", "home_seconds");
                break;
            case "report":
                AddToRuns([.. Find(report, "rollouts").SelectMany(rollout => Find(rollout, "runs"))]);
                break;
        }

        return RestoreOffsets(report.ToJsonString(new JsonSerializerOptions { WriteIndented = true }));
    }

    private static void AddToPlan(JsonObject plan)
    {
        plan["order_is_set"] = (string?)plan["order_parameter"] is { Length: > 0 };
        plan["failures"] = null;
        Copy(Find(plan, "when"), "summary", "said");
        foreach (var node in Find(plan, "nodes"))
        {
            Copy([.. Find(node, "drain"), .. Find(node, "reboot"), .. Find(node, "crash")], "other_moves", "elsewhere");
            Copy([node], "crash", "death");
            node["failed_stops"] = null;
        }
    }

    // The first release only looked at the local node. What the others have found can be an hour old.
    private static void AddToCheck(JsonObject check)
    {
        var others = new JsonArray();
        foreach (var node in Find(check, "nodes"))
        {
            var isLocal = (string?)node["name"] == (string?)check["local_node"];
            node["looked_at"] = isLocal;
            if (!isLocal && (bool?)node["member"] == true)
                others.Add(node["name"]!.DeepClone());
        }

        check["ask_also_on"] = others;
    }

    private static void AddToRuns(JsonObject[] runs)
    {
        Copy(runs, "times_postponed", "tries");
        foreach (var run in runs)
            run["record"] = null;
    }

    // The object of that name, or the objects in the array of that name.
    private static JsonObject[] Find(JsonObject owner, string name) => owner[name] switch
    {
        JsonObject one => [one],
        JsonArray many => [.. many.OfType<JsonObject>()],
        _ => [],
    };

    private static void Copy(JsonObject[] owners, string today, string former)
    {
        foreach (var owner in owners)
            owner[former] = owner[today]?.DeepClone();
    }

    // .NET writes the + of a time's offset as it is, but escapes it in a string. A parsed time is only a string.
    private static string RestoreOffsets(string json)
    {
        const string Plus = @"\u002B";
        var parts = json.Split(Plus);
        bool IsOffset(int part) =>
            parts[part - 1] is [.., >= '0' and <= '9'] && parts[part] is [_, _, ':', _, _, '"', ..];
        string Separator(int part) => IsOffset(part) ? "+" : Plus;
        return string.Concat(parts.Select((text, part) => part == 0 ? text : Separator(part) + text));
    }
}
