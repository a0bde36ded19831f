namespace PcmkKpatch.Core.Steps;

/// <summary>What one try of a phase has found. NodeRun decides from it which phase follows.</summary>
internal closed record Outcome
{
    /// <summary>What the log says about this step. Null for what the next phase, or the wait, says by itself.</summary>
    public string? Message { get; init; }

    /// <summary>The run stays in its phase, or the worker is done.</summary>
    public sealed record Staying(StepResult Step) : Outcome;

    /// <summary>The phase is done: on to the next one that has something to do.</summary>
    public sealed record Done(Run Run) : Outcome;

    /// <summary>The node is ready for its changes. The next phase may note something first.</summary>
    public sealed record Ready(Run Run) : Outcome;

    /// <summary>The run continues with that phase, out of order.</summary>
    /// <param name="Run">The run.</param>
    /// <param name="Phase">The phase.</param>
    /// <param name="IsWaiting">A wait begins with it: see <see cref="Run.WaitingSince"/>.</param>
    public sealed record Jump(Run Run, Phase Phase, bool IsWaiting = false) : Outcome;

    /// <summary>The node returns to service, whatever is left to do.</summary>
    public sealed record Returning(Run Run) : Outcome;

    /// <summary>The node is not safe, and waits for you.</summary>
    public sealed record Parking(Run Run) : Outcome;

    /// <summary>The run cannot continue. What follows depends on how far it has come.</summary>
    public sealed record Failed(Run Run, Verdict Verdict, string Reason) : Outcome;
}

/// <summary>The words in which a phase says its <see cref="Outcome"/>.</summary>
internal static class Outcomes
{
    public const string UpdateHasFailed = "the update has failed: ";

    public static Outcome Stay(StepResult step) => new Outcome.Staying(step);

    /// <inheritdoc cref="StepResult.AtOnce"/>
    public static Outcome AtOnce(Run run) => Stay(StepResult.AtOnce(run));

    /// <inheritdoc cref="StepResult.Wait"/>
    public static Outcome Wait(Run run, TimeSpan after, string message) => Stay(StepResult.Wait(run, after, message));

    /// <inheritdoc cref="StepResult.WaitForYou"/>
    public static Outcome WaitForYou(Run run, TimeSpan after, RequiredAction action) =>
        Stay(StepResult.WaitForYou(run, after, action));

    public static Outcome GoToNext(Run run) => new Outcome.Done(run);

    public static Outcome ContinueToChanges(Run run) => new Outcome.Ready(run);

    public static Outcome GoTo(Run run, Phase phase) => new Outcome.Jump(run, phase);

    public static Outcome ReturnToService(Run run) => new Outcome.Returning(run);

    public static Outcome LeaveParked(Run run) => new Outcome.Parking(run);

    public static Outcome Fail(Run run, Verdict verdict, string reason) => new Outcome.Failed(run, verdict, reason);

    public static Outcome Fail(Run run, Ending ending) => Fail(ending.NoteIn(run), ending.Verdict, ending.Reason);

    public static Outcome Refuse(Run run, Issue issue) =>
        Fail(run with { RefusedBy = issue.Id }, Verdict.Refused, issue.ToString());

    public static Outcome FailUnhealthy(Run run, HealthResult health, string when)
    {
        var problems = health.Problems.Count > 0 ? Health.Summarize(health.Problems) : health.Unknown!;
        // A rehearsal has only one reason: what it found.
        var before = run is { Rehearsal: null, Reason.Length: > 0 } ? $" ({run.Reason})" : "";
        var evidence = health.Problems.SelectMany(problem => problem.Evidence);
        return Fail(run.WithEvidence(evidence), Verdict.Unhealthy, $"unhealthy {when}: {problems}{before}");
    }
}
