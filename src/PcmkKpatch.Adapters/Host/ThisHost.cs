using System.Diagnostics;
using System.Globalization;
using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>This machine, and the files through which the agent and administrators talk to the worker.</summary>
/// <param name="node">Reads this node's name in the cluster.</param>
internal sealed class ThisHost(Func<string> node) : IHost
{
    private static readonly TimeSpan s_recent = TimeSpan.FromSeconds(30);

    // Otherwise, newer versions of systemctl start a kernel that kexec has loaded, or only restart user space if
    // /run/nextroot exists; see systemctl(1). Then the boot loader does not start the planned kernel.
    private static readonly Dictionary<string, string> s_throughBootLoader = new()
    {
        ["SYSTEMCTL_SKIP_AUTO_KEXEC"] = "1",
        ["SYSTEMCTL_SKIP_AUTO_SOFT_REBOOT"] = "1",
    };

    // If one of these exists, the next boot only relabels all files for SELinux, or installs updates, and then reboots.
    // That uses up the one boot for which the boot loader was told to start the new kernel. See
    // selinux-autorelabel-generator.sh of policycoreutils, and systemd-system-update-generator(8).
    private const string Autorelabel = "/.autorelabel";
    private static readonly string[] s_systemUpdate = ["/system-update", "/etc/system-update"];

    // PublicationOnly does not keep a failure. At boot, the worker starts before the cluster knows the name.
    private readonly Lazy<string> _node = new(node, LazyThreadSafetyMode.PublicationOnly);
    private readonly Lazy<string> _bootId = new(() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim());

    private (long At, IReadOnlyList<ManagedItem> Managed, ClusterStart Answer)? _lastStart;
    private bool _isDelayOver;

    public string BootId => _bootId.Value;

    public string Node => _node.Value;

    public bool IsDebugStart => StartedBy.EndsWith(WorkerUnit.ByHand, StringComparison.Ordinal);

    public string StartedBy => WorkerUnit.StartedBy;

    public Policy? ReadPolicy() => ReadParameters(Paths.Parameters);

    /// <summary>The agent's parameters in that file; null if it does not exist.</summary>
    public static Policy? ReadParameters(string path)
    {
        if (Files.ReadIfThere(path, Files.ReadSmall) is not { } text)
            return null;
        return Parameters.FromText(text, out var errors)
            ?? throw new ToolFailedException(path, null, string.Join("; ", errors));
    }

    public bool IsAbortRequested() => File.Exists(Paths.Abort);

    public long ReadLastAbort() => File.GetLastWriteTimeUtc(Paths.Abort).Ticks;

    public string? ReadWhoAborted() =>
        Fact.Try(() => Files.ReadSmall(Paths.Abort)).OrNull()?.Trim() is { Length: > 0 } name ? name : null;

    public void ClearAbort() => Files.Delete(Paths.Abort);

    public string? RunGateCommand(string command, string release, PatchModule? module)
    {
        var environment = new Dictionary<string, string>
        {
            ["PCMK_KPATCH_NODE"] = Node,
            ["PCMK_KPATCH_KERNEL"] = release,
            ["PCMK_KPATCH_PATCH"] = module?.Name ?? "",
            ["PCMK_KPATCH_BUILD"] = module?.BuildId ?? "",
        };
        return AdminProgram.Check(command, environment);
    }

    public HookAnswer RunHook(HookCall call, TimeSpan limit, Func<bool>? mustEnd) =>
        AdminProgram.RunHook(call, limit, mustEnd);

    public ClusterStart ReadClusterStart(IReadOnlyList<ManagedItem> managed, bool mayBeOld = false)
    {
        if (mayBeOld && _lastStart is var (at, asked, last) && Stopwatch.GetElapsedTime(at) < s_recent
            && !managed.Except(asked).Any())
            return last;
        var answer = BootPath.Read(managed);
        _lastStart = (Stopwatch.GetTimestamp(), managed, answer);
        return answer;
    }

    public bool IsClusterDelayed()
    {
        if (_isDelayOver || !Fact.Try(BootUnits.IsClusterDelayed).IsKnown(out var isDelayed, out _))
            return false;
        _isDelayOver = !isDelayed;
        return isDelayed;
    }

    public IReadOnlyList<VolumeHolder> ReadVolumeHolders(IReadOnlyList<ManagedItem> stopped) =>
        new VolumeHolders(stopped).Read();

    public Issue? FindInhibitor()
    {
        var node = this.NameOfNode();
        var files = Path.Exists(Autorelabel) && MayRelabel() ? [Autorelabel, .. s_systemUpdate] : s_systemUpdate;
        if (IsChangingPackages())
            return Catalogue.RebootInhibited.With(node, "a package manager");
        if (HostReader.IsShutdownInhibited())
            return Catalogue.RebootInhibited.With(node, "a program that holds an inhibitor lock");
        return Array.Find(files, Path.Exists) is { } file ? Catalogue.RebootTwice.With(file, node) : null;
    }

    /// <summary>Without SELinux, RHEL creates /.autorelabel at each boot. But you may have enabled it since.</summary>
    public static bool MayRelabel() => Tool.Find("selinuxenabled") is not null && !Fact.IsTrue(() =>
        Tool.TryRun("selinuxenabled", []).ExitCode != 0
        && (Files.ReadVariable("/etc/selinux/config", "SELINUX") is null or "disabled"
            || KernelArguments.FindValue(KernelArguments.ReadRunning(), "selinux") == "0"));

    // rpm and dpkg lock their database only while they write. dnf, apt and zypper hold their own locks until they end.
    private static bool IsChangingPackages() =>
        HostReader.IsLocked("/var/lib/rpm/.rpm.lock", "/var/lib/dpkg/lock", "/var/lib/dpkg/lock-frontend")
        || HostReader.IsHeldByProcess(
            "/var/cache/dnf/download_lock.pid", "/var/lib/dnf/rpmdb_lock.pid", "/run/zypp.pid");

    // Debian's service is kdump-tools.service. A start also counts while it still waits for other units.
    public bool IsKdumpStarting() =>
        Fact.Try(() => SystemdUnits.ReadJob("kdump*.service")).OrNull() == "start";

    public void Reboot()
    {
        string[] arguments = ["--no-block", "reboot"];
        var answer = Tool.TryRun("systemctl", arguments, environment: s_throughBootLoader);
        if (answer.ExitCode != 0)
            throw Tool.Failed("systemctl", arguments, answer);
    }

    public string NewRunId() => Guid.NewGuid().ToString("N")[..12];

    /// <summary>Reads both clocks.</summary>
    public static Moment Now()
    {
        // The first number is the time since boot. It includes suspended time, and nobody can set it.
        var uptime = File.ReadAllText("/proc/uptime").Split(' ')[0];
        var seconds = double.Parse(uptime, CultureInfo.InvariantCulture);
        return new Moment(DateTimeOffset.UtcNow, TimeSpan.FromSeconds(seconds));
    }
}

/// <summary>The environment of Pacemaker's daemons.</summary>
internal static class PacemakerSettings
{
    // pacemaker.service also reads the file of sbd, after its own.
    private static readonly string[] s_files =
        ["/etc/sysconfig/pacemaker", "/etc/default/pacemaker", "/etc/sysconfig/sbd", "/etc/default/sbd"];

    /// <summary>
    /// What Pacemaker does to the standby of a node that joins: "standby", "online" or "default". It takes any other
    /// value for the default: set_join_state() in daemons/controld/controld_join_client.c.
    /// </summary>
    public static string ReadStartState()
    {
        var values = s_files.Select(file => Files.ReadVariable(file, "PCMK_node_start_state")).OfType<string>();
        return Names.Find(values.LastOrDefault(""), ["standby", "online"]) ?? "default";
    }
}

internal static class Hosts
{
    /// <summary>This node's name for messages. If the cluster does not know it, the host name.</summary>
    public static string NameOfNode(this IHost host) =>
        Fact.Try(() => host.Node).OrNull() ?? Environment.MachineName;
}

/// <summary>Free disk space, other programs that install updates, and the clock of this node.</summary>
internal static class HostReader
{
    private const string AutomaticTimer = "dnf-automatic.timer";
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);
    private static readonly string[] s_folders = [Paths.State, Paths.Runtime, "/var/lib/kpatch"];

    // These always install updates. dnf-automatic.timer only does so if its settings say so.
    private static readonly string[] s_installers =
        ["dnf-automatic-install.timer", "dnf5-automatic.timer", "yum-cron.service", "unattended-upgrades.service"];

    public static HostView Read() => new()
    {
        Rooms = ReadRooms(),
        Updaters = Fact.Try(Updaters),
        ClockIsInStep = Fact.Try(ClockIsInStep),
    };

    public static IReadOnlyList<Room> ReadRooms() =>
        [.. s_folders.Select(folder => new Room(folder, Fact.Try(() => FreeSpace(folder))))];

    /// <summary>
    /// Another process has locked one of these files for writing, as package managers do. Any user may lock them for
    /// reading. A lock that cannot be read counts.
    /// </summary>
    public static bool IsLocked(params string[] files) => Array.Exists(files, file =>
    {
        var descriptor = Syscall.open(file, OpenFlags.O_RDONLY | OpenFlags.O_CLOEXEC);
        if (descriptor < 0)
            return false;
        var held = new Flock { l_type = LockType.F_RDLCK, l_whence = SeekFlags.SEEK_SET };
        var isKnown = Syscall.fcntl(descriptor, FcntlCommand.F_GETLK, ref held) == 0;
        _ = Syscall.close(descriptor);
        return !isKnown || held.l_type != LockType.F_UNLCK;
    });

    /// <summary>
    /// One of these files has the id of a running process. The locks of dnf and zypper are such files. zypper adds a
    /// line break.
    /// </summary>
    public static bool IsHeldByProcess(params string[] files) => Array.Exists(files, file =>
        Fact.Try(() => Files.ReadSmall(file)).IsKnown(out var text, out _)
        && int.TryParse(text, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var process)
        && Directory.Exists($"/proc/{process}"));

    /// <summary>
    /// A program has locked the shutdown, for example during a firmware update. Since version 257, systemd refuses a
    /// reboot then. Earlier versions do not if root requests it, and would interrupt that program.
    /// </summary>
    public static bool IsShutdownInhibited()
    {
        const string Logind = "org.freedesktop.login1";
        string[] arguments =
            ["get-property", Logind, "/org/freedesktop/login1", $"{Logind}.Manager", "BlockInhibited"];
        // If logind does not answer, systemctl reboots without it, and no lock counts.
        var locked = Fact.Try(() => Tool.Run("busctl", arguments, s_deadline)).OrNull() ?? "";
        return locked.Contains("shutdown", StringComparison.Ordinal);
    }

    private static bool ClockIsInStep()
    {
        string[] arguments = ["show", "--property=NTPSynchronized", "--value"];
        return Tool.Run("timedatectl", arguments, s_deadline).Trim() switch
        {
            "yes" => true,
            "no" => false,
            var other => throw Tool.Unexpected("timedatectl", $"NTPSynchronized={other}"),
        };
    }

    // If the folder does not exist yet, its nearest existing parent is on the same file system.
    private static long FreeSpace(string folder)
    {
        var at = folder;
        while (!Directory.Exists(at))
            at = Path.GetDirectoryName(at)!;
        if (Syscall.statvfs(at, out var stat) != 0)
            throw Posix.Failed(at);
        return (long)Math.Min(stat.f_bfree * stat.f_frsize, long.MaxValue);
    }

    // Ask for each unit. "systemctl list-unit-files" keeps systemd itself busy for a second or two, and everything that
    // the cluster wants from it meanwhile has to wait.
    private static IReadOnlyList<string> Updaters()
    {
        // A unit that was only started installs packages until the next boot.
        static bool IsUsed(string unit) => SystemdUnits.Read(unit).Enabled || SystemdUnits.MayRun(unit);
        List<string> updaters = [.. s_installers.Where(IsUsed)];
        if (IsUsed(AutomaticTimer) && Dnf.InstallsAutomatically())
            updaters.Add(AutomaticTimer);
        return updaters;
    }
}

/// <summary>The processor time of this process and of the tools that it waited for.</summary>
internal static class ProcessorTime
{
    // sysconf(_SC_CLK_TCK), which is 100 on every machine that we support.
    private const double TicksPerSecond = 100;

    public static TimeSpan Spent()
    {
        // proc(5): after the name in parentheses come the state and ten other fields, then user and system time of the
        // process and of its children.
        var afterName = File.ReadAllText("/proc/self/stat").Split(')')[^1];
        var fields = afterName.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ticks = fields[11..15].Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
        return TimeSpan.FromSeconds(ticks / TicksPerSecond);
    }
}

/// <summary>Who runs a command. This is only for messages, because root can claim any name.</summary>
internal static class Caller
{
    private const int LongestName = 32;

    /// <summary>The user who became root with sudo; null if there is none, or if the name is invalid.</summary>
    public static string? SudoUser
    {
        get
        {
            var user = Environment.GetEnvironmentVariable("SUDO_USER") ?? "";
            var isName = user.Length > 0 && PlainText.Clean(user, LongestName) == user && !user.Any(char.IsWhiteSpace);
            return isName ? user : null;
        }
    }

    public static string Name => SudoUser ?? LoginUser ?? "root";

    // The kernel keeps it through "su -". It is -1 for a process that no login has started.
    private static string? LoginUser =>
        uint.TryParse(Fact.Try(() => Files.ReadSmall("/proc/self/loginuid")).OrNull(), out var id)
        && id is not (0 or uint.MaxValue)
            ? PlainText.Clean(ReadName(id) ?? $"uid {id}", LongestName)
            : null;

    // The user may come from a directory service.
    private static string? ReadName(uint id) =>
        Fact.Try(() => Tool.Run("id", ["--user", "--name", $"{id}"]).Trim()).OrNull();
}
