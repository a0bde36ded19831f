using System.Runtime.CompilerServices;

namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 12. No node loads a patch before the previous node has survived its whole soak with it. And no drained node
/// loads it before each service on a node that a run has patched has run with it for soak. A primary is a service of
/// its own. The same holds for a new kernel and an update. Not checked: a run whose token was overwritten.
/// </summary>
internal sealed class OneNodeOnly(World world) : Law(world)
{
    // What a run has put on each node in its current boot: a patch, a kernel, or the id of an update.
    private readonly List<Change> _changes = [];
    private readonly Dictionary<(string Subject, Service Service), StrongBox<TimeSpan>> _longestCarried = [];
    private readonly Dictionary<SimNode, TimeSpan> _tickBegan = [];
    private readonly Dictionary<SimNode, TimeSpan> _decidedAt = [];
    private readonly HashSet<string> _overwritten = [];

    // The subjects of these changes, and of all trials: an administrator may have loaded the first patch by hand.
    private readonly HashSet<string> _subjects = [];
    private readonly List<Load> _loads = [];
    private List<Carried> _carried = [];

    public override void TickBegins(SimNode node) => _tickBegan[node] = World.Now;

    public override void TokenOverwritten(Token token) => _overwritten.Add(token.Run);

    // The run looks at the patched nodes for the last time when its own node is drained.
    public override void Journalled(SimNode node, Run run)
    {
        if (node.Disk.Journal?.Phase is Phase.Gate or Phase.Drain or Phase.Trial)
            _decidedAt[node] = Min(World.Cluster.AsOf(node), _tickBegan[node]);
        if (run.Trial?.Subject.Patch is { } tried)
            _subjects.Add(tried);
        if (run.Phase == Phase.Rejoin && node.Disk.Journal?.Phase != Phase.Rejoin)
        {
            foreach (var subject in SubjectsOf(run))
                NoteChange(node, run, subject);
        }
    }

    private void NoteChange(SimNode node, Run run, string subject)
    {
        _changes.Add(new(node, node.BootId, subject, run, World.Now));
        _subjects.Add(subject);
    }

    public override void Loading(SimNode node, PatchModule module)
    {
        if (node.Disk.Journal is not { } run)
            return;
        Check(node, run, module.Name);
        NoteChange(node, run, module.Name);
    }

    public override void Rebooting(SimNode node)
    {
        if (node.Disk.Journal is { Phase: Phase.Reboot, Update: null })
            Leaving(node);
    }

    public override void Leaving(SimNode node)
    {
        foreach (var subject in SubjectsOf(node.Disk.Journal!))
            Check(node, node.Disk.Journal!, subject);
    }

    private static IEnumerable<string> SubjectsOf(Run run) =>
        new[] { run.Work.Find<BootKernel>() is { } boot && boot.To != boot.From ? boot.To : null, run.Update?.Id }
            .OfType<string>();

    public override void TimePasses(TimeSpan until)
    {
        ListLoads();
        var isSame = _loads.Count == _carried.Count;
        for (var i = 0; isSame && i < _loads.Count; i++)
            isSame = _loads[i] == _carried[i].Load;
        if (!isSame)
            _carried = _loads.ConvertAll(load => _carried.Find(one => one.Load == load) ?? BeginToCarry(load));
        foreach (var one in _carried)
            one.Longest.Value = Max(one.Longest.Value, until - one.Since);
    }

    // This runs at each step of the clock, so it allocates nothing.
    private void ListLoads()
    {
        _loads.Clear();
        foreach (var subject in _subjects)
        {
            foreach (var node in World.Nodes)
            {
                if (Has(node, subject))
                    AddLoads(node, subject);
            }
        }
    }

    private void AddLoads(SimNode node, string subject)
    {
        foreach (var (id, role) in node.Running)
        {
            if (IsService(id))
                _loads.Add(new(node, subject, new(id, IsPrimary: false)));
            if (role == "Promoted")
                _loads.Add(new(node, subject, new(id, IsPrimary: true)));
        }
    }

    private Carried BeginToCarry(Load load)
    {
        _longestCarried.TryAdd((load.Subject, load.Service), new());
        return new(load, World.Now, _longestCarried[(load.Subject, load.Service)]);
    }

    private void Check(SimNode node, Run run, string subject)
    {
        var others = _changes.FindAll(change => change.Subject == subject && change.Node != node
            && change.Boot == change.Node.BootId && Has(change.Node, subject));
        if (others.Select(other => other.Run.Id).Append(run.Id).Any(_overwritten.Contains))
            return;
        if (others is [.., var previous] && World.Now - previous.At < Min(previous.Run.Policy.Soak, run.Policy.Soak))
            Violated($"{node} gets {subject} before {previous.Node} has had its whole soak with it");
        if (!run.Work.LeavesCluster && run.Policy.Drain != DrainMode.Standby)
            return;
        var soak = others.Select(other => other.Run.Policy.Soak).Append(run.Policy.Soak).Min();
        foreach (var ((carrier, _, service), since, longest) in _carried.Where(one => one.Load.Subject == subject))
        {
            if (others.Exists(other => other.Node == carrier) && since < _decidedAt[node] && longest.Value < soak)
                Violated($"{node} gets {subject} before {carrier} has carried {service} with it for soak");
        }
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private static bool IsService(string id) =>
        id != SimResources.Agent && !id.StartsWith("fence-", StringComparison.Ordinal);

    // Some kernels keep a patch beneath a newer one. No service runs its code there, so that node cannot try it.
    private static bool Has(SimNode node, string subject) => node.PoweredOn && (node.Kernel.Running == subject
        || (node.Packages.Completed is var (update, boot) && update == subject
            && (boot < node.BootCount || node.Hook.Calls.Count > 0))
        || node.Kernel.HasOnTop(subject));

    private readonly record struct Service(string Id, bool IsPrimary)
    {
        public override string ToString() => IsPrimary ? $"the primary of {Id}" : Id;
    }

    private readonly record struct Load(SimNode Node, string Subject, Service Service);

    // Longest is shared by all nodes that have carried this service with this subject.
    private sealed record Carried(Load Load, TimeSpan Since, StrongBox<TimeSpan> Longest);

    private sealed record Change(SimNode Node, string Boot, string Subject, Run Run, TimeSpan At);
}
