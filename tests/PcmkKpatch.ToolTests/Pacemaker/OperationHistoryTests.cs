namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>Downtimes and restarts of resources, from the operations in the CIB.</summary>
public sealed class OperationHistoryTests
{
    private const long Began = 1_800_000_000;

    [Test]
    public void a_downtime_lasts_from_the_stop_until_the_end_of_the_start() => Assert.That(
        Read(Operation("n1", "vip", "stop", 0, 900), Operation("n2", "vip", "start", 1, 2500)),
        Is.EqualTo((Downtime[])[new("vip", TimeSpan.FromSeconds(3.5))]));

    [Test]
    public void the_last_failures_are_read_from_the_attributes_of_each_node()
    {
        const string Cib = """
            <cib><status><node_state uname="n1"><transient_attributes><instance_attributes>
              <nvpair name="last-failure-db_1:0#migrate_to_0" value="1800000000"/>
              <nvpair name="last-failure-vip#monitor_10000" value=""/>
              <nvpair name="fail-count-db_1:0#migrate_to_0" value="1"/>
            </instance_attributes></transient_attributes></node_state></status></cib>
            """;

        Assert.That(
            OperationHistory.ReadLastFailures(new StringReader(Cib)),
            Is.EqualTo([new LastFailure("db_1", "n1", "migrate_to", DateTimeOffset.FromUnixTimeSeconds(Began))]));
    }

    [Test]
    public void the_last_move_counts() => Assert.That(
        Read(
            Operation("n3", "vip", "stop", 0, 0), Operation("n1", "vip", "stop", 10, 0),
            Operation("n2", "vip", "start", 12, 0)),
        Is.EqualTo((Downtime[])[new("vip", TimeSpan.FromSeconds(2))]));

    // The old instance was demoted before its stop. The other one was active before.
    [Test]
    public void a_promoted_role_is_down_from_the_beginning_until_the_end_of_the_promotion() => Assert.That(
        Read(Operation("n1", "db", "stop", 5, 0), Operation("n2", "db", "promote", 6, 1500)),
        Is.EqualTo((Downtime[])[new("db", TimeSpan.FromSeconds(7.5))]));

    // The role returns to its node, and the other instance goes on as a replica.
    [Test]
    public void a_promoted_role_is_down_from_its_demotion_if_that_is_known() => Assert.That(
        Read(Operation("n2", "db", "demote", 5, 0), Operation("n1", "db", "promote", 6, 1500)),
        Is.EqualTo((Downtime[])[new("db", TimeSpan.FromSeconds(2.5))]));

    [Test]
    public void the_later_start_of_the_old_instance_does_not_count() => Assert.That(
        Read(Operation("n1", "db", "start", 60, 0), Operation("n2", "db", "promote", 6, 0)),
        Is.EqualTo((Downtime[])[new("db", TimeSpan.FromSeconds(6))]));

    // A start on the node of the stop, an earlier drain, a start that failed, and one without a stop.
    [Test]
    public void everything_else_is_unknown() => Assert.That(
        Read(
            Operation("n1", "a", "stop", 0, 0), Operation("n1", "a", "start", 1, 0),
            Operation("n1", "b", "stop", -100, 0), Operation("n2", "b", "start", -99, 0),
            Operation("n1", "c", "stop", 0, 0), Operation("n2", "c", "start", 1, 0, exitCode: 1),
            Operation("n2", "d", "start", 1, 0)),
        Is.Empty);

    [TestCase("n1", "vip", "start", true)]
    [TestCase("n1", "vip:0", "promote", true)]
    [TestCase("n1", "vip", "migrate_from", true)]
    [TestCase("n1", "vip", "demote", false)]
    [TestCase("n1", "other", "start", false)]
    [TestCase("n2", "vip", "start", false)]
    public void only_a_new_start_of_that_instance_is_new(string node, string resource, string name, bool isNew)
    {
        var first = Operation("n1", "vip", "start", 0, 900);

        var added = ReadStarts(first, Operation(node, resource, name, 30, 900)).Except(ReadStarts(first));

        Assert.That(added.Count(), Is.EqualTo(isNew ? 1 : 0));
    }

    [TestCase(0, true)]
    [TestCase(8, true)]
    [TestCase(7, false)]
    public void a_probe_that_finds_it_running_may_hide_a_start(int exitCode, bool isNew)
    {
        var before = ReadStarts(Operation("n1", "vip", "start", 0, 900));

        var added = ReadStarts(Operation("n1", "vip", "monitor", 30, 20, exitCode)).Except(before);

        Assert.That(added.Count(), Is.EqualTo(isNew ? 1 : 0));
    }

    private static IReadOnlyList<Downtime> Read(params string[] states)
    {
        using var cib = Open(states);
        return OperationHistory.ReadDowntimes(cib, DateTimeOffset.FromUnixTimeSeconds(Began));
    }

    private static IReadOnlyList<string> ReadStarts(params string[] states)
    {
        using var cib = Open(states);
        return OperationHistory.ReadStarts(cib, [Tests.Views.Resource("vip", "n1")]);
    }

    private static StringReader Open(string[] states) => new($"<cib><status>{string.Concat(states)}</status></cib>");

    private static string Operation(
        string node, string resource, string name, int after, int milliseconds, int exitCode = 0)
    {
        var operation = $"<lrm_rsc_op operation=\"{name}\" rc-code=\"{exitCode}\" last-rc-change=\"{Began + after}\" "
            + $"exec-time=\"{milliseconds}\" interval=\"0\"/>";
        return $"<node_state uname=\"{node}\"><lrm><lrm_resources><lrm_resource id=\"{resource}\">{operation}"
            + "</lrm_resource></lrm_resources></lrm></node_state>";
    }
}
