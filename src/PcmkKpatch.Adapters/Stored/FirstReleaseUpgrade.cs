using System.Diagnostics;
using System.Text;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Stored;

/// <summary>
/// Takes over what the first release has left on this node and in the cluster. Each part first reads what is left to
/// do, so it may be killed and repeated.
/// </summary>
/// <param name="ports">This node and its cluster.</param>
/// <param name="warn">Reports what has failed.</param>
internal sealed class FirstReleaseUpgrade(NodePorts ports, Action<string> warn)
{
    // A run takes many steps in a second, and older nodes may stay for days.
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private bool _isJournalOurs;
    private bool _areFilesDone;
    private long? _lastLook;
    private string? _reported;

    /// <summary>The worker calls this before each step. It never throws, because the run must go on.</summary>
    public void Continue()
    {
        _isJournalOurs = _isJournalOurs || Try(TakeOverJournal);
        if (_lastLook is { } last && Stopwatch.GetElapsedTime(last) < s_interval)
            return;
        _lastLook = Stopwatch.GetTimestamp();
        _areFilesDone = _areFilesDone || Try(UpdateFiles);
        if (CibOnDisk.Read().HasOldProperties)
            _ = Try(UpdateCluster);
    }

    private void UpdateCluster()
    {
        CibWriter.RequireMembership();
        var properties = FirstReleaseMove.Read();
        if (!properties.HasAny || !FirstReleaseNodes.MayMove(properties.Token, ports.Cluster.Read(asksDc: false)))
            return;
        if (properties.Original is { } original)
            FirstReleaseFiles.Keep("properties.xml", Encoding.UTF8.GetBytes(original));
        _ = properties.Move();
    }

    private void TakeOverJournal()
    {
        var journal = JournalFile.OfThisNode;
        if (journal.Read() is not { Run: { } run } || !journal.IsOfFirstRelease())
            return;
        // A full disk still has room for the journal, and the node must return to service.
        _ = Attempt.Run(() => FirstReleaseFiles.Keep(Paths.Journal));
        journal.Write(FirstReleaseRun.TakeOver(run, ports.Host.BootId, ThisHost.Now()));
    }

    // The agent only reads today's members. A file that cannot be read stays, and refuses runs.
    private static void ConvertRuns(string path)
    {
        if (Files.ReadIfThere(path, Files.ReadBytes) is not { } old || Records.Convert(old) is not { } converted)
            return;
        FirstReleaseFiles.Keep(path, old);
        Files.WriteDurably(path, converted);
    }

    private void UpdateFiles()
    {
        if (!FirstReleaseFiles.AreLeft)
            return;
        FirstReleaseFiles.Adopt(ports.Host);
        ConvertRuns(Paths.Last);
        ConvertRuns(Paths.Rehearsed);
        // The first release left such a patch where kpatch.service finds it, and kept that service from starting.
        if (ports.Probation.ReadQuarantined() is { Count: > 0 } builds && ports.Boot.RemoveBuilds(builds) is { } why)
            throw new ToolFailedException(Paths.Quarantine, null, $"a patch would still be loaded at boot: {why}");
        FirstReleaseFiles.Finish(ports.Host);
    }

    private bool Try(Action part)
    {
        if (Attempt.Run(part) is not { } failure)
            return true;
        if (failure != _reported)
            warn($"what an older pcmk-kpatch has left is not converted yet: {failure}");
        _reported = failure;
        return false;
    }
}
