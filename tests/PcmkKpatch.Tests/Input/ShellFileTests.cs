using NUnit.Framework;

namespace PcmkKpatch.Tests.Input;

/// <summary>The tool tests compare this reader with bash.</summary>
public sealed class ShellFileTests
{
    [TestCase("A=saved # note", "saved")]
    [TestCase("A=0\n  export \\\n A='1>'\"2\"", "1>2")]
    [TestCase("B=sav; A=${B}e\\d#; A+=\"$B\\\"\\x\\\n\"", "saved#sav\"\\x")]
    [TestCase("A=1\nunset A", "")]
    [TestCase("A=1 true\nA = 2\n# A=3", "")]
    [TestCase("B=\"$(sed 's, release .*$,,g' /etc/system-release)\"\nC=`uname || echo \"`\nA=1", "1")]
    [TestCase("B='\nA=1\n'", "")]
    [TestCase("if true; then B=1; fi\nfunction f {\nB=2\n}\ntrue && B=3\n. other\nA=1\\", "1\\")]
    public void a_variable_has_the_value_that_a_shell_gives_it(string file, string value) =>
        Assert.That(new ShellFile(file).Find("A"), Is.EqualTo(value));

    [TestCase("A=$(cat file)")]
    [TestCase("B=`cat file`\nA=x$B")]
    [TestCase("A=${B:-1}")]
    [TestCase("A=0\nif test -e file; then\n  A=1\nfi")]
    [TestCase("test -e file &&\n  A=1")]
    [TestCase("f() {\nA=1\n}")]
    [TestCase("A=1\n. /etc/other")]
    [TestCase("A='1")]
    public void what_only_running_it_would_show_is_not_guessed(string file) =>
        Assert.That(() => new ShellFile(file).Find("A"), Throws.TypeOf<FormatException>());
}
