using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "release" of the published binary, with the real cibadmin and crm_mon on a CIB in which n3 is offline and clean. The
/// unit tests of ReleaseChecks have all reasons to refuse it.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ReleaseVerbTests : IDisposable
{
    private const string Offline = "uname=\"n3\" in_ccm=\"false\" crmd=\"offline\" join=\"down\" expected=\"down\"";
    private const string Unclean = "uname=\"n3\" in_ccm=\"false\" crmd=\"offline\" join=\"member\" expected=\"member\"";
    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);
    private static readonly string s_held = Token.Held("n3", "run-1", "boot-1", s_night).Text;
    private readonly Sandbox _box = new("three-nodes");
    private readonly CibFile _cib;

    public ReleaseVerbTests()
    {
        _box.Dc("S_IDLE");
        _cib = _box.Cib;
        _cib.Replace("name=\"stonith-enabled\" value=\"false\"", "name=\"stonith-enabled\" value=\"true\"")
            .Replace("uname=\"n3\" in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\"", Offline);
    }

    public void Dispose() => _box.Dispose();

    [Test]
    public void releasing_the_token_of_a_node_that_is_down_halts_the_rollout()
    {
        var answer = Release(s_held);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(
            answer.Output, Does.Contain("wait for n3, and the rollout is halted").And.Contain("pcmk-kpatch status"));
        var token = Token.Parse(_cib.Token!);
        Assert.That(
            (token.State, token.Node, token.Run, token.Boot), Is.EqualTo((TokenState.Halted, "n3", "run-1", "boot-1")));
        Assert.That(token.Reason, Is.EqualTo("released by root on n1, because n3 is down"));
        Assert.That(_box.Left(), Is.Empty, "it writes no file");
    }

    // Law 7: n3 may have crashed during the load, and can never say so.
    [Test]
    public void the_patch_of_a_released_node_is_quarantined_until_you_clear_it()
    {
        var answer = Release(Token.Held("n3", "run-1", "boot-1", s_night, build: "abcd").Text);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(answer.Output, Does.Contain("build abcd").And.Contain("pcmk-kpatch quarantine --clear"));
        Assert.That(_box.Verb("quarantine").Output, Does.StartWith("a patch (build abcd): n3 crashed with it"));
        Assert.That(_box.Verb("quarantine", "--clear").Output, Does.Contain("It can be loaded again"));
        Assert.That(_box.Verb("quarantine").Output, Is.EqualTo("no patch is quarantined\n"));
    }

    [Test]
    public void the_release_reason_names_the_sudo_user_and_why_the_node_was_parked()
    {
        _cib.Token = Token.Parked("n3", "run-1", "boot-1", s_night, "oops <D>").Text;
        var answer = _box.Run([_box.Program, "release"], ("SUDO_USER", "anna"));
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            Token.Parse(_cib.Token).Reason,
            Is.EqualTo("released by anna (sudo) on n1, because n3 is down; n3 was parked: oops <D>"));
    }

    [Test]
    public void you_must_confirm_the_release_of_an_unclean_node()
    {
        _cib.Replace(Offline, Unclean);
        AssertRefuses([], "n3 is unclean.*--confirm n3");
        AssertRefuses(["--confirm", "n2"], "n3 is in its run, not n2");
        Assert.That(Release(s_held, "--confirm", "n3").ExitCode, Is.Zero);
        Assert.That(
            Token.Parse(_cib.Token!).Reason, Is.EqualTo("released by root on n1, who says that n3 is down"));
    }

    [Test]
    public void a_token_that_changes_during_the_release_is_not_released()
    {
        // n3 parks itself after the command has read the token, and before it changes it.
        _box.Tool(
            "crmadmin",
            $"echo 'Controller on n1 in state S_IDLE: ok'; sed -i 's/value=\"held /value=\"parked /' {_cib.Path}");
        var answer = Release(s_held);
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("has just changed"));
        Assert.That(_cib.Token, Does.StartWith("parked "));
    }

    [Test]
    public void control_characters_in_the_token_are_not_printed()
    {
        var answer = Release("halted node=n3 run=r boot=b since=s for=run build= by= why=%1B%5B2Jfree%0D");
        Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
        Assert.That(answer.Errors.TrimEnd('\n'), Does.Contain("?[2Jfree?").And.Not.Match(@"\p{Cc}"));
    }

    private void AssertRefuses(string[] options, string says)
    {
        var answer = Release(s_held, options);
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Match($"^pcmk-kpatch: .*{says}"));
        Assert.That(_cib.Token, Is.EqualTo(s_held));
    }

    private Answer Release(string token, params string[] options)
    {
        _cib.Token = token;
        return _box.Verb(["release", .. options]);
    }
}
