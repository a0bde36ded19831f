using System.Text;

namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch abort: returns this node to service, whatever its run is doing. The rollout halts.</summary>
internal sealed class AbortCommand(ITokenStore tokens, IHost host)
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Trouble, "abort", "stop the run on this node and return the node to service", [],
        _ => new AbortCommand(services.Tokens, services.Host).Execute())
    {
        Description = "Ends the run on this node: removes a patch that is not in force yet, keeps one that is in "
            + "force, and ends the standby. The rollout halts. Also returns a parked node to service, but not one "
            + "that is half updated. After an abort in the pause, the patch is still set up to be loaded at boot. "
            + "After one in the soak, it is not.",
        Example = "pcmk-kpatch abort",
    };

    public int Execute()
    {
        var entry = JournalFile.OfThisNode.Read();
        var plan = OperatorRules.Abort(entry, () => host.Node, tokens.Read);
        if (plan.Refusal is { } refusal)
            return Terminal.Refuse(refusal);
        // Earlier messages can have advice that is wrong now.
        var (since, shown) = (DateTimeOffset.UtcNow, WorkerFollower.SkipPast());
        if (!plan.WritesRequest)
            return FollowWorker(since, shown, "The run ends as soon as the worker continues");

        Files.WriteDurably(Paths.Abort, Encoding.UTF8.GetBytes(Caller.Name));
        var phase = entry.Run is { } run ? $" in phase {run.Phase.Word()}" : "";
        OperatorAction.Announce(host, Event.AbortRequested, $"the run is aborted{phase}", entry.Run);
        var result = FollowWorker(since, shown, "The abort takes effect as soon as the worker continues");
        // The run may have released the token just before it could see the abort.
        if (result == Exit.NothingToDo
            && Fact.Try(tokens.Read).OrNull() is { State: TokenState.Free or TokenState.Held })
        {
            return Terminal.Refuse(
                "the run had already ended, and the rollout continues. To stop it: pcmk-kpatch hold --all");
        }

        return result;
    }

    private int FollowWorker(DateTimeOffset since, long shown, string later)
    {
        Paths.Prepare();
        if (!WorkerLock.IsHeld())
            WorkerUnit.Start($"{Caller.Name}, with abort");
        StuckWorker? stuck = null;
        Run? parked = null;
        bool IsOver() =>
            (stuck = Heartbeat.FindStuckWorker()) is not null || (parked = FindParkedRun()) is not null;
        WorkerFollower.UntilDone(since, timeout: null, isOver: IsOver, Console.Out, shown);
        if (stuck is not null)
            return Terminal.Refuse($"{stuck.Why}. See what to do: pcmk-kpatch status. {later}");
        if (parked is null)
        {
            PrintHalt();
            return Exit.NothingToDo;
        }

        Terminal.Print($"{parked.Node} is parked, because its kernel may be damaged: {parked.Reason}");
        Terminal.Print("See what to do: pcmk-kpatch status");
        return Exit.ActionRequired;
    }

    // The abort is done, even if the cluster does not answer.
    private void PrintHalt()
    {
        if (Fact.Try(tokens.Read).OrNull() is not { State: TokenState.Halted } token)
            return;
        // If the run had failed before, "resume" alone would give its patch to the next node.
        var hasFailed = Fact.Try(new EndedRuns().Last).OrNull() is { Verdict: not Verdict.Aborted };
        var next = token.IsFailedRehearsal || hasFailed
            ? "See how to continue: pcmk-kpatch status"
            : "To let it continue: pcmk-kpatch resume";
        Terminal.Print($"The rollout is halted. {next}");
    }

    // A run can park while it is being aborted, and then waits for your next decision. An abort that is still requested
    // ends a parked run.
    private Run? FindParkedRun() =>
        JournalFile.OfThisNode.Read().Run is { Phase: Phase.Parked } run && !host.IsAbortRequested() ? run : null;
}
