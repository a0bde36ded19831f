using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Checks;

public sealed partial class PreflightTests
{
    private static readonly Moment s_now = new(new DateTimeOffset(2026, 3, 1, 22, 0, 0, TimeSpan.Zero), TimeSpan.Zero);
    private static readonly ClusterView s_view = Views.Cluster with { Resources = [Views.Resource("web", "a")] };
    private static readonly Forecast s_moves = Forecast.OfDrain(
        "a", [], [new("stop", "web", "a"), new("start", "web", "b")]);
    private static readonly Forecast s_strands = Forecast.OfDrain("a", [], [new("stop", "web", "a")]);

    // One issue of each family, in the order of the checks.
    private static readonly FakeForecast s_bad = new()
    {
        Fenced = new FencingView { Node = "a", Enabled = false, Devices = [], Watchdog = false, History = [] },
        Counted = new VotesView { Total = 2, Quorum = 2, Own = 1 },
        Drained = s_strands,
        Lost = s_strands,
        Left = [new MoveConstraint("cli-ban-web-on-a", "web", "a", null)],
        Failed = [new FailCount("web", "b", 3, 3)],
    };

    private static readonly string[] s_complaints =
    [
        "fencing.disabled",
        "survivable.quorum",
        "drain.failed-elsewhere",
        "survivable.stranded",
        "drain.leftover-constraint",
        "drain.failcount",
    ];

    [Test]
    public void a_node_that_can_be_spared_passes() => Assert.That(Check(new FakeForecast()), Is.Empty);

    [Test]
    public void all_issues_of_a_node_are_reported() => Check(s_bad).Expect(s_complaints);

    [Test]
    public void the_forecast_is_read_for_the_checked_node()
    {
        var forecast = new FakeForecast();
        Check(forecast);

        Assert.That(forecast.Asked, Is.EqualTo((string[])["a", "drain of a", "a"]));
    }

    [TestCase(nameof(IImpactForecast.Fencing), "fencing.unknown")]
    [TestCase(nameof(IImpactForecast.Votes), "survivable.unknown")]
    [TestCase(nameof(IImpactForecast.Drain), "drain.forecast-unknown")]
    [TestCase(nameof(IImpactForecast.Loss), "survivable.unknown")]
    [TestCase(nameof(IImpactForecast.MoveConstraints), "drain.unknown")]
    [TestCase(nameof(IImpactForecast.FailCounts), "drain.unknown")]
    public void a_failing_tool_is_refused_as_unknown(string failing, string id)
    {
        var refusal = Check(new FakeForecast { Failing = failing }).Single();

        Assert.That(refusal.Id, Is.EqualTo(id));
        Assert.That(refusal.Why, Does.EndWith("crm_mon: exit code 102: sorry"));
        Assert.That(refusal.Kind.ActionRequired, Is.False, "a tool that fails may answer again");
    }

    [TestCase(nameof(IImpactForecast.Fencing), "fencing.unknown", "fencing.disabled")]
    [TestCase(nameof(IImpactForecast.Votes), "survivable.unknown", "survivable.quorum")]
    [TestCase(nameof(IImpactForecast.Drain), "drain.forecast-unknown", "drain.failed-elsewhere")]
    [TestCase(nameof(IImpactForecast.Loss), "survivable.unknown", "survivable.stranded")]
    [TestCase(nameof(IImpactForecast.MoveConstraints), "drain.unknown", "drain.leftover-constraint", "drain.failcount")]
    [TestCase(
        nameof(IImpactForecast.FailCounts), "drain.forecast-unknown drain.unknown",
        "drain.failed-elsewhere", "drain.leftover-constraint", "drain.failcount")]
    public void other_checks_continue_after_a_failing_tool(string failing, string unknown, params string[] untold) =>
        Assert.That(
            Check(s_bad with { Failing = failing }).Select(issue => issue.Id),
            Is.EquivalentTo(s_complaints.Except(untold).Concat(unknown.Split(' '))));

    [Test]
    public void if_no_tool_answers_everything_is_refused() => Check(new FakeForecast { Failing = "*" }).Expect(
        "fencing.unknown", "survivable.unknown", "drain.forecast-unknown", "survivable.unknown", "drain.unknown");

    [Test]
    public void without_a_drain_the_drain_checks_are_skipped()
    {
        var forecast = s_bad with { Asked = [] };

        Check(forecast, mode: DrainMode.None).Expect("fencing.disabled", "survivable.quorum", "survivable.stranded");
        // The advice needs the loss of each node.
        Assert.That(forecast.Asked, Is.EqualTo((string[])["a", "a", "a", "b"]));
        Check(new FakeForecast { Failing = "*" }, mode: DrainMode.None)
            .Expect("fencing.unknown", "survivable.unknown", "survivable.unknown");
    }

    [Test]
    public void without_a_drain_a_possible_reboot_needs_all_drain_checks()
    {
        var (forecast, policy) = (s_bad with { Asked = [] }, Parameters.Defaults with { Rollback = Rollback.Reboot });

        Check(forecast, policy, DrainMode.None).Expect(s_complaints);
        Assert.That(forecast.Asked, Is.EqualTo((string[])["a", "drain of a", "a", "a", "b"]));
    }

    [Test]
    public void standby_and_reboot_both_stop_every_resource([Values] DrainMode mode, [Values] Rollback rollback) =>
        Assert.That(
            Preflight.StopsEverything(Parameters.Defaults with { Rollback = rollback }, mode),
            Is.EqualTo(mode == DrainMode.Standby || rollback == Rollback.Reboot));

    [Test]
    public void an_empty_answer_is_unknown()
    {
        var nothing = new FencingView { Node = "a", Enabled = null, Devices = null, Watchdog = null, History = null };

        Assert.That(
            Check(new FakeForecast { Fenced = nothing }).Select(issue => issue.Id).Distinct(),
            Is.EqualTo((string[])["fencing.unknown"]));
        Check(new FakeForecast { Counted = new VotesView { Total = 0, Quorum = 0, Own = 0 } })
            .Expect("survivable.unknown");
    }

    [Test]
    public void a_busy_cluster_gets_no_forecast() =>
        Check(new FakeForecast { Drained = Forecast.OfDrain("a", [new("start", "db", "b")], []) })
            .Expect("drain.forecast-busy");

    [TestCase(DrainMode.Standby, "free", "fleet.standby")]
    [TestCase(DrainMode.Standby, "held node=b run=r boot=b since=2026-03-01T22:00:00Z for=run build= by= why=", null)]
    [TestCase(DrainMode.None, "free", null)]
    public void a_drain_needs_another_node_that_you_have_not_put_in_standby(DrainMode mode, string token, string? id)
    {
        var preflight = new Preflight(PortsOf(new FakeForecast()), Parameters.Defaults, "a", s_now)
        {
            Cluster = s_view.With("b", node => node with { Standby = true }),
            Token = Token.Parse(token),
            Drain = mode,
        };

        preflight.Find(Scope.Node, Stage.Risk).Expect(id);
    }

    [Test]
    public void active_resources_must_be_able_to_move()
    {
        var stuck = s_view with { Resources = [Views.Resource("web", "a") with { Managed = false }] };

        Check(new FakeForecast(), view: stuck).Expect("drain.unmanaged");
    }

    [TestCase("web")]
    [TestCase("db, web")]
    [TestCase("*")]
    public void allow_stranded_applies_to_drain_and_crash(string allowed)
    {
        var policy = Parameters.Defaults with { AllowStranded = allowed };

        Assert.That(Check(new FakeForecast { Drained = s_strands, Lost = s_strands }, policy), Is.Empty);
        Check(new FakeForecast { Drained = s_strands, Lost = s_strands }, policy with { AllowStranded = "db" })
            .Expect("drain.stranded", "survivable.stranded");
    }

    [TestCase("", GateLevel.Refuse)]
    [TestCase("fencing.recent=warn", GateLevel.Warn)]
    [TestCase("fencing.recent=off", GateLevel.Off)]
    public void the_gates_parameter_applies_to_recent_fences(string gates, GateLevel level)
    {
        var fake = new FakeForecast();
        fake = fake with
        {
            Fenced = fake.Fenced with
            {
                History = [new FenceEvent(FenceResult.Succeeded, "b", "reboot", s_now.Wall.AddMinutes(-5))],
            },
        };

        var policy = Parameters.Defaults with { Gates = gates };
        Assert.That(
            Check(fake, policy).Select(r => (r.Id, policy.Levels(policy.Drain).LevelOf(r))),
            Is.EqualTo(((string, GateLevel)[])[("fencing.recent", level)]));
    }

    [Test]
    public void the_gates_parameter_applies_to_each_settable_issue()
    {
        var levels = GateLevels.Parse("fencing.disabled=warn, survivable.quorum=off, drain.failcount=refuse", out _)!;
        var risks = Check(s_bad).ToLookup(levels.LevelOf, r => r.Id);

        Assert.That(
            risks[GateLevel.Refuse],
            Is.EqualTo((string[])["drain.failed-elsewhere", "survivable.stranded", "drain.failcount"]));
        Assert.That(risks[GateLevel.Warn], Is.EqualTo((string[])["fencing.disabled", "drain.leftover-constraint"]));
        Assert.That(risks[GateLevel.Off], Is.EqualTo((string[])["survivable.quorum"]));
    }

    [Test]
    public void an_unknown_fact_is_refused_even_if_the_issue_only_warns()
    {
        var levels = GateLevels.Parse("fencing.disabled=off, drain.failcount=off, survivable.stranded=off", out _)!;

        Assert.That(Check(new FakeForecast { Failing = "*" }).Select(levels.LevelOf), Is.All.EqualTo(GateLevel.Refuse));
    }

    [Test]
    public void the_checks_of_the_patch_are_skipped_if_none_is_due()
    {
        var (world, policy) = (new World(new WorldOptions()), Timing.Policy);
        var ports = SimPorts.Of(world, world.Nodes[0]);
        var preflight = new Preflight(ports, policy, world.Nodes[0].Name, s_now) { Cluster = s_view };
        var patch = SimDisk.Patch(1);

        var withPatch = preflight with { Work = Work.Of(patch with { Release = "6.1" }) };

        Assert.That(preflight.Find(Scope.Patch, Stage.Load), Is.Empty);
        Assert.That(withPatch.Find(Scope.Patch, Stage.Load).Select(issue => issue.Id), Does.Contain("patch.kernel"));
    }

    [Test]
    public void a_reboot_always_drains_the_node()
    {
        var preflight = new Preflight(PortsOf(new FakeForecast()), Parameters.Defaults, "a", s_now)
        {
            Drain = DrainMode.None,
        };
        var newKernel = new BootKernel(SimKernel.Release, SimKernel.NewerRelease);

        Assert.That(preflight.Drain, Is.EqualTo(DrainMode.None));
        Assert.That((preflight with { Work = new(newKernel) }).Drain, Is.EqualTo(DrainMode.Standby));
    }

    [TestCase(true, "survivable.quorum")]
    [TestCase(false, null)]
    public void the_other_members_must_keep_quorum_during_a_reboot(bool hasOtherMember, string? id)
    {
        var votes = new VotesView { Total = 1, Quorum = 1, Own = 1 };
        var policy = Parameters.Defaults with { Gates = "survivable.quorum=warn" };
        var preflight = new Preflight(PortsOf(new FakeForecast { Counted = votes }), policy, "a", s_now)
        {
            Cluster = s_view.With("b", node => node with { IsMember = hasOtherMember }),
            Work = new(new BootKernel(SimKernel.Release, SimKernel.NewerRelease)),
        };

        var issues = preflight.Find(Scope.Node, Stage.Risk);
        issues.Where(issue => preflight.Levels.LevelOf(issue) == GateLevel.Refuse).Expect(id);
    }

    [TestCase(Stage.Acquire)]
    [TestCase(Stage.Gate)]
    public void a_node_is_not_rebooted_if_its_new_kernel_may_be_incomplete(Stage stage)
    {
        var world = new World(new WorldOptions());
        var node = world.Nodes[0];
        node.FailingTool = ("BootLoader.CheckFiles", TimeSpan.MaxValue);
        var preflight = new Preflight(SimPorts.Of(world, node), Timing.Policy, node.Name, s_now)
        {
            Work = new(new BootKernel(SimKernel.Release, SimKernel.NewerRelease)),
        };

        var issue = preflight.Find(Scope.Reboot, stage).Single(issue => issue.Id == "reboot.kernel-incomplete");
        Assert.That(GateLevels.Default.LevelOf(issue), Is.EqualTo(GateLevel.Refuse));
    }

    [TestCase(true, null)]
    [TestCase(false, "patch.unsigned")]
    public void a_node_is_not_rebooted_if_its_new_kernel_would_refuse_the_patch(bool isSigned, string? id)
    {
        var world = new World(new WorldOptions());
        var node = world.Nodes[0];
        node.Disk.InstalledForNewer = SimDisk.Patch(1, SimKernel.NewerRelease) with { IsSigned = isSigned };
        var preflight = new Preflight(SimPorts.Of(world, node), Timing.Policy, node.Name, s_now)
        {
            Kernel = Views.Kernel with { SignatureRequiredBy = "lockdown" },
            Work = new(new BootKernel(SimKernel.Release, SimKernel.NewerRelease)),
        };

        var issues = preflight.Find(Scope.Reboot, Stage.Gate).Where(issue => issue.Id == "patch.unsigned");
        Assert.That(issues.SingleOrDefault()?.Id, Is.EqualTo(id));
    }

    [TestCase("systemd:httpd", false, "httpd")]
    [TestCase("service:httpd", false, "httpd")]
    [TestCase("systemd:httpd", true, null)]
    [TestCase("ocf:heartbeat:apache", false, null)]
    public void a_service_that_systemd_also_starts_prevents_a_reboot(string agent, bool isClone, string? unit)
    {
        var world = new World(new WorldOptions());
        var service = Views.Resource("web", "b") with { Agent = agent, IsClone = isClone };
        var preflight = new Preflight(SimPorts.Of(world, world.Nodes[0]), Timing.Policy, "a", s_now)
        {
            Cluster = Views.Cluster with { Resources = [service] },
            Work = new(new BootKernel(SimKernel.Release, SimKernel.NewerRelease)),
        };

        var issues = preflight.Find(Scope.Reboot, Stage.Gate).Where(issue => issue.Id == "reboot.unit-enabled");
        Assert.That(issues.SingleOrDefault()?.Why.Split(' ')[^1], Is.EqualTo(unit));
    }

    [TestCase(DrainMode.Standby, "", "drain.interleave")]
    [TestCase(DrainMode.Standby, nameof(IImpactForecast.CloneOrders), "drain.forecast-unknown")]
    [TestCase(DrainMode.None, "", null)]
    public void the_return_of_a_drained_node_must_not_restart_clones(DrainMode mode, string failing, string? id)
    {
        var order = new CloneOrder(new CloneMembers("lock-clone", ["lock"]), new CloneMembers("web-clone", ["web"]));
        var clones = new[] { "a", "b" }.SelectMany(node => order.First.Resources.Concat(order.Then.Resources)
            .Select(resource => Views.Resource(resource, node)));
        var ports = PortsOf(new FakeForecast { Orders = [order], Failing = failing });
        var preflight = new Preflight(ports, Parameters.Defaults, "a", s_now)
        {
            Cluster = Views.Cluster with { Resources = [.. clones] },
            Holds = new([], []),
            Drain = mode,
        };

        preflight.Find(Scope.Node, Stage.Acquire).Expect(id);
        preflight.Find(Scope.Node, Stage.Gate).Expect(id);
    }

    private static List<Issue> Check(
        FakeForecast forecast, Policy? policy = null, DrainMode mode = DrainMode.Standby, ClusterView? view = null)
    {
        var preflight = new Preflight(PortsOf(forecast), policy ?? Parameters.Defaults, "a", s_now)
        {
            Cluster = view ?? s_view,
            Drain = mode,
        };
        return [.. preflight.Find(Scope.Node, Stage.Risk)];
    }

    private static NodePorts PortsOf(FakeForecast forecast) => new(
        null!, null!, null!, forecast, null!, null!, null!, null!, null!, null!, null!, null!, null!, null!, null!,
        null!, null!, null!, null!, null!, null!, null!, null!, null!);
}
