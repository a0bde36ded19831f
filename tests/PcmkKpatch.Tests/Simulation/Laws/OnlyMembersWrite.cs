namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 5. A node that has not joined the cluster writes nothing to the CIB, and neither does one without quorum. Its
/// copy could win by its epoch, and undo what administrators have configured or granted on the other nodes.
/// </summary>
internal sealed class OnlyMembersWrite(World world) : Law(world)
{
    public override void WritesToCib(SimNode node)
    {
        WritesAttribute(node);
        if (!node.Partition!.QuorumByMembership)
            Violated($"{node} writes to the CIB without quorum");
    }

    // An attribute does not raise the epoch, so it needs no quorum.
    public override void WritesAttribute(SimNode node)
    {
        if (!node.Joined)
            Violated($"{node} writes to the CIB before it has joined");
    }
}
