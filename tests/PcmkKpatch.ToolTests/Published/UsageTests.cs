using System.CommandLine.Invocation;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>Which command lines are accepted, without starting the program.</summary>
internal sealed class UsageTests
{
    [TestCase("")]
    [TestCase("Status")]
    [TestCase("status", "--jso")]
    [TestCase("status", "--watch", "0")]
    [TestCase("status", "--watch", "3601")]
    [TestCase("status", "--watch", "-1")]
    [TestCase("status", "--watch", "0.5")]
    [TestCase("status", "--watch", "x")]
    [TestCase("status", "--watch", "1", "2")]
    [TestCase("status", "--watch", "--json")]
    [TestCase("--json", "status")]
    [TestCase("report", "")]
    [TestCase("report", "run-1", "run-2")]
    [TestCase("report", "--since", "3d", "run-1")]
    [TestCase("report", "--since")]
    [TestCase("report", "--since", "--json")]
    [TestCase("report", "--html")]
    [TestCase("report", "--html", "--json")]
    [TestCase("report", "--html", "-", "--json")]
    [TestCase("plan", "n1")]
    [TestCase("plan", "--node")]
    [TestCase("plan", "--node", "")]
    [TestCase("plan", "--node", "--json")]
    [TestCase("rehearse", "--force")]
    [TestCase("rehearse", "--node")]
    [TestCase("rehearse", "--node", "--json")]
    [TestCase("rehearse", "n1")]
    [TestCase("rehearse", "--cancel", "--json")]
    [TestCase("rehearse", "--follow", "--node", "n1")]
    [TestCase("rehearse", "--follow", "--cancel")]
    [TestCase("hold", "")]
    [TestCase("hold", "n1", "n2")]
    [TestCase("hold", "--all", "n1")]
    [TestCase("hold", "--until")]
    [TestCase("hold", "--until", "")]
    [TestCase("hold", "--until", "--reason", "x")]
    [TestCase("hold", "--until", "2h", "--until", "3h")]
    [TestCase("hold", "n1", "--reason")]
    [TestCase("hold", "--clear", "--reason", "x")]
    [TestCase("hold", "--clear", "n1", "--until", "2h")]
    [TestCase("resume", "n1")]
    [TestCase("abort", "--force")]
    [TestCase("release", "n1")]
    [TestCase("release", "--confirm")]
    [TestCase("release", "--confirm", "")]
    [TestCase("release", "--confirm", "--force")]
    [TestCase("release", "--confirm", "n1", "n2")]
    [TestCase("quarantine", "-clear")]
    [TestCase("inspect")]
    [TestCase("inspect", "--json")]
    [TestCase("inspect", "")]
    [TestCase("inspect", "a.ko", "b.ko")]
    [TestCase("metrics", "file")]
    [TestCase("metrics", "--json")]
    [TestCase("metrics", "--textfile", "")]
    [TestCase("metrics", "--textfile", "--json")]
    [TestCase("metrics", "--textfile", "a", "b")]
    [TestCase("run", "now")]
    [TestCase("start")]
    [TestCase("meta-data")]
    public void wrong_usage_is_refused(params string[] arguments)
    {
        var parsed = CommandLine.Parse(ProgramHelp.Root, arguments);

        Assert.That(parsed.Action, Is.InstanceOf<ParseErrorAction>());
        Assert.That(parsed.Errors[0].Message, Does.Match("^[^\n]+$"));
    }

    [Test]
    public void every_command_except_inspect_needs_root() => Assert.That(
        ProgramHelp.Root.Subcommands.OfType<Subcommand>().Where(command => !command.NeedsRoot)
            .Select(command => command.Name),
        Is.EqualTo((string[])["inspect"]));
}
