using static PcmkKpatch.Core.Steps.Outcomes;

namespace PcmkKpatch.Core.Steps;

/// <summary>
/// The owner of one <see cref="Change"/>. The table names its own phases. The other phases ask it these questions, but
/// only if the work has its change. Null means that it has nothing to add.
/// </summary>
internal abstract class ChangeSteps(RunContext context) : PhaseSteps(context)
{
    /// <summary>The run has the token, and is about to ask the checks of the gate.</summary>
    public virtual Outcome? CheckAtGate(Run run) => null;

    /// <summary>What that would find in a real run. A rehearsal asks this, and changes nothing.</summary>
    public virtual Issue? Rehearse(Work work, KernelView kernel, string node) => null;

    /// <summary>What has changed since the run took the token, so that the node need not leave the cluster.</summary>
    public virtual string? FindWhyNotDue(Run run, KernelView kernel) => null;

    /// <summary>An update has succeeded, and the cluster is still stopped on the node.</summary>
    public virtual Outcome? ContinueAfterUpdate(Run run) => null;

    /// <summary>An update has failed, and you may reboot the node.</summary>
    public virtual void KeepBootable(Run run)
    {
    }

    /// <summary>Why the change steps aside, now that the node has joined the cluster again.</summary>
    public virtual string? FindWhySkipped(Run run, KernelView kernel, ClusterView view) => null;

    /// <summary>The node is being watched. The run must fail if the change was undone.</summary>
    public virtual Outcome? CheckInSoak(Run run, KernelView kernel) => null;

    /// <summary>The node has failed in service, and is about to be parked.</summary>
    public virtual Run PrepareParking(Run run) => run;

    /// <summary>The run has its verdict, and is about to release the token.</summary>
    public virtual Outcome? PrepareRelease(Run run) => null;

    protected Outcome ParkAfterUpdate(Run run, string failure)
    {
        KeepNodeBootable(run);
        return LeaveParked(run with { Verdict = Verdict.UpdateFailed, Reason = UpdateHasFailed + failure });
    }

    protected void KeepNodeBootable(Run run)
    {
        foreach (var steps in StepsOf(run.Work))
            steps.KeepBootable(run);
    }
}
