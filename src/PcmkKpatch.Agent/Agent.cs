using System.Text;
using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Ocf;

/// <summary>
/// The operations of the OCF agent. They read the state and start the worker, but never wait for it. Pacemaker kills an
/// operation that takes too long with its whole process group, so nothing that can block runs in here.
/// </summary>
internal sealed class Agent(ILogger log)
{
    private const int LongestReason = 2000;
    // The first line of the parameters while the cluster does not know that you started the agent with debug-start.
    private const string ByHand = "started by hand\n";
    private static readonly TimeSpan s_selfCheckInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_timeToReturn = TimeSpan.FromMinutes(1);

    // Pacemaker's time limit counts from the start of this process.
    private readonly long _started = Environment.TickCount64;

    private readonly SysKernel _kernel = new();
    private readonly ProbationStore _probation = new();
    private readonly ThisHost _host = new(() => OcfEnvironment.Node);
    private readonly Packages _packages = new(log, () => ThisHost.Now().Uptime);

    // On a cluster node, the executor has another name. If you run the agent by hand, the installed packages decide. If
    // both are installed, the worker checks it.
    private static bool OnRemoteNode =>
        OcfEnvironment.IsByRemoteExecutor
        || (Tool.Find("pacemakerd") is null && Tool.Find("pacemaker-remoted") is not null);

    public ExitCode Execute(string? action)
    {
        // This works without root and without a configuration.
        if (action is "meta-data")
        {
            Console.Out.Write(Metadata.Of(ThisProgram.Version));
            return ExitCode.Success;
        }

        if (action is not ("start" or "stop" or "monitor" or "validate-all"))
        {
            const string Known = "start, stop, monitor, meta-data and validate-all are there";
            return Fail(ExitCode.Unimplemented, $"no action \"{action}\": {Known}");
        }

        try
        {
            return action == "stop" ? Stop() : ExecuteWithPolicy(action);
        }
        catch (Exception e) when (e is ToolFailedException or IOException or UnauthorizedAccessException)
        {
            return ResultOfFailure(action, e.Message);
        }
        catch (Exception e) when (InternalError.Log(e))
        {
            return ResultOfFailure(action, InternalError.Line(e));
        }
    }

    private ExitCode ExecuteWithPolicy(string action)
    {
        if (!Posix.IsRoot)
            return Fail(ExitCode.Permission, "only root can load live patches: run this as root");
        if (OcfEnvironment.ReadPolicy(out var errors) is not { } policy)
            return Fail(ExitCode.BadParameters, string.Join("; ", errors));
        return action switch
        {
            "start" => Start(policy),
            "monitor" => Monitor(policy),
            _ => Validate(policy),
        };
    }

    private static ExitCode ResultOfFailure(string action, string why) => action switch
    {
        // Law 4: if a stop fails, the cluster fences the node.
        "stop" => ExitCode.Success,
        // The resource is started. A restart would not help, so report it instead of failing.
        "monitor" => Fail(ExitCode.Degraded, why),
        _ => Fail(ExitCode.Generic, why),
    };

    private static ExitCode Validate(Policy policy)
    {
        // No patch is ever loaded on a remote node, so nothing has to be installed there.
        if (OnRemoteNode)
            return ExitCode.Success;
        if (Requirements.FindUnsafeProgram(policy) is { } problem)
            return Fail(ExitCode.Permission, problem);
        return Requirements.FindMissingTools(policy) is { } missing
            ? Fail(ExitCode.NotInstalled, missing)
            : ExitCode.Success;
    }

    private ExitCode Start(Policy policy)
    {
        if (OnRemoteNode && OcfEnvironment.IsDebugStart)
        {
            const string Why = "this is a remote or guest node: no run begins here";
            return Fail(ExitCode.Generic, $"{Why}; {Catalogue.HowToPatchByHand} (cluster.remote)");
        }

        if (Validate(policy) is var valid and not ExitCode.Success)
            return valid;
        Paths.Prepare();
        WriteParameters();
        NodePublisher.NoteRestart();
        var (kernel, now) = (_kernel.ReadBriefly(), DateTimeOffset.UtcNow);
        FirstSeenFile.Update(before => before.With(FirstSeen.Kernel, kernel.Release, now)
            .With(FirstSeen.Patch, kernel.InForce, now));
        if (OnRemoteNode)
        {
            Publish(PatchStatus.Read(_kernel, policy, OnRemoteNode), rehearsed: null, workerRuns: false);
            return ExitCode.Success;
        }

        StartSelfCheckIfDue(CibOnDisk.Read().Token);
        var began = DateTimeOffset.UtcNow;
        StartWorkerAtStart();
        if (!OcfEnvironment.IsDebugStart)
            return ExitCode.Success;
        var result = FollowWorker(began);
        // Otherwise the worker could begin the run days later, although you have disabled the agent.
        if (result != ExitCode.Success && IsByHand(ReadParameters()))
            _ = WorkerUnit.NoteAgentStopped();
        return result;
    }

    // Start it even if no patch is due: it cleans up whatever was left behind before.
    private void StartWorkerAtStart()
    {
        var byHand = $"{Caller.Name}{WorkerUnit.ByHand}";
        if (!WorkerLock.IsHeld())
        {
            ActionRequiredFile.Clear();
            // If you start the agent again, you want the worker to ask dnf again.
            File.Delete(Paths.Package);
            // If a start fails, the cluster keeps the agent off this node. The next monitor also starts the worker.
            if (OcfEnvironment.IsDebugStart)
                WorkerUnit.Start(byHand);
            else
                _ = TryStartWorker();
        }
        else if (OcfEnvironment.IsDebugStart)
        {
            // The worker may be waiting until the rollout is allowed. Tell it that it need not wait for that.
            ActionRequiredFile.Clear();
            WorkerUnit.NoteStartedBy(byHand);
        }
    }

    // debug-start: show the run, and say how it ended or why it does not begin.
    private ExitCode FollowWorker(DateTimeOffset began)
    {
        // Write to standard error. crm_resource parses standard output as XML, and reports an error if it is text.
        var isOver = () => ActionRequiredFile.Read() is not null;
        var timeLeft = OcfEnvironment.Timeout - TimeSpan.FromMilliseconds(Environment.TickCount64 - _started);
        if (!WorkerFollower.UntilDone(began, timeLeft, isOver, Console.Error))
            return ExitCode.Success;
        if (ActionRequiredFile.Read() is { } why)
            return Fail(ExitCode.Generic, why);
        var last = new EndedRuns().Last();
        var isGood = last is null || last.Ended < began || last.Verdict.IsSuccessOrRehearsed();
        return isGood ? ExitCode.Success : Fail(ExitCode.Generic, last!.Reason);
    }

    private ExitCode Monitor(Policy policy)
    {
        if (!File.Exists(Paths.Parameters))
            return AnswerProbe();

        WriteParameters();
        // In maintenance mode, a restart of the cluster does not stop the agent. Nor does a new connection to a remote
        // node. In both cases, the agent is only probed again.
        if (OcfEnvironment.IsProbe)
            NodePublisher.NoteRestart();
        var workerRuns = WorkerLock.IsHeld();
        var cib = CibOnDisk.Read();
        // Reading the rehearsals costs more than the rest of the monitor, so do it only if one was requested.
        var rehearsals = workerRuns || cib.Rehearsal is null ? null : new EndedRuns().Rehearsals();
        var rehearsed = rehearsals is null ? null : RehearsalOutcome.TextToPublish(rehearsals, cib.Rehearsal);
        var status = PatchStatus.Read(_kernel, policy, OnRemoteNode);
        Publish(status, rehearsed, workerRuns);
        if (OnRemoteNode)
            return status.ActionRequired is null ? ExitCode.Success : RequireAction();
        StartSelfCheckIfDue(cib.Token);
        // The worker reports that only while it waits for the token. It may wait for you instead, or hang.
        var other = new OtherRun(cib.Token);
        var overdue = other.FindOverdue(policy);
        if (overdue is not null && ActionRequiredFile.Read()?.StartsWith(overdue.Why, StringComparison.Ordinal) != true)
            Report(overdue, policy);
        if (overdue is null && other.FindDown() is { } down)
            Report(down, policy);
        // A worker that hangs cannot report it. Its node may be in standby, and all other nodes wait for it.
        if (workerRuns && Heartbeat.FindStuckWorker() is { } stuck)
        {
            var process = stuck.Process?.ToString() ?? "unknown";
            var why = $"{stuck.What} (process {process})";
            Report(new Notice(Event.WorkerStuck, OcfEnvironment.Node, why), policy);
            return RequireAction();
        }

        if (!workerRuns && IsWorkerNeeded(policy, status, cib, rehearsals) && TryStartWorker() is { } failure)
            return Fail(ExitCode.Degraded, failure);
        if (overdue is not null || ActionRequiredFile.Read() is not null)
            return RequireAction();

        // Our standby may keep the agent stopped on the parked node. Then only other nodes can show it in crm_mon.
        var isParked = cib.Token is { State: TokenState.Parked };
        var isLeftInStandby = cib.InOurStandby.Any(node => cib.Token?.HasRunOn(node) != true);
        return isParked || isLeftInStandby ? RequireAction() : ExitCode.Success;
    }

    // Always the same reason, because crm_mon would keep the first one. Pacemaker's executor only reports a monitor
    // again if its exit code has changed: send_cmd_complete_notify() in daemons/execd/execd_commands.c.
    private static ExitCode RequireAction() => Fail(ExitCode.Degraded, "you must act: run pcmk-kpatch status");

    // A node that joins the cluster is probed, even if it is in standby. Its attributes are gone.
    private ExitCode AnswerProbe()
    {
        try
        {
            NodeAttributes.Forget();
            CibQuarantines.Update(_host);
            StartWorkerInOurStandby();
        }
        catch (Exception e) when (e is ToolFailedException or IOException or UnauthorizedAccessException)
        {
            log.Warn(e.Message);
        }

        return ExitCode.NotRunning;
    }

    private bool IsWorkerNeeded(
        Policy policy, PatchStatus status, CibOnDisk.RolloutState cib, IReadOnlyList<Run>? rehearsals)
    {
        var node = OcfEnvironment.Node;
        // A run has not ended.
        return File.Exists(Paths.Journal)
            || status.Due.Count > 0
            // Only the worker asks dnf, because that takes longer than an operation may.
            || (Parameters.IsPackage(policy.Patch) && _packages.IsQueryDue(status.Kernel.Release))
            || IsProbationOver()
            // This node holds the token but has no run. That happens if an old CIB was pushed from a file. All other
            // nodes would wait for this one, so the worker gives the token back.
            || cib.Token?.IsHeldOn(node) == true
            || new OtherRun(cib.Token).IsAsking(policy, status.Kernel)
            || (rehearsals is not null
                && RehearsalNotes.IsWanted(cib.Rehearsal!, node, rehearsals, DateTimeOffset.UtcNow));
    }

    // "check" shows its findings. With reboot=yes, the monitor learns from it that a reboot is due. It also keeps
    // quarantined patches from being loaded at boot.
    private void StartSelfCheckIfDue(Token? token)
    {
        // The clock may have been set back.
        static TimeSpan AgeOf(string file) => (DateTime.UtcNow - File.GetLastWriteTimeUtc(file)).Duration();
        // The start wrote the parameters. After its run, a node starts its own services, and then the next node's.
        var isReturning = token is { State: TokenState.Held } && AgeOf(Paths.Parameters) < s_timeToReturn;
        if (isReturning || AgeOf(Paths.SelfChecked) < s_selfCheckInterval)
            return;
        try
        {
            Files.Write(Paths.SelfChecked, "");
            SystemdRun.StartSelfCheck();
        }
        catch (ToolFailedException e)
        {
            log.Warn($"this node could not check itself: {e.Message}");
        }
    }

    private string? TryStartWorker()
    {
        try
        {
            WorkerUnit.Start(WorkerUnit.ByTheCluster);
            return null;
        }
        catch (ToolFailedException e)
        {
            log.WorkerNotStarted(e.Message);
            return e.Message;
        }
    }

    // If an old CIB is pushed from a file, our standby can come back without a run. It keeps the agent stopped here.
    private static void StartWorkerInOurStandby()
    {
        if (!WorkerLock.IsHeld() && CibOnDisk.Read().InOurStandby.Contains(OcfEnvironment.Node))
            WorkerUnit.Start(WorkerUnit.ByTheCluster);
    }

    private void Report(Notice notice, Policy policy)
    {
        if (Notifier.Announce(notice, policy.Notify) is { } failure)
            log.NotNotified(notice.Node, failure.Why);
    }

    // The worker then deletes its file, unless the patch still waits for its trial under load.
    private bool IsProbationOver() => _probation.Read() is { } probation && !(probation.EndsAt > ThisHost.Now().Uptime);

    private static ExitCode Stop()
    {
        if (!File.Exists(Paths.Parameters))
            return ExitCode.Success;
        if (WorkerUnit.NoteAgentStopped())
            return ExitCode.Success;
        ActionRequiredFile.Clear();
        StartWorkerInOurStandby();
        return ExitCode.Success;
    }

    // Written only if something changed, so that a monitor normally changes nothing on disk.
    private static void WriteParameters()
    {
        var written = ReadParameters();
        var isByHand = OcfEnvironment.IsDebugStart && (written is null || IsByHand(written));
        var text = (isByHand ? ByHand : "") + Parameters.Text(OcfEnvironment.ReadParameter);
        if (written != text)
            Files.WriteDurably(Paths.Parameters, Encoding.UTF8.GetBytes(text));
    }

    private static string? ReadParameters() => Files.ReadIfThere(Paths.Parameters, Files.ReadSmall);

    private static bool IsByHand(string? text) => text?.StartsWith(ByHand, StringComparison.Ordinal) == true;

    // A worker publishes everything itself.
    private void Publish(PatchStatus status, string? rehearsed, bool workerRuns)
    {
        if (workerRuns)
            return;
        try
        {
            CibQuarantines.Update(_host);
            // On a remote node nobody publishes it later.
            NodePublisher.Publish(status.Kernel, rehearsed, status.Published, onlyIfIdle: !OnRemoteNode);
        }
        catch (ToolFailedException e)
        {
            log.NotPublished(e.Message);
        }
    }

    // Pacemaker takes the last line of this form as the reason for the exit code, and keeps 128 bytes of it.
    private static ExitCode Fail(ExitCode code, string why)
    {
        try
        {
            Console.Error.WriteLine($"ocf-exit-reason:{PlainText.Clean(why.ReplaceLineEndings(" "), LongestReason)}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Standard error is closed. The exit code matters more than the reason.
        }

        return code;
    }
}
