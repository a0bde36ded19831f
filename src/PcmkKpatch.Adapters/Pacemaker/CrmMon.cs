using System.Globalization;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The XML of crm_mon: the cluster, its nodes and its resources. It was tested with the API versions 2.3 (Pacemaker
/// 2.0.5) to 2.42 (3.0.2). Their schemas are in Pacemaker's xml/api.
/// </summary>
internal sealed record CrmMon
{
    private const string Name = "crm_mon";

    /// <summary>CRM_EX_DISCONNECT: Pacemaker's tools exit with it if they cannot reach the cluster.</summary>
    public const int Disconnected = 102;

    // Some failed connections have the exit code 1 with this text instead: one_shot() in tools/crm_mon.c, 2.0.5 to
    // 3.0.2.
    private const string NotAvailable = "cluster is not available on this node";

    // 2.0 and 2.1 print whole seconds, 3.0 fractions. Each prints the offset of the node's time zone, or Z without one.
    private static readonly string[] s_times = ["yyyy-MM-dd HH:mm:ss.FFFFFF'Z'", "yyyy-MM-dd HH:mm:ss.FFFFFF zzz"];

    public required string? Dc { get; init; }

    /// <summary>Quorum according to the CIB.</summary>
    public required bool WithQuorum { get; init; }

    /// <summary>maintenance-mode.</summary>
    public required bool Maintenance { get; init; }

    /// <summary>stop-all-resources.</summary>
    public required bool StopAllResources { get; init; }

    /// <summary>stonith-enabled, or fencing-enabled in later versions. Null if crm_mon does not print it.</summary>
    public bool? Fencing { get; init; }

    /// <summary>
    /// The fencing history, the newest first. Null if the fencers did not answer, or if an entry has an unknown form.
    /// The XML always has the whole history, and no element for it if nothing was ever fenced.
    /// </summary>
    public IReadOnlyList<FenceEvent>? FenceHistory { get; init; }

    public required IReadOnlyList<NodeView> Nodes { get; init; }

    /// <summary>The resource instances.</summary>
    public required IReadOnlyList<ResourceView> Resources { get; init; }

    public IReadOnlyList<FailCount> Failures { get; init; } = [];

    public static CrmMon Ask()
    {
        string[] arguments = ["-1", "--output-as=xml", "--inactive"];
        var answer = Tool.TryRun(Name, arguments);
        if (answer.ExitCode == 0)
            return Parse(answer.OpenOutput(), Bans.LeaveOut);
        answer = XmlText.WithErrors(answer);
        throw answer.ExitCode == Disconnected || answer.LastLine.Contains(NotAvailable)
            ? NotRunning(Name)
            : Tool.Failed(Name, arguments, answer);
    }

    /// <summary>The exception for a tool that cannot reach the cluster.</summary>
    public static ToolFailedException NotRunning(string tool) =>
        new(tool, null, "the cluster is not running on this node. Start it: pcs cluster start");

    /// <exception cref="ToolFailedException">The output is malformed or incomplete.</exception>
    public static CrmMon Parse(TextReader xml) => Parse(xml, failures => failures);

    private static CrmMon Parse(TextReader xml, Func<IReadOnlyList<FailCount>, IReadOnlyList<FailCount>> findReal)
    {
        var parser = new Parser();
        XmlText.ForEachElement(Name, xml, parser.Visit);
        var mon = parser.Result();
        var failures = findReal(mon.Failures);
        var counts = failures.ToLookup(failure => failure.Resource, FailCounts.Failures);
        return mon with
        {
            Failures = failures,
            Resources = [.. mon.Resources.Select(resource => resource with { FailCount = counts[resource.Id].Sum() })],
        };
    }

    private static bool? ReadBool(string? value) => value switch
    {
        "true" => true,
        "false" => false,
        _ => null,
    };

    /// <summary>Collects what stands in the elements of the document.</summary>
    private sealed class Parser
    {
        private readonly List<FenceEvent?> _history = [];
        private readonly List<NodeView> _nodes = [];
        private readonly List<ResourceView> _resources = [];
        private readonly Dictionary<string, Dictionary<string, string>> _attributes = [];
        private readonly MonitoredOperations _operations = new();
        private string? _dc;
        private bool? _quorum;
        private bool? _maintenance;
        private bool? _stopAll;
        private bool? _fencing;
        private bool _isComplete;
        private bool _hasDaemonState;
        private bool _isUniqueClone;
        private string _attributesOf = "";
        private string _bundle = "";
        private string? _clone;
        private string _group = "";

        public CrmMon Result()
        {
            if (_isComplete && _hasDaemonState && _quorum is null)
                throw new ToolFailedException(Name, null, "the cluster is starting or stopping on this node");
            if (_quorum is null || _maintenance is null || _stopAll is null || !_isComplete)
                throw XmlText.Incomplete(Name);
            return new CrmMon
            {
                Dc = _dc,
                WithQuorum = _quorum.Value,
                Maintenance = _maintenance.Value,
                StopAllResources = _stopAll.Value,
                Fencing = _fencing,
                FenceHistory = _history.Contains(null) ? null : _history.OfType<FenceEvent>().ToList(),
                Nodes = [.. _nodes.Select(Complete)],
                Resources = [.. _resources.Select(_operations.Complete)],
                Failures = _operations.Failures,
            };
        }

        public void Visit(XmlReader element, IReadOnlyList<string> ancestors)
        {
            switch (ancestors)
            {
                case [_, "summary"]:
                    VisitSummary(element);
                    break;
                case [_, "nodes"] when element.Name == "node":
                    _nodes.Add(ReadNode(element));
                    break;
                case [_, "node_attributes", ..]:
                    VisitAttributes(element);
                    break;
                case [_, "resources", ..]:
                    VisitResources(element, ancestors);
                    break;
                case [_, "node_history", ..]:
                    _operations.Visit(element);
                    break;
                case [_, "fence_history"] when element.Name == "fence_event":
                    _history.Add(ReadEvent(element));
                    break;
                // The fencers did not answer.
                case [_] when element.Name == "fence_history" && element.GetAttribute("status") is not (null or "0"):
                    _history.Add(null);
                    break;
                // While the cluster starts or stops, this comes instead of the summary: pcmk__status() in
                // lib/pacemaker/pcmk_status.c. 2.1.5 always prints it.
                case [_] when element.Name == "pacemakerd":
                    _hasDaemonState = true;
                    break;
                case [_] when element.Name == "status":
                    _isComplete = element.Required(Name, "code") == "0";
                    break;
                default:
                    break;
            }
        }

        private NodeView Complete(NodeView node) => node with
        {
            Attributes = _attributes.GetValueOrDefault(node.Name) ?? node.Attributes,
            LastFenced = _history.Where(fence => fence?.Target == node.Name)
                .Where(fence => fence is { Result: FenceResult.Succeeded, Action: not "on" })
                .Max(fence => fence!.Completed),
        };

        private void VisitSummary(XmlReader element)
        {
            if (element.Name == "current_dc")
            {
                if (element.RequiredBool(Name, "present"))
                    _dc = element.Required(Name, "name");
                // Without a DC there is no such attribute.
                _quorum = element.GetAttribute("with_quorum") is not null && element.RequiredBool(Name, "with_quorum");
            }
            else if (element.Name == "cluster_options")
            {
                _maintenance = element.RequiredBool(Name, "maintenance-mode");
                _stopAll = element.RequiredBool(Name, "stop-all-resources");
                _fencing = ReadBool(element.GetAttribute("fencing-enabled") ?? element.GetAttribute("stonith-enabled"));
            }
        }

        private void VisitAttributes(XmlReader element)
        {
            if (element.Name == "node")
            {
                _attributesOf = element.Required(Name, "name");
                _attributes.TryAdd(_attributesOf, new Dictionary<string, string>(StringComparer.Ordinal));
            }
            else if (element.Name == "attribute")
            {
                var (name, value) = (element.Required(Name, "name"), element.Required(Name, "value"));
                _attributes[_attributesOf][name] = name == AttributeNames.State ? PlainText.FromAscii(value) : value;
            }
        }

        private void VisitResources(XmlReader element, IReadOnlyList<string> ancestors)
        {
            if (element.Name == "bundle")
            {
                _bundle = element.Required(Name, "id");
            }
            else if (element.Name == "clone")
            {
                _clone = element.GetAttribute("id");
                _isUniqueClone = element.GetAttribute("unique") == "true";
            }
            else if (element.Name == "group")
            {
                _group = element.Required(Name, "id").Split(':')[0];
            }
            else if (element.Name == "resource")
            {
                _resources.Add(ReadResource(element) with
                {
                    Bundle = ancestors.Contains("bundle") ? _bundle : null,
                    Group = ancestors.Contains("group") ? _group : null,
                    CloneId = ancestors.Contains("clone") ? _clone : null,
                    IsClone = ancestors.Contains("clone"),
                    UniqueInstance = ancestors.Contains("clone") && _isUniqueClone ? element.GetAttribute("id") : null,
                });
            }
            else if (element.Name == "node" && ancestors is [.., "resource"])
            {
                var resource = _resources[^1];
                _resources[^1] = resource with { Nodes = [.. resource.Nodes, element.Required(Name, "name")] };
            }
        }
    }

    private static NodeView ReadNode(XmlReader element) => new()
    {
        Name = element.Required(Name, "name"),
        IsMember = element.Required(Name, "type") == "member",
        GuestOf = element.GetAttribute("id_as_resource"),
        Online = element.RequiredBool(Name, "online"),
        Standby = element.RequiredBool(Name, "standby") || element.RequiredBool(Name, "standby_onfail"),
        Maintenance = element.RequiredBool(Name, "maintenance"),
        Pending = element.RequiredBool(Name, "pending"),
        ShuttingDown = element.RequiredBool(Name, "shutdown"),
        Unclean = element.RequiredBool(Name, "unclean"),
        Unhealthy = element.GetAttribute("health") == "red",
        FeatureSet = element.GetAttribute("feature_set"),
    };

    // Null if the form is unknown. Then the history counts as unknown, but not the rest of the output.
    private static FenceEvent? ReadEvent(XmlReader element)
    {
        FenceResult? result = element.GetAttribute("status") switch
        {
            "pending" => FenceResult.Pending,
            "success" => FenceResult.Succeeded,
            "failed" => FenceResult.Failed,
            _ => null,
        };
        var (target, action) = (element.GetAttribute("target"), element.GetAttribute("action"));
        var hasEnded = DateTimeOffset.TryParseExact(
            element.GetAttribute("completed"), s_times, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out var completed);
        if (result is null || string.IsNullOrEmpty(target) || string.IsNullOrEmpty(action)
            || (!hasEnded && result != FenceResult.Pending))
            return null;
        return new FenceEvent(
            result.Value,
            target,
            action,
            Completed: hasEnded ? completed : null,
            Reason: element.GetAttribute("exit-reason"));
    }

    private static ResourceView ReadResource(XmlReader element) => new()
    {
        Id = element.Required(Name, "id").Split(':')[0],
        // 2.1 renamed the roles. Some releases print the old names, others the new ones.
        Role = element.Required(Name, "role") switch
        {
            "Master" => "Promoted",
            "Slave" => "Unpromoted",
            var role => role,
        },
        Active = element.RequiredBool(Name, "active"),
        Managed = element.RequiredBool(Name, "managed"),
        Failed = element.RequiredBool(Name, "failed"),
        Blocked = element.RequiredBool(Name, "blocked"),
        // API 2.41 renamed it, and still prints the old name, too.
        Orphaned = element.RequiredBool(Name, element.GetAttribute("orphaned") is null ? "removed" : "orphaned"),
        Disabled = string.Equals(
            element.GetAttribute("target_role"), "Stopped", StringComparison.OrdinalIgnoreCase),
        IsKeptUnpromoted = element.GetAttribute("target_role")?.ToUpperInvariant() is "UNPROMOTED" or "SLAVE",
        Agent = element.GetAttribute("resource_agent") ?? "",
        Nodes = [],
    };
}

/// <summary>crm_node: this node's own membership layer.</summary>
internal static class CrmNode
{
    private const string Name = "crm_node";

    // CRM_EX_QUORUM. Before 2.1.7, crm_node exits with it if there is no quorum, and still prints 0.
    private const int NoQuorum = 106;

    /// <summary>This node's name in the cluster.</summary>
    public static string LocalName() => Tool.Run(Name, ["--name"]).Trim() is { Length: > 0 } name
        ? name
        : throw new ToolFailedException(Name, 0, "it gave no name for this node");

    /// <summary>This node's membership has quorum. Unlike that of crm_mon, this answer is never stale.</summary>
    public static bool HasQuorum()
    {
        string[] arguments = ["--quorum"];
        var answer = Tool.TryRun(Name, arguments);
        return (answer.ExitCode, answer.Output.Trim()) switch
        {
            (0, "1") => true,
            (0 or NoQuorum, "0") => false,
            (0, var other) => throw Tool.Unexpected(Name, other),
            _ => throw Tool.Failed(Name, arguments, answer),
        };
    }
}
