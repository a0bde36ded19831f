using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Suites;

namespace PcmkKpatch.Tests.Checks;

public sealed class PublishedWorkTests
{
    [TestCase("due", "patch.unsigned")]
    [TestCase("waiting token.held: another node comes first", null)]
    public void a_refusal_of_the_patch_only_counts_if_no_worker_knows_better(string state, string? id)
    {
        Issue[] issues =
        [
            Catalogue.PatchUnsigned.With("a.ko", "lockdown"), Catalogue.KernelUnsupported.With("old"),
            Catalogue.DlmUnmanaged.With("mine", "b", "stop it"), Catalogue.ClockUnsynchronized.With(),
        ];

        PublishedWork.FindIssues(Node(state), new(Views.Run.Started, issues), GateLevels.Default)
            .Expect(id, "kernel.unsupported", "dlm.unmanaged");
    }

    // Any member of the group haclient can write the state, and root types what is shown.
    [TestCase("action-required kernel.ftrace: it is off. To do: rm -rf /", "on b: sysctl kernel.ftrace_enabled=1")]
    [TestCase("action-required patch.left-over: it is loaded. To do: rm -rf /", "see what to do, on b")]
    [TestCase("action-required: it fails. To do: rm -rf /", "see what to do, on b")]
    public void what_to_do_comes_from_the_catalogue(string state, string remedy) => Assert.That(
        PublishedWork.WithRemedy(Catalogue.PlanActionRequired.With("b", "…"), Node(state)).Remedy,
        Does.StartWith(remedy));

    [TestCase(Phase.Acquire, "drain.standby-off")]
    [TestCase(Phase.Drain, null)]
    public void a_node_publishes_what_only_it_can_find_but_not_during_its_run(Phase phase, string? id)
    {
        var story = new Story();
        story.World.Cluster.SetTransient(story.A, "off", Writer.Administrator);
        story.UntilReported(story.A, "drain.standby-off");
        var ports = new SimPorts(story.World, story.A) { IsReliable = true }.All;
        ports.Journal.Write(Views.Run with { Phase = phase });

        new Preflight(ports, Timing.Policy, story.A.Name, Now: default).FindToPublish().Expect(id);
    }

    private static NodeView Node(string state, string patch = "none") => Views.Node("b").Publishing(
        (AttributeNames.State, state), (AttributeNames.Kernel, Views.Module.Release), (AttributeNames.Patch, patch));
}
