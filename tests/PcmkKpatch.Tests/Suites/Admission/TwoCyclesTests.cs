using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Patches have one window, and updates another. The clock begins on the first Sunday, at 02:00.</summary>
public sealed class TwoCyclesTests
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_while = TimeSpan.FromMinutes(3);
    private static readonly Policy s_policy = Timing.Policy with { TimeZone = "UTC" };

    [Test]
    public void a_patch_does_not_wait_for_reboot_window_but_an_update_does()
    {
        var story = new Story(s_policy with { RebootWindow = "second Sun 02:00-08:00" });
        story.World.Admin.Updates.Place(SimKernel.Release);

        story.Until(() => !story.World.Nodes.Exists(node => node.PatchIsDue()), "all are patched").World.Run(s_while);
        Assert.That(Boots(story), Is.EqualTo("1 1 1"));

        UntilUpdated(Skip(story, TimeSpan.FromDays(7)));
        Assert.That(Boots(story), Is.EqualTo("2 2 2"));
    }

    [Test]
    public void an_update_does_not_wait_for_window_but_an_undo_does()
    {
        var story = Updating(s_policy with { Window = "Mon 02:00-08:00", RebootWindow = "first Sun 02:00-08:00" });
        UntilUpdated(story).World.Admin.Updates.Undo();

        story.World.Run(s_while);
        Assert.That(Boots(story), Is.EqualTo("2 2 2"));

        UntilUpdated(Skip(story, TimeSpan.FromDays(1)));
        Assert.That(Boots(story), Is.EqualTo("3 3 3"));
    }

    [Test]
    public void a_new_kernel_waits_for_reboot_window()
    {
        var policy = s_policy with { Reboot = KernelReboot.Yes, RebootWindow = "last Sun" };
        var story = Story.WithNewKernel(new() { Policy = policy });

        story.World.Run(s_while);
        Assert.That(Boots(story), Is.EqualTo("1 1 1"));

        Skip(story, TimeSpan.FromDays(28)).Until(() => Boots(story) == "2 2 2", "all are rebooted");
    }

    [TestCase("first Sun 00:00-03:00", false)]
    [TestCase("first Sun 00:00-04:00", true)]
    [TestCase("Sun 00:00-03:00", true)]
    public void all_nodes_must_fit_if_the_following_window_is_far_away(string window, bool begins)
    {
        var story = Updating(s_policy with { RebootWindow = window });

        story.World.Run(s_while);

        Assert.That(Boots(story) != "1 1 1", Is.EqualTo(begins));
        if (!begins)
            Assert.That(story.A.Worker.LastMessage, Does.Contain("the update of all nodes may take"));
    }

    [Test]
    public void a_request_lapses_with_one_notice_if_a_node_is_down_until_its_end()
    {
        var story = Updating(s_policy, after: s_hour, lasts: 3 * s_hour);
        story.Until(() => story.World.Admin.Updates.Request!.IsAgreed, "all are ready").B.StaysDown = true;
        story.B.PowerOff("its power supply");
        Skip(story, s_hour).World.Run(s_while);

        Skip(story, 3 * s_hour).World.Run(s_while);
        story.B.StaysDown = false;
        story.B.Boot();
        story.World.Run(s_while);

        Assert.That((story.World.Admin.Updates.Request, Boots(story)), Is.EqualTo(((UpdateRequest?)null, "1 2 1")));
        Assert.That(Withdrawals(story).Single(), Does.StartWith("lapsed").And.EndWith("No node has completed it"));
    }

    [TestCase("", "2 1 1")]
    [TestCase("Sun 02:00-05:00; Mon 02:00-05:00", "2 2 2")]
    public void after_its_end_the_other_nodes_only_follow_in_a_window(string window, string boots)
    {
        var story = Updating(s_policy with { Window = window }, after: TimeSpan.Zero, lasts: 3 * s_hour);
        story.UntilPhase(story.A, Phase.Update);

        UntilUpdated(Skip(story, TimeSpan.FromDays(1)));

        Assert.That(Boots(story), Is.EqualTo(boots));
        Assert.That(Withdrawals(story).Any(why => why.Contains("Only nodea got it")), Is.EqualTo(window.Length == 0));
    }

    [Test]
    public void an_urgent_patch_needs_no_window_but_the_next_one_does()
    {
        var story = Urgent(s_policy, s_hour).UntilAllPatched();

        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(2));
        story.World.Run(s_while);

        Assert.That(story.World.Nodes.Select(node => node.PatchIsDue()), Is.All.True);
    }

    [TestCase("03-01", 1)]
    [TestCase("", 0)]
    public void it_still_waits_for_a_blackout_and_after_its_day(string blackout, int hours)
    {
        var story = Urgent(s_policy with { Blackout = blackout }, hours * s_hour);

        story.World.Run(s_while);

        Assert.That(story.World.Nodes.Select(node => node.PatchIsDue()), Is.All.True);
    }

    [TestCase("", "")]
    [TestCase("daily 00:00-24:00", "")]
    [TestCase("", "Sat 22:00-22:10")]
    public void the_timer_refuses_without_a_window_that_limits_reboots(string window, string ofReboots) => Assert.That(
        Decide(s_policy with { Window = window, RebootWindow = ofReboots }, 0), Is.InstanceOf<MonthlyUpdate.Refused>());

    // The window is from hour 332 to hour 338.
    [TestCase(307, false)]
    [TestCase(309, true)]
    [TestCase(336, true)]
    [TestCase(338, false)]
    public void the_timer_asks_from_a_day_before_the_window(int hours, bool isDue) => Assert.That(
        Decide(s_policy with { RebootWindow = "second Sat 22:00-04:00" }, hours) is MonthlyUpdate.Due,
        Is.EqualTo(isDue));

    // The request was for the first of the weekly windows, which begin in the hours 164, 332, 500, 668 and 836.
    [TestCase(null, 332, false)]
    [TestCase(null, 836, true)]
    [TestCase("anna", 164, false)]
    [TestCase("anna", 332, true)]
    [TestCase(MonthlyUpdate.Timer, 142, false)]
    [TestCase(MonthlyUpdate.Timer, 146, true)]
    public void the_timer_updates_once_a_month_and_does_not_undo_your_withdrawal(string? by, int hours, bool isDue)
    {
        var policy = s_policy with { RebootWindow = "Sat 22:00-04:00" };
        var purpose = ((MonthlyUpdate.Due)Decide(policy, 141)).Purpose;
        var ended = new EndedUpdate("u1", 1)
        {
            By = MonthlyUpdate.Timer,
            Purpose = purpose,
            Requested = At(141),
            Ended = At(141),
            WithdrawnBy = by,
        };

        Assert.That(Decide(policy, hours, ended) is MonthlyUpdate.Due, Is.EqualTo(isDue));
    }

    [TestCase(60, false)]
    [TestCase(70, true)]
    public void a_planned_wait_for_a_quarterly_window_is_not_overdue(int days, bool isOverdue)
    {
        var seen = PatchDelay.Note(new(), Views.Kernel, isDue: true, At(-13 * 24));
        var policy = s_policy with { Window = "third Sat of each quarter" };

        Assert.That(PatchDelay.Check(seen, null, policy, At((days - 13) * 24)) is not null, Is.EqualTo(isOverdue));
    }

    private static DateTimeOffset At(int hours) =>
        new DateTimeOffset(2026, 3, 1, 2, 0, 0, TimeSpan.Zero).AddHours(hours);

    private static MonthlyUpdate Decide(Policy policy, int hours, params EndedUpdate[] ended) =>
        MonthlyUpdate.Decide(policy, UpdateLog.Empty with { Entries = ended }, open: null, At(hours));

    private static string Boots(Story story) => string.Join(' ', story.World.Nodes.Select(node => node.BootCount));

    private static IEnumerable<string> Withdrawals(Story story) => story.World.Nodes
        .SelectMany(node => node.Worker.Notices).Where(one => one.Event == Event.UpdateWithdrawn)
        .Select(one => one.Why);

    private static Story Skip(Story story, TimeSpan time)
    {
        story.World.Nodes.ForEach(node => node.ClockError += time);
        return story;
    }

    private static Story UntilUpdated(Story story) =>
        story.Until(() => story.World.Admin.Updates.Request is null, "it ends", s_hour).UntilEnded();

    private static Story Updating(Policy policy, TimeSpan? after = null, TimeSpan? lasts = null)
    {
        var story = new Story(policy);
        story.World.Nodes.ForEach(node => node.Disk.Installed = node.Disk.InstalledForNewer = null);
        story.World.Admin.Updates.Place(SimKernel.Release, after: after, lasts: lasts);
        return story;
    }

    private static Story Urgent(Policy policy, TimeSpan lasts)
    {
        var story = new Story(policy with { Window = "last Sat" });
        story.World.Nodes.ForEach(node => node.Candidates.Urgent = new(SimDisk.Patch(1).BuildId, At(0) + lasts));
        return story;
    }
}
