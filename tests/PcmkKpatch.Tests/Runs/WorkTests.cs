using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Runs;

public sealed class WorkTests
{
    private static readonly BootKernel s_reboot =
        new("1", "2") { IsRequested = true, DefaultKernel = DefaultKernel.Old };

    private static readonly RunHook s_hook = new("u1", "1", "2") { IsInstalled = true, MustPark = true };

    private static readonly InstallPackages s_packages =
        new("u1", 12, HasPacemaker: false) { IsTested = true, IsAway = true, IsInstalled = true, Repairs = 2 };

    private static readonly Dictionary<string, Work> s_kinds = new()
    {
        ["patch"] = Work.Of(SimDisk.Patch(1)),
        ["reboot"] = new(s_reboot),
        ["update"] = new(s_packages, s_reboot, new LoadPatch(SimDisk.Patch(1))),
        ["hook"] = new(s_hook with { IsRebooted = true }),
        ["hook and reboot"] = new(s_hook, s_reboot),
    };

    private static IEnumerable<string> Kinds => s_kinds.Keys;

    [Test]
    public void a_run_stores_each_change_with_its_progress([ValueSource(nameof(Kinds))] string kind) =>
        Assert.That(Views.Run.With(s_kinds[kind]).Work.Changes, Is.EqualTo(s_kinds[kind].Changes));

    [Test]
    public void a_run_only_tells_how_long_the_same_kind_of_work_takes([ValueSource(nameof(Kinds))] string kind)
    {
        var (last, time) = (Finish(s_kinds[kind]), TimeSpan.FromMinutes(3));
        NodeHistory[] histories = [new("a", [RunSummary.Of(last)])];
        bool IsForWindow(string next) => Run.Estimate(Parameters.Defaults, last, s_kinds[next]) == time;
        bool IsForPlan(string next) =>
            RolloutEstimate.Of(Views.Cluster, ["a"], histories, Parameters.Defaults, s_kinds[next]).Source
                == EstimateSource.Run;

        Assert.That(Kinds.Where(IsForWindow), Is.EqualTo([kind]));
        Assert.That(Kinds.Where(IsForPlan), Is.EqualTo([kind]));
    }

    [Test]
    public void the_absence_for_a_hook_says_nothing_of_that_for_dnf()
    {
        NodeHistory[] histories = [new("a", [RunSummary.Of(Finish(s_kinds["hook"]))])];

        Assert.That(Absence.FindLongest(histories, "a", s_kinds["hook"]), Is.EqualTo(TimeSpan.FromMinutes(6)));
        Assert.That(Absence.FindLongest(histories, "a", s_kinds["update"]), Is.Null);
    }

    [Test]
    public void a_patch_after_a_reboot_is_the_same_kind_of_work() =>
        Assert.That(s_kinds["reboot"].WithPatch(SimDisk.Patch(1)).IsLike(s_kinds["reboot"]), Is.True);

    // It has taken three minutes.
    private static Run Finish(Work work) => Views.Run.With(work) with
    {
        Verdict = Verdict.Patched,
        TokenSince = TimeSpan.Zero,
        PhaseSince = TimeSpan.FromMinutes(3),
        TokenTaken = Views.Run.Started,
        Ended = Views.Run.Started.AddMinutes(3),
        Timeline = [new(work.Reboots ? Phase.Reboot : Phase.Update, Views.Run.Started)],
    };
}
