namespace PcmkKpatch.Core.Runs;

/// <summary>What a run that has failed tells the other nodes.</summary>
public static class RunFailures
{
    /// <summary>The failure of the run's own node.</summary>
    public static Failure OwnFailure(this Run run) => new(run.Verdict, run.Node, FindSuspect(run))
    {
        StartsSameKernel = run.StartsSameKernel,
        RollbackRefusedBy = run.RollbackRefusedBy,
        KeepsServices = run.WhyServicesStay.Length > 0,
    };

    /// <summary>The failure that halts the rollout. Nothing that follows a failed trial replaces it.</summary>
    public static Failure FirstFailure(this Run run) =>
        run.FailedInTrial is { } node ? new(Verdict.TrialFailed, node, SuspectIn(run.Work)) : run.OwnFailure();

    private static Suspect FindSuspect(Run run) => run switch
    {
        { HasFailedUpdate: true } => Suspect.HalfUpdate,
        { Verdict: Verdict.HookFailed } => Suspect.Hook,
        { Verdict: Verdict.RebootFailed } => Suspect.Kernel,
        { HasReachedKernel: true } or { Update.IsInstalled: true } or { Work.IsRebootRequested: true } =>
            SuspectIn(run.Work),
        _ => Suspect.None,
    };

    private static Suspect SuspectIn(Work work) => work.Changes switch
    {
        [RunHook, ..] => Suspect.Hook,
        [InstallPackages, ..] => Suspect.Packages,
        [BootKernel, ..] => Suspect.Kernel,
        [LoadPatch] => Suspect.Patch,
        _ => Suspect.None,
    };
}
