using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Mistakes by which a bad patch would cost more than one node, or leave it less protected.</summary>
public sealed partial class PlantedMistakeTests
{
    private static readonly Policy s_longSoak = Timing.Policy with { Soak = TimeSpan.FromMinutes(1) };

    [Test]
    public void publishing_a_quarantine_before_the_node_has_joined() => Caught(
        nameof(OnlyMembersWrite),
        (_, ports, node) =>
        {
            node.WritesBeforeJoin = true;
            return ports;
        },
        story =>
        {
            story.World.Admin.RequireTicket("vip");
            story.OnlyPatch(story.A).UntilFirstRunEnded().A.PowerOff("panic on probation");
            story.UntilEnded();
            Assert.That(story.B.Partition!.Cib.IsTicketGranted);
        },
        nodes: 2);

    [Test]
    public void publishing_the_phase_of_a_run_before_the_node_has_joined() => Caught(
        nameof(OnlyMembersWrite),
        (_, ports, node) =>
        {
            node.PublishesBeforeJoin = true;
            return ports;
        },
        story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.PanicInLoad);

    // Afterwards, the first node has nothing to carry. So only its soak protects the second one.
    [Test]
    public void dropping_the_rest_of_the_soak_after_an_early_return() => Caught(
        nameof(OneNodeOnly),
        (_, ports, _) => ports with { Journal = new Changes(ports.Journal, run => run with { SoakLeft = default }) },
        story =>
        {
            story.UntilPhase(story.A, Phase.Soak).World.Cluster.Resources.Fail(story.B, "vip");
            story.Until(() => story.A.Running.ContainsKey("vip"), "it returns early");
            ((string[])["vip", "app", "db"]).ToList().ForEach(story.World.Admin.Disable);
        },
        s_longSoak,
        nodes: 2);

    [Test]
    public void loading_the_patch_as_soon_as_the_services_have_moved() => Caught(
        nameof(OneNodeOnly),
        (_, ports, _) => ports with { Journal = new Changes(ports.Journal, SkipTrial) },
        policy: s_longSoak,
        nodes: 2);

    [Test]
    public void forgetting_the_patch_that_the_node_had() => Caught(
        nameof(NoLessProtected),
        (_, ports, _) => ports with { Copies = new ForgetsTheFallback(ports.Copies) },
        story =>
        {
            story.OnlyPatch(story.A).UntilEnded().A.Disk.UpgradePackage(SimDisk.Patch(2));
            story.A.NextLoad = LoadOutcome.PanicSoon;
        });

    [Test]
    public void deleting_a_patch_that_was_never_loaded() => Caught(
        nameof(NoLessProtected),
        (_, ports, _) => ports with { Boot = new DeletesOlderPatches(ports.Boot) },
        story => story.A.Disk.Boot.Modules.Add(SimDisk.Patch(0)));

    [Test]
    public void taking_a_service_for_stopped_on_purpose_because_a_node_is_in_maintenance() => Caught(
        nameof(NoServiceDown),
        (_, ports, _) => ports with { Cluster = new IgnoresUnmanagedServices(ports.Cluster) },
        StopPrimaryDuringMaintenance,
        nodes: 2);

    [Test]
    public void asking_the_scheduler_without_the_promotion_score_of_the_drained_node() => Caught(
        nameof(NoServiceDown),
        (_, ports, _) => ports with { Journal = new Changes(ports.Journal, WithoutAttributes) },
        StopPrimaryDuringMaintenance,
        nodes: 2);

    // The node is drained for nothing, and waits for its next try.
    [Test]
    public void loading_the_file_of_the_package_instead_of_a_copy() => Caught(
        nameof(Ending),
        (_, ports, _) => ports with { Copies = new KeepsNoCopy(ports.Copies) },
        story => story.OnlyPatch(story.A)
            .AtPhase(story.A, Phase.Drain, _ => story.A.Disk.UpgradePackage(SimDisk.Patch(2))),
        Timing.Policy with { RetryDelay = TimeSpan.FromMinutes(15) });

    private static void StopPrimaryDuringMaintenance(Story story)
    {
        story.World.Admin.Disable("vip");
        story.World.Admin.Disable("app");
        story.AtPhase(story.A, Phase.Drain, world => world.Admin.MaintenanceOn(story.B)).UntilFirstRunEnded();
        story.World.Admin.UndoConfiguration();
    }

    private static Run SkipTrial(Run run) => run.Trial is { Step: TrialStep.Carrying } trial
        ? run with { Trial = trial with { Step = TrialStep.Carried } }
        : run;

    private static Run WithoutAttributes(Run run) => run with { AttributeBaseline = new Dictionary<string, string>() };

    private sealed class Changes(IJournal inner, Func<Run, Run> change) : ForwardingJournal(inner)
    {
        public override void Write(Run run) => base.Write(change(run));
    }

    private sealed class ForgetsTheFallback(IPatchCopies inner) : ForwardingCopies(inner)
    {
        public override void WriteFallback(Fallback? fallback) => base.WriteFallback(null);
    }

    private sealed class KeepsNoCopy(IPatchCopies inner) : ForwardingCopies(inner)
    {
        public override bool Keep(PatchModule module) => true;
    }

    private sealed class DeletesOlderPatches(IBootStore inner) : ForwardingBootStore(inner)
    {
        public override string? SetAside(string path) => Remove(path);
    }

    private sealed class IgnoresUnmanagedServices(ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            var unmanaged = seen.Resources.Where(r => !r.Managed).Select(r => r.Id).ToHashSet();
            return seen with { Resources = [.. seen.Resources.Where(r => !unmanaged.Contains(r.Id))] };
        }
    }
}
