using System.Text.Json;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Stored;

/// <summary>
/// The files of the first release that have other names today. Its worker may still be running, so only
/// <see cref="Finish"/> changes what that one needs. Everything here may be repeated after a crash. The agent uses this
/// class, so it must not need the JSON serializer.
/// </summary>
internal static class FirstReleaseFiles
{
    /// <summary>The originals of what was converted.</summary>
    public const string Originals = Paths.State + "/first-release";

    // Agent and worker of the first release write it again whenever it is missing. It is deleted last.
    private const string Since = Paths.State + "/since";
    private const string Probation = Paths.State + "/attempt";
    private const string Parameters = Paths.Runtime + "/wanted";

    // The first release may have run in this boot, so its transient attributes may be there.
    private const string InThisBoot = Paths.Runtime + "/first-release";

    private static readonly string[] s_outdated =
    [
        Paths.Runtime + "/attention", Paths.Runtime + "/told", Paths.Runtime + "/probe", Paths.Package, Paths.Published,
        Paths.SelfChecked,
    ];

    /// <summary>No worker of this version has finished the upgrade of this node yet.</summary>
    public static bool AreLeft => File.Exists(Since);

    public static bool MayHaveMarks => File.Exists(InThisBoot) || AreLeft;

    /// <summary>The file with the patch on probation. Null if there is none.</summary>
    public static string? FindProbation() => Array.Find([Paths.Probation, Probation], File.Exists);

    /// <summary>The probation of the first release is over, or a newer one has replaced it.</summary>
    public static void EndProbation()
    {
        if (!File.Exists(Probation))
            return;
        // A full disk must not keep the probation from ending.
        _ = Attempt.Run(() => Keep(Probation));
        Files.Delete(Probation);
    }

    /// <summary>The cluster has started the agent on this node, perhaps before the upgrade.</summary>
    public static bool IsAgentStarted()
    {
        if (File.Exists(Paths.Parameters))
            return true;
        AdoptParameters();
        return File.Exists(Paths.Parameters);
    }

    /// <summary>The first thing that any program of this version does after an upgrade.</summary>
    /// <param name="host">This node.</param>
    public static void Adopt(IHost host)
    {
        if (!AreLeft)
            return;
        Paths.Prepare();
        AdoptParameters();
        if (!File.Exists(InThisBoot))
            Files.Write(InThisBoot, "");
        if (File.Exists(OriginalOf(Since)))
            return;
        // Only the second release has written this file without keeping the original.
        if (File.Exists(Paths.FirstSeen))
            EndForgottenProbation(host.BootId);
        Keep(Since);
        if (!File.Exists(Paths.FirstSeen))
            Files.Write(Paths.FirstSeen, Files.ReadSmall(Since));
    }

    /// <summary>Deletes what is outdated. Only the worker may do that, because it has the lock.</summary>
    public static void Finish(IHost host)
    {
        if (host.ReadWhoAborted() == "asked by a person")
            Files.WriteDurably(Paths.Abort, "an administrator"u8);
        foreach (var file in s_outdated)
            Files.Delete(file);
        Files.Delete(Since);
    }

    /// <summary>Keeps a copy of the file in <see cref="Originals"/>.</summary>
    public static void Keep(string path) => Keep(path, Files.ReadBytes(path));

    /// <summary>Keeps that content under the name of the file.</summary>
    public static void Keep(string path, byte[] content)
    {
        RootOnly.CreateFolder(Originals);
        WriteWhole(OriginalOf(path), content);
    }

    private static string OriginalOf(string path) => Path.Combine(Originals, Path.GetFileName(path));

    // The agent and the package's script may do this at the same moment.
    private static void WriteWhole(string path, byte[] content)
    {
        var temporary = $"{path}.{Environment.ProcessId}";
        Files.WriteDurably(temporary, content);
        Files.Rename(temporary, path);
    }

    // Without its file, an old worker that has not passed its gate ends. The second release has left the file, too.
    private static void AdoptParameters()
    {
        if (!File.Exists(Parameters))
            return;
        if (File.Exists(Paths.Parameters) || File.Exists(Paths.LastParameters))
            Files.Delete(Parameters);
        else if (Attempt.Run(() => Files.Rename(Parameters, Paths.Parameters)) is { } why && File.Exists(Parameters))
            throw new ToolFailedException(Parameters, null, why);
    }

    private static void EndForgottenProbation(string boot)
    {
        if (ReadProbation() is not { } probation)
            return;
        var fate = FirstReleaseProbation.CheckForgotten(probation, boot, hasNewer: File.Exists(Paths.Probation));
        if (fate == ForgottenProbation.IsQuarantined)
        {
            RootOnly.CreateFolder(Paths.Quarantine);
            WriteWhole(ProbationStore.QuarantinePath(probation.BuildId), Files.ReadBytes(Probation));
        }

        if (fate != ForgottenProbation.Continues)
            EndProbation();
    }

    // A file that cannot be read stays. Its next reader reports it.
    private static PatchProbation? ReadProbation()
    {
        try
        {
            return Files.ReadIfThere(Probation, path => AgentRecords.ReadProbation(Files.ReadBytes(path)));
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
