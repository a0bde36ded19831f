using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A world in which one story is played. The laws are always checked.</summary>
internal sealed class Story
{
    public Story(WorldOptions? options = null)
    {
        World = new World(options ?? new WorldOptions());
        A = World.Nodes[0];
        B = World.Nodes[1];
    }

    public Story(Policy policy)
        : this(new WorldOptions { Policy = policy })
    {
    }

    public World World { get; }

    public SimNode A { get; }

    public SimNode B { get; }

    public Token Token => World.Cluster.TokenNow;

    /// <summary>A story in which only the first node has a patch to load, with this result.</summary>
    public static Story PatchingA(LoadOutcome load = LoadOutcome.Accept, Policy? policy = null)
    {
        var story = new Story(policy ?? Timing.Policy);
        story.OnlyPatch(story.A).A.NextLoad = load;
        return story;
    }

    /// <summary>The parameter reboot=yes.</summary>
    public static WorldOptions Rebooting { get; } = new() { Policy = Timing.Policy with { Reboot = KernelReboot.Yes } };

    /// <summary>A newer kernel is installed on all nodes. By default, they may be rebooted.</summary>
    public static Story WithNewKernel(WorldOptions? options = null)
    {
        var story = new Story(options ?? Rebooting);
        story.World.Nodes.ForEach(node => node.Disk.Boot.DefaultKernel = SimKernel.NewerRelease);
        return story;
    }

    /// <summary>Only this node has a patch to load.</summary>
    public Story OnlyPatch(SimNode node)
    {
        foreach (var other in World.Nodes.Where(n => n != node))
            other.Disk.Installed = null;
        return this;
    }

    /// <summary>
    /// The administrator has put the node in standby, and it is drained. Its patch was installed after that.
    /// </summary>
    public Story InAdministratorsStandby(SimNode node)
    {
        var patch = node.Disk.Installed;
        node.Disk.Installed = null;
        World.Admin.StandbyOn(node);
        Until(() => node.Running.Count == 0, "it is drained by the administrator");
        node.Disk.Installed = patch;
        return this;
    }

    public Story Until(Func<bool> condition, string what, TimeSpan? within = null)
    {
        Assert.That(World.RunUntil(condition, within ?? TimeSpan.FromMinutes(5)), Is.True, () =>
            $"this never happened: {what}; {A} says: {A.Worker.LastMessage}\n{World.Trace}");
        return this;
    }

    /// <summary>Until the worker of the node reports something that contains this text.</summary>
    public Story UntilReported(SimNode node, string text) =>
        Until(() => node.Worker.LastMessage.Contains(text, StringComparison.Ordinal), $"{node} reports {text}");

    public Story UntilPhase(SimNode node, Phase phase) =>
        Until(() => node.Disk.Journal?.Phase == phase, $"{node} in phase {phase}");

    /// <summary>Runs an action at the first port call of this phase.</summary>
    public Story AtPhase(SimNode node, Phase phase, Action<World> action) =>
        When(call => call.Node == node && node.Disk.Journal?.Phase == phase, action);

    /// <summary>Until a run of the first node has ended, with any result.</summary>
    public Story UntilFirstRunEnded() => Until(() => A.Disk.Last is not null, $"a run of {A} ends");

    /// <summary>Until the second node waits for its trial without the token.</summary>
    public Story UntilWaiting() => UntilReported(B, "(trial.probation)");

    /// <summary>Until a run of the node has ended that was not deferred.</summary>
    public Story UntilResult(SimNode node) => Until(
        () => node.Disk.Last is { Verdict: not Verdict.Deferred }, $"{node} has a result", TimeSpan.FromHours(1));

    public Story UntilAllPatched(string what = "all are patched") => Until(
        () => Ending.AllPatched(World), what, TimeSpan.FromMinutes(5) + (World.Nodes.Count * World.Policy.Probation));

    /// <summary>Until every run has ended, and what it left behind is reported.</summary>
    public Story UntilEnded(TimeSpan? within = null)
    {
        Ending.Require(World, within);
        return this;
    }

    /// <summary>Requires how the last run of the first node ended, and what the token says.</summary>
    public void ExpectEnd(Verdict verdict, TokenState token) =>
        Assert.That(
            (A.Disk.Last?.Verdict, Token.State),
            Is.EqualTo((verdict, token)),
            A.Disk.Last?.Reason ?? A.Worker.LastMessage);

    /// <summary>Requires that the first node has failed, and that its services have left it.</summary>
    public void ExpectParked() => Assert.That(
        (A.Disk.Journal?.Verdict, Token.State, InOurStandby(A), A.Running.Count),
        Is.EqualTo((Verdict.Unhealthy, TokenState.Parked, true, 0)),
        A.Worker.LastMessage);

    public bool InOurStandby(SimNode node) => node.Partition?.Cib.StandbyOf(node.Name).IsOurs == true;

    /// <summary>Runs an action right before the first port call that matches.</summary>
    public Story When(Func<PortCall, bool> condition, Action<World> action) => When(condition, (world, _) =>
    {
        action(world);
        return Fault.None;
    });

    public Story When(Func<PortCall, bool> condition, Func<World, PortCall, Fault> action)
    {
        World.Faults = new Once((_, call) => condition(call), action);
        return this;
    }
}
