using System.Text.RegularExpressions;

namespace PcmkKpatch.ToolTests.Report;

internal sealed class ReportBuilderTests
{
    // The connection to a remote node is no service.
    [Test]
    public void a_group_counts_as_one_service_that_is_down_as_long_as_its_last_member()
    {
        var run = Reports.Run("n1", Reports.Begin, Verdict.Patched, "run-1", "n2") with
        {
            DrainRecord = new DrainRecord
            {
                Downtimes = [Down("remote", 1), Down("vip", 2), Down("web", 5)],
                ReturnDowntimes = [Down("deleted", 1), Down("vip", 1), Down("web", 3)],
            },
        };
        var known = new KnownRuns
        {
            Runs = [PastRun.Of(run, Reports.Begin)],
            Services = new Dictionary<string, string?> { ["vip"] = "shop", ["web"] = "shop", ["remote"] = null },
            Notes = [],
        };

        var report = new ReportBuilder(known, (_, _) => null, Reports.Begin).Last()!;

        Assert.That(
            report.Rollouts.Single().Interruptions,
            Is.EqualTo((ServiceDowntime[])[new("shop", 2, 8), new("deleted", 1, 1)]));
    }

    [Test]
    public void a_gap_is_marked_at_its_rollouts_and_once_for_all_nodes()
    {
        var report = Reports.OfMonths().Since(Reports.Begin)!;

        var unknown = report.Rollouts.Select(rollout => string.Join(' ', rollout.Unknown.Select(part => part.Node)));
        Assert.That(unknown, Is.EqualTo(["", "node2 node3", "node2 node3", "", "node2"]));
        Assert.That(report.Rollouts[1].Summary, Does.EndWith("patched on node1; unknown on node2, node3"));
        Assert.That(report.Gaps.Single().Nodes, Is.EqualTo(["node2", "node3"]));
        Assert.That(ReportText.Of(report), Does.Contain("Took      at least 97 s"));
    }

    [Test]
    public void a_gap_before_the_time_that_was_asked_for_is_left_out() =>
        Assert.That(Reports.OfMonths().Since(Reports.Begin.AddDays(70))!.Gaps, Is.Empty);

    [Test]
    public void the_page_begins_with_the_nodes_and_a_row_for_each_rollout_the_newest_first()
    {
        var page = ReportPage.Of(Reports.OfMonths().Last()!);

        var overview = page[..page.IndexOf("<section", StringComparison.Ordinal)];
        var rows = Regex.Matches(overview, "<tr><t(?:h scope=\"row\"|d class=[^>]*)>(?:<[^>]*>)?([\\w-]+)");
        Assert.That(
            string.Join(' ', rows.Select(row => row.Groups[1].Value)),
            Is.EqualTo("node1 node2 node3 2026-05-27 2026-04-27 2026-03-28 2026-02-26 Unknown 2026-01-27"));
        Assert.That(overview, Does.Contain("5.14.0-362.8.1.el9_3.x86_64").And.Contain("CVE-2026-10002"));
        Assert.That(Regex.Count(page, "<section"), Is.EqualTo(1));
    }

    [Test]
    public void the_rollout_with_an_open_run_is_shown_even_if_the_clock_of_its_node_is_behind()
    {
        var open = Reports.Run("n1", Reports.Begin.AddDays(-3), Verdict.Undecided, "open", "n2") with { Ended = null };
        var ended = Reports.Run("n1", Reports.Begin, Verdict.Patched, "ended", "n2");
        var now = Reports.Begin.AddDays(-2.9);
        var known = new KnownRuns
        {
            Runs = [PastRun.Of(open, now), PastRun.Of(ended with { Patch = ended.Patch! with { BuildId = "b" } }, now)],
            Notes = [],
        };

        var report = new ReportBuilder(known, (_, _) => null, now).Last()!;

        Assert.That(report.Rollouts.Single().Runs.Single().Id, Is.EqualTo("open"));
    }

    private static Downtime Down(string resource, int seconds) => new(resource, TimeSpan.FromSeconds(seconds));
}
