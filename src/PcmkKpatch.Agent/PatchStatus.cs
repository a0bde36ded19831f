namespace PcmkKpatch.Ocf;

/// <summary>What the agent finds out about this node at each monitor.</summary>
/// <param name="Kernel">The running kernel.</param>
/// <param name="Due">What is due.</param>
/// <param name="ActionRequired">What you must do, because no run ever begins on a remote node; otherwise null.</param>
internal sealed record PatchStatus(KernelView Kernel, IReadOnlyList<DueTask> Due, NodeState? ActionRequired)
{
    /// <summary>The state that the node publishes.</summary>
    public NodeState Published => ActionRequired ?? DueWork.StateOf(Due);

    public static PatchStatus Read(SysKernel sys, Policy policy, bool isRemote)
    {
        var kernel = sys.ReadBriefly();
        var choice = sys.Choose(policy.Patch, kernel.Release);
        var facts = policy.Reboot == KernelReboot.No || isRemote ? null : NodeFacts.Read();
        var reboot = DueWork.FindReboot(policy, kernel.Release, facts?.NextKernel, facts?.Reboot);
        var due = DueWork.Find(reboot, choice, kernel);
        return new PatchStatus(kernel, due, isRemote ? FindAction(due) : null);
    }

    private static NodeState? FindAction(IReadOnlyList<DueTask> due) => due switch
    {
        [{ Unusable: { } issue }] => NodeState.RequireAction(issue.Why, issue.Id),
        [{ Patch: { } patch }] => NodeState.RequireAction(
            $"{patch.Name} must be loaded by hand, because no run starts on a remote or guest node"),
        _ => null,
    };
}
