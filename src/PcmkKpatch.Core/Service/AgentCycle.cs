namespace PcmkKpatch.Core.Service;

/// <summary>
/// What the agent's operations do on a member of the cluster. They read the state and start the worker, but never wait
/// for it. Their caller knows the OCF standard: parameters, exit codes and time limits.
/// </summary>
public sealed class AgentCycle(IAgentNode node, IPublisher publisher, IQuarantineRecords quarantines, WorkerTimes times)
{
    // Always the same reason, because crm_mon would keep the first one. Pacemaker's executor only reports a monitor
    // again if its exit code has changed: send_cmd_complete_notify() in daemons/execd/execd_commands.c.
    public const string YouMustAct = "you must act: run pcmk-kpatch status";

    public const string Parked = "this node is parked: run pcmk-kpatch status";

    /// <summary>
    /// Our standby has stopped the agent on a parked node, so no monitor runs there, and "pcs status" would only show
    /// the standby. So the worker asks for a probe. That finds the agent degraded, and the cluster stops it again.
    /// </summary>
    public bool IsParked => node.IsWorkerRunning && node.ReadRequiredAction() is { IsParked: true };

    private BanWatch Bans => new(node, publisher);

    /// <summary>Starts the worker even if no patch is due: it cleans up whatever was left behind before.</summary>
    /// <param name="isByHand">You have typed debug-start.</param>
    public void Start(bool isByHand)
    {
        StartSelfCheckIfDue(node.ReadCib().Token);
        if (!node.IsWorkerRunning)
        {
            node.ClearRequiredAction();
            // If you start the agent again, you want the worker to ask dnf again.
            node.ForgetPackageQuery();
            // If a start fails, the cluster keeps the agent off this node. The next monitor also starts the worker.
            if (isByHand)
                node.StartWorker(isByHand);
            else
                _ = TryStartWorker();
        }
        else if (isByHand)
        {
            // The worker may be waiting until the rollout is allowed. Tell it that it need not wait for that.
            node.ClearRequiredAction();
            node.NoteDebugStart();
        }
    }

    /// <summary>A worker that has passed the gate finishes its run, because its own standby stops the agent.</summary>
    public void Stop()
    {
        if (node.NoteStop())
            return;
        node.ClearRequiredAction();
        StartWorkerInOurStandby();
    }

    /// <summary>A node that joins the cluster is probed, even if it is in standby. Its attributes are gone.</summary>
    public void ProbeStopped()
    {
        var failure = Attempt.Run(() =>
        {
            publisher.Forget();
            CrashRecords.Update(quarantines, node.Host, node.Now);
            StartWorkerInOurStandby();
        });
        if (failure is not null)
            node.Warn(failure);
        // It may carry services with a change, although the agent never starts here again.
        PublishReport(node.ReadKernel, due: null);
    }

    /// <param name="policy">The agent's parameters.</param>
    /// <param name="isProbe">In maintenance mode, a restart of the cluster only probes the agent again.</param>
    /// <returns>Why the resource is degraded. Null if it is not.</returns>
    public string? Monitor(Policy policy, bool isProbe)
    {
        if (isProbe)
            publisher.NoteRestart();
        var workerRuns = node.IsWorkerRunning;
        var cib = node.ReadCib();
        // This comes first, because services may be down until then.
        var isHolderOffline = Bans.LiftLeft(cib.Token);
        // Reading the rehearsals costs more than the rest of the monitor, so do it only if one was requested.
        var rehearsals = workerRuns || cib.Rehearsal is null ? null : node.ReadRehearsals();
        var (kernel, due) = node.ReadDue(policy);
        var seen = new MonitorView(policy, cib, kernel, due, rehearsals);
        // A worker publishes everything itself.
        var needsWorkerToReport = !workerRuns && !Publish(seen);
        StartSelfCheckIfDue(cib.Token);
        ReportOtherRun(cib.Token, policy, isHolderOffline);
        // A worker that hangs cannot report it. Its node may be in standby, and all other nodes wait for it.
        if (workerRuns && node.FindStuckWorker() is { } stuck)
        {
            node.Announce(new Notice(Event.WorkerStuck, node.Host.Node, stuck), policy);
            return YouMustAct;
        }

        var needsWorker = needsWorkerToReport || (!workerRuns && WorkerStart.IsNeeded(node, seen));
        if (needsWorker && TryStartWorker() is { } failure)
            return failure;
        // Only the node that has the problem shows it in "pcs status". Those that wait for it are healthy.
        var hasOwnProblem = node.ReadRequiredAction() is { } action && !Catalogue.IsOfOtherNode(action.IssueId);
        if (hasOwnProblem || cib.Token?.FailedNode == node.Host.Node)
            return YouMustAct;
        if (!isProbe)
            CleanUp(cib.Token);
        return null;
    }

    /// <summary>
    /// The problem is over, but Pacemaker would show it as a failed action for good. A cleanup makes it probe the agent
    /// again, and that could delay the services that a run moves. So it waits until no run is under way.
    /// </summary>
    public void CleanUp(Token? token)
    {
        if (token is not { State: TokenState.Held } && node.WasDegraded
            && Attempt.Run(node.StartCleanup) is { } failure)
            node.Warn($"the failed actions of the agent were not cleaned up: {failure}");
    }

    // Returns false if only a worker can make the report: it can read the records of the runs.
    private bool Publish(MonitorView seen)
    {
        var due = OwnReport.KindsOf(seen.Due.Where(one => one.Unusable is null));
        // To read a whole report and write it again would make each monitor slower.
        bool IsReported() => NodeReport.OutlineOf(seen.Kernel, due) is { } outline && publisher.HasReported(outline);
        var isKept = Fact.IsTrue(IsReported) || PublishReport(() => seen.Kernel, due);
        var rehearsed = seen.Rehearsals is { } done ? RehearsalOutcome.TextToPublish(done, seen.Cib.Rehearsal) : null;
        try
        {
            CrashRecords.Update(quarantines, node.Host, node.Now);
            publisher.PublishAll(seen.Kernel, rehearsed, DueWork.StateOf(seen.Due), onlyIf: publisher.IsIdle);
        }
        catch (ToolFailedException e)
        {
            node.Warn($"the state of this node was not published to the cluster: {e.Message}");
        }

        return isKept || !node.HasRuns;
    }

    // Returns false if no earlier report is kept. Only the worker knows what a run is getting.
    private bool PublishReport(Func<KernelView> readKernel, DueKinds? due)
    {
        if (Fact.Try(publisher.ReadKeptReport).OrNull() is not { } kept)
            return false;
        var failure = Attempt.Run(() =>
        {
            if (!node.HasJournal && !node.IsWorkerRunning)
                publisher.PublishReport(kept.With(readKernel()) with { Due = due });
        });
        if (failure is not null)
            node.Warn($"the report of this node was not published to the cluster: {failure}");
        return true;
    }

    // A node that hangs in its run, or does not return from its reboot, cannot report it. Neither can one that has
    // crashed, and it may never come back.
    private void ReportOtherRun(Token? token, Policy policy, bool isHolderOffline)
    {
        if (token is not { State: TokenState.Held } || token.Node == node.Host.Node)
            return;
        if (!policy.IsOverdue(token, node.Now))
        {
            if (isHolderOffline)
                node.Announce(DescribeLostRun(token), policy);
            return;
        }

        // The worker reports that only while it waits for the token. It may wait for you instead, or hang.
        var overdue = TokenChecks.DescribeOverdue(token);
        if (node.ReadRequiredAction()?.Why != overdue.ToString())
            node.Announce(Describe(token, overdue, "overdue-run"), policy);
    }

    internal static Notice DescribeLostRun(Token token) =>
        Describe(token, Catalogue.TokenDown.With(token.Node, token.Since), "lost-run");

    private static Notice Describe(Token token, Issue issue, string name) =>
        new(Event.ActionRequired, token.Node, issue.ToString()) { RememberedAs = name };

    // "check" shows its findings. With reboot=yes, the monitor learns from it that a reboot is due. It also keeps
    // quarantined patches from being loaded at boot.
    private void StartSelfCheckIfDue(Token? token)
    {
        var isReturning = token is { State: TokenState.Held } && node.TimeSinceStart < times.TimeToReturn;
        if (isReturning || (node.TimeSinceSelfCheck < times.SelfCheckInterval && !node.HasNewsForSelfCheck))
            return;
        try
        {
            node.StartSelfCheck();
        }
        catch (ToolFailedException e)
        {
            node.Warn($"this node could not check itself: {e.Message}");
        }
    }

    // Returns why it has failed, or null.
    private string? TryStartWorker()
    {
        try
        {
            node.StartWorker(isByHand: false);
            return null;
        }
        catch (ToolFailedException e)
        {
            return e.Message;
        }
    }

    private void StartWorkerInOurStandby()
    {
        if (!node.IsWorkerRunning && WorkerStart.IsNeededWithoutAgent(node))
            node.StartWorker(isByHand: false);
    }
}
