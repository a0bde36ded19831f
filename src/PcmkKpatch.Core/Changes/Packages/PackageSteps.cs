using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Changes;

/// <summary><see cref="InstallPackages"/>: dnf installs what the node has downloaded and tested.</summary>
internal sealed class PackageSteps(RunContext context) : UpdateSteps(context)
{
    public override Outcome? CheckAtGate(Run run)
    {
        if (run.Update is not InstallPackages { IsTested: false } packages)
            return null;
        return Rehearse(run.Work, Ports.Kernel.Read(), run.Node) is { } issue
            ? Refuse(run, issue)
            : GoTo(run.With(packages with { IsTested = true }), Phase.Gate);
    }

    public override Issue? Rehearse(Work work, KernelView kernel, string node) =>
        UpdateChecks.CheckTransaction(Ports.Updater, work, kernel, node);

    protected override string DescribeWork(Run run) => $"installing {run.Work.Find<InstallPackages>()!.Describe()}";

    protected override Transaction ReadTransaction(Run run, string attempt) =>
        Ports.Updater.ReadTransaction(attempt, hook: null);

    protected override void StartTransaction(Run run, string attempt, bool isRepair)
    {
        var prepared = ReadPrepared(run);
        // If the package stays after all, the next self-check puts the file back.
        if (prepared.LeavingPatch is { } build && Ports.Boot.RemoveBuilds([build]) is { } failure)
            throw new ToolFailedException("the live patch of the update", null, failure);
        Ports.Updater.StartTransaction(attempt, prepared, isRepair);
    }

    // dnf exits with 0 after many failures, so only the RPM database counts (law 9).
    protected override Outcome CheckResult(Run run, string? error)
    {
        if (!Fact.Try(() => UpdateResult.Of(ReadPrepared(run), Ports.Updater.ReadInstalled()))
            .IsKnown(out var result, out var unknown))
        {
            run = run.Waiting(Now);
            return run.TimeWaited(Now) > Minute
                ? LeaveIncomplete(run, $"it cannot be verified: {unknown}")
                : Wait(run, IdlePoll, unknown);
        }

        if (result.Problem is { } problem)
        {
            // After an interruption, files may have changed although the database has not.
            return result.IsUntouched && run.Update!.Repairs == 0
                ? Fail(run, Verdict.UpdateFailed, $"nothing was installed on {run.Node}: {error ?? problem.Why}")
                : RepairOnce(run) ?? LeaveIncomplete(run, error is null ? problem.ToString() : $"{problem}; {error}");
        }

        // A scriptlet has failed. The RPM database does not show that.
        if (error is not null)
            return RepairOnce(run) ?? ParkAfterUpdate(run, error);
        if (run.Work.TakesPatchBack)
            new PatchKeeper(Ports).FallBackToOwnPatch(run);
        Ports.Updater.NoteNeedsRepair(run.Update!.Id, false);
        return ContinueUpdated(run);
    }

    private PreparedUpdate ReadPrepared(Run run) => Ports.Updater.ReadPrepared(run.Update!.Id)
        ?? throw new ToolFailedException("the list of packages", null, "it is gone");
}
