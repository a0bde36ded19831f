using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Report;

/// <summary>Example reports.</summary>
internal static class Reports
{
    public static DateTimeOffset Begin { get; } = new(2026, 1, 27, 21, 58, 4, TimeSpan.Zero);

    /// <summary>Names that only an attacker would choose.</summary>
    public static string[] Hostile { get; } =
    [
        "</script><svg onload=alert(1)>", "\"'><img src=x onerror=alert(2)>", new string('W', 200),
        "n\u202egnp.exe\u202c", "line\nbreak\ttab\u0000nul", "東京都", "שלום עולם",
        "&lt;b&gt; &amp; ]]> --> ${x} {{y}}", "\u2028\u2029\ufeff\ue000", "🐧🐧🐧", "a b  c",
    ];

    /// <summary>All runs succeed, except that the second one fails and the fourth one is postponed.</summary>
    public static RolloutReport Of(int nodes, int runs, Func<int, string>? name = null, TimeSpan? pause = null)
    {
        name ??= i => $"node{i + 1}";
        var at = Begin;
        var past = new List<PastRun>();
        for (var i = 0; i < runs; i++)
        {
            var verdict = i switch { 1 => Verdict.Stalled, 3 => Verdict.Refused, _ => Verdict.Patched };
            var run = Run(name(i % nodes), at, verdict, $"{i:x12}", name(nodes));
            past.Add(PastRun.Of(run, at));
            at = run.Ended!.Value + (i == 1 ? TimeSpan.FromHours(9.2) : pause ?? TimeSpan.FromSeconds(3));
        }

        var known = new KnownRuns
        {
            Runs = past,
            Nodes = [.. Enumerable.Range(0, nodes + 1).Select(i => Views.Node(name(i)) with { Online = i < nodes })],
            LocalNode = name(0),
            Notes = [$"the rollout is halted: {name(1)}"],
        };
        var cves = new FixedCves([.. Enumerable.Range(10000, 30).Select(i => $"CVE-2026-{i}")], "1-2");
        return new ReportBuilder(known, (_, _) => cves, at).Last()!;
    }

    /// <summary>
    /// Five monthly rollouts as node1 knows them. Of the second one it has only seen its own run. In the last one,
    /// node2 is parked.
    /// </summary>
    public static ReportBuilder OfMonths()
    {
        var now = Begin.AddDays(120).AddMinutes(9);
        var token = Token.Parked("node2", "parked", "boot", now.AddMinutes(-5), "the kernel warns", build: "ab04");
        PastRun Patched(int month, int node)
        {
            var at = Begin.AddDays(30 * month).AddSeconds(100 * (node - 1));
            var run = Run($"node{node}", at, Verdict.Patched, $"{month}-{node}", $"node{(node % 3) + 1}");
            var patch = run.Patch! with { Name = $"kpatch_5_14_0_362_8_1_1_{month + 1}", BuildId = $"ab0{month}" };
            return PastRun.Of(run with { Patch = patch }, now) with { FollowsGap = month == 2 && node > 1 };
        }

        var kernel = Views.Kernel with { Release = "5.14.0-362.8.1.el9_3.x86_64" };
        var need = new RebootNeed(RebootAnswer.Reboot, "2 open CVEs are known, and CVE-2026-10001 is important")
        {
            Open = 2,
            Cves = ["CVE-2026-10001", "CVE-2026-10002"],
        };
        NodeView Node(string name) => Views.Node(name).Publishing(
            (AttributeNames.Kernel, kernel.Release),
            (AttributeNames.Patch, kernel.InForce),
            (AttributeNames.Reboot, need.TextOf(kernel)));
        var runs =
            from month in Enumerable.Range(0, 5)
            from node in Enumerable.Range(1, month is 1 or 4 ? 1 : 3)
            select Patched(month, node);
        var known = new KnownRuns
        {
            Runs = [.. runs, PastRun.Of(token, Node("node2"), now)!],
            Nodes = [Node("node1"), Node("node2"), Node("node3")],
            NodesWithAgent = new HashSet<string> { "node1", "node3" },
            LocalNode = "node1",
            Notes = ["node2 is parked, and waits for you"],
        };
        return new ReportBuilder(known, (_, _) => new FixedCves(["CVE-2026-10029"], "1-2"), now);
    }

    /// <summary>The record of a run.</summary>
    public static Run Run(string node, DateTimeOffset at, Verdict verdict, string id, string other)
    {
        var timeline = new List<PhaseStart> { new(Phase.Acquire, at.AddSeconds(-40)) };
        var now = at;
        foreach (var (phase, seconds) in PhasesOf(verdict))
        {
            timeline.Add(new(phase, now));
            now = now.AddSeconds(seconds);
        }

        return new()
        {
            Id = id,
            Node = node,
            Boot = "11111111-1111-1111-1111-111111111111",
            Started = at.AddSeconds(-40),
            TokenTaken = at,
            Ended = now,
            StartedBy = "the agent",
            Phase = Phase.Release,
            PhaseSince = TimeSpan.Zero,
            Policy = Parameters.Defaults,
            Patch = new PatchModule(
                "/usr/lib/kpatch/5.14.0-362.8.1.el9_3.x86_64/kpatch-5_14_0-362_8_1-1-3.ko",
                "kpatch_5_14_0_362_8_1_1_3", "ab03", "5.14.0-362.8.1.el9_3.x86_64", true)
            {
                Package = "kpatch-patch-5_14_0-362_8_1-1-3.el9_3.x86_64",
            },
            PatchBaseline = ["kpatch_5_14_0_362_8_1_1_2"],
            DrainRecord = verdict == Verdict.Refused ? null : new DrainRecord
            {
                Moved = [new("vip", other), new("web", other)],
                Stopped = ["pinned"],
                Returned = ["vip", "pinned"],
                Downtimes = [new("vip", TimeSpan.FromSeconds(3))],
                ReturnDowntimes = [new("mail", TimeSpan.FromSeconds(1)), new("vip", TimeSpan.FromSeconds(2))],
            },
            TimesPostponed = verdict == Verdict.Refused ? 7 : 0,
            Timeline = timeline,
            Verdict = verdict,
            Reason = verdict == Verdict.Patched ? "" : $"on {node}: it did not end",
            Evidence = verdict != Verdict.Stalled ? [] :
            [
                $"1234 {node}:\n[<0>] do_wait+0x5a/0x1b0\n[<0>] {new string('s', 300)}+0x1/0x2",
                "kernel: livepatch: signaling remaining tasks",
            ],
        };
    }

    private static (Phase Phase, double Seconds)[] PhasesOf(Verdict verdict) => verdict switch
    {
        Verdict.Refused => [(Phase.Gate, 0.4), (Phase.Release, 0.2)],
        Verdict.Stalled =>
        [
            (Phase.Gate, 0.6), (Phase.Standby, 0.5), (Phase.Drain, 22), (Phase.Load, 60), (Phase.Reverse, 4),
            (Phase.Unstandby, 0.3), (Phase.Confirm, 9), (Phase.Release, 0.2),
        ],
        _ =>
        [
            (Phase.Gate, 0.6), (Phase.Standby, 0.5), (Phase.Drain, 18), (Phase.Load, 6), (Phase.Verify, 0.2),
            (Phase.Soak, 60), (Phase.Unstandby, 0.3), (Phase.Confirm, 11), (Phase.Persist, 0.4), (Phase.Release, 0.2),
        ],
    };
}
