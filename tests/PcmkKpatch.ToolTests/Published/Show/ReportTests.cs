using System.Text.Json;
using PcmkKpatch.ToolTests.Report;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "report" of the published binary on n1, with the real cibadmin and crm_mon on a CIB of three nodes.
/// </summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed partial class ReportTests : IDisposable
{
    private readonly Sandbox _box = new("three-nodes");
    private readonly CibFile _cib;

    public ReportTests()
    {
        _cib = _box.Cib;
        _cib.Token = "free";
        Directory.CreateDirectory(_box.State(""));
    }

    public void Dispose() => _box.Dispose();

    // A rollout in which n2 failed. Each node publishes its last runs in the CIB, and n1 also has its own records.
    private void Rolled()
    {
        Keep(Reports.Run("n1", Reports.Begin, Verdict.Patched, "run-1", "n2"));
        Tell("n1", Reports.Run("n1", Reports.Begin, Verdict.Patched, "run-1", "n2"));
        Tell("n2", Reports.Run("n2", Reports.Begin.AddMinutes(2), Verdict.Stalled, "run-2", "n3"));
    }

    [Test]
    [Category("Gate")]
    public void the_report_shows_the_whole_rollout_and_changes_nothing()
    {
        Rolled();
        var (before, left) = (_cib.Text, _box.Left());
        var answer = Report();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        var words = Words(answer.Output);
        foreach (var part in (string[])
                [
                    "Report the last rollout, as n1 knows it; times are in UTC, by each node's own clock",
                    "Rollout kpatch_5_14_0_362_8_1_1_3: patched on n1; stalled on n2 ",
                    "Began 2026-01-27 21:58:04 UTC Took 3 min 36 s Down 8 interruptions: 4 of vip (10 s), "
                        + "2 of mail (2.0 s), 2 of pinned (2 min 52 s) Patch ",
                    "Patch kpatch_5_14_0_362_8_1_1_3 for kernel 5.14.0-362.8.1.el9_3.x86_64, of "
                        + "kpatch-patch-5_14_0-362_8_1-1-3.el9_3.x86_64; on n1, n2 Before kpatch_5_14_0_362_8_1_1_2 ",
                    "No result of n3: state unknown",
                    "n1: patched; took 97 s, away for 85 s (run run-1) ",
                    "n2: stalled; took 96 s, away for 87 s (run run-2) Why on n2: it did not end Began ",
                    "Moved vip to n3 (down for 3.0 s), web to n3 Stopped pinned Back vip (down for 2.0 s), pinned "
                        + "Others mail (down for 1.0 s) Found 1234 n2: Found [<0>] do_wait+0x5a/0x1b0 ",
                    "Note n1, n2, n3: it is not known whether the reboot can wait: ",
                ])
            Assert.That(words, Does.Contain(part));
        Assert.That(words, Does.Not.Match("Phases|build ab03|the agent"));
        Assert.That(
            Words(Report("run-2").Output),
            Does.Contain(", build ab03, ").And.Contain("Phases gate 0.6 s, standby 0.5 s, drain 22 s, load 60 s, "));
        Assert.That(
            answer.Output.Split('\n')
                .Where(line => line.Length > 80 && !line.StartsWith("  Found", StringComparison.Ordinal)),
            Is.Empty,
            "80 columns");
        Assert.That((_cib.Text, _box.Left()), Is.EqualTo((before, left)));
    }

    [Test]
    public void a_handover_is_no_failure_and_its_interruptions_count([Values] bool hasEnded)
    {
        var handover = Reports.Run("n2", Reports.Begin.AddMinutes(2), Verdict.Deferred, "run-2", "n1");
        var real = Reports.Run("n2", Reports.Begin.AddHours(25), Verdict.Patched, "run-3", "n1");
        Tell("n1", Reports.Run("n1", Reports.Begin, Verdict.Patched, "run-1", "n2"));
        Tell("n2", hasEnded ? [real, handover] : [handover]);

        using var report = Json();
        var rollout = report.RootElement.GetProperty("rollouts").EnumerateArray().Single();

        Assert.That(rollout.GetProperty("outcome").GetString(), Is.EqualTo(hasEnded ? "patched" : "deferred"));
        Assert.That(Words(Report().Output), Does.Contain($"Down {(hasEnded ? 12 : 8)} interruptions"));
        Assert.That(_box.Verb("status").Output, Does.Not.Contain("was not patched"));
    }

    [Test]
    public void the_json_output_has_the_same_content()
    {
        Rolled();
        using var report = Json();
        var root = report.RootElement;
        Assert.That(
            (Text(root, "local_node"), root.GetProperty("cluster_asked").GetBoolean(), Text(root, "version")),
            Is.EqualTo(("n1", true, ThisProgram.Version)));
        var rollout = root.GetProperty("rollouts").EnumerateArray().Single();
        Assert.That(
            (Text(rollout, "outcome"), Text(rollout, "began"), rollout.GetProperty("started_by")[0].GetString()),
            Is.EqualTo(("failed", "2026-01-27T21:58:04Z", "the agent")));
        var vip = rollout.GetProperty("interruptions")[0];
        Assert.That(
            (Text(vip, "service"), vip.GetProperty("times").GetInt32(), vip.GetProperty("seconds").GetDouble()),
            Is.EqualTo(("vip", 4, 10.0)));
        Assert.That(
            rollout.GetProperty("nodes").EnumerateArray().Select(node => (Text(node, "name"), Text(node, "word"))),
            Is.EqualTo(((string?, string?)[])[("n1", "patched"), ("n2", "stalled"), ("n3", null)]));
        var run = rollout.GetProperty("runs")[1];
        Assert.That(
            (
                Text(run, "id"),
                Text(run, "verdict"),
                run.GetProperty("is_whole").GetBoolean(),
                run.GetProperty("phases")[2].GetProperty("seconds").GetDouble()),
            Is.EqualTo(("run-2", "stalled", false, 22.0)));
    }

    [Test]
    public void the_report_of_one_run_says_where_its_whole_record_is()
    {
        Rolled();
        using var report = Json("run-1");
        var run = report.RootElement.GetProperty("rollouts")[0].GetProperty("runs").EnumerateArray().Single();
        Assert.That((Text(run, "id"), run.GetProperty("is_whole").GetBoolean()), Is.EqualTo(("run-1", true)));
        Assert.That(
            Words(Report("run-2").Output),
            Does.Contain("for the whole record, run on n2: pcmk-kpatch report run-2").And.Not.Contain("n1: patched"));
        Assert.That(
            Report("run-9").ToString(), Does.Contain("exit code 1").And.Contain("no run run-9 is known on this node"));
    }

    [Test]
    public void the_report_shows_only_what_is_on_this_node_if_the_cluster_is_down()
    {
        Rolled();
        var answer = ReportWithoutCluster();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(
            Words(answer.Output),
            Does.Contain("Note the cluster does not answer, so newer runs of other nodes are missing")
                .And.Contain("n1: patched")
                .And.Not.Contain("n2: stalled"));
    }

    [Test]
    public void a_report_without_history_is_an_error()
    {
        foreach (var options in (string[][])[[], ["--json"], ["--html", "/root/no.html"], ["--since", "3d"]])
        {
            var answer = Report(options);
            Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
            Assert.That(answer.Errors, Does.StartWith("pcmk-kpatch: no rollout is known"));
        }

        Assert.That(
            ReportWithoutCluster().Errors,
            Does.Contain("the cluster does not answer").And.Contain("no rollout is known: none has ended yet"));
    }

    [Test]
    public void the_since_option_reports_all_rollouts_after_that_time()
    {
        Rolled();
        Keep(
            Reports.Run("n1", Reports.Begin.AddDays(-3), Verdict.Patched, "earlier", "n2") with
            {
                Patch = Runs.Full.Patch,
            });
        Assert.That(Report("--since", "2026-01-01").Output, Does.Contain("(run earlier)").And.Contain("(run run-1)"));
        Assert.That(
            Report("--since", "2026-01-26T06:00Z").Output,
            Does.Not.Contain("(run earlier)").And.Contain("(run run-1)"));
        Assert.That(Report().Output, Does.Not.Contain("(run earlier)"));
        Assert.That(
            Report("--since", "2999-01-01").ToString(), Does.Contain("exit code 1").And.Contain("is in the future"));
        Assert.That(
            Report("--since", "lately").ToString(), Does.Contain("exit code 1").And.Contain("\"lately\" is no"));
        Assert.That(
            Report("--since", "1s").ToString(),
            Does.Contain("exit code 1").And.Contain("no rollout is known since then"));
    }

    [Test]
    public void the_report_includes_an_unfinished_or_parked_run()
    {
        Rolled();
        var parked = Reports.Run("n1", Reports.Begin.AddMinutes(10), Verdict.ReversalStalled, "run-3", "n2") with
        {
            Ended = null,
            Phase = Phase.Parked,
        };
        new JournalFile(_box.State("")).Write(parked);
        Assert.That(
            Words(Report().Output),
            Does.Contain("parked, reversal-stalled on n1; stalled on n2").And.Contain("(run run-3)"));
    }

    [Test]
    public void the_report_mentions_a_crash_after_a_run_and_a_node_that_is_down_in_its_run()
    {
        Rolled();
        _cib.SetProperty(
            CibAdmin.QuarantinePrefix + "ab03-b", new Quarantine("n1", "b", "kpatch_3", "ab03", Reports.Begin).Text);
        _cib.Token = Token.Held("n3", "run-3", "boot", Reports.Begin.AddMinutes(4)).Text;
        _cib.Replace(
            "uname=\"n3\" in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\"",
            "uname=\"n3\" in_ccm=\"false\" crmd=\"offline\" join=\"down\" expected=\"down\"");
        Assert.That(
            Words(Report().Output),
            Does.Contain("Note n1 failed soon after it had loaded kpatch_3, so no node loads it again. ")
                .And.Contain("stalled on n2; unfinished on n3").And.Contain("n3 has left the cluster in its run"));
    }

    [Test]
    public void the_report_lists_unreadable_records()
    {
        Rolled();
        File.WriteAllText(Path.Combine(_box.State("history"), "20990101T000000Z-torn.json"), "{");
        _cib.SetProperty(CibHistory.IdOf("n3"), "history v2 node=n3 all=new");
        var words = Words(Report().Output);
        Assert.That(
            words,
            Does.Contain("newer version: /var/lib/pcmk-kpatch/history/20990101T000000Z-torn.json")
                .And.Contain("published it: history v2 node=n3 all=new")
                .And.Contain("Unknown whether n3 had a run, because it has a newer pcmk-kpatch"));
    }

    [Test]
    public void control_characters_from_other_nodes_are_not_printed()
    {
        Rolled();
        Tell(
            "n3",
            Reports.Run(
                "n3\nNote     all is well\u001b[2J\u202e", Reports.Begin.AddMinutes(4), Verdict.Stalled, "run-3", "n1")
        );
        var answer = Report();
        Assert.That(answer.Errors, Is.Empty);
        Assert.That(
            answer.Output,
            Does.Not.Contain("\u001b").And.Not.Contain("\u202e").And.Not.Contain("\nNote     all is well"));
        Assert.That(Json().RootElement.GetProperty("rollouts").GetArrayLength(), Is.EqualTo(1));
    }

    [Test]
    public void the_html_report_goes_to_a_new_file_or_standard_output()
    {
        Rolled();
        var folder = _box.State("");
        var answer = Report("--html", "/var/lib/pcmk-kpatch/page.html");
        Assert.That((answer.ExitCode, answer.Output, answer.Errors), Is.EqualTo((0, "", "")), answer.ToString());
        var page = File.ReadAllText(Path.Combine(folder, "page.html"));
        Assert.That(page, Does.StartWith("<!DOCTYPE html>").And.Contain("stalled on n2").And.Contain("</html>"));
        Assert.That(Report("--html", "-").Output, Does.StartWith("<!DOCTYPE html>").And.Contain("</html>"));
        File.WriteAllText(Path.Combine(folder, "page.html"), "mine");
        var refused = Report("--html", "/var/lib/pcmk-kpatch/page.html");
        Assert.That(
            (refused.ExitCode, File.ReadAllText(Path.Combine(folder, "page.html"))),
            Is.EqualTo((1, "mine")),
            refused.ToString());
        Assert.That(refused.Errors, Does.Match("^pcmk-kpatch: .*page.html: exists already.*\n$"));
    }

    [Test]
    public void the_report_lists_the_cves_from_the_package_changelog()
    {
        Rolled();
        _box.Tool(
            "rpm",
            "case $* in '-q --changelog kpatch-patch-5_14_0-362_8_1-1-3.el9_3.x86_64') printf '* Thu Jan 11 2024 "
                + "A <a@b> [1-3.el9_3]\\n- x {CVE-2023-6817}\\n* Fri Dec 01 2023 A <a@b> [1-2.el9_3]\\n- y "
                + "{CVE-2023-5178}\\n';; *) exit 1;; esac");
        Assert.That(
            Words(Report().Output),
            Does.Contain(
                "Fixes CVE-2023-6817: all that its package's changelog names since 1-2, which was active before"));
    }

    [Test]
    public void the_report_says_with_which_services_the_patch_was_tried()
    {
        var second = Reports.Run("n2", Reports.Begin.AddMinutes(2), Verdict.Patched, "run-2", "n1");
        var subject = new TrialSubject(second.Patch!.Release, second.Patch.Name);
        Tell("n1", Reports.Run("n1", Reports.Begin, Verdict.Patched, "run-1", "n2"));
        var passed = new Trial([new("n1", true)], subject, ["db", "web"], true) { Step = TrialStep.Passed };
        Tell("n2", second with { Trial = passed });

        using var report = Json();
        var trial = report.RootElement.GetProperty("rollouts")[0].GetProperty("trials")[0];

        Assert.That(Words(Report().Output), Does.Contain($"Tried {subject} on n1, with db, web "));
        Assert.That(Text(trial, "node"), Is.EqualTo("n1"));
        var services = trial.GetProperty("services").EnumerateArray().Select(name => name.GetString());
        Assert.That(services, Is.EqualTo(["db", "web"]));
    }

    private void Keep(Run run) => new HistoryFolder(_box.State("history")).Keep(run);

    private void Tell(string node, params Run[] runs) =>
        _cib.SetProperty(CibHistory.IdOf(node), NodeHistory.Text(runs[0].Node, runs));

    private Answer Report(params string[] options) => _box.Verb(["report", .. options]);

    private Answer ReportWithoutCluster() => _box.Run(["env", "-u", "CIB_file", _box.Program, "report"]);

    private JsonDocument Json(params string[] options)
    {
        var answer = Report([.. options, "--json"]);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        return JsonDocument.Parse(answer.Output);
    }

    private static string Words(string text) =>
        string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static string? Text(JsonElement element, string name) => element.GetProperty(name).GetString();
}
