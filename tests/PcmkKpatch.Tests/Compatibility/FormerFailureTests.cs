using NUnit.Framework;

namespace PcmkKpatch.Tests.Compatibility;

/// <summary>The tokens of 0.3.0, which have no failure beside them.</summary>
public sealed class FormerFailureTests
{
    private const string Trial = "b had a failure of db in its trial under load with kpatch_1_1, so no other node gets "
        + "that";

    [TestCase("the kernel could not switch all tasks", "a")]
    [TestCase(Trial, "b")]
    [TestCase($"a crashed in phase confirm ({Trial})", "b")]
    [TestCase($"{Trial}; then a crashed in phase confirm", "b")]
    public void a_halt_names_the_node_that_has_failed(string reason, string node) =>
        Assert.That(Token.Halted("a", "r", "boot", default, reason).FailedNode, Is.EqualTo(node));

    [TestCase("unhealthy after the reboot: oops; rebooted, but it started 5.14.0-2 again", true)]
    [TestCase("a crashed in phase soak. a runs 5.14.0-2 again", true)]
    [TestCase("a crashed in phase soak; it stays in standby, because health_check has failed", false)]
    [TestCase("unhealthy after the load: oops", false)]
    public void a_kernel_is_only_suspected_if_it_has_started_again(string reason, bool isSame) =>
        Assert.That(Parked(reason).Failure!.StartsSameKernel, Is.EqualTo(isSame));

    [Test]
    public void what_keeps_a_node_parked_is_found()
    {
        var unsafeReboot = Parked("oops (W); not rebooted, because b is offline (cluster.member-offline)").Failure!;

        Assert.That(unsafeReboot.RollbackRefusedBy, Is.EqualTo("cluster.member-offline"));
        Assert.That(Parked("oops; its services stay there, because db would run nowhere").Failure!.KeepsServices);
        Assert.That(Parked("the update has failed: a scriptlet").Failure!.Suspect, Is.EqualTo(Suspect.HalfUpdate));
    }

    [Test]
    public void a_failure_beside_the_token_only_counts_for_its_own_run()
    {
        var failure = new Failure(Verdict.Stalled, "c ü", Suspect.Patch) { RollbackRefusedBy = "cluster.quorum" };
        var token = Token.Halted("a", "r", "boot", default, Trial);

        Assert.That(token.With(failure.ToText("r")).Failure, Is.EqualTo(failure));
        Assert.That(token.With(failure.ToText("earlier")).FailedNode, Is.EqualTo("b"));
        Assert.That(token.With("failure run=r node=c verdict=of-a-later-version").FailedNode, Is.EqualTo("b"));
        Assert.That(Token.Free.With(failure.ToText("")).Failure, Is.Null);
    }

    private static Token Parked(string reason) => Token.Parked("a", "r", "boot", default, reason);
}
