using System.Text;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Stored;

/// <summary>
/// The property set of the first release. Its values have the same ids as today, and ids are unique in the CIB. So each
/// value is in one of the two sets. <see cref="FirstReleaseMove"/> moves them.
/// </summary>
internal static class FirstReleaseSet
{
    public const string Id = "pcmk-kpatch";

    /// <summary>The id of the hold on all nodes in this set.</summary>
    public const string HoldId = $"{Id}-{CibAdmin.HoldName}";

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
}
