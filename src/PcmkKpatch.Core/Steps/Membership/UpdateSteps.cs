using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// Phase update, for any <see cref="UpdateChange"/>. Its work is a transaction that runs in a unit of its own, while
/// the cluster is stopped on the node.
/// </summary>
internal abstract class UpdateSteps(RunContext context) : ChangeSteps(context)
{
    private static readonly TimeSpan s_startTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_longTransaction = TimeSpan.FromHours(1);

    // This phase has no time limit, because a transaction that is killed leaves the node half updated.
    public Outcome Update(Run run)
    {
        // The run of a parked node has had attempts before its undo.
        var attempt = $"{run.Id}-{(run.Work.IsUndo ? "undo-" : "")}{run.Update!.Repairs}";
        var transaction = ReadTransaction(run, attempt);
        var progress = DescribeWork(run);
        return transaction.State switch
        {
            TransactionState.NotStarted when Elapsed(run) <= s_startTimeout => StartOutside(run, attempt),
            TransactionState.NotStarted when run.Update.Repairs == 0 =>
                Fail(run, Verdict.UpdateFailed, $"nothing was changed on {run.Node}: the transaction was not started"),
            TransactionState.NotStarted => LeaveIncomplete(run, "the repair was not started"),
            TransactionState.Running when Elapsed(run) <= s_longTransaction => Wait(run, Poll, progress),
            TransactionState.Running => WaitForYou(run, IdlePoll, new RequiredAction(
                $"{progress} takes more than an hour", "see what it waits for: systemctl status pcmk-kpatch-update")),
            TransactionState.Interrupted => RepairOnce(run) ?? LeaveIncomplete(run, "the transaction was interrupted"),
            TransactionState.Ended => CheckResult(run, transaction.Error),
        };
    }

    /// <summary>What the transaction does, for the log.</summary>
    protected abstract string DescribeWork(Run run);

    protected abstract Transaction ReadTransaction(Run run, string attempt);

    protected abstract void StartTransaction(Run run, string attempt, bool isRepair);

    /// <summary>The transaction has ended, with that error or without one.</summary>
    protected abstract Outcome CheckResult(Run run, string? error);

    // A later run must repair the packages too, if you abort this one. Null if it has tried a repair already.
    protected Outcome? RepairOnce(Run run)
    {
        Ports.Updater.NoteNeedsRepair(run.Update!.Id, true);
        return run.Update.Repairs == 0
            ? Departure.BeginRepair(run) with { Message = "the transaction has not completed, so it is repeated once" }
            : null;
    }

    protected Outcome ContinueUpdated(Run run)
    {
        run = run.With(run.Update! with { IsInstalled = true });
        return AskChanges(run.Work, steps => steps.ContinueAfterUpdate(run)) ?? GoToNext(run);
    }

    protected Outcome LeaveIncomplete(Run run, string reason)
    {
        KeepNodeBootable(run);
        Ports.Host.ClearAbort();
        return GoTo(run with { Verdict = Verdict.UpdateFailed, Reason = reason }, Phase.Repair);
    }

    private Outcome StartOutside(Run run, string attempt)
    {
        // Before a repair, corosync may run.
        if (!Ports.Software.IsBlocked() || Ports.Software.ReadState() != ClusterState.Stopped)
        {
            Ports.Software.BlockAndStop();
            return Departure.WaitForStop(run);
        }

        StartTransaction(run, attempt, isRepair: run.Update!.Repairs > 0 || Ports.Updater.NeedsRepair(run.Update.Id));
        return Wait(run, Poll, DescribeWork(run));
    }
}
