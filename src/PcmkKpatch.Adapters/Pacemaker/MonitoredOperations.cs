using System.Globalization;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>The element node_history of crm_mon: the monitors and the failures of each resource on each node.</summary>
internal sealed class MonitoredOperations
{
    private const string Name = "crm_mon";

    // OCF_RUNNING_PROMOTED.
    private const string Promoted = "8";

    private readonly HashSet<string> _monitoredWhilePromoted = [];
    private readonly Dictionary<(string Resource, string Node), TimeSpan> _intervals = [];
    private (string Resource, string Node) _place = ("", "");

    public List<FailCount> Failures { get; } = [];

    public void Visit(XmlReader element)
    {
        if (element.Name == "node")
            _place = ("", element.Required(Name, "name"));
        else if (element.Name == "resource_history")
            VisitResource(element);
        // Only a repeated operation has an interval.
        else if (element.GetAttribute("interval") is { } interval)
            VisitMonitor(element, interval);
    }

    public ResourceView Complete(ResourceView resource) => resource with
    {
        HasPromotedMonitor = _monitoredWhilePromoted.Contains(resource.Id),
        MonitorInterval = resource.Nodes is [var node, ..] && _intervals.TryGetValue((resource.Id, node), out var time)
            ? time
            : null,
    };

    private void VisitResource(XmlReader element)
    {
        _place.Resource = element.GetAttribute("id")?.Split(':')[0] ?? "";
        if (element.GetAttribute("fail-count") is not { } count)
            return;
        var failure = FailCounts.Of(_place.Resource, _place.Node, count, element.Required(Name, "migration-threshold"));
        if (failure.Count > 0)
            Failures.Add(failure);
    }

    private void VisitMonitor(XmlReader element, string interval)
    {
        if (element.GetAttribute("rc") == Promoted)
            _monitoredWhilePromoted.Add(_place.Resource);
        if (long.TryParse(interval.TrimEnd('m', 's'), CultureInfo.InvariantCulture, out var milliseconds)
            && TimeSpan.FromMilliseconds(milliseconds) is var time
            && time < _intervals.GetValueOrDefault(_place, TimeSpan.MaxValue))
            _intervals[_place] = time;
    }
}

/// <summary>
/// The failures that the cluster counts. The usual output of crm_mon lacks those of a resource that was only probed on
/// its node: node_history_list() in lib/pengine/pe_output.c.
/// </summary>
internal static class FailCounts
{
    private const string Name = "crm_mon";
    private const int Infinity = 1_000_000;

    public static IReadOnlyList<FailCount> Ask() =>
        Bans.LeaveOut(Read(Tool.Run(Name, ["-1", "--output-as=xml", "--exclude=all", "--include=failcounts"])));

    /// <exception cref="ToolFailedException">The output is malformed or incomplete.</exception>
    public static IReadOnlyList<FailCount> Read(string xml)
    {
        var counts =
            from node in XmlText.LoadOutput(Name, xml)["node_history"].Children("node")
            from resource in node.Children("resource_history")
            where resource.HasAttribute("fail-count")
            select Of(
                resource.Required(Name, "id"), node.Required(Name, "name"), resource.GetAttribute("fail-count"),
                resource.Required(Name, "migration-threshold"));
        return [.. counts];
    }

    /// <exception cref="ToolFailedException">A number is none.</exception>
    public static FailCount Of(string instance, string node, string count, string threshold) =>
        new(instance.Split(':')[0], node, Number(count), Number(threshold));

    /// <summary>
    /// How often the resource failed. A single start that fails sets INFINITY: update_failcount() in
    /// daemons/controld/controld_te_events.c.
    /// </summary>
    public static int Failures(FailCount counted) => counted.Count < Infinity ? counted.Count : 1;

    private static int Number(string text)
    {
        if (text == "INFINITY")
            return Infinity;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new ToolFailedException(Name, null, $"its output has \"{text}\" instead of a number of failures");
    }
}
