using System.Collections.Immutable;

namespace PcmkKpatch.Tests.Simulation;

/// <summary>The administrator. Only does what the documentation allows.</summary>
internal sealed class SimAdmin(World world)
{
    private int _rehearsals, _mounts;

    private readonly HashSet<SimNode> _advisedStandby = [];

    public World World => world;

    public SimUpdates Updates { get; } = new(world);

    /// <summary>The builds that "release" has quarantined.</summary>
    public HashSet<string> Suspected { get; } = [];

    /// <summary>pcs node standby: the permanent kind.</summary>
    public void StandbyOn(SimNode node) => SetPermanent(node, "on");

    /// <summary>pcs node unstandby: only deletes the permanent kind.</summary>
    public void StandbyOff(SimNode node) => SetPermanent(node, null);

    /// <summary>crm_attribute -l reboot. Not used if the node already has a transient standby.</summary>
    public void TransientStandbyOn(SimNode node)
    {
        if (node.Partition is not null)
            world.Cluster.SetTransient(node, "on", Writer.Administrator);
    }

    public void TransientStandbyOff(SimNode node)
    {
        if (node.Partition?.Cib.Transient.GetValueOrDefault(node.Name) == "on")
            world.Cluster.SetTransient(node, null, Writer.Administrator);
    }

    /// <summary>Changes the configuration on the side that has quorum.</summary>
    public void Configure(string what, Func<CibConfiguration, CibConfiguration> change)
    {
        if (world.Cluster.Partitions.FirstOrDefault(p => p.QuorumByCib) is not { } partition)
            return;
        world.Trace.Note(world.Now, "admin", what);
        world.Cluster.Write(partition, cib => cib.Configuration = change(cib.Configuration));
    }

    /// <summary>pcmk-kpatch hold [NODE].</summary>
    public void Hold(SimNode? node) =>
        Configure($"holds {node?.Name ?? "all"}", c =>
            c with
            {
                Holds = c.Holds.SetItem(
                    node?.Name ?? "", Core.Protocol.Hold.Of(node?.Name, null, "simulated", null).Text),
            });

    /// <summary>pcmk-kpatch hold --clear [NODE].</summary>
    public void ClearHold(SimNode? node) =>
        Configure($"holds {node?.Name ?? "all"} no more", c => c with { Holds = c.Holds.Remove(node?.Name ?? "") });

    /// <summary>
    /// pcmk-kpatch rehearse, of all nodes if none is named. Refused if a rehearsal is requested already.
    /// </summary>
    public void Rehearse(params SimNode[] nodes)
    {
        if (world.Cluster.Partitions.FirstOrDefault(p => p.QuorumByCib) is not { Cib.ParsedRequest: null })
            return;
        var names = (nodes.Length > 0 ? nodes : [.. world.Nodes]).Select(node => node.Name).ToList();
        var request = RehearsalRequest.Of(
            $"rehearsal{++_rehearsals}", names, "anna", world.MomentOn(world.Nodes[0]).Wall);
        world.Laws.RehearsalRequested(request);
        Configure($"requests a rehearsal of {string.Join(", ", names)}", c => c with { Rehearsal = request.Text });
    }

    /// <summary>pcmk-kpatch rehearse --cancel.</summary>
    public void CancelRehearsal()
    {
        if (world.Cluster.Partitions.FirstOrDefault(p => p.QuorumByCib)?.Cib.ParsedRequest is null)
            return;
        world.Laws.RehearsalRequested(null);
        Configure("calls the rehearsal off", c => c with { Rehearsal = null });
    }

    public void Disable(string resource) =>
        Configure($"disables {resource}", c => c with { Disabled = c.Disabled.Add(resource) });

    public void Enable(string resource) =>
        Configure($"enables {resource}", c => c with { Disabled = c.Disabled.Remove(resource) });

    /// <summary>pcs resource ban, from all nodes except this one.</summary>
    public void Pin(string resource, SimNode node) => Configure($"pins {resource} to {node}", c =>
        c with { Bans = c.Bans.Union(world.Nodes.Where(n => n != node).Select(n => (resource, n.Name))) });

    /// <summary>target-role=Unpromoted.</summary>
    public void Demote(string resource) =>
        Configure($"demotes {resource}", c => c with { Unpromoted = c.Unpromoted.Add(resource) });

    public void Promote(string resource) =>
        Configure($"promotes {resource}", c => c with { Unpromoted = c.Unpromoted.Remove(resource) });

    /// <summary>Grants the ticket, and lets the resource depend on it.</summary>
    public void RequireTicket(string resource)
    {
        foreach (var partition in world.Cluster.Partitions.Where(p => p.QuorumByCib))
            partition.Cib.IsTicketGranted = true;
        Configure($"lets {resource} depend on the ticket", c => c with { NeedTicket = c.NeedTicket.Add(resource) });
    }

    public void Unmanage(string resource) =>
        Configure($"unmanages {resource}", c => c with { Unmanaged = c.Unmanaged.Add(resource) });

    public void Manage(string resource) =>
        Configure($"manages {resource}", c => c with { Unmanaged = c.Unmanaged.Remove(resource) });

    public void Delete(string resource) =>
        Configure($"deletes {resource}", c => c with { Deleted = c.Deleted.Add(resource) });

    public void MaintenanceOn(SimNode? node) =>
        Configure($"maintenance on {node?.Name ?? "all"}", c =>
            node is null
                ? c with
                {
                    Maintenance = true,
                }
                : c with
                {
                    MaintenanceNodes = c.MaintenanceNodes.Add(node.Name),
                });

    /// <summary>
    /// Restores the first configuration, except for standby and for what the program has written.
    /// </summary>
    public void UndoConfiguration() => Configure("undoes what was changed", c => new CibConfiguration
    {
        Token = c.Token,
        Failure = c.Failure,
        Standby = c.Standby,
        Quarantines = c.Quarantines,
        Rehearsal = c.Rehearsal,
        Histories = c.Histories,
        Resumed = c.Resumed,
        Log = c.Log,
    });

    /// <summary>
    /// Writes the token by hand, or restores an old one from a file. The program cannot prevent that, so the laws treat
    /// the token as taken away.
    /// </summary>
    public void EditToken(string? text) => Overwrite("edits the token", c => c with { Token = text });

    /// <summary>
    /// pcs cluster cib-push --config FILE. A node publishes a lost quarantine again within seconds. Nothing prevents a
    /// load before that, so here the quarantines stay.
    /// </summary>
    public void Push(CibConfiguration old)
    {
        var before = world.Nodes.Where(IsInOurStandby).ToList();
        Overwrite("pushes an old configuration", c => old with { Quarantines = c.Quarantines });
        foreach (var node in world.Nodes.Except(before).Where(IsInOurStandby))
            node.IsStandbyRestored = true;
    }

    private bool IsInOurStandby(SimNode node) =>
        world.Cluster.Partitions.Any(p => p.QuorumByCib && p.Cib.StandbyOf(node.Name).IsOurs);

    private void Overwrite(string what, Func<CibConfiguration, CibConfiguration> change)
    {
        if (world.Cluster.Partitions.FirstOrDefault(p => p.QuorumByCib) is not { } partition)
            return;
        var token = partition.Cib.ParsedToken;
        if (token.State is TokenState.Held or TokenState.Parked
            && change(partition.Cib.Configuration).Token != token.Text)
            world.Laws.TokenOverwritten(token);
        Configure(what, change);
        world.Trace.Note(world.Now, "cib", "token:", partition.Cib.Token ?? "deleted");
    }

    /// <summary>pcs stonith confirm, although the node is running.</summary>
    public void ConfirmWhileRunning(SimNode node)
    {
        foreach (var partition in world
                .Cluster.Partitions.Where(p =>
                    p.QuorumByCib && p.StateOf(node) == MemberState.Unclean && !p.Members.Contains(node))
                .ToList())
        {
            world.Trace.Note(world.Now, "admin", "confirms as down, without having looked:", node);
            partition.MemberStates[node] = MemberState.Down;
            world.Cluster.Changed(partition);
        }
    }

    /// <summary>pcs resource update: the agent is restarted with other parameters.</summary>
    public void ChangeParameters(Policy policy)
    {
        world.Trace.Note(world.Now, "admin", "changes parameters");
        world.Policy = policy;
        foreach (var node in world.Nodes.Where(n => n.PoweredOn && n.Running.ContainsKey(SimResources.Agent)))
        {
            node.Agent.Stop();
            node.Agent.Start();
        }
    }

    /// <summary>pcmk-kpatch abort on that node.</summary>
    public void Abort(SimNode node) => _ = TryAbort(node);

    /// <summary>The same. Returns why it refuses, or null.</summary>
    public string? TryAbort(SimNode node)
    {
        if (!node.PoweredOn)
            return $"{node} is down";
        var journal = new JournalEntry(node.Disk.Journal, node.Disk.Damaged ? "damaged" : null);
        var plan = OperatorRules.Abort(journal, () => node.Name, () => node.Partition?.Cib.ParsedToken);
        world.Trace.Note(world.Now, "admin", $"abort on {node}:", plan);
        if (plan.Refusal is not null)
            return plan.Refusal;
        world.Laws.AbortRequested(node);
        node.IsAbortRequested |= plan.WritesRequest;
        node.Aborts++;
        if (node.Worker.Runs)
            return null;
        node.Runtime.NoteStart(isByHand: false);
        node.Worker.Start();
        return null;
    }

    /// <summary>What a parked run asks for: a reboot if the kernel is stuck, or else an abort.</summary>
    public void ReturnToService(SimNode node)
    {
        if (node.Kernel.InTransition)
            node.PowerOff("the administrator resets it");
        else
            Abort(node);
    }

    /// <summary>pcmk-kpatch resume, on a node with quorum.</summary>
    public void Resume() => Resume(on: null);

    public void Resume(SimNode? on)
    {
        foreach (var partition in world.Cluster.Partitions.Where(p => p.QuorumByCib).ToList())
        {
            var ports = new SimPorts(world, on ?? partition.Members[0]) { IsReliable = true }.All;
            var token = partition.Cib.Stored.Token;
            var plan = OperatorRules.Resume(token, lacksAgent: () => false, () => partition.Cib.ParsedRequest);
            if (plan.Cancels is not null)
                CancelRehearsal();
            if (plan.Refusal is null)
                new Halts(ports.Halts).Resume(token, partition.Cib.Quarantines.Select(one => one.Id));
            ChangeToken(partition, plan.Next);
        }
    }

    /// <summary>pcmk-kpatch release, for a holder without power.</summary>
    public void Release() => Release(holder => !holder.PoweredOn);

    /// <summary>The same without checking the power: perhaps only the cluster software was stopped there.</summary>
    public void ReleaseUnchecked() => Release(_ => true);

    /// <summary>He only ends this standby when the node is no longer parked.</summary>
    public void StandbyAsAdvised(SimNode node)
    {
        _advisedStandby.Add(node);
        StandbyOn(node);
    }

    /// <summary>Removes what the world has planted on the node, and his own standby. He types no command.</summary>
    public void FixCauses(SimNode node)
    {
        node.NextLoad = LoadOutcome.Accept;
        node.Packages.NextOutcome = TransactionOutcome.Complete;
        node.InstallFails = node.NewerKernelPanics = false;
        node.Disk.Boot.FailsAt = null;
        node.Kernel.ForgetErrorUnderLoad();
        // Only a reset ends the task that holds up the transition.
        if (node is { Disk.Journal: null or { Phase: Phase.Acquire }, Kernel.InTransition: true })
            node.PowerOff("the administrator reboots it");
        if (node.Partition?.Cib.Configuration.Standby.GetValueOrDefault(node.Name) == "on"
            && !(_advisedStandby.Contains(node) && node.Disk.Journal?.Phase == Phase.Parked))
            StandbyOff(node);
        TransientStandbyOff(node);
    }

    /// <summary>
    /// What the checks ask for: pcmk-kpatch quarantine --clear, rmmod of a module without effect, and a reboot of a
    /// stuck kernel.
    /// </summary>
    public void RepairKernel(SimNode node)
    {
        if (node is { Disk.Journal: null or { Phase: Phase.Acquire }, Kernel.InTransition: true })
            node.PowerOff("the administrator reboots it");
        if (node is { PatchOnDisk: { } module, Disk.Journal: null or { Phase: Phase.Acquire } }
            && node.Kernel.HasLeftOver(module.Name))
            node.Kernel.Remove(module.Name);
        node.InstallFails = node.NewerKernelPanics = false;
        node.Kernel.ForgetErrorUnderLoad();
        // All nodes should start the same kernel. After a failed reboot, one of them starts its old kernel again.
        if (Updates.Request is not { IsUndo: true }
            && world.Nodes.Exists(other => other.Disk.Boot.NextKernel == SimKernel.NewerRelease))
            node.Disk.Boot.SetDefault(SimKernel.NewerRelease);
        // What reboot.again asks for.
        if (node.Disk.Journal is null or { Phase: Phase.Acquire } && node.IsRebootDue()
            && node.Disk.Last?.NewestKernel == node.Disk.Boot.NextKernel)
            node.Reboot();
        node.Disk.Boot.FailsAt = null;
        world.Cluster.ClearQuarantines(node);
        world.Laws.QuarantineCleared(node);
    }

    /// <summary>pcmk-kpatch quarantine --clear, on a node that did not crash.</summary>
    public void ClearQuarantinesOfOthers()
    {
        Configure("clears the quarantines", c => c with
        {
            Quarantines = c.Quarantines.ToImmutableDictionary(one => one.Key, _ => Quarantine.Cleared),
        });
        world.Nodes.ForEach(world.Laws.QuarantineCleared);
    }

    /// <summary>
    /// mount -t gfs2 by hand, if the lock daemon runs. Returns the unique name of its lockspace, or null if the mount
    /// failed.
    /// </summary>
    public string? Mount(SimNode node)
    {
        if (!node.Running.ContainsKey(SimResources.LockDaemon))
            return null;
        var name = $"hand{++_mounts}";
        world.Trace.Note(world.Now, "admin", $"mounts {name} on", node);
        node.MountedByHand.Add(name);
        return name;
    }

    /// <summary>umount, of a mount that was made by hand.</summary>
    public void Unmount(SimNode node, string name)
    {
        if (node.MountedByHand.Remove(name))
            world.Trace.Note(world.Now, "admin", $"unmounts {name} on", node);
    }

    /// <summary>Fixes what kept resources from stopping or starting, and cleans up their failures.</summary>
    public void RepairResources()
    {
        world.Cluster.Resources.WillNotStop.Clear();
        world.Cluster.Resources.WillNotStart.Clear();
        world.Cluster.Resources.StopWillFail.Clear();
        foreach (var partition in world.Cluster.Partitions.ToList())
        {
            partition.Failed.Clear();
            world.Cluster.Changed(partition);
        }
    }

    // On the first node that does not refuse it.
    private void Release(Func<SimNode, bool> mayRelease)
    {
        foreach (var node in world.Nodes.Where(n => n is { Joined: true, Partition.QuorumByMembership: true }))
        {
            var (token, now) = (node.Partition!.Cib.Stored.Token, world.MomentOn(node).Wall);
            var plan = OperatorRules.Release(token, world.Cluster.ViewOf(node), confirmed: null, "anna", now);
            if (plan.Refusal is not null || !world.Nodes.Exists(n => n.Name == token!.Node && mayRelease(n)))
                continue;
            if (plan.Quarantine is { } suspect)
            {
                world.Cluster.Publish(node, suspect);
                Suspected.Add(suspect.Build);
            }

            ChangeToken(node.Partition, plan.Next);
            world.Cluster.LiftAllBans(node);
            return;
        }
    }

    private void ChangeToken(Partition partition, Token? to)
    {
        if (to is null)
            return;
        if (partition.Cib.Stored.Token is { State: not TokenState.Free } token)
            world.Laws.TokenTakenAway(token);
        world.Cluster.WriteToken(partition, to.Text, to.Failure?.ToText(to.Run));
    }

    private void SetPermanent(SimNode node, string? value)
    {
        if (world.Nodes.Find(n => n.Partition is { QuorumByCib: true }) is { } here)
            world.Cluster.SetPermanent(here, node, value, Writer.Administrator);
    }
}
