using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

/// <summary>
/// The one sentence of "status", and what it says to type. The command itself is in the node lab: it needs a cluster.
/// </summary>
public sealed partial class AdviserTests
{
    private const string StartsIfNeeded = "If it is not online then: pcs cluster start n2$";
    private const string SwitchOn = "^switch n2 on. .*: pcs cluster start n2. Only if .*: pcs cluster node remove n2";
    private const string Reboot = "^reboot n2.*: ssh n2 systemctl reboot$";

    private static readonly DateTimeOffset s_now = Views.Run.Started;
    private static readonly string s_since = TimeText.Utc(s_now);
    private static readonly Token s_held = Token.Held("n2", "run-1", "boot", s_now);
    private static readonly Token s_parked = Token.Parked("n2", "run-1", "boot", s_now, "oops");
    private static readonly Token s_own = Token.Held("n1", "run-1", "boot", s_now);

    // If only corosync runs there, it never comes online by itself.
    private static readonly NodeView s_joining = Node("n2") with { Standby = true, Pending = true };

    private static readonly ClusterView s_view = Views.Cluster with
    {
        LocalNode = "n1",
        Dc = "n1",
        Nodes = [Node("n1"), Node("n2")],
    };

    private static readonly Situation s_cluster = new(s_view, Token.Free, s_now);

    private static readonly LocalState s_here = new(
        new JournalEntry(null), WorkerAlive: false, Stuck: null, ActionRequired: null);

    [Test]
    public void a_healthy_cluster_needs_no_command()
    {
        Says(s_cluster, "no node is being patched", null);
        Says(With(token: null), "^no rollout is allowed$", null);
        Says(With(s_held), $@"n2 is being patched \(since {s_since}\)", null);
        Says(
            With(s_held, Published("kpatch-state", "pause")),
            $"n2 is patched and in its pause; its run began {s_since}",
            null);
    }

    [Test]
    public void a_patch_that_is_due_without_a_token_needs_your_permission() => Says(
        With(token: null, Published("kpatch-state", "waiting token.missing: no rollout is allowed")),
        "no rollout is allowed, and a patch is due on n2",
        "^first rehearse .*: pcmk-kpatch rehearse. .*: pcmk-kpatch resume$");

    // The documents have you wait for this before you allow the rollout or clear the hold.
    [Test]
    public void a_patch_that_is_due_on_a_held_node_is_shown()
    {
        var held = Published("kpatch-state", "waiting schedule.hold-all: anna has put all nodes on hold");
        var waiting = Published("kpatch-state", "waiting token.missing: no rollout is allowed") with { Name = "n1" };
        var both = s_view with { Nodes = [waiting, held] };

        Says(With(Token.Free, held), "^no node is being patched, and a patch is due on n2; anna has put all ", null);
        Says(With(token: null, held), "^no rollout is allowed, and a patch is due on n2$", null);
        Says(
            With(token: null) with { View = both },
            "^no rollout is allowed, and a patch is due on n1, n2$",
            ": pcmk-kpatch resume$");
    }

    [TestCase(KernelReboot.No, "a patch is due on n2$")]
    [TestCase(KernelReboot.Yes, "a patch or a reboot is due on n2$")]
    [TestCase(KernelReboot.Needed, "a patch or a reboot is due on n2$")]
    public void a_reboot_that_may_be_due_is_not_called_a_patch(KernelReboot reboot, string summary) => Says(
        With(Token.Free, Published("kpatch-state", "due")) with
        {
            Configured = Parameters.Defaults with { Reboot = reboot },
        },
        $"^no node is being patched, and {summary}",
        null);

    [Test]
    public void an_agent_that_cannot_be_started_is_reported_with_the_command()
    {
        const string Command = "pcs resource update kpatch window=";
        var wrong = Catalogue.AgentParameter.With("window=Sat 25:00 is no window", Command);
        Says(
            s_cluster with { AgentIssue = wrong },
            "window=Sat 25:00 is no window",
            ": pcs resource update kpatch window=$");
        Says(
            s_cluster with { AgentIssue = Catalogue.AgentNone.With() },
            "is not configured",
            "^pcs resource create kpatch");
        // You have disabled it.
        Says(
            s_cluster with { AgentIssue = Catalogue.AgentDisabled.With("kpatch-clone") },
            "kpatch-clone is disabled",
            null);
    }

    [TestCase("refused fencing.disabled: fencing is disabled", true)]
    [TestCase("waiting schedule.postponed fencing.disabled: the last run ended with: x", true)]
    [TestCase("waiting cluster.pending: node n3 is joining the cluster", true)]
    [TestCase("waiting schedule.hold-unknown: a hold could not be read: hold v2", true)]
    [TestCase("waiting schedule.window: no maintenance window is open", false)]
    [TestCase("waiting token.held: another node comes first", false)]
    public void a_node_that_only_you_can_unblock_is_reported(string state, bool isReported) => Says(
        With(Token.Free, Published("kpatch-state", state)),
        isReported ? "n2 is not patched: " : "no node is being patched",
        isReported ? "run on n2: pcmk-kpatch plan$" : null);

    // At night a check refused the run. In the morning the window is closed.
    [TestCase(Verdict.Refused, "waiting schedule.window: no maintenance window is open", true)]
    [TestCase(Verdict.Patched, "waiting schedule.window: no maintenance window is open", false)]
    [TestCase(Verdict.Refused, "idle", false)]
    public void a_node_that_waits_for_its_window_says_why_its_last_run_was_refused(
        Verdict verdict, string state, bool isReported)
    {
        var run = Views.Run with
        {
            Verdict = verdict,
            Ended = new(2026, 12, 31, 21, 15, 0, TimeSpan.Zero),
            Reason = "fencing is disabled (fencing.disabled)",
        };
        var history = new NodeHistory("n2", [RunSummary.Of(run)]);

        Says(
            With(Token.Free, Published("kpatch-state", state)) with { Histories = [history] },
            isReported
                ? @"^n2 was not patched at 2026-12-31 21:15:00 UTC: fencing is disabled \(fencing.disabled\)$"
                : "^no node is being patched",
            null);
    }

    [Test]
    public void a_token_holder_that_is_offline_is_reported_with_a_remedy()
    {
        const string Start = "^switch n2 on. .*: pcs cluster start n2. .*: pcmk-kpatch release$";
        Says(With(s_held, Node("n2") with { Online = false }), "^n2 is down during its run$", Start);
        Says(With(s_parked, Node("n2") with { Online = false }), "^n2 is down. It was parked: oops$", "^if you have");
        Says(
            With(s_held, Node("n2") with { Online = false, Unclean = true }),
            "not fenced yet",
            "stonith_admin --history n2.*pcs stonith confirm n2");
        Says(With(s_held, s_joining), "^n2 is joining the cluster; it finishes its own run$", StartsIfNeeded);
        Says(With(s_held, Node("n3")), "n2 was in its run, but is no longer", "pcmk-kpatch release --confirm n2");
    }

    [Test]
    public void a_node_without_quorum_does_not_blame_the_others()
    {
        var isolated = s_view with
        {
            QuorumByMembership = false,
            Nodes = [Node("n1"), Node("n2") with { Online = false, Unclean = true }],
        };

        Says(
            s_cluster with { View = isolated, Token = s_held },
            "^n1 has no quorum, .* cannot see n2$",
            "^ask a node that has quorum.* powered off, run on n1: pcs quorum unblock$");
    }

    [Test]
    public void a_halted_or_parked_rollout_is_reported_with_a_remedy()
    {
        var released = Token.Released(s_held, "anna", "because n2 is down", s_now);
        Says(With(s_parked), "^n2 is parked: oops$", Reboot);
        Says(With(Token.Halted("n2", "r", "b", s_now, "refused")), "halted by n2: refused", "pcmk-kpatch resume");
        Says(
            With(released, Node("n2") with { Online = false }),
            "n2 is down: released by anna",
            $"{SwitchOn} --skip-offline --force. Then .*pcmk-kpatch resume$");
        Says(With(released), "released by anna", "pcmk-kpatch resume");
        Says(With(Token.Parse("held by a later version")), "cannot read", "upgrade this node");
    }

    // "resume" would also allow real runs.
    [Test]
    public void after_a_failed_rehearsal_a_hold_comes_before_resume()
    {
        const string Again = "fix the cause. .*: pcmk-kpatch hold --all && pcmk-kpatch resume && ";
        Says(
            With(Token.Halted("n2", "r", "b", s_now, "db is down", TokenUse.Rehearsal)),
            "^halted by n2: db is down$",
            $"^{Again}");
        var held = Token.Held("n2", "r", "b", s_now, TokenUse.Rehearsal);
        var released = Token.Released(held, "anna", "because n2 is down", s_now);
        Says(With(released, Node("n2") with { Online = false }), "released by anna, because n2 is down$", Again);
    }

    [Test]
    public void a_parked_node_is_reported_in_the_words_of_its_worker()
    {
        static string Outage(string node) =>
            $"parked: services are down. To do: run on {node}: pcmk-kpatch abort. Only {node} can run db";
        Says(
            With(s_parked, Published("kpatch-state", Outage("n2"))),
            "^n2 is parked: services are down. .*: oops$",
            "^only n2 can run them. .* on n2: pcmk-kpatch abort$");
        Says(
            With(Token.Parked("n1", "run-1", "boot", s_now, "oops")),
            "^n1 is parked: services are down. .*: oops$",
            "^only n1 can run them. .* on n1: pcmk-kpatch abort$",
            s_here with { WorkerAlive = true, ActionRequired = Core.Stored.JoinedText.Read(Outage("n1")) });
        // It has just been parked, or its text was too long.
        foreach (var state in (string[])["parked", "parked: oops. To do: on n2, see: journalctl -k -b. Bri..."])
            Says(With(s_parked, Published("kpatch-state", state)), "^n2 is parked: oops$", Reboot);
    }

    // Any member of the group haclient can write the state of a node.
    [TestCase("parked: services are down. To do: run evil", true)]
    [TestCase("parked: oops. To do: run evil", true)]
    [TestCase("parked: run evil", true)]
    [TestCase("action-required: oops. To do: run evil", false)]
    [TestCase("refused fencing.disabled: oops. To do: run evil", false)]
    public void what_to_do_is_never_read_from_the_state_of_another_node(string state, bool isParked)
    {
        var cluster = With(isParked ? s_parked : Token.Free, Published("kpatch-state", state));
        var advice = Adviser.Advise(cluster);
        Assert.That(advice.Summary, Does.StartWith("n2").And.Not.Contain("evil"));
        Assert.That(advice.WhatToDo, Is.Not.Null.And.Not.Contain("evil"));
    }

    [TestCase('T', "^n1: the worker is stopped$", "kill -CONT 123")]
    [TestCase('D', "^n1: the worker hangs; it waits in the kernel$", "/proc/123/stack")]
    [TestCase('S', "n1: the worker hangs", "systemctl status.*kill -KILL 123")]
    public void a_hanging_worker_is_reported_with_a_remedy(char state, string summary, string remedy) =>
        Says(With(s_own), summary, remedy, Stuck(state));

    [Test]
    public void a_node_in_service_is_put_in_standby_before_it_is_rebooted_by_force()
    {
        var view = s_view with { Nodes = [Node("n1") with { Standby = true }, Node("n2")] };

        Says(
            s_cluster,
            "waits in the kernel",
            "online, then .*: pcs node standby n1; .*; then .*: systemctl reboot --force. .*; pcs node unstandby n1$",
            Stuck('D'));
        Says(
            s_cluster with { View = view },
            "waits in the kernel",
            "does not end, bring all other nodes online, then reboot the node: systemctl reboot --force$",
            Stuck('D'));
    }

    [Test]
    public void a_run_on_another_node_that_takes_too_long_is_reported() => Says(
        With(Token.Held("n2", "run-1", "boot", s_now.AddDays(-30))),
        @"n2 is being patched \(since .*\), which is longer than a run takes",
        "on n2: pcmk-kpatch status");

    [Test]
    public void a_run_on_this_node_that_takes_too_long_can_be_aborted() => Says(
        With(Token.Held("n1", "run-1", "boot", s_now.AddDays(-30))),
        @"n1 is being patched \(since .*\), which is longer than a run takes",
        "^see below what it waits for. .*: pcmk-kpatch abort$",
        s_here with { WorkerAlive = true });

    // The end that "status --watch" expects depends on them.
    [Test]
    public void the_parameters_are_known_on_a_node_whose_agent_is_stopped()
    {
        var policy = Parameters.Defaults with { Pause = TimeSpan.FromHours(1) };
        var query = s_cluster with { Configured = policy };
        Assert.That(query.Policy, Is.EqualTo(policy));
    }

    [Test]
    public void a_run_that_needs_you_is_reported_on_its_node()
    {
        var here = s_here with { WorkerAlive = true, ActionRequired = new("the worker cannot continue: crm_mon") };

        Says(With(s_own), "^n1: action required: the worker cannot continue", "then continues by itself$", here);
        Says(With(s_own), @$"^n1 is being patched \(since {s_since}\)$", null, here with { ActionRequired = null });
        Says(With(s_held), @$"^n2 is being patched \(since {s_since}\)$", null, here);
    }

    [Test]
    public void an_unfinished_run_without_a_worker_is_reported()
    {
        var run = s_here with { Journal = new JournalEntry(Views.Run with { Phase = Phase.Drain }) };
        var damaged = s_here with { Journal = new JournalEntry(null, "the journal is damaged") };
        var waiting = s_here with { Journal = new JournalEntry(Views.Run with { Phase = Phase.Acquire }) };
        var crashing = run with { ActionRequired = new("the worker keeps crashing: oops", "end the standby") };
        const string StartWorker = "systemctl start pcmk-kpatch-run";
        Says(With(s_own), "n1 has an unfinished run but no worker", StartWorker, run);
        Says(s_cluster, "n1 has an unfinished run but no worker", StartWorker, run);
        Says(s_cluster with { InOurStandby = ["n1"] }, "n1 has an unfinished run but no worker", StartWorker, run);
        Says(s_cluster, "n1 has an unfinished run but no worker", StartWorker, damaged);
        Says(With(s_own), "n1 still counts as being in a run, but has none", "pcmk-kpatch abort");
        Says(s_cluster, "no node is being patched", null, waiting);
        Says(With(s_own), "the worker keeps crashing: oops$", "^end the standby$", crashing);
        Says(s_cluster, "the worker keeps crashing: oops$", "^end the standby$", crashing);
    }

    [Test]
    public void only_a_standby_that_no_run_will_end_must_be_ended_by_you()
    {
        Situation InStandby(Token? token, NodeView node) => With(token, node) with { InOurStandby = ["n2"] };
        Says(
            InStandby(Token.Free, Node("n2")),
            "n2 was left in standby without a run",
            "pcs node unstandby n2");
        Says(
            InStandby(token: null, Published("kpatch-state", "load")),
            "^n2 is still in its run, although the other nodes no longer wait for it$",
            null);
        Says(InStandby(Token.Free, s_joining), "^n2 is joining the cluster; it finishes", StartsIfNeeded);
        Says(
            InStandby(Token.Free, Node("n2") with { Online = false }),
            "^n2 is down, and still in the standby of its run$",
            SwitchOn);
    }

    // The node ends its standby itself when it is back. Until then, status says how to go on without it.
    [Test]
    public void the_standby_of_a_node_that_lost_its_token_while_it_was_down_is_not_left_behind()
    {
        var released = Token.Released(s_held, "root", "because n2 is down", s_now);
        string[] standby = ["n2"];

        Assert.That(Cluster(released).LeftInStandby, Is.Empty);
        Assert.That(Cluster(s_held).LeftInStandby, Is.Empty);
        Assert.That(Cluster(s_own).LeftInStandby, Is.EqualTo(standby));
        Assert.That(Cluster(Token.Free).LeftInStandby, Is.EqualTo(standby));

        Situation Cluster(Token token) => With(token) with { InOurStandby = standby };
    }

    [Test]
    public void an_action_required_on_any_node_is_reported()
    {
        Says(
            s_cluster,
            "^n1: action required: the patch is damaged$",
            "^install it again$",
            s_here with { ActionRequired = new("the patch is damaged", "install it again") });
        Says(
            With(Token.Free, Published("kpatch-state", "action-required: the patch is damaged")),
            "n2: action required: the patch is damaged",
            "on n2: pcmk-kpatch status");
        Says(
            s_cluster with { Quarantines = [new Quarantine("n2", "boot", "kpatch_1", "abcd", s_now)] },
            "^n2 failed soon after it had loaded kpatch_1, so that patch is quarantined$",
            "^install a newer patch .*: pcmk-kpatch quarantine. To wait for that patch: pcmk-kpatch resume$");
    }

    [Test]
    public void an_action_required_on_a_remote_node_is_reported_last()
    {
        NodeView Asking(string name, bool isMember) =>
            Published("kpatch-state", $"action-required: {name} wants it") with
            {
                Name = name,
                IsMember = isMember,
            };
        Situation Of(params NodeView[] nodes) => s_cluster with { View = s_view with { Nodes = nodes } };
        var byHand = $"^hold the rollout, and patch far by hand: {Catalogue.HowToPatchByHand}$";
        Says(Of(Node("n1"), Asking("far", false)), "^far: far wants it$", byHand);
        Says(
            Of(Asking("far", false), Node("n1"), Asking("n2", true)),
            "^n2: action required: n2 wants it$",
            "on n2: pcmk-kpatch status");
        Says(
            s_cluster with { View = s_view with { LocalNode = "far", Nodes = [Asking("far", false)] } },
            "^far: far wants it$",
            byHand);
        Says(Of(Node("n1"), Asking("far", false) with { Online = false }), "no node is being patched", null);
    }

    private static NodeView Published(string name, string value) =>
        Node("n2") with
        {
            Attributes = new Dictionary<string, string> { [name] = value },
        };

    private static Situation With(Token? token, NodeView? other = null) =>
        s_cluster with
        {
            Token = token,
            View = s_view with { Nodes = [Node("n1"), other ?? Node("n2")] },
        };

    private static LocalState Stuck(char state) =>
        s_here with { WorkerAlive = true, Stuck = new StuckWorker(TimeSpan.FromSeconds(90), 123, state) };

    private static NodeView Node(string name) => Views.Node(name);

    private static void Says(Situation cluster, string summary, string? remedy, LocalState? here = null)
    {
        var advice = Adviser.Advise(cluster with { Here = here ?? s_here });
        Assert.That(advice.Summary, Does.Match(summary));
        Assert.That(advice.WhatToDo, remedy is null ? Is.Null : Does.Match(remedy));
    }
}
