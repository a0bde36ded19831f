using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A year with the README's parameters. While nothing runs, the clocks jump to the next hour.</summary>
[Category("Long")]
public sealed class YearTests
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    // The gate only has time for the first month.
    private static readonly int s_months = Sample.Every > 24 ? 1 : 12;

    private readonly Random _random = new(2026);
    private readonly List<TimeSpan> _waits = [];
    private readonly HashSet<string> _disturbed = [];
    private readonly World _world = new(new()
    {
        Policy = Parameters.Defaults with
        {
            Window = "daily 02:00-05:00",
            RebootWindow = "second Sat 22:00-04:00",
            TimeZone = "Europe/Berlin",
        },
    });

    // Since when the newest patch waits. Null if all nodes have it.
    private DateTimeOffset? _patch;
    private int _patches;
    private int _version = 1;

    private DateTimeOffset Now => _world.MomentOn(_world.Nodes[0]).Wall;

    private bool IsBusy => _world.Cluster.TokenNow.State != TokenState.Free
        || _world.Nodes.Exists(node => node.PoweredOn && node.Disk.Journal?.Trial is not null);

    [Test]
    public void no_patch_waits_longer_than_a_day_and_no_reboot_is_outside_of_its_window()
    {
        _world.Nodes.ForEach(node => node.Disk.Installed = node.Disk.InstalledForNewer = null);
        _world.Run(TimeSpan.FromMinutes(1));
        var (end, outages) = (Now.AddMonths(s_months), 0);

        while (Now < end)
        {
            if (_random.Next(24 * 30) == 0 && _patch is null)
            {
                outages++;
                PlayOutage(_world.Nodes[_random.Next(1, 3)], hours: _random.Next(2, 30));
            }

            PlayHour();
        }

        var requests = _world.Nodes.Aggregate(UpdateLog.Empty, (all, node) => all.Merge(node.Packages.Log)).Entries;
        var lapsed = requests.Where(entry => !entry.IsFinished).Select(entry => entry.Id).ToList();
        TestContext.Out.WriteLine($"{_waits.Count} patches: mean {_waits.Average(wait => wait.TotalHours):0.0} h, "
            + $"worst {_waits.Max().TotalHours:0.0} h; {lapsed.Count} updates lapsed; {outages} outages of a node");
        Assert.That((_waits.Count >= s_months, outages >= s_months / 2), Is.EqualTo((true, true)));
        Assert.That(requests, Has.Count.EqualTo(s_months));
        Assert.That(lapsed, Is.SubsetOf(_disturbed), "an update only lapses if a node is down in its window");
        Assert.That(_waits.Max(), Is.LessThanOrEqualTo(TimeSpan.FromDays(1)));
    }

    // No rollout begins without that node, so no patch is published meanwhile.
    private void PlayOutage(SimNode node, int hours)
    {
        // A probation counts by the uptime, which does not jump.
        _world.Run(_world.Policy.Probation + TimeSpan.FromMinutes(1));
        node.StaysDown = true;
        node.PowerOff("its hardware");
        for (var hour = 0; hour < hours; hour++)
            PlayHour();
        node.StaysDown = false;
        node.Boot();
        _world.Run(TimeSpan.FromMinutes(2));
    }

    private void PlayHour()
    {
        var next = Now.AddTicks(s_hour.Ticks - (Now.UtcTicks % s_hour.Ticks));
        if (_world.Nodes.TrueForAll(node => node.Joined))
        {
            RunTimer();
            if (_patch is null && _random.Next(24 * 7) == 0)
                Publish(TimeSpan.FromMinutes(_random.Next(55)));
        }
        else if (_world.Admin.Updates.Request is { } request && request.At <= Now)
        {
            _disturbed.Add(request.Id);
        }

        if (_patch is not null || _world.Admin.Updates.Request is not null)
        {
            do
                PlayMinute();
            while (IsBusy);
        }

        Skip(next - Now);
    }

    private void Publish(TimeSpan after)
    {
        Skip(after);
        var patch = SimDisk.Patch(++_patches);
        _world.Nodes.ForEach(node => node.Disk.Installed = patch);
        _patch = Now;
    }

    private void RunTimer()
    {
        var updates = _world.Admin.Updates;
        if (MonthlyUpdate.Decide(_world.Policy, _world.Nodes[0].Packages.Log, updates.Request, Now)
            is not MonthlyUpdate.Due due)
            return;
        _version++;
        _world.Nodes.ForEach(node => node.Packages.Offered["app"] = $"{_version}");
        updates.Place(due);
    }

    private void PlayMinute()
    {
        var boots = _world.Nodes.Sum(node => node.BootCount);
        _world.Run(TimeSpan.FromMinutes(1));
        var local = TimeZoneInfo.ConvertTimeBySystemTimeZoneId(Now, "Europe/Berlin").DateTime.AddHours(-22);
        if (_world.Nodes.Sum(node => node.BootCount) > boots)
            Assert.That(local is { DayOfWeek: DayOfWeek.Saturday, Day: >= 8 and <= 14, Hour: < 6 }, $"a boot at {Now}");
        if (_patch is not { } since || _world.Nodes.Exists(node => !node.PoweredOn || node.PatchIsDue()))
            return;
        _waits.Add(Now - since);
        _patch = null;
    }

    private void Skip(TimeSpan time)
    {
        if (time > TimeSpan.Zero)
            _world.Nodes.ForEach(node => node.ClockError += time);
    }
}
