using NUnit.Framework;

namespace PcmkKpatch.Tests.Runs;

public sealed class RolloutEstimateTests
{
    private static readonly Policy s_policy =
        Parameters.Defaults with { Soak = TimeSpan.FromSeconds(60), Pause = TimeSpan.FromSeconds(9) };

    [TestCase(false, 80)]
    [TestCase(true, 380)]
    public void without_a_run_or_rehearsal_a_usual_run_is_assumed(bool withReboot, int seconds) =>
        Assert.That(Estimate(Views.Cluster, withReboot), Is.EqualTo(Expected(seconds, EstimateSource.Parameters)));

    [Test]
    public void a_rehearsal_of_one_node_tells_how_long_all_take()
    {
        var view = Views.Cluster.With(
            "b", node => node.Publishing((AttributeNames.Rehearsal, "1 rehearsed drain=100 return=35")));

        Assert.That(Estimate(view), Is.EqualTo(Expected(200, EstimateSource.Rehearsal)));
    }

    // The soak was longer then, and only one run waits for a trial.
    [Test]
    public void each_node_takes_as_long_as_in_its_last_good_run_with_the_soak_of_today()
    {
        var ofA = Ran(("drain", 10), ("soak", 600));
        var ofB = Ran(("drain", 30), ("trial", 600), ("soak", 600));
        var failed = Ran(("drain", 500)) with { Verdict = "stalled" };

        var estimate = Estimate(Views.Cluster, withReboot: false, new("a", [failed, ofA]), new("b", [ofB]));

        Assert.That(estimate, Is.EqualTo(Expected(80, EstimateSource.Run)));
    }

    [TestCase("reboot", 300)]
    [TestCase("drain", 86400)]
    public void a_reboot_or_a_run_that_was_stopped_says_nothing_of_a_patch(string phase, int seconds) => Assert.That(
        Estimate(Views.Cluster, withReboot: false, new NodeHistory("a", [Ran((phase, seconds))])).Source,
        Is.EqualTo(EstimateSource.Parameters));

    private static RolloutEstimate Expected(int seconds, EstimateSource source) =>
        new(TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(2 * (seconds + 10)), source);

    private static RolloutEstimate Estimate(ClusterView view, bool withReboot = false, params NodeHistory[] runs) =>
        RolloutEstimate.Of(view, ["a", "b"], runs, s_policy, withReboot ? new(new BootKernel("1", "2")) : Work.None);

    private static RunSummary Ran(params (string Name, int Seconds)[] phases) => new()
    {
        Id = "r",
        Verdict = "patched",
        Began = Views.Run.Started,
        Ended = Views.Run.Started.AddSeconds(phases.Sum(phase => phase.Seconds)),
        Phases = [.. phases.Select(phase => new PhaseTime(phase.Name, default, TimeSpan.FromSeconds(phase.Seconds)))],
    };
}
