using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Simulation;

internal sealed record WorldOptions
{
    public int Nodes { get; init; } = 3;

    /// <summary>A change of our standby reaches the CIB this long after crm_attribute has ended.</summary>
    public TimeSpan StandbyLag { get; init; }

    /// <summary>The cluster runs a shared file system, with its lock daemon.</summary>
    public bool Shared { get; init; }

    /// <summary>Each node has a fence device of its own, which must not run on that node.</summary>
    public bool FencePerNode { get; init; }

    /// <summary>
    /// A patch does not replace the older ones (RHEL 8.5 to 8.8). They stay in force until the next boot.
    /// </summary>
    public bool OldPatchesStay { get; init; }

    public Policy Policy { get; init; } = Timing.Policy;

    public WorkerTimes Times { get; init; } = Timing.Worker;

    public IFaults Faults { get; init; } = new NoFaults();

    /// <summary>The faults also hit the worker between its steps, when it tells the other nodes of them.</summary>
    public bool PublishingMayFail { get; init; }

    /// <summary>How many of the last events are shown if a law is violated.</summary>
    public int TraceKept { get; init; } = 200;

    /// <inheritdoc cref="Blur"/>
    public bool BlursWords { get; init; }

    /// <summary>Only the machines are simulated, without laws. They are named n1, n2 …, as in a CIB file.</summary>
    public bool IsClusterInFile { get; init; }

    /// <summary>Wraps the ports of a node, for example to plant a mistake.</summary>
    public Func<NodePorts, SimNode, NodePorts> WrapPorts { get; init; } = (ports, _) => ports;
}

/// <summary>
/// A cluster of simulated nodes, each running the real agent and worker of Core. Time is a queue of events, and
/// jumps from one to the next. There is no clock, no thread and no other input, so the same options always give the
/// same world.
/// </summary>
internal sealed class World
{
    private static readonly DateTimeOffset s_calendar = new(2026, 3, 1, 2, 0, 0, TimeSpan.Zero);
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private long _order;
    private readonly HashSet<DrainMode> _configuredDrains = [];

    public World(WorldOptions options)
    {
        Options = options;
        Faults = options.Faults;
        Blur = new Blur(options.BlursWords);
        Policy = options.Policy;
        Trace = new Trace(options.TraceKept);
        Laws = new LawBook(this);
        Cluster = new SimCluster(this);
        for (var i = 0; i < options.Nodes; i++)
        {
            var name = i < 26 ? $"node{(char)('a' + i)}" : $"nodez{(char)('a' + i - 26)}";
            Nodes.Add(new SimNode(this, options.IsClusterInFile ? $"n{i + 1}" : name));
        }

        Admin = new SimAdmin(this);
        if (!options.IsClusterInFile)
            Cluster.Membership.FormAtOnce();
    }

    public WorldOptions Options { get; }

    public IFaults Faults { get; set; }

    public Blur Blur { get; }

    public LawBook Laws { get; }

    public Trace Trace { get; }

    public List<SimNode> Nodes { get; } = [];

    public SimCluster Cluster { get; }

    public SimAdmin Admin { get; }

    public TimeSpan Now { get; private set; }

    /// <summary>The agent's parameters. Administrators may change them at any time.</summary>
    public Policy Policy
    {
        get;
        set
        {
            field = value;
            RebootWasConfigured |= value.Rollback == Rollback.Reboot;
            _configuredDrains.Add(value.Drain);
        }
    }

    /// <summary>How the agent is defined in the CIB. Only the names of its parameters are used.</summary>
    public ClusterConfig Config { get; set; } = Views.Config;

    /// <summary>True if rollback=reboot was ever configured.</summary>
    public bool RebootWasConfigured { get; private set; }

    /// <summary>All values that the parameter drain ever had.</summary>
    public IReadOnlySet<DrainMode> ConfiguredDrains => _configuredDrains;

    public int PortCalls { get; set; }

    /// <summary>How many slow port calls are in progress.</summary>
    public int Depth { get; private set; }

    public SimNode this[string name] => Nodes.Single(node => node.Name == name);

    public Moment MomentOn(SimNode node) => new(s_calendar + Now + node.ClockError, Now - node.BootedAt);

    public void After(TimeSpan delay, Action action) => _events.Enqueue(action, (Now + delay, _order++));

    public void Run(TimeSpan time)
    {
        var end = Now + time;
        while (_events.TryPeek(out var action, out var when) && when.At <= end)
        {
            _events.Dequeue();
            // A slow port call has advanced the time further than this event. It happens now.
            AdvanceTo(when.At);
            action();
            Laws.CheckWorld();
        }

        AdvanceTo(end);
    }

    private void AdvanceTo(TimeSpan time)
    {
        if (time <= Now)
            return;
        Laws.TimePasses(until: time);
        Cluster.Resources.TakeWrites(time - Now);
        Now = time;
    }

    /// <summary>Waits until the condition is true, and stays true. Returns false if the time is over.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan within, TimeSpan staysSo = default)
    {
        var step = TimeSpan.FromMilliseconds(500);
        TimeSpan? since = null;
        for (var end = Now + within; Now < end;)
        {
            if (!condition())
                since = null;
            else if (Now - (since ??= Now) >= staysSo)
                return true;
            Run(step);
        }

        return false;
    }

    /// <summary>A port call takes a while. The world continues, except for the worker that waits.</summary>
    public void RunDuringCall(TimeSpan time)
    {
        Depth++;
        try
        {
            Run(time);
        }
        finally
        {
            Depth--;
        }
    }

    /// <summary>A port runs a program that takes a while, and asks every two seconds whether to end it.</summary>
    /// <returns>False if it was ended.</returns>
    public bool RunProgram(TimeSpan time, Func<bool>? mustEnd)
    {
        for (var end = Now + time; Now < end;)
        {
            RunDuringCall(TimeSpan.FromSeconds(2));
            if (mustEnd?.Invoke() == true)
                return false;
        }

        return true;
    }
}
