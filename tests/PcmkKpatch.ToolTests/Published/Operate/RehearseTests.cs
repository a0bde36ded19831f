using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "rehearse" of the published binary, and what "status" shows of it, with the real cibadmin, crm_mon and crm_simulate
/// on a CIB of three nodes at rest. No worker runs here: the script in the place of crmadmin publishes the results. The
/// node lab has real rehearsals.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed partial class RehearseTests : IDisposable
{
    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);
    private static readonly RehearsalRequest s_request = RehearsalRequest.Of(
        "3f2a", ["n1", "n2", "n3"], "anna", DateTimeOffset.UtcNow);

    // What a node publishes if a patch is due.
    private const string WithoutPermission = "waiting token.missing: no rollout is allowed";

    private readonly Sandbox _box = new("forecast");
    private readonly CibFile _cib;

    public RehearseTests()
    {
        _cib = _box.Cib;
        Crmadmin("");
        Want("allow_stranded=pinned\n");
        foreach (var node in (string[])["n1", "n2", "n3"])
            _cib.Publish(node, ("kpatch-state", "idle"), ("kpatch-product", ThisProgram.Version));
    }

    public void Dispose() => _box.Dispose();

    [Test]
    [Category("Gate")]
    public void a_rehearsal_includes_every_node_and_reports_the_results()
    {
        EndsAtOnce("rehearsed drain=12.3 return=4.0 moved=web/n2,db/n3 stopped=pinned back=pinned why=well warnings=");
        var answer = Rehearse();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Match(
                "^this drains n2, then n3, then n1\\. Interruptions: 1 of db, 1 of pinned, 1 of stack, 1 of web\\. "
                    + "Each node .*, and no patch is loaded\nrehearsal [0-9a-f]{12} has begun\n"));
        Assert.That(answer.Output, Does.Match(@"\n +\d+ s  n2  has ended\n"));
        Assert.That(answer.Output.Split("drained in 12.3 s"), Has.Length.EqualTo(4), "once for each node");
        Assert.That(
            answer.Output,
            Does.Contain(
                "\nRehearse succeeded on n2, n3, n1; no patch was loaded\nTo do    install the patch on all nodes "
                    + $"(RHEL: {Catalogue.HowToInstallPatch}). Then run: pcmk-kpatch resume\n"));
        Assert.That(
            answer.Output,
            Does.Contain(
                "\nn1:      rehearsed, drained in 12.3 s, back in service after 4.0 s: well\n  Moved  web to n2, "
                    + "db to n3\n  Stopped pinned: ran nowhere while the node was drained\n  Back   pinned\n"));
        Assert.That(Requested(), Is.Null, "it is taken away");
        Assert.That(_cib.Token, Is.Null, "no rollout is allowed by it");
    }

    [Test]
    public void rehearse_prints_only_the_json_report_on_standard_output()
    {
        EndsAtOnce("rehearsed drain=12.3 return=4.0 moved=web/n2 stopped= back= why=well warnings=one%2C%20two,three");
        var answer = Rehearse("--json", "--node", "n2");
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Errors,
            Does.StartWith("this drains n2. No service is interrupted. ").And.Contain(" s  n2  has ended"));
        using var report = JsonDocument.Parse(answer.Output);
        var root = report.RootElement;
        Assert.That((Text(root, "outcome"), root.GetProperty("nodes").GetArrayLength()), Is.EqualTo(("rehearsed", 1)));
        var node = root.GetProperty("nodes")[0];
        Assert.That(
            (Text(node, "name"), Text(node, "verdict"), node.GetProperty("drain_seconds").GetDouble()),
            Is.EqualTo(("n2", "rehearsed", 12.3)));
        Assert.That(
            node.GetProperty("moved")[0].GetRawText(), Does.Match("\"resource\": \"web\",\\s+\"node\": \"n2\""));
        Assert.That(
            node.GetProperty("warnings").EnumerateArray().Select(w => w.GetString()),
            Is.EqualTo((string[])["one, two", "three"]));
    }

    [Test]
    public void a_failed_node_fails_the_rehearsal_and_is_named()
    {
        EndsAtOnce("drain-failed drain= return=4.0 moved= stopped= back= why=not%20drained%1B%5B2J warnings=");
        var answer = Rehearse();
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("Rehearse it failed on n2, n3, n1\nTo do    fix the cause, and rehearse again\n")
                .And.Contain("drain-failed, back in service after 4.0 s: not drained?[2J\n")
                .And.Not.Contain("\u001b"));
        Assert.That(Requested(), Is.Null);
    }

    [Test]
    public void a_halted_rollout_ends_the_rehearsal_and_suggests_resume()
    {
        _cib.Token = Token.Halted("n2", "run", "boot", s_night, "not settled").Text;
        Lay(s_request.Text);
        var answer = Rehearse("--follow");
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.StartWith("Rehearse n1, n2, n3 did not take part; the rollout is halted by n2: not settled\nTo do    ")
                .And.Contain(": pcmk-kpatch hold --all && pcmk-kpatch resume && pcmk-kpatch rehearse. ")
                .And.Contain("\nn1:      did not take part\n"));
        Assert.That(Requested(), Is.Null, "else the others would go through it when the rollout is resumed");
        Assert.That(
            Rehearse().Output,
            Does.Match(@"\(token\.halted\)\n  To do  .*: pcmk-kpatch hold --all && pcmk-kpatch resume "));
    }

    [Test]
    public void a_rehearsal_does_not_begin_if_plan_refuses_a_run()
    {
        Want("");
        _cib.HoldAll("freeze");
        var before = _cib.Text;
        var answer = Rehearse();
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((2, "")), answer.ToString());
        Assert.That(
            answer.Output,
            Does.StartWith("Rehearse the rehearsal did not begin. Fix these problems first:\nRefused  ")
                .And.Contain("Refused  while n1 ").And.Contain("(drain.stranded)")
                .And.Not.Contain("schedule.hold"));
        Assert.That(_cib.Text, Is.EqualTo(before));
        using var report = JsonDocument.Parse(Rehearse("--json").Output);
        Assert.That(
            (Text(report.RootElement, "outcome"), report.RootElement.GetProperty("refused").GetArrayLength()),
            Is.EqualTo(("refused", 1)),
            "the crash follows from the drain");
    }

    [TestCase("n3", "n3 is unclean (cluster.unclean)")]
    [TestCase("n9", "the cluster does not know a node n9 (plan.no-node)")]
    public void an_offline_or_unknown_node_is_not_rehearsed(string node, string why)
    {
        if (node == "n3")
            _cib.Replace(
                "<node_state id=\"3\" uname=\"n3\" in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\"",
                "<node_state id=\"3\" uname=\"n3\" in_ccm=\"false\" crmd=\"offline\" join=\"down\" expected=\"down\"");
        var answer = Rehearse("--node", node);
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(answer.Output, Does.Contain(why));
        Assert.That(Requested(), Is.Null);
    }

    [Test]
    public void a_rehearsal_needs_the_agent_on_every_node()
    {
        _cib.Publish("n2", ("kpatch-state", null));
        File.Delete(_box.Runtime("parameters"));
        var answer = Rehearse();
        Assert.That(
            answer.Output,
            Does.Contain("the agent is not started on n2. The same holds for n1 (rehearsal.no-agent)"));
        Assert.That((answer.ExitCode, Requested()), Is.EqualTo((2, (string?)null)));
    }

    [TestCase("agent.disabled")]
    [TestCase("agent.none")]
    public void a_rehearsal_names_the_reason_why_no_agent_is_started(string id)
    {
        if (id == "agent.none")
            _cib.Replace("type=\"kpatch\"", "type=\"Dummy\"");
        else
            _cib.Disable("kpatch-clone");
        _cib.Publish("n2", ("kpatch-state", null));
        File.Delete(_box.Runtime("parameters"));
        var answer = Rehearse();
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain($"({id})\n  Type   pcs resource ").And.Not.Contain("rehearsal.no-agent"));
    }

    [Test]
    public void a_running_rehearsal_is_in_the_status_and_prevents_another()
    {
        _cib.Token = Token.Held("n2", "run", "boot", DateTimeOffset.UtcNow, TokenUse.Rehearsal).Text;
        Lay(s_request.Text);
        _cib.Publish("n1", ("kpatch-rehearsed", "3f2a rehearsed"));
        _cib.Publish("n3", ("kpatch-state", WithoutPermission));
        var answer = Rehearse();
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(
            answer.Errors,
            Does.Match(
                $"^pcmk-kpatch: there is a rehearsal already, requested by anna at {s_request.Since}. .*--follow.*--cancel"
            ));
        var status = Verb("status").Output;
        Assert.That(
            status,
            Does.Match(@"\nRollout  n2 is in a rehearsal \(since ")
                .And.Contain($"\nRehearse 3f2a by anna since {s_request.Since}; not finished on: n2, n3\n")
                .And.Match(@"\n  n3 .*  waiting\n"));
        Assert.That(Verb("plan").Output, Does.Contain("(rehearsal.under-way)"));
        using var json = JsonDocument.Parse(Verb("status", "--json").Output);
        Assert.That(
            json.RootElement.GetProperty("rehearsal").GetProperty("open").EnumerateArray().Select(n => n.GetString()),
            Is.EqualTo((string[])["n2", "n3"]));
    }

    [Test]
    [Category("Gate")]
    public void cancel_ends_a_rehearsal_and_names_the_node_still_in_it()
    {
        _cib.Token = Token.Held("n2", "run", "boot", s_night, TokenUse.Rehearsal).Text;
        Lay(s_request.Text);
        var answer = Rehearse("--cancel");
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(
            answer.Output,
            Is.EqualTo(
                $"cancelled: the rehearsal 3f2a of n1, n2, n3, requested by anna at {s_request.Since}\nn2 is still "
                    + "in it and returns to service by itself: pcmk-kpatch status\n"));
        Assert.That(Requested(), Is.Null);
        Assert.That(Rehearse("--cancel").Output, Is.EqualTo("there is no rehearsal\n"));
        Assert.That(Rehearse("--follow").ExitCode, Is.EqualTo(1));
    }

    [Test]
    public void follow_reports_that_the_rehearsal_was_cancelled()
    {
        Lay(s_request.Text);
        _cib.Publish("n2", ("kpatch-state", WithoutPermission));
        _cib.Publish("n3", ("kpatch-state", "drain rehearsal"));
        Crmadmin($"CIB_file={_cib.Path} cibadmin --delete --xml-text '<nvpair id=\"pcmk-kpatch-rehearsal\"/>'");
        var answer = Rehearse("--follow");
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Output, Does.Contain("Rehearse it was cancelled\n\nn1:      did not take part\n"));
        Assert.That(
            answer.Output,
            Does.Contain(" s  n3  is being drained\n").And.Not.Contain("token.missing"),
            "a rehearsal needs no permission");
    }

    [Test]
    public void a_rehearsal_needs_the_same_version_on_every_node()
    {
        _cib.Publish("n2", ("kpatch-product", null));
        _cib.Publish("n3", ("kpatch-product", "0.0.9"));
        var answer = Rehearse("--node", "n1");
        Assert.That((answer.ExitCode, Requested()), Is.EqualTo((2, (string?)null)), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("n2 has pcmk-kpatch of an unknown version, and n1 has ")
                .And.Contain("n3 has pcmk-kpatch 0.0.9, and n1 has ").And.Contain("(rehearsal.version)"));
    }

    [Test]
    public void an_outdated_rehearsal_can_only_be_cancelled()
    {
        Lay(RehearsalRequest.Of("3f2a", ["n1", "n2"], "anna", s_night).Text);
        foreach (var options in (string[][])[[], ["--follow"]])
        {
            var answer = Rehearse(options);
            Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
            Assert.That(
                answer.Errors,
                Does.Match("^pcmk-kpatch: the rehearsal .* is too old .*: pcmk-kpatch rehearse --cancel\n$"));
        }

        Assert.That(
            Verb("status").Output,
            Does.Contain("\nRehearse 3f2a by anna since 2026-01-31T22:15:00Z; too old to begin"));
        Assert.That((Rehearse("--cancel").ExitCode, Requested()), Is.EqualTo((0, (string?)null)));
    }

    [Test]
    public void a_rehearsal_request_of_a_later_version_is_shown_but_not_changed()
    {
        const string Why = "this version cannot read the request for a rehearsal: rehearsal v2 of everything";
        Lay("rehearsal v2 of everything");
        foreach (var options in (string[][])[[], ["--follow"], ["--cancel"]])
        {
            var answer = Rehearse(options);
            Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
            Assert.That(answer.Errors, Does.Contain(Why));
            Assert.That(Requested(), Is.EqualTo("rehearsal v2 of everything"));
        }

        Assert.That(Verb("status").Output.Replace("\n         ", " "), Does.Contain($"Rehearse {Why}\n"));
    }

    [Test]
    [Category("Gate")]
    public void ctrl_c_does_not_stop_a_rehearsal_and_suggests_follow_or_cancel()
    {
        Lay(s_request.Text);
        _box.Tool("crm_mon", "kill -INT $PPID; exit 1");
        // A shell that starts the tests in the background lets them ignore this signal.
        var answer = _box.Run(["env", "--default-signal=INT", _box.Program, "rehearse", "--follow"]);
        Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
        Assert.That(answer.Errors, Does.Match("^pcmk-kpatch: the rehearsal continues.*--follow.*--cancel\n$"));
        Assert.That(Requested(), Is.EqualTo(s_request.Text));
    }

    private void Want(string parameters)
    {
        _cib.Configure(parameters);
        _box.Lay(_box.Runtime("parameters"), parameters);
    }

    // At the next look at the cluster every node that is named has gone through it, and says so.
    private void EndsAtOnce(string outcome) =>
        Crmadmin(
            $"""
            request=$(CIB_file={_cib.Path} cibadmin --query --xpath "//nvpair[@id='pcmk-kpatch-rehearsal']" 2>/dev/null) || exit 0
            id=$(expr "$request" : '.*id=\([0-9a-f]*\) nodes')
            for n in 1 2 3; do sed -i "s|<nvpair id=\"status-$n-kpatch-rehearsed\"[^>]*>|<nvpair id=\"status-$n-kpatch-rehearsed\" name=\"kpatch-rehearsed\" value=\"$id {outcome}\"/>|" {_cib.Path}; done
            """
        );

    private void Crmadmin(string first)
    {
        foreach (var node in (string[])["n1", "n2", "n3"])
            _cib.Publish(node, ("kpatch-rehearsed", "none yet"));
        _box.Tool("crmadmin", $"echo 'Controller on n2 in state S_IDLE: ok'\n{first}");
    }

    private void Lay(string request) => _cib.SetProperty(CibAdmin.RehearsalId, request);

    private string? Requested() => _cib.Value(CibAdmin.RehearsalId);

    private Answer Rehearse(params string[] options)
    {
        var begins = !options.Contains("--follow") && !options.Contains("--cancel");
        return Verb(["rehearse", .. begins ? (string[])["--yes"] : [], .. options]);
    }

    private Answer Verb(params string[] words) => _box.Verb(words);

    private static string? Text(JsonElement element, string name) => element.GetProperty(name).GetString();
}
