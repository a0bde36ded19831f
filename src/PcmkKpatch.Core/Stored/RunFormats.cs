using System.Text.Json.Nodes;

namespace PcmkKpatch.Core.Stored;

/// <summary>
/// One migration for each older format of a <see cref="Run"/>. What is missing, unknown or has another type is left as
/// it is, so that the reader refuses it.
/// </summary>
public static class RunFormats
{
    private static readonly Action<JsonObject>[] s_migrations = [From1, From2, From3, From4, From5, From6, From7];

    /// <summary>Gives a record of that format today's members.</summary>
    public static void Migrate(JsonObject run, int format)
    {
        if (FirstReleaseRun.IsOne(run))
            FromFirstRelease(run);
        foreach (var migrate in s_migrations[(format - 1)..])
            migrate(run);
        run["format"] = s_migrations.Length + 1;
    }

    private static void FromFirstRelease(JsonObject run)
    {
        FirstReleaseRun.Translate(run);
        Add(run, """
            "new_kernel": null, "token_since": null, "is_shut_down": false, "refused_by": null, "newest_kernel": null,
            "drain_since": null, "failed_drains": 0, "node_baseline": [], "needed_for": "", "has_private_token": false
            """);
        Add(run["policy"], """ "reboot": "No" """);
        Add(run["health_baseline"], """ "blocked_tasks": [] """);
        Add(run["drain_record"], """ "downtimes": [], "return_downtimes": [] """);
    }

    private static void From1(JsonObject run) => Add(run, """
        "soak_left": "00:00:00", "trial": null, "trial_time": "00:00:00", "expects_trial": false, "is_by_hand": false,
        "attribute_baseline": {}
        """);

    private static void From2(JsonObject run)
    {
        Add(run, """ "hook": null """);
        Add(run["policy"], """ "approved": null, "min_age": "00:00:00", "hook": null """);
        Add(run["new_kernel"], """ "update": null """);
        Add((run["trial"] as JsonObject)?["subject"], """ "update": null """);
    }

    private static void From3(JsonObject run)
    {
        Add(run, """
            "evacuation": "None", "failed_evacuations": 0, "why_services_stay": "", "steering": "None",
            "move_times": null, "failure_baseline": null, "has_halted": false
            """);
        // The run has begun with its limits, whatever the timeouts of the resources.
        Add(run["policy"], """ "drain_timeout_grows": false, "confirm_timeout_grows": false """);
        if (run["trial"] is not JsonObject trial)
            return;
        // A trial had one node. The sum of all failures does not say where they were, so the run counts them anew.
        _ = trial.Remove("fail_count");
        trial["carriers"] = new JsonArray(
            new JsonObject { ["node"] = Take(trial, "node"), ["can_answer"] = true, ["boot"] = Take(trial, "boot") });
    }

    // All work for which the node leaves the cluster was stored as a reboot, and a hook as an update without packages.
    private static void From4(JsonObject run)
    {
        if (!run.TryGetPropertyValue("new_kernel", out var stored) || stored is not (null or JsonObject))
            return;
        _ = run.Remove("new_kernel");
        run["changes"] = stored is JsonObject reboot ? new JsonArray([.. ListChanges(reboot)]) : new JsonArray();
    }

    // Every start looks new to a trial that is in progress, so it takes one more soak.
    private static void From5(JsonObject run) => Add(run["trial"], """ "starts": [] """);

    private static void From6(JsonObject run)
    {
        foreach (var change in (run["changes"] as JsonArray ?? []).OfType<JsonObject>())
        {
            Add(change, change["change"]?.ToString() switch
            {
                "install-packages" => """ "by": "", "requested": null, "is_undo": false, "leaving_patch": null """,
                "run-hook" => """ "by": "", "requested": null """,
                "boot-kernel" => """ "patches_before": "" """,
                _ => "",
            });
        }
    }

    private static void From7(JsonObject run)
    {
        _ = run.Remove("is_by_hand");
        Add(run, """ "has_ended_standby": false, "failing_before": [], "handover": null, "time_needed": null """);
        Add(run["policy"], """ "reboot_window": "" """);
        var reason = run["reason"]?.ToString() ?? "";
        var isParked = run["phase"]?.ToString() == Phase.Parked.Word();
        var failed = FormerFailure.FindFailedInTrial(reason);
        run["failed_in_trial"] = failed == run["node"]?.ToString() ? null : failed;
        run["starts_same_kernel"] = isParked && FormerFailure.StartsSameKernel(reason);
        run["rollback_refused_by"] = isParked ? FormerFailure.FindRollbackRefusal(reason) : null;
        if (run["trial"] is not JsonObject trial)
            return;
        Add(trial, """ "monitor_time": "00:00:00" """);
        (trial["id"], trial["carried_since"]) = (run["id"]?.DeepClone(), trial["since"]?.DeepClone());
    }

    private static IEnumerable<JsonNode> ListChanges(JsonObject reboot)
    {
        var (update, patch) = (Take(reboot, "update"), Take(reboot, "patch"));
        var skipsReboot = false;
        if (update is JsonObject members)
        {
            skipsReboot = IsTrue(Take(members, "skips_reboot"));
            var isByHook = IsTrue(Take(members, "is_by_hook"));
            if (isByHook)
            {
                _ = members.Remove("is_tested");
                (members["running"], members["expected"]) = (reboot["from"]?.DeepClone(), reboot["to"]?.DeepClone());
            }

            yield return AsChange(isByHook ? "run-hook" : "install-packages", members);
        }
        else if (update is not null)
        {
            yield return update;
        }

        reboot["is_requested"] = Take(reboot, "is_reboot_requested");
        if (!skipsReboot)
            yield return AsChange("boot-kernel", reboot);
        if (patch is not null)
            yield return AsChange("load-patch", new JsonObject { ["module"] = patch });
    }

    // The reader needs the name first.
    private static JsonObject AsChange(string name, JsonObject members)
    {
        members.Insert(0, "change", name);
        return members;
    }

    private static void Add(JsonNode? owner, string members)
    {
        foreach (var (name, value) in JsonNode.Parse($"{{{members}}}")!.AsObject())
            _ = (owner as JsonObject)?.TryAdd(name, value?.DeepClone());
    }

    private static JsonNode? Take(JsonObject owner, string name) => owner.Remove(name, out var value) ? value : null;

    private static bool IsTrue(JsonNode? node) => node?.ToJsonString() == "true";
}
