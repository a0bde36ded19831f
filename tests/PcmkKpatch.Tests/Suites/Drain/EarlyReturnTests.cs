using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A drained node is needed (law 10). It serves the rest of its soak in service (law 12).</summary>
public sealed class EarlyReturnTests
{
    private static readonly Policy s_policy = Parameters.Defaults with { Order = "nodea" };

    [Test]
    public void a_patch_that_panics_after_an_early_return_costs_one_node()
    {
        var story = ReturnedEarly();

        story.World.Run(TimeSpan.FromSeconds(40));
        Assert.That(story.Token.IsHeldOn(story.A.Name));
        story.A.PowerOff("panic 45 s after the load");
        story.UntilEnded();

        story.ExpectEnd(Verdict.NodeDown, TokenState.Halted);
        Assert.That(story.World.Laws.Marks["load"], Is.EqualTo(1));
    }

    [TestCase("nothing", Verdict.Patched, TokenState.Free)]
    [TestCase("warning", Verdict.Unhealthy, TokenState.Parked)]
    [TestCase("abort", Verdict.Aborted, TokenState.Halted)]
    public void the_rest_of_the_soak_is_a_soak(string what, Verdict verdict, TokenState token)
    {
        var story = ReturnedEarly();

        if (what == "warning")
            story.A.Kernel.Warn();
        if (what == "abort")
            story.World.Admin.Abort(story.A);
        story.World.Admin.Hold(story.B);
        story.Until(() => story.A.Disk.Last is not null || story.Token.State == TokenState.Parked, "the soak ends");

        var run = story.A.Disk.Journal ?? story.A.Disk.Last;
        Assert.That((run?.Verdict, story.Token.State), Is.EqualTo((verdict, token)));
        Assert.That(story.A.Disk.Boot.Modules, verdict == Verdict.Patched ? Is.Not.Empty : Is.Empty);
    }

    [Test]
    public void the_node_returns_if_the_only_other_one_is_in_maintenance_when_the_primary_stops()
    {
        var story = Begin();
        story.World.Admin.Disable("vip");
        story.World.Admin.Disable("app");
        story.AtPhase(story.A, Phase.Drain, world => world.Admin.MaintenanceOn(story.B)).UntilFirstRunEnded();

        story.ExpectEnd(Verdict.DrainFailed, TokenState.Free);
        Assert.That(story.A.Disk.Last!.Reason, Does.StartWith("db (as promoted) did not start"));
        Assert.That(story.World.Now, Is.LessThan(s_policy.DrainTimeout));
    }

    [Test]
    public void the_node_returns_for_a_service_that_you_enable_or_promote_in_the_soak([Values("vip", "db")] string id)
    {
        var story = Begin();
        var admin = story.World.Admin;
        admin.Disable("vip");
        admin.Demote("db");
        story.UntilPhase(story.A, Phase.Soak);

        admin.Pin(id, story.A);
        (id == "db" ? admin.Promote : (Action<string>)admin.Enable)(id);

        story.UntilReported(story.A, "the rest of its soak");
        Assert.That(story.A.Running[id], Is.EqualTo(id == "db" ? "Promoted" : "Started"));
    }

    [Test]
    public void the_node_stays_drained_for_a_service_that_it_could_not_start_either()
    {
        var story = Begin();
        story.UntilPhase(story.A, Phase.Soak);

        story.World.Admin.RequireTicket("vip");
        story.A.Partition!.Cib.IsTicketGranted = false;
        story.World.Cluster.Changed(story.A.Partition);
        story.World.Run(s_policy.Soak / 2);

        Assert.That((story.B.Running.ContainsKey("vip"), story.InOurStandby(story.A)), Is.EqualTo((false, true)));
    }

    private static Story Begin() => new(new WorldOptions { Nodes = 2, Policy = s_policy });

    private static Story ReturnedEarly()
    {
        var story = Begin();
        story.UntilPhase(story.A, Phase.Soak).World.Cluster.Resources.Fail(story.B, "vip");
        return story.UntilReported(story.A, "the rest of its soak");
    }
}
