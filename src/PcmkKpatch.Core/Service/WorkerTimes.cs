namespace PcmkKpatch.Core.Service;

/// <summary>Times of the worker and the agent that no parameter changes. The simulator shortens some.</summary>
public sealed record WorkerTimes
{
    public static WorkerTimes Default { get; } = new();

    /// <summary>After a tool has failed, the pause doubles up to this.</summary>
    public TimeSpan LongestPause { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a worker that is done still tries to publish its last step. Then the agent does.</summary>
    public TimeSpan LongestTryToPublish { get; init; } = TimeSpan.FromMinutes(1);

    public TimeSpan PauseToPublish { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>If systemd has not started the notify program, it is asked again after this time.</summary>
    public TimeSpan PauseToNotify { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How often a waiting worker asks <see cref="WorkerCycle.HasNews"/>.</summary>
    public TimeSpan NewsPoll { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How often a node checks itself.</summary>
    public TimeSpan SelfCheckInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>After its run, a node starts its own services and the next node's. Its self-check waits.</summary>
    public TimeSpan TimeToReturn { get; init; } = TimeSpan.FromMinutes(1);
}
