using System.Text;
using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Ocf;

/// <summary>
/// The operations of the OCF agent, around <see cref="AgentCycle"/>. Pacemaker kills an operation that takes too long
/// with its whole process group, so nothing that can block runs in here.
/// </summary>
internal sealed class Agent(ILogger log)
{
    private const int LongestReason = 2000;
    // The first line of the parameters while the cluster does not know that you started the agent with debug-start.
    private const string ByHand = "started by hand\n";

    // Pacemaker's time limit counts from the start of this process.
    private readonly long _started = Environment.TickCount64;

    private readonly SysKernel _kernel = new();
    private readonly ThisHost _host = new(() => OcfEnvironment.Node);

    private NodePublisher Publisher => new(_host);

    private AgentCycle Cycle =>
        new(new AgentNode(_host, _kernel, log), Publisher, new CibQuarantines(_host), WorkerTimes.Default);

    public ExitCode Execute(string? action)
    {
        // This works without root and without a configuration.
        if (action is "meta-data")
        {
            Console.Out.Write(Metadata.Of(ThisProgram.Version));
            return ExitCode.Success;
        }

        if (action is "wake")
            return RunForSystemd(Wake);
        if (action is "cleanup" && OcfEnvironment.Resource is { } resource)
            return RunForSystemd(() => FailedAction.CleanUp(resource));
        if (action is not ("start" or "stop" or "monitor" or "validate-all"))
        {
            const string Known = "start, stop, monitor, meta-data and validate-all are there";
            return Fail(ExitCode.Unimplemented, $"no action \"{action}\": {Known}");
        }

        var result = ExecuteSafely(action);
        if (result == ExitCode.Degraded)
            _ = Attempt.Run(FailedAction.Note);
        return result;
    }

    private static ExitCode RunForSystemd(Action work) =>
        Attempt.Run(work) is { } failure ? Fail(ExitCode.Generic, failure) : ExitCode.Success;

    private ExitCode ExecuteSafely(string action)
    {
        try
        {
            return action == "stop" ? Stop() : ExecuteWithPolicy(action);
        }
        catch (Exception e) when (Failures.IsOfToolOrFile(e))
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
        // If this fails, the worker tries it again, and reports why.
        if (action != "validate-all")
            _ = Attempt.Run(() => FirstReleaseFiles.Adopt(_host));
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
        if (RemoteNode.IsThisNode)
            return ExitCode.Success;
        if (Requirements.FindUnsafeProgram(policy) is { } problem)
            return Fail(ExitCode.Permission, problem);
        return Requirements.FindMissingTools(policy) is { } missing
            ? Fail(ExitCode.NotInstalled, missing)
            : ExitCode.Success;
    }

    private ExitCode Start(Policy policy)
    {
        if (RemoteNode.IsThisNode && OcfEnvironment.IsDebugStart)
        {
            const string Why = "this is a remote or guest node: no run begins here";
            return Fail(ExitCode.Generic, $"{Why}; {Catalogue.HowToPatchByHand} (cluster.remote)");
        }

        if (Validate(policy) is var valid and not ExitCode.Success)
            return valid;
        Paths.Prepare();
        WriteParameters();
        Publisher.NoteRestart();
        var (kernel, now) = (_kernel.ReadBriefly(), DateTimeOffset.UtcNow);
        FirstSeenFile.Update(before => before.With(FirstSeen.Kernel, kernel.Release, now)
            .With(FirstSeen.Patch, kernel.InForce, now));
        if (RemoteNode.IsThisNode)
        {
            _ = RemoteNode.Publish(_kernel, Publisher, policy, log);
            return ExitCode.Success;
        }

        var began = DateTimeOffset.UtcNow;
        Cycle.Start(isByHand: OcfEnvironment.IsDebugStart);
        if (!OcfEnvironment.IsDebugStart)
            return ExitCode.Success;
        var result = FollowWorker(began);
        // Otherwise the worker could begin the run days later, although you have disabled the agent.
        if (result != ExitCode.Success && IsByHand(ReadParameters()))
            _ = WorkerUnit.NoteAgentStopped();
        return result;
    }

    // debug-start: show the run, and say how it ended or why it does not begin.
    private ExitCode FollowWorker(DateTimeOffset began)
    {
        // Write to standard error. crm_resource parses standard output as XML, and reports an error if it is text.
        var isOver = () => ActionRequiredFile.Read() is not null;
        var timeLeft = OcfEnvironment.Timeout - TimeSpan.FromMilliseconds(Environment.TickCount64 - _started);
        if (!WorkerFollower.UntilDone(began, timeLeft, isOver, Console.Error))
            return ExitCode.Success;
        if (ActionRequiredFile.Read() is { } action)
            return Fail(ExitCode.Generic, action.ToString());
        var last = new EndedRuns().Last();
        var isGood = last is null || last.Ended < began || last.Verdict.IsSuccessOrRehearsed();
        return isGood ? ExitCode.Success : Fail(ExitCode.Generic, last!.Reason);
    }

    private ExitCode Monitor(Policy policy)
    {
        if (!FirstReleaseFiles.IsAgentStarted())
        {
            Cycle.ProbeStopped();
            if (!OcfEnvironment.IsProbe || OcfEnvironment.IsDebugStart || !Cycle.IsParked)
                return ExitCode.NotRunning;
            // "Degraded" means active. If the cluster does not stop the agent, its next monitor must find it started.
            WriteParameters();
            return Fail(ExitCode.Degraded, AgentCycle.Parked);
        }

        WriteParameters();
        var problem = RemoteNode.IsThisNode ? MonitorRemote(policy) : Cycle.Monitor(policy, OcfEnvironment.IsProbe);
        return problem is null ? ExitCode.Success : Fail(ExitCode.Degraded, problem);
    }

    private string? MonitorRemote(Policy policy)
    {
        // A new connection to the node does not stop the agent. It is only probed again.
        if (OcfEnvironment.IsProbe)
            Publisher.NoteRestart();
        if (RemoteNode.Publish(_kernel, Publisher, policy, log))
            return AgentCycle.YouMustAct;
        // A remote node has no copy of the CIB, so it does not know the token.
        if (!OcfEnvironment.IsProbe)
            Cycle.CleanUp(token: null);
        return null;
    }

    // No operation of Pacemaker: pcmk-kpatch-wake.service calls it.
    private void Wake()
    {
        // Pacemaker first links the old CIB to a backup, which starts this. The new one follows a moment later.
        Thread.Sleep(TimeSpan.FromMilliseconds(300));
        if (Attempt.Run(Permission.EndIfAgentWasDeleted) is { } notEnded)
            log.Warn($"it is unknown whether the agent was deleted, so the rollout stays allowed: {notEnded}");
        if (Attempt.Run(SummaryFolder.CopyNews) is { } failure)
            log.Warn($"the runs that the nodes have published were not copied: {failure}");
        var host = new ThisHost(CrmNode.LocalName);
        var node = new AgentNode(host, _kernel, log);
        if (Attempt.Run(() => WakeUp.StartSelfCheckIfNeeded(node, SystemdUnits.MayClusterRun)) is { } notChecked)
            log.Warn($"this node could not check itself: {notChecked}");
        if (!IsByHand(ReadParameters()) && host.ReadPolicy() is { } policy)
            WakeUp.StartWorkerIfNeeded(node, policy, () => AgentHistory.IsMonitored(host.Node));
    }

    private ExitCode Stop()
    {
        if (FirstReleaseFiles.IsAgentStarted())
            Cycle.Stop();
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

    // Pacemaker takes the last line of this form as the reason for the exit code, and keeps 128 bytes of it.
    private static ExitCode Fail(ExitCode code, string why)
    {
        // Otherwise the cluster writes it into the CIB (law 17).
        if (OcfEnvironment.IsDebugStart)
            why = ProgramOutputFile.ShowByHand(why);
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
