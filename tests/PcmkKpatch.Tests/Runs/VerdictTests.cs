using NUnit.Framework;

namespace PcmkKpatch.Tests.Runs;

public sealed class VerdictTests
{
    [TestCase(Verdict.Patched, false, false)]
    [TestCase(Verdict.Refused, false, true)]
    [TestCase(Verdict.AgentStopped, false, false)]
    [TestCase(Verdict.DrainFailed, false, true)]
    [TestCase(Verdict.TrialFailed, true, false)]
    [TestCase(Verdict.InstallFailed, true, false)]
    [TestCase(Verdict.LoadRefused, true, false)]
    [TestCase(Verdict.NotPersisted, true, false)]
    [TestCase(Verdict.Stalled, true, false)]
    [TestCase(Verdict.ReversalStalled, true, false)]
    [TestCase(Verdict.Unhealthy, true, false)]
    [TestCase(Verdict.NodeDown, true, false)]
    [TestCase(Verdict.ResourcesMissing, true, false)]
    [TestCase(Verdict.TakenAway, true, false)]
    [TestCase(Verdict.Rebooted, false, false)]
    [TestCase(Verdict.RebootFailed, true, false)]
    [TestCase(Verdict.UpdateFailed, true, false)]
    [TestCase(Verdict.HookFailed, true, false)]
    [TestCase(Verdict.Maintained, false, false)]
    [TestCase(Verdict.Aborted, true, false)]
    [TestCase(Verdict.JournalLost, true, false)]
    [TestCase(Verdict.Rehearsed, false, false)]
    [TestCase(Verdict.Cancelled, false, false)]
    [TestCase(Verdict.Deferred, false, false)]
    [TestCase(Verdict.Undecided, true, false)]
    public void failures_halt_and_refusals_delay_the_next_run(Verdict verdict, bool halts, bool delays) =>
        Assert.That((verdict.Halts(), verdict.DelaysNextRun()), Is.EqualTo((halts, delays)));

    [Test]
    public void every_verdict_is_tested() => Assert.That(Enum.GetValues<Verdict>(), Has.Length.EqualTo(25));
}
