namespace PcmkKpatch.Core.Configuration;

/// <summary>What loads a patch.</summary>
public enum Loader
{
    /// <summary>The kpatch utility if it is installed, otherwise insmod.</summary>
    Auto,

    /// <summary>"kpatch load", which waits for the patch transition, and reverses one that does not end.</summary>
    Kpatch,

    /// <summary>The kernel's own interface: insmod and /sys/kernel/livepatch.</summary>
    Kernel,
}

/// <summary>
/// What the administrator wants: the agent's parameters. <see cref="Parameters"/> describes each of them.
/// </summary>
public sealed record Policy
{
    /// <summary>"installed", "package" or the path of a module, with %k for the kernel's release.</summary>
    public required string Patch { get; init; }

    /// <summary>The path of the file that says what may be installed and loaded; null for none.</summary>
    public string? Approved { get; init; }

    public TimeSpan MinAge { get; init; }

    public Loader Loader { get; init; }

    public DrainMode Drain { get; init; }

    public required TimeSpan DrainTimeout { get; init; }

    /// <summary>You have not set it, so longer timeouts of the resources count instead.</summary>
    public bool DrainTimeoutGrows { get; init; }

    public required TimeSpan TransitionTimeout { get; init; }

    public TimeSpan Soak { get; init; }

    /// <summary>The path of the administrator's own health check; null for none.</summary>
    public string? HealthCheck { get; init; }

    public Rollback Rollback { get; init; }

    public required TimeSpan ConfirmTimeout { get; init; }

    /// <inheritdoc cref="DrainTimeoutGrows"/>
    public bool ConfirmTimeoutGrows { get; init; }

    public TimeSpan Pause { get; init; }

    public Persist Persist { get; init; }

    public KernelReboot Reboot { get; init; }

    public TimeSpan Probation { get; init; }

    /// <summary>The first delay; see <see cref="RetryAfter"/>.</summary>
    public required TimeSpan RetryDelay { get; init; }

    /// <summary>Read by <see cref="Windows.Parse"/>; empty for always.</summary>
    public string Window { get; init; } = "";

    /// <summary>The same for work that leaves the cluster; empty for <see cref="Window"/>.</summary>
    public string RebootWindow { get; init; } = "";

    /// <summary>Read by <see cref="Schedule.Blackout.Parse"/>; empty for none.</summary>
    public string Blackout { get; init; } = "";

    /// <summary>The IANA name of the time zone of all three; empty for the node's own.</summary>
    public string TimeZone { get; init; } = "";

    /// <summary>Read by <see cref="Schedule.Order.Parse"/>; empty if no node is named.</summary>
    public string Order { get; init; } = "";

    /// <summary>Resource ids separated by commas; * for all.</summary>
    public string AllowStranded { get; init; } = "";

    /// <summary>Read by <see cref="GateLevels.Parse"/>; empty for the defaults.</summary>
    public string Gates { get; init; } = "";

    /// <summary>The path of the administrator's own gate; null for none.</summary>
    public string? GateCommand { get; init; }

    /// <summary>The path of the administrator's own program for events; null for none.</summary>
    public string? Notify { get; init; }

    /// <summary>The path of the administrator's own program that acts around a drain; null for none.</summary>
    public string? Hook { get; init; }

    /// <summary>
    /// Longer than any run takes if nothing is wrong: the limits of all phases with a trial under load, the package
    /// manager's and the loader's, and a reserve. After this time the worker that holds the token must be hanging. It
    /// cannot report that itself, because the agent is stopped on a node in standby. A run that waits longer for slow
    /// resources writes its token anew.
    /// </summary>
    public TimeSpan LongestRun => DrainTimeout + TransitionTimeout + (2 * Soak) + (2 * ConfirmTimeout) + Pause
        + TimeSpan.FromMinutes(30) + (Reboot == KernelReboot.No ? TimeSpan.Zero : LongestBoot)
        + (Hook is null ? TimeSpan.Zero : 4 * DrainTimeout);

    /// <summary>Large servers check their memory for half an hour before they boot.</summary>
    public static TimeSpan LongestBoot => TimeSpan.FromMinutes(45);

    /// <summary>How long a node may stay out of the cluster, if its last absence is not known.</summary>
    public static TimeSpan UsualAbsence => TimeSpan.FromMinutes(10);

    /// <summary>True if the holder should have released the token, or returned from its reboot, by now.</summary>
    public bool IsOverdue(Token token, DateTimeOffset now) => token.State == TokenState.Held
        && token.IsOlderThan(token.IsReboot ? token.LongestAbsence ?? UsualAbsence : LongestRun, now);

    /// <summary>A patch is tried under load (law 12). With drain=none, it is loaded under load anyway.</summary>
    /// <param name="withReboot">The nodes are rebooted, which always drains them.</param>
    public bool HasTrials(bool withReboot) => withReboot || Drain == DrainMode.Standby;

    /// <summary>The delay after that many unsuccessful runs in a row. It doubles each time, up to a day.</summary>
    public TimeSpan RetryAfter(int times)
    {
        var longest = TimeSpan.FromHours(24);
        var seconds = RetryDelay.TotalSeconds * Math.Pow(2, times - 1);
        return seconds < longest.TotalSeconds ? TimeSpan.FromSeconds(seconds) : longest;
    }

    /// <summary>When runs may start. The texts were already checked when the parameters were read.</summary>
    /// <param name="ofReboots">The runs leave the cluster.</param>
    public Timetable Timetable(bool ofReboots = false)
    {
        var (parameter, windows) =
            ofReboots && RebootWindow.Length > 0 ? ("reboot_window", RebootWindow) : ("window", Window);
        // .NET reads a time zone only once, and you may change the node's while a worker waits for its window.
        if (windows.Length > 0 || Blackout.Length > 0)
            TimeZoneInfo.ClearCachedData();
        var zone = TimeZone.Length > 0 ? TimeZoneInfo.FindSystemTimeZoneById(TimeZone) : TimeZoneInfo.Local;
        return new(Windows.Parse(windows, out _)!, Schedule.Blackout.Parse(Blackout, out _)!, zone)
        {
            Parameter = parameter,
        };
    }

    /// <summary>Which nodes come first. The text was already checked when the parameters were read.</summary>
    public Order NodeOrder() => Schedule.Order.Parse(Order, out _)!;

    /// <summary>The level of each gate. Gates that this version does not know keep their defaults.</summary>
    /// <param name="drain">How the node is drained. A reboot always drains it.</param>
    /// <param name="reboots">Whether the run reboots the node.</param>
    public GateLevels Levels(DrainMode drain, bool reboots = false) =>
        (GateLevels.Parse(Gates, out _) ?? GateLevels.Default) with
        {
            NodeMustBeEmpty = drain == DrainMode.Standby,
            NodeReboots = reboots,
        };

    /// <summary>The value of "gates" that only warns of this issue. pcs replaces the whole value.</summary>
    public string GatesThatAccept(IssueKind kind) => Levels(Drain).WithWarningOf(kind);

    /// <summary>Your own programs, each with the parameter that names it.</summary>
    public IEnumerable<(string Parameter, string Path)> ListPrograms()
    {
        (string Parameter, string? Path)[] all =
            [("health_check", HealthCheck), ("gate_command", GateCommand), ("notify", Notify), ("hook", Hook)];
        return all.Where(program => program.Path is not null).Select(program => (program.Parameter, program.Path!));
    }

    /// <summary>The names in <see cref="AllowStranded"/>.</summary>
    public IReadOnlyCollection<string> Stranded() => Lists.Split(AllowStranded, Lists.BetweenNames);
}

/// <summary>How a node is drained before the patch is loaded.</summary>
public enum DrainMode
{
    /// <summary>The node is put in standby, so that no resource stays active there.</summary>
    Standby,

    /// <summary>The resources stay on the node.</summary>
    None,
}

/// <summary>What happens to a node that is unhealthy after the load.</summary>
public enum Rollback
{
    /// <summary>It stays drained and parked until an administrator acts.</summary>
    None,

    /// <summary>It is rebooted, and returns to service without the patch.</summary>
    Reboot,
}

/// <summary>Whether the patch is loaded at boot.</summary>
public enum Persist
{
    /// <summary>After its run has succeeded.</summary>
    Auto,

    /// <summary>Never. A new run loads the patch after each boot.</summary>
    No,
}

/// <summary>Whether a node is rebooted if its next kernel is newer than the running one.</summary>
public enum KernelReboot
{
    /// <summary>Never. You reboot the nodes.</summary>
    No,

    /// <summary>As part of the rollout, one node at a time.</summary>
    Yes,

    /// <summary>The same, but only if live patches leave important CVEs open.</summary>
    Needed,
}
