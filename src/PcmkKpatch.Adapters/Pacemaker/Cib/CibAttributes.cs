using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>The name-value pairs of a resource or of the cluster, from all their attribute sets.</summary>
/// <param name="Pairs">All pairs. If a name occurs several times, the first value is in force.</param>
/// <param name="NotFollowed">
/// Names what is not resolved here, so that another value may be in force. Null if everything is resolved.
/// </param>
internal sealed record CibAttributes(IReadOnlyList<KeyValuePair<string, string>> Pairs, string? NotFollowed)
{
    /// <summary>All pairs, and those to which a reference leads. So no name is missing.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> WithReferences { get; init; } = Pairs;

    /// <summary>The value in force for each name.</summary>
    public IReadOnlyDictionary<string, string> InForce =>
        Pairs.DistinctBy(pair => pair.Key).ToDictionary(StringComparer.Ordinal);

    /// <summary>The value in force, or null.</summary>
    public string? this[string name] => All(name).FirstOrDefault();

    /// <summary>All values for that name, not only the one in force.</summary>
    public IEnumerable<string> All(string name) => Pairs.Where(pair => pair.Key == name).Select(pair => pair.Value);

    /// <summary>Adds values for names that have none here.</summary>
    public CibAttributes FallBackTo(CibAttributes other) =>
        new([.. Pairs, .. other.Pairs], NotFollowed ?? other.NotFollowed)
        {
            WithReferences = [.. WithReferences, .. other.WithReferences],
        };

    /// <summary>Reads the attribute sets in an element.</summary>
    /// <param name="parent">The element; null if the CIB does not have it.</param>
    /// <param name="set">The name of the sets.</param>
    /// <param name="owner">Whose attributes they are, for messages.</param>
    public static CibAttributes Read(XmlElement? parent, string set, string owner)
    {
        // Pacemaker prefers this set, and then the last one: make_pairs() in lib/pengine/rules.c.
        const string Preferred = "cib-bootstrap-options";
        List<XmlElement> sets =
            [.. parent.Children(set).Reverse().OrderByDescending(one => one.GetAttribute("id") == Preferred)];
        var pairs = sets.SelectMany(one => one.Children("nvpair")).Where(pair => pair.HasAttribute("value"))
            .Select(pair => KeyValuePair.Create(pair.GetAttribute("name"), pair.GetAttribute("value")));
        // The order of several sets follows from their scores.
        var isResolved = sets.TrueForAll(one =>
            !(one.HasAttribute("score") && sets.Count > 1) && !one.HasAttribute("id-ref")
            && !one.Children().Any(child => child.Name == "rule" || child.HasAttribute("id-ref")));
        return new([.. pairs], isResolved ? null : $"a set of {owner} with a rule, a score or a reference")
        {
            WithReferences = isResolved ? [.. pairs] : [.. sets.SelectMany(FollowReferences)],
        };
    }

    private static IEnumerable<KeyValuePair<string, string>> FollowReferences(XmlElement set) =>
        from pair in Follow(set).Children("nvpair")
        let source = Follow(pair)
        where source.HasAttribute("value")
        let name = (pair.HasAttribute("name") ? pair : source).GetAttribute("name")
        select KeyValuePair.Create(name, source.GetAttribute("value"));

    // The element to which this one refers, or itself.
    private static XmlElement Follow(XmlElement element) => element.GetAttribute("id-ref") is { Length: > 0 } id
        ? element.OwnerDocument.GetElementsByTagName(element.Name).OfType<XmlElement>()
            .FirstOrDefault(other => other.GetAttribute("id") == id) ?? element
        : element;
}
