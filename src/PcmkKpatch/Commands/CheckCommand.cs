namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch check: is the cluster ready for a rollout? Changes nothing. It has the checks of a run ("plan" shows
/// them, too), and checks of the permanent setup. The other nodes check themselves and publish what they find.
/// </summary>
internal sealed class CheckCommand(NodePorts ports, PacemakerForecast snapshot)
{
    // If the agent is started nowhere, these findings say nothing new.
    private static readonly string[] s_unknownWithoutAgent =
        [Catalogue.PlanUnknown.Id, Catalogue.FleetUnknown.Id, Catalogue.FleetProductUnknown.Id];

    public static Subcommand Define(Services services)
    {
        var json = Subcommand.Json();
        return new(
            CommandGroup.Look, "check", "whether the cluster is set up correctly for a rollout", [json],
            parsed => services.Preview(
                (ports, snapshot) => new CheckCommand(ports, snapshot).Execute(parsed.GetValue(json))))
        {
            Description = "Checks the agent, the cluster and all nodes, and shows the command that fixes each problem. "
                + "The other nodes check themselves every hour. Exit code 2 means that there are errors; with warnings "
                + "only it is 0.",
            Example = "pcmk-kpatch check",
        };
    }

    private int Execute(bool json)
    {
        var report = Report();
        if (json)
            Terminal.PrintJson(report, CommandJson.Default.CheckReport);
        else
            Console.Out.Write(CheckText.Of(report));
        if (report.LocalNode is null)
            return Exit.NotDone;
        return report.Outcome == CheckReport.HasErrors ? Exit.ActionRequired : Exit.NothingToDo;
    }

    private CheckReport Report()
    {
        var view = FactReader.Try(() => ports.Cluster.Read()).OrNull();
        var config = FactReader.Try(snapshot.Config);
        var known = config.OrNull();
        var policy = PolicyOf(config);
        var others = FindingsOfOthers(view);
        var today = DateOnly.FromDateTime(DateTime.UtcNow);
        List<Issue> findings =
        [
            .. AgentChecks.Check(config, view),
            .. CheckPlan(),
            .. ClusterSetupChecks.Check(new ClusterDesign
            {
                Config = config,
                Votes = FactReader.Try(ports.Forecast.Votes),
                TokenTimeout = FactReader.Try(CorosyncTimes.TokenTimeout),
                Watchdog = FactReader.Try(Sbd.ReadWatchdog),
                SbdDisks = FactReader.Try(Sbd.ReadSettings).OrNull()?.Disks ?? [],
                Cluster = view,
            }),
            .. known is null ? [] : StorageSetupChecks.Check(known),
            .. view is null ? [] : FleetSetupChecks.Check(view, known, ThisProgram.Version),
            .. JoinNodes(
                view?.LocalNode ?? "",
                SelfCheck.Find(ports, policy, SelfCheck.ReadNextView(ports, policy)),
                others),
            .. view is null ? [] : EndOfLife.Check(SupportFile.ReadEndOfLife(), view, today),
        ];
        if (known is not null && AgentChecks.FindWhyStopped(known) is not null)
            findings.RemoveAll(finding => s_unknownWithoutAgent.Contains(finding.Id));
        return Report(view, others, [.. findings.DistinctBy(f => (f.Id, f.Why)).OrderBy(f => f.Severity)]);
    }

    private static CheckReport Report(
        ClusterView? view, IReadOnlyDictionary<string, NodeFindings> others, IReadOnlyList<Issue> findings)
    {
        int Count(Severity severity) => findings.Count(finding => finding.Severity == severity);
        string Describe(Severity severity) => $"{Count(severity)} {severity.Word()}{(Count(severity) == 1 ? "" : "s")}";
        var counts = Enum.GetValues<Severity>().Where(severity => Count(severity) > 0).Select(Describe).ToList();
        var (outcome, words) = (Count(Severity.Error), Count(Severity.Warning)) switch
        {
            ( > 0, _) => (CheckReport.HasErrors, "not ready"),
            (_, > 0) => (CheckReport.HasWarnings, "ready, but look at the warnings"),
            _ => (CheckReport.Ready, "ready"),
        };
        var nodes = (view?.Nodes ?? []).Select(node => new NodeCheck(
            Name: node.Name,
            Member: node.IsMember,
            Online: node.Online,
            CheckedAt: node.Name == view!.LocalNode
                ? DateTime.UtcNow
                : others.GetValueOrDefault(node.Name)?.At.UtcDateTime,
            Kernel: node.Published(AttributeNames.Kernel),
            Patch: node.Published(AttributeNames.Patch),
            Version: node.Published(AttributeNames.Product))).ToList();
        return new CheckReport
        {
            Outcome = outcome,
            Summary = counts.Count == 0 ? words : $"{words}: {string.Join(", ", counts)}",
            LocalNode = view?.LocalNode,
            Version = ThisProgram.Version,
            Findings = findings,
            Nodes = nodes,
            NotChecked = [.. nodes.Where(node => node is { Member: true, CheckedAt: null }).Select(node => node.Name)],
        };
    }

    // What would prevent a run now, or cause a warning, on each node.
    private IEnumerable<Issue> CheckPlan()
    {
        var command = new PlanCommand(ports, snapshot, PlanPurpose.Check);
        var report = FactReader.Try(() => command.Report(asked: null));
        if (!report.IsKnown(out var plan, out var unknown))
            return [Catalogue.PlanFailed.With(unknown)];
        var ofNodes = plan.Nodes.SelectMany(node => node.Refused.Concat(node.Warnings).Select(
            issue => issue with { Node = node.Name == plan.LocalNode ? null : node.Name }));
        return plan.Refused.Concat(plan.Warnings).Concat(ofNodes);
    }

    // What the nodes found when they checked themselves. A finding that several nodes share is reported once.
    private static IEnumerable<Issue> JoinNodes(
        string local, IEnumerable<Issue> own, IReadOnlyDictionary<string, NodeFindings> others)
    {
        var ofOthers = others.OrderBy(node => node.Key, StringComparer.Ordinal)
            .SelectMany(node => node.Value.Issues.Select(issue => (Node: node.Key, Issue: issue)));
        var all = own.Select(issue => (Node: local, Issue: issue)).Concat(ofOthers);
        foreach (var group in all.GroupBy(pair => (pair.Issue.Id, pair.Issue.Why)))
        {
            var issue = group.First().Issue;
            if (group.All(pair => pair.Node == local))
            {
                yield return issue;
                continue;
            }

            var nodes = string.Join(", ", group.Select(pair => pair.Node));
            yield return issue with
            {
                Why = $"{nodes}: {issue.Why}",
                Remedy = issue.Remedy.Length > 0 ? $"on {nodes}: {issue.Remedy}" : $"type this on {nodes}",
                Node = nodes,
            };
        }
    }

    private static Dictionary<string, NodeFindings> FindingsOfOthers(ClusterView? view)
    {
        var findings = new Dictionary<string, NodeFindings>(StringComparer.Ordinal);
        foreach (var (node, text) in NodeAttributes.ReadPrivate(AttributeNames.Findings))
        {
            var isOther = view?.Node(node) is { IsMember: true, Online: true } && node != view.LocalNode;
            if (isOther && NodeFindings.Parse(text) is { } known)
                findings[node] = known;
        }

        return findings;
    }

    // From the CIB, otherwise as the agent was started here, otherwise the defaults. The findings say which of them is
    // unknown.
    private Policy PolicyOf(Fact<ClusterConfig> config) =>
        config.OrNull()?.Policy.OrNull() ?? FactReader.Try(ports.Host.ReadPolicy).OrNull() ?? Parameters.Defaults;
}
