using System.Globalization;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The configuration section of the CIB, parsed once and then queried. Templates are resolved. Rules, references
/// (id-ref) and scores of attribute sets are not: <see cref="CibAttributes.NotFollowed"/> says where they occur.
/// </summary>
internal sealed class Cib
{
    private const string Agent = "ocf:pcmk:kpatch";
    private const string VolumeGroup = "ocf:heartbeat:LVM-activate";
    private const string NfsServer = "ocf:heartbeat:nfsserver";

    private readonly XmlElement _configuration;
    private readonly ILookup<string, XmlElement> _templates;
    private readonly CibAttributes _resourceDefaults;
    private readonly CibAttributes _operationDefaults;
    private readonly IReadOnlyList<LocationConstraint> _locations;

    private Cib(XmlElement configuration)
    {
        const string Meta = "meta_attributes";
        _configuration = configuration;
        var resources = configuration["resources"]!;
        _templates = resources.Children("template").ToLookup(template => template.GetAttribute("id"));
        _resourceDefaults = CibAttributes.Read(configuration["rsc_defaults"], Meta, "the defaults of resources");
        _operationDefaults = CibAttributes.Read(configuration["op_defaults"], Meta, "the defaults of operations");
        _locations = [.. configuration["constraints"]!.Children("rsc_location").Select(LocationConstraint.Read)];
        Properties = CibAttributes.Read(
            configuration["crm_config"], "cluster_property_set", "the cluster's properties");
        Primitives = [.. resources.GetElementsByTagName("primitive").OfType<XmlElement>().Select(ReadResource)];
    }

    /// <summary>The cluster properties.</summary>
    public CibAttributes Properties { get; }

    /// <summary>All resources that have an agent, also those in groups, clones and bundles.</summary>
    public IReadOnlyList<CibResource> Primitives { get; }

    /// <summary>Parses the output of cibadmin --query. The histories in it are not used.</summary>
    /// <exception cref="ToolFailedException">The CIB is malformed or incomplete.</exception>
    public static Cib Parse(TextReader text)
    {
        var cib = XmlText.Load(CibAdmin.Name, text)["cib"];
        return Of(cib?["status"] is null ? null : cib["configuration"]);
    }

    /// <exception cref="ToolFailedException">The section is incomplete.</exception>
    public static Cib Of(XmlElement? configuration) =>
        configuration?["resources"] is not null && configuration["constraints"] is not null
            ? new Cib(configuration)
            : throw XmlText.Incomplete(CibAdmin.Name);

    public CibResource? FindPrimitive(string id) => Primitives.FirstOrDefault(primitive => primitive.Id == id);

    /// <summary>The timeout of an operation. If there are several, or rules choose one, the longest counts.</summary>
    public TimeSpan GetTimeout(string resource, string operation)
    {
        TimeSpan Read(string? own) => (own is { Length: > 0 } ? [own] : _operationDefaults.All("timeout"))
            .Max(Durations.ReadAsPacemaker) ?? TimeSpan.FromSeconds(20);
        var operations = FindPrimitive(resource)?.Operations.Where(one => one.Name == operation) ?? [];
        return operations.Select(one => one.Timeout).DefaultIfEmpty().Max(Read);
    }

    /// <summary>How this agent, the shared storage and the cluster are configured.</summary>
    public ClusterConfig GetClusterConfig()
    {
        List<CibResource> agents = [.. Primitives.Where(primitive => primitive.Agent == Agent)];
        IEnumerable<CibAttributes?> used =
        [
            _resourceDefaults, .. agents.SelectMany(agent => agent.AllAttributes), Properties, _operationDefaults,
        ];
        return new ClusterConfig
        {
            Agents = [.. agents.Select(ToAgentDefinition)],
            Properties = Properties.InForce,
            OperationDefaults = _operationDefaults.InForce,
            Storage = [.. Primitives.Select(ToStorageDefinition).OfType<StorageDefinition>()],
            Hana = [.. Primitives.Where(primitive => HanaDefinition.IsAgent(primitive.Agent)).Select(ToHanaDefinition)],
            ResourceParameters = Primitives.DistinctBy(primitive => primitive.Id)
                .ToDictionary(primitive => primitive.Id, primitive => primitive.InheritedParameters.WithReferences),
            KeptAway =
            [
                .. _locations.Where(location => location is { IsNever: true, Node.Length: > 0 })
                    .Select(location => new KeptAway(location.Id, location.Resource, location.Node)),
            ],
            NotFollowed = [.. used.Select(attributes => attributes?.NotFollowed).OfType<string>().Distinct()],
        };
    }

    /// <summary>
    /// The resources that use lockspaces. If a parameter has several values, for example by rules for single nodes, all
    /// of them are given: the mounts of a node show which one is in force there.
    /// </summary>
    public IReadOnlyList<StorageResource> GetStorageResources() =>
        [.. Primitives.Select(ToStorageResource).OfType<StorageResource>()];

    /// <summary>
    /// The constraints that crm_resource, and so pcs, writes to move or ban a resource. They stay until you clear them.
    /// </summary>
    public IReadOnlyList<MoveConstraint> GetMoveConstraints() =>
    [
        .. _locations.Where(location => location.IsOfMove)
            .Select(location => new MoveConstraint(location.Id, location.Resource, location.Node, location.Until)),
    ];

    /// <summary>
    /// The clones that restart on all nodes when another clone starts on one of them: can_interleave_actions() in
    /// lib/pacemaker/pcmk_sched_instances.c. Those that start after a clone with clone-min do not. Globally unique
    /// clones are left out, because interleave=true does not always help them. A bundle counts as a clone.
    /// </summary>
    public IReadOnlyList<CloneOrder> GetCloneOrders()
    {
        var orders = new List<CloneOrder>();
        foreach (var order in StartOrder.ReadAll(_configuration["constraints"]!))
        {
            var (first, then) = (FindClone(order.First), FindClone(order.Then));
            if (first is null || then is null || first.Id == then.Id)
                continue;
            var isUnique = IsSet(first, "globally-unique") || IsSet(then, "globally-unique");
            if (!isUnique && first.Meta["clone-min"] is null && !IsSet(then, "interleave"))
                orders.Add(new CloneOrder(GetMembers(first), GetMembers(then), order.IsAfterPromotion));
        }

        return orders;
    }

    /// <summary>
    /// The fencing levels of a node, each with its devices. The fencer uses those for the node's name, or else those
    /// for a pattern or an attribute: find_topology_for_host() in daemons/fenced/fenced_remote.c.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<string>> GetFencingLevels(string node)
    {
        List<XmlElement> levels = [.. _configuration["fencing-topology"].Children("fencing-level")];
        var found = levels.FindAll(level =>
            string.Equals(level.GetAttribute("target"), node, StringComparison.OrdinalIgnoreCase));
        if (found.Count == 0)
            found = levels.FindAll(level => HasTargetAttribute(level, node) || MatchesTargetPattern(level, node));
        return [.. found.Select(level => level.GetAttribute("devices").Split(','))];
    }

    // A constraint may also name a resource or a group in the clone.
    private CibResource? FindClone(string id) => FindBundle(id) ?? Primitives
        .FirstOrDefault(member => member.ParentClone is { } clone
            && (clone.Id == id || member.Id == id || member.Parent!.Id == id))
        ?.ParentClone;

    private CibResource? FindBundle(string id) => _configuration["resources"].Children("bundle")
        .Select(CibResource.Read).FirstOrDefault(bundle => bundle.Id == id);

    private CloneMembers GetMembers(CibResource clone) =>
        new(clone.Id, [.. Primitives.Where(member => member.ParentClone?.Id == clone.Id).Select(member => member.Id)]);

    private bool IsSet(CibResource clone, string name) =>
        CibBoolean.IsTrue(clone.Meta[name] ?? _resourceDefaults[name]);

    private bool HasTargetAttribute(XmlElement level, string node) => _configuration["nodes"].Children("node")
        .Where(element => element.GetAttribute("uname") == node)
        .SelectMany(element => element.Children("instance_attributes")).SelectMany(set => set.Children("nvpair"))
        .Any(pair => pair.GetAttribute("name") == level.GetAttribute("target-attribute")
            && pair.GetAttribute("value") == level.GetAttribute("target-value"));

    private static bool MatchesTargetPattern(XmlElement level, string node) =>
        level.HasAttribute("target-pattern") && PosixRegex.IsMatch(node, level.GetAttribute("target-pattern"));

    private CibResource ReadResource(XmlElement element)
    {
        var resource = CibResource.Read(element) with
        {
            Parent = element.ParentNode is XmlElement { Name: "group" or "clone" or "master" } parent
                ? ReadResource(parent)
                : null,
        };
        return element.HasAttribute("template")
            ? resource.MadeFrom(_templates[element.GetAttribute("template")].Select(CibResource.Read).FirstOrDefault())
            : resource;
    }

    private AgentDefinition ToAgentDefinition(CibResource agent)
    {
        var meta = _resourceDefaults.InForce
            .ToDictionary(value => value.Key, value => new Meta(value.Value, ""), StringComparer.Ordinal);
        foreach (var owner in new[] { agent.Parent, agent }.OfType<CibResource>())
        {
            foreach (var (name, value) in owner.Meta.InForce)
                meta[name] = new Meta(value, owner.Id);
        }

        return new AgentDefinition
        {
            Id = agent.Id,
            Wrapping = agent.Parent?.Kind switch
            {
                "clone" => Wrapping.Clone,
                "master" => Wrapping.Master,
                "group" => Wrapping.Group,
                _ => Wrapping.None,
            },
            Wrapper = agent.Parent?.Id ?? "",
            Meta = meta,
            Parameters = agent.InheritedParameters.WithReferences.DistinctBy(pair => pair.Key).ToDictionary(),
            ParametersNotFollowed = agent.InheritedParameters.NotFollowed,
            Operations = agent.Operations,
        };
    }

    private static HanaDefinition ToHanaDefinition(CibResource resource)
    {
        var parameters = resource.InheritedParameters;
        var register = parameters["AUTOMATED_REGISTER"] is { Length: > 0 } value ? value : "false";
        return new(resource.Id, parameters["SID"] ?? "", parameters.NotFollowed is null ? register : null);
    }

    private static StorageDefinition? ToStorageDefinition(CibResource resource)
    {
        var isGfs2 = resource.Agent == StorageSetupChecks.FileSystem && resource.Parameters["fstype"] == "gfs2";
        if (!isGfs2 && resource.Agent is not (StorageSetupChecks.Daemon or StorageSetupChecks.LockDaemon))
            return null;
        return new StorageDefinition
        {
            Id = resource.Id,
            Agent = resource.Agent,
            IsGfs2 = isGfs2,
            CloneId = resource.ParentClone?.Id ?? "",
            Operations = resource.Operations,
        };
    }

    private static StorageResource? ToStorageResource(CibResource resource)
    {
        // To the agents, an empty value is the same as none.
        string[] Values(string parameter) =>
            [.. resource.Parameters.All(parameter).Where(value => value.Length > 0).Distinct()];
        return resource.Agent switch
        {
            StorageSetupChecks.FileSystem => new(resource.Id, StorageResourceKind.FileSystem, Values("directory")),
            // The agent mounts that folder here.
            NfsServer when Values("nfs_shared_infodir").Length > 0 =>
                new(resource.Id, StorageResourceKind.FileSystem, ["/var/lib/nfs"]),
            StorageSetupChecks.LockDaemon => new(resource.Id, StorageResourceKind.LockDaemon, []),
            VolumeGroup when Values("vg_access_mode").Contains("lvmlockd") =>
                new(resource.Id, StorageResourceKind.VolumeGroup, Values("vgname")) { Volumes = Values("lvname") },
            _ => null,
        };
    }

    /// <summary>A rule may name the node, and the time at which the constraint ends, instead of attributes.</summary>
    private sealed record LocationConstraint(
        string Id, string Resource, string Node, string Score, DateTimeOffset? Until)
    {
        private static readonly string[] s_movePrefixes = ["cli-ban-", "cli-prefer-", "cli-standby-"];

        public bool IsOfMove => s_movePrefixes.Any(prefix => Id.StartsWith(prefix, StringComparison.Ordinal));

        public bool IsNever => CibScore.Read(Score) == -CibScore.Infinity;

        public static LocationConstraint Read(XmlElement element)
        {
            var onNode = element.GetElementsByTagName("expression").OfType<XmlElement>()
                .LastOrDefault(expression => expression.GetAttribute("attribute") == "#uname");
            var until = element.GetElementsByTagName("date_expression").OfType<XmlElement>()
                .LastOrDefault(expression => expression.GetAttribute("operation") == "lt")?.GetAttribute("end");
            return new LocationConstraint(
                Id: element.GetAttribute("id"),
                Resource: element.GetAttribute("rsc"),
                Node: onNode?.GetAttribute("value") ?? element.GetAttribute("node"),
                Score: element.GetAttribute("score"),
                Until: DateTimeOffset.TryParse(
                    until, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null);
        }
    }
}

/// <summary>A resource, or a group, clone or bundle around it.</summary>
internal sealed record CibResource
{
    /// <summary>The name of its XML element: primitive, group, clone, master or bundle.</summary>
    public required string Kind { get; init; }

    public required string Id { get; init; }

    /// <summary>Class, provider and type, such as ocf:heartbeat:Filesystem or stonith::fence_ipmilan.</summary>
    public required string Agent { get; init; }

    /// <summary>The group or clone in which it is directly.</summary>
    public CibResource? Parent { get; init; }

    /// <summary>The clone in which it is, directly or in a group.</summary>
    public CibResource? ParentClone => Parent?.Kind == "group" ? Parent.Parent : Parent;

    public bool HasTemplate { get; init; }

    public required CibAttributes Parameters { get; init; }

    public required CibAttributes Meta { get; init; }

    public required IReadOnlyList<OperationDefinition> Operations { get; init; }

    /// <summary>A resource inherits the parameters of its group or clone.</summary>
    public CibAttributes InheritedParameters =>
        Parent is null ? Parameters : Parameters.FallBackTo(Parent.Parameters);

    /// <summary>Every attribute that takes effect on it, except the defaults.</summary>
    public IEnumerable<CibAttributes?> AllAttributes => [InheritedParameters, Parent?.Meta, Meta];

    /// <summary>Reads only the element itself, without its template and its parent.</summary>
    public static CibResource Read(XmlElement element)
    {
        var id = element.GetAttribute("id");
        string[] agent = ["class", "provider", "type"];
        return new CibResource
        {
            Kind = element.Name,
            Id = id,
            Agent = string.Join(':', agent.Select(element.GetAttribute)),
            Parameters = CibAttributes.Read(element, "instance_attributes", id),
            Meta = CibAttributes.Read(element, "meta_attributes", id),
            Operations = [.. element["operations"].Children("op").Select(ReadOperation)],
        };
    }

    /// <summary>The same resource with what its template adds. Null if the template is missing.</summary>
    public CibResource MadeFrom(CibResource? template)
    {
        if (template is null)
        {
            var unknown = Parameters with { NotFollowed = $"the template of {Id}" };
            return this with { HasTemplate = true, Parameters = unknown };
        }

        // An operation of the resource replaces that of the template.
        var added = template.Operations.ExceptBy(Operations.Select(operation => operation.Name), added => added.Name);
        return this with
        {
            HasTemplate = true,
            Agent = template.Agent,
            Parameters = Parameters.FallBackTo(template.Parameters),
            Meta = Meta.FallBackTo(template.Meta),
            Operations = [.. Operations, .. added],
        };
    }

    private static OperationDefinition ReadOperation(XmlElement element) => new()
    {
        Name = element.GetAttribute("name"),
        Interval = element.GetAttribute("interval"),
        Timeout = element.GetAttribute("timeout"),
        OnFail = element.GetAttribute("on-fail"),
        Enabled = !CibBoolean.IsFalse(element.GetAttribute("enabled")),
    };
}
