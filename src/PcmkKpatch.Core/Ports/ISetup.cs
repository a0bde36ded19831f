namespace PcmkKpatch.Core.Ports;

/// <summary>How this node is set up, as far as that can refuse a run. Nothing here throws.</summary>
public interface ISetup
{
    /// <summary>After what time the watchdog resets a node on which sbd does not run.</summary>
    Fact<TimeSpan> ReadWatchdog();

    /// <summary>What is wrong with its free space, kpatch.service and your programs.</summary>
    IReadOnlyList<Issue> CheckNode(Policy policy);
}
