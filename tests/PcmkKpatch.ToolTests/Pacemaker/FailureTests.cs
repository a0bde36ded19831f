using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>The failure beside the token, with the real cibadmin.</summary>
internal sealed class FailureTests
{
    private static readonly Token s_halted = Token.Halted("n1", "run-1", "boot", default, "any words") with
    {
        Failure = new(Verdict.TrialFailed, "n2", Suspect.Packages),
    };

    [Test]
    public void it_is_written_and_read_with_the_token([Values] bool hasToken)
    {
        using var cib = new CibFile();
        var tokens = new CibToken();
        if (hasToken)
            cib.Token = Token.Free.Text;

        Assert.That(tokens.Swap(hasToken ? Token.Free : null, s_halted), Is.True);

        Assert.That((tokens.Read(), CibAdmin.QueryOurs().Token), Is.EqualTo((s_halted, s_halted)));
    }

    [Test]
    public void it_is_not_written_without_the_token()
    {
        using var cib = new CibFile();
        cib.Token = Token.FreeFor("n2").Text;

        Assert.That(new CibToken().Swap(Token.Free, s_halted), Is.False);

        Assert.That(CibAdmin.QueryOwn(CibAdmin.FailureId), Is.Null);
    }

    [Test]
    public void it_does_not_count_for_the_halt_of_an_older_node()
    {
        using var cib = new CibFile();
        Assert.That(new CibToken().Swap(null, s_halted), Is.True);

        cib.Token = Token.Halted("n3", "run-2", "boot", default, "any words").Text;

        Assert.That(new CibToken().Read()!.FailedNode, Is.EqualTo("n3"));
    }
}
