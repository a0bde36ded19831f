using NUnit.Framework;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Tests.Compatibility;

public sealed class FirstReleaseTokenTests
{
    private const string Holder = "node=a run=r boot=b since=2026-01-31T22:15:00Z";
    private const string Failed = " failed=1:abc1:a failed=2:abc1:b";
    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);

    private static IEnumerable<(string Old, Token Today)> Tokens =>
    [
        ("free", Token.Free),
        ($"held {Holder} why=", Token.Held("a", "r", "b", s_night)),
        ($"held {Holder} why=rehearsal", Token.Held("a", "r", "b", s_night, TokenUse.Rehearsal)),
        ($"parked {Holder} why=it%20hangs", Token.Parked("a", "r", "b", s_night, "it hangs")),
        ($"halted {Holder} why=rehearsal", Token.Halted("a", "r", "b", s_night, "rehearsal")),
        (
            $"halted {Holder} why=released%20by%20anna%2C%20because%20a%20is%20down",
            Token.Released(Token.Held("a", "r", "b", s_night), "anna", "because a is down", s_night)
        ),
    ];

    [Test]
    public void each_token_is_read(
        [ValueSource(nameof(Tokens))] (string Old, Token Today) token, [Values("", Failed)] string failures)
    {
        var read = FirstReleaseToken.Parse(token.Old + failures);

        Assert.That(read, Is.EqualTo(token.Today with { HasOldFormat = true }));
    }

    [TestCase("")]
    [TestCase("free failed=1:abc1:a']")]
    [TestCase("free later=1")]
    [TestCase($"paused {Holder} why=")]
    [TestCase($"held {Holder} because=")]
    public void any_other_text_is_unreadable(string text) =>
        Assert.That(FirstReleaseToken.Parse(text).State, Is.EqualTo(TokenState.Unreadable));
}
