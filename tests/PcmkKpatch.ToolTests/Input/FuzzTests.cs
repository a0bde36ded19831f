using System.Text;
using System.Text.Json;

namespace PcmkKpatch.ToolTests.Input;

/// <summary>The inputs from which tests/fuzz starts, and those with which it has crashed a parser.</summary>
public sealed class FuzzTests
{
    [Test]
    public void a_parser_survives_its_seeds_wherever_they_are_cut(
        [Values("module", "grub", "calendar", "token", "journal", "cib")] string target)
    {
        Assert.That(FuzzTargets.ListSeeds(target), Is.Not.Empty);
        foreach (var seed in FuzzTargets.ListSeeds(target))
        {
            for (var length = seed.Length; length >= 0; length -= 1 + (seed.Length / 100))
                Assert.That(() => FuzzTargets.Run(target, seed[..length]), Throws.Nothing);
        }
    }

    [TestCase("{\"i\u0086d\": 1}")]
    [TestCase("{\"id\": \"a\", \"policy\": {\"\u009c\": 1}}")]
    [TestCase("{\"id\": \"a\", \"policy\": {\"\\ud800\": 1}}")]
    public void a_record_with_a_damaged_name_is_refused(string bytes) =>
        Assert.That(() => Records.ReadRun(Encoding.Latin1.GetBytes(bytes)), Throws.TypeOf<JsonException>());

    [Test]
    public void a_history_whose_tag_does_not_end_within_its_node_is_refused() => Assert.That(
        () => new CibDocument("<cib><status><node_state><lrm </node_state></status></cib>"u8.ToArray()),
        Throws.TypeOf<ToolFailedException>());
}
