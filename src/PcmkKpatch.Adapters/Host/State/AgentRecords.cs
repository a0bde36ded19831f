using System.Globalization;
using System.Text.Json;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Host;

/// <summary>
/// Reads the JSON records that the agent needs, member by member. <see cref="Records"/> could read them too, but it
/// needs the JSON serializer, and with that linked in, each monitor takes a third longer.
/// </summary>
internal static class AgentRecords
{
    private static readonly JsonDocumentOptions s_options = new() { AllowDuplicateProperties = false };

    /// <summary>Reads a patch on probation. Refuses newer formats, unknown and missing members.</summary>
    /// <exception cref="JsonException">The JSON is no such record.</exception>
    public static PatchProbation ReadProbation(ReadOnlySpan<byte> json)
    {
        var probation = JsonElement.Parse(json, s_options);
        CheckFormat(probation, PatchProbation.KnownFormat);
        var end = probation.TryGetProperty(FirstReleaseProbation.EndMember, out _)
            ? FirstReleaseProbation.EndMember
            : "ends_at";
        CheckMembers(probation, ["format", "boot", "patch", "build_id", end]);
        return new PatchProbation(Text(probation, "boot"), Text(probation, "patch"), Text(probation, "build_id"))
        {
            EndsAt = OptionalTime(probation, end),
        };
    }

    /// <summary>Reads the last answer of dnf.</summary>
    /// <exception cref="JsonException">The JSON is not such an answer.</exception>
    public static PackageAnswer ReadPackageAnswer(ReadOnlySpan<byte> json)
    {
        var answer = JsonElement.Parse(json, s_options);
        return new PackageAnswer(Text(answer, "kernel"))
        {
            // The first format lacks it.
            Wanted = answer.TryGetProperty("wanted", out _) ? OptionalText(answer, "wanted") : null,
            Answered = OptionalTime(answer, "answered"),
            Failed = OptionalTime(answer, "failed"),
            Problem = Text(answer, "problem"),
            Module = Optional(answer, "module") is { } module ? ReadModule(module) : null,
            Issue = Optional(answer, "issue") is { } issue ? ReadIssue(issue) : null,
            Installed = OptionalText(answer, "installed"),
        };
    }

    /// <summary>Reads how runs ended: the verdict, why, and what a rehearsal found. The rest is left out.</summary>
    /// <exception cref="JsonException">One of them is not a run.</exception>
    public static IReadOnlyList<Run> ReadEndedRuns(ReadOnlySpan<byte> json)
    {
        var record = JsonElement.Parse(json, s_options);
        return record.ValueKind == JsonValueKind.Array ? ReadAll(record, ReadEndedRun) : [ReadEndedRun(record)];
    }

    private static Run ReadEndedRun(JsonElement run)
    {
        CheckFormat(run, Run.KnownFormat);
        return new Run
        {
            Id = Text(run, "id"),
            Node = Text(run, "node"),
            Boot = Text(run, "boot"),
            Started = OptionalMoment(run, "started") ?? throw Wrong("started"),
            Phase = Phase.Release,
            PhaseSince = TimeSpan.Zero,
            Policy = Parameters.Defaults,
            Ended = OptionalMoment(run, "ended"),
            Verdict = EnumText.Parse<Verdict>(Text(run, "verdict")) ?? throw Wrong("verdict"),
            Reason = Text(run, "reason"),
            Rehearsal = Optional(run, "rehearsal") is { } rehearsal ? ReadRehearsal(rehearsal) : null,
            DrainRecord = Optional(run, "drain_record") is { } drain ? ReadDrain(drain) : null,
        };
    }

    private static RehearsalNotes ReadRehearsal(JsonElement notes) =>
        new() { Id = Text(notes, "id"), Warnings = Texts(notes, "warnings") };

    private static DrainRecord ReadDrain(JsonElement drain) => new()
    {
        DrainTime = OptionalTime(drain, "drain_time"),
        ReturnTime = OptionalTime(drain, "return_time"),
        Moved = ReadAll(
            Member(drain, "moved", JsonValueKind.Array),
            placed => new ResourcePlacement(Text(placed, "resource"), Text(placed, "node"))),
        Stopped = Texts(drain, "stopped"),
        Returned = Texts(drain, "returned"),
    };

    private static PatchModule ReadModule(JsonElement module) => new(
        Path: Text(module, "path"),
        Name: Text(module, "name"),
        BuildId: Text(module, "build_id"),
        Release: Text(module, "release"),
        IsLivePatch: Optional(module, "is_live_patch")?.ValueKind == JsonValueKind.True)
    {
        IsSigned = Optional(module, "is_signed")?.ValueKind == JsonValueKind.True,
        Package = OptionalText(module, "package"),
    };

    private static Issue ReadIssue(JsonElement issue) =>
        new(Text(issue, "id"), Text(issue, "why"), Text(issue, "remedy"));

    // Check the format first. A newer one also has new members, and an error about them would not say what to do.
    private static void CheckFormat(JsonElement record, int known)
    {
        var format = Member(record, "format", JsonValueKind.Number);
        if (!format.TryGetInt32(out var number) || number < 1 || number > known)
            throw new JsonException($"a newer pcmk-kpatch wrote it (format {format}): upgrade this node");
    }

    private static void CheckMembers(JsonElement record, ReadOnlySpan<string> known)
    {
        foreach (var member in record.EnumerateObject())
        {
            if (!known.Contains(member.Name))
                throw new JsonException($"this version does not know its member {member.Name}");
        }
    }

    private static List<T> ReadAll<T>(JsonElement list, Func<JsonElement, T> read)
        where T : class
    {
        var all = new List<T>();
        foreach (var one in list.EnumerateArray())
            all.Add(read(one));
        return all;
    }

    private static List<string> Texts(JsonElement record, string name) =>
        ReadAll(Member(record, name, JsonValueKind.Array), text => text.ToString());

    private static string Text(JsonElement record, string name) =>
        Member(record, name, JsonValueKind.String).GetString()!;

    private static string? OptionalText(JsonElement record, string name) =>
        Optional(record, name) is null ? null : Text(record, name);

    private static TimeSpan? OptionalTime(JsonElement record, string name)
    {
        if (OptionalText(record, name) is not { } text)
            return null;
        var isTime = TimeSpan.TryParseExact(text, "c", CultureInfo.InvariantCulture, out var time);
        return isTime ? time : throw Wrong(name);
    }

    private static DateTimeOffset? OptionalMoment(JsonElement record, string name)
    {
        if (Optional(record, name) is null)
            return null;
        var isMoment = Member(record, name, JsonValueKind.String).TryGetDateTimeOffset(out var moment);
        return isMoment ? moment : throw Wrong(name);
    }

    private static JsonElement Member(JsonElement record, string name, JsonValueKind kind) =>
        Optional(record, name) is { } value && value.ValueKind == kind ? value : throw Wrong(name);

    // Every member is always written, null or not.
    private static JsonElement? Optional(JsonElement record, string name)
    {
        if (record.ValueKind != JsonValueKind.Object || !record.TryGetProperty(name, out var value))
            throw Wrong(name);
        return value.ValueKind == JsonValueKind.Null ? null : value;
    }

    private static JsonException Wrong(string name) => new($"its member {name} is missing or wrong");
}

/// <summary>How the last runs and rehearsals on this node ended.</summary>
/// <param name="folder">The folder of the journal.</param>
internal sealed class EndedRuns(string folder = Paths.State)
{
    /// <summary>The last rehearsals, the newest first. If the record cannot be read, there are none.</summary>
    public IReadOnlyList<Run> Rehearsals() => Read(Paths.Rehearsed);

    /// <summary>
    /// The last run, whether it was a rehearsal or not. A run whose end is in the future does not count: the clock was
    /// set back since, and the run would seem to be newer than the current one.
    /// </summary>
    public Run? Last()
    {
        var now = DateTimeOffset.UtcNow;
        return Rehearsals().Take(1).Concat(Read(Paths.Last)).Where(run => !(run.Ended > now)).MaxBy(run => run.Ended);
    }

    private IReadOnlyList<Run> Read(string file)
    {
        var path = Path.Combine(folder, Path.GetFileName(file));
        try
        {
            return Files.ReadIfThere(path, file => AgentRecords.ReadEndedRuns(Files.ReadBytes(file))) ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
