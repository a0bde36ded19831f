using static PcmkKpatch.Core.Steps.Outcomes;

namespace PcmkKpatch.Core.Changes;

/// <summary><see cref="RunHook"/>: the call "drained" of your hook does the work of an update.</summary>
internal sealed class HookWorkSteps(RunContext context) : UpdateSteps(context)
{
    public override Outcome? CheckAtGate(Run run) =>
        UpdateChecks.CheckHook(run.Policy, run.Node) is { } unset ? Refuse(run, unset) : null;

    protected override string DescribeWork(Run run) => $"calling {CallOf(run)}";

    protected override Transaction ReadTransaction(Run run, string attempt) =>
        Ports.Updater.ReadTransaction(attempt, CallOf(run));

    protected override void StartTransaction(Run run, string attempt, bool isRepair) =>
        Ports.Updater.StartHook(attempt, CallOf(run));

    // Nothing tells what a hook that has failed has left behind.
    protected override Outcome CheckResult(Run run, string? error)
    {
        if (error is not null)
            return LeaveIncomplete(run, $"the hook {CallOf(run)} has failed: {error}");
        // Without a reboot, the node keeps its kernel, whatever the other nodes have.
        var hook = run.Work.Find<RunHook>()!;
        return ContinueUpdated(run.With(hook with { Expected = hook.Running }));
    }

    private static HookCall CallOf(Run run) => HookCall.Of(run, Phase.Drained);
}
