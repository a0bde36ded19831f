namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 12. No node loads a patch before the previous node has survived its whole soak with it. And no drained node
/// loads it before each service on a node that a run has patched has run with it for soak. A primary is a service of
/// its own. The same holds for a new kernel and an update. Not checked: runs by hand, and a run whose token was
/// overwritten.
/// </summary>
internal sealed class OneNodeOnly(World world) : Law(world)
{
    // What a run has put on each node in its current boot: a patch, a kernel, or the id of an update.
    private readonly List<Change> _changes = [];
    private readonly Dictionary<(SimNode Node, string Subject, string Service), TimeSpan> _carriedSince = [];
    private readonly Dictionary<(string Subject, string Service), TimeSpan> _longestCarried = [];
    private readonly Dictionary<SimNode, TimeSpan> _tickBegan = [];
    private readonly Dictionary<SimNode, TimeSpan> _decidedAt = [];
    private readonly HashSet<string> _overwritten = [];

    public override void TickBegins(SimNode node) => _tickBegan[node] = World.Now;

    public override void TokenOverwritten(Token token) => _overwritten.Add(token.Run);

    // The run looks at the patched nodes for the last time when its own node is drained.
    public override void Journalled(SimNode node, Run run)
    {
        if (node.Disk.Journal?.Phase is Phase.Gate or Phase.Drain or Phase.Trial)
            _decidedAt[node] = Min(World.Cluster.AsOf(node), _tickBegan[node]);
        if (run.Phase == Phase.Rejoin && node.Disk.Journal?.Phase != Phase.Rejoin)
            _changes.AddRange(SubjectsOf(run).Select(one => new Change(node, node.BootId, one, run, World.Now)));
    }

    public override void Loading(SimNode node, PatchModule module)
    {
        if (node.Disk.Journal is not { } run)
            return;
        Check(node, run, module.Name);
        _changes.Add(new(node, node.BootId, module.Name, run, World.Now));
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
        if (_changes.Count == 0)
            return;
        foreach (var key in _carriedSince.Keys.Where(key => !Carries(key.Node, key.Subject, key.Service)).ToList())
            _carriedSince.Remove(key);
        foreach (var subject in _changes.Select(change => change.Subject).Distinct())
        {
            foreach (var node in World.Nodes.Where(node => Has(node, subject)))
                NoteServices(node, subject, until);
        }
    }

    private void NoteServices(SimNode node, string subject, TimeSpan until)
    {
        foreach (var service in ServicesOn(node))
        {
            _carriedSince.TryAdd((node, subject, service), World.Now);
            var time = until - _carriedSince[(node, subject, service)];
            if (time > _longestCarried.GetValueOrDefault((subject, service)))
                _longestCarried[(subject, service)] = time;
        }
    }

    private void Check(SimNode node, Run run, string subject)
    {
        var others = _changes.FindAll(change => change.Subject == subject && change.Node != node
            && change.Boot == change.Node.BootId && Has(change.Node, subject));
        if (run.IsByHand || others.Select(other => other.Run.Id).Append(run.Id).Any(_overwritten.Contains))
            return;
        if (others is [.., var previous] && World.Now - previous.At < Min(previous.Run.Policy.Soak, run.Policy.Soak))
            Violated($"{node} gets {subject} before {previous.Node} has had its whole soak with it");
        if (!run.Work.LeavesCluster && run.Policy.Drain != DrainMode.Standby)
            return;
        var soak = others.Select(other => other.Run.Policy.Soak).Append(run.Policy.Soak).Min();
        foreach (var ((carrier, _, service), since) in _carriedSince.Where(carried => carried.Key.Subject == subject))
        {
            if (others.Exists(other => other.Node == carrier) && since < _decidedAt[node]
                && _longestCarried[(subject, service)] < soak)
                Violated($"{node} gets {subject} before {carrier} has carried {service} with it for soak");
        }
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private static bool IsService(string id) =>
        id != SimResources.Agent && !id.StartsWith("fence-", StringComparison.Ordinal);

    private static IEnumerable<string> ServicesOn(SimNode node) => node.Running.Keys.Where(IsService)
        .Concat(node.Running.Where(one => one.Value == "Promoted").Select(one => $"the primary of {one.Key}"));

    private static bool Carries(SimNode node, string subject, string service) =>
        Has(node, subject) && ServicesOn(node).Contains(service);

    // Some kernels keep a patch beneath a newer one. No service runs its code there, so that node cannot try it.
    private static bool Has(SimNode node, string subject) => node.PoweredOn && (node.Kernel.Running == subject
        || (node.Packages.Completed is var (update, boot) && update == subject
            && (boot < node.BootCount || node.Hook.Calls.Count > 0))
        || (node.Kernel.HasInForce(subject) && node.Kernel.View().InForce.Split(' ').Contains(subject)));

    private sealed record Change(SimNode Node, string Boot, string Subject, Run Run, TimeSpan At);
}
