using System.Text.RegularExpressions;

namespace PcmkKpatch.Host;

/// <summary>A process, as /proc shows it. It may end at any time: then everything about it is empty.</summary>
internal sealed partial class NodeProcess(string id)
{
    public string Id => id;

    /// <summary>Its mount namespace and its root. Processes with the same see the same mounts.</summary>
    public (string Namespace, string Root) View => (ReadLink("ns/mnt"), ReadLink("root"));

    public string Name => PlainText.Clean(Read("comm").Trim(), 16);

    /// <summary>The names in the paths of its control groups, such as system.slice and httpd.service.</summary>
    public IReadOnlyList<string> Groups => field ??= Read("cgroup").Split('/', '\n');

    /// <summary>The system's service that it belongs to. Null if there is none.</summary>
    public string? Service => Groups.Contains("system.slice")
        ? Groups.FirstOrDefault(group => group.EndsWith(".service", StringComparison.Ordinal))
        : null;

    /// <summary>The container that it is in, and the tool that knows it. Null if there is none.</summary>
    public (string Tool, string Id)? Container => InContainer().Match(Read("cgroup")) is { Success: true } match
        ? (match.Groups[1].Value == "docker" ? "docker" : "podman", match.Groups[2].Value)
        : null;

    /// <summary>It descends from a login or from cron. An agent that calls su does not change that.</summary>
    public bool IsOfLogin => Read("loginuid") is not ("" or "4294967295");

    /// <summary>Itself, and its ancestors without systemd.</summary>
    public IEnumerable<NodeProcess> Lineage =>
        Read("stat").Split(')')[^1].Split(' ') is [_, _, var parent and not ("0" or "1"), ..]
            ? new NodeProcess(parent).Lineage.Prepend(this)
            : [this];

    public static IEnumerable<NodeProcess> ReadAll() => Directory.EnumerateDirectories("/proc")
        .Select(folder => Path.GetFileName(folder)).Where(name => name.All(char.IsAsciiDigit))
        .Select(name => new NodeProcess(name));

    public MountTable ReadMounts() => new(Read("mountinfo"));

    /// <summary>Its folder, its program and its open files. No file system is asked: one may hang.</summary>
    public IReadOnlyList<string> ReadOpenFiles()
    {
        var descriptors = Fact.Try(() => Directory.GetFileSystemEntries($"/proc/{id}/fd")).OrNull() ?? [];
        var links = descriptors.Select(path => $"fd/{Path.GetFileName(path)}");
        return [.. links.Concat(["cwd", "root", "exe"]).Select(ReadLink)];
    }

    private string ReadLink(string name) => Mono.Unix.UnixPath.TryReadLink($"/proc/{id}/{name}") ?? "";

    private string Read(string name)
    {
        try
        {
            return File.ReadAllText($"/proc/{id}/{name}");
        }
        catch (IOException)
        {
            return "";
        }
    }

    [GeneratedRegex("/(docker|libpod)[-/](?:payload-)?([0-9a-f]{64})")]
    private static partial Regex InContainer();
}

/// <summary>Tells which processes end when the cluster stops its resources on this node.</summary>
internal sealed class ClusterProcesses(IReadOnlyList<ManagedItem> items)
{
    private readonly Dictionary<string, string[]> _containers = [];

    private HashSet<string> Units => field ??= ReadUnits();

    /// <summary>An agent has started it, or it is in a unit or a container of the cluster.</summary>
    public bool Contains(NodeProcess process) =>
        process.Lineage.SelectMany(one => one.Groups).Any(IsUnit)
        || (process.Container is var (tool, id) && (Units.Contains($"{tool}.service") || IsContainer(tool, id)));

    /// <summary>
    /// You have started it, or a service that is not the cluster's. Agents also start processes in the sessions of su,
    /// and in the slices of SAP and libvirt.
    /// </summary>
    public bool IsForeign(NodeProcess process) =>
        (process.IsOfLogin || process.Service is not null || process.Container is not null) && !Contains(process);

    private bool IsUnit(string group) => Units.Contains(group)
        || items.Any(item => item.Kind == ManagedKind.Service && UnitProperties.IsService(group, item.Name));

    // The cluster's units, and those that systemd stops with them.
    private HashSet<string> ReadUnits()
    {
        HashSet<string> units = [BootUnits.Pacemaker];
        List<string> names =
            [.. items.Where(item => item.Kind is ManagedKind.Unit or ManagedKind.ClonedUnit).Select(item => item.Name)];
        while (names.Count > 0)
        {
            var level = UnitProperties.Read(names, "ConsistsOf,BoundBy,RequiredBy");
            units.UnionWith(level.Select(unit => unit.Id));
            names = [.. level.SelectMany(unit => unit.List("ConsistsOf", "BoundBy", "RequiredBy")).Where(units.Add)];
        }

        return units;
    }

    // A label names the unit that has started a container, or the folder of docker-compose.
    private bool IsContainer(string tool, string id)
    {
        const string Format = "{{.Name}}{{range .Config.Labels}}\n{{.}}{{end}}";
        if (!_containers.TryGetValue(id, out var words))
        {
            // Root's podman does not know the containers of other users.
            var answer = Tool.Find(tool) is null ? null : Tool.TryRun(tool, ["inspect", "--format", Format, id]);
            _containers[id] = words = answer?.Output.TrimStart('/').Split('\n') ?? [];
        }

        // The instances of a unique clone have a number.
        var clone = words.FirstOrDefault("").TrimEnd("0123456789".ToCharArray());
        return words.Any(Units.Contains) || items.Any(item => item.Kind == ManagedKind.Container
            && (words.Contains(item.Name) || clone == $"{item.Name}-"));
    }
}

/// <summary>The process that runs this code.</summary>
internal static class ThisProcess
{
    /// <summary>The package was upgraded or removed since it started.</summary>
    public static bool IsReplaced => HasDeletedProgram("self");

    /// <summary>The same for the process with that id. False if there is none.</summary>
    public static bool HasDeletedProgram(string process) =>
        new FileInfo($"/proc/{process}/exe").LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) == true;
}
