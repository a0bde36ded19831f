using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Suites;

namespace PcmkKpatch.Tests.Checks;

/// <summary>The primary of "db" is on a, and its replica on b. Settings are written as name=value,name=value.</summary>
public sealed partial class ReplicaEvidenceTests
{
    private const ReplicaState CaughtUp = ReplicaState.CaughtUp;
    private const ReplicaState Lags = ReplicaState.Behind;
    private const ReplicaState Hidden = ReplicaState.Unknown;
    private const string Behind = "replica.behind";
    private const string Unknown = "replica.unknown";
    private const string Hook = "/usr/share/pcmk-kpatch/hooks/pgsql";
    private const string Hana = "hana_rh1_site=B,";

    private static readonly DateTimeOffset s_now = new(2030, 3, 1, 0, 0, 0, TimeSpan.Zero);

    [TestCase("pacemaker:Stateful", "", "", "")]
    [TestCase(":pacemaker:Stateful", "", "", "")]
    [TestCase("heartbeat:conntrackd", "", "", "")]
    [TestCase("acme:Stateful", "master-db=100", "", Unknown)]
    [TestCase("heartbeat:pgsql", "db-data-status=STREAMING|SYNC", "rep_mode=sync", "")]
    [TestCase("heartbeat:pgsql", "db-data-status=STREAMING|ASYNC", "rep_mode=async", "")]
    [TestCase("heartbeat:pgsql", "db-data-status=STREAMING|ASYNC", "rep_mode=sync", Behind)]
    [TestCase("heartbeat:pgsql", "db-data-status=CATCHUP|ASYNC", "", Behind)]
    [TestCase("heartbeat:pgsql", "db-data-status=DISCONNECT", "", Behind)]
    [TestCase("local:pgsql", "db-data-status=DISCONNECT", "", Behind)]
    [TestCase("heartbeat:pgsql", "", "", Unknown)]
    [TestCase("heartbeat:pgsqlms", "master-db=1000", "maxlag=1024", Unknown)]
    [TestCase("heartbeat:pgsqlms", "master-db=1000", "", Unknown)]
    [TestCase("heartbeat:pgsqlms", "master-db=-1000", "maxlag=1024", Behind)]
    [TestCase("linbit:drbd", "master-db=10000", "", "")]
    [TestCase("linbit:drbd", "master-db=1000", "", Unknown)]
    [TestCase("linbit:drbd", "master-db=10", "", Behind)]
    [TestCase("linbit:drbd", "", "", Behind)]
    [TestCase("linbit:drbd", "master-db=40", "adjust_master_score=0 20 30 40", "")]
    [TestCase("linbit:drbd", "master-db=40", "adjust_master_score=0 40 40 40", Unknown)]
    [TestCase("heartbeat:mysql", "readable=1", "", Unknown)]
    [TestCase("heartbeat:mysql", "readable=1", "max_slave_lag=5", Unknown)]
    [TestCase("heartbeat:mariadb", "readable=0", "", Unknown)]
    [TestCase("heartbeat:galera", "master-db=100", "", Behind)]
    [TestCase("heartbeat:redis", "master-db=101", "", Unknown)]
    [TestCase("heartbeat:db2", "master-db=8000", "", "")]
    [TestCase("heartbeat:db2", "", "", Behind)]
    [TestCase("mssql:ag", "master-db=10", "", Unknown)]
    [TestCase("mssql:agv2", "master-db=-INFINITY", "", Behind)]
    [TestCase("mssql:ag", "master-db=-INFINITY", "", Behind)]
    public void what_the_agent_publishes_decides_if_its_tool_does_not_answer(
        string agent, string attributes, string parameters, string ids) =>
        Assert.That(Check(Database(agent, attributes), new(parameters)), Is.EqualTo(ids));

    [TestCase("heartbeat:pgsql", "db-data-status=STREAMING|ASYNC")]
    [TestCase("heartbeat:pgsqlms", "master-db=1000")]
    [TestCase("linbit:drbd", "master-db=10000")]
    [TestCase("linbit:drbd", "master-db=1000")]
    [TestCase("heartbeat:mysql", "readable=0")]
    [TestCase("heartbeat:mariadb", "")]
    [TestCase("heartbeat:redis", "")]
    [TestCase("mssql:ag", "master-db=10")]
    public void the_tool_knows_better(string agent, string attributes)
    {
        Assert.That(Check(Database(agent, attributes), new() { Shown = [CaughtUp] }), Is.Empty);
        Assert.That(Check(Database(agent, attributes), new() { Shown = [Lags] }), Is.EqualTo(Behind));
    }

    [TestCase("heartbeat:pgsql", "db-data-status=STREAMING|ASYNC", null, "")]
    [TestCase("heartbeat:pgsql", "", null, Unknown)]
    [TestCase("heartbeat:pgsqlms", "master-db=1000", null, Unknown)]
    [TestCase("heartbeat:pgsqlms", "master-db=1000", "/gate", "")]
    public void what_the_tool_does_not_show_is_unknown(string agent, string attributes, string? gate, string ids) =>
        Assert.That(Check(Database(agent, attributes), new() { Shown = [Hidden] }, "a", gate), Is.EqualTo(ids));

    // The cluster would promote b.
    [TestCase("mysql", CaughtUp, Lags, "")]
    [TestCase("mysql", CaughtUp, Hidden, "")]
    [TestCase("mysql", Lags, CaughtUp, Behind)]
    [TestCase("mysql", Lags, Hidden, Behind)]
    [TestCase("mysql", Hidden, CaughtUp, Unknown)]
    [TestCase("mariadb", Lags, CaughtUp, "")]
    [TestCase("mariadb", Lags, Hidden, Unknown)]
    [TestCase("mariadb", Lags, Lags, Behind)]
    public void of_two_replicas_the_successor_counts(string agent, ReplicaState b, ReplicaState c, string ids) =>
        Assert.That(Check(OnThree($"heartbeat:{agent}", ""), new() { Shown = [b, c] }), Is.EqualTo(ids));

    [Test]
    public void without_sqlcmd_its_package_is_named()
    {
        var evidence = new ReplicaEvidence(
            PortsOf(new()), Database("mssql:agv2", "master-db=10"), "a", Parameters.Defaults, s_now);

        Assert.That(evidence.Check().Single().Remedy, Does.Contain("dnf install mssql-tools18"));
    }

    [Test]
    public void a_node_of_the_same_site_is_no_replica_of_hana()
    {
        var view = OnThree("suse:SAPHanaController", "hana_rh1_site=A").With("a", InSite("A")).With("c", InSite("B"));
        static Func<NodeView, NodeView> InSite(string site) => node => node.Publishing(("hana_rh1_site", site));
        string With(string report) => Check(
            view, new("SID=RH1") { Properties = $"hana_rh1_site_srHook_A=PRIM,hana_rh1_site_srHook_B={report}" });

        Assert.That((With("SOK"), With("SFAIL")), Is.EqualTo(("", Behind)));
    }

    [TestCase("hana_rh1_site_srHook_B=SOK", "hana_rh1_sync_state=SFAIL", "")]
    [TestCase("hana_rh1_site_srHook_B=SOK", "master-db=-INFINITY", Behind)]
    [TestCase("hana_rh1_site_srHook_B=SFAIL", "hana_rh1_sync_state=SOK,master-db=100", Behind)]
    [TestCase("hana_rh1_site_srHook_B=SWAIT", "hana_rh1_sync_state=SOK", "")]
    [TestCase("hana_rh1_site_srHook_B=SWAIT", "master-db=100", Behind)]
    [TestCase("hana_rh1_site_srPoll_B=SOK", "", "")]
    [TestCase("hana_rh1_glob_srHook=SOK", "master-db=80", "")]
    [TestCase("hana_rh1_glob_srHook=SFAIL,hana_rh1_glob_sync_state=SOK", "master-db=100", Behind)]
    [TestCase("hana_rh1_glob_sync_state=SOK", "", "")]
    [TestCase("hana_rh1_site_srPoll_A=SOK", "", Behind)]
    [TestCase("", "master-db=100", "")]
    public void what_hana_has_reported_last_counts(string properties, string attributes, string ids) => Assert.That(
        Check(Database("suse:SAPHanaController", Hana + attributes), new("SID=RH1") { Properties = properties }),
        Is.EqualTo(ids));

    [Test]
    public void each_node_of_the_primary_site_of_hana_needs_the_evidence()
    {
        var view = Database("suse:SAPHanaController", Hana + "hana_rh1_sync_state=SFAIL");
        view = view with { Resources = [.. view.Resources, view.Resources[1] with { Nodes = ["c"] }] };
        view = view.With("a", InSiteA).With("c", InSiteA);
        static NodeView InSiteA(NodeView node) => node.Publishing(("hana_rh1_site", "A"));

        Assert.That((Check(view, new("SID=RH1"), "c"), Check(view, new("SID=RH1"), "b")), Is.EqualTo((Behind, "")));
    }

    [TestCase("10000", "")]
    [TestCase("10", Behind)]
    public void a_drbd_secondary_stays_if_only_it_has_the_data(string scoreOfPrimary, string ids)
    {
        var view = Database("linbit:drbd", "master-db=10000")
            .With("a", a => a.Publishing(("master-db", scoreOfPrimary)));

        Assert.That(Check(view, new(), "b"), Is.EqualTo(ids));
    }

    [Test]
    public void another_primary_of_galera_has_the_data()
    {
        var view = Database("heartbeat:galera", "");

        Assert.That(Check(view with { Resources = [.. view.Resources.Select(Promoted)] }, new()), Is.Empty);
        static ResourceView Promoted(ResourceView instance) => instance with { Role = "Promoted" };
    }

    [Test]
    public void a_replica_that_is_stopped_or_leaving_has_no_data()
    {
        var view = Database("heartbeat:db2", "master-db=8000");

        Assert.That(Check(view with { Resources = [view.Resources[0]] }, new()), Is.EqualTo(Behind));
        Assert.That(Check(view.With("b", b => b with { Standby = true }), new()), Is.EqualTo(Behind));
    }

    [TestCase("acme:ledger", "")]
    [TestCase("heartbeat:redis", "")]
    [TestCase("linbit:drbd", Behind)]
    public void a_gate_command_only_counts_if_nothing_else_is_known(string agent, string ids) =>
        Assert.That(Check(Database(agent, "master-db=10"), new(), gateCommand: "/gate"), Is.EqualTo(ids));

    [TestCase(Behind)]
    [TestCase(Unknown)]
    public void gates_cannot_lower_it(string id) => Assert.That(GateLevels.Parse($"{id}=warn", out _), Is.Null);

    [TestCase("master-db=10", "")]
    [TestCase("master-db=-INFINITY", Behind)]
    public void of_another_node_only_what_is_published_is_known(string attributes, string ids) =>
        Assert.That(Check(Database("mssql:ag", attributes) with { LocalNode = "c" }, new()), Is.EqualTo(ids));

    [TestCase("b", "")]
    [TestCase("a", Behind)]
    public void a_replica_in_a_container_leaves_with_its_host(string host, string ids)
    {
        var view = Database("heartbeat:db2", "").With(host, node => node.Publishing(("master-db", "8000")));
        view = view with
        {
            Nodes = [.. view.Nodes, Views.Node("guest") with { IsMember = false, GuestOf = "box" }],
            Resources = [view.Resources[0], view.Resources[1] with { Nodes = ["guest"] }, Views.Resource("box", host)],
        };

        Assert.That(Check(view, new()), Is.EqualTo(ids));
    }

    [TestCase("RH1_ASCS00_ascs", "RH1_ERS10_ers", "b", 30, "replica.starting")]
    [TestCase("RH1_SCS01_scs", "RH1_ERS11_ers", "b", 30, "replica.starting")]
    [TestCase("RH1_ASCS00_ascs", "RH1_ERS10_ers", "b", 121, "")]
    [TestCase("RH1_ASCS00_ascs", "RH1_ERS10_ers", "a", 121, Behind)]
    [TestCase("RH1_ASCS00_ascs", "RH1_ERS10_ers", null, 121, Behind)]
    [TestCase("RH1_ASCS00_ascs", "RH2_ERS10_ers", "b", 30, "")]
    [TestCase("RH1_D01_app", "RH1_ERS10_ers", "b", 30, "")]
    public void the_locks_of_sap_need_an_ers_that_had_time_to_copy_them(
        string server, string ers, string? on, int seconds, string ids)
    {
        ResourceView[] instances = [Views.Resource(server, "a"), Views.Resource(ers, on)];
        var view = Views.Cluster with
        {
            Resources = [.. instances.Select(instance => instance with { Agent = "ocf:heartbeat:SAPInstance" })],
        };

        Assert.That(Check(view, new() { SecondsSinceStart = seconds }), Is.EqualTo(ids));
    }

    [TestCase(30, "replica.starting")]
    [TestCase(121, "")]
    public void so_does_a_promotable_clone_of_sap(int seconds, string ids) => Assert.That(
        Check(Database("heartbeat:SAPInstance", ""), new() { SecondsSinceStart = seconds }), Is.EqualTo(ids));

    [TestCase("RH1_ERS10_ers", "monitor", "RH1_ASCS00_ascs", "a", 30, true)]
    [TestCase("RH1_ERS10_ers", "monitor", "RH1_ASCS00_ascs", "a", -30, true)]
    [TestCase("RH1_ERS10_ers", "monitor", "RH1_ASCS00_ascs", "a", 600, false)]
    [TestCase("RH1_ERS10_ers", "monitor", "RH1_ASCS00_ascs", "b", 30, false)]
    [TestCase("RH1_ERS10_ers", "start", "RH1_ASCS00_ascs", "a", 30, false)]
    [TestCase("RH2_ERS10_ers", "monitor", "RH1_ASCS00_ascs", "a", 30, false)]
    [TestCase("RH1_D01_app", "monitor", "RH1_ASCS00_ascs", "a", 30, false)]
    public void only_ers_fails_by_design_and_only_when_its_ascs_arrives(
        string failed, string operation, string server, string on, int seconds, bool isExpected)
    {
        ResourceView[] instances = [Views.Resource(failed, "a"), Views.Resource(server, on)];
        instances = [.. instances.Select(instance => instance with { Agent = "ocf:heartbeat:SAPInstance" })];
        var view = Views.Cluster with { Resources = instances };
        var sources = new Sources { SecondsSinceStart = seconds };

        var isCaused = AgentProfile.Of(instances[0]).IsCausedByMove(instances[0], "a", operation, s_now, view, sources);

        Assert.That(isCaused, Is.EqualTo(isExpected));
    }

    [TestCase("heartbeat:pgsql", null, false, false)]
    [TestCase("heartbeat:pgsql", Hook, true, true)]
    [TestCase("heartbeat:galera", null, false, false)]
    [TestCase("heartbeat:SAPHana", null, false, false)]
    [TestCase("mssql:agv2", null, false, true)]
    [TestCase("mssql:agv2", null, true, false)]
    [TestCase("heartbeat:mysql", null, true, true)]
    [TestCase("acme:ledger", null, true, true)]
    public void some_old_primaries_cannot_return_unaided(string agent, string? hook, bool isUpdate, bool returns)
    {
        var (primary, policy) = (Database(agent, "").Resources[0], Parameters.Defaults with { Hook = hook });

        var why = AgentProfile.Of(primary).FindWhyNoReturn(primary, isUpdate, policy, new Sources());

        Assert.That(why is null, Is.EqualTo(returns));
    }

    [TestCase("heartbeat:pgsql", null, 1)]
    [TestCase("heartbeat:pgsql", "/bin/true", 1)]
    [TestCase("heartbeat:pgsql", Hook, 0)]
    [TestCase("heartbeat:pgsqlms", null, 0)]
    public void a_primary_of_pgsql_waits_for_our_hook(string agent, string? hook, int count)
    {
        var view = Database(agent, "");

        var issues = view.Nodes.SelectMany(node => ReplicaChecks.CheckLockFile(node.Name, view, hook, new Sources()));

        Assert.That(issues.Select(issue => issue.Id), Is.EqualTo(Enumerable.Repeat("pgsql.lock-file", count)));
        Assert.That(issues.Select(issue => issue.Remedy), Has.All.EndWith($"update kpatch hook={Hook}"));
    }

    private static string Check(ClusterView view, Sources sources, string node = "a", string? gateCommand = null)
    {
        var policy = Parameters.Defaults with { GateCommand = gateCommand };
        return IdsOf(new ReplicaEvidence(PortsOf(sources), view, node, policy, s_now).Check());
    }

    private static string IdsOf(IEnumerable<Issue> issues) => string.Join(' ', issues.Select(issue => issue.Id));

    private static NodePorts PortsOf(Sources sources)
    {
        var story = new Story();
        return SimPorts.Of(story.World, story.A) with { Forecast = sources };
    }

    // Both replicas have these attributes.
    private static ClusterView OnThree(string agent, string attributes)
    {
        var view = Database(agent, attributes);
        return view with
        {
            Nodes = [.. view.Nodes, view.Nodes[1] with { Name = "c" }],
            Resources = [.. view.Resources, view.Resources[1] with { Nodes = ["c"] }],
        };
    }

    private static ClusterView Database(string agent, string attributes)
    {
        ResourceView[] instances = [Views.Resource("db", "a", "Promoted"), Views.Resource("db", "b", "Unpromoted")];
        var view = Views.Cluster with
        {
            Resources = [.. instances.Select(instance => instance with { Agent = $"ocf:{agent}", IsClone = true })],
        };
        return view.With("b", b => b with { Attributes = Parse(attributes) });
    }

    private static Dictionary<string, string> Parse(string settings) =>
        settings.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(setting => setting.Split('='))
            .ToDictionary(parts => parts[0], parts => parts[1]);

    private sealed class Sources(string parameters = "") : ForwardingForecast(null!), IReplicas
    {
        private static readonly ToolFailedException s_failure = new("the tool", null, "none") { IsMissing = true };

        /// <summary>Null if the tool fails, as for the next two.</summary>
        public ReplicaState[]? Shown { get; init; }

        public string? Standbys { get; init; }

        public DrbdResource[]? Drbd { get; init; }

        public string Properties { get; init; } = "";

        public int SecondsSinceStart { get; init; }

        public override IReplicas Replicas => this;

        public override ClusterConfig Config() => Views.Config with { Properties = Parse(Properties) };

        public string? ReadParameter(string resource, string name) =>
            name == "InstanceName" ? resource : Parse(parameters).GetValueOrDefault(name);

        public DateTimeOffset? ReadStart(string resource, string node) => s_now.AddSeconds(-SecondsSinceStart);

        public IReadOnlyList<ReplicaState> Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas) =>
            Shown ?? throw s_failure;

        public CommitRule ReadCommitRule(ReplicaTool tool, string resource, bool isPrimary) =>
            Standbys is null ? throw s_failure : CommitRule.OfPostgresql(Standbys);

        public IReadOnlyList<DrbdResource> ReadDrbd() => Drbd ?? throw s_failure;

        public override Forecast Drain(string node) => Forecast.OfDrain(node, [], [new("promote", "db", "b")]);

        public bool IsCalledBy(string program, string hook) => hook == program;
    }
}
