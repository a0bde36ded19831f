using NUnit.Framework;

namespace PcmkKpatch.Tests.Input;

public sealed class PrintedTextTests
{
    [TestCase("first\n  disk full \r\n\n")]
    [TestCase("copying 10%\rcopying 20%\rdisk full\r")]
    [TestCase("\e[1;31mdisk\e(B\e[m\tfull\n\e[0m\n")]
    [TestCase("20%\e[2K\e[1G\e]0;a title\adisk full\a")]
    [TestCase("\b20%\b\b\bdisk full")]
    public void the_last_line_is_what_a_terminal_shows(string printed) =>
        Assert.That(PrintedText.FindLastLine(printed), Is.EqualTo("disk full"));

    [Test]
    public void without_text_there_is_no_line() => Assert.That(PrintedText.FindLastLine("\n \r\e[0m"), Is.Empty);
}
