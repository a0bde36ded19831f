using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Host;

/// <summary>
/// The records that are kept as JSON. They are known at compile time, because native code has no reflection to look
/// them up.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UseStringEnumConverter = true, WriteIndented = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    Converters = [typeof(PhaseWords), typeof(VerdictWords)])]
[JsonSerializable(typeof(Run))]
[JsonSerializable(typeof(IReadOnlyList<Run>))]
[JsonSerializable(typeof(PatchProbation))]
[JsonSerializable(typeof(PackageAnswer))]
[JsonSerializable(typeof(TrialNotes))]
[JsonSerializable(typeof(Fallback))]
[JsonSerializable(typeof(PreparedUpdate))]
internal sealed partial class Records : JsonSerializerContext
{
    // An unknown member from a newer version may decide how a run continues, or whether a patch may be loaded. So it is
    // refused, not ignored.
    private static JsonSerializerOptions Strict => field ??= new(Default.Options)
    {
        TypeInfoResolver = Default.WithAddedModifier(RequireAll),
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private static JsonSerializerOptions Short => field ??= new(Default.Options)
    {
        TypeInfoResolver = Default,
        WriteIndented = false,
    };

    private static JsonObject Example =>
        field ??= JsonSerializer.SerializeToNode(CreateExample(), Default.Run)!.AsObject();

    /// <summary>The run as JSON without spaces.</summary>
    public static byte[] Compact(Run run) =>
        JsonSerializer.SerializeToUtf8Bytes(run, (JsonTypeInfo<Run>)Short.GetTypeInfo(typeof(Run)));

    /// <summary>The run as indented JSON.</summary>
    public static string Text(Run run) => JsonSerializer.Serialize(run, Default.Run) + "\n";

    /// <summary>
    /// Reads a run. Refuses a newer format and an unknown member. What an older version did not write has its default.
    /// </summary>
    /// <exception cref="JsonException">It is not a run, or it is refused.</exception>
    public static Run ReadRun(ReadOnlySpan<byte> json) => Read(Node(json));

    /// <summary>Reads several runs in the same way. If one is refused, all are.</summary>
    public static IReadOnlyList<Run> ReadRuns(ReadOnlySpan<byte> json) => Node(json) is JsonArray runs
        ? [.. runs.Select(Read)]
        : throw new JsonException("it is not a list");

    /// <summary>A run or a list of runs in today's format. Null if it is not one of the first release.</summary>
    public static byte[]? Convert(byte[] json)
    {
        try
        {
            return Node(json) switch
            {
                JsonArray runs when runs.Any(FirstReleaseRun.IsOne) =>
                    JsonSerializer.SerializeToUtf8Bytes(ReadRuns(json), Default.IReadOnlyListRun),
                var run when FirstReleaseRun.IsOne(run) => JsonSerializer.SerializeToUtf8Bytes(Read(run), Default.Run),
                _ => null,
            };
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static Run Read(JsonNode? node)
    {
        FirstReleaseRun.Translate(node);
        // Check the format first. A newer one also has new members, and an error about them would not say what to do.
        var member = (node as JsonObject)?["format"] as JsonValue;
        const int Known = Core.Runs.Run.KnownFormat;
        if (member is not null && member.TryGetValue<int>(out var format) && format is < 1 or > Known)
            throw new JsonException($"a newer pcmk-kpatch wrote it (format {format}): upgrade this node");
        if (node is not JsonObject run || run["id"] is null || run["policy"] is null)
            throw new JsonException("it is not a run");
        ConvertTrial(run);
        AddMissing(run, Example);
        run["format"] = Known;
        return run.Deserialize((JsonTypeInfo<Run>)Strict.GetTypeInfo(typeof(Run)))!;
    }

    // Up to format 3, a trial had one node, and only the sum of all failures. That does not say where they were, so
    // the run counts them anew.
    private static void ConvertTrial(JsonObject run)
    {
        if (run["trial"] is not JsonObject trial || !trial.Remove("node", out var node))
            return;
        _ = trial.Remove("boot", out var boot);
        _ = trial.Remove("fail_count");
        trial["carriers"] = new JsonArray(new JsonObject { ["node"] = node, ["can_answer"] = true, ["boot"] = boot });
    }

    // An upgrade may bring new members, for example for a new parameter. The records on the disk do not have them yet.
    private static void AddMissing(JsonObject record, JsonObject example)
    {
        foreach (var (name, value) in example)
        {
            if (!record.TryGetPropertyValue(name, out var found))
                record[name] = value is JsonObject { Count: > 0 } ? null : value?.DeepClone();
            else if (found is JsonObject part && value is JsonObject partOfExample)
                AddMissing(part, partOfExample);
        }
    }

    // Each record within it has a value, so that the defaults of its members are known.
    private static Run CreateExample()
    {
        var patch = new PatchModule("", "", "", "", IsLivePatch: true);
        return new()
        {
            Id = "",
            Node = "",
            Boot = "",
            Started = default,
            Phase = default,
            PhaseSince = default,
            // An older version has kept its limits, whatever the timeouts of the resources.
            Policy = Parameters.Defaults with { DrainTimeoutGrows = false, ConfirmTimeoutGrows = false },
            Patch = patch,
            NewKernel = new StoredWork("", "") { Patch = patch },
            Rehearsal = new RehearsalNotes { Id = "" },
            DrainRecord = new DrainRecord(),
            Trial = new Trial([], new TrialSubject("", null), [], IsDrained: false),
            HealthBaseline = new HealthBaseline
            {
                Taint = 0,
                KernelLogSequence = 0,
                FailedUnits = [],
                LastCorosyncPause = 0,
            },
        };
    }

    private static JsonNode? Node(ReadOnlySpan<byte> json)
    {
        try
        {
            // A node only decodes a text when it is used, and then throws no JsonException for a damaged one.
            for (var reader = new Utf8JsonReader(json); reader.Read();)
                _ = reader.TokenType is JsonTokenType.PropertyName or JsonTokenType.String ? reader.GetString() : null;
        }
        catch (InvalidOperationException e)
        {
            throw new JsonException("it has a text that is not valid UTF-8", e);
        }

        return JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false });
    }

    // Without this, the generated reader sets a missing member to null, and not to its default.
    private static void RequireAll(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(property => property.Set is not null))
            property.IsRequired = true;
    }
}

/// <summary>The same words as in <see cref="EnumText"/>.</summary>
internal sealed class PhaseWords() : JsonStringEnumConverter<Phase>(JsonNamingPolicy.KebabCaseLower);

/// <summary>The same words as in <see cref="EnumText"/>.</summary>
internal sealed class VerdictWords() : JsonStringEnumConverter<Verdict>(JsonNamingPolicy.KebabCaseLower);
