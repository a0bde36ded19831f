using System.Xml;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Stored;

/// <summary>
/// The properties of the cluster at one moment, and their move to today's set. The token moves in one atomic change,
/// because its whole set is replaced by one with today's id. If both sets exist, the values of the one without the
/// token are first copied under other ids, and then deleted. So no value is ever missing, and any node can continue
/// after a crash. Each change only succeeds if the configuration is still the one that was read.
/// </summary>
/// <remarks>
/// To replace all of crm_config would take one change. But cib_process_xpath() in lib/cib/cib_ops.c would put it at the
/// end of the configuration, and the agent only reads the beginning.
/// </remarks>
internal sealed class FirstReleaseMove
{
    /// <summary>The id of a copy ends with this.</summary>
    public const string CopySuffix = ".moving";

    // Copy, delete, replace, and delete the guard. Then a node may have created today's set again.
    private const int MostChanges = 8;

    private readonly string _path;
    private readonly XmlElement _config;

    private FirstReleaseMove(string path, XmlElement config) => (_path, _config) = (path, config);

    /// <summary>The token, if it is in the set of the first release.</summary>
    public Token? Token => OldValues.Find(pair => IdOf(pair) == CibAdmin.TokenId) is { } token
        ? FirstReleaseToken.Parse(ValueOf(token))
        : null;

    /// <summary>Something is left to move or to delete.</summary>
    public bool HasAny => Guard is not null || OldValues.Count > 0 || Pairs.Any(IsCopy);

    /// <summary>The set of the first release, as XML. Null if it has nothing to move.</summary>
    public string? Original => OldValues.Count > 0 ? FindSet(FirstReleaseSet.Id)!.OuterXml : null;

    private IEnumerable<XmlElement> Pairs => _config.Children().SelectMany(set => set.Children("nvpair"));

    private XmlElement? Guard => Pairs.FirstOrDefault(pair => ValueOf(pair) == FirstReleaseNodes.Guard);

    // Without the hold, which counts in every set.
    private List<XmlElement> OldValues =>
    [
        .. FindSet(FirstReleaseSet.Id).Children("nvpair")
            .Where(pair => pair.GetAttribute("name").StartsWith("pcmk-kpatch-", StringComparison.Ordinal)),
    ];

    public static FirstReleaseMove Read()
    {
        using var text = CibAdmin.Query().WithoutHistories();
        var cib = Pacemaker.XmlText.Load(CibAdmin.Name, text).DocumentElement!;
        var version = $"@admin_epoch='{cib.Required(CibAdmin.Name, "admin_epoch")}' "
            + $"and @epoch='{cib.Required(CibAdmin.Name, "epoch")}'";
        var config = cib["configuration"]?["crm_config"] ?? throw Pacemaker.XmlText.Incomplete(CibAdmin.Name);
        return new FirstReleaseMove($"/cib[{version}]/configuration/crm_config", config);
    }

    /// <summary>A property has that id.</summary>
    public bool Has(string id) => Pairs.Any(pair => IdOf(pair) == id);

    /// <summary>Moves the values to today's set, and deletes the guard.</summary>
    /// <returns>False if the configuration was changed meanwhile. Then decide again.</returns>
    public bool Move()
    {
        var (now, token) = (this, Token);
        for (var changes = 0; changes < MostChanges && now.HasAny; changes++)
        {
            if ((now.Token is not null && now.Token != token) || !now.Advance())
                return false;
            now = Read();
        }

        return !now.HasAny;
    }

    /// <summary>Makes the next change of the move. After that, read the properties again.</summary>
    public bool Advance()
    {
        var hasToken = Token is not null;
        var (from, to) = hasToken ? (CibAdmin.SetId, FirstReleaseSet.Id) : (FirstReleaseSet.Id, CibAdmin.SetId);
        var leaving = hasToken ? [.. FindSet(from).Children("nvpair")] : OldValues;
        bool IsCopied(XmlElement pair) =>
            FindSet(to).Children().Any(copy => IdOf(copy) == IdOf(pair) + CopySuffix && ValueOf(copy) == ValueOf(pair));
        if (!leaving.TrueForAll(IsCopied))
        {
            var copies = leaving.Select(pair => Copy(pair, IdOf(pair) + CopySuffix, ValueOf(pair)));
            return Write("--modify", _path, $"<crm_config>{SetXml(to, copies)}</crm_config>");
        }

        if (FindSet(from) is { } source && (hasToken || leaving.Count > 0))
            return ReplaceSet(from, from, [.. source.Children("nvpair").Except(leaving)]);
        if (hasToken || FindSet(to).Children().Any(IsCopy))
            return ReplaceSet(to, CibAdmin.SetId, [.. Translate(FindSet(to)!)]);
        var guarded = (XmlElement)Guard!.ParentNode!;
        return ReplaceSet(IdOf(guarded), IdOf(guarded), [.. guarded.Children().Where(pair => pair != Guard)]);
    }

    // Gives each value its final id and today's words. If a value was written again since it was copied, that counts.
    private IEnumerable<XmlElement> Translate(XmlElement set)
    {
        const string HoldId = $"{CibAdmin.SetId}-{CibAdmin.HoldName}";
        var hasNewHold = Has(HoldId) || Has(HoldId + CopySuffix);
        string FinalId(XmlElement pair) => IdOf(pair) == FirstReleaseSet.HoldId && !hasNewHold
            ? HoldId
            : IdOf(pair).Replace(CopySuffix, "", StringComparison.Ordinal);
        string FinalValue(XmlElement pair) => IdOf(pair) switch
        {
            CibAdmin.TokenId => Token?.Text ?? ValueOf(pair),
            var id when id.StartsWith(CibAdmin.HistoryPrefix, StringComparison.Ordinal) =>
                FirstReleaseWords.TranslateHistory(ValueOf(pair)),
            _ => ValueOf(pair),
        };
        return set.Children("nvpair").OrderBy(IsCopy).DistinctBy(FinalId)
            .Select(pair => Copy(pair, FinalId(pair), FinalValue(pair)));
    }

    private bool ReplaceSet(string id, string newId, List<XmlElement> pairs)
    {
        var path = $"{_path}/cluster_property_set[@id='{id}']";
        if (pairs.Count > 0)
            return Write("--replace", path, SetXml(newId, pairs));
        // cibadmin reports success even if nothing is at the path. The next read shows that.
        return CibWriter.TryAt("--delete", path);
    }

    // The histories of a large cluster are longer than an argument may be.
    private static bool Write(string operation, string path, string xml)
    {
        using var scratch = new ScratchFolder();
        var file = scratch.At("properties.xml");
        Files.WriteNew(file, xml);
        return CibWriter.TryAt(operation, path, "--xml-file", file);
    }

    private static string SetXml(string id, IEnumerable<XmlElement> pairs) =>
        $"<cluster_property_set id=\"{id}\">{string.Concat(pairs.Select(one => one.OuterXml))}</cluster_property_set>";

    private static XmlElement Copy(XmlElement pair, string id, string value)
    {
        var copy = (XmlElement)pair.CloneNode(deep: false);
        copy.SetAttribute("id", id);
        copy.SetAttribute("value", value);
        return copy;
    }

    private static bool IsCopy(XmlElement pair) => IdOf(pair).EndsWith(CopySuffix, StringComparison.Ordinal)
        && IdOf(pair).StartsWith("pcmk-kpatch-", StringComparison.Ordinal);

    private static string IdOf(XmlElement element) => element.GetAttribute("id");

    private static string ValueOf(XmlElement pair) => pair.GetAttribute("value");

    private XmlElement? FindSet(string id) => _config.Children().FirstOrDefault(set => IdOf(set) == id);
}
