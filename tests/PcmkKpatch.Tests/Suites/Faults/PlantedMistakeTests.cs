using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.Tests.Simulation.Laws;
using static PcmkKpatch.Tests.Suites.PlantedMistakes;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Do the laws notice violations? A plausible mistake is planted between the worker and its ports, and the right law
/// must report it. The same story without the mistake must violate none.
/// </summary>
public sealed partial class PlantedMistakeTests
{
    // The node whose turn it is does not come, so the two others take the token at the same moment.
    [Test]
    public void swapping_the_token_in_two_steps() => Caught(
        nameof(OneNodeAtATime),
        (world, ports, node) => ports with { Tokens = new SwapInTwoSteps(world, node, ports.Tokens) },
        story =>
        {
            story.Until(() => story.A.StateAttribute is not null, "the others know that it is next");
            story.A.Agent.Stop();
            story.A.Worker.Die();
        });

    [Test]
    public void soaking_while_every_service_is_down() =>
        Caught(
            nameof(NoServiceDown),
            (_, ports, _) => ports with { Forecast = new NeverReturnsEarly(ports.Forecast) },
            story =>
                story.OnlyPatch(story.A)
                    .AtPhase(story.A, Phase.Soak, world => world
                            .Nodes.Where(n => n != story.A)
                            .ToList()
                            .ForEach(other =>
                            {
                                other.StaysDown = true;
                                other.PowerOff("it breaks down");
                                world.After(TimeSpan.FromMinutes(10), () =>
                                {
                                    other.StaysDown = false;
                                    other.Boot();
                                });
                            })),
            Timing.Policy with
            {
                Soak = TimeSpan.FromMinutes(5),
            },
            nodes: 2);

    [Test]
    public void treating_a_missing_token_as_free() => Caught(
        nameof(OneNodeAtATime), (_, ports, _) => ports with { Tokens = new CreatesAFreeToken(ports.Tokens) },
        story => story.World.Admin.EditToken(null));

    [Test]
    public void deleting_both_lifetimes_of_the_standby() =>
        Caught(
            nameof(AdministratorsStandby),
            (world, ports, node) => ports with { Cluster = new ClearsBothLifetimes(world, node, ports.Cluster) },
            story => story.AtPhase(story.A, Phase.Drain, world => world.Admin.TransientStandbyOn(story.A)));

    [Test]
    public void treating_any_standby_as_our_own() =>
        Caught(
            nameof(AdministratorsStandby),
            (_, ports, _) => ports with { Cluster = new TreatsAnyStandbyAsOurs(ports.Cluster) },
            story => story.OnlyPatch(story.A).UntilPhase(story.A, Phase.Drain).World.Admin.StandbyOn(story.A));

    [Test]
    public void not_reading_the_cleared_standby_back() => Caught(
        nameof(StandbyHasToken), (_, ports, _) => ports with { Cluster = new DoesNotReadBack(ports.Cluster) },
        story => story.When(call => call.Port == "Cluster.ClearStandby", (_, _) => Fault.FailBefore));

    [Test]
    public void releasing_the_token_before_unstandby() =>
        Caught(nameof(StandbyHasToken), (_, ports, _) =>
            ports with
            {
                Cluster = new ReleasesBeforeUnstandby(ports.Cluster, ports.Tokens),
            });

    [Test]
    public void ignoring_quorum() => Caught(
        nameof(CompleteCluster), (_, ports, _) => ports with { Cluster = new IgnoresQuorum(ports.Cluster) },
        story => story.When(call => call.Node == story.A && story.A.Disk.Journal?.Phase == Phase.Load, (world, _) =>
        {
            world.Cluster.Membership.Split([story.A]);
            world.After(TimeSpan.FromSeconds(60), world.Cluster.Membership.Heal);
            world.RunDuringCall(Timing.TokenTimeout + Timing.Election + TimeSpan.FromSeconds(1));
            return Fault.FailBefore;
        }));

    [Test]
    public void not_waiting_for_the_drain() =>
        Caught(nameof(DrainedBeforeLoad), (_, ports, node) =>
            ports with
            {
                Cluster = new DoesNotWaitForTheDrain(node, ports.Cluster),
            });

    [Test]
    public void publishing_the_progress_of_a_drain() => Caught(
        nameof(NoDelayedServices),
        (world, ports, node) => ports with { Cluster = new PublishesProgress(world, node, ports.Cluster) });

    [Test]
    public void loading_without_the_configured_drain() => Caught(
        nameof(DrainedBeforeLoad), (_, ports, _) => ports with { Host = new NeverDrains(ports.Host) });

    [Test]
    public void draining_without_being_configured_to() =>
        Caught(
            nameof(StandbyIsConfigured),
            (_, ports, _) => ports with { Host = new AlwaysDrains(ports.Host) },
            policy: Timing.Policy with
            {
                Drain = DrainMode.None,
            });

    [Test]
    public void loading_while_resources_move() =>
        Caught(
            nameof(DrainedBeforeLoad),
            (_, ports, node) => ports with { Cluster = new DoesNotWaitUntilIdle(node, ports.Cluster) },
            story => story.OnlyPatch(story.A).AtPhase(story.A, Phase.Load, world => world.Admin.StandbyOn(story.B)),
            Timing.Policy with
            {
                Drain = DrainMode.None,
            });

    [Test]
    public void remembering_the_token_instead_of_reading_it() => Caught(
        nameof(DrainedBeforeLoad), (_, ports, _) => ports with { Tokens = new RemembersTheToken(ports.Tokens) },
        story => story.AtPhase(story.A, Phase.Drain, world =>
        {
            world.Laws.TokenTakenAway(story.Token);
            world.Cluster.WriteToken(story.A.Partition!, Token.Free.Text);
            world.Nodes.ForEach(n => n.Disk.Installed = n == story.A ? n.Disk.Installed : null);
        }));

    [Test]
    public void not_writing_the_probation_to_disk() => Caught(
        nameof(NoSecondLoad), (_, ports, _) => ports with { Probation = new DoesNotWriteTheProbation(ports.Probation) },
        story => story.A.NextLoad = LoadOutcome.PanicInLoad);

    [Test]
    public void ending_a_probation_without_a_quarantine() => Caught(
        nameof(NoSecondLoad), (_, ports, _) => ports with { Probation = new DoesNotQuarantine(ports.Probation) },
        story =>
        {
            story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.PanicInLoad;
            story.UntilEnded();
            story.World.Admin.Resume();
        });

    [Test]
    public void not_noticing_a_reboot() => Caught(
        nameof(NoSecondLoad), (_, ports, _) => ports with { Host = new DoesNotNoticeAReboot(ports.Host) },
        story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.PanicInLoad);

    [TestCase(LoadOutcome.Stall, nameof(UnhealthyNodeStaysDrained))]
    [TestCase(LoadOutcome.Refuse, nameof(PatchedIsRead))]
    public void not_reading_the_kernel_after_the_load(LoadOutcome outcome, string law) => Caught(
        law, (_, ports, _) => ports with { Kernel = new DoesNotReadTheKernel(ports.Kernel) },
        story => story.OnlyPatch(story.A).A.NextLoad = outcome);

    [Test]
    public void ignoring_kernel_errors([Values(LoadOutcome.Warn, LoadOutcome.WarnInSoak)] LoadOutcome outcome) =>
        Caught(
            nameof(UnhealthyNodeStaysDrained),
            (_, ports, _) => ports with { Health = new IgnoresHealth(ports.Health) },
            story => story.OnlyPatch(story.A).A.NextLoad = outcome);

    [Test]
    public void skipping_the_probation() => Caught(
        nameof(NoSecondLoad), (_, ports, _) => ports with { Probation = new SkipsProbation(ports.Probation) },
        story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.PanicLate);

    [Test]
    public void leaving_an_older_patch_to_be_loaded_at_boot() => Caught(
        nameof(PersistedIsVerified), (_, ports, _) => ports with { Boot = new LeavesOlderPatchAtBoot(ports.Boot) },
        story =>
        {
            story.OnlyPatch(story.A).A.Disk.Boot.Modules.Add(SimDisk.Patch(0));
            story.A.Disk.Boot.Enabled = true;
        });

    // Only the first node makes the mistake.
    [Test]
    public void leaving_a_quarantined_patch_to_be_loaded_at_boot([Values(0, 1)] int crashed) => Caught(
        nameof(NoSecondLoad),
        (world, ports, node) =>
            node == world.Nodes[0] ? ports with { Boot = new LeavesQuarantinedPatchAtBoot(ports.Boot) } : ports,
        story =>
        {
            var node = story.World.Nodes[crashed];
            node.NextLoad = LoadOutcome.PanicLate;
            story.Until(() => node.Disk is { Quarantined.Count: 1, Probation: null }, "the patch is quarantined");
            story.A.Reboot();
        });

    [Test]
    public void rebooting_without_being_configured_to() => Caught(
        nameof(RebootIsConfigured), (_, ports, _) => ports with { Host = new AlwaysReboots(ports.Host) },
        story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.Warn);

    [Test]
    public void remembering_the_patch_instead_of_reading_the_kernel() =>
        Caught(
            nameof(PatchedIsRead),
            (_, ports, node) => ports with { Kernel = new RemembersThePatch(node, ports.Kernel) },
            story =>
                story.OnlyPatch(story.A)
                    .AtPhase(story.A, Phase.Confirm, _ => story.A.Kernel.LoadAtBoot(SimDisk.Patch(2))));

    [Test]
    public void not_reading_the_token_while_parked() => Caught(
        nameof(Ending), (_, ports, _) => ports with { Tokens = new RemembersTheParkedToken(ports.Tokens) },
        story =>
        {
            story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.Warn;
            story.UntilEnded();
            story.World.Admin.EditToken(Token.Free.Text);
        });

    [Test]
    public void not_halting_after_a_failure() => Caught(
        nameof(FailureHalts), (_, ports, _) => ports with { Tokens = new FailureDoesNotHalt(ports.Tokens) },
        story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.Refuse);

    [Test]
    public void not_journalling_a_phase([Values] Phase phase)
    {
        if (phase == Phase.Install)
            Caught(nameof(Ending), Forgets(phase), story =>
                story.OnlyPatch(story.A).A.Disk.Installed = SimDisk.Packaged(1));
        else if (phase == Phase.Rollback)
            Caught(
                nameof(Ending),
                Forgets(phase),
                story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.Warn,
                Timing.Policy with
                {
                    Rollback = Rollback.Reboot,
                });
        else if (phase is Phase.Reboot or Phase.Rejoin)
            Caught(
                nameof(Ending),
                Forgets(phase),
                story => story.World.Nodes.ForEach(n => n.Disk.Boot.DefaultKernel = SimKernel.NewerRelease),
                Timing.Policy with { Reboot = KernelReboot.Yes });
        else if (phase is Phase.Leave or Phase.Update or Phase.Repair or Phase.Join)
            Caught(nameof(Ending), Forgets(phase), story =>
            {
                story.A.Packages.NextOutcome =
                    phase == Phase.Join ? TransactionOutcome.FailsAtOnce : TransactionOutcome.Killed;
                story.World.Admin.Updates.Place();
            });
        else if (phase.CallsHook())
            Caught(nameof(Ending), Forgets(phase), policy: HookTests.Options.Policy);
        else if (phase == Phase.Pause)
            Caught(nameof(Ending), Forgets(phase), policy: Timing.Policy with { Pause = TimeSpan.FromSeconds(5) });
        else if (phase == Phase.Reverse)
            Caught(nameof(Ending), Forgets(phase), story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.Stall);
        else if (phase == Phase.Parked)
            Caught(nameof(Ending), Forgets(phase), story => story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.Warn);
        else
            Caught(nameof(Ending), Forgets(phase));
    }

    [Test]
    public void doing_a_real_run_during_a_rehearsal() =>
        Caught(
            nameof(RehearsalChangesNothing),
            (_, ports, _) => ports with { Rehearsals = new IgnoresRehearsals(ports.Rehearsals) },
            story =>
            {
                story.World.Admin.Rehearse();
                story.World.Admin.Hold(story.B);
                story.World.After(TimeSpan.FromMinutes(2), () => story.World.Admin.ClearHold(story.B));
            });

    [Test]
    public void looking_for_a_rehearsal_only_before_taking_the_token() =>
        Caught(
            nameof(RehearsalChangesNothing),
            (_, ports, node) => ports with { Rehearsals = new ChecksRehearsalsOnce(node, ports.Rehearsals) },
            story =>
                story.OnlyPatch(story.A)
                    .When(call => call.Port == "Token.Swap" && call.Node == story.A, world => world.Admin.Rehearse()));

    [Test]
    public void forgetting_a_rehearsal() =>
        Caught(
            nameof(RehearsalChangesNothing),
            (_, ports, _) => ports with { Journal = new ForgetsRehearsals(ports.Journal) },
            story => story.World.Admin.Rehearse());

    [Test]
    public void not_checking_lockspaces() =>
        Caught(
            nameof(NoFenceByLockspace),
            (_, ports, _) => ports with { Lockspaces = new IgnoresLockspaces(ports.Lockspaces) },
            MountedForAWhile,
            shared: true);

    [Test]
    public void checking_lockspaces_only_at_the_gate() =>
        Caught(
            nameof(NoFenceByLockspace),
            (_, ports, node) => ports with { Lockspaces = new ChecksLockspacesOnce(node, ports.Lockspaces) },
            story =>
                story.When(
                    call => call.Port == "Forecast.StorageResources" && story.A.Disk.Journal?.Phase == Phase.Gate,
                    _ => MountedForAWhile(story)),
            shared: true);

    [Test]
    public void not_checking_lockspaces_before_a_reboot() =>
        Caught(
            nameof(NoFenceByLockspace),
            (_, ports, _) => ports with { Lockspaces = new IgnoresLockspaces(ports.Lockspaces) },
            story =>
            {
                story.OnlyPatch(story.A).A.NextLoad = LoadOutcome.WarnInSoak;
                story.UntilPhase(story.A, Phase.Soak);
                MountedForAWhile(story);
            },
            Timing.Policy with
            {
                Drain = DrainMode.None,
                Rollback = Rollback.Reboot,
                Gates = "dlm.drain=warn",
            },
            shared: true);

    [Test]
    public void assuming_that_lockspaces_are_back() =>
        Caught(
            nameof(StorageIsBack),
            (_, ports, node) => ports with { Lockspaces = new AssumesLockspacesAreBack(node, ports.Lockspaces) },
            NotMountedInConfirm,
            shared: true);

    private static void NotMountedInConfirm(Story story)
    {
        story.AtPhase(story.A, Phase.Confirm, _ => story.A.SharedNotMounted = true);
        story.World.After(TimeSpan.FromMinutes(3), () => story.A.SharedNotMounted = false);
    }

    private static void MountedForAWhile(Story story)
    {
        var name = story.World.Admin.Mount(story.A)!;
        story.World.After(TimeSpan.FromMinutes(3), () => story.World.Admin.Unmount(story.A, name));
    }

    private static Func<World, NodePorts, SimNode, NodePorts> Forgets(Phase phase) =>
        (_, ports, _) => ports with { Journal = new SkipsAJournalEntry(ports.Journal, phase) };

    private static void Caught(
        string law,
        Func<World, NodePorts, SimNode, NodePorts> plant,
        Action<Story>? tell = null,
        Policy? policy = null,
        bool shared = false,
        int nodes = 3)
    {
        // Some mistakes only make a run too long. Without them, each of these stories ends within this time.
        TimeSpan? within = law == nameof(Ending) ? TimeSpan.FromMinutes(5) : null;
        Assert.DoesNotThrow(
            () => Tell((_, ports, _) => ports, tell, policy, shared, nodes, within), "the story without the mistake");
        var caught = Assert.Throws<LawViolatedException>(() => Tell(plant, tell, policy, shared, nodes, within));
        Assert.That(caught!.Law, Is.EqualTo(law), caught.Message);
        Statistics.AddMistakeCaught();
    }

    private static void Tell(
        Func<World, NodePorts, SimNode, NodePorts> plant,
        Action<Story>? tell,
        Policy? policy,
        bool shared,
        int nodes,
        TimeSpan? within)
    {
        World? world = null;
        var story = new Story(
            new WorldOptions
            {
                Nodes = nodes,
                Shared = shared,
                Policy = policy ?? Timing.Policy,
                WrapPorts = (ports, node) => plant(world!, ports, node),
            });
        world = story.World;
        tell?.Invoke(story);
        story.UntilEnded(within);
    }
}
