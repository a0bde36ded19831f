using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Nothing goes wrong.</summary>
public sealed class RolloutTests
{
    [TestCase(2)]
    [TestCase(3)]
    [TestCase(5)]
    [TestCase(32)]
    public void all_nodes_are_patched_one_at_a_time(int nodes)
    {
        var world = new World(new WorldOptions { Nodes = nodes });

        Assert.That(world.RunUntil(() => Ending.AllPatched(world), TimeSpan.FromMinutes(30)), Is.True, () =>
            world.Trace.ToString());
        Ending.Require(world);
        TestContext.Out.WriteLine($"{nodes} nodes: {world.PortCalls} port calls, {world.Now.TotalSeconds} s");
    }

    [Test]
    public void a_run_that_ends_names_the_next_node_in_the_token()
    {
        var story = new Story();
        Token? token = null;
        story.When(call => call.Node == story.B && call.Port == "Token.Swap", _ => token = story.Token);

        story.UntilAllPatched();

        Assert.That(token, Is.EqualTo(Token.FreeFor(story.B.Name)));
    }

    // A node shows that result until a monitor finds the cluster idle.
    [TestCase(Verdict.Patched)]
    [TestCase(Verdict.Rehearsed)]
    public void a_node_that_still_shows_the_result_of_its_last_run_keeps_its_turn(Verdict verdict)
    {
        // With a third node, the first one would wait for that one.
        var story = new Story(new WorldOptions { Nodes = 2, Policy = Timing.Policy with { Order = "nodeb" } });
        var patch = story.A.Disk.Installed;
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.Until(() => story.World.Nodes.TrueForAll(node => node.StateAttribute == "idle"), "all are idle");

        story.World.Cluster.PublishState(story.B, verdict.Word());
        story.World.Nodes.ForEach(node => node.Disk.Installed = patch);
        story.A.Worker.Start();
        story.Until(() => story.Token.State == TokenState.Held, "a node begins");

        Assert.That(story.Token.Node, Is.EqualTo(story.B.Name));
    }

    // Each refusal takes longer than four times retry_delay. The refused nodes come first in the order.
    [TestCase(3)]
    [TestCase(5)]
    public void nodes_that_are_refused_again_and_again_do_not_keep_the_token_from_the_last_one(int nodes)
    {
        var policy = Timing.Policy with { GateCommand = "/usr/local/sbin/may-i", RetryDelay = TimeSpan.FromSeconds(1) };
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = policy });
        var last = story.World.Nodes[^1];
        foreach (var node in story.World.Nodes.Where(node => node != last))
            node.GateCommandFailure = "exit code 1: the backup is running";
        story.World.Faults = new SlowPort("Host.RunGateCommand", TimeSpan.FromSeconds(10));

        var isPatched = story.World.RunUntil(() => !last.PatchIsDue(), TimeSpan.FromMinutes(15));

        Assert.That(isPatched, Is.True, last.Worker.LastMessage);
    }

    // The next node begins when it sees the result. What is published later could delay the services of its drain.
    [Test]
    public void a_node_publishes_its_patch_before_the_result_of_its_run()
    {
        // A soak would publish it earlier.
        var story = new Story(Timing.Policy with { Soak = TimeSpan.Zero });
        string? published = null;
        story.When(_ => story.A.StateAttribute == "patched", _ => published = story.A.PatchAttribute);

        story.UntilAllPatched();

        Assert.That(published, Is.EqualTo(story.A.Disk.Installed!.Name));
    }

    // Before that, each node only says what prevents its reboot.
    [TestCase(true, "Sun 02:02-04:00", "(reboot.cluster-disabled)")]
    [TestCase(false, "Sun 02:02-02:32", "(schedule.too-short)")]
    public void the_order_is_kept_when_the_window_opens(bool isClusterDisabled, string window, string reason)
    {
        var policy = Story.Rebooting.Policy with { Order = "nodec", TimeZone = "UTC", Window = window };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.World.Nodes.ForEach(node => node.ClusterDisabledAtBoot = isClusterDisabled);
        story.World.Nodes.ForEach(node => story.UntilReported(node, reason));

        story.Until(() => story.World.Nodes.Exists(node => !node.PatchIsDue()), "the first node is patched");

        Assert.That(story.World.Nodes[2].PatchIsDue(), Is.False);
    }

    // A reboot takes longer than a patch.
    [TestCase("Sun 02:00-02:30", "schedule.too-short")]
    [TestCase("Sun 02:00-02:30; Sat 02:00-04:00", "schedule.time-left")]
    public void a_patched_node_without_time_for_its_reboot_does_not_delay_the_others(string window, string reason)
    {
        var policy = Story.Rebooting.Policy with { TimeZone = "UTC", Window = window };
        var story = Story.WithNewKernel(new WorldOptions { Policy = policy });
        story.OnlyPatch(story.A).UntilFirstRunEnded();
        story.Until(() => NodeState.Parse(story.A.StateAttribute!).Cause == reason, "it waits for its reboot");

        story.World.Nodes.ForEach(node => node.Disk.Installed = story.A.Disk.Installed);
        story.Until(() => story.World.Nodes.TrueForAll(node => !node.PatchIsDue()), "all are patched");

        var messages = story.World.Nodes.SelectMany(node => node.Worker.Messages);
        Assert.That(messages, Has.None.Contains("it is the turn of nodea"));
    }

    // The node is out of service meanwhile. The DC's answer would change nothing.
    [Test]
    public void a_patched_node_returns_to_service_without_needless_questions() => Assert.That(
        CallsIn(Phase.Unstandby).Where(port => port.StartsWith("Cluster.", StringComparison.Ordinal)),
        Is.EqualTo((string[])
        [
            "Cluster.ReadStandby", "Cluster.ReadNodes", "Cluster.ReadStandby",
            "Cluster.ClearStandby", "Cluster.ReadStandby",
        ]));

    [Test]
    public void the_gate_reads_the_token_once() =>
        Assert.That(CallsIn(Phase.Gate), Has.Exactly(1).EqualTo("Token.Read"));

    // So the simulations run beside the other checks.
    [Test]
    public void the_gate_begins_with_the_forecast()
    {
        List<string> started = [];
        var story = new Story(new WorldOptions
        {
            WrapPorts = (ports, _) => ports with { Forecast = new Started(ports.Forecast, started) },
        });

        story.OnlyPatch(story.A).UntilFirstRunEnded();

        Assert.That(started, Is.EqualTo((string[])[story.A.Name]));
    }

    // The port calls of a run in this phase.
    private static List<string> CallsIn(Phase phase)
    {
        var story = Story.PatchingA();
        var calls = new List<string>();
        story.When(
            call =>
            {
                if (call.Node.Disk.Journal?.Phase == phase)
                    calls.Add(call.Port);
                return false;
            },
            _ => { });
        story.UntilAllPatched();
        return calls;
    }

    private sealed class Started(IImpactForecast inner, List<string> nodes) : ForwardingForecast(inner), IImpactForecast
    {
        public void Prepare(string node) => nodes.Add(node);
    }
}
