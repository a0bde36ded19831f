using NUnit.Framework;

namespace PcmkKpatch.Tests.Input;

/// <summary>The tool tests compare this reader with systemd.</summary>
public sealed class EnvironmentFileTests
{
    [TestCase("A = 30 \r\n", "30")]
    [TestCase("A=1\nA='2' \"3\"", "23")]
    [TestCase("A=1 # note", "1 # note")]
    [TestCase("A=1\\\n2\\ ", "12 ")]
    [TestCase("A=\"a\\\"\\b\\\nc\"", "a\"\\bc")]
    [TestCase("B='\nA=1\n'", null)]
    [TestCase("# A=1\n ; A=2\nexport A=3\nA\nA", null)]
    [TestCase("# note \\\nB=1\nA=1", "1")]
    public void a_variable_has_the_value_that_systemd_gives_it(string file, string? value) =>
        Assert.That(EnvironmentFile.Find(file, "A"), Is.EqualTo(value));

    [Test]
    public void what_depends_on_the_version_of_systemd_is_not_guessed() =>
        Assert.That(() => EnvironmentFile.Find("# note \\\nA=1", "A"), Throws.TypeOf<FormatException>());
}
