using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>cibadmin, crm_mon and crm_resource.</summary>
internal sealed partial class ToolContractTests
{
    private const string TokenInCib = "<nvpair id=\"pcmk-kpatch-token\" name=\"pcmk-kpatch-token\" value=\"free\"/>\n";
    private const string NoCluster = "the cluster is not running on this node";
    private const string Incomplete = "its output is incomplete";
    private const string Unable = "Unable to clean up kpatch:0";
    private const string HalfDone = "Cleaned kpatch:0 failures on n1, but unable to clean history";

    private static readonly Token s_held =
        Token.Held("n1", "run-1", "boot", new DateTimeOffset(2026, 1, 31, 22, 15, 0, TimeSpan.Zero));

    private static IEnumerable<TestCaseData> TokenQueriesAndChanges =>
    [
        Row("done", new(0, TokenInCib), true),
        Row("no such token", new(105, "", "Call failed: No such device or address\n"), false),
        Row("no cluster", new(102, "", "Init failed, could not perform requested operations\n"), null),
        Row("no reply in time, until 3.0.0", new(124, "", "Call cib_modify failed: Timer expired\n"), null),
        Row("no reply in time, since 3.0.1", new(71, "", "Call failed: Communication error on send\n"), null),
        Row("access denied", new(4, "", "Call failed: Permission denied\n"), null),
        Row("the CIB would be invalid", new(78, "", "Call failed: Update does not conform to the schema\n"), null),
    ];

    // A run takes the same step again.
    [TestCaseSource(nameof(TokenQueriesAndChanges))]
    public void the_token_is_unknown_if_cibadmin_fails(Reply reply, bool? isThere) => WithTools(() =>
    {
        Install("cibadmin", reply);
        var tokens = new CibToken();
        if (isThere is null)
        {
            AssertFails(() => tokens.Read(), reply);
            AssertFails(() => tokens.Swap(Token.Free, s_held), reply);
            return;
        }

        Assert.That(tokens.Read(), Is.EqualTo(isThere.Value ? Token.Free : null));
        Assert.That(tokens.Swap(Token.Free, s_held), Is.EqualTo(isThere));
    });

    // 108: another node has just created our property set. 105: it already has a token.
    [TestCase(0, 105, true)]
    [TestCase(108, 0, true)]
    [TestCase(108, 105, false)]
    public void a_new_token_does_not_replace_another_one(int create, int modify, bool isCreated) => WithTools(() =>
    {
        Shell.WriteProgram("/usr/sbin/cibadmin", $"""
            case $* in
                --create*) mkdir /run/created; exit {create} ;;
                --modify*) exit {modify} ;;
                --query*"properties']") [ -d /run/created ] && exit; exit 105 ;;
                --query*) exit 105 ;;
            esac
            exit 64
            """);
        Assert.That(new CibToken().Swap(null, Token.Free), Is.EqualTo(isCreated));
    });

    [Test]
    public void a_value_does_not_count_as_existing_only_because_cibadmin_says_so() => WithTools(() =>
    {
        Shell.WriteProgram("/usr/sbin/cibadmin", "[ $1 = --create ] && exit 108; exit 105");
        AssertFails(() => CibAdmin.Create(new CibValue("id", "text")), new Reply(108));
    });

    [Test]
    public void a_write_that_finds_nothing_fails_if_a_query_finds_it() => WithTools(() =>
    {
        Shell.WriteProgram("/usr/sbin/cibadmin", "[ $1 = --query ] || exit 105");
        AssertFails(() => CibAdmin.Put(new CibValue("id", "text")), new Reply(105));
        AssertFails(() => CibAdmin.Swap("id", "old", "new"), new Reply(105));
        AssertFails(() => CibAdmin.Create(new CibValue("id", "text")), new Reply(105));
    });

    [Test]
    public void the_version_is_only_raised_if_a_query_shows_it([Values(0, 105)] int modify) => WithTools(() =>
    {
        Shell.WriteProgram("/usr/sbin/cibadmin", $"[ $1 = --query ] && exit 105; exit {modify}");
        AssertFails(CibWriter.BumpVersion, new Reply(modify));
    });

    [Test]
    public void a_change_of_the_token_counts_if_only_its_reply_was_lost() => WithTools(() =>
    {
        var held = TokenInCib.Replace("free", s_held.Text);
        var query = $"case $* in --query*free*) exit 105 ;; --query*) exec echo '{held}' ;; esac";
        Shell.WriteProgram("/usr/sbin/cibadmin", $"{query}; mkdir /run/changed 2>/dev/null && exit 124; exit 105");
        Assert.That(new CibToken().Swap(Token.Free, s_held), Is.True);
    });

    [Test]
    public void a_change_of_the_update_counts_if_only_its_reply_was_lost() => WithTools(() =>
    {
        var request = new UpdateRequest { Id = "u1", Kernel = "6.1", Nodes = ["n1"], By = "anna", Since = default };
        var ready = request.WithReady("n1");
        var stored = new CibValue(CibUpdates.Id, ready.Text).Xml;
        var query = $"case $* in --query*@value*) exit 105 ;; --query*) exec echo '{stored}' ;; esac";
        Shell.WriteProgram("/usr/sbin/cibadmin", $"{query}; mkdir /run/changed 2>/dev/null && exit 124; exit 105");
        Assert.That(new CibUpdates().Swap(request, ready), Is.True);
    });

    private static IEnumerable<TestCaseData> UnknownClusters =>
    [
        Row("no cluster, 2.0", Problem(102, "crm_mon: Error: cluster is not available on this node"), NoCluster),
        Row("no cluster", Unconnected(102, "Connection refused"), NoCluster),
        Row("no cluster, as text", new(1, "", "crm_mon: Error: cluster is not available on this node\n"), NoCluster),
        Row("access denied", Unconnected(4, "Permission denied"), "exit code 4: "),
        Row("no reply in time", Unconnected(124, "Connection timed out"), "exit code 124: "),
        // Since 2.1.3, the exit code is 0 if only pacemakerd answers.
        Row("no CIB", Problem(0, "Could not connect to the CIB: Connection refused"), Incomplete),
        Row("the cluster is starting", new(0, "<pacemaker-result><pacemakerd/></pacemaker-result>"), Incomplete),
    ];

    [TestCaseSource(nameof(UnknownClusters))]
    public void the_cluster_is_unknown_if_crm_mon_does_not_show_it(Reply reply, string why) => WithTools(() =>
    {
        Install("crm_mon", reply);
        Assert.That(() => CrmMon.Ask(), Throws.TypeOf<ToolFailedException>().With.Message.Contains(why));
    });

    private static IEnumerable<TestCaseData> Refreshes =>
    [
        Row("done, 2.0", new(0, "Cleaned up kpatch:0 on n1\n", "Waiting for 1 reply from the controller. OK\n"), true),
        Row("done", new(0, "Cleaned up kpatch:0 on n1\nWaiting for 1 reply from the controller\n"), true),
        // These four exit with 0.
        Row("no attribute daemon, 2.0", new(0, $"{Unable} failures on n1: {NotConnected}\n"), false),
        Row("no attribute daemon", NotRefreshed(0, $"{Unable} failures on n1: Connection refused"), false),
        Row("the node is unknown, until 2.1.2", NotRefreshed(0, $"{Unable} because node n1 not found"), false),
        Row("the controller has just ended", NotRefreshed(0, $"{HalfDone}: {NotConnected}"), false),
        Row("the node is unknown", NotRefreshed(105, "crm_resource: Node 'n1' not found"), false),
        Row("the resource is unknown", NotRefreshed(105, "crm_resource: Resource 'kpatch' not found"), false),
        Row("no cluster", NotRefreshed(102, $"crm_resource: Could not connect to the CIB: {NotConnected}"), false),
        Row("the controller exits", NotRefreshed(102, "Error performing operation: Not connected"), false),
        Row("an unknown reply", NotRefreshed(76, "Error: bad reply from controller: Protocol violated"), false),
        Row("no reply in a minute", NotRefreshed(124, "Aborting because no messages received in 60 seconds"), false),
        Row("bad usage", NotRefreshed(64, "crm_resource: Unknown option --refresh"), false),
    ];

    [TestCaseSource(nameof(Refreshes))]
    public void a_refresh_has_failed_if_crm_resource_says_so(Reply reply, bool isDone) => WithTools(() =>
    {
        Install("crm_resource", reply);
        if (isDone)
            Assert.That(() => PacemakerCluster.Refresh("kpatch", "n1"), Throws.Nothing);
        else
            AssertFails(() => PacemakerCluster.Refresh("kpatch", "n1"), reply);
    });

    private static Reply NotRefreshed(int exitCode, string error) => new(exitCode, "", $"{error}\n");

    private static Reply Unconnected(int exitCode, string why) =>
        Problem(exitCode, $"crm_mon: Connection to cluster failed: {why}");
}
