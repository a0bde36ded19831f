namespace PcmkKpatch.Core.Checks;

/// <summary>
/// What does a standby do to SAP HANA with system replication? The scheduler only sees a promotable clone. The names
/// and attributes are those of the agents in github.com/SUSE/SAPHanaSR, classic and angi, which Red Hat ships, too.
/// </summary>
public static class HanaChecks
{
    /// <param name="node">The node on which everything is stopped.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="readConfig">Only called if SAP HANA runs on the node.</param>
    /// <param name="policy">The agent's parameters.</param>
    public static IEnumerable<Issue> Check(string node, ClusterView view, Func<ClusterConfig> readConfig, Policy policy)
    {
        var systems = view.Resources.Where(resource => resource.Active && HanaDefinition.IsAgent(resource.Agent))
            .GroupBy(resource => resource.Id);
        foreach (var instances in systems.Where(system => system.Any(instance => instance.Nodes.Contains(node))))
        {
            var definition = readConfig().Hana.FirstOrDefault(hana => hana.Id == instances.Key)
                ?? new HanaDefinition(instances.Key, Sid: "", AutomatedRegister: null);
            foreach (var issue in Check(node, new HanaSystem(definition, [.. instances], view), policy))
                yield return issue;
        }
    }

    /// <summary>The node runs the primary, or another part of its site.</summary>
    public static bool IsPrimary(string node, string sid, IReadOnlyList<ResourceView> instances, ClusterView view) =>
        new HanaSystem(new(instances[0].Id, sid, AutomatedRegister: null), [.. instances], view)
            .DescribePrimaryRole(node) is not null;

    private static IEnumerable<Issue> Check(string node, HanaSystem system, Policy policy)
    {
        var hana = system.Definition;
        if (system.IsScaleOut)
            yield return Catalogue.HanaScaleOut.With(node, hana.Id, policy.GatesThatAccept(Catalogue.HanaScaleOut));
        if (system.DescribePrimaryRole(node) is not { } role)
            yield break;
        if (!hana.Registers)
        {
            var setting = hana.AutomatedRegister is { } value
                ? $"AUTOMATED_REGISTER is {value}"
                : "it is unknown which value of AUTOMATED_REGISTER is in force";
            yield return Catalogue.HanaNoRegister.With(node, role, hana.Id, setting);
        }

        yield return Catalogue.HanaTakeover.With(node, role, hana.Id);
    }

    private sealed record HanaSystem(HanaDefinition Definition, List<ResourceView> Instances, ClusterView View)
    {
        // A site has several nodes. If the sites are unknown, more than two nodes may mean that. But the classic agent
        // SAPHana only runs scale-up systems.
        public bool IsScaleOut
        {
            get
            {
                var sites = Instances.SelectMany(instance => instance.Nodes).Distinct().Select(SiteOf).ToList();
                var known = sites.OfType<string>().ToList();
                var isScaleUp = Instances[0].Agent.EndsWith(":SAPHana", StringComparison.Ordinal);
                return known.Distinct().Count() < known.Count
                    || (known.Count < sites.Count && sites.Count > 2 && !isScaleUp);
            }
        }

        // Null if the node is no part of the primary. Of a scale-out site, only one node is promoted.
        public string? DescribePrimaryRole(string node)
        {
            var promoted = Instances.Where(instance => instance.Promoted).SelectMany(r => r.Nodes).ToList();
            if (promoted.Contains(node))
                return "runs the primary";
            if (promoted.Count == 0 || !IsScaleOut)
                return null;
            if (SiteOf(node) is not { } site || SiteOf(promoted[0]) is not { } primarySite)
                return "may belong to the primary site";
            return site == primarySite ? "belongs to the primary site" : null;
        }

        // SAPHanaTopology writes it, with the SID in lower case.
        private string? SiteOf(string node) => View.Node(node)?.Attributes
            .FirstOrDefault(pair => pair.Key.Equals($"hana_{Definition.Sid}_site", StringComparison.OrdinalIgnoreCase))
            .Value;
    }
}
