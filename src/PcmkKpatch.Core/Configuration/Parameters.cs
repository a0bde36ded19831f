namespace PcmkKpatch.Core.Configuration;

/// <summary>One parameter of the agent, as the metadata declares it.</summary>
/// <param name="Name">Its name in the CIB.</param>
/// <param name="Default">The default, as an administrator would write it.</param>
/// <param name="Brief">One line, as crmsh shows it.</param>
/// <param name="Full">The text for <see cref="Description"/>, which "pcs resource describe" shows.</param>
public sealed record Parameter(string Name, string Default, string Brief, string Full)
{
    /// <summary>Stands in <see cref="Full"/> for the gates that the parameter "gates" can set.</summary>
    public const string SettableIssues = "{settable issues}";

    /// <summary>
    /// The complete description. It is only put together when it is needed, because a monitor does not need it.
    /// </summary>
    public string Description =>
        Full.Replace(SettableIssues, string.Join(", ", Catalogue.SettableIds), StringComparison.Ordinal);
}

/// <summary>
/// The agent's parameters. Each is declared once: the metadata, the check of the administrator's values and the policy
/// use this.
/// </summary>
public static class Parameters
{
    /// <summary>The last sentence about each parameter that is a time.</summary>
    public const string Times = " Write a time such as 90s, 10min or 1h30min.";

    private const string Package = "package";

    private const string Grows = " If you do not set it, it is the sum of the timeouts of the cluster's operations for "
        + "that, but at least the default.";

    // How each choice is written, the default first. Enum.GetNames is slow: it would take a tenth of a monitor's time.
    private static readonly (Loader, string)[] s_loaders =
        [(Loader.Auto, "auto"), (Loader.Kpatch, "kpatch"), (Loader.Kernel, "kernel")];
    private static readonly (Rollback, string)[] s_rollbacks = [(Rollback.None, "none"), (Rollback.Reboot, "reboot")];
    private static readonly (Persist, string)[] s_persists = [(Persist.Auto, "auto"), (Persist.No, "no")];
    private static readonly (KernelReboot, string)[] s_reboots =
        [(KernelReboot.No, "no"), (KernelReboot.Yes, "yes"), (KernelReboot.Needed, "needed")];
    private static readonly (DrainMode, string)[] s_drains = [(DrainMode.Standby, "standby"), (DrainMode.None, "none")];

    private static readonly Parameter s_patch = new(
        "patch", "installed", "live patch to load",
        "The live patch to load. \"installed\": the newest live patch for the running kernel in "
        + "/usr/lib/kpatch/KERNEL and /var/lib/kpatch/KERNEL. \"package\": the newest kpatch-patch package for the "
        + "running kernel that dnf offers. It is downloaded first, and installed without its scriptlets when the "
        + "node is drained. Or the absolute path of a module, for example /srv/patches/%k/fix.ko; %k stands for the "
        + "release of the running kernel, %% for a percent sign.");

    private static readonly Parameter s_loader = DeclareChoice(
        "loader", s_loaders, "how the patch is loaded",
        "How the patch is loaded. \"kpatch\": with the kpatch command, which reverses a patch transition that takes "
        + "longer than about 75 seconds. \"kernel\": with insmod, so that only transition_timeout limits the "
        + "transition. \"auto\": kpatch if it is installed, otherwise kernel.");

    private static readonly Parameter s_drain = DeclareChoice(
        "drain", s_drains, "how a node is drained before the patch is loaded",
        "How a node is drained before the patch is loaded. \"standby\": the node is put in standby, so its resources "
        + "stop or move to other nodes. \"none\": the resources stay active on the node. If the kernel crashes or "
        + "hangs while it loads the patch, they are interrupted.");

    private static readonly Parameter s_drainTimeout = new(
        "drain_timeout", "10min", "time limit for draining a node",
        "How long it may take until no resource is active on the node, not counting live migrations. If it takes "
        + "longer, the node returns to service without the patch and tries again after retry_delay. The third such "
        + "drain without a load halts the rollout." + Grows + Times);

    private static readonly Parameter s_transitionTimeout = new(
        "transition_timeout", "60s", "time limit for the kernel's patch transition",
        "How long the kernel may take to switch all tasks to the patched code. If it takes longer, the patch is "
        + "removed again and the rollout halts. The kpatch command has its own limit of about 75 seconds; see loader."
        + Times);

    private static readonly Parameter s_soak = new(
        "soak", "60s", "how long a patched node is checked before it returns to service",
        "How long a patched node is checked before it returns to service. It is unhealthy if the kernel logs a "
        + "warning or an oops, a part of the cluster software fails, corosync is not scheduled in time, or "
        + "health_check fails; see rollback. The next node also waits at least that long while the services run with "
        + "the patch for the first time; see probation. 0: check once." + Times);

    private static readonly Parameter s_healthCheck = new(
        "health_check", "", "your own program that checks a node's health",
        "The absolute path of your own program that checks the node's health. It runs before the patch is loaded and "
        + "in each check afterwards, until the run ends. Exit code 0 means healthy. Any other exit code, or no "
        + "result within 60 seconds, means unhealthy. Its last line is only shown on its node. Empty: no such "
        + "program.");

    private static readonly Parameter s_rollback = DeclareChoice(
        "rollback", s_rollbacks, "what happens to a node that is unhealthy after the load",
        "What happens to a node that is unhealthy after the patch was loaded. \"none\": the node is parked: it stays "
        + "drained until you act. \"reboot\": the node reboots and returns to service without the patch. In both "
        + "cases the rollout halts.");

    private static readonly Parameter s_confirmTimeout = new(
        "confirm_timeout", "10min", "time limit until all resources are active again",
        "How long it may take, after the node left standby, until all resources that were active before are active "
        + "again. This includes shared storage (GFS2, OCFS2, shared LVM). If it takes longer, the rollout halts."
        + Grows + Times);

    private static readonly Parameter s_pause = new(
        "pause", "0", "how long a patched node is checked with its resources before the next node starts",
        "How long a patched node is checked after its resources are active again. Only then can the next node start, "
        + "and only then is the patch set up to load at boot. The checks are those of soak; if one fails, the "
        + "rollout halts. The pause may continue after the end of the window. 0: no pause." + Times);

    private static readonly Parameter s_persist = DeclareChoice(
        "persist", s_persists, "whether the patch is loaded at boot",
        "Whether the patch is loaded at boot from then on. \"auto\": it is copied to /var/lib/kpatch, and "
        + "kpatch.service or pcmk-kpatch-restore.service loads it from there. \"no\": never; after a "
        + "reboot a new run loads the patch again.");

    private static readonly Parameter s_reboot = DeclareChoice(
        "reboot", s_reboots, "whether a node is rebooted into a newer kernel",
        "Whether a node is rebooted if the kernel that it starts next is newer than the running one. \"yes\": the node "
        + "is put in standby and rebooted, loads the live patch for the new kernel, and returns to service if it is "
        + "healthy. As with live patches, this is done one node at a time, within window. First install the same "
        + "kernel on all nodes. \"needed\": the same, but only if \"pcmk-kpatch status\" says that the reboot cannot "
        + "wait. \"no\": never; you reboot the nodes yourself.");

    private static readonly Parameter s_probation = new(
        "probation", "10min", "how long a change is tried, and a crash is blamed on the patch",
        "How long the services run on a changed node before the next one gets the change, if that node can wait in "
        + "service. An update shortens this, down to soak, to finish in its window. If a node crashes within that "
        + "time after its run, or in that trial, its patch is quarantined: no node loads it again, also not at boot, "
        + "until you run \"pcmk-kpatch quarantine --clear\". A normal shutdown or reboot ends the probation. "
        + "0: the trial takes soak, and only a crash during the run counts." + Times);

    private static readonly Parameter s_retryDelay = new(
        "retry_delay", "15min", "delay before a node tries again",
        "How long a node waits before it tries again after a run that left the kernel unchanged: a check refused the "
        + "run, or the drain took too long. The delay doubles with each attempt, up to 24 hours. If a check refused "
        + "the run, it only grows to four times this value, or to 5 minutes if that is longer. After a success, and "
        + "when the patch or a parameter changes, it is this value again." + Times);

    private static readonly Parameter s_window = new(
        "window", "", "time windows in which a run may start",
        "The time windows in which a run may start, for example \"Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00\", "
        + "\"daily 22:00-02:00\" or \"last Sun 02:00-05:00\". A window may continue after midnight. A run only "
        + "starts if the node can be back in service within the window, estimated from the last successful run on "
        + "that node. Empty: at any time.");

    private static readonly Parameter s_rebootWindow = new(
        "reboot_window", "", "time windows for updates and reboots",
        "The time windows for all runs in which a node leaves the cluster, for example \"second Sat 22:00-04:00\". "
        + "A rollback or a repair never waits for them, and an undo only waits for window. If the following window "
        + "is over a week away, an update only begins if all nodes are likely to fit into this one. Empty: the same "
        + "as window.");

    private static readonly Parameter s_blackout = new(
        "blackout", "", "days on which no run may start",
        "The days on which no run may start, even within a window, for example \"2026-12-24..2027-01-02, "
        + "2026-11-27\". A date without a year applies every year: \"12-24..12-26\". Empty: none.");

    private static readonly Parameter s_timeZone = new(
        "timezone", "", "time zone of the windows and of blackout",
        "The time zone of the windows and of blackout, for example Europe/Berlin. Daylight saving time counts. Empty: "
        + "the time zone of each node.");

    private static readonly Parameter s_order = new(
        "order", "", "nodes that are patched first",
        "The nodes that are patched first: their names separated by commas, for example \"node3,node1\". All other "
        + "nodes follow in the order that interrupts services as rarely as possible, which crm_simulate predicts. If "
        + "the next node does not start within a minute, another one may. Empty: none.");

    private static readonly Parameter s_allowStranded = new(
        "allow_stranded", "", "resources that may stay stopped while their node is in standby",
        "The ids of the resources, groups or clones that may stay stopped while their node is in standby, separated by "
        + "commas, for example \"report,mail\"; \"*\" stands for all. If crm_simulate predicts that another resource "
        + "cannot run on any other node, the node is not drained. Empty: none.");

    private static readonly Parameter s_gates = new(
        "gates", "", "how single checks (gates) react: refuse, warn or off",
        "How single checks (gates) react, for example \"fencing.disabled=warn, drain.failcount=refuse\". refuse: no "
        + "run starts. warn: the problem is reported and the run starts. off: the problem is ignored. You can set "
        + Parameter.SettableIssues
        + ". All other gates always refuse. With drain=standby, drain.blocked, drain.orphaned and drain.unmanaged "
        + "always refuse too, because such a node never becomes empty. Before a planned reboot, fleet.oldest-alone, "
        + "survivable.quorum and survivable.unknown always refuse too.");

    private static readonly Parameter s_gateCommand = new(
        "gate_command", "", "your own program that decides whether a run may start",
        "The absolute path of your own program that decides whether a run may start on the node. It is called after "
        + "all other checks passed and before anything is changed. Exit code 0 allows the run. Any other exit code, "
        + "a signal, or no result within 60 seconds refuses it, and the node tries again after retry_delay. Its last "
        + "line is only shown on its node. If a patch is due, \"pcmk-kpatch plan\" calls it too, so it must not change "
        + "anything. The environment variables PCMK_KPATCH_NODE, PCMK_KPATCH_KERNEL, PCMK_KPATCH_PATCH and "
        + "PCMK_KPATCH_BUILD describe the run; in a rehearsal the last two are empty. Empty: no such program.");

    private static readonly Parameter s_notify = new(
        "notify", "", "your own program that is called for each event",
        "The absolute path of your own program that is called for each event, such as a patched node or a halted "
        + "rollout; pcmk-kpatch(8) lists the events. It runs in its own systemd unit and is killed after 30 seconds. "
        + "The rollout does not wait for it and ignores its result. The environment variables PCMK_KPATCH_EVENT, "
        + "PCMK_KPATCH_NODE, PCMK_KPATCH_WHY and PCMK_KPATCH_WHEN say what happened, where, why and when. If the "
        + "event belongs to a run, PCMK_KPATCH_RUN, PCMK_KPATCH_PHASE, PCMK_KPATCH_VERDICT and PCMK_KPATCH_PATCH "
        + "describe it. If an administrator caused it, PCMK_KPATCH_BY has the name. Empty: no such program.");

    private static readonly Parameter s_hook = new(
        "hook", "", "your own program that acts before and after a drain",
        "The absolute path of your own program that is called four times in each run and rehearsal, with the argument "
        + "before-drain, drained, before-return and after-return. It may change things, and a call may come twice. If "
        + "the first call was made, the last one comes too. A call is killed after drain_timeout, or if a service "
        + "needs the drained node. Any exit code but 0 halts the rollout. Its last line is only shown on its node. "
        + "PCMK_KPATCH_NODE, PCMK_KPATCH_RUN, PCMK_KPATCH_TASK, PCMK_KPATCH_PATCH and PCMK_KPATCH_VERDICT describe "
        + "the run. Programs for PostgreSQL and apt are in /usr/share/pcmk-kpatch/hooks. Empty: no such program.");

    private static readonly Parameter s_approved = new(
        "approved", "", "file that says what is installed and loaded",
        "The absolute path of a file that \"pcmk-kpatch approve\" has printed on your test cluster. It must be the "
        + "same on all nodes. This cluster then installs and loads exactly that: the live patch, and with a reboot "
        + "the kernel and the packages. It never downgrades a package, and never loads a patch that the file rejects. "
        + "Empty: the newest patch is loaded.");

    private static readonly Parameter s_minAge = new(
        "min_age", "0", "how old a patch or an approved file must be",
        "How long a patch waits after a node has first seen it, for example 7d. With approved: how long the test "
        + "cluster must have run what the file says. The newest one that is old enough is taken. \"pcmk-kpatch "
        + "expedite\" skips the wait. 0: no wait." + Times);

    private static readonly Lazy<Policy> s_defaults = new(() => Parse(_ => null, out _)!);

    /// <summary>All parameters, in the order of the metadata. Most clusters need only the first line.</summary>
    public static IReadOnlyList<Parameter> All { get; } =
    [
        s_patch, s_window, s_rebootWindow, s_soak, s_healthCheck, s_rollback, s_allowStranded, s_notify, s_reboot,
        s_blackout, s_timeZone, s_order, s_pause, s_persist, s_drain, s_loader, s_gates, s_gateCommand, s_hook,
        s_approved, s_minAge, s_drainTimeout, s_transitionTimeout, s_confirmTimeout, s_probation, s_retryDelay,
    ];

    public static Policy Defaults => s_defaults.Value;

    /// <summary>Reads and checks the parameters.</summary>
    /// <param name="value">Returns the administrator's value of a parameter, or null.</param>
    /// <param name="errors">One sentence for each invalid parameter.</param>
    /// <returns>The policy; null if there is any error.</returns>
    public static Policy? Parse(Func<string, string?> value, out IReadOnlyList<string> errors)
    {
        var reader = new ParameterReader(value);
        var policy = Read(reader);
        errors = reader.Errors;
        return errors.Count == 0 ? policy : null;
    }

    /// <summary>The parameters as text, a line name=value for each. <see cref="FromText"/> reads it.</summary>
    /// <param name="value">Returns the administrator's value of a parameter, or null.</param>
    public static string Text(Func<string, string?> value)
    {
        var reader = new ParameterReader(value);
        _ = Read(reader);
        return string.Concat(All.Select(parameter => $"{parameter.Name}={reader.Plain[parameter.Name]}\n"));
    }

    /// <summary>The value in its plain form: "yes" for "True". Null if the name or the value is wrong.</summary>
    public static string? Respell(string name, string value)
    {
        var reader = new ParameterReader(asked => asked == name ? value : null);
        _ = Read(reader);
        return reader.Errors.Count == 0 ? reader.Plain.GetValueOrDefault(name) : null;
    }

    public static Policy? FromText(string text, out IReadOnlyList<string> errors)
    {
        var lines = text.Split('\n').Select(line => line.Split('=', 2)).Where(line => line.Length == 2);
        var values = lines.ToLookup(line => line[0], line => line[1]);
        if (values.FirstOrDefault(sameName => sameName.Count() > 1) is { } duplicate)
        {
            errors = [$"{duplicate.Key} appears twice"];
            return null;
        }

        return Parse(name => values[name].FirstOrDefault(), out errors);
    }

    public static bool IsPackage(string patch) => patch == Package;

    /// <summary>The same value of the parameter patch, but only for what the node has already.</summary>
    public static string WithoutDnf(string patch) => IsPackage(patch) ? s_patch.Default! : patch;

    /// <summary>The file that the parameter patch names for that kernel; null for "installed" and "package".</summary>
    public static string? PatchPath(string patch, string release)
    {
        if (patch == s_patch.Default || patch == Package)
            return null;
        var parts = patch.Split("%%").Select(part => part.Replace("%k", release, StringComparison.Ordinal));
        return string.Join('%', parts);
    }

    /// <summary>The value of the parameter patch that names exactly this file.</summary>
    public static string PatchOf(string path) => path.Replace("%", "%%", StringComparison.Ordinal);

    /// <summary>Like the value "package", but for exactly this package. You cannot write that.</summary>
    public static string PatchIn(string package) => $"{Package}:{package}";

    /// <summary>The package in a value of <see cref="PatchIn"/>; null for any other value.</summary>
    public static string? PackageOf(string patch) => patch.Split(':', 2) is [Package, var package] ? package : null;

    private static Policy Read(ParameterReader reader) => new()
    {
        Patch = reader.Text(s_patch, ReadPatch),
        Loader = reader.Choice(s_loader, s_loaders),
        Drain = reader.Choice(s_drain, s_drains, ifTrue: DrainMode.Standby, ifFalse: DrainMode.None),
        DrainTimeout = reader.Duration(s_drainTimeout, leastSeconds: 1),
        DrainTimeoutGrows = reader.LeaveUnset(s_drainTimeout),
        TransitionTimeout = reader.Duration(s_transitionTimeout, leastSeconds: 1),
        Soak = reader.Duration(s_soak, leastSeconds: 0),
        HealthCheck = reader.Program(s_healthCheck),
        // "true" does not say that the node may be rebooted.
        Rollback = reader.Choice(s_rollback, s_rollbacks, ifFalse: Rollback.None),
        ConfirmTimeout = reader.Duration(s_confirmTimeout, leastSeconds: 1),
        ConfirmTimeoutGrows = reader.LeaveUnset(s_confirmTimeout),
        Pause = reader.Duration(s_pause, leastSeconds: 0),
        Persist = reader.Choice(s_persist, s_persists, ifTrue: Persist.Auto, ifFalse: Persist.No),
        Reboot = reader.Choice(s_reboot, s_reboots, ifTrue: KernelReboot.Yes, ifFalse: KernelReboot.No),
        Probation = reader.Duration(s_probation, leastSeconds: 0),
        RetryDelay = reader.Duration(s_retryDelay, leastSeconds: 1),
        Window = reader.Text(s_window, Windows.Parse),
        RebootWindow = reader.Text(s_rebootWindow, Windows.Parse),
        Blackout = reader.Text(s_blackout, Blackout.Parse),
        TimeZone = reader.Text(s_timeZone, ReadTimeZone),
        Order = reader.Text(s_order, Order.Parse),
        AllowStranded = reader.Text(s_allowStranded, ReadStranded),
        Gates = reader.Text(s_gates, GateLevels.Parse),
        GateCommand = reader.Program(s_gateCommand),
        Notify = reader.Program(s_notify),
        Hook = reader.Program(s_hook),
        Approved = reader.Program(s_approved, "a file"),
        MinAge = reader.Duration(s_minAge, leastSeconds: 0, mostDays: 365),
    };

    private static string? ReadPatch(string text, out string? problem)
    {
        problem = null;
        if (Names.Find(text.Trim(), [s_patch.Default, Package]) is { } word)
            return word;
        var path = ParameterReader.ReadPath(text);
        var rest = path?.Replace("%%", "", StringComparison.Ordinal).Replace("%k", "", StringComparison.Ordinal);
        if (rest is null)
            problem = "write \"installed\", \"package\" or an absolute path";
        else if (rest.Contains('%', StringComparison.Ordinal))
            problem = "write %k for the kernel's release, or %% for a percent sign";
        return path;
    }

    private static string? ReadTimeZone(string text, out string? problem)
    {
        var zone = TimeZones.Find(text);
        problem = zone is not null
            ? null
            : "this node does not know that time zone; write a name that \"timedatectl list-timezones\" shows, "
                + "for example Europe/Berlin";
        return zone?.Id;
    }

    private static string ReadStranded(string text, out string? problem)
    {
        problem = Lists.Read(text, Lists.BetweenNames, "\"report,mail\" or \"*\"", _ => null);
        return string.Join(',', Lists.Split(text, Lists.BetweenNames));
    }

    private static Parameter DeclareChoice<T>(
        string name, (T Choice, string Word)[] words, string brief, string full) =>
        new(name, words[0].Word, brief, full);
}
