using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Vendors;

/// <summary>
/// A rollout in a cluster that is a CIB file. Each node takes the steps of the real worker, with the real adapters and
/// tools of Pacemaker. Its kernel, its disk and the clock are simulated. Use it in a <see cref="MountNamespace"/> with
/// /usr/sbin, where scripts replace the tools that need a daemon.
/// </summary>
internal sealed class VendorCluster : IDisposable
{
    private readonly World _world;
    private readonly Dictionary<string, NodePorts> _ports = [];
    private readonly Dictionary<string, WorkerReport> _reporters = [];
    private readonly Dictionary<string, NodeReport> _reports = [];
    private readonly Dictionary<string, StepResult> _steps = [];
    private readonly Dictionary<string, object?> _answers = [];
    private readonly Dictionary<string, string> _messages = [];
    private readonly List<string> _log = [];
    private PacemakerForecast _forecast = new();
    private string _known = "";
    private string _atRest = "";

    /// <param name="name">A CIB in Cibs/vendors.</param>
    /// <param name="change">Changes that CIB before the cluster starts.</param>
    public VendorCluster(string name, Action<CibFile>? change = null)
    {
        Cib = new CibFile($"vendors/{name}") { Token = "free" };
        change?.Invoke(Cib);
        _world = new World(new() { Nodes = Cib.Xml.Descendants("node").Count(), IsClusterInFile = true });
        foreach (var node in _world.Nodes)
        {
            node.ClockError = DateTimeOffset.UtcNow - _world.MomentOn(node).Wall;
            _ports[node.Name] = Connect(node);
            _reporters[node.Name] = new(_ports[node.Name]);
        }

        Agents = new VendorAgents(Cib, () => Now.Wall);
        WriteTools();
        BringToRest();
        _world.Nodes.ForEach(node => Publish(node, NodeState.Idle));
        _world.Nodes.ForEach(node => _reporters[node.Name].Publish(new(Run: null, After: null, ""), running: null));
    }

    public CibFile Cib { get; }

    public VendorAgents Agents { get; }

    public ClusterView View => ViewOf("n1");

    public IEnumerable<SimNode> Nodes => _world.Nodes;

    /// <summary>All nodes have the patch, and the last run has ended.</summary>
    public bool IsPatched => Nodes.All(node => !node.PatchIsDue() && node.Disk.Last?.Verdict == Verdict.Patched);

    /// <summary>What a node has said that waits for you, or whose run was refused.</summary>
    public string? Complaint { get; private set; }

    private Moment Now => _world.MomentOn(_world.Nodes[0]);

    // All that was read stays true until the file changes.
    private PacemakerForecast Forecast
    {
        get
        {
            if (Cib.Text is var text && text == _known)
                return _forecast;
            _forecast.Dispose();
            _answers.Clear();
            _known = text;
            return _forecast = new();
        }
    }

    /// <summary>Lets the nodes work until all are patched, or until one complains.</summary>
    public void Run(TimeSpan? within = null)
    {
        Complaint = null;
        var end = _world.Now + (within ?? TimeSpan.FromHours(1));
        while (_world.Now < end && !IsPatched && Complaint is null)
        {
            _world.Nodes.ForEach(Step);
            var isBusy = _steps.Values.Any(step => step is { Run.Phase: not Phase.Acquire, After.TotalSeconds: < 1 });
            _world.Run(TimeSpan.FromSeconds(isBusy ? 0.5 : 10));
        }
    }

    /// <summary>The checks that "plan" asks about each node. Those that are switched off are left out.</summary>
    public IEnumerable<Issue> Plan() =>
        from node in Nodes
        let ports = _ports[node.Name] with { Forecast = Forecast }
        let checks = new Preflight(ports, Forecast.Config().Policy.OrNull()!, node.Name, Now)
        from issue in checks.Find(Scope.Node).Concat(checks.Find(Scope.ThisNode))
        select issue;

    /// <summary>Runs a command of pcs. It needs --force, because the vendors' agents are not installed.</summary>
    public void Paste(string command)
    {
        const string Pcs = "cib=$1; unset CIB_file; pcs() { command pcs -f \"$cib\" \"$@\" --force; }; ";
        var answer = Shell.Script(Pcs + command, Cib.Path);
        Assert.That(answer.ExitCode, Is.Zero, $"{command}\n{answer}");
        BringToRest();
    }

    /// <summary>What the nodes have said.</summary>
    public override string ToString() => string.Join('\n', _log.TakeLast(60));

    public void Dispose()
    {
        _forecast.Dispose();
        Cib.Dispose();
    }

    private void Step(SimNode node)
    {
        node.Wanted = View.FindNodesWithAgent().Contains(node.Name) ? Forecast.Config().Policy.OrNull() : null;
        var step = _steps[node.Name] =
            new RolloutWorker(_ports[node.Name] with { Forecast = Forecast }, () => Now).Tick();
        if (step.Message.Length > 0 && step.Message != _messages.GetValueOrDefault(node.Name))
            _log.Add($"{_world.Now:mm\\:ss} {node} {step.Run?.Phase}: {_messages[node.Name] = step.Message}");
        if (step is { After: null, Run: { Verdict: Verdict.Refused } refused })
            Complaint ??= step.Message;
        else if (step.ActionRequired)
            Complaint ??= step.Message;
        BringToRest();
        _reporters[node.Name].Publish(step, step.Run is { Phase: not Phase.Acquire } run ? new(run.Phase) : null);
        if (step.State is { } state)
            Publish(node, state);
    }

    private void BringToRest()
    {
        // A change of the token moves nothing.
        string Read() =>
            string.Concat(Cib.Xml.Descendants().Where(one => one.Name.LocalName is "nodes" or "resources"));
        if (Read() == _atRest)
            return;
        Agents.BringToRest();
        _atRest = Read();
    }

    private void Publish(SimNode node, NodeState state)
    {
        var kernel = node.Kernel.View();
        Cib.Publish(
            node.Name, (AttributeNames.State, state.ToAttribute()), (AttributeNames.Kernel, kernel.Release),
            (AttributeNames.Patch, kernel.InForce), (AttributeNames.Product, ThisProgram.Version));
    }

    private ClusterView ViewOf(string node) =>
        PacemakerCluster.View(Forecast.Mon(), node, quorumByMembership: true, isDcIdle: true);

    private T Remembering<T>(T port) => Port.Remembering(port, () =>
    {
        _ = Forecast;
        return _answers;
    });

    private NodePorts Connect(SimNode node)
    {
        var own = new SimPorts(_world, node) { IsReliable = true }.All;
        var trials = Remembering<ITrials>(new Trials());
        bool Release(Token? from, Token? to, Run ended)
        {
            var runs = node.Disk.History.Where(run => run.Id != ended.Id).Prepend(ended);
            var history = NodeHistory.Text(node.Name, runs);
            return CibStore.Swap(CibAdmin.TokenId, from?.Text, to?.Text, [new(CibHistory.IdOf(node.Name), history)]);
        }

        LoadAnswer Load(PatchModule module, Loader loader)
        {
            Assert.That(View.ActiveOn(node.Name), Is.Empty, "law 3");
            return own.Kernel.Load(module, loader);
        }

        static object? Ignore(object? _) => null;

        return own with
        {
            Cluster = Port.With(
                Remembering<ICluster>(new PacemakerCluster(() => node.Name)), ("Read", (bool _) => ViewOf(node.Name))),
            Tokens = Port.With(Remembering<ITokenStore>(new CibToken()), ("Release", Release)),
            Holds = Remembering<IHoldStore>(new CibHolds()),
            Rehearsals = Remembering<IRehearsalStore>(new CibRehearsals()),
            Kernel = Port.With(own.Kernel, ("Load", Load)),
            Updates = Port.With(own.Updates, ("Read", () => (UpdateRequest?)null), ("Publish", Ignore)),
            Halts = Port.With(
                own.Halts, ("Publish", Ignore), ("ReadResumed", () => Array.Empty<string>())),
            Reports = Port.With(
                own.Reports,
                ("ReadAll", () => _reports.ToDictionary(one => one.Key, one => one.Value.Text)),
                ("ReadSent", () => _reports.GetValueOrDefault(node.Name)),
                ("Publish", (NodeReport report) => _reports[node.Name] = report)),
            Trials = Port.With(
                trials,
                ("ReadMessages", () => Nodes.Where(one => one.TrialMessage.Length > 0)
                    .ToDictionary(one => one.Name, one => one.TrialMessage)),
                ("Send", (string message) => node.TrialMessage = message),
                ("ReadNotes", () => node.TrialNotes),
                ("WriteNotes", (TrialNotes notes) => node.TrialNotes = notes),
                ("Monitor", (ResourceView _, TimeSpan _) => true)),
        };
    }

    // The fencer has no device, so the CIB decides. Each database says that all its replicas have caught up.
    private void WriteTools()
    {
        var count = _world.Nodes.Count;
        Shell.WriteProgram("/usr/sbin/corosync-quorumtool", $"""
            echo 'Nodes: {count}\nNode ID: 1\nTotal votes: {count}\nQuorum: {count - 1}'
            echo 'Flags: {(count == 2 ? "2Node " : "")}Quorate WaitForAll'
            echo 'Membership information\n 1 1 192.0.2.1 (local)'
            for node in $(seq 2 {count}); do echo " $node 1 192.0.2.$node"; done
            """);
        Shell.WriteProgram(
            "/usr/sbin/stonith_admin",
            "echo '<pacemaker-result><list name=\"devices\"/><status code=\"0\"/></pacemaker-result>'");
        Shell.WriteProgram("/usr/sbin/sqlcmd", @"echo 'n1\nn2\nn3'");
        Shell.WriteProgram("/usr/sbin/drbdsetup", DrbdStatus("UpToDate"));
        Shell.WriteProgram("/usr/sbin/mysql", MysqlStatus(received: 900));
        Shell.WriteProgram("/usr/sbin/runuser", PostgresqlStatus(standbys: ""));
    }

    public static string DrbdStatus(string peer) =>
        $@"echo 'r0 role:Primary\n  disk:UpToDate\n  peer role:Secondary\n    peer-disk:{peer}'";

    public static string MysqlStatus(int received) => $"""
        echo 'Id: 1\nFile: bin.000001\nPosition: 900\nSlave_IO_Running: Yes\nSlave_SQL_Running: Yes'
        echo 'Master_Server_Id: 1\nMaster_Log_File: bin.000001\nRead_Master_Log_Pos: {received}'
        echo 'Seconds_Behind_Master: 0'
        """;

    public static string PostgresqlStatus(string standbys) =>
        $@"case $(cat) in *SHOW*) echo 'on\n{standbys}' ;; *) echo 'n1|there\nn2|there\nn3|there' ;; esac";
}
