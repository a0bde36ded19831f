using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class StopTimeoutChecksTests
{
    private static readonly Policy s_policy = Parameters.Defaults with { DrainTimeout = TimeSpan.FromMinutes(10) };

    private static readonly ClusterView s_view =
        Views.Cluster with { Resources = [Views.Resource("db", "a"), Views.Resource("stopped", null)] };

    [TestCase("db", "")]
    [TestCase("db", "600s")]
    [TestCase("stopped", "1h")]
    public void a_stop_that_fits_into_the_drain_passes(string resource, string timeout) =>
        StopTimeoutChecks.Check([(resource, timeout)], s_view, s_policy).Expect();

    [Test]
    public void a_longer_stop_is_a_warning_with_a_drain_timeout_that_is_enough()
    {
        var issues = StopTimeoutChecks.Check([("db", "3600")], s_view, s_policy).Expect("warning drain.stop-timeout");

        Assert.That(issues[0].Command, Does.EndWith(" drain_timeout=70min"));
    }

    [Test]
    public void without_a_drain_nothing_stops() =>
        StopTimeoutChecks.Check([("db", "3600")], s_view, s_policy with { Drain = DrainMode.None }).Expect();
}
