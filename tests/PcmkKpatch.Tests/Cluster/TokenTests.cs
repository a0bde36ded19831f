using NUnit.Framework;

namespace PcmkKpatch.Tests.Cluster;

public sealed class TokenTests
{
    private static readonly DateTimeOffset s_since = new(2026, 1, 31, 23, 15, 7, TimeSpan.FromHours(1));

    /// <summary>Names and texts that could break a format.</summary>
    internal static readonly string[] HostileNames =
    [
        "node1",
        "node-1.lan",
        "n n",
        "n'\"<&>]]>",
        "a=b why=c",
        "%41",
        "100%",
        "%",
        "100%25",
        "ünïcode-☃",
        "😀",
        "\t\r\n\0",
        "free",
        "hold",
        "../..",
        "$(reboot)",
        "`",
        "a;b|c",
        "",
    ];

    [TestCaseSource(nameof(HostileNames))]
    public void a_token_with_any_names_can_be_parsed_again(string name)
    {
        var node = name.Length > 0 ? name : "n";
        foreach (var token in new[]
            {
                Token.Parked(node, "run-" + name, name, s_since, name),
                Token.Halted(node, "run-" + name, name, s_since, name),
            })
        {
            var read = Token.Parse(token.Text);

            using (Assert.EnterMultipleScope())
            {
                Assert.That(read, Is.EqualTo(token));
                Assert.That(read.State, Is.EqualTo(token.State));
                Assert.That(read.Node, Is.EqualTo(node));
                Assert.That(read.Run, Is.EqualTo("run-" + name));
                Assert.That(read.Boot, Is.EqualTo(name));
                Assert.That(read.Reason, Is.EqualTo(name));
                Assert.That(read.Since, Is.EqualTo("2026-01-31T22:15:07Z"));
            }
        }
    }

    [TestCaseSource(nameof(HostileNames))]
    public void the_text_needs_no_quoting(string name) =>
        Assert.That(Token.Halted("n" + name, "r", name, s_since, name).Text, Does.Match("^[A-Za-z0-9 =%._:-]+$"));

    [Test]
    public void the_format_has_not_changed() => Assert.That(
        Token.Halted("n1", "r1", "b1", s_since, "load refused: 3%").Text,
        Is.EqualTo(
            "halted node=n1 run=r1 boot=b1 since=2026-01-31T22:15:07Z for=run build= by= why=load%20refused:%203%25"),
        "tokens outlive releases: a cluster in the midst of an upgrade has both");

    [TestCaseSource(nameof(HostileNames))]
    public void a_free_token_can_name_the_next_node(string name)
    {
        var token = Token.FreeFor("n" + name);

        Assert.That(token.Text, Does.Match("^free next=[A-Za-z0-9%._:-]+$"));
        Assert.That((token.State, token.Next), Is.EqualTo((TokenState.Free, "n" + name)));
        Assert.That(Token.FreeFor(null), Is.EqualTo(Token.Free));
    }

    [Test]
    public void a_held_token_says_what_its_run_does()
    {
        var token = Token.Held("n1", "r1", "b1", s_since, TokenUse.Rehearsal);
        Assert.That(
            token.Text,
            Is.EqualTo("held node=n1 run=r1 boot=b1 since=2026-01-31T22:15:07Z for=rehearsal build= by= why="));
        Assert.That((token.IsRehearsal, token.IsReboot, token.IsFailedRehearsal), Is.EqualTo((true, false, false)));
        Assert.That(Token.Held("n1", "r1", "b1", s_since, TokenUse.Reboot).IsReboot, Is.True);
        Assert.That(Token.Held("n1", "r1", "b1", s_since).IsRehearsal, Is.False);
    }

    // After a failed rehearsal, "resume" would also allow real runs, so other advice is given.
    [Test]
    public void only_the_use_tells_whether_a_rehearsal_failed()
    {
        var why = new string('x', 5000);
        var held = Token.Held("n1", "r1", "b1", s_since, TokenUse.Rehearsal);
        var parked = Token.Parked("n1", "r1", "b1", s_since, why, TokenUse.Rehearsal);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Token.Halted("n1", "r1", "b1", s_since, why, TokenUse.Rehearsal).IsFailedRehearsal, Is.True);
            Assert.That(Token.Released(held, "anna", why, s_since).IsFailedRehearsal, Is.True);
            Assert.That(Token.Released(parked, "anna", why, s_since).IsFailedRehearsal, Is.True);
            Assert.That(Token.Halted("n1", "r1", "b1", s_since, "rehearsal failed: x").IsFailedRehearsal, Is.False);
        }
    }

    [Test]
    public void a_long_reason_is_shortened()
    {
        var token = Token.Halted("n", "r", "b", s_since, new string('x', 5000));

        Assert.That(token.Reason, Is.EqualTo(new string('x', 1000) + "…"));
    }

    [Test]
    public void a_reason_that_was_cut_inside_a_character_can_be_parsed()
    {
        var token = Token.Halted("n", "r", "b", s_since, new string('x', 999) + "😀😀");

        Assert.That(Token.Parse(token.Text).State, Is.EqualTo(TokenState.Halted));
    }

    [TestCase("")]
    [TestCase("Free")]
    [TestCase("free ")]
    [TestCase("free next")]
    [TestCase("free next=a more=1")]
    [TestCase("held")]
    [TestCase("held node=a run=b boot=c since=d")]
    [TestCase("held node= run=b boot=c since=d for=run build= by= why=")]
    [TestCase("held node=a run= boot=c since=d for=run build= by= why=")]
    [TestCase("held  node=a run=b boot=c since=d for=run build= by= why=")]
    [TestCase("held node=a run=b boot=c since=d for=run build= by= why= more=1")]
    [TestCase("held run=b node=a boot=c since=d for=run build= by= why=")]
    [TestCase("taken node=a run=b boot=c since=d for=run build= by= why=")]
    [TestCase("held node=a run=b boot=c since=d for=run build= by= because=x")]
    [TestCase("held node=a run=b boot=c since=d for= build= by= why=")]
    [TestCase("held node=a run=b boot=c since=d for=Run build= by= why=")]
    [TestCase("held node=a run=b boot=c since=d for=tests build= by= why=")]
    [TestCase("held node=a run=b boot=c since=d for=run build= why= by=")]
    public void an_unknown_text_is_unreadable_and_held_by_no_node(string text)
    {
        var token = Token.Parse(text);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(token.State, Is.EqualTo(TokenState.Unreadable));
            Assert.That(token.Text, Is.EqualTo(text), "it can be compared with, and is never changed");
            Assert.That(token.IsHeldOn("a"), Is.False);
            Assert.That(token.IsHeldBy("a", "b"), Is.False);
        }
    }

    [TestCase("held node=%ZZ run=% boot=%4 since= for=run build= by= why=")]
    [TestCase("held node=%FF%FE run=b boot=c since=d for=run build= by= why=")]
    public void broken_escapes_do_not_throw(string text) => Assert.That(() => Token.Parse(text), Throws.Nothing);

    [Test]
    public void only_a_held_or_parked_token_has_a_holder()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Token.Held("a", "r", "b", s_since).IsHeldBy("a", "r"), Is.True);
            Assert.That(Token.Parked("a", "r", "b", s_since, "").IsHeldBy("a", "r"), Is.True);
            Assert.That(Token.Halted("a", "r", "b", s_since, "").IsHeldBy("a", "r"), Is.False);
            Assert.That(Token.Held("a", "r", "b", s_since).IsHeldBy("a", "r2"), Is.False);
            Assert.That(Token.Held("a", "r", "b", s_since).IsHeldBy("b", "r"), Is.False);
            Assert.That(Token.Held("a", "r", "b", s_since).IsHeldOn("a"), Is.True);
            Assert.That(Token.Held("a", "r", "b", s_since).IsHeldOn("b"), Is.False);
            Assert.That(Token.Free.IsHeldOn(""), Is.False);
        }
    }

    [Test]
    public void a_token_names_the_patch_until_it_is_released()
    {
        var held = Token.Held("n1", "run-1", "boot", s_since, build: "abcd");
        var parked = Token.Parked("n1", "run-1", "boot", s_since, "oops", build: "abcd");

        foreach (var token in new[] { held, parked })
        {
            Assert.That((token.Build, token.WasTakenFromNode), Is.EqualTo(("abcd", false)));
            Assert.That(Token.Released(token, "anna", "because n1 is down", s_since).Build, Is.Empty);
        }
    }

    [Test]
    public void a_released_token_is_halted_and_names_the_run_and_the_administrator()
    {
        var parked = Token.Parked("n1", "run-1", "boot", DateTimeOffset.UnixEpoch, "oops");

        var released = Token.Released(parked, "anna", "because n1 is down", DateTimeOffset.UnixEpoch);

        Assert.That(
            (released.State, released.Node, released.Run, released.ReleasedBy, released.WasTakenFromNode),
            Is.EqualTo((TokenState.Halted, "n1", "run-1", "anna", true)));
        Assert.That(released.Reason, Is.EqualTo("released by anna, because n1 is down; n1 was parked: oops"));
        var halted = Token.Halted("n1", "run-1", "boot", DateTimeOffset.UnixEpoch, "released by hand");
        Assert.That(halted.WasTakenFromNode, Is.False);
    }
}
