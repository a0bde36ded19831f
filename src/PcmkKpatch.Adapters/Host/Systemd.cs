using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>What systemd says about units.</summary>
internal static class SystemdUnits
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <summary>Reads the state of a unit, which need not exist.</summary>
    public static UnitView Read(string unit)
    {
        string[] arguments = ["show", unit, "--property=LoadState,UnitFileState,DropInPaths,NeedDaemonReload"];
        var values = ParseProperties(Tool.Run("systemctl", arguments, s_deadline));
        var state = values.GetValueOrDefault("LoadState", "");
        // The others are errors. The unit may still run, but cannot start at the next boot.
        if (state is not ("loaded" or "masked" or "not-found"))
            throw new ToolFailedException("systemctl show", 0, $"{unit} has LoadState={state}");
        return new UnitView(
            Installed: state == "loaded",
            Enabled: IsEnabled(values),
            DropIns: values.GetValueOrDefault("DropInPaths", "").Split(' ', StringSplitOptions.RemoveEmptyEntries),
            Stale: values.GetValueOrDefault("NeedDaemonReload") == "yes");
    }

    /// <summary>Those of the units that systemd starts at boot. A unit need not exist.</summary>
    public static IReadOnlyList<string> FindEnabled(IReadOnlyList<string> units)
    {
        // Without a unit, systemctl would show systemd itself.
        if (units.Count == 0)
            return [];
        var output = Tool.Run("systemctl", ["show", "--property=Id,UnitFileState", .. units], s_deadline);
        // An empty line separates the units.
        return [.. output.Split("\n\n").Select(ParseProperties).Where(IsEnabled).Select(values => values["Id"])];
    }

    /// <summary>
    /// Checks whether one of these units may have processes: it is active, or is being started or stopped. Without a
    /// running systemd, for example while an image is built, none has.
    /// </summary>
    public static bool MayRun(params string[] units)
    {
        if (!Directory.Exists("/run/systemd/system"))
            return false;
        string[] arguments = ["is-active", .. units];
        var answer = Tool.TryRun("systemctl", arguments, s_deadline);
        // In a chroot, systemctl answers nothing and reports success. None of its units runs from there.
        if (answer.ExitCode == 0 && answer.Output.Length == 0)
            return false;
        var states = Lines(answer.Output);
        return states.Length == units.Length
            ? states.Any(state => state is not ("inactive" or "failed"))
            : throw Tool.Failed("systemctl", arguments, answer);
    }

    /// <summary>After what time systemd gives up the start of a unit. The longest time if it never does.</summary>
    public static TimeSpan ReadStartTimeout(string unit)
    {
        string[] arguments = ["show", unit, "--property=TimeoutStartUSec"];
        var text = ParseProperties(Tool.Run("systemctl", arguments, s_deadline)).GetValueOrDefault("TimeoutStartUSec");
        var time = Durations.Read(text ?? "", out var problem)
            ?? throw new ToolFailedException("systemctl show", 0, problem!);
        return time == TimeSpan.Zero ? TimeSpan.MaxValue : time;
    }

    /// <summary>False if Pacemaker is stopped on this node.</summary>
    public static bool MayClusterRun() => MayRun("pacemaker.service", "pacemaker_remote.service");

    /// <summary>The node is being shut down or rebooted in an orderly way.</summary>
    public static bool IsShuttingDown()
    {
        // Not "is-system-running". In systemd 239 it answers "starting" if the boot was not complete yet.
        string[] arguments = ["show", "shutdown.target", "--property=Job", "--value"];
        return Tool.Run("systemctl", arguments, s_deadline).Trim().Length > 0;
    }

    /// <summary>What systemd is doing with a unit, for example "stop" or "restart". Null if nothing.</summary>
    public static string? ReadJob(string unit)
    {
        string[] arguments = ["list-jobs", "--no-legend", "--no-pager", unit];
        var columns = Tool.Run("systemctl", arguments, s_deadline).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return columns is [_, _, var type, ..] ? type : null;
    }

    private static Dictionary<string, string> ParseProperties(string output) => Lines(output)
        .Select(line => line.Split('=', 2))
        .Where(words => words.Length == 2)
        .ToDictionary(words => words[0], words => words[1].Trim(), StringComparer.Ordinal);

    // "enabled-runtime" ends with the next shutdown. A "static" unit starts only if another one needs it.
    private static bool IsEnabled(Dictionary<string, string> properties) =>
        properties.GetValueOrDefault("UnitFileState") == "enabled";

    private static string[] Lines(string output) => output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>
/// Transient systemd units. Use only properties that systemd-run knows everywhere from systemd 239 on: it starts
/// nothing at all if it does not know one of them. So these units are not confined; <see cref="WorkerUnit"/> is.
/// </summary>
internal static class SystemdRun
{
    private const string NotifierUnit = "pcmk-kpatch-notify-";
    private const string ProbationUnit = "pcmk-kpatch-probation.service";
    private const string SelfCheckUnit = "pcmk-kpatch-self-check.service";
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(15);

    // A run does not need its notices, so it waits less for them.
    private static readonly TimeSpan s_notifierDeadline = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Ends the probation of a patch after a time, or at an orderly shutdown: in both cases systemd runs ExecStopPost
    /// after the sleep. A node that crashes does not.
    /// </summary>
    /// <param name="time">Null if only a shutdown ends it.</param>
    public static void EndProbationAfter(TimeSpan? time)
    {
        // The timer of an earlier patch would end this probation too soon. It is fine if there is none.
        _ = Tool.TryRun("systemctl", ["stop", ProbationUnit], s_deadline);
        Start(
        [
            $"--unit={ProbationUnit}", "--description=Probation of a live patch",
            $"--property=ExecStopPost={Environment.ProcessPath} end-probation",
            Tool.Find("sleep") ?? throw new ToolFailedException("sleep", null, "not installed on this node"),
            time?.TotalSeconds.ToString("0") ?? "infinity",
        ]);
    }

    /// <summary>The probation has ended in another way. Does not throw, because the unit only sleeps.</summary>
    public static void CancelEndOfProbation() =>
        _ = Fact.Try(() => Tool.TryRun("systemctl", ["stop", "--no-block", ProbationUnit], s_deadline));

    /// <summary>
    /// Starts the administrator's notify program, in the environment of our tools and with these variables.
    /// </summary>
    /// <exception cref="ToolFailedException">It cannot be executed, or systemd did not start it.</exception>
    public static void StartNotifier(string program, IReadOnlyDictionary<string, string> environment, bool waits)
    {
        // systemd-run only checks that it can execute nice.
        if (Syscall.access(program, AccessModes.X_OK) != 0)
            throw Posix.Failed(program);
        string[] unit =
        [
            $"--unit={NotifierUnit}{Guid.NewGuid().ToString("N")[..8]}.service",
            "--description=A notice of a live patch run",
            // This ends the program with everything that it started.
            "--property=RuntimeMaxSec=30", "--property=TimeoutStopSec=5",
            .. Tool.EnvironmentWith(environment).Select(variable => $"--setenv={variable.Key}={variable.Value}"),
            // A file that was moved from /root keeps its SELinux label. systemd must not execute it, but nice may. env
            // would take a path with "=" for a variable.
            "nice", "-n", "0", program,
        ];
        if (waits)
            RunToEnd(unit);
        else
            Start(unit, s_notifierDeadline);
    }

    /// <summary>Runs a unit that ends within a minute.</summary>
    /// <exception cref="ToolFailedException">It was not started, or has failed.</exception>
    public static void RunToEnd(IReadOnlyList<string> unit)
    {
        var answer = Tool.TryRun("systemd-run", ["--quiet", "--collect", "--wait", .. unit], TimeSpan.FromMinutes(1));
        if (answer.ExitCode != 0)
        {
            throw new ToolFailedException(
                "systemd-run", null, answer.LastLine.KeepAfter($"exit code {answer.ExitCode}", "systemd-run"));
        }
    }

    /// <summary>Starts a check of this node in the background. It publishes what it finds.</summary>
    /// <returns>False if one is running already.</returns>
    public static bool StartSelfCheck() => Start(
    [
        $"--unit={SelfCheckUnit}", "--description=Checks of this node for pcmk-kpatch check",
        "--property=RuntimeMaxSec=300", Path.Combine(AppContext.BaseDirectory, "pcmk-kpatch"), "self-check",
    ]);

    /// <summary>Starts the watch over the last change, unless it is running.</summary>
    public static void StartWatch() => Start(
    [
        "--unit=pcmk-kpatch-watch.service", "--description=Watch over the services after a change",
        Path.Combine(AppContext.BaseDirectory, "pcmk-kpatch"), "self-check", "--watch",
    ]);

    /// <summary>Has an orderly shutdown delete that file. A node that crashes keeps it.</summary>
    public static void DeleteAtShutdown(string path) => Start(
    [
        "--unit=pcmk-kpatch-boot.service", "--description=Note of this boot for pcmk-kpatch",
        "--property=RemainAfterExit=yes", $"--property=ExecStop={Tool.Find("rm")} -f {path}", "true",
    ]);

    /// <summary>
    /// Starts the agent once more, to clean up its failed action. The cluster does that only after the operation in
    /// progress, so the operation cannot do it itself.
    /// </summary>
    public static void StartCleanup(string resource) => Start(
    [
        "--unit=pcmk-kpatch-cleanup.service", "--description=Cleanup of a failed action of pcmk-kpatch that is over",
        "--property=RuntimeMaxSec=120", $"--setenv=OCF_RESOURCE_INSTANCE={resource}", Environment.ProcessPath!,
        "cleanup",
    ]);

    /// <summary>Starts the download of an update. Its unit is active when this returns.</summary>
    public static void StartPreparation(string unit) => Tool.Run("systemd-run",
    [
        "--quiet", "--collect", $"--unit={unit}", "--description=Download of the requested update",
        Path.Combine(AppContext.BaseDirectory, "pcmk-kpatch"), "prepare-update",
    ], s_deadline);

    private static bool Start(IReadOnlyList<string> unit, TimeSpan? deadline = null)
    {
        string[] arguments = ["--quiet", "--no-block", "--collect", .. unit];
        var answer = Tool.TryRun("systemd-run", arguments, deadline ?? s_deadline);
        // "Unit … was already loaded or has a fragment file": another start was faster.
        if (answer.ExitCode != 0 && !answer.Errors.Contains("already"))
            throw Tool.Failed("systemd-run", arguments, answer);
        return answer.ExitCode == 0;
    }
}

/// <summary>
/// The systemd service that runs the worker. Its fixed name makes it one per node. It lives outside of Pacemaker's
/// process tree, so neither the standby that it sets nor a timeout of the agent kills it, and systemd restarts it until
/// it ends by itself. It is an installed file, not a transient unit: if a file has a setting that systemd does not
/// know, systemd logs that and continues, but systemd-run refuses to start anything. RHEL 8.2 to 8.10 do not know
/// LockPersonality= in systemd-run.
/// </summary>
internal static class WorkerUnit
{
    public const string Name = "pcmk-kpatch-run.service";

    /// <summary><see cref="StartedBy"/> if the cluster started the agent.</summary>
    public const string ByTheCluster = "the agent";

    /// <summary>The end of <see cref="StartedBy"/> if an administrator tries the agent by hand.</summary>
    public const string ByHand = ", with debug-start";

    // The exit code of systemctl for a unit that it does not know.
    private const int NotInstalled = 5;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(15);

    // In a chroot, systemctl starts nothing and reports success. With this variable it fails.
    private static readonly Dictionary<string, string> s_failInChroot = new() { ["SYSTEMD_IGNORE_CHROOT"] = "1" };

    /// <summary>Who started the worker, for administrators.</summary>
    public static string StartedBy
    {
        get
        {
            try
            {
                return File.ReadAllText(Paths.StartedBy) is { Length: > 0 } by ? by : "unknown";
            }
            catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
            {
                return "the node's start";
            }
        }
    }

    /// <summary>Starts the worker. Does nothing if it is already running.</summary>
    /// <exception cref="ToolFailedException">systemd refused.</exception>
    public static void Start(string by)
    {
        // A command that follows the new worker must not show the lines of the last one.
        File.Delete(Paths.Progress);
        NoteStartedBy(by);
        string[] arguments = ["start", "--no-block", Name];
        var answer = Tool.TryRun("systemctl", arguments, s_deadline, s_failInChroot);
        // The first release ran a transient unit with this name. When that ends, systemd does not look for our file.
        if (answer.ExitCode == NotInstalled && Tool.TryRun("systemctl", ["daemon-reload"], s_deadline).ExitCode == 0)
            answer = Tool.TryRun("systemctl", arguments, s_deadline, s_failInChroot);
        if (answer.ExitCode != 0)
            throw Tool.Failed("systemctl", arguments, answer);
    }

    /// <summary>Has the installed program continue, if the worker is from before an upgrade.</summary>
    public static void RestartIfReplaced()
    {
        var process = Tool.Run("systemctl", ["show", Name, "--property=MainPID", "--value"], s_deadline).Trim();
        if (ThisProcess.HasDeletedProgram(process))
            _ = Tool.Run("systemctl", ["try-restart", "--no-block", Name], s_deadline);
    }

    /// <summary>
    /// Notes that the agent is stopped. A worker that has passed the gate finishes its run, because its own standby
    /// stops the agent. Others end.
    /// </summary>
    /// <returns>True if a worker is running.</returns>
    public static bool NoteAgentStopped()
    {
        File.Move(Paths.Parameters, Paths.LastParameters, overwrite: true);
        if (!WorkerLock.IsHeld())
            return false;
        // It may look again only after the next start. Then it must not begin because of an earlier debug-start.
        NoteStartedBy(ByTheCluster);
        return true;
    }

    /// <summary>Notes who started the worker, also if it is already running.</summary>
    public static void NoteStartedBy(string by)
    {
        try
        {
            Files.Write(Paths.StartedBy, by);
        }
        catch (ToolFailedException) when (File.Exists(Paths.StartedBy))
        {
            // The unit starts only if this file exists. On a full disk the old one is good enough.
        }
    }
}
