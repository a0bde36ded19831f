namespace PcmkKpatch.Core.Cluster;

/// <summary>How long the cluster's own timeouts allow a drain, and the return after it, to take.</summary>
public sealed record MoveTimes(TimeSpan Drain, TimeSpan Return)
{
    /// <summary>As if all operations ran one after the other.</summary>
    /// <param name="drain">The forecast of the drain.</param>
    /// <param name="timeoutOf">Gets the id of a resource, and the name of its operation.</param>
    public static MoveTimes Of(Forecast drain, Func<string, string, TimeSpan> timeoutOf)
    {
        // Many agents only choose the next primary after the old one has stopped, so the forecast lacks that.
        var promotions = drain.Demotions.Select(old => old.Resource).Union(drain.Promotions.Select(to => to.Resource));
        List<(string Resource, string Name)> operations =
        [
            .. drain.ListActions().Where(action => action.Operation != "promote")
                .Select(action => (action.Resource, action.Operation)),
            .. promotions.Select(resource => (resource, "promote")),
        ];
        TimeSpan Sum(Func<string, string> name) =>
            new(operations.Sum(operation => timeoutOf(operation.Resource.Split(':')[0], name(operation.Name)).Ticks));
        return new(Sum(name => name), Sum(Undo));
    }

    private static string Undo(string operation) => operation switch
    {
        "stop" => "start",
        "start" => "stop",
        "promote" => "demote",
        _ => "promote",
    };
}
