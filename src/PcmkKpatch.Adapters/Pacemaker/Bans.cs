using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// Our fail counts. Each is set and deleted by its name. "crm_resource --cleanup --operation" would delete all fail
/// counts of the cluster: attrd_failure_regex() in daemons/attrd/attrd_utils.c.
/// </summary>
internal static class Bans
{
    private const string Attributes = "transient_attributes";
    private const string IsCount = $"starts-with(@name,'{Ban.Prefix}')";

    // An older node deletes a value by making it empty: see CibDocument.
    private const string IsBan = $"{IsCount} and contains(@name,'{Ban.Suffix}') and @value!=''";

    /// <exception cref="ToolFailedException">A tool failed, or this node must not write.</exception>
    public static void Set(IEnumerable<Ban> bans) => Write(bans, "--update=INFINITY", deadline: null);

    /// <inheritdoc cref="Set"/>
    public static void Lift(IEnumerable<Ban> bans, TimeSpan? deadline = null) => Write(bans, "--delete", deadline);

    /// <summary>Those of all nodes.</summary>
    public static IReadOnlyList<Ban> Read() =>
        [.. ReadCounts(IsBan).Select(count => Ban.Parse(count.Name, count.Node)).OfType<Ban>()];

    /// <summary>Both questions of the agent's monitor in one process. This needs no XML reader.</summary>
    /// <param name="node">This node.</param>
    /// <param name="holder">The node that has the token, or null.</param>
    /// <param name="deadline">How long the tool may take.</param>
    public static RunTraces ReadTraces(string node, string? holder, TimeSpan deadline)
    {
        var bans = $"/cib/status/node_state[@uname=\"{node}\"]/{Attributes}/*/nvpair[{IsBan}]";
        // Since Pacemaker 2.1.7, this is a time, or 0.
        var offline = $"/cib/status/node_state[@uname=\"{holder}\" and (@crmd='offline' or @crmd='0')]";
        var tags = CibAdmin.QueryTags(holder is null ? bans : $"{bans} | {offline}", deadline) ?? "";
        var found = tags.Split(" name=\"").Skip(1).Select(rest => Ban.Parse(rest.Split('"')[0], node));
        return new(tags.Contains("<node_state ", StringComparison.Ordinal), [.. found.OfType<Ban>()]);
    }

    /// <summary>
    /// The failures that services really had. crm_mon only shows the sum with our bans, so each INFINITY is counted
    /// again. A ban may have been lifted since crm_mon ran, so this does not look for bans.
    /// </summary>
    public static IReadOnlyList<FailCount> LeaveOut(IReadOnlyList<FailCount> failures)
    {
        if (failures.All(failure => failure.Count < CibScore.Infinity))
            return failures;
        var real = ReadCounts(IsCount).Where(count => Ban.Parse(count.Name, count.Node) is null)
            .ToLookup(count => (count.Name[Ban.Prefix.Length..].Split('#', ':')[0], count.Node), count => count.Value);
        FailCount CountAgain(FailCount failure) =>
            failure with { Count = Math.Min(real[(failure.Resource, failure.Node)].Sum(), CibScore.Infinity) };
        return
        [
            .. failures.Select(failure => failure.Count < CibScore.Infinity ? failure : CountAgain(failure))
                .Where(failure => failure.Count > 0),
        ];
    }

    private static void Write(IEnumerable<Ban> bans, string change, TimeSpan? deadline)
    {
        var all = bans.ToList();
        if (all.Count > 0)
            CibWriter.RequireMembership();
        foreach (var ban in all)
            Tool.Run("attrd_updater", [$"--node={ban.Node}", $"--name={ban.Attribute}", change], deadline);
    }

    // The states of the nodes have their names, but also their histories. The id of a remote node is its name.
    private static List<(string Node, string Name, int Value)> ReadCounts(string condition)
    {
        var found = CibAdmin.QueryPath(
            $"/cib/configuration/nodes | /cib/status/node_state/{Attributes}[*/nvpair[{condition}]]");
        var nodes = found.SelectMany(element => element.Children("node")).ToList();
        string NameOf(string id) => nodes.Find(node => node.GetAttribute("id") == id)?.GetAttribute("uname") ?? id;
        var counts =
            from owner in found
            where owner.Name == Attributes
            from pair in owner.GetElementsByTagName("nvpair").OfType<XmlElement>()
            let name = pair.GetAttribute("name")
            let value = CibScore.Read(pair.GetAttribute("value")) ?? 0
            where name.StartsWith(Ban.Prefix, StringComparison.Ordinal) && value > 0
            select (NameOf(owner.GetAttribute("id")), name, value);
        return [.. counts];
    }
}
