namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 1. The token only changes in the allowed ways. And even if partitions restore an old token: from the first
/// change of a node (our standby, or a load) to the end of its run, no other run changes its own node. If a node goes
/// down, it counts as unchanged.
/// </summary>
internal sealed class OneNodeAtATime(World world) : Law(world)
{
    private readonly List<SimNode> _changing = [];
    private readonly HashSet<string> _overwritten = [];

    public override void TokenChanges(SimNode node, Partition partition, Token from, Token to)
    {
        var run = node.Disk.Journal?.Id;
        // Law 11. Without a token, only a rehearsal or a run that was started by hand may take it.
        var needsNoToken = to.IsRehearsal || node.Runtime.IsDebugStart;
        var mayTake = from.State == TokenState.Free || (from == Cib.NoToken && needsNoToken);
        var takes = mayTake && to.State == TokenState.Held && to.IsHeldBy(node.Name, run ?? "");
        var leaves =
            from.IsHeldOn(node.Name)
            && (run is null || run == from.Run)
            && (to.State is TokenState.Free or TokenState.Halted or TokenState.Parked);
        // An administrator overwrote the token, but the parked node is still uncertain. Or it failed in a trial.
        var parksAgain =
            (from.State == TokenState.Free || from == Cib.NoToken || from.IsHeldOn(node.Name)
                || from.HasFailedInTrial(node.Name))
            && to.State == TokenState.Parked
            && to.IsHeldBy(node.Name, run ?? "")
            && node.Disk.Journal?.Phase == Phase.Parked;
        // An administrator overwrote the token, but the load failed, so the rollout is halted all the same.
        var halts =
            (from.State == TokenState.Free || from == Cib.NoToken || from.IsHeldOn(node.Name))
            && to.State == TokenState.Halted
            && to.Node == node.Name
            && to.Run == run
            && node.Disk.Journal is { Phase: Phase.Release } failed
            && failed.Verdict.Halts();
        // The holder is about to reboot, or is back.
        var reboots =
            to.State == TokenState.Held
            && (from.State == TokenState.Parked || from.IsReboot != to.IsReboot)
            && from.IsHeldBy(node.Name, run ?? "") && to.IsHeldBy(node.Name, run ?? "");
        // The holder waits for slow resources, and says that it is still at work.
        var renews = from.IsHeldBy(node.Name, run ?? "") && to.Time > from.Time
            && node.Disk.Journal?.Phase is Phase.Drain or Phase.Confirm
            && to.Text == from.Text.Replace(from.Since, to.Since, StringComparison.Ordinal);
        // It lets another node begin.
        var chooses = from.State == TokenState.Free && to is { State: TokenState.Free, Next: not null }
            && node.Disk.Journal?.Phase == Phase.Acquire;
        halts |= from.State == TokenState.Free && node.Disk.Journal?.Phase == Phase.Acquire && IsLost(to, partition);
        // Law 11. You have requested an undo for this very halt.
        var resumes = from.State == TokenState.Halted && to == Token.Free
            && partition.Cib.ParsedUpdate is { IsAgreed: true, IsUndo: true } undo && undo.Failure?.Run == from.Run;
        if (!takes && !leaves && !parksAgain && !halts && !reboots && !renews && !chooses && !resumes)
            Violated($"{node} in run {run} changes the token from '{from}' to '{to}'");
        if (leaves && to.State != TokenState.Parked)
            _changing.Remove(node);
    }

    // An old configuration has replaced this halt, and a node knows it.
    private static bool IsLost(Token token, Partition partition) => token.State == TokenState.Halted
        && partition.Members.Exists(member => member.PublishedHalt == new Halt(token.Node, token.Run))
        && !partition.Cib.Configuration.Resumed.Contains(token.Run);

    // The program cannot know this before it reads the token again, and another node may be faster.
    public override void TokenOverwritten(Token token)
    {
        _overwritten.Add(token.Run);
        _changing.Remove(World[token.Node]);
    }

    public override void PermanentChanges(SimNode node, string? to, Writer by)
    {
        if (by == Writer.Program && to is not null)
            Changes(node, $"has standby={to}");
    }

    public override void Loading(SimNode node, PatchModule module) => Changes(node, "loads");

    public override void PoweredOff(SimNode node) => _changing.Remove(node);

    public override void Closing(SimNode node, Run? run) => _changing.Remove(node);

    private void Changes(SimNode node, string how)
    {
        if (node.Disk.Journal is { } run && _overwritten.Contains(run.Id))
            return;
        if (_changing.Find(n => n != node) is { } other)
            Violated($"{node} {how} while {other} is still changed by its run");
        if (!_changing.Contains(node))
            _changing.Add(node);
    }
}
