using System.Text.Json.Nodes;

namespace PcmkKpatch.Core.Stored;

/// <summary>
/// The record of a run as the first release writes it. Its format has the same number as that of the second release,
/// but other members. What is unknown or has another type is left as it is, so that the reader refuses it.
/// </summary>
public static class FirstReleaseRun
{
    private static readonly (string Old, string New)[] s_renamed =
    [
        ("taken", "token_taken"), ("health_before", "health_baseline"), ("before", "resource_baseline"),
        ("moves", "drain_record"), ("locks_before", "storage_baseline"), ("armed", "fence_warning"),
        ("patches_before", "patch_baseline"), ("unsettled", "has_missing_resources"), ("again", "is_release_retry"),
        ("tries", "times_postponed"), ("paused", "pause_time"), ("why", "reason"),
        ("transition_since", "waiting_since"),
    ];

    private static readonly string[] s_dropped =
        ["turn_since", "marks_in_flight", "marks_to_delete", "halt_owed", "giving_back", "tolerated", "drain"];

    private static readonly string[] s_droppedParameters =
        ["fence_quiet", "max_failures", "max_skew", "quarantine_scope", "write_probe"];

    /// <summary>The first release wrote this record.</summary>
    public static bool IsOne(JsonNode? record) =>
        record is JsonObject run && run["format"]?.ToJsonString() == "1" && run.ContainsKey("why");

    /// <summary>Gives such a record today's members and words. Changes no other record.</summary>
    public static void Translate(JsonNode? record)
    {
        if (!IsOne(record))
            return;
        var run = record!.AsObject();
        TranslateProgress(run);
        foreach (var (old, today) in s_renamed)
            Rename(run, old, today);
        foreach (var name in s_dropped)
            run.Remove(name);
        foreach (var step in Objects(run["timeline"]).Append(run))
            Change(step, "phase", name => Enum.TryParse<Phase>(name, out var phase) ? phase.Word() : name);
        Change(run, "verdict", FirstReleaseWords.TranslateVerdict);
        TranslatePolicy(run["policy"] as JsonObject ?? []);
        TranslateParts(run);
    }

    /// <summary>
    /// The run with which a worker of this version continues. If the load has not begun, the run ends, because it has
    /// neither waited for a trial under load (law 12) nor kept the former patch (law 13).
    /// </summary>
    public static Run TakeOver(Run run, string boot, Moment now)
    {
        var phase = run switch
        {
            // The run notices the crash, and ends by itself.
            _ when run.Boot != boot => run.Phase,
            { Phase: Phase.Gate } => Phase.Release,
            { Phase: Phase.Standby or Phase.Drain or Phase.Install } => Phase.Unstandby,
            // This version cannot check that the health attribute has drained the node (law 3).
            { Phase: Phase.Load, Drain: DrainMode.None, IsStandbyPending: true } => Phase.Reverse,
            _ => run.Phase,
        };
        if (phase == run.Phase)
            return run;
        const string Reason = "pcmk-kpatch was upgraded before the patch was in force";
        var ended = run with { Verdict = Verdict.Refused, Reason = Reason, WaitingSince = null };
        return (ended with { Phase = phase, PhaseSince = now.Uptime }).WithPhaseStart(now.Wall);
    }

    private static void TranslateProgress(JsonObject run)
    {
        var policy = run["policy"] as JsonObject ?? [];
        var release = IsTrue(run["halt_owed"]) ? TokenRelease.WaitsToHalt : TokenRelease.NotBegun;
        run["token_release"] = (IsTrue(run["giving_back"]) ? TokenRelease.Begun : release).ToString();
        // With drain=health, the node is not in standby. But the run must still delete its attribute.
        run["is_standby_pending"] = run["marks_in_flight"] is JsonArray { Count: > 0 }
            || Text(policy["drain"]) == "Health";
        // This version would reboot the node, and you have not allowed that.
        if (Text(run["phase"]) == "Rollback" && Text(policy["rollback"]) == "Unload")
            run["phase"] = nameof(Phase.Parked);
    }

    private static void TranslatePolicy(JsonObject policy)
    {
        foreach (var name in s_droppedParameters)
            policy.Remove(name);
        Change(policy, "drain", value => value == "Health" ? nameof(DrainMode.None) : value);
        Change(policy, "rollback", value => value == "Unload" ? nameof(Rollback.None) : value);
        Change(policy, "persist", value => value == "Yes" ? nameof(Persist.Auto) : value);
        Change(policy, "order", value => value == "fewest" ? "" : value);
    }

    private static void TranslateParts(JsonObject run)
    {
        if (run["patch"] is JsonObject patch && patch.Remove("signer", out var signer))
            patch["is_signed"] = signer is not null;
        Rename(run["rehearsal"], "loaded", "patch_baseline");
        Rename(run["drain_record"], "drain", "drain_time");
        Rename(run["drain_record"], "home", "return_time");
        Rename(run["drain_record"], "back", "returned");
        foreach (var level in Objects(run["resource_baseline"]))
        {
            level["nodes"] ??= new JsonArray();
            (level["score"], level["fail_count"], level["behind"]) = (null, 0, new JsonArray());
        }

        // Each is "NAME BUILD IS-IN-FORCE".
        if (run["patch_baseline"] is JsonArray patches)
        {
            var inForce = patches.Select(one => Text(one)?.Split(' ')).Where(words => words is [_, _, "True"]);
            run["patch_baseline"] = new JsonArray([.. inForce.Select(words => (JsonNode)words![0])]);
        }
    }

    private static void Rename(JsonNode? owner, string old, string today)
    {
        if (owner is JsonObject members && members.Remove(old, out var value))
            members[today] = value;
    }

    private static void Change(JsonObject owner, string name, Func<string, string> translate)
    {
        if (Text(owner[name]) is { } text)
            owner[name] = translate(text);
    }

    private static IEnumerable<JsonObject> Objects(JsonNode? owner) => owner is JsonObject members
        ? members.Select(member => member.Value).OfType<JsonObject>()
        : (owner as JsonArray ?? []).OfType<JsonObject>();

    private static string? Text(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    private static bool IsTrue(JsonNode? node) => node?.ToJsonString() == "true";
}
