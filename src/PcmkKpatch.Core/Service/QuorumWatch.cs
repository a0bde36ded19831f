namespace PcmkKpatch.Core.Service;

/// <summary>
/// A node that a run has taken out of service cannot return without quorum, in whichever phase it is. No other node may
/// be left to tell you (law 10).
/// </summary>
internal sealed class QuorumWatch(NodePorts ports, IWorkerProcess process)
{
    // A node that has just started has no quorum until it has found the others.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(5);

    private TimeSpan? _askedAt;
    private TimeSpan? _lostAt;
    private Issue? _issue;

    /// <summary>The step waits for you if that is so. No node could read another state, so that one stays.</summary>
    public StepResult AddTo(StepResult step) => FindProblem(step.Run) is { } problem && step.After > TimeSpan.Zero
        ? StepResult.WaitForYou(step.Run!, TimeSpan.FromSeconds(1), problem) with
        {
            PreviousRun = step.PreviousRun,
            State = step.State,
        }
        : step;

    /// <summary>Why you must act, and what to do. Null if the node has quorum, or has only just lost it.</summary>
    public RequiredAction? FindProblem(Run? run)
    {
        var now = process.Now.Uptime;
        // A node that is updated has stopped the cluster itself.
        if (run is not { Phase: (>= Phase.Standby and <= Phase.Confirm) or Phase.Parked }
            || run.Update is { IsAway: true })
        {
            (_askedAt, _lostAt) = (null, null);
            return null;
        }

        _askedAt ??= now;
        if (_lostAt is not null || now - _askedAt >= s_poll)
        {
            _issue = Fact.Try(
                () => ClusterChecks.CheckIsolation(ports.Cluster.Read(asksDc: false), ports.Forecast.Votes))
                .OrNull();
            (_askedAt, _lostAt) = (now, _issue is null ? null : _lostAt ?? now);
        }

        var isParked = run.Phase == Phase.Parked;
        return now - _lostAt >= s_patience
            ? RequiredAction.Of(_issue!, isParked ? "parked: " : "") with { IsParked = isParked }
            : null;
    }
}
