using NUnit.Framework;
using PcmkKpatch.Core.Compatibility;

namespace PcmkKpatch.Tests.Compatibility;

public sealed class FormerCommandsTests
{
    [TestCase("proved", "end-probation")]
    [TestCase("hold --list", "hold")]
    [TestCase("hold --clear", "hold --all --clear")]
    [TestCase("hold --until 3d", "hold --all --until 3d")]
    [TestCase("hold --reason n1", "hold --all --reason n1")]
    [TestCase("hold --until 3d --reason x", "hold --all --until 3d --reason x")]
    [TestCase("hold --reason x --until 3d", "hold --all --reason x --until 3d")]
    [TestCase("report --last", "report")]
    [TestCase("report --last --json", "report --json")]
    [TestCase("report --json --last", "report --json")]
    [TestCase("report --last --html -", "report --html -")]
    [TestCase("report --html a.html --last", "report --html a.html")]
    public void a_command_of_the_first_release_is_translated(string former, string today) =>
        Assert.That(FormerCommands.Translate(former.Split(' ')), Is.EqualTo(today.Split(' ')));

    [TestCase("hold")]
    [TestCase("hold n1")]
    [TestCase("hold --clear n1")]
    [TestCase("hold --clear --all")]
    [TestCase("hold --until 3d n1")]
    [TestCase("hold n1 --reason --list")]
    [TestCase("hold --list n1")]
    [TestCase("hold --help")]
    [TestCase("report")]
    [TestCase("report --last run-1")]
    [TestCase("report --last --since 3d")]
    [TestCase("report --html --last --last")]
    [TestCase("inspect proved")]
    public void any_other_command_stays_as_it_is(string words) =>
        Assert.That(FormerCommands.Translate(words.Split(' ')), Is.EqualTo(words.Split(' ')));
}
