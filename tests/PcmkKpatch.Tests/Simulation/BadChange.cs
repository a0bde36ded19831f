namespace PcmkKpatch.Tests.Simulation;

/// <summary>What a bad change does to its service.</summary>
public enum Harm
{
    Crash,
    Warn,

    /// <summary>The service dies. Its next monitor notices that, and it is restarted on the same node.</summary>
    Die,

    /// <summary>The service hangs, and so does its monitor, until that times out.</summary>
    Hang,

    /// <summary>The service does not start at all.</summary>
    NoStart,
}

/// <summary>A patch, a kernel or an update that is harmless until one service has run with it for some time.</summary>
/// <param name="world">The cluster.</param>
/// <param name="isOn">Whether a node has the change.</param>
/// <param name="service">The service. The database only counts on its primary.</param>
/// <param name="harm">What happens then.</param>
/// <param name="after">That time.</param>
internal sealed class BadChange(World world, Func<SimNode, bool> isOn, string service, Harm harm, TimeSpan after)
{
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(200);
    private readonly Dictionary<SimNode, TimeSpan> _since = [];
    private bool _isOver;

    /// <summary>The nodes on which it has done harm, once for each time.</summary>
    public List<SimNode> Harmed { get; } = [];

    public bool IsOn(SimNode node) => node.PoweredOn && isOn(node);

    public BadChange Begin()
    {
        if (_isOver)
            return this;
        world.Nodes.ForEach(Step);
        world.After(s_step, () => Begin());
        return this;
    }

    /// <summary>The administrator has changed the service, so that it works with the change.</summary>
    public void End() => _isOver = true;

    private void Step(SimNode node)
    {
        if (harm == Harm.NoStart)
        {
            world.Cluster.Resources.WillNotStart.Remove((service, node));
            if (IsOn(node))
                world.Cluster.Resources.WillNotStart.Add((service, node));
        }
        else if (!IsOn(node) || !node.Carries(service) || node.Dead.Contains(service))
        {
            _since.Remove(node);
        }
        else if (!_since.TryAdd(node, world.Now) && world.Now - _since[node] >= after)
        {
            _since.Remove(node);
            Harmed.Add(node);
            world.Laws.Harmed(node);
            Strike(node);
        }
    }

    private void Strike(SimNode node)
    {
        if (harm == Harm.Crash)
            node.PowerOff($"panic under {service}");
        else if (harm == Harm.Warn)
            node.Kernel.Warn();
        else
            world.Cluster.Resources.Kill(node, service, hangs: harm == Harm.Hang);
    }
}
