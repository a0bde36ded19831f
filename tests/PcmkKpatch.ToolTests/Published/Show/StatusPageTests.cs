using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>"status" at 80 columns against its golden files. To change them: PCMK_KPATCH_REFRESH=1.</summary>
public sealed class StatusPageTests
{
    private const string Kernel = "5.14.0-362.8.1.el9_3.x86_64";
    private const string Old = "kpatch_5_14_0_362_8_1_1_2";
    private const string New = "kpatch_5_14_0_362_8_1_1_3";
    private const string InTurn = "waiting token.held: another node comes first";

    private const string Warning = "unhealthy after the load: the kernel was tainted (W) since the load; the kernel "
        + "has counted 1 more warning; kernel warning: WARNING: CPU: 3 PID: 2211 at fs/xfs/xfs_inode.c:1839 "
        + "xfs_iunlink_lookup+0x58/0x80 [xfs]";

    private static readonly DateTimeOffset s_now = new(2026, 11, 27, 5, 30, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset s_since = s_now.AddSeconds(-50);

    private static readonly UpdateRequest s_update = new UpdateRequest
    {
        Id = "u1",
        Kernel = Kernel,
        Nodes = ["node1", "node2", "node3"],
        By = "anna",
        Since = s_now.AddHours(-1),
    }.WithReady("node1").WithReady("node2").WithReady("node3");

    private static readonly Dictionary<string, Func<Situation>> s_cases = new()
    {
        ["healthy"] = () => Of(Token.Free, Nodes(3, _ => (New, "idle")), Ended("node2", Verdict.Patched)),
        ["rollout"] = () => Rollout(3, i => $"node{i}"),
        ["long-names"] = () => Rollout(3, i => $"hana-production-database-{i}.frankfurt-two.example"),
        ["sixteen-nodes"] = () => Rollout(16, i => $"node{i}"),
        ["parked"] = () => Parked(Warning),
        ["parked-unsafe-reboot"] = () => Parked(
            $"{Warning}; not rebooted, because {Catalogue.RebootClusterDisabled.With("node2")}"),
        ["quarantine"] = Quarantined,
        ["quarantine-over"] = () => WithQuarantine(Of(Token.Free, Nodes(3, _ => ($"{New}0", "idle")))),
        ["failed-update"] = FailedUpdate,
        ["reboot-needed"] = () => NeedingReboot(Of(Token.Free, Nodes(3, _ => (New, "idle")))),
        ["on-one-node"] = OnOneNode,
        ["dead-peer"] = DeadPeer,
        ["wrong-parameter"] = WrongParameter,
    };

    private static IEnumerable<string> Names => s_cases.Keys;

    [TestCaseSource(nameof(Names))]
    public void the_page_matches_its_golden_file(string name)
    {
        var golden = Sources.Path("tests", "PcmkKpatch.ToolTests", "Golden", "status", $"{name}.txt");
        var lines = LiveScreen.Page(View(name), 80, colour: false);
        var text = string.Concat(lines.Select(line => line + "\n"));
        if (Sources.Refresh)
            File.WriteAllText(golden, text);

        Assert.That(text, Is.EqualTo(File.ReadAllText(golden)));
        Assert.That(lines.Select(line => line.Length), Is.All.LessThanOrEqualTo(80));
        Assert.That(text, Does.Not.Match("(?i)token|probation|verdict"), "these words are for the design and for JSON");
    }

    [Test]
    public void the_whole_reason_stands_once()
    {
        var words = string.Join(' ', LiveScreen.Page(View("parked"), 80, colour: false).Select(line => line.Trim()));

        Assert.That(words, Does.Contain(Warning));
        Assert.That(words.Split("unhealthy after the load"), Has.Length.EqualTo(2));
    }

    [Test]
    public void after_a_failed_trial_the_table_blames_the_node_that_has_the_update() => Assert.That(
        View("failed-update").Nodes.Select(node => $"{node.Name} {node.Update} {node.State}"),
        Is.EqualTo(["node1 not installed waiting", "node2 not installed waiting", "node3 installed failed"]));

    [Test]
    public void the_reboot_is_not_mentioned_in_an_incident_or_if_an_update_is_requested()
    {
        var calm = s_cases["reboot-needed"]();
        Situation[] all = [calm, calm with { Update = s_update }, NeedingReboot(Parked(Warning))];

        Assert.That(all.Select(seen => View(seen).Notes.Count(line => line.Word == "Reboot")), Is.EqualTo([1, 0, 0]));
    }

    private static LiveStatusView View(string name) => View(s_cases[name]());

    private static LiveStatusView View(Situation query)
    {
        var here = query.View.Local![AttributeNames.Patch];
        var report = StatusCommand.Report(query, Views.Kernel with { Release = Kernel });
        var nodes = report.Nodes
            .Select(node => node.ReadNow ? node with { Patch = here.Length > 0 ? here : Old } : node);
        return new StatusPage(query, report with { Nodes = [.. nodes] }).View();
    }

    private static Situation Rollout(int count, Func<int, string> name)
    {
        var soak = Core.Stored.OlderNodes.AppendCountdown(
            $"soak: watching the node for 60 s; {New} is in force",
            new Countdown(TimeSpan.FromSeconds(60), s_now.AddSeconds(42)));
        var nodes = Nodes(count, i => i switch { 1 => (New, "patched"), 2 => (New, soak), _ => (Old, InTurn) })
            .Select((node, i) => node with { Name = name(i + 1), Standby = i == 1 });
        return Of(Token.Held(name(2), "r", "b", s_since), [.. nodes], Ended(name(1), Verdict.Patched));
    }

    private static Situation Parked(string reason)
    {
        var token = Token.Parked("node2", "04caa798404e", "b", s_since, reason);
        var nodes = Nodes(3, i => i == 2 ? (New, $"parked: {reason}") : (Old, WaitingFor(token)));
        nodes[1] = nodes[1] with { Standby = true };
        return Of(token, nodes);
    }

    private static Situation Quarantined()
    {
        var reason = $"node2 crashed in its soak, soon after the load of {New}, so that patch is quarantined";
        var token = Token.Halted("node2", "04caa798404e", "b", s_since, reason);
        return WithQuarantine(Of(token, Nodes(3, _ => (Old, WaitingFor(token))), Ended("node2", Verdict.NodeDown)));
    }

    // node2 has waited for the trial of node3, and has halted the rollout.
    private static Situation FailedUpdate()
    {
        const string Reason = "node3 lost db in its trial under load with the update, so no other node gets that";
        var token = Token.Halted("node2", "04caa798404e", "b", s_since, Reason) with
        {
            Failure = new(Verdict.TrialFailed, "node3", Suspect.Packages),
        };
        string[] states = [WaitingFor(token), $"trial-failed: {Reason}", "idle"];
        static string Report(string? update) => new NodeReport(new Possession(Kernel, [Old], update)).Text;
        return Of(token, Nodes(3, i => (Old, states[i - 1]))) with
        {
            Update = s_update.WithDone("node3"),
            ReportTexts = new Dictionary<string, string>
            {
                ["node1"] = Report(null),
                ["node2"] = Report(null),
                ["node3"] = Report("u1"),
            },
        };
    }

    private static Situation NeedingReboot(Situation seen)
    {
        var need = new RebootNeed(RebootAnswer.Reboot, "the severities of its open CVEs are unknown")
        {
            Open = 14,
            Cves = ["CVE-2026-1", "CVE-2026-2"],
            Advice = RebootAdvice.RateCves,
        };
        NodeView Publish(NodeView node)
        {
            LivePatch patch = new(node[AttributeNames.Patch], Enabled: true, InTransition: false, BuildId: null);
            var text = need.TextOf(Views.Kernel with { Release = Kernel, Patches = [patch] });
            var attributes = new Dictionary<string, string>(node.Attributes) { [AttributeNames.Reboot] = text };
            return node with { Attributes = attributes };
        }

        return seen with { View = seen.View with { Nodes = [.. seen.View.Nodes.Select(Publish)] } };
    }

    private static Situation OnOneNode()
    {
        var last = Ended("node2", Verdict.Patched).Runs[0] with { Drain = new() { Moved = [new("web", "node1")] } };
        var seen = Of(Token.Free, Nodes(2, _ => (New, "idle")), new NodeHistory("node2", [last]));
        ResourceView[] services = [Views.Resource("db", "node1"), Views.Resource("web", "node1")];
        return seen with { View = seen.View with { Resources = services } };
    }

    private static Situation DeadPeer()
    {
        var nodes = Nodes(3, _ => (Old, "waiting cluster.member-offline: node node2 is offline"));
        nodes[1] = nodes[1] with { Online = false };
        return Of(Token.Held("node2", "r", "b", s_since), nodes);
    }

    // The agent does not start, so no node publishes anything.
    private static Situation WrongParameter()
    {
        _ = Parameters.Parse(name => name == "drain" ? "stanby" : null, out var errors);
        var query = Of(Token.Free, [Views.Node("node1"), Views.Node("node2"), Views.Node("node3")]);
        var issue = Catalogue.AgentParameter.With(errors[0], "pcs resource update kpatch drain=");
        return query with { AgentIssue = issue };
    }

    private static string WaitingFor(Token token)
    {
        var issue = TokenChecks.Check(token, Parameters.Defaults, new Moment(s_now, TimeSpan.Zero)).Single();
        return NodeState.RequireAction(new RequiredAction(issue.Why, issue.Remedy).ToString(), issue.Id).ToAttribute();
    }

    private static Situation WithQuarantine(Situation query) => query with
    {
        Quarantines = [new Quarantine("node2", "b", New, "abcd", s_since)],
    };

    private static NodeView[] Nodes(int count, Func<int, (string Patch, string State)> publishes) =>
    [
        .. Enumerable.Range(1, count).Select(i => Views.Node($"node{i}").Publishing(
            (AttributeNames.Kernel, Kernel),
            (AttributeNames.Patch, publishes(i).Patch),
            (AttributeNames.State, publishes(i).State))),
    ];

    private static NodeHistory Ended(string node, Verdict verdict) => new(
        node,
        [
            new RunSummary
            {
                Id = "04caa798404e",
                Verdict = verdict.Word(),
                Began = s_since.AddSeconds(-75),
                Ended = s_since,
                Phases = [new("soak", TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(60))],
                Patch = New,
                Build = "abcd",
            },
        ]);

    private static Situation Of(Token token, NodeView[] nodes, params NodeHistory[] histories)
    {
        var view = Views.Cluster with { LocalNode = nodes[0].Name, Dc = nodes[0].Name, Nodes = nodes };
        return new(view, token, s_now) { Histories = histories };
    }
}
