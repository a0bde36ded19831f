using System.Text;
using System.Xml;
using PcmkKpatch.Core.Compatibility;

namespace PcmkKpatch.Compatibility;

/// <summary>
/// The property set of the first release. Its values have the same ids as today, and ids are unique in the CIB. So each
/// value is in one of the two sets. A hold is never moved, because it counts in every set.
/// </summary>
internal static class FirstReleaseSet
{
    public const string Id = "pcmk-kpatch";

    /// <summary>The id of the hold on all nodes in this set.</summary>
    public const string HoldId = $"{Id}-{CibAdmin.HoldName}";

    // In a set of its own, because "hold" of the first release replaces the hold in its set.
    private const string GuardSet = "pcmk-kpatch-upgrade";
    private const string GuardId = $"{GuardSet}-hold";
    private const string Config = "/cib/configuration/crm_config";
    private const string HasToken = $"@id='{Id}' and nvpair[@id='{CibAdmin.TokenId}'";

    /// <summary>Reads the token of either set.</summary>
    public static Token ParseToken(string text, bool isInThisSet) =>
        isInThisSet ? FirstReleaseToken.Parse(text) : Token.Parse(text);

    /// <summary>Looks at the text of a CIB without an XML reader, because each monitor asks this.</summary>
    /// <returns>Whether the token is in this set, and whether anything is left to move or to delete.</returns>
    public static (bool HasToken, bool HasAny) FindIn(ReadOnlySpan<byte> cib)
    {
        var hasGuard = cib.IndexOf(Encoding.UTF8.GetBytes(FirstReleaseNodes.Guard)) >= 0;
        var start = cib.IndexOf(Encoding.UTF8.GetBytes($"<cluster_property_set id=\"{Id}\">"));
        var length = start < 0 ? -1 : cib[start..].IndexOf("</cluster_property_set>"u8);
        if (length < 0)
            return (false, hasGuard);
        var set = cib.Slice(start, length);
        var hasValues = set.IndexOf(" name=\"pcmk-kpatch-"u8) >= 0;
        return (set.IndexOf(" name=\"pcmk-kpatch-token\""u8) >= 0, hasGuard || hasValues);
    }

    /// <summary>As <see cref="CibAdmin.SwapToken"/>, but so that the first release can read the token.</summary>
    public static bool SwapToken(Token from, Token to, CibValue? history)
    {
        // Its text goes into XPath.
        if (from.State == TokenState.Unreadable)
            throw new ToolFailedException(CibAdmin.Name, null, $"the token was not written by this program: {from}");
        var token = new CibValue(CibAdmin.TokenId, FirstReleaseToken.Write(from, to));
        // The history of this node may be in today's set already. Then its next worker publishes it.
        var isHistoryHere = history is not null
            && !CibAdmin.Has($"{Config}/*[@id!='{Id}']/nvpair[@id='{history.Id}']");
        var set = $"<cluster_property_set id=\"{Id}\">{token.Xml}{(isHistoryHere ? history!.Xml : "")}"
            + "</cluster_property_set>";
        var path = $"{Config}/cluster_property_set[{HasToken} and @value='{from.FirstReleaseText}']]";
        return TryWrite("--modify", "--xpath", path, "--xml-text", set);
    }

    /// <summary>Keeps older nodes from starting a run, but only while the token is in this set.</summary>
    public static void PlaceGuard()
    {
        const string Path = $"{Config}[cluster_property_set[{HasToken}]] and not(*/nvpair[@id='{GuardId}'])]";
        const string Guard = $"<crm_config><cluster_property_set id=\"{GuardSet}\"><nvpair id=\"{GuardId}\" "
            + $"name=\"{CibAdmin.HoldName}\" value=\"{FirstReleaseNodes.Guard}\"/></cluster_property_set></crm_config>";
        _ = TryWrite("--modify", "--xpath", Path, "--xml-text", Guard);
    }

    /// <summary>Reads all properties of the cluster.</summary>
    public static Snapshot Read()
    {
        // Your comments are written back.
        using var text = CibAdmin.Query().WithoutHistories();
        var cib = Pacemaker.XmlText.Load(CibAdmin.Name, text, keepsComments: true).DocumentElement!;
        var version = $"@admin_epoch='{cib.Required(CibAdmin.Name, "admin_epoch")}' "
            + $"and @epoch='{cib.Required(CibAdmin.Name, "epoch")}'";
        var config = cib["configuration"]?["crm_config"] ?? throw Pacemaker.XmlText.Incomplete(CibAdmin.Name);
        return new Snapshot(version, config);
    }

    // Returns false if nothing is at the path.
    private static bool TryWrite(params string[] arguments)
    {
        var answer = CibWriter.TryRun(CibAdmin.Name, arguments);
        return answer.ExitCode is 0 or CibAdmin.NoSuchObject
            ? answer.ExitCode == 0
            : throw Tool.Failed(CibAdmin.Name, arguments, answer);
    }

    /// <summary>The properties of the cluster at one moment.</summary>
    /// <param name="version">A condition in XPath that holds until the configuration changes.</param>
    /// <param name="config">The element crm_config.</param>
    internal sealed class Snapshot(string version, XmlElement config)
    {
        /// <summary>The token, if it is in the set of the first release.</summary>
        public Token? Token => Values.Find(pair => pair.GetAttribute("id") == CibAdmin.TokenId) is { } token
            ? FirstReleaseToken.Parse(token.GetAttribute("value"))
            : null;

        public bool HasGuard => Guards.Count > 0;

        /// <summary>Something is left to move or to delete.</summary>
        public bool HasAny => HasGuard || Values.Count > 0;

        /// <summary>The set of the first release, as XML. Null if there is none.</summary>
        public string? Original => FindSet(Id)?.OuterXml;

        private IEnumerable<XmlElement> Pairs => config.Children().SelectMany(set => set.Children("nvpair"));

        private List<XmlElement> Guards =>
            [.. Pairs.Where(pair => pair.GetAttribute("value") == FirstReleaseNodes.Guard)];

        private List<XmlElement> Values =>
        [
            .. FindSet(Id).Children("nvpair")
                .Where(pair => pair.GetAttribute("name").StartsWith($"{Id}-", StringComparison.Ordinal)),
        ];

        /// <summary>A property has that id.</summary>
        public bool Has(string id) => Pairs.Any(pair => pair.GetAttribute("id") == id);

        /// <summary>
        /// Moves the values to today's set, and deletes the guard. No smaller part of the CIB has all three sets, so
        /// this replaces all properties, but only if the configuration has not changed since they were read.
        /// </summary>
        /// <returns>False if it has changed. Then nothing was written.</returns>
        public bool Move()
        {
            foreach (var pair in Values)
            {
                var text = pair.GetAttribute("value");
                var isToken = pair.GetAttribute("id") == CibAdmin.TokenId;
                pair.SetAttribute("value", isToken ? Token!.Text : FirstReleaseWords.TranslateHistory(text));
                (FindSet(CibAdmin.SetId) ?? AddSet(CibAdmin.SetId)).AppendChild(pair);
            }

            Guards.ForEach(guard => guard.ParentNode!.RemoveChild(guard));
            foreach (var set in new[] { FindSet(Id), FindSet(GuardSet) }.Where(set => set is { HasChildNodes: false }))
                config.RemoveChild(set!);
            // The histories of a large cluster are longer than an argument may be.
            using var scratch = new ScratchFolder();
            var file = scratch.At("properties.xml");
            Files.WriteNew(file, config.OuterXml);
            return TryWrite("--replace", "--xpath", $"/cib[{version}]/configuration/crm_config", "--xml-file", file);
        }

        private XmlElement? FindSet(string id) => config.Children().FirstOrDefault(set => set.GetAttribute("id") == id);

        private XmlElement AddSet(string id)
        {
            var set = config.OwnerDocument.CreateElement("cluster_property_set");
            set.SetAttribute("id", id);
            config.AppendChild(set);
            return set;
        }
    }
}
