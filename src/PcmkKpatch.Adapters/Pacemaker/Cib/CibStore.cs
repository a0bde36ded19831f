namespace PcmkKpatch.Pacemaker;

/// <summary>Compare-and-set for the values that several nodes change: the token, and your requests.</summary>
internal static class CibStore
{
    /// <summary>Changes a value if it is still the old one. Null stands for none.</summary>
    /// <param name="id">The id of its nvpair.</param>
    /// <param name="from">The old text.</param>
    /// <param name="to">The new text.</param>
    /// <param name="others">They are written in the same change, unless the value is deleted.</param>
    /// <returns>False if it had another text and was not changed.</returns>
    /// <exception cref="ToolFailedException">The value may have been changed or not.</exception>
    public static bool Swap(string id, string? from, string? to, params CibValue[] others)
    {
        // Both texts go into XPath and XML unescaped. This program never writes these characters. As XPath, such a text
        // could match any value.
        if ((from + to).IndexOfAny(['\'', '"', '<', '&']) >= 0)
            throw new ToolFailedException(CibAdmin.Name, null, $"{id} was not written by this program: {from}");
        try
        {
            return CibAdmin.Swap(id, from, to, others);
        }
        catch (ToolFailedException)
        {
            // The change may have been made although its answer was lost. The same change again is harmless. If it
            // finds another text, that text shows whether the first change was made.
            return CibAdmin.Swap(id, from, to, others) || CibAdmin.QueryOwn(id) == to;
        }
    }
}
