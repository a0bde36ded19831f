namespace PcmkKpatch.Tests.Simulation;

/// <summary>The program of the parameter hook on a node.</summary>
internal sealed class SimHook(World world, SimNode node)
{
    public const string Path = "/usr/local/sbin/hook";

    /// <summary>What it has printed, and what your other programs have.</summary>
    public SimPrograms Programs { get; } = new(world, node);

    /// <summary>The calls that have begun.</summary>
    public List<HookCall> Calls { get; } = [];

    /// <summary>What is wrong with the calls of this phase. Null for none.</summary>
    public Phase? Troubled { get; set; }

    /// <summary>They fail like this. Null if they succeed.</summary>
    public string? Failure { get; set; }

    /// <summary>They take this long.</summary>
    public TimeSpan Time { get; set; }

    /// <summary>They do this first.</summary>
    public Action? Effect { get; set; }

    public HookAnswer Run(HookCall call, TimeSpan limit, Func<bool>? mustEnd)
    {
        Begin(call);
        return new(Programs.End(call.ToString(), Work(call, limit, mustEnd)));
    }

    private string? Work(HookCall call, TimeSpan limit, Func<bool>? mustEnd)
    {
        if (call.Argument != Troubled?.Word())
            return null;
        Effect?.Invoke();
        if (!node.PoweredOn)
            throw new NodePoweredOffException();
        if (!world.RunProgram(Time < limit ? Time : limit, mustEnd))
            return null;
        return Time > limit ? "no answer in time" : Failure;
    }

    public void Begin(HookCall call)
    {
        world.Laws.HookCalled(node, call);
        Calls.Add(call);
    }
}
