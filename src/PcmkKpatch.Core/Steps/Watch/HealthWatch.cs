using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Steps;

/// <summary>How healthy the node is.</summary>
/// <param name="Problems">What is certainly wrong.</param>
/// <param name="Unknown">What could not be read. Null if everything could.</param>
/// <param name="NextBaseline">What the next check compares with.</param>
internal sealed record HealthResult(
    IReadOnlyList<HealthProblem> Problems, string? Unknown, HealthBaseline? NextBaseline)
{
    public bool IsGood => Problems.Count == 0 && Unknown is null;
}

/// <summary>Is the node of a run healthy?</summary>
internal sealed class HealthWatch(
    IHealth health, IKernel kernel, IHoldStore holds, IImpactForecast forecast, StopReasons stops, Func<Moment> clock)
{
    /// <summary>How long the health may be unknown. After that, the node counts as unhealthy.</summary>
    public static readonly TimeSpan LongestUnknown = TimeSpan.FromSeconds(60);

    /// <summary>The kernel, systemd and corosync, compared with the moment before the load.</summary>
    public HealthResult CheckKernel(Run run)
    {
        if (run.HealthBaseline is not { } before)
            return new HealthResult([], null, null);
        var since = health.ReadSince(before);
        var mayBeDlm = run.Patch is not null && DlmWarnings.MayBeIn(since.KernelLog);
        var patch = mayBeDlm ? kernel.Read().Patch(run.Patch!.Name) : null;
        var problems = Health.Check(before, since, patch);
        if (run.Patch is { } own && holds.ReadLastKnownQuarantines().Contains(own.BuildId)
            && kernel.Read().HasInForce(own))
            problems = [.. problems, new($"{own.Name} has been quarantined")];
        var unknown = since.Unknown.Count == 0 ? null : $"the node's health could not be read: {since.Unknown[0]}";
        return new HealthResult(problems, unknown, problems.Count == 0 ? before.After(since) : before);
    }

    /// <summary>The same, and your own health_check.</summary>
    /// <param name="run">The run.</param>
    /// <param name="view">The cluster, if a service that has failed on this node counts, too.</param>
    public HealthResult Check(Run run, ClusterView? view = null)
    {
        var result = CheckKernel(run);
        if (view is not null && run.Rehearsal is null
            && new ServiceFailures(view, forecast).FindInRun(run, [run.Node]) is var (_, services))
            return result with { Problems = [.. result.Problems, new($"{services} has failed on {run.Node}")] };
        return RunProgram(run) is { } problem ? result with { Problems = [.. result.Problems, problem] } : result;
    }

    /// <summary>Runs your health_check. It ends early if a service is down that needs this node (law 10).</summary>
    /// <returns>Null if it has found nothing, or if there is none.</returns>
    public HealthProblem? RunProgram(Run run)
    {
        bool IsNeeded() =>
            run.Phase.IsOutOfService() && stops.FindNeeded(run, stops.ReadWhileWaiting(run)) is { Count: > 0 };
        return run.Policy.HealthCheck is { } program && health.RunCheck(program, IsNeeded) is { } complaint
            ? new HealthProblem($"{program}: {complaint}")
            : null;
    }

    /// <summary>The run remembers the next baseline, and since when its health is unknown.</summary>
    public Run Note(Run run, HealthResult result)
    {
        run = run with { HealthBaseline = result.NextBaseline };
        return result.Unknown is null ? run with { WaitingSince = null } : run.Waiting(clock());
    }

    /// <summary>Only valid after <see cref="Note"/>.</summary>
    public bool IsUnknownForLong(Run run) => run.TimeWaited(clock()) > LongestUnknown;

    // The kernel was changed, and stays as it is now. If it has reported an error since, the node does not return.
    public Outcome ReturnIfHealthy(Run run)
    {
        var health = CheckKernel(run);
        run = Note(run, health);
        if (health.IsGood)
            return ReturnToService(run);
        return WaitForHealth(run, health) ?? FailUnhealthy(run, health, "after the load");
    }

    // A tool that fails once must not park the node, or halt the rollout, however long the phase has taken. Null if the
    // node is unhealthy, or if its health was unknown for too long.
    public Outcome? WaitForHealth(Run run, HealthResult health) =>
        health.Problems.Count > 0 || IsUnknownForLong(run)
            ? null
            : Wait(run, Poll, health.Unknown!);
}
