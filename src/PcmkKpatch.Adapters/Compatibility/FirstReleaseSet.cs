using System.Text;
using PcmkKpatch.Core.Compatibility;

namespace PcmkKpatch.Compatibility;

/// <summary>
/// The property set of the first release. Its values have the same ids as today, and ids are unique in the CIB. So each
/// value is in one of the two sets. <see cref="FirstReleaseMove"/> moves them.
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
        var isUnfinished = cib.IndexOf(Encoding.UTF8.GetBytes(FirstReleaseNodes.Guard)) >= 0
            || cib.IndexOf(Encoding.UTF8.GetBytes($"{FirstReleaseMove.CopySuffix}\" name=\"")) >= 0;
        var start = cib.IndexOf(Encoding.UTF8.GetBytes($"<cluster_property_set id=\"{Id}\">"));
        var length = start < 0 ? -1 : cib[start..].IndexOf("</cluster_property_set>"u8);
        if (length < 0)
            return (false, isUnfinished);
        var set = cib.Slice(start, length);
        var hasValues = set.IndexOf(" name=\"pcmk-kpatch-"u8) >= 0;
        return (set.IndexOf(" name=\"pcmk-kpatch-token\""u8) >= 0, isUnfinished || hasValues);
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
        return CibWriter.TryAt("--modify", path, "--xml-text", set);
    }

    /// <summary>Keeps older nodes from starting a run, but only while the token is in this set.</summary>
    public static void PlaceGuard()
    {
        const string Path = $"{Config}[cluster_property_set[{HasToken}]] and not(*/nvpair[@id='{GuardId}'])]";
        const string Guard = $"<crm_config><cluster_property_set id=\"{GuardSet}\"><nvpair id=\"{GuardId}\" "
            + $"name=\"{CibAdmin.HoldName}\" value=\"{FirstReleaseNodes.Guard}\"/></cluster_property_set></crm_config>";
        _ = CibWriter.TryAt("--modify", Path, "--xml-text", Guard);
    }
}
