using System.Text.Json;

namespace PcmkKpatch.Host;

/// <summary>
/// The patch on probation and the quarantine. Both are small files, which are on the disk before the crash that they
/// warn of can happen.
/// </summary>
internal sealed class ProbationStore : IProbationStore
{
    private readonly List<PatchProbation> _newlyQuarantined = [];

    public PatchProbation? Read() => FirstReleaseFiles.FindProbation() is { } path ? ReadFile(path) : null;

    public void Start(PatchProbation probation)
    {
        Files.WriteDurably(Paths.Probation, ToJson(probation));
        FirstReleaseFiles.EndProbation();
    }

    /// <summary>Deletes the file of the probation, and leaves its unit.</summary>
    public static void Delete()
    {
        FirstReleaseFiles.EndProbation();
        Files.Delete(Paths.Probation);
    }

    public void SetEnd(PatchProbation probation, TimeSpan duration, TimeSpan uptime, bool awaitsTrial)
    {
        // In this order, because "end-probation" leaves the probation of a run that is not over.
        SystemdRun.EndProbationAfter(awaitsTrial ? null : duration);
        Start(probation with { EndsAt = uptime + duration });
    }

    public void Clear()
    {
        Delete();
        SystemdRun.CancelEndOfProbation();
    }

    public void Quarantine(PatchProbation probation)
    {
        try
        {
            Directory.CreateDirectory(Paths.Quarantine);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(Paths.Quarantine, null, e.Message);
        }

        Files.WriteDurably(QuarantinePath(probation.BuildId), ToJson(probation));
        _newlyQuarantined.Add(probation);
    }

    public IReadOnlyList<PatchProbation> TakeNewlyQuarantined()
    {
        PatchProbation[] taken = [.. _newlyQuarantined.DistinctBy(patch => patch.BuildId)];
        _newlyQuarantined.Clear();
        return taken;
    }

    public IReadOnlyCollection<string> ReadQuarantined() => [.. List().Select(patch => patch.BuildId)];

    /// <summary>The patches that are quarantined on this node.</summary>
    public static IReadOnlyList<PatchProbation> List() => Directory.Exists(Paths.Quarantine)
        ? [.. Directory.EnumerateFiles(Paths.Quarantine, "*.json").Order(StringComparer.Ordinal).Select(ReadFile)]
        : [];

    /// <summary>
    /// Ends the quarantine of a patch on this node, also if the worker has not written it yet. The agent then starts a
    /// self-check, which has the patch loaded at boot again.
    /// </summary>
    public static void ClearQuarantine(string buildId, IHost host)
    {
        if (new ProbationStore().Read() is { } left && left.Boot != host.BootId && left.BuildId == buildId)
            Delete();
        Files.Delete(QuarantinePath(buildId));
        Files.Delete(Paths.SelfChecked);
    }

    // The build id comes from a module file, which may contain anything. Only hexadecimal digits go into the file name.
    public static string QuarantinePath(string buildId) =>
        Path.Combine(Paths.Quarantine, string.Concat(buildId.Where(char.IsAsciiHexDigit).Take(64)) + ".json");

    private static byte[] ToJson(PatchProbation probation) =>
        JsonSerializer.SerializeToUtf8Bytes(probation, Records.Default.PatchProbation);

    private static PatchProbation ReadFile(string path)
    {
        try
        {
            return AgentRecords.ReadProbation(Files.ReadBytes(path));
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            const string Remedy = "It says which patch must not be loaded on this node. Look at it, then delete it";
            throw new ToolFailedException(path, null, $"cannot be read: {e.Message}. {Remedy}");
        }
    }
}
