using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>Constraints and failures that keep resources from moving, written and read with the real tools.</summary>
internal sealed class MoveConstraintTests
{
    private CibFile _cib = null!;

    [SetUp]
    public void Begin() => _cib = new CibFile("forecast");

    [TearDown]
    public void End() => _cib.Dispose();

    [Test]
    public void constraints_left_by_a_move_or_a_ban_are_found()
    {
        Assert.That(Left(), Is.Empty, "the administrator's own are none");
        Resource("--ban", "--resource", "web", "--node", "n2");
        Resource("--move", "--resource", "vm", "--node", "n3");
        Assert.That(
            Left(),
            Is.EquivalentTo(
                (MoveConstraint[])
                [
                    new("cli-ban-web-on-n2", "web", "n2", null), new("cli-prefer-vm", "vm", "n3", null)
                ]));
        Assert.That(Left().Select(l => l.IsPreference), Is.EqualTo((bool[])[false, true]));
        Resource("--clear", "--resource", "web");
        Resource("--clear", "--resource", "vm");
        Assert.That(Left(), Is.Empty);
    }

    [Test]
    public void a_temporary_ban_has_its_node_and_end_time()
    {
        Resource("--ban", "--resource", "web", "--node", "n2", "--lifetime", "PT1H");
        var only = Left().Single();
        Assert.That((only.Id, only.Resource, only.Node), Is.EqualTo(("cli-ban-web-on-n2", "web", "n2")));
        Assert.That(only.Until, Is.EqualTo(DateTimeOffset.UtcNow.AddHours(1)).Within(TimeSpan.FromMinutes(2)));
    }

    [Test]
    public void failures_are_compared_with_the_migration_threshold()
    {
        Assert.That(new PacemakerForecast().FailCounts(), Is.Empty);
        Fails("n2", "web", "3");
        Fails("n3", "lock", "INFINITY");
        Assert.That(
            new PacemakerForecast().FailCounts(),
            Is.EquivalentTo((FailCount[])[new("web", "n2", 3, 1_000_000), new("lock", "n3", 1_000_000, 1_000_000)]));
        Assert.That(
            new PacemakerForecast().FailCounts().Select(f => (f.Resource, f.IsThresholdReached)),
            Is.EquivalentTo(((string, bool)[])[("web", false), ("lock", true)]));

        _cib.Add(
            "configuration/rsc_defaults/meta_attributes",
            "<nvpair id=\"d-t\" name=\"migration-threshold\" value=\"3\"/>");
        Assert.That(
            new PacemakerForecast().FailCounts().Select(f => (f.Resource, f.IsThresholdReached)),
            Is.EquivalentTo(((string, bool)[])[("web", true), ("lock", true)]));
        // The scheduler does the same.
        MountNamespace.Run(() =>
        {
            using var forecast = new PacemakerForecast();
            Assert.That(
                forecast.Drain("n1").Moves.Where(m => m.Resource == "web").Select(m => m.To), Has.None.EqualTo("n2"));
        });
    }

    [TestCase("<pacemaker-result/>")]
    [TestCase(
        "<pacemaker-result><node_history><node name=\"n1\">"
        + "<resource_history id=\"a\" fail-count=\"many\" migration-threshold=\"3\"/></node></node_history>"
        + "<status code=\"0\"/></pacemaker-result>")]
    [TestCase(
        "<pacemaker-result><node_history><node name=\"n1\"><resource_history id=\"a\" fail-count=\"1\"/></node>"
        + "</node_history><status code=\"0\"/></pacemaker-result>")]
    [TestCase("<pacemaker-result><node_history/><status code=\"1\"/></pacemaker-result>")]
    [TestCase("no XML")]
    public void invalid_failure_counts_are_a_failure(string text) =>
        Assert.That(() => FailCounts.Read(text), Throws.TypeOf<ToolFailedException>());

    [Test]
    public void an_orphan_and_our_own_agent_are_recognized()
    {
        _cib.Ran("n1", "gone", "start");
        var resources = CrmMon.Ask().Resources;
        Assert.That(resources.Where(r => r.Orphaned).Select(r => r.Id), Is.EqualTo((string[])["gone"]));
        Assert.That(resources.Where(r => r.IsOurs).Select(r => r.Id).Distinct(), Is.EqualTo((string[])["kpatch"]));
    }

    private static IReadOnlyList<MoveConstraint> Left() => new PacemakerForecast().MoveConstraints();

    private static void Fails(string node, string resource, string count) =>
        Must(
            Shell.Run(
                "crm_attribute",
                [
                    "--node", node, "--name", $"fail-count-{resource}#monitor_10000", "--update", count, "--lifetime",
                    "reboot"
                ]));

    private static void Resource(params string[] arguments) => Must(Shell.Run("crm_resource", arguments));

    private static void Must(Answer answer) => Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
}
