namespace PcmkKpatch.Commands;

/// <summary>What follows from the plans of all nodes.</summary>
internal static class PlanSummary
{
    /// <summary>
    /// Adds the outcome and its summary. What would be reported for each of several nodes is reported once, for all.
    /// </summary>
    public static PlanReport Complete(PlanReport report)
    {
        report = WithoutEffects(report);
        var planned = report.Nodes.Where(node => node.NotPatched is null).ToList();
        var refused = Common(planned.ConvertAll(node => node.Refused));
        var warnings = Common(planned.ConvertAll(node => node.Warnings));
        report = report with
        {
            Refused = [.. report.Refused, .. refused],
            Warnings = [.. report.Warnings, .. warnings],
            Nodes =
            [
                .. report.Nodes.Select(node => node with
                {
                    Refused = [.. node.Refused.Except(refused)],
                    Warnings = [.. node.Warnings.Except(warnings)],
                }),
            ],
        };
        var (outcome, summary) = Summarize(report);
        return report with { Outcome = outcome, Summary = summary };
    }

    public static PlanTime When(Timetable timetable, TimeSpan estimate, DateTimeOffset now)
    {
        var end = timetable.Open(now);
        DateTimeOffset? until = end == DateTimeOffset.MaxValue ? null : end;
        var next = timetable.NextOpening(now, estimate);
        if (next == now)
        {
            var words = until is null ? "now, and at any time" : $"now; until {timetable.Describe(until.Value)}";
            return new PlanTime(true, until, null, words);
        }

        var opening = next is null
            ? $"not in the next two years: see the parameters {timetable.Parameter} and blackout"
            : $"not before {timetable.Describe(next.Value)}";
        return new PlanTime(false, until, next, opening);
    }

    // Only a refusal hides a refusal, and only one that prevents the same runs. So this never changes the outcome.
    private static PlanReport WithoutEffects(PlanReport report)
    {
        var list = new FindingList(report.View?.Nodes ?? []);
        var refusals = report.FindAll(GateLevel.Refuse).ToList();
        List<Finding> all = [.. refusals, .. report.FindAll(GateLevel.Warn)];
        IReadOnlyList<Issue> Keep(IEnumerable<Issue> issues, string? node, List<Finding> causes) =>
        [
            .. list.WithoutEffects(
                issues.Select(issue => new Finding(issue, node)),
                causes.FindAll(cause => cause.Node is null || cause.Node == node)).Select(finding => finding.Issue),
        ];
        return report with
        {
            Refused = Keep(report.Refused, null, refusals),
            Warnings = Keep(report.Warnings, null, all),
            Nodes =
            [
                .. report.Nodes.Select(node => node with
                {
                    Refused = Keep(node.Refused, node.Name, refusals),
                    Warnings = Keep(node.Warnings, node.Name, all),
                }),
            ],
        };
    }

    private static List<Issue> Common(List<IReadOnlyList<Issue>> ofNodes) =>
        ofNodes.Count < 2 ? [] : [.. ofNodes.Aggregate((all, next) => [.. all.Intersect(next)])];

    private static (string Outcome, string Summary) Summarize(PlanReport report)
    {
        static string Names(IEnumerable<NodePlan> nodes) => string.Join(", ", nodes.Select(node => node.Name));
        var planned = report.Nodes.Where(node => node.NotPatched is null).ToList();
        if (planned.Count > 0 && planned.All(node => node.Due == false))
            return (PlanReport.NothingDue, $"no patch is due on {Names(planned)}");
        var due = planned.Where(node => node.Due != false).ToList();
        var ready = due.Where(node => node.Due == true && node.Refused.Count == 0).ToList();
        if (ready.Count > 0 && report.Refused.Count == 0)
        {
            var others = Names(due.Except(ready));
            var except = others.Length > 0 ? $"; not on {others}" : "";
            return (PlanReport.Ready, $"a run could begin now on {Names(ready)}{except}");
        }

        var ids = report.Refused.Concat(due.SelectMany(node => node.Refused)).Select(refusal => refusal.Id).Distinct();
        var reasons = string.Join(", ", ids);
        var where = due.Count > 0 ? $" on {Names(due)}" : "";
        var why = reasons.Length > 0 ? reasons : "there is no node to patch";
        return (PlanReport.IsRefused, $"no run could begin now{where}: {why}");
    }
}
