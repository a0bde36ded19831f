using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 5: we delete only our own fail counts, and none of them outlives its writer.</summary>
public sealed partial class BadChangeTests
{
    [Test]
    public void the_services_start_on_the_changed_node_if_the_one_that_takes_them_back_loses_its_power()
    {
        var (story, writer, banned) = UntilBanned(nodes: 2);

        writer.StaysDown = true;
        writer.PowerOff("power cut");

        story.Until(() => banned.Carries("app") && banned.Carries("vip"), "they start", TimeSpan.FromMinutes(1));
    }

    [Test]
    public void the_banned_node_lifts_the_bans_of_a_writer_that_hangs([Values(2, 3)] int nodes, [Values] bool isIdle)
    {
        var (story, writer, banned) = UntilBanned(nodes);
        writer.FailingTool = ("Trials.EndKeepAway", TimeSpan.MaxValue);
        if (!isIdle)
            story.World.Nodes[0].Running["vip"] = SimResources.Migrating;
        var limit = isIdle ? BanWatch.LongestWhileIdle : BanWatch.Longest;

        story.World.Run(limit - Timing.Monitor);
        Assert.That(banned.KeptAway, Is.Not.Empty, "the writer may still need them");
        story.Until(() => banned.KeptAway.Count == 0, "it lifts them", 3 * Timing.Monitor);

        Assert.That(story.Token.IsHeldOn(writer.Name));
    }

    [Test]
    public void the_banned_node_lifts_the_bans_of_a_writer_without_its_token([Values(null, "free")] string? token)
    {
        var (story, writer, banned) = UntilBanned(nodes: 2);
        writer.FailingTool = ("Trials.EndKeepAway", TimeSpan.MaxValue);

        story.World.Admin.EditToken(token);

        story.Until(() => banned.KeptAway.Count == 0, "it lifts them", 2 * Timing.Monitor);
    }

    [Test]
    public void release_lifts_the_bans_on_a_node_without_the_agent()
    {
        var (story, writer, banned) = UntilBanned(nodes: 2);
        story.World.Admin.Disable(SimResources.Agent);
        writer.StaysDown = true;
        writer.PowerOff("power cut");
        story.World.Run(TimeSpan.FromMinutes(2));
        Assert.That(banned.Carries("app"), Is.False);

        story.World.Admin.Release();

        story.Until(() => banned.Carries("app"), "it starts", TimeSpan.FromSeconds(5));
    }

    [Test]
    public void the_failure_that_has_ended_a_trial_is_still_counted_afterwards()
    {
        var (story, _, banned) = UntilBanned(nodes: 2);

        story.Until(() => banned.KeptAway.Count == 0, "the writer lifts them");

        Assert.That(banned.Restarts, Does.ContainKey("app"));
    }

    [Test]
    public void a_monitor_only_asks_for_bans_during_the_run_of_another_node_and_once_after_it()
    {
        var (story, _) = Begin(nodes: 2, Change.Patch, "nothing", Harm.Crash, seconds: 0);
        story.Until(() => Simulation.Laws.Ending.AllPatched(story.World), "all have it", s_long);
        story.World.Run(2 * Timing.Monitor);
        var before = story.World.Nodes.ConvertAll(node => node.Agent.Queries);

        story.World.Run(TimeSpan.FromHours(2));

        Assert.That(story.World.Nodes.Select(node => node.Agent.Queries), Is.EqualTo(before));
    }

    [Test]
    public void one_notice_names_a_service_that_does_not_return_after_a_crash(
        [Values] bool returns, [Values] bool isDrained)
    {
        var (story, _) = Begin(2, Change.Patch, "app", Harm.Crash, seconds: 20, isDrained ? s_drained : s_policy);
        story.Until(() => !story.A.PoweredOn, "it crashes", s_long);
        if (!returns)
            story.World.Cluster.Resources.WillNotStart.Add(("db", null));

        story.World.Run(TimeSpan.FromMinutes(20));

        var notices = story.B.Worker.Notices.Where(notice => notice.Why.Contains("(cluster.outage)"));
        Assert.That(notices.Count(), Is.EqualTo(returns ? 0 : 1));
        Assert.That(notices.Select(notice => notice.Why), Has.All.StartWith("db "));
    }

    // The service app has failed in its trial, and its old node is about to take it back.
    private static (Story Story, SimNode Writer, SimNode Banned) UntilBanned(int nodes)
    {
        var (story, _) = Begin(nodes, Change.Patch, "app", Harm.Die, seconds: 20, s_drained);
        var all = story.World.Nodes;
        story.Until(() => all.Exists(node => node.KeptAway.Count > 0), "a service is kept away", s_long);
        return (story, story.World[story.Token.Node], all.First(node => node.KeptAway.Count > 0));
    }
}
