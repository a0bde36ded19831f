using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// Requests for a rehearsal, placed, read and deleted with the real cibadmin. The token must stay unchanged.
/// </summary>
internal sealed class RehearsalTests
{
    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);
    private static readonly RehearsalRequest s_request = Request("3f2a");
    private readonly CibToken _tokens = new();
    private CibFile _cib = null!;

    [SetUp]
    public void Begin()
    {
        _cib = new CibFile();
        _cib.Token = "free";
    }

    [TearDown]
    public void End() => _cib.Dispose();

    [Test]
    public void without_a_request_the_query_returns_null() => Assert.That(CibRehearsals.ReadRequest(), Is.Null);

    [Test]
    public void a_request_is_placed_beside_the_token_and_the_CIB_stays_valid()
    {
        Assert.That(CibRehearsals.Place(s_request), Is.True);
        Assert.That((CibRehearsals.ReadRequest(), _tokens.Read()), Is.EqualTo((s_request, Token.Free)));
        Assert.That(_tokens.Swap(Token.Free, Token.Held("n1", "run", "boot", s_night, TokenUse.Rehearsal)), Is.True);
        Assert.That((CibRehearsals.ReadRequest(), _tokens.Read()!.IsRehearsal), Is.EqualTo((s_request, true)));
        _cib.AssertValid();
    }

    [Test]
    public void a_second_request_is_refused()
    {
        CibRehearsals.Place(s_request);
        Assert.That(CibRehearsals.Place(Request("3f2b")), Is.False);
        Assert.That(CibRehearsals.ReadRequest(), Is.EqualTo(s_request));
    }

    [Test]
    public void a_request_of_a_newer_version_is_neither_overwritten_nor_deleted()
    {
        CibAdmin.Create(new CibValue(CibAdmin.RehearsalId, "rehearsal v2 of everything"));
        var seen = CibRehearsals.ReadRequest()!;
        Assert.That((seen.IsUnreadable, seen.Text), Is.EqualTo((true, "rehearsal v2 of everything")));
        Assert.That(CibRehearsals.Place(s_request), Is.False);
        Assert.That(
            () => CibRehearsals.Delete(seen),
            Throws.TypeOf<ToolFailedException>().With.Message.Contains("not written by this version"));
        Assert.That(CibRehearsals.ReadRequest(), Is.EqualTo(seen));
    }

    [Test]
    public void only_the_request_that_was_read_is_deleted()
    {
        CibRehearsals.Place(s_request);
        var before = _cib.Xml.Descendants("nvpair").Count();
        CibRehearsals.Delete(Request("3f2b"));
        Assert.That(CibRehearsals.ReadRequest(), Is.EqualTo(s_request), "there is another one now");
        CibRehearsals.Delete(s_request);
        Assert.That(CibRehearsals.ReadRequest(), Is.Null);
        Assert.That(_cib.Xml.Descendants("nvpair").Count(), Is.EqualTo(before - 1));
        CibRehearsals.Delete(s_request);
        Assert.That(CibRehearsals.Place(Request("3f2b")), Is.True);
        _cib.AssertValid();
    }

    // The unit tests of RehearsalRequest have more names. The text never has a character that needs quoting.
    [Test]
    public void a_request_with_special_characters_is_read_back_unchanged()
    {
        const string Hostile = "' or '1'='1 x'] | //nvpair['<nvpair/> & ]]> 東京 🐧";
        var request = RehearsalRequest.Of(Hostile, [Hostile, "n2"], Hostile, s_night);
        Assert.That(CibRehearsals.Place(request), Is.True);
        var read = CibRehearsals.ReadRequest()!;
        Assert.That((read.Id, read.By, string.Join('|', read.Nodes)), Is.EqualTo((Hostile, Hostile, $"{Hostile}|n2")));
        CibRehearsals.Delete(request);
        Assert.That(CibRehearsals.ReadRequest(), Is.Null);
    }

    [Test]
    public void a_rehearsal_can_be_requested_without_a_token()
    {
        _cib.Load("empty");
        Assert.That(CibRehearsals.Place(s_request), Is.True);
        Assert.That(CibRehearsals.ReadRequest(), Is.EqualTo(s_request));
        Assert.That(_tokens.Read(), Is.Null);
    }

    [Test]
    public void a_deleted_token_can_be_created_beside_a_request()
    {
        CibRehearsals.Place(s_request);
        _cib.Token = null;
        _tokens.Swap(null, Token.Free);
        Assert.That((_tokens.Read(), CibRehearsals.ReadRequest()), Is.EqualTo((Token.Free, s_request)));
        _cib.AssertValid();
    }

    [Test]
    public void without_a_cluster_every_call_fails_and_names_the_command()
    {
        Environment.SetEnvironmentVariable("CIB_file", null);
        Assert.That(
            () => CibRehearsals.ReadRequest(),
            Throws.TypeOf<ToolFailedException>().With.Message.EndsWith("pcs cluster start"));
        Action[] writes = [() => CibRehearsals.Place(s_request), () => CibRehearsals.Delete(s_request)];
        foreach (var call in writes)
        {
            var failure = Assert.Throws<ToolFailedException>(call)!;
            Assert.That((failure.ExitCode, failure.Command[..11]), Is.EqualTo((102, "cibadmin --")));
        }
    }

    private static RehearsalRequest Request(string id) => RehearsalRequest.Of(id, ["n1", "n2"], "anna", s_night);
}
