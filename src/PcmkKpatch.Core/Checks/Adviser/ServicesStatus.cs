namespace PcmkKpatch.Core.Checks;

/// <summary>Whether all services run. What you have disabled does not count.</summary>
/// <param name="AllRun">Null if this node cannot know that.</param>
/// <param name="Down">Those that run nowhere, or have no primary.</param>
/// <param name="Failed">Those of them that have failed.</param>
/// <param name="Summary">The same as half a sentence.</param>
public sealed record ServicesStatus(
    bool? AllRun, IReadOnlyList<string> Down, IReadOnlyList<string> Failed, string Summary)
{
    public static ServicesStatus Of(Situation seen)
    {
        var view = seen.View;
        if (seen.IsOutside || view.Local is not { Online: true, Pending: false })
            return new(AllRun: null, [], [], $"unknown, because {view.LocalNode} is not in the cluster");
        var outlook = seen.Down?.OrNull()?.Outlook;
        var down = Availability.Of(view).FindDown(mayStop: []).Where(one => outlook?.IsOnPurpose(one) != true).ToList();
        if (!view.QuorumByMembership)
        {
            var here = view.ActiveOn(view.LocalNode, resource => !resource.IsOurs && !resource.IsFenceDevice);
            var known = here.Count == 0 ? "none runs" : "some still run";
            return new(AllRun: null, [], [], $"{known} on {view.LocalNode}; the other nodes cannot be asked");
        }

        var failed = view.Resources.Where(resource => resource.Failed || resource.FailCount > 0)
            .Select(resource => resource.Bundle ?? resource.UniqueInstance ?? resource.Id).ToHashSet();
        return new(
            AllRun: down.Count == 0,
            Down: [.. down.Select(outage => outage.Service)],
            Failed: [.. down.Select(outage => outage.Service).Where(failed.Contains)],
            Summary: down.Count == 0 ? "all run" : Outage.Describe(down));
    }
}
