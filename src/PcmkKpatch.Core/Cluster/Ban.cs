namespace PcmkKpatch.Core.Cluster;

/// <summary>
/// A fail count of ours. It keeps a service off a node that has a bad change, until the service has started elsewhere.
/// </summary>
public sealed record Ban(string Resource, string Node)
{
    /// <summary>The attribute of every fail count begins like this, followed by the resource.</summary>
    public const string Prefix = "fail-count-";

    /// <summary>
    /// No agent has an operation of this name. But the scheduler adds up all attributes of this form: see
    /// pe_get_failcount() in lib/pengine/failcounts.c.
    /// </summary>
    public const string Suffix = "#kpatch_0";

    /// <summary>The transient node attribute. It is no setting, and is gone when its node leaves the cluster.</summary>
    public string Attribute => Prefix + Resource + Suffix;

    /// <summary>Null if it is any other attribute.</summary>
    public static Ban? Parse(string attribute, string node) =>
        attribute.StartsWith(Prefix, StringComparison.Ordinal) && attribute.EndsWith(Suffix, StringComparison.Ordinal)
            ? new(attribute[Prefix.Length..^Suffix.Length], node)
            : null;

    public override string ToString() => $"{Resource} off {Node}";
}
