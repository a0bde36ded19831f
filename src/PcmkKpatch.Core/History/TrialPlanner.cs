namespace PcmkKpatch.Core.History;

/// <summary>
/// Which nodes have a change, and with which services has it been tried (law 12)? The run, the changed
/// node and the command "plan" all ask this.
/// </summary>
/// <param name="reports">What the nodes say of themselves.</param>
public sealed class TrialPlanner(NodeReports reports)
{
    private IEnumerable<NodeView> Members => reports.View.Nodes.Where(node => node.IsMember);

    /// <summary>
    /// What other nodes have got before this one: the most that any of them has, and then each part that further nodes
    /// have, such as the new kernel without its patch. Each gets a trial. Empty if this node is the first.
    /// </summary>
    /// <param name="node">This node.</param>
    /// <param name="wanted">What it is to get.</param>
    /// <param name="isKernelNew">It reboots.</param>
    /// <param name="isUndo">Then the node gets back what it had. Only a patch that it did not have is new.</param>
    public IReadOnlyList<TrialSubject> FindSubjects(
        string node, TrialSubject wanted, bool isKernelNew, bool isUndo = false)
    {
        TrialSubject[] whole = isKernelNew ? [wanted, wanted with { Patch = null }] : [wanted];
        var own = reports.Of(node);
        // The first node of an update may get a patch or a kernel that another node has got without it.
        var parts = whole.Where(subject => subject.Update is not null)
            .Select(subject => subject with { Update = null })
            .Where(part => !isUndo || (part.Patch is { } patch && own?.Had.Contains(patch) != true))
            .Where(part => own?.Has.Includes(part) != true);
        // The nodes of an update may have different kernels. And a node that has missed an undo gets another one.
        var alike = Members.Select(other => reports.Of(other.Name)?.Has).OfType<Possession>()
            .Where(has => has.Update is not null && (has.Update == wanted.Update || (isUndo && has.IsUndo)))
            .Where(_ => isUndo || FindPatched(node, whole[^1]).Count == 0)
            .Select(has => new TrialSubject(has.Kernel, Patch: null) { Update = has.Update });
        var (subjects, nodes) = (new List<TrialSubject>(), new HashSet<string>());
        foreach (var subject in whole.Concat(parts).Concat(alike))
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
    public bool IsSoakOwed(string node, TrialSubject subject) =>
        FindPatched(node, subject).Any(patched => reports.Of(patched) is not { IsSoakOwed: false, Getting: null });

    /// <summary>Another node is still to get what this one has. That may be if its report is missing.</summary>
    public bool IsAwaited(string node, TrialSubject subject) => Members.Where(other => other.Name != node)
        .Select(other => reports.Of(other.Name))
        .Any(report => report?.Has.Includes(subject) != true
            && report is not ({ Due: DueKinds.None } or { Doing: Activity.Running { Phase: Phase.Parked } }));

    /// <summary>
    /// The trials that this rollout has had. The nodes that waited for them report them. One only counts while that
    /// node has the patch, so the next rollout of the same patch has trials of its own.
    /// </summary>
    public IEnumerable<PassedTrial> FindPassed(TrialSubject subject) => Members.Select(node => reports.Of(node.Name))
        .Where(report => report?.Has.Includes(subject) == true)
        .Select(report => report!.Tried).OfType<PassedTrial>().Where(trial => trial.Subject.Covers(subject));

    /// <summary>The changed nodes have carried exactly these services in a trial.</summary>
    public bool HasPassed(TrialSubject subject, IReadOnlyList<string> load) =>
        FindPassed(subject).Any(trial => trial.Load == ServiceLoad.Digest(load));

    /// <summary>The other nodes that are online and may have it, also if their report is missing.</summary>
    public IReadOnlyList<string> FindPatched(string node, TrialSubject subject) =>
    [
        .. Members.Where(other => other.Online && other.Name != node).Select(other => other.Name)
            .Where(other => reports.Of(other)?.MayHave(subject) != false),
    ];

    /// <summary>False if no worker will ever answer there, because the agent is stopped.</summary>
    public static bool CanAnswer(ClusterView view, string node) => view.FindNodesWithAgent().Contains(node);
}
