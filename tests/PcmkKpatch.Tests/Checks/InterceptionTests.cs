using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class InterceptionTests
{
    private static readonly AgentDefinition s_agent =
        new() { Id = "kpatch", Wrapping = Wrapping.Clone, Wrapper = "kpatch-clone" };

    private static readonly ArrivalView s_well = new()
    {
        Config = With(s_agent),
        IsRemote = false,
        IsAgentStarted = true,
        Token = Token.Free,
        Patch = new PatchChoice.Found(Views.Module),
        Kernel = Fact.Known(Views.Kernel),
    };

    [Test]
    public void without_a_cluster_or_without_our_resource_the_package_loads_its_patch() =>
        Assert.That((IsNeeded(null), IsNeeded(Views.Config)), Is.EqualTo((false, false)));

    [Test]
    public void a_configuration_that_cannot_be_read_may_have_our_resource() =>
        Assert.That(Interception.IsNeeded(Fact.Unknown<ClusterConfig?>("oops")), Is.True);

    [Test]
    public void a_node_that_our_resource_avoids_does_not_load_it_under_its_services()
    {
        Assert.That(IsNeeded(Views.Config with { Agents = [s_agent], KeptAway = [new("ban", "kpatch-clone", "a")] }));
        Expect(s_well with { IsAvoided = true }, "kept off this node", needsYou: false);
    }

    [Test]
    public void a_patch_that_is_due_is_left_to_the_rollout() => Expect(s_well, "left to a rollout;", needsYou: false);

    [Test]
    public void a_stopped_agent_only_delays_it() =>
        Expect(s_well with { IsAgentStarted = false }, "started the agent", needsYou: false);

    [Test]
    public void a_patch_for_another_kernel_needs_no_permission_yet() => Expect(
        s_well with { Token = null, Kernel = Fact.Known(Views.Kernel with { Release = "6" }) },
        "has started kernel 5.14.0-1",
        needsYou: false);

    [Test]
    public void an_older_patch_needs_no_permission()
    {
        var story = new Suites.Story();
        story.World.Nodes.ForEach(node => node.Disk.Installed = Simulation.SimDisk.Patch(2));
        story.UntilAllPatched();
        var older = new PatchChoice.Found(Simulation.SimDisk.Patch(1));

        Expect(
            s_well with { Token = null, Patch = older, Kernel = Fact.Known(story.A.Kernel.View()) },
            "is in force",
            needsYou: false);
    }

    [Test]
    public void a_remote_node_is_patched_by_hand() =>
        Expect(s_well with { IsRemote = true, Token = null }, "remote node", needsYou: false);

    [Test]
    public void you_are_told_what_keeps_a_rollout_from_loading_it()
    {
        var disabled = s_agent with { Meta = new Dictionary<string, Meta> { ["target-role"] = new("Stopped", "") } };
        var withPath = s_agent with { Parameters = new Dictionary<string, string> { ["patch"] = "/srv/fix.ko" } };
        var halted = Token.Halted("a", "r", "b", Views.Run.Started, "why");
        var damaged = new PatchChoice.Unusable(Catalogue.PatchDamaged.With("x.ko", "oops"));

        Expect(s_well with { Token = null }, "pcmk-kpatch resume", needsYou: true);
        Expect(s_well with { Token = halted }, "halted", needsYou: true);
        Expect(s_well with { Config = With(disabled) }, "pcs resource enable kpatch-clone", needsYou: true);
        Expect(s_well with { Config = With(withPath) }, "/srv/fix.ko", needsYou: true);
        Expect(s_well with { Config = Fact.Unknown<ClusterConfig>("oops") }, "oops", needsYou: true);
        Expect(s_well with { Patch = damaged }, "patch.damaged", needsYou: true);
    }

    private static Fact<ClusterConfig> With(AgentDefinition agent) =>
        Fact.Known(Views.Config with { Agents = [agent] });

    private static bool IsNeeded(ClusterConfig? config) => Interception.IsNeeded(Fact.Known(config));

    private static void Expect(ArrivalView view, string words, bool needsYou)
    {
        var outcome = Interception.Describe(view);
        Assert.That(outcome.Line, Does.Contain(words));
        Assert.That(outcome.NeedsYou, Is.EqualTo(needsYou), outcome.Line);
    }
}
