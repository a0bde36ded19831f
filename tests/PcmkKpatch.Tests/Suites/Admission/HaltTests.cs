using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A halt only ends with "resume".</summary>
public sealed class HaltTests
{
    private static readonly TimeSpan s_long = TimeSpan.FromMinutes(30);

    [Test]
    public void an_old_configuration_does_not_end_a_halt([Values(2, 3)] int nodes, [Values] bool isRebooted)
    {
        var (story, old) = Halt(nodes);
        if (isRebooted)
            story.A.Reboot();
        story.World.Run(s_long);

        story.World.Admin.Push(old);
        story.World.Run(s_long);

        Assert.That((story.Token.State, story.Token.Node), Is.EqualTo((TokenState.Halted, story.A.Name)));
        Assert.That(story.World.Nodes.Sum(node => node.Disk.History.Count), Is.EqualTo(1), "no other run has begun");
        story.World.Admin.Resume();
        story.Until(() => Ending.AllPatched(story.World), "all are patched", s_long);
    }

    [Test]
    public void the_others_know_the_halt_if_its_node_is_rebooted_in_your_standby([Values(2, 3)] int nodes)
    {
        var (story, old) = Halt(nodes);
        story.World.Admin.StandbyOn(story.A);
        story.World.Run(s_long);
        story.A.Reboot();
        story.World.Run(s_long);

        story.World.Admin.EditToken(old.Token);
        story.World.Run(s_long);

        Assert.That((story.Token.State, story.Token.Node), Is.EqualTo((TokenState.Halted, story.A.Name)));
        Assert.That(story.World.Nodes.Sum(node => node.Disk.History.Count), Is.EqualTo(1), "no other run has begun");
    }

    [Test]
    public void an_old_configuration_does_not_end_the_halt_of_a_release()
    {
        var story = new Story(new WorldOptions { Nodes = 3, Policy = Parameters.Defaults with { Order = "nodea" } });
        story.A.StaysDown = true;
        story.AtPhase(story.A, Phase.Drain, _ => story.A.PowerOff("its power supply fails"));
        story.Until(() => !story.A.PoweredOn, "the node is down", s_long).World.Run(s_long);
        story.World.Admin.Release();
        story.World.Run(s_long);
        story.A.StaysDown = false;
        story.A.Boot();
        story.World.Run(s_long);
        story.World.Admin.ClearQuarantinesOfOthers();

        story.World.Admin.Push(new CibConfiguration());
        story.World.Run(s_long);

        Assert.That((story.Token.State, story.Token.Node), Is.EqualTo((TokenState.Halted, story.A.Name)));
        Assert.That(story.World.Nodes.Sum(node => node.Disk.History.Count), Is.EqualTo(1), "no other run has begun");
    }

    [Test]
    public void resume_also_names_a_halt_that_no_node_has_written_again()
    {
        var (story, old) = Halt(nodes: 2);

        story.World.Admin.Push(old);
        story.World.Admin.Resume();

        story.Until(() => Ending.AllPatched(story.World), "all are patched", s_long);
    }

    [Test]
    public void a_later_run_of_that_node_ends_its_halt_for_good()
    {
        var (story, old) = Halt(nodes: 2);
        story.World.Admin.Resume();
        story.Until(() => Ending.AllPatched(story.World), "all are patched", s_long).UntilEnded(s_long);

        story.World.Admin.Push(old);
        story.World.Nodes.ForEach(node => node.Disk.UpgradePackage(SimDisk.Patch(2)));

        story.Until(() => story.B.Kernel.View().InForce == SimDisk.Patch(2).Name, "the next patch comes", s_long);
    }

    private static (Story Story, CibConfiguration Old) Halt(int nodes)
    {
        var policy = Parameters.Defaults with { Order = "nodea" };
        var story = new Story(new WorldOptions { Nodes = nodes, Policy = policy });
        story.A.NextLoad = LoadOutcome.Refuse;
        story.Until(() => story.A.Disk.Last is not null, "the load fails", s_long);
        story.ExpectEnd(Verdict.LoadRefused, TokenState.Halted);
        story.A.NextLoad = LoadOutcome.Accept;
        return (story, new CibConfiguration());
    }
}
