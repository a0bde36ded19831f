namespace PcmkKpatch.Tests.Simulation;

/// <summary>The ports for halts, and for the setup of a node.</summary>
internal sealed partial class SimPorts : IHalts, ISetup
{
    void IHalts.Publish(Halt? halt) => Call("Halts.Publish", () => node.PublishedHalt = node.Partition is null
        ? throw new ToolFailedException("attrd_updater", 102, "no cluster on this node")
        : halt);

    IReadOnlyDictionary<string, Halt> IHalts.ReadPublished() => Call("Halts.ReadPublished", () =>
        (node.Partition?.Members ?? []).Where(member => member.PublishedHalt is not null)
            .ToDictionary(member => member.Name, member => member.PublishedHalt!));

    IReadOnlyList<string> IHalts.ReadResumed() =>
        Call("Halts.ReadResumed", () => world.Cluster.CibOf(node).Configuration.Resumed);

    void IHalts.WriteResumed(IReadOnlyList<string> runs) =>
        world.Admin.Configure("names the resumed runs", configuration => configuration with { Resumed = runs });

    Fact<TimeSpan> ISetup.ReadWatchdog() => Fact.Known(TimeSpan.FromSeconds(5));

    IReadOnlyList<Issue> ISetup.CheckNode(Policy policy) => node.SetupIssues;
}
