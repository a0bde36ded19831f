using System.IO.Hashing;
using System.Text;

namespace PcmkKpatch.Core.Schedule;

/// <summary>
/// What some nodes carry, and what has failed there. Clones count, but fence devices and our agent do not. What runs on
/// a guest node counts for its host.
/// </summary>
public sealed class ServiceLoad(ClusterView view, IReadOnlyCollection<string> nodes)
{
    private const string AsPromoted = " (as promoted)";

    /// <summary>The active instances, each with its service.</summary>
    public IEnumerable<(string Service, ResourceView Resource)> Instances =>
        from resource in view.Resources
        where resource is { Active: true, Failed: false } && Includes(resource)
        let service = NameOf(resource)
        where service is not null
        select (service, resource);

    public bool Includes(ResourceView instance) => instance.Nodes.Any(node => nodes.Contains(HostOf(node)));

    /// <summary>The services. A primary is one more, because it does other work than a replica.</summary>
    public IReadOnlyList<string> List() =>
    [
        .. Instances.Select(one => one.Service)
            .Union(Instances.Where(one => one.Resource.Promoted).Select(one => one.Service + AsPromoted))
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Such a list without the roles.</summary>
    public static IReadOnlyList<string> Names(IEnumerable<string> load) =>
        [.. load.Where(service => !service.EndsWith(AsPromoted, StringComparison.Ordinal))];

    /// <summary>Identifies such a list, which may be too long for the CIB.</summary>
    public static string Digest(IEnumerable<string> load) =>
        Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(string.Join('\n', load))));

    /// <summary>A node on which services have failed since then, and those services. Null if there is none.</summary>
    /// <param name="before">The fail counts of the cluster at that time. Null if they are not known.</param>
    public (string Node, string Services)? FindFailure(IReadOnlyList<FailCount>? before)
    {
        var failed =
            from failure in view.Failures.Except(before ?? view.Failures)
            where nodes.Contains(HostOf(failure.Node))
            from resource in view.Resources.Where(resource => resource.Id == failure.Resource).Take(1)
            let service = NameOf(resource)
            where service is not null
            group service by HostOf(failure.Node);
        return failed.FirstOrDefault() is { } first ? (first.Key, string.Join(", ", first.Distinct())) : null;
    }

    private static string? NameOf(ResourceView resource) => ServiceMap.NameOf(resource, isPromoted: true);

    private string HostOf(string node) => view.Node(node)?.GuestOf is { } container
        ? view.Resources.Where(r => r.Id == container).SelectMany(r => r.Nodes).FirstOrDefault(node)
        : node;
}
