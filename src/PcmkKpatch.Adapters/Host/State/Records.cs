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

    /// <summary>The run as JSON without spaces.</summary>
    public static byte[] Compact(Run run) =>
        JsonSerializer.SerializeToUtf8Bytes(run, Short.GetTypeInfo<Run>());

    /// <summary>The run as indented JSON.</summary>
    public static string Text(Run run) => JsonSerializer.Serialize(run, Default.Run) + "\n";

    /// <summary>Reads a run of any older format, too. Refuses a newer one, an unknown and a missing member.</summary>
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

    /// <summary>Reads what a node has prepared for an update, in any older format too.</summary>
    /// <exception cref="JsonException">It is damaged, or a newer version wrote it.</exception>
    public static PreparedUpdate ReadPrepared(ReadOnlySpan<byte> json)
    {
        var record = JsonSerializer.Deserialize(json, Default.PreparedUpdate);
        if (record is { Format: 1 })
            record = record with { Format = 2, Skipped = [], Dependencies = [], InForce = "" };
        if (record is { Format: 2 })
            record = record with { Format = 3, Running = "", Kernel = "" };
        if (record is { Format: 3 })
            record = record with { Format = 4, Fixes = [] };
        return record is { Format: Core.Runs.PreparedUpdate.KnownFormat, Running: not null, Kernel: not null }
            and { Changes: not null, Skipped: not null, Dependencies: not null, Fixes: not null }
            ? record
            : throw new JsonException("a newer pcmk-kpatch wrote it: upgrade this node");
    }

    private static Run Read(JsonNode? node)
    {
        if (node is not JsonObject run || run["format"] is not JsonValue member || !member.TryGetValue(out int format))
            throw new JsonException("it is not a run");
        // Check the format first. A newer one also has new members, and an error about them would not say what to do.
        if (format is < 1 or > Core.Runs.Run.KnownFormat)
            throw new JsonException($"a newer pcmk-kpatch wrote it (format {format}): upgrade this node");
        try
        {
            RunFormats.Migrate(run, format);
            return run.Deserialize(Strict.GetTypeInfo<Run>())!;
        }
        catch (Exception e) when (e is NotSupportedException or ArgumentException)
        {
            throw new JsonException("one of its changes has no name, or two", e);
        }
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

    // Without this, the generated reader sets a missing member to null.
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
