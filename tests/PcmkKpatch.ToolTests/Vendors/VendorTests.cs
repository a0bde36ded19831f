using System.Text.RegularExpressions;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Vendors;

/// <summary>
/// Clusters as their vendors describe them: see Cibs/vendors/README.md. With the default parameters, each is patched to
/// the end, or a node names one command that is enough.
/// </summary>
[Category("Long")]
internal sealed class VendorTests
{
    [Test]
    public void it_is_patched_to_the_end(
        [Values(
            "apache", "nfs", "gfs2", "hana", "hana-angi", "ensa1", "ensa2-aws", "ag", "agv2", "paf", "paf-two", "drbd",
            "drbd-auto", "mysql", "patroni")]
        string name) => Play(name, cluster =>
        {
            var warnings = cluster.Plan().Select(issue => issue.Id).Distinct().Where(id => id != "hana.takeover");
            Assert.That(warnings, Is.EqualTo((string[])(name == "patroni" ? ["replica.unchecked"] : [])));

            Finish(cluster);

            Assert.That(cluster.Agents.ErsFailures > 0, Is.EqualTo(name == "ensa1"));
            // ERS would move again to the node that returns, so that node waits in standby.
            var verdicts = cluster.Nodes.SelectMany(node => node.Disk.History).Select(run => run.Verdict);
            Assert.That(verdicts.Contains(Verdict.Deferred), Is.EqualTo(name is not ("ensa1" or "ensa2-aws")));
        });

    [TestCase("hana-azure", "hana.no-register", "pcs resource update hana AUTOMATED_REGISTER=true")]
    [TestCase(
        "hana-azure-nfs", "drain.stranded",
        "pcs resource update kpatch allow_stranded=active-n1,active-n2,nfs-n1,nfs-n2")]
    [TestCase(
        "hana-google", "fencing.unknown",
        "pcs stonith update fence-n1 pcmk_host_list=n1 && pcs stonith update fence-n2 pcmk_host_list=n2")]
    [TestCase("ag-protected", "replica.needed", "pcs resource update kpatch gates=replica.needed=warn")]
    public void one_command_is_enough(string name, string id, string command) =>
        Play(name, cluster => FinishAfterCommand(cluster, id, command));

    [TestCase("paf-two", "*")]
    [TestCase("paf", "ANY 2 (n1, n2, n3)")]
    public void a_replica_that_each_commit_needs_waits_for_your_choice(string name, string standbys) =>
        Play(name, cluster =>
        {
            Shell.WriteProgram("/usr/sbin/runuser", VendorCluster.PostgresqlStatus(standbys));

            FinishAfterCommand(cluster, "replica.needed", "pcs resource update kpatch gates=replica.needed=warn");
        });

    [TestCase("drbd-auto", "drbdsetup")]
    [TestCase("mysql", "mysql")]
    public void the_node_with_the_data_waits_until_a_replica_has_it(string name, string tool) => Play(name, cluster =>
    {
        var isDrbd = tool == "drbdsetup";
        var holder = isDrbd ? "n2" : "n1";
        Shell.WriteProgram(
            $"/usr/sbin/{tool}", isDrbd ? VendorCluster.DrbdStatus("Inconsistent") : VendorCluster.MysqlStatus(899));

        cluster.Run();

        Assert.That(cluster.Complaint, Does.Contain("(replica.behind)"), cluster.ToString());
        Assert.That(cluster.Nodes.Single(node => node.Name == holder).Disk.Last, Is.Null);
        Shell.WriteProgram(
            $"/usr/sbin/{tool}", isDrbd ? VendorCluster.DrbdStatus("UpToDate") : VendorCluster.MysqlStatus(900));
        Finish(cluster);
    });

    [Test]
    public void an_agent_that_elects_late_needs_no_setting() => Play("mysql", Finish, UseMariadb);

    [Test]
    public void if_no_primary_is_elected_the_node_returns_unchanged() => Play(
        "mysql",
        cluster =>
        {
            cluster.Agents.Voters.Remove("n2");

            cluster.Run();

            var old = cluster.Nodes.First();
            Assert.That((old.PatchIsDue(), old.Disk.Last?.HasReachedKernel), Is.EqualTo((true, (bool?)false)));
            Assert.That(cluster.View.ActiveOn("n1", one => one.Promoted), Has.Member("db"), cluster.ToString());
        },
        UseMariadb);

    [Test]
    public void pgsql_with_two_asynchronous_replicas_only_needs_our_hook() => Play(
        "ag",
        cluster => FinishAfterCommand(
            cluster, "pgsql.lock-file", "pcs resource update kpatch hook=/usr/share/pcmk-kpatch/hooks/pgsql"),
        cib => cib.Replace("type=\"ag\"", "type=\"pgsql\"").Replace("\"mssql\"", "\"heartbeat\""));

    [Test]
    public void what_cannot_follow_the_elected_primary_is_still_stranded() => Play(
        "mysql",
        cluster => Assert.That(
            cluster.Plan().Where(issue => issue.Id == "drain.stranded").Select(issue => issue.Why),
            Has.Exactly(1).Items.And.All.EndWith("other node: mail")),
        cib => UseMariadb(cib
            .Add("configuration/resources", """<primitive id="mail" class="ocf" provider="pacemaker" type="Dummy"/>""")
            .Add("configuration/constraints", """<rsc_location id="b" rsc="mail" node="n2" score="-INFINITY"/>""")));

    private static void UseMariadb(CibFile cib) => cib.Replace("type=\"mysql\"", "type=\"mariadb\"");

    private static void Play(string name, Action<VendorCluster> test, Action<CibFile>? change = null) =>
        MountNamespace.Run(
            () =>
            {
                using var cluster = new VendorCluster(name, change);
                test(cluster);
            },
            "/usr/sbin");

    private static void FinishAfterCommand(VendorCluster cluster, string id, string command)
    {
        cluster.Run();

        Assert.That(cluster.Complaint, Does.Contain($"({id})"), cluster.ToString());
        // It is the same for every node.
        var shown = cluster.Plan().Where(issue => issue.Id == id)
            .Select(issue => Regex.Match(issue.Remedy, @": (pcs \w+ update .*?)(\. |$)").Groups[1].Value).Distinct();
        Assert.That(shown, Is.EqualTo((string[])[command]));
        cluster.Paste(command);
        Finish(cluster);
    }

    private static void Finish(VendorCluster cluster)
    {
        var before = Baseline.Of(cluster.View);

        cluster.Run();

        Assert.That((cluster.IsPatched, cluster.Complaint), Is.EqualTo((true, (string?)null)), cluster.ToString());
        Assert.That(Baseline.Missing(before, cluster.View), Is.Empty);
        Assert.That(cluster.Cib.Token, Does.StartWith("free"));
        Assert.That(cluster.Nodes.Select(node => node.TrialNotes), Has.Some.Not.Null, "a node has had its trial");
    }
}
