namespace PcmkKpatch.Core.Cluster;

/// <summary>The names by which you can mean services: the ids of resources, groups, clones and bundles.</summary>
public static class ResourceNames
{
    /// <summary>All names in this cluster.</summary>
    public static IEnumerable<string> List(ClusterView view) => view.Resources.SelectMany(ListFor).Distinct();

    /// <summary>The names, and the id of each service that one of them stands for, as an outage has it.</summary>
    public static IReadOnlyCollection<string> Resolve(IReadOnlyCollection<string> names, ClusterView view)
    {
        if (names.Count == 0)
            return names;
        List<string> known = [.. List(view)];
        var meant = names.Select(name => Names.Find(name, known)).OfType<string>().ToHashSet();
        var services = view.Resources.Where(resource => ListFor(resource).Any(meant.Contains))
            .Select(resource => resource.Bundle ?? resource.UniqueInstance ?? resource.Id);
        return names.Concat(services).ToHashSet();
    }

    /// <summary>The names that stand for nothing.</summary>
    public static IEnumerable<string> FindUnknown(IReadOnlyCollection<string> names, ClusterView view) =>
        names.Where(name => name != Outage.Everything && Names.Find(name, List(view)) is null);

    private static IEnumerable<string> ListFor(ResourceView resource) =>
        new[] { resource.Id, resource.UniqueInstance, resource.Group, resource.CloneId, resource.Bundle }
            .OfType<string>();
}
