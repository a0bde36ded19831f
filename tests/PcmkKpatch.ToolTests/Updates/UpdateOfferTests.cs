namespace PcmkKpatch.ToolTests.Updates;

internal sealed class UpdateOfferTests
{
    private static readonly Issue[] s_warnings =
        [Catalogue.ClockUnsynchronized.With(), Catalogue.KpatchUnguarded.With("it has no triggers")];

    [Test]
    public void an_undo_has_one_line_for_all_warnings()
    {
        Assert.That(UpdateOffer.ListWarnings(s_warnings, isUndo: true).Single().Text, Does.StartWith("2,"));
        Assert.That(UpdateOffer.ListWarnings([], isUndo: true), Is.Empty);
    }

    [Test]
    public void an_update_shows_each_warning() => Assert.That(
        UpdateOffer.ListWarnings(s_warnings, isUndo: false).Count(line => line.Head == "Warning"), Is.EqualTo(2));
}
