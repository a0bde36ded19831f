using System.Runtime.InteropServices;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// Fencing as seen from this node, from crm_mon (resources, history), stonith_admin (this node's fencer) and the CIB.
/// The history is that of crm_mon, because stonith_admin omits pending and failed fencing unless it is verbose.
/// </summary>
internal static class Fencing
{
    // The fencer adds this device itself if watchdog fencing is in use (since 2.1). An administrator can also configure
    // it, to limit watchdog fencing to some nodes.
    private const string WatchdogDevice = "watchdog";

    // None of these isolates a node that hangs. fence_kdump only waits for the message that a crashed node sends before
    // it writes its dump. The others log in to the node, or only pretend to fence it.
    private static readonly string[] s_unfitAgents =
        ["fence_kdump", "fence_ssh", "ssh", "external/ssh", "fence_dummy", "null", "suicide"];

    /// <summary>Reads all sources. The fencer may have to ask the machines behind its devices.</summary>
    /// <param name="node">The node that may have to be fenced.</param>
    /// <param name="mon">Reads crm_mon.</param>
    /// <param name="registered">Reads the devices that this node's fencer has.</param>
    /// <param name="able">Reads those of them that can fence the node.</param>
    /// <param name="cib">Reads the CIB.</param>
    /// <param name="drain">Predicts a drain of the node.</param>
    public static FencingView Read(
        string node,
        Func<CrmMon> mon,
        Func<IReadOnlyList<string>> registered,
        Func<IReadOnlyList<string>> able,
        Func<Cib> cib,
        Func<Forecast> drain)
    {
        var unknown = new List<string>();
        T? Try<T>(Func<T> read)
            where T : class
        {
            try
            {
                return read();
            }
            catch (ToolFailedException e)
            {
                unknown.Add(e.Message);
                return null;
            }
        }

        var view = Combine(node, Try(mon), Try(registered), Try(able), Try(cib), drain);
        return view with { Unknown = unknown };
    }

    /// <summary>Combines what the sources said. Null stands for one that failed.</summary>
    internal static FencingView Combine(
        string node,
        CrmMon? mon,
        IReadOnlyList<string>? registered,
        IReadOnlyList<string>? able,
        Cib? cib,
        Func<Forecast> drain)
    {
        var devices = mon?.Resources.Where(resource => resource.IsFenceDevice).ToLookup(resource => resource.Id);
        var levels = cib?.GetFencingLevels(node) ?? [];
        var mayUseWatchdog = levels.Count == 0 || levels.Any(level => level is [WatchdogDevice]);
        return new FencingView
        {
            Node = node,
            Enabled = mon?.Fencing,
            DisabledBy = cib is null ? [] : FenceConfig.FindDisabling(cib),
            Devices = devices is null || registered is null || able is null || cib is null
                ? null
                :
                [
                    .. from device in devices.OrderBy(device => device.Key, StringComparer.Ordinal)
                    let canFence = CanFence(device.Key, node, registered, able, cib)
                    select new FenceDevice(
                        device.Key, canFence, canFence != false && WorksWithout(node, device, drain))
                    {
                        UnfitAgent = FindUnfitAgent(cib.FindPrimitive(device.Key)),
                        MeantFor = FenceConfig.GuessNode(device.Key, cib, mon!.Nodes),
                    },
                ],
            Levels = levels,
            Watchdog = mayUseWatchdog
                ? HasWatchdog(devices?.Contains(WatchdogDevice), able?.Contains(WatchdogDevice), cib)
                : false,
            History = mon?.FenceHistory,
        };
    }

    // Every node that may run a device can use it, wherever it is started. So if it is started only on this node, ask
    // whether another one may run it.
    private static bool WorksWithout(string node, IGrouping<string, ResourceView> device, Func<Forecast> drain)
    {
        var nodes = device.Where(instance => instance is { Active: true, Failed: false, Blocked: false })
            .SelectMany(instance => instance.Nodes).ToList();
        return nodes.Exists(other => other != node)
            || (nodes.Count > 0 && drain().Moves.Any(move => move.Resource == device.Key));
    }

    private static bool? CanFence(
        string device, string node, IReadOnlyList<string> registered, IReadOnlyList<string> able, Cib cib)
    {
        var resource = cib.FindPrimitive(device);
        if (FindUnfitAgent(resource) is not null)
            return false;
        if (able.Contains(device))
            return true;
        var canFence = resource is null ? null : FenceConfig.CanFence(resource, node);
        // The fencer also leaves out a device that could not list its nodes: dynamic_list_search_cb() in
        // daemons/fenced/fenced_commands.c. So only the configuration proves that a device does not fence this node.
        return canFence == true && registered.Contains(device) ? null : canFence;
    }

    private static string? FindUnfitAgent(CibResource? device) =>
        Array.Find(s_unfitAgents, agent => device?.Agent == $"stonith::{agent}");

    private static bool? HasWatchdog(bool? isConfiguredAsDevice, bool? canFence, Cib? cib)
    {
        // Then it is one of the devices.
        if (isConfiguredAsDevice == true)
            return false;
        if (canFence == true)
            return true;
        return cib is null ? null : FenceConfig.HasWatchdog(cib);
    }
}

/// <summary>What the CIB says about fencing and crm_mon does not.</summary>
internal static class FenceConfig
{
    private static readonly char[] s_separators = [' ', '\t', '\n', ',', ';'];

    /// <summary>The device can fence that node. Null if only its agent knows.</summary>
    public static bool? CanFence(CibResource device, string node)
    {
        var (list, map) = (device.Parameters["pcmk_host_list"], device.Parameters["pcmk_host_map"]);
        // A backslash in a map quotes the character after it.
        if (!IsPlain(device) || map?.Contains('\\', StringComparison.Ordinal) == true)
            return null;
        var check = device.Parameters["pcmk_host_check"]?.ToUpperInvariant();
        if (check == "NONE")
            return true;
        if (check is not (null or "STATIC-LIST") || (list is null && map is null))
            return null;
        var mapped = (map ?? "").Split(s_separators).Select(pair => pair.Split([':', '='])[0]);
        return (list ?? "").Split(s_separators).Concat(mapped).Contains(node, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>
    /// The node of a device without a list of nodes: the one that its parameters name, or else the only one on which it
    /// must not run. Null if there is none, or if it has a list.
    /// </summary>
    public static string? GuessNode(string id, Cib cib, IReadOnlyList<NodeView> nodes)
    {
        if (cib.FindPrimitive(id) is not { } device || !IsPlain(device)
            || AllOf(device, "pcmk_host_list", "pcmk_host_map", "pcmk_host_check").Any())
            return null;
        var machines = AllOf(device, "port", "plug", "nodename", "hostname").ToList();
        var named = nodes.Where(node => machines.Exists(node.IsNamed)).Select(node => node.Name).ToList();
        if (named.Count == 0)
            named = [.. cib.GetClusterConfig().KeptAway.Where(ban => ban.Resource == id).Select(ban => ban.Node)];
        return named is [var only] ? only : null;
    }

    /// <summary>The names of the properties that turn fencing off.</summary>
    public static string[] FindDisabling(Cib cib) =>
        Array.FindAll(["fencing-enabled", "stonith-enabled"], name => AllOf(cib, name).Any(CibBoolean.IsFalse));

    /// <summary>Nodes fence themselves by their watchdogs (sbd). Null if the CIB does not tell.</summary>
    public static bool? HasWatchdog(Cib cib)
    {
        List<string> timeouts = [.. AllOf(cib, "stonith-watchdog-timeout", "fencing-watchdog-timeout").Distinct()];
        if (timeouts.Count == 0)
            return false;
        // Watchdog fencing is off without a time to wait for it. A negative time stands for twice that of sbd.
        if (timeouts.Count > 1 || Durations.ReadAsPacemaker(timeouts[0].TrimStart(' ', '+', '-')) is not { } timeout)
            return null;
        if (timeout == TimeSpan.Zero)
            return false;
        // The DC writes this property.
        return AllOf(cib, "have-watchdog").Distinct().ToArray() switch
        {
            [var value] when CibBoolean.IsTrue(value) => true,
            [var value] when CibBoolean.IsFalse(value) => false,
            _ => null,
        };
    }

    /// <summary>How long one attempt to fence that node may take, or why this is unknown.</summary>
    public static Fact<TimeSpan> LongestFence(Func<Cib> read, string node)
    {
        if (!Fact.Try(read).IsKnown(out var cib, out var unknown))
            return Fact.Unknown<TimeSpan>(unknown);
        var able = cib.Primitives
            .Where(resource => resource.Agent.StartsWith("stonith:", StringComparison.Ordinal))
            .Where(device => CanFence(device, node) != false).ToList();
        if (able.Count == 0)
            return Fact.Unknown<TimeSpan>($"no device is configured for {node}");
        if (able.Find(device => !IsPlain(device)) is { } other)
            return Fact.Unknown<TimeSpan>($"not all parameters of {other.Id} are set in the resource itself");
        var timeouts = AllOf(cib, "stonith-timeout", "fencing-timeout")
            .Concat(able.SelectMany(device => AllOf(device, "pcmk_reboot_timeout", "pcmk_off_timeout")));
        return LossTimes.Fence(timeouts, able.SelectMany(device => AllOf(device, "pcmk_delay_base", "pcmk_delay_max")));
    }

    // A device made from a template counts as unknown.
    private static bool IsPlain(CibResource device) => !device.HasTemplate && device.Parameters.NotFollowed is null;

    private static IEnumerable<string> AllOf(Cib cib, params string[] names) => names.SelectMany(cib.Properties.All);

    private static IEnumerable<string> AllOf(CibResource device, params string[] names) =>
        names.SelectMany(device.Parameters.All);
}

/// <summary>
/// stonith_admin: the fence devices that this node's own fencer has. A device that a constraint bans from this node is
/// not among them, although another node would use it.
/// </summary>
internal static class StonithAdmin
{
    private const string Name = "stonith_admin";

    // For a device without a list of nodes the fencer asks the machine behind it. The tool itself would wait for 120 s.
    private const string Timeout = "--timeout=20";

    public static IReadOnlyList<string> Registered() => Ask("--list-registered");

    /// <summary>The devices that can fence that node.</summary>
    public static IReadOnlyList<string> Able(string node) => Ask("--list=" + node);

    /// <summary>Reads the ids in a list of devices.</summary>
    public static IReadOnlyList<string> Parse(string xml)
    {
        var list = XmlText.LoadOutput(Name, xml)["list"] ?? throw XmlText.Incomplete(Name);
        var devices = list.Children("item").Where(item => item.GetAttribute("name") == "device");
        return [.. devices.Select(device => device.RequiredText(Name))];
    }

    private static IReadOnlyList<string> Ask(string what)
    {
        string[] arguments = [what, Timeout, "--output-as=xml"];
        var answer = Tool.TryRun(Name, arguments);
        if (answer.ExitCode != 0)
            throw Tool.Failed(Name, arguments, XmlText.WithErrors(answer));
        return Parse(answer.Output);
    }
}

/// <summary>The regular expressions of the C library, because the fencer uses them.</summary>
internal static partial class PosixRegex
{
    private const int Extended = 1;
    private const int NoPositions = 8;

    /// <summary>False also if the pattern is invalid.</summary>
    public static bool IsMatch(string text, string pattern)
    {
        // The size of a regex_t.
        var compiled = new ulong[8];
        if (Compile(compiled, pattern, Extended | NoPositions) != 0)
            return false;
        var isMatch = Execute(compiled, text, 0, 0, 0) == 0;
        Free(compiled);
        return isMatch;
    }

    [LibraryImport("libc", EntryPoint = "regcomp", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Compile(ulong[] compiled, string pattern, int flags);

    [LibraryImport("libc", EntryPoint = "regexec", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Execute(ulong[] compiled, string text, nuint count, nint positions, int flags);

    [LibraryImport("libc", EntryPoint = "regfree")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial void Free(ulong[] compiled);
}
