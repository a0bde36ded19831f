namespace PcmkKpatch.Tests.Simulation;

internal sealed partial class SimPorts : IReplicas
{
    IReplicas IImpactForecast.Replicas => this;

    string? IReplicas.ReadParameter(string resource, string name) =>
        Call<string?>("Replicas.ReadParameter", () => null);

    DateTimeOffset? IReplicas.ReadStart(string resource, string name) =>
        throw new NotSupportedException("no simulated cluster runs SAP");

    IReadOnlyList<string> IReplicas.Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas) =>
        Call<IReadOnlyList<string>>("Replicas.Ask", () =>
        [
            .. replicas.Select(replica => world[replica.Name])
                .Where(world.Cluster.Resources.Follows)
                .Select(other => other.Name),
        ]);

    bool IReplicas.IsCalledBy(string program, string hook) => hook == program;
}
