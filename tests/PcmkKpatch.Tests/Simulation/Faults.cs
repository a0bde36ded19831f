namespace PcmkKpatch.Tests.Simulation;

/// <summary>One call of a worker through a port.</summary>
internal readonly record struct PortCall(int Index, SimNode Node, string Port);

/// <summary>What goes wrong with a port call.</summary>
internal enum Fault
{
    None,

    /// <summary>The worker is killed before the call has an effect.</summary>
    CrashBefore,

    /// <summary>The worker is killed after the call had its effect.</summary>
    CrashAfter,

    /// <summary>The tool fails and has done nothing.</summary>
    FailBefore,

    /// <summary>The tool fails, for example by a timeout, although it has done its work.</summary>
    FailAfter,

    /// <summary>The node loses its power before the effect.</summary>
    PowerOffBefore,

    /// <summary>The node loses its power after the effect.</summary>
    PowerOffAfter,
}

/// <summary>Decides what goes wrong at each port call. It may also change the world.</summary>
internal interface IFaults
{
    Fault At(World world, PortCall call);
}

/// <summary>Nothing goes wrong.</summary>
internal sealed class NoFaults : IFaults
{
    public Fault At(World world, PortCall call) => Fault.None;
}

/// <summary>One fault at each of the given port calls.</summary>
internal sealed class FaultsAt(params (int Index, Fault Fault)[] plan) : IFaults
{
    public Fault At(World world, PortCall call)
    {
        foreach (var (index, fault) in plan)
        {
            if (index == call.Index)
                return fault;
        }

        return Fault.None;
    }
}

/// <summary>Runs an action once, at the first port call that matches the condition.</summary>
internal sealed class Once(Func<World, PortCall, bool> condition, Func<World, PortCall, Fault> action) : IFaults
{
    public bool Happened { get; private set; }

    public Fault At(World world, PortCall call)
    {
        if (Happened || !condition(world, call))
            return Fault.None;
        Happened = true;
        return action(world, call);
    }
}

/// <summary>Every call of one port fails.</summary>
internal sealed class Always(string port, Fault fault) : IFaults
{
    public Fault At(World world, PortCall call) => call.Port == port ? fault : Fault.None;
}

/// <summary>Every call of one port takes this long, and the world continues meanwhile.</summary>
internal sealed class SlowPort(string port, TimeSpan duration) : IFaults
{
    public Fault At(World world, PortCall call)
    {
        if (call.Port == port)
            world.RunDuringCall(duration);
        return Fault.None;
    }
}

/// <summary>The worker's process was killed. The code under test must not catch this.</summary>
internal sealed class WorkerKilledException : Exception;

/// <summary>The node lost its power or crashed.</summary>
internal sealed class NodePoweredOffException : Exception;

/// <summary>A law of the design was violated.</summary>
internal sealed class LawViolatedException(string law, string how, string trace)
    : Exception($"{law}: {how}\n{trace}")
{
    public string Law { get; } = law;

    public string How { get; } = how;

    // The message has the trace of the world. The stack trace says nothing more.
    public override string ToString() => Message;
}
