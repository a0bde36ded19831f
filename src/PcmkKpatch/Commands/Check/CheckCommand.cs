using System.CommandLine;
using System.Diagnostics;

namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch check: is the cluster ready for a rollout? Changes nothing. It has the checks of a run ("plan" shows
/// them, too), and checks of the permanent setup. The other nodes check themselves and publish what they find.
/// </summary>
internal sealed class CheckCommand(NodePorts ports, PacemakerForecast snapshot, Progress progress)
{
    public static Subcommand Define(Services services)
    {
        var all = Subcommand.Flag("--all", "Also show the notes that need no action, and when each node was checked");
        var deep = Subcommand.Flag("--deep", "Instead, try on this node what a run needs: dnf, GRUB, SELinux, units");
        var json = Subcommand.Json();
        var explain = Subcommand.Text("--explain", "ID", "Only say what that id means; without an id, list all");
        explain.Arity = ArgumentArity.ZeroOrOne;
        int Run(ParseResult parsed) => (parsed.GetResult(explain), parsed.GetValue(deep)) switch
        {
            (not null, _) => IssueEntry.Print(parsed.GetValue(explain)),
            (_, true) => DeepCheck.Show(services, parsed.GetValue(json)),
            _ => Execute(services, parsed.GetValue(json) ? null : new CheckText(parsed.GetValue(all))),
        };
        var command = new Subcommand(
            CommandGroup.Everyday, "check", "whether the cluster is set up correctly for a rollout",
            [all, deep, json, explain], Run)
        {
            Description = "Checks the agent, the cluster and all nodes, and shows the command that fixes each problem. "
                + "The other nodes check themselves every hour. If their agent has just been started, it shows "
                + "what it knows, and waits up to 30 seconds for them. Exit code 2 means that there are errors; with "
                + "warnings only it is 0. With --deep, it takes up to five minutes, downloads the live patch and sends "
                + "a test notice. It moves, loads and installs nothing, and needs no resource.",
            Example = "pcmk-kpatch check",
            OptionForAll = explain,
        };
        return command.Alone(explain, all, json).Alone(deep, all, explain);
    }

    // Without a text, it prints JSON.
    private static int Execute(Services services, CheckText? text)
    {
        var report = ReportOf(services, text);
        if (text is null)
            Terminal.PrintJson(report, CommandJson.Default.CheckReport);
        else
            text.Print(report);
        if (report.LocalNode is null)
            return Exit.NotDone;
        return report.Outcome == CheckReport.HasErrors ? Exit.ActionRequired : Exit.NothingToDo;
    }

    // A preview asks the cluster only once. So each try has its own, and the last one gives the report.
    private static CheckReport ReportOf(Services services, CheckText? text)
    {
        using var progress = new Progress();
        var clock = Stopwatch.StartNew();
        List<string> before = [];
        CheckReport? TryReport(NodePorts ports, PacemakerForecast snapshot)
        {
            var command = new CheckCommand(ports, snapshot, progress);
            var awaited = clock.Elapsed < CheckWait.Longest ? CheckWait.FindAwaited(ports.Cluster, snapshot) : [];
            if (awaited.Count == 0)
                return command.Report(isEarly: false);
            if (text is not null && !awaited.SequenceEqual(before))
                text.PrintKnown(command.Report(isEarly: true), before = awaited);
            progress.Show($"waiting until these nodes have checked themselves: {string.Join(", ", awaited)}");
            return null;
        }

        CheckReport? report;
        while ((report = services.Preview(TryReport)) is null)
            Thread.Sleep(CheckWait.Pause);
        return report;
    }

    /// <summary>
    /// The warnings of "check", for a command that has a plan already. To be quick, this node's own are those of its
    /// last self-check.
    /// </summary>
    public static IReadOnlyList<Issue> FindWarnings(NodePorts ports, PacemakerForecast snapshot, PlanReport plan)
    {
        var view = plan.View!;
        var config = Fact.Try(snapshot.Config);
        var ofCluster = CheckCluster(ports, config, view);
        var published = Flatten(NodePlanner.ReadFindings(view, withThisNode: true), PolicyOf(ports, config));
        var all = Join([.. ofCluster, .. plan.FindAll(GateLevel.Warn), .. published], view, isShown: _ => true);
        return [.. all.Where(issue => issue.Severity != Severity.Note)];
    }

    // An early report has no finding of a single node. It would be shown again, when other nodes have found the same.
    private CheckReport Report(bool isEarly)
    {
        var view = Fact.Try(() => ports.Cluster.Read()).OrNull();
        var config = Fact.Try(snapshot.Config);
        var policy = PolicyOf(ports, config);
        var others = view is null ? [] : NodePlanner.ReadFindings(view);
        var ofPlan = CheckPlan();
        var ofCluster = CheckCluster(ports, config, view);
        ofCluster.AddRange(view is null ? [] : CheckServices(view, policy).Select(issue => new Finding(issue)));
        progress.Show("checking this node");
        var host = SelfCheck.ReadHost(ports, policy);
        var own = SelfCheck.Find(ports, policy, host, SelfCheck.ReadNextView(ports, policy))
            .Select(issue => new Finding(issue, view?.LocalNode, IsFixedThere: true));
        List<Finding> found = [.. ofCluster, .. ofPlan, .. own, .. Flatten(others, policy)];
        return Report(view, others, Join(found, view, isShown: finding => !isEarly || finding.Node is null));
    }

    private static List<Finding> CheckCluster(NodePorts ports, Fact<ClusterConfig> config, ClusterView? view)
    {
        var (known, today) = (config.OrNull(), DateOnly.FromDateTime(DateTime.UtcNow));
        List<Issue> issues =
        [
            .. AgentChecks.Check(config, view),
            .. ClusterSetupChecks.Check(new ClusterDesign
            {
                Config = config,
                Votes = Fact.Try(ports.Forecast.Votes),
                TokenTimeout = Fact.Try(CorosyncTimes.TokenTimeout),
                Watchdog = ports.Setup.ReadWatchdog(),
                SbdDisks = Fact.Try(Sbd.ReadSettings).OrNull()?.Disks ?? [],
                Cluster = view,
            }),
            .. known is null ? [] : StorageSetupChecks.Check(known),
            .. view is null ? [] : CheckFleet(view, known),
            .. view is null ? [] : EndOfLife.Check(SupportFile.ReadEndOfLife(), view, today),
        ];
        return [.. StorageSetupChecks.WithOneQuorumPolicy(issues).Select(issue => new Finding(issue))];
    }

    // They refuse no run, so they are warnings. But the cluster is not just "ready" (law 8).
    private IEnumerable<Issue> CheckServices(ClusterView view, Policy policy)
    {
        var found = Fact.Try(() =>
            BanChecks.Check(Bans.Read(), ports.Tokens.Read(), view, () => view.IsDcIdle)
            ?? StatusQuery.ReadOutages(view, policy).ToIssue());
        if (!found.IsKnown(out var issue, out var why))
            return [Catalogue.ClusterOutage.With($"it is unknown whether all services run: {why}", "see: pcs status")];
        return issue is null ? [] : [issue];
    }

    private static IEnumerable<Finding> Flatten(Dictionary<string, NodeFindings> published, Policy policy) =>
        published.SelectMany(node => node.Value.Weigh(policy.Levels(policy.Drain))
            .Select(issue => new Finding(issue, node.Key, IsFixedThere: true)));

    private static IReadOnlyList<Issue> Join(List<Finding> found, ClusterView? view, Func<Finding, bool> isShown)
    {
        var list = new FindingList(view?.Nodes ?? []);
        return list.Join(list.WithoutEffects(found.Where(isShown), found), view?.LocalNode);
    }

    // The nodes publish their packages one after the other, at a monitor after their first self-check.
    private static IEnumerable<Issue> CheckFleet(ClusterView view, ClusterConfig? config)
    {
        bool IsLate(NodeView node) => node is { HasJoined: true, State.Length: > 0 }
            && node.Published(AttributeNames.Packages) is null && CheckWait.IsNew(node.Name);
        return FleetSetupChecks.Check(view, config, ThisProgram.Version)
            .Where(issue => issue.Id != Catalogue.FleetUnknown.Id || !view.Nodes.Any(IsLate));
    }

    private static CheckReport Report(
        ClusterView? view, Dictionary<string, NodeFindings> others, IReadOnlyList<Issue> findings)
    {
        var (outcome, summary) = CheckReport.Summarize(findings);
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
            Summary = summary,
            LocalNode = view?.LocalNode,
            Version = ThisProgram.Version,
            Findings = findings,
            Nodes = nodes,
            NotChecked = [.. nodes.Where(node => node is { Member: true, CheckedAt: null }).Select(node => node.Name)],
        };
    }

    // What would prevent a run now, or cause a warning, on each node.
    private List<Finding> CheckPlan()
    {
        var command = new PlanCommand(ports, snapshot, PlanPurpose.Check, progress);
        return Fact.Try(() => command.Report(asked: null)).IsKnown(out var plan, out var unknown)
            ? [.. plan.FindAll(GateLevel.Refuse), .. plan.FindAll(GateLevel.Warn)]
            : [new Finding(Catalogue.PlanFailed.With(unknown))];
    }

    // From the CIB, otherwise as the agent was started here, otherwise the defaults. The findings say which of them is
    // unknown.
    private static Policy PolicyOf(NodePorts ports, Fact<ClusterConfig> config) =>
        config.OrNull()?.Policy.OrNull() ?? Fact.Try(ports.Host.ReadPolicy).OrNull() ?? Parameters.Defaults;
}
