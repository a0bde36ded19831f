using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// Changes of the token with the real cibadmin, one after the other, because processes do not lock a CIB file. In the
/// node lab, three nodes change the token at the same time.
/// </summary>
internal sealed class TokenTests
{
    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);
    private readonly CibToken _tokens = new();
    private CibFile _cib = null!;

    [SetUp]
    public void Begin() => _cib = new CibFile();

    [TearDown]
    public void End() => _cib.Dispose();

    [Test]
    public void without_a_token_the_query_returns_null() => Assert.That(_tokens.Read(), Is.Null);

    [Test]
    public void a_new_token_is_free_and_the_cib_stays_valid()
    {
        _tokens.Swap(null, Token.Free);
        Assert.That(_tokens.Read(), Is.EqualTo(Token.Free));
        _cib.AssertValid();
    }

    [Test]
    public void creating_the_token_again_does_not_change_it()
    {
        Assert.That(_tokens.Swap(null, Held("n1")), Is.True);
        Assert.That(_tokens.Swap(null, Token.Free), Is.False);
        Assert.That(_cib.Token, Is.EqualTo(Held("n1").Text));
    }

    [Test]
    public void the_token_is_deleted_only_if_it_is_unchanged()
    {
        _cib.Token = Held("n1").Text;
        Assert.That(_tokens.Swap(Held("n2"), null), Is.False);
        Assert.That(_cib.Token, Is.EqualTo(Held("n1").Text));
        Assert.That(_tokens.Swap(Held("n1"), null), Is.True);
        Assert.That(_cib.Token, Is.Null);
        _cib.AssertValid();
    }

    [Test]
    public void the_token_is_created_in_an_empty_crm_config()
    {
        _cib.Load("empty");
        _tokens.Swap(null, Token.Free);
        Assert.That(_tokens.Swap(Token.Free, Held("n1")), Is.True);
        Assert.That(_tokens.Read(), Is.EqualTo(Held("n1")));
    }

    [Test]
    public void the_token_changes_only_from_its_current_value()
    {
        _cib.Token = "free";
        Assert.That(_tokens.Swap(Held("n1"), Held("n2")), Is.False, "from another value");
        Assert.That(_cib.Token, Is.EqualTo("free"));
        Assert.That(_tokens.Swap(Token.Free, Held("n2")), Is.True, "from the current value");
        Assert.That(_tokens.Swap(Token.Free, Held("n3")), Is.False, "from an earlier value");
        Assert.That(_cib.Token, Is.EqualTo(Held("n2").Text));
    }

    [Test]
    public void a_swap_without_a_token_changes_nothing()
    {
        var before = _cib.Text;
        Assert.That(_tokens.Swap(Token.Free, Held("n1")), Is.False);
        Assert.That(_cib.Text, Is.EqualTo(before));
    }

    [Test]
    public void a_token_that_differs_in_one_letter_is_not_swapped()
    {
        _cib.Token = Held("n1").Text;
        Token[] others =
        [
            Held("N1"), Held("n1 "), Held("n"), Held("n11"), Token.Held("n1", "run-2", "b", s_night),
            Token.Held("n1", "run-1", "b", s_night.AddSeconds(1)),
        ];
        foreach (var other in others)
            Assert.That(_tokens.Swap(other, Token.Free), Is.False, other.Text);
        Assert.That(_cib.Token, Is.EqualTo(Held("n1").Text));
    }

    // The unit tests of Token have more names. The text never has a character that needs quoting.
    [Test]
    public void the_cib_keeps_names_and_reasons_with_any_character()
    {
        _cib.Token = "free";
        var all = string.Concat(Enumerable.Range(1, 255).Select(i => (char)i));
        const string Hostile = "' or '1'='1 x'] | //nvpair['<nvpair/> & &amp; ]]> %41 \\ $(id) `id`\ntwo 東京 🐧";
        var held = Token.Held(all, Hostile, Hostile, s_night);
        var halted = Token.Halted(all, Hostile, Hostile, s_night, Hostile);
        Assert.That(_tokens.Swap(Token.Free, held), Is.True);
        Assert.That(_tokens.Swap(held, halted), Is.True);
        var read = _tokens.Read()!;
        Assert.That((read.Node, read.Run, read.Boot, read.Reason), Is.EqualTo((all, Hostile, Hostile, Hostile)));
        _cib.AssertValid();
    }

    [TestCase("")]
    [TestCase("' or '1'='1")]
    public void an_unreadable_token_is_never_overwritten(string text)
    {
        _cib.Token = text;
        var read = _tokens.Read()!;
        Assert.That((read.State, read.Text), Is.EqualTo((TokenState.Unreadable, text)));
        Assert.That(_tokens.Swap(null, Token.Free), Is.False);
        Assert.That(_tokens.Swap(Token.Free, Held("n1")), Is.False);
        Assert.That(_cib.Token, Is.EqualTo(text));
    }

    // An administrator wrote a text that, as a part of an XPath, would match every token.
    [TestCase("halted node=n1 run=r boot=b since=s for=run build= by= why='or'a'='a")]
    [TestCase("halted node=n'1 run=r boot=b since=s for=run build= by= why=x")]
    [TestCase("halted node=n\"1 run=r boot=b since=s for=run build= by= why=<x>")]
    public void a_text_that_would_need_quoting_never_matches_another_token(string text)
    {
        _cib.Token = Held("n2").Text;
        Assert.That(
            () => _tokens.Swap(Token.Parse(text), Token.Free),
            Throws.TypeOf<ToolFailedException>().With.Message.Contains(text));
        Assert.That(_cib.Token, Is.EqualTo(Held("n2").Text));
    }

    [Test]
    public void a_token_change_leaves_other_property_sets_unchanged()
    {
        _cib.Add(
            "configuration/crm_config",
            "<cluster_property_set id=\"other\" score=\"5\">"
            + "<nvpair id=\"pcmk-kpatch-token-2\" name=\"pcmk-kpatch-token\" value=\"free\"/>"
            + "</cluster_property_set>");
        var before = Others();
        _tokens.Swap(null, Token.Free);
        _tokens.Swap(Token.Free, Held("n1"));
        _tokens.Swap(Held("n1"), Token.Halted("n1", "run-1", "b", s_night, "because"));
        Assert.That(Others(), Is.EqualTo(before));
        _cib.AssertValid();
    }

    [Test]
    public void a_deleted_token_can_be_created_in_the_remaining_empty_set()
    {
        _cib.Token = "free";
        _cib.Token = null;
        Assert.That(_tokens.Read(), Is.Null);
        Assert.That(_tokens.Swap(Token.Free, Held("n1")), Is.False);
        Assert.That(_tokens.Swap(null, Token.Free), Is.True);
        Assert.That(_cib.Token, Is.EqualTo("free"));
        _cib.AssertValid();
    }

    [Test]
    public void a_resource_may_be_named_like_this_program()
    {
        _cib.Add(
            "configuration/resources",
            "<primitive id=\"pcmk-kpatch\" class=\"ocf\" provider=\"pcmk\" type=\"kpatch\"/>");
        Assert.That(_tokens.Swap(null, Token.Free), Is.True);
    }

    [Test]
    public void other_properties_in_our_set_stay()
    {
        _cib.SetProperty("other", "1");
        Assert.That(_tokens.Swap(null, Token.Free), Is.True);
        Assert.That(_cib.Value("other"), Is.EqualTo("1"));
    }

    // cibadmin 2.1 has the same exit code (105) for an unreadable CIB file and for a missing token; 3.0.1 has 78.
    // If the cluster does not run, it has 102, as the next test shows.
    [Test]
    public void no_token_is_created_in_an_unreadable_cib_file()
    {
        File.WriteAllText(_cib.Path, "<cib><configuration>");
        Assert.That(() => _tokens.Swap(null, Token.Free), Throws.TypeOf<ToolFailedException>());
        var isSwapped = false;
        var failure = Attempt.Run(() => isSwapped = _tokens.Swap(Token.Free, Held("n1")));
        Assert.That((isSwapped, failure is null || failure.Contains("exit code 78")), Is.EqualTo((false, true)));
        Assert.That(_cib.Text, Is.EqualTo("<cib><configuration>"));
    }

    [Test]
    public void without_a_cluster_every_call_fails_and_names_the_command()
    {
        Environment.SetEnvironmentVariable("CIB_file", null);
        Assert.That(
            () => _tokens.Read(), Throws.TypeOf<ToolFailedException>().With.Message.EndsWith("pcs cluster start"));
        Action[] writes = [() => _tokens.Swap(null, Token.Free), () => _tokens.Swap(Token.Free, Held("n1"))];
        foreach (var call in writes)
        {
            var failure = Assert.Throws<ToolFailedException>(call)!;
            Assert.That(failure.ExitCode, Is.EqualTo(102));
            Assert.That(failure.Command, Does.StartWith("cibadmin --"));
            Assert.That(failure.Reason, Is.Not.Empty.And.Not.Contain("\n"));
        }
    }

    private static Token Held(string node) => Token.Held(node, "run-1", "b", s_night);

    private string[] Others() =>
        [
            .. _cib.Xml.Descendants("cluster_property_set")
                .Where(e => (string?)e.Attribute("id") != "pcmk-kpatch-properties").Select(e => e.ToString()),
        ];
}
