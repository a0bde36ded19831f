using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "resume", and "abort" on a node without a run, of the published binary, with the real cibadmin on a CIB in a file.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed class TokenVerbTests : IDisposable
{
    private const string Agent = "<clone id=\"kpatch-clone\"><primitive id=\"kpatch\" class=\"ocf\" provider=\"pcmk\" "
        + "type=\"kpatch\"/></clone>";

    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);
    private readonly Sandbox _box = new("three-nodes");

    public void Dispose() => _box.Dispose();

    [Test]
    [Category("Gate")]
    public void resume_creates_a_missing_token()
    {
        _box.Cib.Add("configuration/resources", Agent);
        AssertResumes(null, "The rollout may begin", after: "free");
    }

    [Test]
    public void resume_allows_nothing_before_the_agent_is_configured() => AssertRefuses(
        null, "not configured. Type: pcs resource create kpatch ocf:pcmk:kpatch clone. Then: pcmk-kpatch check\n$");

    [Test]
    public void resume_leaves_a_free_token_unchanged() => AssertResumes("free", "not halted", after: "free");

    [Test]
    public void resume_continues_a_halted_rollout() =>
        AssertResumes(
            Token.Halted("n1", "run-1", "boot", s_night, "it <hangs>").Text,
            "may continue. It was halted since 2026-01-31T22:15:00Z: it <hangs>",
            after: "free");

    // After Ctrl-C, nothing else has deleted it. A hold does not prevent a rehearsal.
    [TestCase(
        "rehearsal v1 id=3f2a nodes=n1,n2 by=anna since=2026-01-31T22:00:00Z",
        null,
        "cancelled: the rehearsal 3f2a of n1, n2, requested by anna at 2026-01-31T22:00:00Z\nThe rollout may continue")]
    [TestCase("rehearsal v2 of a later version", "rehearsal v2 of a later version", "The rollout may continue")]
    public void resume_cancels_a_halted_rehearsal_and_says_so(string request, string? after, string says)
    {
        _box.Cib.SetProperty(CibAdmin.RehearsalId, request);
        var halted = Token.Halted("n1", "run-1", "boot", s_night, "oops", TokenUse.Rehearsal);
        AssertResumes(halted.Text, says, after: "free");
        Assert.That(_box.Cib.Value(CibAdmin.RehearsalId), Is.EqualTo(after));
    }

    [Test]
    public void resume_reports_what_still_prevents_runs()
    {
        var halted = Token.Halted("n1", "run-1", "boot", s_night, "oops").Text;
        _box.Cib.Add("configuration/resources", Agent);
        Assert.That(
            Verb("resume", halted).Output,
            Does.EndWith(": oops\nAfter the rollout, clear old errors: pcs resource cleanup kpatch-clone\n"));
        _box.Cib.Configure("soak=never\n");
        Assert.That(
            Verb("resume", halted).Output,
            Does.Match("\nBut no run starts: .*soak=never.* default: pcs resource update kpatch soak=\n$"));
        _box.Cib.Disable("kpatch-clone").HoldAll("freeze");
        Assert.That(
            Verb("resume", halted).Output,
            Does.EndWith(
                ": oops\nstill held: every node by anna: freeze\nTo remove the hold: pcmk-kpatch hold --clear --all\n"
                    + "But kpatch-clone is disabled, so no run starts. Type: pcs resource enable kpatch-clone\n"));
    }

    [Test]
    public void resume_is_refused_on_a_node_without_quorum()
    {
        _box.WithoutQuorum();
        AssertRefuses(
            Token.Halted("n1", "run-1", "boot", s_night, "oops").Text,
            "this node has no quorum: run this on a node that has it\n$");
    }

    [Test]
    public void resume_leaves_a_held_token_unchanged() =>
        AssertRefuses(
            Token.Held("n1", "run-1", "boot", s_night).Text, "nothing was changed, because n1 is in its run");

    [Test]
    public void resume_refuses_a_parked_node_and_refers_to_status() =>
        AssertRefuses(
            Token.Parked("n1", "run-1", "boot", s_night, "oops (D)").Text, "n1 is parked: oops .*pcmk-kpatch status");

    [Test]
    public void resume_leaves_an_unreadable_token_unchanged() =>
        AssertRefuses("halted node=n1 run=r boot=b since=s for=run build= by= why='or'a'='a", "cannot read the token");

    [Test]
    public void abort_starts_the_worker_if_the_token_names_an_ended_run()
    {
        foreach (var token in (Token[])
                [Token.Held("n1", "run-1", "boot", s_night), Token.Parked("n1", "run-1", "boot", s_night, "oops")])
        {
            var answer = Verb("abort", token.Text);
            Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
            Assert.That(_box.Started().Split('\n'), Does.Contain("pcmk-kpatch-run.service"), "the worker is started");
            Assert.That(_box.Cib.Token, Is.EqualTo(token.Text), "the worker changes it");
            Assert.That(_box.Left(), Has.None.Contains("abort"), "no request is left for a run to come");
        }
    }

    [Test]
    public void abort_fails_if_this_node_has_no_run_and_no_token()
    {
        foreach (var token in (string?[])[null, Token.Held("n2", "run-1", "boot", s_night).Text])
        {
            var answer = Verb("abort", token);
            Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
            Assert.That(answer.Errors, Does.Match("^pcmk-kpatch: this node has no run to abort[^\n]*\n$"));
            Assert.That(
                (_box.Left(), _box.Started(), _box.Cib.Token), Is.EqualTo((Array.Empty<string>(), "", token)));
        }
    }

    private void AssertResumes(string? token, string says, string? after)
    {
        var answer = Verb("resume", token);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(answer.Output, Does.Contain(says));
        Assert.That(_box.Cib.Token, Is.EqualTo(after));
        Assert.That(_box.Left(), Is.Empty, "it writes no file");
    }

    private void AssertRefuses(string? token, string says)
    {
        var answer = Verb("resume", token);
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Match($"^pcmk-kpatch: .*{says}"));
        Assert.That(_box.Cib.Token, Is.EqualTo(token));
    }

    private Answer Verb(string verb, string? token)
    {
        _box.Cib.Token = token;
        return _box.Verb(verb);
    }
}
