namespace PcmkKpatch.Core.History;

/// <summary>
/// Which nodes have a change, and with which services has it been tried (law 12)? The run, the changed
/// node and the command "plan" all ask this.
/// </summary>
/// <param name="view">The cluster.</param>
/// <param name="histories">The last runs of all nodes.</param>
public sealed class TrialPlanner(ClusterView view, IReadOnlyList<NodeHistory> histories)
{
    /// <summary>
    /// What other nodes have got before this one: the most that any of them has, and then each part that further nodes
    /// have, such as the new kernel without its patch. Each gets a trial. Empty if this node is the first.
    /// </summary>
    /// <param name="node">This node.</param>
    /// <param name="wanted">What it is to get.</param>
    /// <param name="isKernelNew">It reboots.</param>
    /// <param name="isUndo">Then a node that has the kernel without the update may not have changed at all.</param>
    public IReadOnlyList<TrialSubject> FindSubjects(
        string node, TrialSubject wanted, bool isKernelNew, bool isUndo = false)
    {
        TrialSubject[] whole = isKernelNew ? [wanted, wanted with { Patch = null }] : [wanted];
        // The first node of an update may get a patch or a kernel that another node has got without it.
        var parts = whole.Where(subject => subject.Update is not null)
            .Select(subject => subject with { Update = null })
            .Where(part => !isUndo || IsPatchOnItsWay(node, part))
            .Where(part => view.Node(node) is not { } own || !part.IsPublishedBy(own));
        var (subjects, nodes) = (new List<TrialSubject>(), new HashSet<string>());
        foreach (var subject in whole.Concat(parts))
        {
            var patched = FindPatched(node, subject);
            if (!nodes.IsSupersetOf(patched))
                subjects.Add(subject);
            nodes.UnionWith(patched);
        }

        return subjects;
    }

    /// <summary>
    /// The run of another node has failed, but the patch stays in force, and you have resumed the rollout. That node
    /// may not have had its whole soak. So it makes up for that, also with nothing to carry. The clocks of the nodes
    /// cannot tell whether it was the previous one, so each later run waits.
    /// </summary>
    public bool IsSoakOwed(string node, TrialSubject subject) => FindPatched(node, subject).Any(patched =>
        FindLastRun(patched) is { IsGood: false } last && (subject.Patch is null || last.Patch == subject.Patch));

    /// <summary>Another node is still to get what this one has.</summary>
    public bool IsAwaited(string node, TrialSubject subject) =>
        view.Nodes.Any(other => other.IsMember && other.Name != node && MayWait(other, subject));

    /// <summary>
    /// The trials that this rollout has had. The runs that waited for them have published them. One only counts while
    /// that node has the patch, so the next rollout of the same patch has trials of its own.
    /// </summary>
    public IEnumerable<PassedTrial> FindPassed(TrialSubject subject) => view.Nodes.Where(node => Has(node, subject))
        .Select(node => FindLastRun(node.Name)).Where(run => run is { IsGood: true })
        .Select(run => run!.Trial).OfType<PassedTrial>().Where(trial => trial.Subject.Covers(subject));

    /// <summary>The changed nodes have carried exactly these services in a trial.</summary>
    public bool HasPassed(TrialSubject subject, IReadOnlyList<string> load) =>
        FindPassed(subject).Any(trial => trial.Load == ServiceLoad.Digest(load));

    /// <summary>The other nodes in service that have it.</summary>
    public IReadOnlyList<string> FindPatched(string node, TrialSubject subject) =>
    [
        .. view.Nodes.Where(other => other.IsMember && other.Online && other.Name != node && Has(other, subject))
            .Select(other => other.Name),
    ];

    /// <summary>False if no worker will ever answer there, because the agent is stopped.</summary>
    public static bool CanAnswer(ClusterView view, string node) => view.FindNodesWithAgent().Contains(node);

    // The last run of another node has loaded this patch, and this node has never had it.
    private bool IsPatchOnItsWay(string node, TrialSubject subject) =>
        subject.Patch is { } patch && !FindRuns(node).Any(run => run.IsGood && run.Patch == patch)
        && FindPatched(node, subject).Any(other => FindLastRun(other) is { Updated: null } last && last.Patch == patch);

    // If its run has failed after the trial, it may not have published the patch.
    private bool MayWait(NodeView node, TrialSubject subject) =>
        !Has(node, subject) && NodeState.Parse(node.State) is { IsDue: not false, RunPhase: not Phase.Parked }
        && FindLastRun(node.Name)?.Trial?.Subject.Covers(subject) != true;

    // A node only publishes its patch while the cluster is idle. Its run was published together with the free token.
    private bool Has(NodeView node, TrialSubject subject)
    {
        var updates = FindRuns(node.Name).Where(run => run.Updated is not null).Select(run => run.Update);
        if (subject.Update is not null && !updates.Contains(subject.Update))
            return false;
        if (subject.IsPublishedBy(node))
            return true;
        if (FindLastRun(node.Name) is not { } last)
            return false;
        var state = NodeState.Parse(node.State);
        var isSilent = node[AttributeNames.Kernel].Length == 0;
        // The node may have been unable to publish anything in its run. Both times are by its own clock.
        var isFromBefore = FirstSeen.LastChange(node[AttributeNames.Since]) <= last.Began;
        var mayBeLate = isSilent || isFromBefore || state.RunPhase is not null || state.Word == Verdict.Patched.Word();
        // A run that has failed may have left its change. Without the agent, a node that is in service never tells.
        var mayBeLeft = isSilent && !node.Standby && !CanAnswer(view, node.Name);
        if (!mayBeLate || !(last.IsGood || mayBeLeft))
            return false;
        return last.Kernel is null
            ? isSilent && subject.Patch is null
            : new TrialSubject(last.Kernel, last.Patch).Covers(subject with { Update = null });
    }

    private RunSummary? FindLastRun(string node) => FindRuns(node).FirstOrDefault(run => !run.HasChangedNothing);

    private IReadOnlyList<RunSummary> FindRuns(string node) =>
        histories.FirstOrDefault(history => history.Node == node)?.Runs ?? [];
}
