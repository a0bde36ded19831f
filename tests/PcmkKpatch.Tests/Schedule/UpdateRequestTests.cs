using NUnit.Framework;

namespace PcmkKpatch.Tests.Schedule;

public sealed class UpdateRequestTests
{
    private static readonly UpdateRequest s_request = new()
    {
        Id = "3f2a",
        Kind = UpdateKind.Security,
        Kernel = "5.14.0-427.13.1.el9_4.x86_64+rt",
        Nodes = ["a", "b'\"<&"],
        By = "Änna",
        Since = new DateTimeOffset(2030, 3, 1, 6, 0, 0, TimeSpan.Zero),
    };

    [Test]
    public void a_request_is_read_back_and_has_only_plain_characters()
    {
        var request = s_request.WithReady("a").WithRefusal("a", $"it's <bad> {new string('ö', 900)}");

        var read = UpdateRequest.Parse(request.ToString());

        Assert.That((read, read.IsUnreadable, read.GetHashCode()), Is.EqualTo((request, false, request.GetHashCode())));
        Assert.That(read.Nodes, Is.EqualTo(s_request.Nodes));
        Assert.That(request.Text, Does.Match("^[-A-Za-z0-9._:%=, ]+$"));
    }

    [TestCase(UpdateKind.All, "an update with kernel 6")]
    [TestCase(UpdateKind.Security, "security updates with kernel 6")]
    [TestCase(UpdateKind.Undo, "an undo")]
    [TestCase(UpdateKind.Hook, "a run of the hook")]
    [TestCase(UpdateKind.HookAndReboot, "a run of the hook with a reboot")]
    public void each_kind_has_its_words(UpdateKind kind, string words) =>
        Assert.That((s_request with { Kind = kind, Kernel = "6" }).Describe(), Is.EqualTo(words));

    [Test]
    public void an_undo_only_answers_a_failure_that_it_can_take_back()
    {
        var undo = s_request with { Kind = UpdateKind.Undo };
        Token Parked(TokenUse use) => Token.Parked("a", "run", "boot", s_request.Since, "why", use);

        Assert.That(new[] { Parked(TokenUse.Update), Parked(TokenUse.Run), Token.Free, null }.Select(undo.Answers),
            Is.EqualTo([true, false, false, false]));
    }

    [TestCase("v1", "v2")]
    [TestCase("id=3f2a", "id=..%2F..%2Fetc")]
    [TestCase("kernel=5", "kernel=--5")]
    [TestCase("only=security", "only=bugfix")]
    [TestCase("why=", "why= more=1")]
    public void no_node_acts_on_any_other_text(string part, string replacement)
    {
        var text = s_request.WithReady("a").Text.Replace(part, replacement);

        var read = UpdateRequest.Parse(text);

        Assert.That((read.IsUnreadable, read.IsAgreed, read.IsOpenOn("a"), read.Text),
            Is.EqualTo((true, false, false, text)));
    }

    [Test]
    public void the_last_node_that_is_done_ends_the_request() =>
        Assert.That(s_request.WithDone("a")!.WithDone("a")!.WithDone(s_request.Nodes[1]), Is.Null);
}
