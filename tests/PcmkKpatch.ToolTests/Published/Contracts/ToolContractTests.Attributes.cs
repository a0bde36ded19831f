using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>attrd_updater and crm_attribute.</summary>
internal sealed partial class ToolContractTests
{
    private const string NotThere = "Could not query value of kpatch-progress: attribute does not exist\n";

    private static IEnumerable<TestCaseData> ProgressOfNode2 =>
    [
        Row("a value", Progress("drain: db is active"), "drain: db is active"),
        Row("quotes, until 2.1.7", Progress("drain: \"db\""), "drain: \"db\""),
        // pcmk__xml_escape() in lib/common/xml.c.
        Row("quotes, since 2.1.8", Progress("drain: \\\"db\\\""), "drain: \"db\""),
        Row("a deleted value", Progress(""), null),
        Row("never published, until 2.1.4", new(105, "", NotThere), null),
        Row("never published, since 2.1.5", new(78, "", $"attrd_updater: {NotThere}"), null),
        Row("no cluster", new(102, "", "attrd_updater: Could not connect to attrd\n"), null),
        Row("no output", new(0), null),
    ];

    [TestCaseSource(nameof(ProgressOfNode2))]
    public void the_progress_of_a_node_is_used_if_known(Reply reply, string? progress) => WithTools(() =>
    {
        Install("attrd_updater", reply);
        var mon = CrmMon.Parse(new StringReader(File.ReadAllText(s_wholeCluster)));
        var view = PacemakerCluster.View(mon, "node1", quorumByMembership: true, isDcIdle: true)
            .WithStates(NodeAttributes.ReadPrivate(AttributeNames.Progress));
        Assert.That(view.Node("node2")!.Published(AttributeNames.State), Is.EqualTo(progress));
    });

    [TestCase(102)]
    [TestCase(1)]
    public void a_query_that_fails_does_not_mean_that_no_node_has_halted(int exitCode) => WithTools(() =>
    {
        Install("attrd_updater", new(exitCode, "", "attrd_updater: Could not connect to attrd\n"));
        Assert.That(new CibHalts().ReadPublished, Throws.TypeOf<ToolFailedException>());
    });

    private static IEnumerable<TestCaseData> Updates =>
    [
        Row("done", new(0), true),
        // 2.0 gives up only after 10 s, which is when the program stops waiting.
        Row("no cluster", NotUpdated(102, "Connection refused (111)"), false),
        Row("the daemon hangs", NotUpdated(102, "Connection reset by peer (104)"), false),
        Row("busy", NotUpdated(113, "Resource temporarily unavailable (11)"), false),
        Row("access denied", NotUpdated(4, "Permission denied (13)"), false),
        Row("an error without a code of its own", NotUpdated(1, "Operation not permitted (1)"), false),
        Row("bad usage", new(64, "", "attrd_updater: Unknown option --update\n"), false),
    ];

    [TestCaseSource(nameof(Updates))]
    public void publishing_an_attribute_is_retried_until_it_succeeds(Reply reply, bool isPublished) => WithTools(() =>
    {
        var idle = new Dictionary<string, string> { [AttributeNames.State] = "idle" };
        Install("attrd_updater", reply);
        if (isPublished)
        {
            NodeAttributes.Publish(idle, () => true);
            NodeAttributes.PublishPrivately(AttributeNames.Progress, "soak");
        }
        else
        {
            AssertFails(() => NodeAttributes.Publish(idle, () => true), reply);
            AssertFails(() => NodeAttributes.PublishPrivately(AttributeNames.Progress, "soak"), reply);
        }

        // The next monitor calls the tool only if the value is missing.
        Shell.WriteProgram("/usr/sbin/attrd_updater", "touch /run/called");
        NodeAttributes.Publish(idle, () => true);
        Assert.That(File.Exists("/run/called"), Is.EqualTo(!isPublished));
    });

    // The worker needs its view of the cluster more than the attributes.
    [TestCase("exit 0", TestName = "{m}(done)")]
    [TestCase("echo 'Could not refresh all attributes' >&2; exit 102", TestName = "{m}(no cluster)")]
    [TestCase("sleep 60", TestName = "{m}(the daemon hangs)")]
    public void a_read_succeeds_even_if_lost_attributes_cannot_be_restored(string refresh) => WithTools(() =>
    {
        // The agent runs on node3, which has no attribute of it.
        const string Database = "id=\"db\" resource_agent=";
        var text = File.ReadAllText(s_wholeCluster)
            .Replace($"{Database}\"ocf:pacemaker:Dummy\"", $"{Database}\"ocf:pcmk:kpatch\"");
        var mon = CrmMon.Parse(new StringReader(text));
        Install("crm_node", new Reply(0, "1\n"));
        Install("crmadmin", new Reply(0, "Controller on node3 in state S_IDLE: ok\n"));
        Shell.WriteProgram("/usr/sbin/attrd_updater", $"echo \"$@\" >>/run/called; {refresh}");
        var cluster = new PacemakerCluster(() => "node1", () => mon) { RestoresAttributes = true };
        Assert.That(cluster.Read().HasLostAttributes);
        Assert.That(cluster.Read().HasLostAttributes);
        Assert.That(File.ReadAllLines("/run/called"), Is.EqualTo(new[] { "--refresh" }), "at most once a minute");
    });

    private static IEnumerable<TestCaseData> FailedWrites =>
    [
        Failed("no cluster", 102, $"Could not connect to the CIB: {NotConnected}"),
        Failed("the node is unknown", 105, "Could not map name=n2 to a UUID"),
        // The change may have been made or not.
        Failed("the CIB manager exits", 71, "Error performing operation: Communication error on send"),
        Failed("no reply in time", 124, "Error performing operation: Timer expired"),
        Failed("an unknown reply", 76, "Error performing operation: Protocol error"),
        Failed("an ACL forbids it", 4, "Error performing operation: Permission denied"),
        Failed("the CIB would be invalid", 78, "Error performing operation: Update does not conform to the schema"),
        Failed("the attribute is there twice", 109, "Please choose from one of the matches below"),
        Failed("bad usage", 64, "Unknown option --lifetime"),
    ];

    // A run takes the same step again, and reads the CIB before.
    [TestCaseSource(nameof(FailedWrites))]
    public void a_failure_to_write_a_standby_or_a_hold_is_an_error(Reply reply) => WithTools(() =>
    {
        Install("crm_attribute", reply);
        var cluster = new PacemakerCluster(() => "n1");
        AssertFails(cluster.SetStandby, reply);
        AssertFails(cluster.ClearStandby, reply);
        AssertFails(() => CibHolds.Place(Hold.Of("n2", null, "", null)), reply);
    });

    [TestCase("")]
    [TestCase("Deleted nodes attribute: id=nodes-1-standby name=standby\n")]
    public void clearing_standby_succeeds_with_or_without_output(string output) => WithTools(() =>
    {
        Install("cibadmin", new Reply(CibAdmin.NoSuchObject, ""));
        Install("crm_attribute", new Reply(0, output));
        Assert.That(new PacemakerCluster(() => "n1").ClearStandby, Throws.Nothing);
    });

    // Without an error, the run would wait forever.
    [Test]
    public void clearing_a_duplicate_standby_attribute_is_an_error() => WithTools(() =>
    {
        const string Output = "Multiple attributes match name=standby\n  Value: y \t(id=a1)\n  Value: on \t(id=b1)\n";
        Install("cibadmin", new Reply(CibAdmin.NoSuchObject, ""));
        Install("crm_attribute", new Reply(0, Output));
        Assert.That(
            new PacemakerCluster(() => "n1").ClearStandby,
            Throws.TypeOf<ToolFailedException>().With.Message.Contains("(id=a1)").And.Message.Contains("--delete"));
    });

    private static TestCaseData Failed(string name, int exitCode, string error) =>
        new TestCaseData(new Reply(exitCode, "", $"crm_attribute: {error}\n")).SetArgDisplayNames(name);

    private static Reply NotUpdated(int exitCode, string why) =>
        new(exitCode, "", $"attrd_updater: Could not update kpatch-state=idle: {why}\n");

    private static Reply Progress(string value) =>
        new(0, $"name=\"kpatch-progress\" host=\"node2\" value=\"{value}\"\n");
}
