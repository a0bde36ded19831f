using System.Text;
using System.Text.Json;
using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 17: what other programs print is only shown to root on their node.</summary>
public sealed class ProgramOutputTests
{
    private const string Program = "/usr/local/sbin/ask";

    [Test]
    public void a_notice_says_where_the_output_is_and_only_its_own_node_shows_it(
        [Values("gate", "health", "hook")] string failing, [Values(2, 3)] int nodes)
    {
        var policy = Timing.Policy with { GateCommand = Program, HealthCheck = Program + "-too", Hook = SimHook.Path };
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = policy });
        story.OnlyPatch(story.A);
        story.A.GateCommandFailure = failing == "gate" ? "exit code 7" : null;
        if (failing == "health")
            story.AtPhase(story.A, Phase.Soak, _ => story.A.HealthCheckFailure = "exit code 7");
        (story.A.Hook.Troubled, story.A.Hook.Failure) = (Phase.Drained, failing == "hook" ? "exit code 7" : null);
        static bool HasSecret(SimNode on, Notice notice) =>
            on.Hook.Programs.Outputs.Show(notice.Why).Contains(SimPrograms.Secret, StringComparison.Ordinal);

        story.Until(() => story.A.Worker.Notices.Exists(notice => HasSecret(story.A, notice)), "you are notified");
        story.World.Run(TimeSpan.FromMinutes(1));

        var sent = story.A.Worker.Notices.Find(notice => HasSecret(story.A, notice))!;
        Assert.That(sent.Why, Does.Contain("exit code 7").And.Not.Contain(SimPrograms.Secret));
        Assert.That(HasSecret(story.B, sent), Is.False);
        Assert.That(story.A.Worker.Messages, Has.None.Contains(SimPrograms.Secret));
    }

    [Test]
    public void the_law_notices_a_port_that_answers_with_the_output()
    {
        var story = new Story(Timing.Policy with { GateCommand = Program });
        story.A.GateCommandFailure = $"exit code 1: {SimPrograms.Secret}";

        Assert.That(
            () => story.UntilFirstRunEnded(),
            Throws.InstanceOf<LawViolatedException>().With.Message.Contains(nameof(NoSecretLeaves)));
    }

    [Test]
    public void it_does_not_turn_into_its_content()
    {
        var printed = new PrintedText("hunter2");
        using var json = new MemoryStream();
        using (var writer = new Utf8JsonWriter(json))
            new PrintedTextConverter().Write(writer, printed, new());

        string[] texts = [$"{printed}", "why: " + printed.LastLine, Encoding.UTF8.GetString(json.ToArray())];

        Assert.That(texts, Has.None.Contains("hunter2"));
        Assert.That(typeof(PrintedText).GetProperties().Where(one => one.PropertyType == typeof(string)), Is.Empty);
    }

    [Test]
    public void a_reference_stays_the_same_and_shows_the_newest_text_of_its_own_node()
    {
        IReadOnlyList<string> file = ["/hook%20drained 2026-01-01T00:00:00Z as 0.3.0 wrote it"];
        var outputs = new ProgramOutputs("a:/output", () => file, lines => file = lines);
        outputs.Keep("other", new("b"), DateTimeOffset.UnixEpoch);

        var references = Enumerable.Range(0, 9)
            .Select(time => outputs.Keep("hook drained", new($"c\n{time}"), DateTimeOffset.UnixEpoch)).ToList();

        Assert.That(references, Has.All.EqualTo("see hook drained in a:/output"));
        Assert.That(outputs.Keep("silent", new(" \n"), DateTimeOffset.UnixEpoch), Is.Null);
        Assert.That(outputs.Show($"failed: {references[0]}"), Is.EqualTo("failed: c 8"));
        Assert.That(
            outputs.Explain($"{references[0]}; see other in b:/output"), Is.EqualTo(["hook drained printed: c 8"]));
        Assert.That(file, Has.Count.EqualTo(6));
    }

    [Test]
    public void a_command_that_you_type_shows_each_text_in_its_own_place()
    {
        IReadOnlyList<string> memory = [];
        var outputs = new ProgramOutputs(file: null, () => memory, lines => memory = lines);
        string? Keep(string text) => outputs.Keep("dnf", new(text), DateTimeOffset.UnixEpoch);

        Assert.That(outputs.Show($"{Keep("a")} {Keep("b")} {Keep("a")}"), Is.EqualTo("a b a"));
    }

    [TestCase("for https://me:pw@a.test:8443/key/repomd.xml?x=y [no]", "for https://a.test:8443/... [no]")]
    [TestCase("for http://me:p@w@[::1]/x and ftp://a.test", "for http://[::1]/... and ftp://a.test")]
    [TestCase("'https://me:12/w@a.test/x'", "'https:///...")]
    [TestCase("https://me:pw", "https:///...")]
    [TestCase("proxy me:pw@a.test:3128", "proxy a.test:3128/...")]
    [TestCase("file:///mnt/repo: a-1:2.x86_64 from @System", "file:///mnt/repo: a-1:2.x86_64 from @System")]
    public void of_an_address_only_the_host_is_kept(string message, string expected) =>
        Assert.That(Addresses.KeepHosts(message), Is.EqualTo(expected));
}
