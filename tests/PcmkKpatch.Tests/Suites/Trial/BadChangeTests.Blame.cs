using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>The node that has failed keeps the blame, and only what it has got is suspected.</summary>
public sealed partial class BadChangeTests
{
    [TestCase(Phase.Unstandby, true)]
    [TestCase(Phase.Confirm, true)]
    [TestCase(Phase.Release, true)]
    [TestCase(Phase.Release, false)]
    public void a_failed_trial_is_not_forgotten_if_the_waiting_node_crashes(Phase phase, bool waitsDrained)
    {
        var policy = waitsDrained ? s_drained : s_policy;
        var (story, bad) = Begin(nodes: 2, Change.Patch, "app", Harm.Warn, waitsDrained ? 20 : 300, policy);
        story.When(
            call => call.Node.Disk.Journal is { Verdict: Verdict.TrialFailed } run && run.Phase == phase,
            (_, _) => Fault.PowerOffBefore);

        story.Until(() => story.B.BootCount == 2, "the waiting node has crashed", s_long);
        bad.End();
        story.Until(() => story.Token.State == TokenState.Parked, "a node is parked", s_long).UntilEnded();

        Assert.That((story.Token.Node, story.A.Running.Count, bad.IsOn(story.B)), Is.EqualTo((story.A.Name, 0, false)));
    }

    [Test]
    public void no_older_kernel_is_advised_if_no_kernel_was_changed()
    {
        var story = Story.PatchingA(policy: Timing.Policy with { HealthCheck = "/usr/local/bin/healthy" });
        story.AtPhase(story.A, Phase.Soak, _ =>
        {
            story.A.HealthCheckFailure = "the disk is missing";
            story.A.PowerOff("panic");
        });

        story.Until(() => story.Token.State == TokenState.Parked, "it is parked", s_long);

        Assert.That(Adviser.ListStepsForParked(story.Token, requested: null).Single(), Is.TypeOf<Step.Reboot>());
    }
}
