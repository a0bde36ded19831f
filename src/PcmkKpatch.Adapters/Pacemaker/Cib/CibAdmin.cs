using System.Security;
using System.Xml;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Pacemaker;

/// <summary>cibadmin: reads the CIB and changes it atomically.</summary>
internal static class CibAdmin
{
    public const string Name = "cibadmin";

    /// <summary>The id of the token's nvpair.</summary>
    public const string TokenId = "pcmk-kpatch-token";

    /// <summary>The id of the nvpair with the failure of a parked or halted token.</summary>
    public const string FailureId = "pcmk-kpatch-failure";

    /// <summary>The id of the nvpair that requests a rehearsal.</summary>
    public const string RehearsalId = "pcmk-kpatch-rehearsal";

    /// <summary>The id of the nvpair with the ends of the last updates.</summary>
    public const string LogId = "pcmk-kpatch-update-log";

    /// <summary>The id of each nvpair with a node's last runs begins with this.</summary>
    public const string HistoryPrefix = "pcmk-kpatch-history-";

    /// <summary>The id of each nvpair with a quarantine begins with this.</summary>
    public const string QuarantinePrefix = "pcmk-kpatch-quarantine-";

    /// <summary>The name of a hold: a cluster property for all nodes, or a permanent attribute of one node.</summary>
    public const string HoldName = "kpatch-hold";

    /// <summary>The id of our property set. Ids are unique, so it is none that you would give a resource.</summary>
    public const string SetId = "pcmk-kpatch-properties";

    /// <summary>Exit codes of Pacemaker's crm_exit_t, as tried on 2.0.5, 2.1.5 and 3.0.</summary>
    public const int NoSuchObject = 105;

    private const int AlreadyExists = 108;

    private const string SetPath = $"//crm_config/cluster_property_set[@id='{SetId}'";
    private const string TokenPath = $"{SetPath}]/nvpair[@id='{TokenId}'";
    private const string OurSets = $"//crm_config/cluster_property_set[@id='{SetId}' or @id='{FirstReleaseSet.Id}'";
    private const string RehearsalPath = $"{OurSets}]/nvpair[@id='{RehearsalId}'";

    /// <summary>Reads the whole CIB.</summary>
    public static CibDocument Query()
    {
        string[] arguments = ["--query"];
        var answer = Tool.TryRun(Name, arguments);
        return answer.ExitCode switch
        {
            0 => new CibDocument(answer.Bytes),
            CrmMon.Disconnected => throw CrmMon.NotRunning(Name),
            _ => throw Tool.Failed(Name, arguments, answer),
        };
    }

    /// <summary>A text that changes with each change of the CIB: its first tag, with its version.</summary>
    public static string QueryVersion() => Tool.Run(Name, ["--query", "--no-children", "--xpath", "/cib"]);

    /// <summary>Reads the standby attributes of a node, the transient and the permanent one.</summary>
    public static Standby QueryStandby(string node)
    {
        // A run asks this at most steps, so do not read the whole CIB. In double quotes, a name may have an apostrophe.
        var configured = $"/cib/configuration/nodes/node[@uname=\"{node}\"]";
        // While the cluster starts, attrd may write a state before the controller does. It has no name yet.
        var isState = $"@uname=\"{node}\" or (not(@uname) and @id={configured}/@id)";
        var found = QueryPath($"{configured} | /cib/status/node_state[{isState}]/transient_attributes");
        // An older node has deleted it: see CibDocument.
        static bool IsDeleted(XmlElement pair) =>
            pair.GetAttribute("value").Length == 0 && pair.HasAttribute("__delete__");

        string? Read(string owner)
        {
            var pairs = found.Where(element => element.Name == owner).SelectMany(one => FindPairs(one, "standby"));
            return pairs.LastOrDefault(pair => !IsDeleted(pair))?.GetAttributeNode("value")?.Value;
        }

        return new Standby(Transient: Read("transient_attributes"), Permanent: Read("node"));
    }

    /// <summary>Reads the token. Null if there is none.</summary>
    public static Token? QueryToken()
    {
        const string OldSet = $"//crm_config/*[@id='{FirstReleaseSet.Id}' and nvpair[@id='{TokenId}']]";
        var found = QueryPath($"{TokenPath} or @id='{FailureId}'] | {OldSet}");
        return FindToken(found.SelectMany(one => one.Name == "nvpair" ? [one] : FindPairs(one)));
    }

    private static Token? FindToken(IEnumerable<XmlElement> pairs)
    {
        XmlElement? Find(string id) => pairs.LastOrDefault(pair => pair.GetAttribute("id") == id);
        if (Find(TokenId) is not { } token)
            return null;
        var isOld = (token.ParentNode as XmlElement)?.GetAttribute("id") == FirstReleaseSet.Id;
        return FirstReleaseSet.ParseToken(ReadValue(token).Text, isOld).With(Find(FailureId)?.GetAttribute("value"));
    }

    /// <summary>Reads the text of the requested rehearsal. Null if none is requested.</summary>
    public static string? QueryRehearsal() => QueryValue(RehearsalPath);

    /// <summary>Reads a value in our property set. Null if there is none.</summary>
    public static string? QueryOwn(string id) => QueryValue($"{SetPath}]/nvpair[@id='{id}'");

    private static string? QueryValue(string path) =>
        QueryPath(path + "]") is [.., var found] ? found.Required(Name, "value") : null;

    /// <summary>Something is at that path. This needs no XML reader, so the agent can ask it.</summary>
    public static bool Has(string path, TimeSpan? deadline = null) => QueryTags(path, deadline) is not null;

    /// <summary>The elements at that path, without their children. Null if there are none.</summary>
    public static string? QueryTags(string path, TimeSpan? deadline = null)
    {
        string[] arguments = ["--query", "--no-children", "--xpath", path];
        var answer = Tool.TryRun(Name, arguments, deadline);
        return answer.ExitCode switch
        {
            0 => answer.Output,
            NoSuchObject => null,
            CrmMon.Disconnected => throw CrmMon.NotRunning(Name),
            _ => throw Tool.Failed(Name, arguments, answer),
        };
    }

    /// <summary>The elements at that path.</summary>
    public static IReadOnlyList<XmlElement> QueryPath(string path)
    {
        string[] arguments = ["--query", "--xpath", path];
        var answer = Tool.TryRun(Name, arguments);
        return answer.ExitCode switch
        {
            0 => ReadElements(answer.OpenOutput()),
            NoSuchObject => [],
            CrmMon.Disconnected => throw CrmMon.NotRunning(Name),
            _ => throw Tool.Failed(Name, arguments, answer),
        };
    }

    // If there are several, another element is around them: cib_process_xpath() in lib/cib/cib_ops.c.
    private static IReadOnlyList<XmlElement> ReadElements(TextReader answer)
    {
        var root = XmlText.Load(Name, answer).DocumentElement!;
        return root.Name == "xpath-query" ? [.. root.Children()] : [root];
    }

    // The nvpairs in a set of properties or in a node: all, or those with that name.
    private static IEnumerable<XmlElement> FindPairs(XmlElement owner, string? name = null) =>
        owner.GetElementsByTagName("nvpair").OfType<XmlElement>()
            .Where(pair => name is null || pair.GetAttribute("name") == name);

    /// <summary>Everything that pcmk-kpatch stores in the CIB.</summary>
    /// <param name="Token">The token, or null.</param>
    /// <param name="Rehearsal">The requested rehearsal, or null.</param>
    /// <param name="Holds">All holds.</param>
    /// <param name="Histories">What each node wrote about its last runs.</param>
    /// <param name="InOurStandby">The nodes that a run put in standby.</param>
    /// <param name="Quarantines">The patches that no node loads.</param>
    internal sealed record Ours(
        Token? Token,
        RehearsalRequest? Rehearsal,
        IReadOnlyList<StoredHold> Holds,
        IReadOnlyList<string> Histories,
        IReadOnlyList<string> InOurStandby,
        IReadOnlyList<Quarantine> Quarantines)
    {
        /// <inheritdoc cref="HoldsView.Unreadable"/>
        public IReadOnlyList<string> Unreadable { get; init; } = [];

        /// <summary>The requested update, or null.</summary>
        public UpdateRequest? Update { get; init; }

        /// <summary>How the last ones have ended.</summary>
        public UpdateLog Log { get; init; } = UpdateLog.Empty;
    }

    /// <summary>Reads everything that pcmk-kpatch stores in the CIB, with one process.</summary>
    public static Ours QueryOurs()
    {
        const string Holds = $"nvpair[@name='{HoldName}']";
        const string OurStandby = $"nvpair[@name='standby' and @value='{Standby.OurValue}']";
        const string Nodes = $"//nodes/node[instance_attributes/{Holds} or instance_attributes/{OurStandby}]";
        return FindOurs(QueryPath($"{OurSets} or {Holds}] | {Nodes}"));
    }

    /// <summary>The same together with the rest of the configuration, which may be large.</summary>
    public static (Ours Ours, Fact<Cib> Cib) QueryConfiguration()
    {
        var whole = QueryPath("/cib/configuration") is [var only] ? only : throw XmlText.Incomplete(Name);
        var ours = FindOurs([.. whole["crm_config"].Children(), .. whole["nodes"].Children()]);
        return (ours, Fact.Try(() => Cib.Of(whole)));
    }

    // Among these sets of properties and nodes.
    private static Ours FindOurs(IReadOnlyList<XmlElement> found)
    {
        var sets = found.Where(element => element.GetAttribute("id") is SetId or FirstReleaseSet.Id).ToList();
        var values = sets.SelectMany(set => FindPairs(set)).Select(ReadValue).ToList();
        var inOurStandby = found.Where(element => element.Name == "node")
            .Where(node => FindPairs(node, "standby").Any(pair => pair.GetAttribute("value") == Standby.OurValue));
        string? Find(string id) => values.FindLast(value => value.Id == id)?.Text;
        IEnumerable<string> FindAll(string prefix) =>
            values.Where(value => value.Id.StartsWith(prefix, StringComparison.Ordinal)).Select(value => value.Text);
        return new Ours(
            FindToken(sets.SelectMany(set => FindPairs(set))),
            Find(RehearsalId) is { } request ? RehearsalRequest.Parse(request) : null,
            [.. found.SelectMany(ReadHolds)],
            [.. FindAll(HistoryPrefix).Select(FirstReleaseWords.TranslateHistory)],
            [.. inOurStandby.Select(node => node.Required(Name, "uname"))],
            [.. FindAll(QuarantinePrefix).Select(Quarantine.Parse).OfType<Quarantine>()])
        {
            Unreadable = [.. values.Where(IsUnreadable).Select(value => value.Id)],
            Update = Find(CibUpdates.Id) is { } update ? UpdateRequest.Parse(update) : null,
            Log = UpdateLog.Parse(Find(LogId)),
        };
    }

    private static bool IsUnreadable(CibValue value) => value.Id.StartsWith(QuarantinePrefix, StringComparison.Ordinal)
        ? value.Text != Quarantine.Cleared && Quarantine.Parse(value.Text) is null
        : value.Id.StartsWith(HistoryPrefix, StringComparison.Ordinal) && NodeHistory.Parse(value.Text) is null;

    private static CibValue ReadValue(XmlElement pair) => new(pair.Required(Name, "id"), pair.Required(Name, "value"));

    // A hold of all nodes is a cluster property.
    private static IEnumerable<StoredHold> ReadHolds(XmlElement owner)
    {
        var node = owner.Name == "node" ? owner.Required(Name, "uname") : null;
        return FindPairs(owner, HoldName).Select(ReadValue).Where(value => value.Text != FirstReleaseNodes.Guard)
            .Select(value => StoredHold.Of(node, value.Id, value.Text));
    }

    /// <summary>Places a hold on a node, or on all nodes if it is null. It replaces the hold that is there.</summary>
    public static void UpdateHold(string? node, string text)
    {
        string[] where = node is null
            ? ["--type", "crm_config", "--set-name", SetId]
            : ["--node", node, "--lifetime", "forever"];
        CibWriter.Run("crm_attribute", [.. where, "--name", HoldName, "--update", text]);
    }

    /// <summary>
    /// Deletes one hold by its id, because crm_attribute deletes neither of two holds with the same name. The hold of a
    /// node is not deleted with cibadmin: since 2.1.7, each change that cibadmin makes to the nodes starts an election
    /// (do_cib_updated() in daemons/controld/controld_cib.c).
    /// </summary>
    public static void DeleteHold(StoredHold hold)
    {
        // crm_attribute does not find a node with an apostrophe in its name.
        if (hold.Node is { } node && !node.Contains('\'', StringComparison.Ordinal))
        {
            string[] where = ["--node", node, "--lifetime", "forever", "--name", HoldName, "--id", hold.Id];
            CibWriter.Run("crm_attribute", [.. where, "--delete"]);
            return;
        }

        Delete(hold.Id);
    }

    /// <summary>Deletes the nvpair with that id, if it exists.</summary>
    public static void Delete(string id) =>
        CibWriter.Run(Name, ["--delete", "--xml-text", $"<nvpair id=\"{Escape(id)}\"/>"]);

    /// <summary>Writes a value, or replaces it.</summary>
    /// <returns>False if our property set is missing: then no run was ever started in this cluster.</returns>
    public static bool Put(CibValue value) => PutAt($"{SetPath}]", value);

    /// <summary>Deletes that request. cibadmin reports success even if there is another one, or none.</summary>
    public static void DeleteRehearsal(string value) =>
        CibWriter.Run(Name, ["--delete", "--xpath", $"{RehearsalPath} and @value='{value}']"]);

    /// <summary>
    /// Keeps our own agent off a node. The cluster does not probe for it there either: the agent is about to be
    /// removed.
    /// </summary>
    public static void KeepOff(string id, string resource, string node) => CibWriter.Run(Name,
    [
        "--modify", "--allow-create", "-o", "constraints", "--xml-text",
        $"<rsc_location id=\"{id}\" rsc=\"{Escape(resource)}\" node=\"{Escape(node)}\" score=\"-INFINITY\""
            + " resource-discovery=\"never\"/>",
    ]);

    /// <summary>Keeps our own agent off a node until that time, as "crm_resource --ban --lifetime" does.</summary>
    public static void KeepOffUntil(DateTimeOffset end, string id, string resource, string node)
    {
        var time = end.ToString("u");
        CibWriter.Run(Name,
        [
            "--modify", "--allow-create", "-o", "constraints", "--xml-text",
            $"<rsc_location id=\"{id}\" rsc=\"{Escape(resource)}\">"
                + $"<rule id=\"{id}-rule\" score=\"-INFINITY\" boolean-op=\"and\">"
                + $"<expression id=\"{id}-node\" attribute=\"#uname\" operation=\"eq\" value=\"{Escape(node)}\"/>"
                + $"<date_expression id=\"{id}-end\" operation=\"lt\" end=\"{time}\"/></rule></rsc_location>",
        ]);
    }

    /// <summary>Deletes such a constraint, if it exists.</summary>
    public static void LiftKeepOff(string id) =>
        CibWriter.Run(Name, ["--delete", "-o", "constraints", "--xml-text", $"<rsc_location id=\"{id}\"/>"]);

    private static string Escape(string text) => SecurityElement.Escape(text);

    private static string SetXml(params CibValue[] values) => $"<cluster_property_set id=\"{SetId}\">"
        + $"{string.Concat(values.Select(value => value.Xml))}</cluster_property_set>";

    private static bool PutAt(string path, params CibValue[] values) =>
        CibWriter.TryAt("--modify", path, "--xml-text", SetXml(values));

    /// <summary>Writes a value if there is none, and the others with it.</summary>
    public static bool Create(CibValue value, params CibValue[] others)
    {
        bool Add() => PutAt($"{SetPath} and not(nvpair[@id='{value.Id}'])]", [value, .. others]);
        // If our property set exists, "--create" fails, and every node logs an error. Another node may have created
        // the set meanwhile.
        return Add() || (!Has($"{SetPath}]") && CreateSet([value, .. others])) || Add();
    }

    // False if it exists already.
    private static bool CreateSet(CibValue[] values)
    {
        string[] arguments = ["--create", "-o", "crm_config", "--xml-text", SetXml(values)];
        var answer = CibWriter.TryRun(Name, arguments);
        return answer.ExitCode switch
        {
            0 => true,
            AlreadyExists when Has($"{SetPath}]") => false,
            _ => throw Tool.Failed(Name, arguments, answer),
        };
    }

    /// <summary>One try of <see cref="CibStore.Swap"/>. Both texts need no escaping.</summary>
    /// <returns>False if it had another text and was not changed.</returns>
    public static bool Swap(string id, string? from, string? to, params CibValue[] others)
    {
        if (from is null)
            return to is null || Create(new CibValue(id, to), others);
        var isOld = $"nvpair[@id='{id}' and @value='{from}']";
        if (to is not null)
            return PutAt($"{SetPath} and {isOld}]", [new(id, to), .. others]);
        // cibadmin reports success even if there was nothing to delete.
        CibWriter.Run(Name, ["--delete", "--xpath", $"{SetPath}]/{isOld}"]);
        return QueryOwn(id) is null;
    }
}
