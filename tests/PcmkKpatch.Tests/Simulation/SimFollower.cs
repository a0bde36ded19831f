using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Simulation;

/// <summary>"pcmk-kpatch status" on a simulated node.</summary>
internal static class SimStatus
{
    /// <summary>Null if the cluster does not answer there.</summary>
    public static Situation? Read(World world, SimNode node)
    {
        if (!node.PoweredOn)
            return null;
        var journal = new JournalEntry(world.Blur.Of(node.Disk.Journal), node.Disk.Damaged ? "damaged" : null);
        var here = new LocalState(journal, node.Worker.Runs, Stuck: null, world.Blur.Of(node.Runtime.Action))
        {
            LastRun = world.Blur.Of(node.Disk.Last),
        };
        var now = world.MomentOn(node).Wall;
        if (node.Partition is not null)
            return Fact.Try(() => ReadCluster(world, node, here, now)).OrNull();
        var isUpdating = journal.Run is { Update: not null, Phase: >= Phase.Leave } || node.Packages.IsClusterBlocked;
        return isUpdating ? Situation.Outside(node.Name, node.StoredCib.Token, now) with { Here = here } : null;
    }

    private static Situation ReadCluster(World world, SimNode node, LocalState here, DateTimeOffset now)
    {
        var ports = new SimPorts(world, node) { IsReliable = true }.All;
        var (view, cib) = (world.Cluster.ViewOf(node), world.Cluster.CibOf(node));
        var progress = node.Partition!.Members.Where(member => member.Progress.Length > 0)
            .ToDictionary(member => member.Name, member => world.Blur.OfState(member.Progress));
        var seen = new Situation(view.WithStates(progress), world.Blur.Of(cib.Stored.Token), now)
        {
            Here = here,
            Configured = world.Policy,
            Wanted = node.Wanted,
            Rehearsal = cib.ParsedRequest,
            Update = cib.ParsedUpdate,
            Log = cib.Configuration.Log,
            Standings = node.Partition.Members.ToDictionary(
                member => member.Name, member => member.Packages.ReadStanding(cib.Configuration.Log.Baseline)),
            Histories = [.. cib.Configuration.Histories.Values.Select(history => world.Blur.Of(history.Parsed))],
            InOurStandby = [.. cib.Stored.InOurStandby],
            Quarantines = [.. cib.Quarantines],
            Halts = [.. ports.Halts.ReadPublished().Values],
            ReportTexts = ports.Reports.ReadAll(),
            Resumed = cib.Configuration.Resumed,
        };
        return new OutageQuery(ports.Forecast, () => view, _ => view.IsDcIdle).AddTo(seen);
    }
}

/// <summary>An administrator who types what "status" shows, and nothing else. No command may be refused.</summary>
/// <param name="world">The cluster.</param>
/// <param name="advise">The adviser, or one with a planted mistake.</param>
internal sealed class SimFollower(World world, Func<Situation, Advice> advise)
{
    private SimAdmin Admin => world.Admin;

    /// <summary>What he has read last.</summary>
    public string LastAdvice { get; private set; } = "none";

    /// <summary>He has read last that a run is under way, and needs nothing.</summary>
    public bool WaitsForRun { get; private set; }

    /// <summary>False if the cluster does not answer on that node.</summary>
    public bool Follow(SimNode here, SimNode? sentBy = null)
    {
        if (SimStatus.Read(world, here) is not { } seen)
            return false;
        var advice = advise(seen);
        LastAdvice = $"{here}: {advice.Summary}. To do: {Step.Join(advice.Steps)}";
        world.Trace.Note(world.Now, "admin", "status on", LastAdvice);
        WaitsForRun = advice.WhatToDo is null && seen.Token?.State == TokenState.Held;
        foreach (var step in WaitsForRun && !advice.IsUnknown ? [] : advice.Steps)
        {
            world.Laws.Mark($"step {step.GetType().Name}");
            if (Take(step, here, seen, sentBy) is { } refusal)
                throw AdviceIsEnough.Breach(world, $"'{step}' is refused, because {refusal}. {LastAdvice}");
            // That takes a while, so he looks again afterwards.
            if (step is Step.Start or Step.Reboot or Step.Fix)
                break;
        }

        return true;
    }

    private static bool IsKeptOut(SimNode node) => node.PoweredOn && node.Packages.IsClusterBlocked;

    private static string? Do(Action action)
    {
        action();
        return null;
    }

    // Returns why the command is refused, or null.
    private string? Take(Step step, SimNode here, Situation seen, SimNode? sentBy) => step switch
    {
        Step.Look => step.Instead is null ? null : Take(step.Instead, here, seen, sentBy),
        Step.Fix fix => Fix(fix, here, seen),
        Step.AskOn ask when sentBy is not null => $"{sentBy} has sent him here, and this sends him to {ask.Node}",
        Step.AskOn ask => Do(() => Follow(world[ask.Node], sentBy: here)),
        Step.Rehearse => Rehearse(),
        Step.RehearseAgain => RehearseAgain(here),
        Step.Resume => Resume(here),
        Step.Abort abort => Admin.TryAbort(world[abort.Node]),
        Step.Update { Kind: UpdateKind.CatchUp } => Admin.Updates.CatchUp(),
        Step.Update update => update.Kind == UpdateKind.Undo ? Undo(seen) : RequestAgain(seen),
        Step.Cancel => seen.Update is null ? "no update is requested" : Do(Admin.Updates.Cancel),
        Step.Repair repair => Admin.Updates.Repair(world[repair.Node]),
        Step.ClearQuarantine => Do(Admin.ClearQuarantinesOfOthers),
        Step.ClearHold hold => Do(() => Admin.ClearHold(hold.Node is null ? null : world[hold.Node])),
        Step.StartWorker => Do(here.Worker.Start),
        Step.BootFormerKernel boot => BootFormerKernel(world[boot.Node]),
        Step.Reboot reboot => Do(() => Reboot(reboot.IsHere ? here : world[reboot.Node])),
        Step.Start { Instead: Step.AskOn ask } when IsKeptOut(world[ask.Node]) => Take(ask, here, seen, sentBy),
        Step.Start start => Do(() => Start(world[start.Node])),
        Step.Standby standby => Do(() => Admin.StandbyAsAdvised(world[standby.Node])),
        Step.Unstandby standby => Do(() => Admin.StandbyOff(world[standby.Node])),
        // Fencing works, so he only has to wait for it.
        Step.ConfirmOff => null,
        Step.Release or Step.Remove => "every node can come back",
    };

    // What the catalogue says for each issue that remains after its cause was fixed.
    private string? Fix(Step.Fix fix, SimNode here, Situation seen)
    {
        var (kind, node) = (Catalogue.Find(fix.Id), fix.Node is null ? here : world[fix.Node]);
        if (kind == Catalogue.PatchQuarantined)
            return Do(Admin.ClearQuarantinesOfOthers);
        if (kind == Catalogue.PatchLeftOver)
            return Do(() => node.Kernel.Remove(node.PatchOnDisk!.Name));
        if (kind == Catalogue.RebootAgain)
            return Do(node.Reboot);
        if (kind == Catalogue.RebootOtherKernel)
            return Do(() => world.Nodes.ForEach(one => one.Disk.Boot.SetDefault(SimKernel.NewerRelease)));
        if (kind == Catalogue.UpdateChanged)
            return seen.Update is { IsUndo: true } ? Undo(seen) : RequestAgain(seen);
        if (kind == Catalogue.UpdateIncomplete)
            return Admin.Updates.Repair(node);
        if (kind == Catalogue.UpdateJournalLost)
            return Do(() => Admin.Updates.RepairByHand(node));
        if (kind == Catalogue.ChangeTakenBack)
            return Do(() => Admin.Updates.Allow(here));
        if (kind == Catalogue.ChangeFailing)
        {
            world.Nodes.ForEach(one => one.Restarts.Clear());
            return Do(Admin.RepairResources);
        }

        if (kind == Catalogue.TokenUpdate)
            return Do(() => Follow(node, sentBy: here));
        if (kind == Catalogue.ClusterMemberOffline || kind == Catalogue.ClusterIsolated)
            return Do(() => world.Nodes.ForEach(Start));
        return fix.Instead is null ? null : Take(fix.Instead, here, seen, sentBy: null);
    }

    private string? Resume(SimNode here)
    {
        var cib = here.Partition!.Cib;
        return OperatorRules.Resume(cib.Stored.Token, () => false, () => cib.ParsedRequest).Refusal
            ?? Do(() => Admin.Resume(here));
    }

    // The command ends when all nodes are done.
    private string? Rehearse()
    {
        Admin.Rehearse();
        bool IsDone(SimNode node) => node.Partition?.Cib.ParsedRequest is not { } request
            || !RehearsalNotes.IsWanted(request, node.Name, node.Disk.Rehearsed, world.MomentOn(node).Wall);
        world.RunUntil(
            () => world.Nodes.TrueForAll(IsDone) || world.Cluster.TokenNow is { Use: TokenUse.Rehearsal, Failure: { } },
            TimeSpan.FromMinutes(5 * world.Nodes.Count));
        return Do(Admin.CancelRehearsal);
    }

    private string? RehearseAgain(SimNode here)
    {
        Admin.Hold(null);
        return Resume(here) ?? Rehearse() ?? Do(() => Admin.ClearHold(null));
    }

    private string? Undo(Situation seen)
    {
        if (OperatorRules.FindWhyNoUndo(seen.Token) is { } why)
            return why;
        if (ClusterChecks.CheckForUndo(seen.View, () => seen.Votes).FirstOrDefault() is { } issue)
            return issue.Why;
        Admin.Updates.LeftOut.AddRange(world.Nodes.Where(node => !seen.View.Node(node.Name)!.Online));
        return Admin.Updates.WasByHook
            ? "the hook has made the last update"
            : Do(() => Admin.Updates.Undo([.. seen.Update?.Packages ?? []]));
    }

    private string? RequestAgain(Situation seen) => seen.Update is { } request
        ? Do(() => Admin.Updates.Place(request.AsksForHook ? "" : request.Kernel, request.Kind))
        : null;

    private string? BootFormerKernel(SimNode node) => node.Kernel.Running == SimKernel.Release
        ? $"{node} has got no new kernel"
        : Do(() => node.Disk.Boot.SetDefault(SimKernel.Release));

    // A kernel that is stuck does not shut down.
    private void Reboot(SimNode node)
    {
        world.Trace.Note(world.Now, "admin", "reboots", node);
        if (node.Kernel.InTransition)
            node.PowerOff("the administrator resets it");
        else
            node.Reboot();
    }

    private void Start(SimNode node)
    {
        if (!node.PoweredOn)
            node.Boot();
        else if (node.Partition is null && !node.Packages.IsClusterBlocked)
            world.Cluster.Membership.Join(node);
    }
}
