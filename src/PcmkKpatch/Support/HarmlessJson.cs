using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace PcmkKpatch.Support;

/// <summary>Copies one of our records or reports, of any release, with only what is harmless (law 17).</summary>
internal sealed class HarmlessJson(HarmlessText words, HarmlessXml settings)
{
    private static readonly HashSet<string> s_ids =
    [
        "id", "run", "boot", "node", "name", "build_id", "release", "kernel", "package", "patch", "resource", "version",
        "from", "to", "architecture", "replacement", "patch_baseline", "failed_units", "MESSAGE_ID",
        "PCMK_KPATCH_RUN", "PCMK_KPATCH_PATCH", "__REALTIME_TIMESTAMP",
    ];

    /// <exception cref="ToolFailedException">It does not parse.</exception>
    public string Pass(string json, bool isIndented = true)
    {
        try
        {
            var record = JsonNode.Parse(json);
            // A reason may name what comes later in the record.
            _ = Copy(record, "", "", Learn);
            var options = new JsonSerializerOptions
            {
                WriteIndented = isIndented,
                Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            };
            return $"{Copy(record, "", "", PassText)?.ToJsonString(options)}\n";
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            throw new ToolFailedException("JSON", null, "it does not parse");
        }
    }

    private string Learn(string parent, string name, string text)
    {
        if (parent == "policy")
            words.LearnParameter(name, text);
        else if (parent != "attribute_baseline" && s_ids.Contains(name))
            words.Learn(text);
        return "";
    }

    private string PassText(string parent, string name, string text) =>
        parent == "attribute_baseline" ? settings.PassSetting(name, text) : words.Pass(text);

    private static JsonNode? Copy(JsonNode? node, string parent, string name, Func<string, string, string, string> pass)
    {
        return node switch
        {
            JsonObject members => new JsonObject(members.Select(
                member => KeyValuePair.Create(member.Key, Copy(member.Value, name, member.Key, pass)))),
            // journalctl prints a text as a list of bytes if it has a control character.
            JsonArray items when items.Any(item => item?.GetValueKind() == JsonValueKind.Number) => HarmlessText.Gap,
            JsonArray items => new JsonArray([.. items.Select(item => Copy(item, parent, name, pass))]),
            JsonValue value when value.TryGetValue<string>(out var text) => pass(parent, name, text),
            _ => node?.DeepClone(),
        };
    }
}
