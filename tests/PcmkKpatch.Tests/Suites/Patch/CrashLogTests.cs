using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A patch that crashes its node after its probation.</summary>
public sealed class CrashLogTests
{
    [TestCase(1, true, true, true)]
    [TestCase(1, false, true, false)]
    [TestCase(25, true, false, false)]
    public void two_crashes_within_a_day_are_told_and_only_a_panic_counts_against_the_patch(
        int hoursBetween, bool hasPanic, bool isTold, bool isQuarantined)
    {
        var (story, notes) = (Story.PatchingA().UntilAllPatched(), new Notes { HasPanic = hasPanic });
        story.World.Run(TimeSpan.FromMinutes(15));
        Crash(story, notes);
        Assert.That(LogOf(story, notes).FindRepeated(), Is.Null);
        Assert.That(story.A.Disk.Quarantined, Is.Empty);
        story.A.ClockError = TimeSpan.FromHours(hoursBetween);

        Crash(story, notes);

        var crashes = LogOf(story, notes).FindRepeated();
        Assert.That((crashes is not null, story.A.Disk.Quarantined.Count > 0), Is.EqualTo((isTold, isQuarantined)));
    }

    [Test]
    public void to_do_names_the_way_back_until_you_resume()
    {
        var story = Story.PatchingA().UntilAllPatched();
        var seen = SimStatus.Read(story.World, story.B)!;
        var crashes = new RepeatedCrash(seen.Now.AddHours(-3), seen.Now, ["kpatch_1"]);
        var standing = NodeStanding.Parse(new NodeStanding { Crashes = crashes }.Text);

        seen = seen with { Standings = new Dictionary<string, NodeStanding> { [story.A.Name] = standing } };

        Assert.That(Adviser.Advise(seen).WhatToDo, Does.Contain("Remove a patch"));
        Assert.That(Adviser.Advise(seen with { Resumed = [crashes.Id] }).WhatToDo, Is.Null);
    }

    private static void Crash(Story story, Notes notes)
    {
        var (log, boots) = (LogOf(story, notes), story.A.BootCount);
        log.NoteThisBoot();
        story.A.PowerOff("it crashes");
        story.Until(() => story.A.BootCount > boots && story.A.Wanted is not null, "it is back");
        LogOf(story, notes).NoteLastBoot();
    }

    private static CrashLog LogOf(Story story, Notes notes) =>
        new(notes, new SimPorts(story.World, story.A) { IsReliable = true }.All, () => story.World.MomentOn(story.A));

    private sealed class Notes : IBootNotes
    {
        private IReadOnlyList<BootNote> _crashes = [];
        private string? _open;

        public bool HasPanic { get; init; }

        public BootNote? ReadOpen() => BootNote.Parse(_open);

        public void Open(BootNote note) => _open = note.Text;

        public IReadOnlyList<BootNote> ReadCrashes() => _crashes;

        public void WriteCrashes(IReadOnlyList<BootNote> crashes) => _crashes = crashes;

        public bool HasPanicSince(DateTimeOffset time) => HasPanic;
    }
}
