namespace PcmkKpatch.ToolTests;

/// <summary>
/// The adapters in this process work on CIB files, without corosync. So they count as a node that has joined. The
/// programs in a sandbox ask their tools.
/// </summary>
[SetUpFixture]
internal sealed class JoinedNode
{
    [OneTimeSetUp]
    public void Join() => CibWriter.ReadMembership = () => new Membership("n1", HasJoined: true, HasQuorum: true);
}
