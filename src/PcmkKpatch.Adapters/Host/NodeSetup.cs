namespace PcmkKpatch.Host;

/// <summary>A run asks this before it takes the token, so it must be quick. The self-check has what is slow.</summary>
internal sealed class NodeSetup : ISetup
{
    public Fact<TimeSpan> ReadWatchdog() => Fact.Try(Sbd.ReadWatchdog);

    public IReadOnlyList<Issue> CheckNode(Policy policy) =>
    [
        .. KpatchChecks.CheckService(Fact.Try(() => SystemdUnits.Read("kpatch.service"))),
        .. HostChecks.CheckRooms(HostReader.ReadRooms()),
        .. AdminProgram.CheckFiles(policy),
    ];
}
