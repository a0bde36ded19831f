using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 17: what your programs print goes into your notice, and nowhere else.</summary>
public sealed class ProgramOutputTests
{
    private const string Program = "/usr/local/sbin/ask";

    [Test]
    public void only_the_notice_of_its_own_node_has_the_output(
        [Values("gate", "health", "hook")] string failing, [Values(2, 3)] int nodes)
    {
        var policy = Timing.Policy with { GateCommand = Program, HealthCheck = Program + "-too", Hook = SimHook.Path };
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = policy });
        story.OnlyPatch(story.A);
        story.A.GateCommandFailure = failing == "gate" ? "exit code 7" : null;
        if (failing == "health")
            story.AtPhase(story.A, Phase.Soak, _ => story.A.HealthCheckFailure = "exit code 7");
        (story.A.Hook.Troubled, story.A.Hook.Failure) = (Phase.Drained, failing == "hook" ? "exit code 7" : null);

        story.Until(() => story.A.Worker.Notices.Exists(HasSecret), "you are notified");
        story.World.Run(TimeSpan.FromMinutes(1));

        Assert.That(story.A.Worker.Notices.Find(HasSecret)!.Why, Does.Contain("exit code 7"));
        Assert.That(story.B.Worker.Notices.Where(HasSecret), Is.Empty);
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
    public void output_is_only_shown_beside_its_own_failure()
    {
        Dictionary<string, string> file = [];
        var outputs = new ProgramOutputs(() => file, lines => file = lines);
        var last = Story.PatchingA().UntilEnded().A.Disk.Last!;
        outputs.Keep("/old", "exit code 1", "a", last.Started.AddSeconds(-2));
        outputs.Keep("/silent", "exit code 1", "", last.Started);
        outputs.Keep("/other", "exit code 1", "b", last.Started);
        outputs.Keep("/hook drained", "exit code 1", "c\nd", last.Started);

        Assert.That(
            outputs.Explain("/old /silent /hook drained", () => last), Is.EqualTo(["/hook drained printed: c?d"]));
    }

    [TestCase("for https://me:pw@a.test:8443/key/repomd.xml?x=y [no]", "for https://a.test:8443/... [no]")]
    [TestCase("for http://me:p@w@[::1]/x and ftp://a.test", "for http://[::1]/... and ftp://a.test")]
    [TestCase("'https://me:12/w@a.test/x'", "'https:///...")]
    [TestCase("https://me:pw", "https:///...")]
    [TestCase("proxy me:pw@a.test:3128", "proxy a.test:3128/...")]
    [TestCase("file:///mnt/repo: a-1:2.x86_64 from @System", "file:///mnt/repo: a-1:2.x86_64 from @System")]
    public void of_an_address_only_the_host_is_kept(string message, string expected) =>
        Assert.That(Addresses.KeepHosts(message), Is.EqualTo(expected));

    private static bool HasSecret(Notice notice) => notice.Why.Contains(SimPrograms.Secret, StringComparison.Ordinal);
}
