namespace PcmkKpatch.Core.Steps;

/// <summary>
/// The trial under load (law 12), on the patched node. Its own run has ended. It stays on probation until the trial
/// has ended, watches its health as in the soak, and answers the node that waits.
/// </summary>
public sealed class TrialWatch(NodePorts ports, Func<Moment> clock)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_pollBetweenRuns = TimeSpan.FromSeconds(10);

    // After its run, the worker waits this long for questions. A later one has to wait until the agent's monitor starts
    // a worker.
    private static readonly TimeSpan s_untilAsked = TimeSpan.FromMinutes(1);

    private Moment Now => clock();

    /// <summary>Only such a node can be asked for a trial, and one that was updated.</summary>
    public static bool MayBeAsked(Policy policy, KernelView kernel) =>
        kernel.Patches.Count > 0 || policy.Reboot != KernelReboot.No;

    /// <summary>Answers, if the holder of the token asks this node.</summary>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="readToken">It is only called if this node may be asked.</param>
    /// <returns>When to look again. Null if no trial is in progress or about to begin.</returns>
    public TimeSpan? Step(Policy policy, Func<Token?> readToken)
    {
        var kernel = ports.Kernel.Read();
        if (!MayBeAsked(policy, kernel) && ports.Journal.ReadLast()?.Update is null)
            return null;
        var token = readToken();
        if (token is { State: TokenState.Held, IsRehearsal: false } && token.Node != ports.Host.Node)
        {
            var messages = ports.Trials.ReadMessages();
            if (TrialQuestion.Find(ports.Host.Node, token, messages) is not { } question)
                return IsExpected() ? s_poll : null;
            Answer(question, messages.GetValueOrDefault(ports.Host.Node, ""), policy, kernel);
            return s_poll;
        }

        return token is { State: TokenState.Free } && IsExpected() && StepBetweenRuns(policy) is null ? s_poll : null;
    }

    /// <summary>Answers a node that waits without the token. This one may begin a run meanwhile.</summary>
    /// <returns>When to look again. Null if no node waits for this one.</returns>
    public TimeSpan? StepBetweenRuns(Policy policy)
    {
        // That node has asked with the token first.
        if (ports.Trials.ReadNotes() is null)
            return null;
        var messages = ports.Trials.ReadMessages();
        var question = TrialQuestion.FindBetweenRuns(messages, () => ports.Cluster.Read(asksDc: false), Now.Wall)
            .Select(one => one.Question).FirstOrDefault(one => one.Nodes.Contains(ports.Host.Node));
        if (question is null)
            return null;
        Answer(question, messages.GetValueOrDefault(ports.Host.Node, ""), policy, ports.Kernel.Read());
        return s_pollBetweenRuns;
    }

    /// <summary>Another node is still to get this, and may ask. If the cluster cannot be read, that may be.</summary>
    /// <param name="subject">What this node has.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="isKernelNew">The other nodes are rebooted.</param>
    /// <param name="onlyFirst">Only the first trial of the rollout counts.</param>
    public bool IsAwaited(TrialSubject subject, Policy policy, bool isKernelNew, bool onlyFirst)
    {
        bool Read() => new TrialPlanner(ports.ReadReports(ports.Cluster.Read(asksDc: false))) is var planner
            && planner.IsAwaited(ports.Host.Node, subject) && !(onlyFirst && planner.FindPassed(subject).Any());
        return policy.HasTrials(isKernelNew) && (!Fact.Try(Read).IsKnown(out var isAwaited, out _) || isAwaited);
    }

    private bool IsExpected() => ports.Journal.ReadLast() is { ExpectsTrial: true } last
        && last.Boot == ports.Host.BootId && Now.Uptime - last.PhaseSince < s_untilAsked;

    // Nothing is sent while the health of the node is unknown. The other node waits, and gives up in the end.
    private void Answer(TrialQuestion question, string sent, Policy policy, KernelView kernel)
    {
        var answer = new TrialAnswer(question.Run, question.Id, ports.Host.BootId, question.Subject.IsIn(kernel), null);
        if (answer.HasSubject)
        {
            var before = ports.Trials.ReadNotes();
            var notes = before?.Run == question.Trial ? before : Begin(question, before, policy, kernel);
            var last = TrialAnswer.Parse(sent);
            var isNew = (last?.Run, last?.Id) != (question.Run, question.Id);
            notes = question.IsLast && notes.Checked != question.Id ? CheckServices(notes, question, policy) : notes;
            var isEarly = question.IsLast && Now.Uptime < notes.NotBefore;
            var (checkedNotes, isKnown) = CheckHealth(notes, kernel, isNew && !isEarly ? policy.HealthCheck : null);
            if (checkedNotes != before)
                ports.Trials.WriteNotes(checkedNotes);
            if (checkedNotes.Problem is null && (!isKnown || isEarly))
                return;
            answer = answer with { Problem = checkedNotes.Problem };
            if (question.AsksForReplicas && answer.Problem is null)
                answer = answer with { IsReplicaBehind = IsReplicaBehind(policy, kernel) };
        }

        if (answer.Text != sent)
            ports.Trials.Send(answer.Text);
    }

    // The same evidence as before a drain of this node (law 16).
    private bool IsReplicaBehind(Policy policy, KernelView kernel)
    {
        var evidence = new ReplicaEvidence(ports, ports.Cluster.Read(asksDc: false), ports.Host.Node, policy, Now.Wall);
        return evidence.Check().Any() || (evidence.MayRestOnGateCommand
            && ports.Host.RunGateCommand(policy.GateCommand!, kernel.Release, null) is not null);
    }

    // The probation may have ended, because you have rebooted the node, or because no other node had the patch then.
    private TrialNotes Begin(TrialQuestion question, TrialNotes? earlier, Policy policy, KernelView kernel)
    {
        var probation = ports.Probation.Read();
        var isCrashUnhandled = probation is not null && probation.Boot != ports.Host.BootId;
        if (policy.Probation > TimeSpan.Zero && !isCrashUnhandled
            && question.Subject.Patch is { } name && kernel.Patch(name) is { BuildId: { } build })
            ports.Probation.SetEnd(new(ports.Host.BootId, name, build), policy.Probation, Now.Uptime, true);
        var baseline = ports.Health.ReadBaseline();
        // The kernel reports many errors only once. So those count that it has reported since it was last watched.
        if (FindLastBaseline(question.Subject, earlier) is { } last)
            baseline = last with { FailedUnits = baseline.FailedUnits, LastCorosyncPause = baseline.LastCorosyncPause };
        return new TrialNotes(question.Trial, question.Subject, baseline, Problem: null);
    }

    // What has halted the rollout before does not count again, because you have resumed it.
    private HealthBaseline? FindLastBaseline(TrialSubject subject, TrialNotes? earlier)
    {
        if (earlier?.Subject == subject)
            return earlier.Problem is null ? earlier.Baseline : null;
        return ports.Journal.ReadLast() is { } last && last.Verdict.IsSuccess() && last.Boot == ports.Host.BootId
            ? last.HealthBaseline
            : null;
    }

    private TrialNotes CheckServices(TrialNotes notes, TrialQuestion question, Policy policy)
    {
        var (problem, wait) = new ServiceCheck(ports, clock).Run(policy, question.FailingBefore);
        return notes with { Checked = question.Id, NotBefore = Now.Uptime + wait, Problem = notes.Problem ?? problem };
    }

    private (TrialNotes Notes, bool IsKnown) CheckHealth(TrialNotes notes, KernelView kernel, string? program)
    {
        if (notes.Problem is not null)
            return (notes, true);
        if (program is not null && ports.Health.RunCheck(program) is { } complaint)
            return (notes with { Problem = $"{program}: {complaint}" }, true);
        var health = ports.Health.ReadSince(notes.Baseline);
        var patch = notes.Subject.Patch is { } name ? kernel.Patch(name) : null;
        return Health.Check(notes.Baseline, health, patch) is { Count: > 0 } problems
            ? (notes with { Problem = Health.Summarize(problems) }, true)
            : (notes with { Baseline = notes.Baseline.After(health) }, health.Unknown.Count == 0);
    }
}
