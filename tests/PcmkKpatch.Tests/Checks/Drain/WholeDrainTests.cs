using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class WholeDrainTests
{
    private static readonly PlannedAction[] s_first = [new("stop", "web", "a"), new("demote", "db", "a")];

    [Test]
    public void what_a_later_transition_starts_or_promotes_belongs_to_the_drain()
    {
        var whole = Forecast.OfDrain("a", [], s_first)
            .FollowedBy([s_first, [new("start", "web", "b"), new("promote", "db", "b")]]);

        Assert.That(whole.Stops, Is.Empty);
        Assert.That(whole.Moves, Is.EqualTo([new Move("web", "a", "b")]));
        Assert.That(whole.Promotions, Is.EqualTo([new ResourcePlacement("db", "b")]));
    }

    [Test]
    public void a_drain_of_one_transition_stays_as_it_is()
    {
        var first = Forecast.OfDrain("a", [], s_first);

        Assert.That(first.FollowedBy([s_first]), Is.SameAs(first));
    }
}
