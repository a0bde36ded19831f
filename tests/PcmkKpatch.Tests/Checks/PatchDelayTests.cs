using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Suites;

namespace PcmkKpatch.Tests.Checks;

/// <summary>A node does not lack a patch for long without a word.</summary>
public sealed class PatchDelayTests
{
    private const string Offered = "kpatch-patch-5_14_0-362-1-2";
    private static readonly KernelView s_kernel = new Story().A.Kernel.View();
    private static readonly DateTimeOffset s_start = new(2026, 3, 1, 0, 0, 0, TimeSpan.Zero);

    [TestCase(13, 0, null)]
    [TestCase(14, 0, "patch.overdue")]
    [TestCase(14, 7, "patch.overdue")]
    [TestCase(36, 30, null)]
    [TestCase(37, 30, "patch.overdue")]
    public void a_patch_is_overdue_after_two_weeks_even_if_a_newer_one_has_replaced_it(int days, int minAge, string? id)
    {
        var policy = Parameters.Defaults with { MinAge = TimeSpan.FromDays(minAge) };
        var seen = FirstSeen.FromLines(Note(Note(new(), patch: 1, day: 0), patch: 2, day: 10).Lines);

        Assert.That(PatchDelay.Check(seen, Offered, policy, s_start.AddDays(days))?.Id, Is.EqualTo(id));
        Assert.That(seen.Text, Is.Empty);
    }

    [Test]
    public void the_time_begins_anew_if_no_patch_was_due_in_between()
    {
        var seen = Note(Note(Note(new(), patch: 1, day: 0), patch: null, day: 5), patch: 2, day: 10);

        Assert.That(PatchDelay.Check(seen, offered: null, Parameters.Defaults, s_start.AddDays(20)), Is.Null);
    }

    [TestCase("installed", null, Offered, "kernel.patch-not-installed")]
    [TestCase("installed", null, null, null)]
    [TestCase("installed", "/etc/approved", Offered, null)]
    [TestCase("package", null, Offered, null)]
    [TestCase("/srv/fix.ko", null, Offered, null)]
    public void an_offered_patch_is_reported_if_only_you_would_install_it(
        string patch, string? approved, string? offered, string? id)
    {
        var policy = Parameters.Defaults with { Patch = patch, Approved = approved };

        Assert.That(PatchDelay.Check(new(), offered, policy, s_start)?.Id, Is.EqualTo(id));
    }

    [TestCase(true, "waiting schedule.hold: held", 0, true)]
    [TestCase(true, "idle", 0, true)]
    [TestCase(true, "patched", 2, false)]
    [TestCase(false, "idle", 0, true)]
    [TestCase(false, "due", 0, false)]
    [TestCase(false, "idle", 2, false)]
    public void a_published_finding_ends_as_soon_as_the_node_has_moved_on(
        bool isOverdue, string state, int changeDay, bool isShown)
    {
        var issue = (isOverdue ? Catalogue.PatchOverdue : Catalogue.KernelPatchNotInstalled).With("x");
        var since = new FirstSeen().With(FirstSeen.Patch, "none", s_start.AddDays(changeDay)).Text;
        var node = Views.Cluster.Local!.Publishing((AttributeNames.State, state), (AttributeNames.Since, since));

        var found = PatchDelay.FindPublished(node, new NodeFindings(s_start.AddDays(1), [issue]).Text);

        Assert.That(found?.Id, Is.EqualTo(isShown ? issue.Id : null));
    }

    [Test]
    public void an_offer_that_no_worker_has_taken_is_due([Values("installed", "package")] string patch) => Assert.That(
        PatchDelay.IsDue(s_kernel, new PatchChoice.None(), Offered, Parameters.Defaults with { Patch = patch }),
        Is.EqualTo(patch == "package"));

    private static FirstSeen Note(FirstSeen before, int? patch, int day)
    {
        PatchChoice choice = patch is { } one ? new PatchChoice.Found(SimDisk.Patch(one)) : new PatchChoice.None();
        var isDue = PatchDelay.IsDue(s_kernel, choice, offered: null, Parameters.Defaults);
        return PatchDelay.Note(before, s_kernel, isDue, s_start.AddDays(day));
    }
}
