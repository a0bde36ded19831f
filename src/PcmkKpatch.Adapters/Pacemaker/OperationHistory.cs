using System.Globalization;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>What the cluster remembers of the last operation of each resource on each node.</summary>
internal static class OperationHistory
{
    private const string Start = "start";
    private const string Stop = "stop";
    private const string Promote = "promote";
    private const string Demote = "demote";
    private const string Arrival = "migrate_from";
    private const string Monitor = "monitor";
    private const string Running = "0";
    private const string Promoted = "8";

    /// <summary>
    /// Finds the resources that stopped on one node and then started on another one, or were promoted there. The
    /// cluster writes down the beginning of an operation in whole seconds, so a downtime is exact to a second.
    /// </summary>
    /// <param name="cib">The CIB.</param>
    /// <param name="since">When the drain or the return began. Earlier operations do not count.</param>
    public static IReadOnlyList<Downtime> ReadDowntimes(TextReader cib, DateTimeOffset since)
    {
        var operations = ReadAll(cib);
        var second = DateTimeOffset.FromUnixTimeSeconds(since.ToUnixTimeSeconds());
        return
        [
            .. operations.Where(operation => operation.Began >= second).GroupBy(operation => operation.Resource)
                .Select(ofResource => FindDowntime(ofResource, second)).OfType<Downtime>()
                .OrderBy(downtime => downtime.Resource, StringComparer.Ordinal),
        ];
    }

    /// <summary>
    /// When the resource had started on that node. After a cleanup, only the time of the probe is left, which is later.
    /// </summary>
    public static DateTimeOffset? ReadStart(TextReader cib, string resource, string node) => ReadAll(cib)
        .Where(operation => operation.Resource == resource && operation.Node == node)
        .Max(operation => (DateTimeOffset?)operation.Ended);

    /// <inheritdoc cref="ITrials.ReadStarts"/>
    public static IReadOnlyList<string> ReadStarts(TextReader cib, IReadOnlyList<ResourceView> instances)
    {
        var wanted = instances.SelectMany(one => one.Nodes, (one, node) => (one.Id, node)).ToHashSet();
        return
        [
            .. from operation in ReadAll(cib)
               where operation.Name is Start or Promote or Arrival or Monitor
               where wanted.Contains((operation.Resource, operation.Node))
               select $"{operation.Resource} {operation.Node} {operation.Ended.ToUnixTimeMilliseconds()}",
        ];
    }

    /// <summary>
    /// From the attributes last-failure-RESOURCE#OPERATION_INTERVAL: update_failcount() in
    /// daemons/controld/controld_te_events.c.
    /// </summary>
    public static IReadOnlyList<LastFailure> ReadLastFailures(TextReader cib)
    {
        const string Prefix = "last-failure-";
        var (failures, node) = (new List<LastFailure>(), "");
        XmlText.ForEachElement(CibAdmin.Name, cib, (element, _) =>
        {
            if (element.Name == "node_state")
                node = element.GetAttribute("uname") ?? "";
            if (element.GetAttribute("name") is not { } name || !name.StartsWith(Prefix, StringComparison.Ordinal)
                || name[Prefix.Length..].Split('#') is not [var instance, var key]
                || !uint.TryParse(element.GetAttribute("value"), CultureInfo.InvariantCulture, out var seconds))
                return;
            var operation = string.Join('_', key.Split('_').SkipLast(1));
            failures.Add(new(instance.Split(':')[0], node, operation, DateTimeOffset.FromUnixTimeSeconds(seconds)));
        });
        return failures;
    }

    private static List<Operation> ReadAll(TextReader cib)
    {
        var operations = new List<Operation>();
        var (node, resource) = ("", "");
        XmlText.ForEachElement(CibAdmin.Name, cib, (element, _) =>
        {
            if (element.Name == "node_state")
                node = element.GetAttribute("uname") ?? "";
            else if (element.Name == "lrm_resource")
                resource = (element.GetAttribute("id") ?? "").Split(':')[0];
            else if (element.Name == "lrm_rsc_op" && Read(element, resource, node) is { } operation)
                operations.Add(operation);
        });
        return operations;
    }

    private static Downtime? FindDowntime(IGrouping<string, Operation> operations, DateTimeOffset since)
    {
        var promotion = operations.Where(operation => operation.Name == Promote).MaxBy(operation => operation.Began);
        if (promotion is not null)
        {
            // If the old instance was stopped after its demotion, the cluster only remembers the stop.
            var demotion = operations.Where(operation => operation.Name == Demote).MaxBy(operation => operation.Began);
            return new Downtime(operations.Key, promotion.Ended - (demotion?.Began ?? since));
        }

        var start = operations.Where(operation => operation.Name == Start).MaxBy(operation => operation.Began);
        var stop = operations
            .Where(operation => operation.Name == Stop)
            .Where(operation => operation.Node != start?.Node && operation.Began <= start?.Began)
            .MaxBy(operation => operation.Began);
        return start is null || stop is null ? null : new Downtime(operations.Key, start.Ended - stop.Began);
    }

    private static Operation? Read(XmlReader element, string resource, string node)
    {
        var name = element.GetAttribute("operation");
        var isProbe = name == Monitor && element.GetAttribute("interval") == "0";
        if ((name is not (Start or Stop or Promote or Demote or Arrival) && !isProbe)
            || element.GetAttribute("rc-code") is not (Running or Promoted)
            || !long.TryParse(element.GetAttribute("last-rc-change"), CultureInfo.InvariantCulture, out var began)
            || !long.TryParse(element.GetAttribute("exec-time"), CultureInfo.InvariantCulture, out var milliseconds))
            return null;
        var time = DateTimeOffset.FromUnixTimeSeconds(began);
        return new Operation(resource, node, name!, time, time.AddMilliseconds(milliseconds));
    }

    private sealed record Operation(
        string Resource, string Node, string Name, DateTimeOffset Began, DateTimeOffset Ended);
}
