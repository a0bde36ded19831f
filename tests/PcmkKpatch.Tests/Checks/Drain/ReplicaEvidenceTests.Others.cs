using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

/// <summary>What a drain does to a database, besides moving its primary.</summary>
public sealed partial class ReplicaEvidenceTests
{
    private const string Paf = "heartbeat:pgsqlms";
    private const string Required = "required_synchronized_secondaries_to_commit";

    [TestCase("", "", "")]
    [TestCase("*", "a b", "")]
    [TestCase("B", "a b", "a b")]
    [TestCase("\"b.example\", c", "a b", "")]
    [TestCase("2 (b, c)", "a b", "a b c")]
    [TestCase("ANY 1 (a,b,c)", "a b", "")]
    [TestCase("first 2(*)", "a b", "a b c")]
    [TestCase("barman", "", "")]
    public void a_node_is_not_drained_if_postgresql_could_not_commit(string standbys, string ofTwo, string ofThree)
    {
        var sources = new Sources { Standbys = standbys };

        Assert.That(FindNeeded(Database(Paf, "master-db=1000"), sources), Is.EqualTo(ofTwo));
        Assert.That(FindNeeded(OnThree(Paf, "master-db=1000"), sources), Is.EqualTo(ofThree));
    }

    [Test]
    public void a_replica_that_is_not_connected_confirms_no_commit() => Assert.That(
        FindNeeded(
            OnThree(Paf, "master-db=1000").With("c", c => c.Publishing(("master-db", "-1000"))),
            new() { Standbys = "*" }),
        Is.EqualTo("a b"));

    [TestCase("STREAMING|SYNC", "rep_mode=async", "a b")]
    [TestCase("STREAMING|SYNC", "rep_mode=sync", "")]
    [TestCase("STREAMING|ASYNC", "rep_mode=async", "")]
    public void pgsql_only_adapts_its_own_setting(string status, string parameters, string nodes) => Assert.That(
        FindNeeded(Database("heartbeat:pgsql", $"db-data-status={status}"), new(parameters) { Standbys = "*" }),
        Is.EqualTo(nodes));

    [TestCase("", "", "")]
    [TestCase($"{Required}=0", "", "")]
    [TestCase($"{Required}=1", "a b", "")]
    [TestCase($"{Required}=2", "a b", "a b c")]
    [TestCase("required_copies_to_commit=2", "a b", "a b c")]
    public void sql_server_has_the_number_in_the_cib(string parameters, string ofTwo, string ofThree)
    {
        Assert.That(FindNeeded(Database("mssql:ag", "master-db=10"), new(parameters)), Is.EqualTo(ofTwo));
        Assert.That(FindNeeded(OnThree("mssql:agv2", "master-db=10"), new(parameters)), Is.EqualTo(ofThree));
    }

    [Test]
    public void sql_server_also_counts_a_replica_that_has_failed()
    {
        var view = Database("mssql:ag", "master-db=10");
        var failed = view.Resources[1] with { Active = false, Role = "Stopped", Nodes = [], FailCount = 1 };

        Assert.That(FindNeeded(view with { Resources = [.. view.Resources, failed] }, new()), Is.EqualTo("a b"));
    }

    [TestCase(null, Unknown)]
    [TestCase("/gate", "")]
    public void a_replica_waits_if_it_is_unknown_whether_it_is_needed(string? gateCommand, string ids)
    {
        var view = Database(Paf, "master-db=1000") with { LocalNode = "b" };
        var policy = Parameters.Defaults with { GateCommand = gateCommand };

        Assert.That(IdsOf(new NeededReplicas(new Sources(), view, "b", policy).Check()), Is.EqualTo(ids));
    }

    [TestCase("", "gates=replica.needed=warn")]
    [TestCase("hana.takeover = refuse; replica.needed=refuse", "gates=hana.takeover=refuse,replica.needed=warn")]
    public void the_command_that_accepts_it_keeps_the_other_gates(string gates, string setting) => Assert.That(
        Catalogue.ReplicaNeeded.With(
            "a", "db", 1, 0, (Parameters.Defaults with { Gates = gates }).GatesThatAccept(Catalogue.ReplicaNeeded))
            .Remedy,
        Does.EndWith($": pcs resource update kpatch {setting}"));

    [TestCase(true, "UpToDate", true, "")]
    [TestCase(true, "UpToDate", false, Behind)]
    [TestCase(true, "Diskless", false, Behind)]
    [TestCase(false, "UpToDate", false, Behind)]
    [TestCase(false, "Inconsistent", false, "")]
    [TestCase(true, "UpToDate", null, "")]
    public void the_only_good_copy_of_drbd_stays(bool isPrimary, string disk, bool? peerHasData, string ids)
    {
        DrbdPeer[] peers = peerHasData is { } hasData ? [new("b", hasData)] : [];

        Assert.That(CheckDrbd(Views.Cluster, new() { Drbd = [new("r0", isPrimary, [disk], peers)] }), Is.EqualTo(ids));
    }

    [Test]
    public void drbd_with_a_role_is_not_reported_twice()
    {
        DrbdResource[] alone = [new("r0", IsPrimary: true, ["UpToDate"], [new("b", HasData: false)])];
        var view = Database("linbit:drbd", "");

        Assert.That(CheckDrbd(view, new("drbd_resource=r0") { Drbd = alone }), Is.Empty);
        Assert.That(CheckDrbd(view, new("drbd_resource=r1") { Drbd = alone }), Is.EqualTo(Behind));
        Assert.That((CheckDrbd(view, new()), CheckDrbd(Views.Cluster, new())), Is.EqualTo(("", Unknown)));
    }

    [TestCase("systemd:patroni", null, "replica.unchecked")]
    [TestCase("systemd:patroni@main.service", "/gate", "")]
    [TestCase("ocf:heartbeat:rabbitmq-cluster", null, "replica.unchecked")]
    [TestCase("ocf:heartbeat:mysql", null, "replica.unchecked")]
    [TestCase("ocf:heartbeat:mysql-proxy", null, "")]
    [TestCase("systemd:haproxy", null, "")]
    public void a_store_in_a_plain_clone_is_named_as_not_checked(string agent, string? gateCommand, string ids)
    {
        var store = Views.Resource("db", "a") with { Agent = agent, IsClone = true };
        var view = Views.Cluster with { Resources = [store] };
        var policy = Parameters.Defaults with { GateCommand = gateCommand };

        Assert.That(IdsOf(DataWithoutRole.CheckStores("a", view, policy)), Is.EqualTo(ids));
    }

    [TestCase("suse:SAPHana", true)]
    [TestCase("heartbeat:mysql", false)]
    public void a_parked_secondary_of_hana_fills_the_log_area(string agent, bool fills)
    {
        var before = Database(agent, "");
        var parked = before with { Resources = [before.Resources[0]] };

        var text = ReplicaChecks.DescribeAbsence("b", parked, Baseline.Of(before));

        Assert.That(text, fills ? Does.Contain("log area") : Is.Empty);
        Assert.That(ReplicaChecks.DescribeAbsence("b", before, Baseline.Of(before)), Is.Empty);
        Assert.That(ReplicaChecks.DescribeAbsence("c", parked, Baseline.Of(before)), Is.Empty);
    }

    private static string CheckDrbd(ClusterView view, Sources sources) =>
        IdsOf(DataWithoutRole.CheckDrbd(PortsOf(sources), view, Parameters.Defaults, s_now));

    // The nodes that must not be drained.
    private static string FindNeeded(ClusterView view, Sources sources) => string.Join(
        ' ',
        view.Nodes.Select(node => node.Name).Where(node =>
            IdsOf(new NeededReplicas(sources, view, node, Parameters.Defaults).Check()) == "replica.needed"));
}
