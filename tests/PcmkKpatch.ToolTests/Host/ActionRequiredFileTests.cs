using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

internal sealed class ActionRequiredFileTests
{
    [Test]
    public void its_parts_do_not_depend_on_its_words() => MountNamespace.Run(() =>
    {
        Paths.Prepare();
        var action = new RequiredAction("a. To do: b (token.halted)", "c", "patch.damaged") { IsParked = true };

        ActionRequiredFile.Write(action);

        Assert.That(ActionRequiredFile.Read(), Is.EqualTo(action));
        Assert.That(File.ReadAllText(Paths.ActionRequired), Is.EqualTo("a. To do: b (token.halted). To do: c"));
    });

    [Test]
    public void the_text_of_an_older_worker_counts_and_not_the_parts_beside_it() => MountNamespace.Run(() =>
    {
        Paths.Prepare();
        ActionRequiredFile.Write(new("a", "b"));

        File.WriteAllText(Paths.ActionRequired, "parked: c (replica.stale). To do: d");

        var expected = new RequiredAction("parked: c (replica.stale)", "d", "replica.stale") { IsParked = true };
        Assert.That(ActionRequiredFile.Read(), Is.EqualTo(expected));
    });
}
