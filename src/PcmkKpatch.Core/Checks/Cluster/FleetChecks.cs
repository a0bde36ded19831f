using System.Globalization;

namespace PcmkKpatch.Core.Checks;

/// <summary>What the other nodes publish about themselves, and what follows for a run on this one.</summary>
public static class FleetChecks
{
    /// <summary>
    /// Only one node may be out of service. The token alone does not prove that, because it may have been freed by
    /// hand, or the CIB replaced by an old one.
    /// </summary>
    public static IEnumerable<Issue> CheckOthersAreInService(ClusterView view) => view.Nodes
        .Where(node => node.Name != view.LocalNode && NodeState.Parse(node.State).RunPhase?.IsOutOfService() == true)
        .Select(node => Catalogue.FleetAway.With(node.Name, NodeState.Parse(node.State).InOneWord()));

    /// <summary>
    /// As long as a node says nothing, it is unknown whether it is its turn, and which kernel it starts next.
    /// </summary>
    public static IEnumerable<Issue> CheckOthersHavePublished(ClusterView view) => view.Nodes
        .Where(node => node.Name != view.LocalNode && view.HasLostAttributesOf(node))
        .Select(node => Catalogue.FleetSilent.With(node.Name));

    /// <summary>
    /// The trial needs the report of each node (law 12). An old configuration may also have brought back a request that
    /// a node has fulfilled since. Until that node has noticed it, the request lacks the kernel that a hook has chosen.
    /// </summary>
    /// <param name="reports">The reports.</param>
    /// <param name="request">The update that the run would install, or null.</param>
    public static IEnumerable<Issue> CheckReports(NodeReports reports, UpdateRequest? request)
    {
        var open = reports.View.FindOthersInService().Where(node => request?.IsOpenOn(node.Name) == true)
            .ToList();
        var silent = reports.Missing.Union(open.Where(reports.View.HasLostAttributesOf).Select(node => node.Name));
        foreach (var node in silent)
            yield return Catalogue.FleetSilent.With(node);
        if (open.Exists(node => reports.Of(node.Name) is { Due: DueKinds.None }))
            yield return Catalogue.UpdatePreparing.With();
    }

    /// <summary>
    /// With drain=none, a node without services is the refuge of the others (law 12). So it waits for them, however
    /// long that takes. But not for one that only waits for a reboot.
    /// </summary>
    public static IEnumerable<Issue> CheckRefuge(PatchModule module, NodeReports reports, Order order)
    {
        var (view, services) = (reports.View, ServiceMap.Of(reports.View));
        var busy = view.FindOthersInService().Where(node => services.On(node.Name).Count > 0)
            .Where(node => module.IsMissingOn(node) && NodeState.Parse(node.State).IsDue != false)
            .Where(node => reports.Of(node.Name)?.Due?.HasFlag(DueKinds.Patch) != false)
            .Select(node => node.Name).Where(node => order.First([node, view.LocalNode]) != view.LocalNode).ToList();
        if (busy.Count > 0 && services.On(view.LocalNode).Count == 0)
            yield return Catalogue.FleetRefuge.With(view.LocalNode, busy);
    }

    /// <summary>
    /// While a rehearsal is in progress, no patch is loaded anywhere: it would happen under the name of a rehearsal. A
    /// node in standby is not waited for: its agent is stopped, so it neither takes part nor says that it has.
    /// </summary>
    public static IEnumerable<Issue> CheckRehearsal(RehearsalRequest? request, ClusterView view, DateTimeOffset now)
    {
        if (request is null || request.IsExpired(now))
            yield break;
        var open = RehearsalOutcome.FindOpen(request, view).Where(name => view.Node(name)!.IsInService).ToList();
        if (open.Count > 0)
            yield return Catalogue.RehearsalUnderWay.With(request.By, request.Since, open);
    }
}

/// <summary>
/// Do all nodes have the same kernel, patches, cluster software and packages? Vendors support a mixture only for a
/// limited time. During a rollout there always is one, so only an old mixture prevents a run.
/// </summary>
public static class DriftChecks
{
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(7);

    /// <summary>What has differed for more than a week.</summary>
    public static IEnumerable<Issue> Check(ClusterView view, DateTimeOffset now) =>
        Find(view).Where(drift => now - drift.Since > s_longest);

    /// <summary>What differs between the members that are online.</summary>
    public static IEnumerable<Issue> Find(ClusterView view)
    {
        var nodes = view.Nodes.Where(node => node.HasJoined).ToList();
        // The agent does not run on a node in standby, so that node publishes nothing.
        var silent = nodes.FindAll(node => Kernel(node) is null || Patch(node) is null);
        if (silent.Count > 0)
            yield return Unknown(silent, "kernel and patches");
        var telling = nodes.Except(silent).ToList();
        if (Compare(Catalogue.FleetKernelDrift, telling, Kernel, FirstSeen.Kernel) is { } kernels)
            yield return kernels;
        foreach (var sameKernel in telling.GroupBy(Kernel, StringComparer.Ordinal))
        {
            if (Compare(Catalogue.FleetPatchDrift, [.. sameKernel], Patch, FirstSeen.Patch) is { } patches)
                yield return patches;
        }

        if (FindVersionDrift(nodes) is { } versions)
            yield return versions;
        if (FindPackageDrift(view.LocalNode, telling) is { } packages)
            yield return packages;
    }

    /// <summary>
    /// True if the nodes that publish their packages have different ones. Null if this node has not published its own
    /// yet.
    /// </summary>
    public static bool? HaveDifferentPackages(ClusterView view)
    {
        if (Find(view).Any(drift => drift.Id == Catalogue.FleetPackageDrift.Id))
            return true;
        // Do not wait for the others: a node may be in standby for months, and then it publishes nothing.
        return view.Local?.Published(AttributeNames.Packages) is null ? null : false;
    }

    /// <summary>
    /// True if it is this node's turn to report an old difference. All nodes see the same, but only one reports it.
    /// </summary>
    public static bool IsReporter(ClusterView view)
    {
        var telling = view.Nodes.Where(node => node is { IsMember: true, Online: true } && Kernel(node) is not null);
        return Names(telling).FirstOrDefault() == view.LocalNode;
    }

    // Pacemaker publishes its feature set from 2.1 on. The agent publishes the versions that were installed when it was
    // started, which includes corosync.
    private static Issue? FindVersionDrift(List<NodeView> nodes)
    {
        var withFeatureSet = nodes.FindAll(node => node.FeatureSet is not null);
        var withVersion = nodes.FindAll(node => Version(node) is not null);
        if (Compare(Catalogue.FleetVersionDrift, withFeatureSet, FeatureSet, FirstSeen.Version) is { } featureSets)
            return featureSets;
        if (Compare(Catalogue.FleetVersionDrift, withVersion, Version, FirstSeen.Version) is { } versions)
            return versions;
        if (withFeatureSet.Count > 0 && withFeatureSet.Count < nodes.Count)
            return Unknown(nodes.Except(withFeatureSet), "version of Pacemaker");
        if (withVersion.Count > 0 && withVersion.Count < nodes.Count)
            return Unknown(nodes.Except(withVersion), "version of the cluster software");
        return null;
    }

    // A node publishes its packages after its first check of itself, which takes some seconds.
    private static Issue? FindPackageDrift(string localNode, List<NodeView> nodes)
    {
        var telling = nodes.FindAll(node => PackageSet.Parse(Packages(node)) is not null);
        if (Difference.Find(telling, Packages, FirstSeen.Packages) is not { } found)
        {
            var isUnknown = telling.Count > 0 && telling.Count < nodes.Count;
            return isUnknown ? Unknown(nodes.Except(telling), "packages") : null;
        }

        // The packages of a node that is updated every few days are always new. But the nodes also note since when they
        // have been different.
        var noted = telling.Min(node => FirstSeen.SinceIn(node[AttributeNames.Since], FirstSeen.Difference));
        found = found with { Since = new[] { found.Since, noted }.Min() };
        var sets = found.Groups.ConvertAll(group => PackageSet.Parse(group.Key)!);
        var isLocalCompared = telling.Exists(node => node.Name == localNode);
        var first = isLocalCompared ? localNode : found.Groups[0].First().Name;
        var other = found.Groups.First(group => group.All(node => node.Name != first)).First().Name;
        var command = sets[0].WriteComparison(isLocalCompared ? null : first, other);
        var values = found.Describe(set => PackageSet.Parse(set)!.DescribeAgainst(sets));
        return Catalogue.FleetPackageDrift.With(found.SinceWords, values, command) with { Since = found.Since };
    }

    // Null if all nodes have the same value.
    private static Issue? Compare(
        IssueKind kind, IReadOnlyList<NodeView> nodes, Func<NodeView, string?> read, string what) =>
        Difference.Find(nodes, read, what) is { } found
            ? kind.With(found.SinceWords, found.Describe(value => value)) with { Since = found.Since }
            : null;

    private static Issue Unknown(IEnumerable<NodeView> nodes, string what) =>
        Catalogue.FleetUnknown.With(what, Names(nodes));

    private static List<string> Names(IEnumerable<NodeView> nodes) =>
        [.. nodes.Select(node => node.Name).Order(StringComparer.Ordinal)];

    private static string? Kernel(NodeView node) => node.Published(AttributeNames.Kernel);

    private static string? Patch(NodeView node) => node.Published(AttributeNames.Patch);

    private static string? Version(NodeView node) => node.Published(AttributeNames.Version);

    private static string? Packages(NodeView node) => node.Published(AttributeNames.Packages);

    private static string? FeatureSet(NodeView node) => $"feature set {node.FeatureSet}";

    // Nodes with different values, grouped by their value. The largest group comes first.
    private sealed record Difference(List<IGrouping<string?, NodeView>> Groups, DateTimeOffset? Since)
    {
        public string SinceWords => Since is { } since
            ? $" since {since.UtcDateTime:yyyy-MM-dd HH:mm} UTC"
            : "";

        // Null if all nodes have the same value.
        public static Difference? Find(IEnumerable<NodeView> nodes, Func<NodeView, string?> read, string what)
        {
            var groups = nodes.GroupBy(read, StringComparer.Ordinal)
                .OrderByDescending(group => group.Count()).ThenBy(group => group.Key, StringComparer.Ordinal).ToList();
            if (groups.Count < 2)
                return null;
            // A value exists since the first node had it, and the difference since the newest value exists. So an old
            // mixture does not stop a rollout that is about to end it.
            var values = groups.ConvertAll(
                group => group.Min(node => FirstSeen.SinceIn(node[AttributeNames.Since], what)));
            return new Difference(groups, values.Contains(null) ? null : values.Max());
        }

        public string Describe(Func<string, string> show) =>
            string.Join("; ", Groups.Select(group => $"{show(group.Key!)} on {string.Join(", ", Names(group))}"));
    }
}

/// <summary>
/// During an upgrade node by node, the cluster has several releases of Pacemaker. A node discards a CIB whose feature
/// set is newer than its own, even if only in the third number: cib_perform_op() in lib/cib/cib_utils.c. So if the last
/// node of the oldest release crashes, it cannot return, because all others are newer.
/// </summary>
public static class MixtureChecks
{
    /// <summary>Nothing if the releases are unknown.</summary>
    public static IEnumerable<Issue> Check(string node, ClusterView view)
    {
        var members = view.Nodes.Where(member => member is { IsMember: true, Online: true }).ToList();
        var others = members.FindAll(member => member.Name != node);
        if (others.Count == 0 || members.Find(member => member.Name == node) is not { } own)
            yield break;
        if ((AreAllNewer(others, own, ReadFeatureSet) ?? AreAllNewer(others, own, ReadInstalled)) == true)
            yield return Catalogue.FleetOldestAlone.With(node);
    }

    // Null if the release of a node is unknown.
    private static bool? AreAllNewer(List<NodeView> others, NodeView own, Func<NodeView, Version?> read)
    {
        var versions = others.ConvertAll(node => read(node));
        if (read(own) is not { } mine || versions.Contains(null))
            return null;
        return versions.TrueForAll(other => other! > mine);
    }

    // Nodes before 2.1 do not publish a feature set. Newer ones report it for them as "<3.15.1".
    private static Version? ReadFeatureSet(NodeView node) => Parse(node.FeatureSet?.TrimStart('<'));

    // "pacemaker 2.0.5 corosync 3.1.2"
    private static Version? ReadInstalled(NodeView node) =>
        node[AttributeNames.Version].Split(' ') is ["pacemaker", var release, ..] ? Parse(release) : null;

    private static Version? Parse(string? text)
    {
        const int Parts = 3;
        var numbers = (text ?? "").Split('.', '-', '~', '+').Take(Parts).ToList();
        var isValid = numbers.Count == Parts
            && numbers.TrueForAll(n => int.TryParse(n, NumberStyles.None, CultureInfo.InvariantCulture, out _));
        return isValid ? Version.Parse(string.Join('.', numbers)) : null;
    }
}
