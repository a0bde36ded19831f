namespace PcmkKpatch.Tests.Simulation;

internal sealed partial class SimPorts : IReplicas
{
    IReplicas IImpactForecast.Replicas => this;

    string? IReplicas.ReadParameter(string resource, string name) =>
        Call<string?>("Replicas.ReadParameter", () => null);

    DateTimeOffset? IReplicas.ReadStart(string resource, string name) =>
        throw new NotSupportedException("no simulated cluster runs SAP");

    IReadOnlyList<ReplicaState> IReplicas.Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas) =>
        Call<IReadOnlyList<ReplicaState>>("Replicas.Ask", () =>
        [
            .. replicas.Select(replica => world[replica.Name])
                .Select(other => world.Cluster.Resources.Follows(other) ? ReplicaState.CaughtUp : ReplicaState.Behind),
        ]);

    CommitRule IReplicas.ReadCommitRule(ReplicaTool tool, string resource, bool isPrimary) => CommitRule.None;

    IReadOnlyList<DrbdResource> IReplicas.ReadDrbd() => [];

    bool IReplicas.IsCalledBy(string program, string hook) => hook == program;
}
