using NUnit.Framework;

namespace PcmkKpatch.Tests.LiveStatus;

public sealed class StepTextTests
{
    [TestCase("run: pcs status. Then wait", "run:|  pcs status|Then wait")]
    [TestCase("pcs resource enable db", "  pcs resource enable db")]
    [TestCase("see: df -h; du -x /var; then wait", "see:|  df -h; du -x /var|then wait")]
    [TestCase("type: pcmk-kpatch rehearse (services move)", "type:|  pcmk-kpatch rehearse|(services move)")]
    [TestCase("compare: diff <(ssh a x) <(ssh b x)", "compare:|  diff <(ssh a x) <(ssh b x)")]
    [TestCase("allow all of them (see: pcs constraint location)", "allow all of them (see:|pcs constraint location)")]
    [TestCase("wait until pcs status shows it", "wait until pcs status shows it")]
    [TestCase("the node's disk is 'full", "the node's disk is 'full")]
    [TestCase(
        "type: pcs resource update kpatch window='Sat 3:00. Sun 4:00' soak=1",
        "type:|  pcs resource update kpatch \\|    window='Sat 3:00. Sun 4:00' \\|    soak=1")]
    public void a_command_has_lines_of_its_own(string advice, string lines) =>
        Assert.That(string.Join('|', StepText.Wrap(advice, 36)), Is.EqualTo(lines));

    [Test]
    public void no_advice_of_the_catalogue_loses_a_word([Values(21, 71)] int width)
    {
        static string Letters(string text) =>
            string.Concat(text.Where(c => c is not (' ' or '.' or ';' or ',' or '\\')));

        foreach (var advice in Catalogue.All.SelectMany(kind => (string[])[kind.Remedy, kind.Command ?? ""]))
            Assert.That(Letters(string.Concat(StepText.Wrap(advice, width))), Is.EqualTo(Letters(advice)));
    }
}
