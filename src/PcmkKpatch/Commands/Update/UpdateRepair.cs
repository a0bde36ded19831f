namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch update --repair: has the worker install the packages once more, and follows it.</summary>
internal static class UpdateRepair
{
    public static int Execute()
    {
        if (OperatorRules.FindWhyNoRepair(ReadRun(), new ClusterSoftware().ReadState, ReadToken) is { } why)
            return Terminal.Refuse(why);
        var (since, repairs) = (DateTimeOffset.UtcNow, ReadRun()!.Update!.Repairs);
        // The reboot may end this command before it has seen the result.
        if (ReadRun()!.Work.Reboots)
            Terminal.Print("If the repair succeeds, the run continues at once, and reboots this node");
        var shown = WorkerFollower.SkipPast();
        Files.WriteDurably(Paths.Repair, []);
        Paths.Prepare();
        if (!WorkerLock.IsHeld())
            WorkerUnit.Start($"{Caller.Name}, with update --repair");
        bool IsOver() => ReadRun() is not { Update: { } update } run
            || (update.Repairs > repairs && run.Phase != Phase.Update);
        WorkerFollower.UntilDone(since, timeout: null, IsOver, Console.Out, shown);
        if (ReadRun() is { Verdict: Verdict.Undecided } repaired)
        {
            Terminal.Print($"The update of {repaired.Node} is complete");
            return Exit.NothingToDo;
        }

        Terminal.Print("The repair has failed. See what to do: pcmk-kpatch status");
        return Exit.ActionRequired;
    }

    private static Token? ReadToken() => CibOnDisk.Read().Token;

    private static Run? ReadRun() => JournalFile.OfThisNode.Read().Run;
}
