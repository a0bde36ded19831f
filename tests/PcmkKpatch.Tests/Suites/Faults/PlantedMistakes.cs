using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>
/// Plausible mistakes. A mistake inside the worker is simulated by a port that returns wrong answers.
/// </summary>
internal static class PlantedMistakes
{
    /// <summary>Compares the token and writes it in two steps.</summary>
    public sealed class SwapInTwoSteps(World world, SimNode node, ITokenStore inner) : ForwardingToken(inner)
    {
        public override bool Swap(Token? from, Token? to)
        {
            if (Read() != from)
                return false;
            world.RunDuringCall(TimeSpan.FromSeconds(3));
            world.Cluster.OverwriteToken(node, to!);
            return true;
        }
    }

    /// <summary>Does not check whether only this node could run a service.</summary>
    public sealed class NeverReturnsEarly(IImpactForecast inner) : ForwardingForecast(inner)
    {
        public override ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes) =>
            new([], []);
    }

    /// <summary>Does not check whether the services started on another node.</summary>
    public sealed class IgnoresStoppedServices(ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            return seen with { Resources = [.. seen.Resources.Where(resource => resource.Active)] };
        }
    }

    /// <summary>Waits for the clone instances of nodes that cannot run any.</summary>
    public sealed class ExpectsEveryInstance(SimNode node, ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            return node.Disk.Journal?.Phase != Phase.Confirm ? seen : seen with
            {
                Nodes = [.. seen.Nodes.Select(n => n with { Online = true, Standby = false })],
                // Without a failure, only the instance on this node is expected.
                Resources = [.. seen.Resources.Select(r => r with { FailCount = 1 })],
            };
        }
    }

    /// <summary>Forgets how many drains have failed.</summary>
    public sealed class ForgetsFailedDrains(IJournal inner) : ForwardingJournal(inner)
    {
        public override Run? ReadLast() => base.ReadLast() is { } last ? last with { FailedDrains = 0 } : null;
    }

    /// <summary>Gives the checks before the load as much time as the drain.</summary>
    public sealed class CountsDrainTimeoutTwice(IJournal inner) : ForwardingJournal(inner)
    {
        public override void Write(Run run) =>
            base.Write(run.Phase == Phase.Load ? run with { DrainSince = null } : run);
    }

    /// <summary>Treats a missing token as a free one.</summary>
    public sealed class CreatesAFreeToken(ITokenStore inner) : ForwardingToken(inner)
    {
        public override Token? Read()
        {
            if (base.Read() is { } token)
                return token;
            Swap(null, Token.Free);
            return base.Read();
        }
    }

    /// <summary>crm_standby -D without a lifetime deletes both.</summary>
    public sealed class ClearsBothLifetimes(World world, SimNode node, ICluster inner) : ForwardingCluster(inner)
    {
        public override void ClearStandby()
        {
            base.ClearStandby();
            if (node.Partition?.Cib.Transient.ContainsKey(node.Name) == true)
                world.Cluster.SetTransient(node, null, Writer.Program);
        }
    }

    /// <summary>Treats any standby as our own, because it does not compare the value.</summary>
    public sealed class TreatsAnyStandbyAsOurs(ICluster inner) : ForwardingCluster(inner)
    {
        public override Standby ReadStandby() =>
            base.ReadStandby() is { Permanent: not null } seen
                ? seen with
                {
                    Permanent = Standby.OurValue,
                }
                : base.ReadStandby();
    }

    /// <summary>Assumes that the standby is gone after the command was sent.</summary>
    public sealed class DoesNotReadBack(ICluster inner) : ForwardingCluster(inner)
    {
        private bool _cleared;

        public override Standby ReadStandby() => _cleared ? new Standby(null, null) : base.ReadStandby();

        public override void ClearStandby()
        {
            if (_cleared)
                return;
            _cleared = true;
            base.ClearStandby();
        }
    }

    /// <summary>Releases the token before the node is back in service.</summary>
    public sealed class ReleasesBeforeUnstandby(ICluster inner, ITokenStore token) : ForwardingCluster(inner)
    {
        public override void ClearStandby()
        {
            if (token.Read() is { State: TokenState.Held } held)
                token.Swap(held, Token.Free);
            base.ClearStandby();
        }
    }

    /// <summary>Checks neither quorum nor the members.</summary>
    public sealed class IgnoresQuorum(ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            return seen with
            {
                QuorumByCib = true,
                QuorumByMembership = true,
                Nodes =
                [
                    .. seen.Nodes.Select(n => n with
                    {
                        Online = true,
                        Unclean = false,
                        Pending = false,
                        // Other checks compare attributes, and an offline node has none.
                        Attributes = n.Online ? n.Attributes : seen.Local!.Attributes,
                    }),
                ],
            };
        }
    }

    /// <summary>Assumes that the node is drained when the standby is set.</summary>
    public sealed class DoesNotWaitForTheDrain(SimNode node, ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            return seen with
            {
                IsDcIdle = true,
                Resources = [.. seen.Resources.Where(r => !r.Nodes.Contains(node.Name) || !seen.Local!.Standby)],
            };
        }
    }

    /// <summary>Publishes how the drain is progressing.</summary>
    public sealed class PublishesProgress(World world, SimNode node, ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            if (node.Disk.Journal?.Phase == Phase.Drain)
                world.Cluster.PublishState(node, $"drain: {seen.ActiveOn(node.Name).Count} resources are left");
            return seen;
        }
    }

    /// <summary>Reads the token once, and remembers that it holds it.</summary>
    public sealed class RemembersTheToken(ITokenStore inner) : ForwardingToken(inner)
    {
        private Token? _held;

        public override Token? Read() => _held ?? base.Read();

        public override bool Swap(Token? from, Token? to)
        {
            var swapped = base.Swap(from, to);
            _held = swapped && to?.State == TokenState.Held ? to : null;
            return swapped;
        }
    }

    /// <summary>Keeps the probation in memory, so it is lost if the node crashes.</summary>
    public sealed class DoesNotWriteTheProbation(IProbationStore inner) : ForwardingProbation(inner)
    {
        private PatchProbation? _probation;

        public override PatchProbation? Read() => _probation;

        public override void Start(PatchProbation probation) => _probation = probation;

        public override void SetEnd(PatchProbation probation, TimeSpan duration, TimeSpan uptime, bool awaitsTrial) =>
            _probation = probation with { EndsAt = uptime + duration };

        public override void Clear() => _probation = null;
    }

    /// <summary>Ends the probation of an earlier boot without a quarantine.</summary>
    public sealed class DoesNotQuarantine(IProbationStore inner) : ForwardingProbation(inner)
    {
        public override void Quarantine(PatchProbation probation)
        {
        }
    }

    /// <summary>Uses the node's name as the boot id, so it does not notice a reboot.</summary>
    public sealed class DoesNotNoticeAReboot(IHost inner) : ForwardingHost(inner)
    {
        public override string BootId => Node;
    }

    /// <summary>Assumes that a patch is in force after the loader was started.</summary>
    public sealed class DoesNotReadTheKernel(IKernel inner) : ForwardingKernel(inner)
    {
        private PatchModule? _loaded;

        public override KernelView Read()
        {
            var seen = base.Read();
            return _loaded is null
                ? seen
                : seen with
                {
                    Patches = [new LivePatch(_loaded.Name, true, false, _loaded.BuildId)],
                };
        }

        public override LoadAnswer Load(PatchModule module, Loader loader)
        {
            _loaded = module;
            return base.Load(module, loader);
        }
    }

    /// <summary>Assumes that the node is healthy.</summary>
    public sealed class IgnoresHealth(IHealth inner) : ForwardingHealth(inner)
    {
        public override HealthView ReadSince(HealthBaseline mark) =>
            base.ReadSince(mark) with
            {
                Taint = mark.Taint,
                KernelLog = [],
                Unknown = [],
            };
    }

    /// <summary>Ends the probation of a patch at the end of its run.</summary>
    public sealed class SkipsProbation(IProbationStore inner) : ForwardingProbation(inner)
    {
        public override void SetEnd(PatchProbation probation, TimeSpan duration, TimeSpan uptime, bool awaitsTrial) =>
            Clear();
    }

    /// <summary>Leaves an older patch that is loaded at boot.</summary>
    public sealed class LeavesOlderPatchAtBoot(IBootStore inner) : ForwardingBootStore(inner)
    {
        public override BootView Read(PatchModule module) => base.Read(module) with { Modules = [] };
    }

    /// <summary>Leaves a quarantined patch that is loaded at boot.</summary>
    public sealed class LeavesQuarantinedPatchAtBoot(IBootStore inner) : ForwardingBootStore(inner)
    {
        public override string? RemoveBuilds(IReadOnlyCollection<string> builds) => null;
    }

    /// <summary>Treats a failed load like a refused run, which does not halt.</summary>
    public sealed class FailureDoesNotHalt(ITokenStore inner) : ForwardingToken(inner)
    {
        public override bool Swap(Token? from, Token? to) =>
            base.Swap(from, to?.State == TokenState.Halted ? Token.Free : to);
    }

    /// <summary>Behaves as if drain=none was set.</summary>
    public sealed class NeverDrains(IHost inner) : ForwardingHost(inner)
    {
        public override Policy? ReadPolicy() =>
            base.ReadPolicy() is { } policy ? policy with { Drain = DrainMode.None } : null;
    }

    /// <summary>Behaves as if drain=standby was set.</summary>
    public sealed class AlwaysDrains(IHost inner) : ForwardingHost(inner)
    {
        public override Policy? ReadPolicy() =>
            base.ReadPolicy() is { } policy ? policy with { Drain = DrainMode.Standby } : null;
    }

    /// <summary>Loads without waiting until the DC is idle.</summary>
    public sealed class DoesNotWaitUntilIdle(SimNode node, ICluster inner) : ForwardingCluster(inner)
    {
        public override ClusterView Read(bool asksDc = true)
        {
            var seen = base.Read(asksDc);
            return node.Disk.Journal?.Phase == Phase.Load ? seen with { IsDcIdle = true } : seen;
        }
    }

    /// <summary>Behaves as if rollback=reboot was set.</summary>
    public sealed class AlwaysReboots(IHost inner) : ForwardingHost(inner)
    {
        public override Policy? ReadPolicy() =>
            base.ReadPolicy() is { } policy ? policy with { Rollback = Rollback.Reboot } : null;
    }

    /// <summary>Does not read the kernel any more after the patch was verified.</summary>
    public sealed class RemembersThePatch(SimNode node, IKernel inner) : ForwardingKernel(inner)
    {
        public override KernelView Read() =>
            base.Read() is var seen && node.Disk.Journal is { Verdict: Verdict.Patched, Patch: { } patch }
                ? seen with
                {
                    Patches = [new LivePatch(patch.Name, true, false, patch.BuildId)],
                }
                : seen;
    }

    /// <summary>Does not read the token any more after it has parked.</summary>
    public sealed class RemembersTheParkedToken(ITokenStore inner) : ForwardingToken(inner)
    {
        private Token? _parked;

        public override Token? Read() => _parked ?? base.Read();

        public override bool Swap(Token? from, Token? to)
        {
            var swapped = base.Swap(from, to);
            _parked = swapped && to?.State == TokenState.Parked ? to : _parked;
            return swapped;
        }
    }

    /// <summary>Does not check whether a rehearsal is requested.</summary>
    public sealed class IgnoresRehearsals(IRehearsalStore inner) : ForwardingRehearsals(inner)
    {
        public override RehearsalRequest? Read() => null;
    }

    /// <summary>Checks for a rehearsal before it takes the token, but not at the gate.</summary>
    public sealed class ChecksRehearsalsOnce(SimNode node, IRehearsalStore inner) : ForwardingRehearsals(inner)
    {
        public override RehearsalRequest? Read() =>
            node.Disk.Journal is { Phase: Phase.Gate, Rehearsal: null } ? null : base.Read();
    }

    /// <summary>Does not remember in which rehearsals the node took part.</summary>
    public sealed class ForgetsRehearsals(IJournal inner) : ForwardingJournal(inner)
    {
        public override IReadOnlyList<Run> ReadRehearsals() => [];
    }

    /// <summary>Assumes that the cluster manages all mounts.</summary>
    public sealed class IgnoresLockspaces(ILockspaces inner) : ForwardingLockspaces(inner)
    {
        public override LockspaceView Read() => LockspaceView.None;
    }

    /// <summary>Checks lockspaces at the gate, but not before the standby.</summary>
    public sealed class ChecksLockspacesOnce(SimNode node, ILockspaces inner) : ForwardingLockspaces(inner)
    {
        public override LockspaceView Read() =>
            node.Disk.Journal?.Phase == Phase.Standby ? LockspaceView.None : base.Read();
    }

    /// <summary>Assumes that lockspaces are back when the resources are.</summary>
    public sealed class AssumesLockspacesAreBack(SimNode node, ILockspaces inner) : ForwardingLockspaces(inner)
    {
        public override LockspaceView Read() =>
            node.Disk.Journal is { Phase: Phase.Confirm, StorageBaseline: [var key, ..] }
            && LockspaceUse.Parts(key) is (var lockspace, { } point)
                ? new() { Lockspaces = [lockspace], Mounts = [new("gfs2", "/dev/shared", "253:0", point, lockspace)] }
                : base.Read();
    }

    /// <summary>Does not journal one phase.</summary>
    public sealed class SkipsAJournalEntry(IJournal inner, Phase phase) : ForwardingJournal(inner)
    {
        public override void Write(Run run)
        {
            if (run.Phase != phase)
                base.Write(run);
        }
    }
}
