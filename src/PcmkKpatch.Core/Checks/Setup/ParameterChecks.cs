namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Does every setting of the agent take effect? Pacemaker and crmsh accept any name. If a misspelt window or blackout
/// was ignored, nodes would be patched at any time.
/// </summary>
public static class ParameterChecks
{
    // More changes than these make another word, and no misspelling.
    private const int MostEdits = 2;

    // Pacemaker and "crm resource trace" add these to the parameters of any agent.
    private static readonly string[] s_ofAnyAgent =
        ["trace_ra", "trace_file", "trace_dir", "OCF_CHECK_LEVEL", "crm_feature_set"];

    // "Resource Options" and "Clone Options" in Pacemaker Explained. "notify" is also one of our parameters.
    private static readonly string[] s_metaAttributes =
    [
        "allow-migrate", "allow-unhealthy-nodes", "clone-max", "clone-min", "clone-node-max",
        "container-attribute-target", "critical", "description", "failure-timeout", "globally-unique", "interleave",
        "is-managed", "maintenance", "master-max", "master-node-max", "migration-threshold", "multiple-active",
        "ordered", "priority", "promotable", "promoted-max", "promoted-node-max", "requires", "resource-stickiness",
        "target-role",
    ];

    /// <summary>All that is wrong with the parameters.</summary>
    public static IEnumerable<Issue> Check(AgentDefinition agent)
    {
        foreach (var (name, value) in agent.Parameters)
        {
            var remove = $"pcs resource update {agent.Id.AsWord()} {name.AsWord()}=";
            string Replace(string today) => today.Length == 0 ? remove : remove + today.AsWord();
            if (s_metaAttributes.Contains(name))
            {
                var move = $"pcs resource meta {agent.Whole.AsWord()} {name.AsWord()}={value.AsWord()} && " + remove;
                yield return Catalogue.AgentMetaMisplaced.With(name, agent.Id, move);
            }
            else if (Parameters.Parse(asked => asked == name ? value : null, out var errors) is null)
            {
                yield return Catalogue.AgentParameter.With(string.Join("; ", errors), remove);
            }
            else if (Stored.FormerParameters.Check(name, value, Replace) is { } former)
            {
                yield return former;
            }
        }

        foreach (var issue in CheckNames(agent))
            yield return issue;
    }

    /// <summary>
    /// The settings that the agent never sees. It checks the values of all others itself, and does not start with a
    /// wrong one.
    /// </summary>
    public static IEnumerable<Issue> CheckNames(AgentDefinition agent) =>
        [.. CheckUnknown(agent), .. CheckMisplaced(agent)];

    /// <summary>The names in order and allow_stranded that match nothing in the cluster.</summary>
    public static IEnumerable<Issue> CheckMatches(ClusterConfig config, ClusterView view)
    {
        if (config.Policy.OrNull() is not { } policy)
            return [];
        Issue Describe(string parameter, string name, string kind, IEnumerable<string> known, string lister)
        {
            var hint = Names.FindNearest(name, known) is { } near ? $"did you mean {near}?" : $"{lister} lists them.";
            return Catalogue.AgentNameUnknown.With(parameter, AdminText.Quote(name), kind, hint, config.Agents[0].Id);
        }

        var members = view.Nodes.Where(node => node.IsMember).Select(node => node.Name);
        return
        [
            .. policy.NodeOrder().FindUnknown(view)
                .Select(name => Describe("order", name, "member", members, "crm_node -l")),
            .. ResourceNames.FindUnknown(policy.Stranded(), view)
                .Select(name => Describe("allow_stranded", name, "resource", ResourceNames.List(view), "pcs resource")),
        ];
    }

    /// <summary>Can your own programs be started on this node? None is run.</summary>
    /// <param name="policy">The parameters.</param>
    /// <param name="findProblem">Says why the program with that path cannot be started, or returns null.</param>
    public static IEnumerable<Issue> CheckPrograms(Policy policy, Func<string, string?> findProblem) =>
        from program in policy.ListPrograms()
        let problem = findProblem(program.Path)
        where problem is not null
        // No rollout waits for your notices.
        let severity = program.Parameter == "notify" ? Severity.Warning : Severity.Error
        select Catalogue.AgentProgram.With(program.Parameter, problem) with { Severity = severity };

    /// <summary>That name is meant for Pacemaker, and not for an agent.</summary>
    private static bool IsOfPacemaker(string name) => s_ofAnyAgent.Contains(name) || s_metaAttributes.Contains(name)
        || name.StartsWith("CRM_meta_", StringComparison.Ordinal);

    private static IEnumerable<Issue> CheckUnknown(AgentDefinition agent)
    {
        foreach (var (name, value) in agent.Parameters.Where(parameter => !IsKnown(parameter.Key)))
        {
            var (nearest, edits) = FindNearest(name);
            // Both in one change: without either name, a run could start in between.
            var isMeant = edits <= MostEdits && !agent.Parameters.ContainsKey(nearest);
            var corrected = isMeant ? $" {nearest}={value.AsWord()}" : "";
            var command = $"pcs resource update {agent.Id.AsWord()} {name.AsWord()}=" + corrected;
            yield return Catalogue.AgentParameterUnknown.With(agent.Id, name, nearest, command);
        }
    }

    // "pcs resource create … clone window=…" makes a meta attribute of what follows "clone".
    private static IEnumerable<Issue> CheckMisplaced(AgentDefinition agent)
    {
        foreach (var (name, meta) in agent.Meta.Where(meta => meta.Value.Owner.Length > 0))
        {
            var (nearest, edits) = FindNearest(name);
            var isOfClone = nearest == "notify" && !meta.Value.StartsWith('/');
            if (edits > 0 || isOfClone || agent.Parameters.GetValueOrDefault(nearest, "") == meta.Value)
                continue;
            var command = $"pcs resource update {agent.Id.AsWord()} {nearest.AsWord()}={meta.Value.AsWord()} && "
                + $"pcs resource meta {meta.Owner.AsWord()} {name.AsWord()}=";
            yield return Catalogue.AgentParameterMisplaced.With(name, meta.Owner, nearest, agent.Id, command);
        }
    }

    private static bool IsKnown(string name) => Parameters.All.Any(parameter => parameter.Name == name)
        || Stored.FormerParameters.Contains(name) || IsOfPacemaker(name);

    // Letter case, and - for _, do not count as edits. "maintenance_window" is nearest to the word that it contains.
    private static (string Name, int Edits) FindNearest(string name)
    {
        var word = name.Replace('-', '_').ToUpperInvariant();
        return Parameters.All
            .Select(parameter => (parameter.Name, Edits: Spelling.CountEdits(word, parameter.Name.ToUpperInvariant())))
            .OrderByDescending(known => known.Edits <= MostEdits)
            .ThenByDescending(known =>
                known.Edits > MostEdits && word.Contains(known.Name, StringComparison.OrdinalIgnoreCase))
            .ThenBy(known => known.Edits).First();
    }
}
