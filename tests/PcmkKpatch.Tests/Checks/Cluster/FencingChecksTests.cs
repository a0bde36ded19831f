using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class FencingChecksTests
{
    private static readonly DateTimeOffset s_now = new(2026, 1, 31, 22, 0, 0, TimeSpan.Zero);
    private static readonly FencingView s_well = new()
    {
        Node = "a",
        Enabled = true,
        Devices = [new("ipmi-a", CanFence: true, Works: true), new("ipmi-b", CanFence: false, Works: true)],
        Watchdog = false,
        History = [],
    };

    [Test]
    public void a_node_with_a_working_fence_device_passes() => Expect([], s_well);

    [Test]
    public void a_watchdog_needs_no_fence_device() => Expect([], s_well with { Devices = [], Watchdog = true });

    [Test]
    public void one_working_device_of_two_is_enough() =>
        Expect(
            [],
            s_well with
            {
                Devices = [new("ipmi-a", CanFence: true, Works: false), new("pdu", CanFence: true, Works: true)],
                Watchdog = null,
            });

    [TestCase("pdu-a,ipmi")]
    [TestCase("pdu-a,pdu-b ipmi")]
    [TestCase("pdu-a,pdu-b pdu-b,ipmi", "fencing.device-failed")]
    [TestCase("pdu-a,other", "fencing.no-device")]
    [TestCase("missing", "fencing.no-device")]
    public void a_fencing_level_needs_all_its_devices(string levels, params string[] ids)
    {
        var issues = Expect(
            ids,
            s_well with
            {
                Devices =
                [
                    new("ipmi", CanFence: true, Works: true), new("pdu-a", CanFence: true, Works: true),
                    new("pdu-b", CanFence: true, Works: false), new("other", CanFence: false, Works: true),
                ],
                Levels = [.. levels.Split(' ').Select(level => level.Split(','))],
            });

        Assert.That(issues.Exists(i => i.Why.EndsWith(": pdu-b")), Is.EqualTo(ids.Contains("fencing.device-failed")));
    }

    [Test]
    public void disabled_fencing_is_the_only_issue_reported() =>
        Expect(["fencing.disabled"], s_well with { Enabled = false, Devices = [], History = [Pending("b")] });

    [Test]
    public void a_node_that_nothing_can_fence_is_refused() =>
        Expect(["fencing.no-device"], s_well with { Devices = [new("ipmi-b", CanFence: false, Works: true)] });

    [Test]
    public void failed_devices_are_refused_by_name()
    {
        var devices = new FenceDevice[]
        {
            new("x", CanFence: true, Works: false),
            new("y", CanFence: true, Works: false),
        };
        var issue = Expect(["fencing.device-failed"], s_well with { Devices = devices }).Single();

        Assert.That(issue.Why, Does.Contain("x, y"));
    }

    [Test]
    public void a_failed_device_is_not_hidden_behind_one_with_unknown_targets() => Expect(
        ["fencing.device-failed"],
        s_well with
        {
            Devices = [new("vcenter1", CanFence: true, Works: false), new("vcenter2", CanFence: null, Works: true)],
        });

    [Test]
    public void a_device_for_each_node_must_name_it()
    {
        FenceDevice[] devices = [new("ilo-a", CanFence: null, Works: true), new("ilo-b", CanFence: true, Works: false)];

        var issue = Expect(["fencing.device-failed"], s_well with { Devices = devices }).Single();

        Assert.That(issue.Why, Does.StartWith("ilo-a "));
        Assert.That(issue.Remedy, Does.Contain("pcs stonith update ilo-a pcmk_host_list=a"));
    }

    [Test]
    public void a_device_with_unknown_targets_is_unknown()
    {
        Expect(["fencing.unknown"], s_well with { Devices = [new("vmware", CanFence: null, Works: true)] });
        Expect(["fencing.no-device"], s_well with { Devices = [new("vmware", CanFence: null, Works: false)] });
        FenceDevice[] devices = [new("vmware", CanFence: null, Works: true), new("pdu", CanFence: true, Works: true)];
        Expect(["fencing.unknown"], s_well with { Devices = devices, Levels = [["pdu", "vmware"]] });
    }

    [Test]
    public void an_unknown_watchdog_does_not_count_as_a_watchdog() =>
        Expect(["fencing.unknown"], s_well with { Devices = [], Watchdog = null });

    [Test]
    public void unknown_facts_are_refused()
    {
        Expect(["fencing.unknown"], s_well with { Enabled = null });
        Expect(["fencing.unknown"], s_well with { Devices = null });
        Expect(["fencing.unknown"], s_well with { History = null });
        Expect(
            ["fencing.unknown", "fencing.disabled"],
            s_well with { Enabled = false, Unknown = ["stonith_admin: no answer in 30 s"] });
    }

    [Test]
    public void an_unreadable_fact_is_reported_instead_of_its_consequence() =>
        Assert.That(
            Expect(
                ["fencing.unknown"],
                s_well with
                {
                    Enabled = null,
                    Devices = null,
                    History = null,
                    Unknown = ["crm_mon: no answer in 30 s"],
                })[0].Why,
            Does.EndWith("crm_mon: no answer in 30 s"));

    [Test]
    public void a_fence_failure_after_the_last_success_is_reported()
    {
        var view = s_well with
        {
            History =
            [
                Ended(FenceResult.Failed, "A", 30, reason: "no route to host"),
                Ended(FenceResult.Succeeded, "a", 40),
            ],
        };

        Assert.That(
            Expect(["fencing.last-failed"], view).Single().Why,
            Does.Contain("2026-01-31 21:30:00 UTC: no route to host"));
    }

    [Test]
    public void a_fence_failure_before_the_last_success_is_ignored_in_any_order() =>
        Expect(
            [],
            s_well with { History = [Ended(FenceResult.Failed, "a", 40), Ended(FenceResult.Succeeded, "a", 30)] });

    [Test]
    public void failures_of_other_nodes_and_of_unfencing_are_ignored() =>
        Expect(
            [],
            s_well with
            {
                History =
                [
                    Ended(FenceResult.Failed, "b", 30),
                    Ended(FenceResult.Failed, "a", 30) with { Action = "on" },
                ],
            });

    [TestCase("a")]
    [TestCase("b")]
    [TestCase("some-remote")]
    public void a_pending_fence_of_any_node_is_waited_for(string node) =>
        Assert.That(Expect(["fencing.pending"], s_well with { History = [Pending(node)] })[0].Why, Does.Contain(node));

    [Test]
    public void a_recent_fence_is_refused_whether_it_worked_or_not()
    {
        var recent = Expect(["fencing.recent"], s_well with { History = [Ended(FenceResult.Succeeded, "b", 9)] });
        Assert.That(recent[0].Why, Does.EndWith("at 2026-01-31 21:51:00 UTC"));
        Expect(["fencing.recent"], s_well with { History = [Ended(FenceResult.Failed, "b", 0)] });
        Expect([], s_well with { History = [Ended(FenceResult.Succeeded, "b", 10)] });
    }

    [Test]
    public void unfencing_is_no_sign_of_a_problem() =>
        Expect([], s_well with { History = [Ended(FenceResult.Succeeded, "b", 1) with { Action = "on" }] });

    [Test]
    public void a_fence_in_the_future_is_ignored() =>
        Expect([], s_well with { History = [Ended(FenceResult.Succeeded, "b", -1)] });

    private static FenceEvent Pending(string target) => new(FenceResult.Pending, target, "reboot", null);

    private static FenceEvent Ended(FenceResult result, string target, int minutesAgo, string? reason = null) =>
        new(result, target, "reboot", s_now - TimeSpan.FromMinutes(minutesAgo), reason);

    private static List<Issue> Expect(string[] ids, FencingView view) => FencingChecks.Check(view, s_now).Expect(ids);
}
