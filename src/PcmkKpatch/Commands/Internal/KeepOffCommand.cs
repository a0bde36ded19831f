namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch keep-off: stops the agent on this node and keeps it off. If the package were removed while the agent is
/// started, its next monitor and then its stop would fail, and the cluster would fence the node.
/// </summary>
internal sealed class KeepOffCommand(ICluster cluster, IHost host)
{
    private const string OrStopCluster = "or stop the cluster on this node (pcs cluster stop), then remove the package";
    private const string TypeLift = "type pcmk-kpatch keep-off --lift here: it lets the agent run on this node again";
    private const string Temporary = "-temporary";
    // Longer than a removal waits for the agent.
    private static readonly TimeSpan s_lifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_untilIdle = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_untilStopped = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    public static Subcommand Define(Services services)
    {
        var lift = Subcommand.Flag("--lift", "Let the agent run on this node again");
        return new(
            CommandGroup.Internal, "keep-off", "keep the agent off this node before the package is removed", [lift],
            parsed =>
            {
                var command = new KeepOffCommand(services.Cluster, services.Host);
                return parsed.GetValue(lift) ? command.Lift() : command.Execute();
            })
        {
            Description = "Stops the agent on this node and keeps it off. The package does this before it is removed, "
                + "because the cluster would fence a node on which a running agent disappears.",
            Example = "pcmk-kpatch keep-off",
        };
    }

    /// <summary>Returns 0 if the package can be removed.</summary>
    private int Execute()
    {
        var isRunning = SystemdUnits.MayClusterRun();
        // Without a CIB the cluster was destroyed: nobody waits for the run.
        if ((isRunning || File.Exists(CibOnDisk.Path)) && RunUnderWay() is { } run)
        {
            var when = isRunning ? "" : " after the cluster is started here";
            return Refuse($"{run}. Type pcmk-kpatch abort{when}, then remove the package");
        }

        if (!isRunning)
            return Exit.NothingToDo;
        try
        {
            return KeepOff();
        }
        catch (ToolFailedException e)
        {
            return Refuse($"it is not known whether the agent is stopped here: {e.Message}. Fix that, {OrStopCluster}");
        }
    }

    /// <summary>Lets the agent run here again. Returns 0 if nothing keeps it off any more.</summary>
    private int Lift()
    {
        if (SystemdUnits.MayClusterRun())
        {
            WaitUntilJoined();
            var config = ClusterQuery.ReadConfig();
            var lasting = config.KeptAway.Where(k => k.IsOurs && k.Node == host.Node).Select(k => k.Id);
            foreach (var id in lasting.Concat(Ids(config.Agents).Select(name => name + Temporary)))
                CibAdmin.LiftKeepOff(id);
            // The cluster may remember that the agent was not installed here, and would never start it. During a run it
            // knows the agent, and a refresh would delay services that are moving.
            if (config.Agents.Count > 0 && !WorkerLock.IsHeld() && !ActiveHere(ReadWhenIdle()).Any())
                Refresh(config.Agents);
            return Exit.NothingToDo;
        }

        var onDisk = File.Exists(CibOnDisk.Path) ? File.ReadAllText(CibOnDisk.Path) : "";
        if (!onDisk.Contains(KeptAway.OwnPrefix, StringComparison.Ordinal))
            return Exit.NothingToDo;
        return Terminal.Refuse($"the cluster is stopped on this node. After you start it, {TypeLift}");
    }

    private int KeepOff()
    {
        var view = ReadWhenIdle();
        var agents = ClusterQuery.ReadConfig().Agents;
        if (agents.Count == 0)
        {
            DeleteAttributes();
            return Exit.NothingToDo;
        }

        if (WhyNot(agents, view) is { } why)
            return Refuse(why);

        List<string> constraints = [.. Ids(agents)];
        try
        {
            if (Ban(agents, constraints) is { } problem)
            {
                Undo(constraints);
                return Refuse(problem);
            }
        }
        catch (ToolFailedException)
        {
            Undo(constraints);
            throw;
        }

        Forget(agents);
        DeleteAttributes();
        Terminal.Warn($"the constraint {string.Join(", ", constraints)} keeps the agent off {host.Node} until the "
            + "package is installed again. If you remove the package from all nodes, type: "
            + $"pcs resource delete {agents[0].Id.AsWord()}");
        return Exit.NothingToDo;
    }

    // You may install the package while the cluster starts. Until then, the CIB is an old one from the disk.
    private void WaitUntilJoined()
    {
        var began = Environment.TickCount64;
        while (!CibWriter.HasJoined(host.Node))
        {
            if (Environment.TickCount64 - began > s_untilIdle.TotalMilliseconds)
                throw new ToolFailedException(host.Node, null, $"has not joined the cluster. When it has, {TypeLift}");
            Thread.Sleep(s_pause);
        }
    }

    // A change of the CIB would delay services that are moving. If that takes too long, or there is no DC, continue.
    private ClusterView ReadWhenIdle()
    {
        var began = Environment.TickCount64;
        while (true)
        {
            var view = cluster.Read();
            if (view.IsDcIdle || Environment.TickCount64 - began > s_untilIdle.TotalMilliseconds)
                return view;
            Thread.Sleep(s_pause);
        }
    }

    private string? WhyNot(IReadOnlyList<AgentDefinition> agents, ClusterView view)
    {
        if (agents.FirstOrDefault(a => a.Wrapping == Wrapping.Group) is { } grouped)
        {
            return $"{grouped.Id} is in the group {grouped.Wrapper}, which would have to leave this node with it. "
                + $"Type: pcs resource group remove {grouped.Wrapper.AsWord()} {grouped.Id.AsWord()}, "
                + "then remove the package";
        }

        if (!view.QuorumByCib || !view.QuorumByMembership)
            return $"without quorum the agent cannot be kept off this node. Wait for quorum, {OrStopCluster}";
        return ActiveHere(view).Any(r => !r.Managed)
            ? $"the agent is unmanaged or in maintenance mode, and is not stopped. End that, {OrStopCluster}"
            : null;
    }

    // Returns null if the agent is stopped and stays off. Most of the time is spent waiting for its stop. If the node
    // reboots or its cluster stops meanwhile, the package stays installed. So until then, use constraints that expire.
    private string? Ban(IReadOnlyList<AgentDefinition> agents, List<string> constraints)
    {
        var end = DateTimeOffset.UtcNow + s_lifetime;
        foreach (var (agent, id) in agents.Zip(constraints))
            CibAdmin.KeepOffUntil(end, id + Temporary, agent.Whole, host.Node);
        if (WaitUntilStopped() is { } problem)
            return problem;
        foreach (var (agent, id) in agents.Zip(constraints))
        {
            CibAdmin.KeepOff(id, agent.Whole, host.Node);
            CibAdmin.LiftKeepOff(id + Temporary);
        }

        // If the DC's clock is ahead, the first constraints may have expired too early.
        return WaitUntilStopped();
    }

    // Null if it is stopped. A worker that waits for its turn ends when the agent is stopped. One that has just taken
    // the token continues.
    private string? WaitUntilStopped()
    {
        // After "pcs resource debug-start", the cluster does not know that the agent is started, and never stops it.
        if (File.Exists(Paths.Parameters) && !ActiveHere(cluster.Read()).Any())
            File.Delete(Paths.Parameters);
        var began = Environment.TickCount64;
        while (true)
        {
            var view = cluster.Read();
            var isStopped = view.IsDcIdle && !ActiveHere(view).Any();
            if (isStopped && !WorkerLock.IsHeld() && RunUnderWay() is null)
                return null;
            if (Environment.TickCount64 - began > s_untilStopped.TotalMilliseconds)
            {
                var run = RunUnderWay() ?? "the worker has not ended on this node";
                return isStopped
                    ? $"{run}. Wait until it ends, then remove the package"
                    : "the cluster did not stop the agent here in time. Look at crm_mon, and compare the clocks of all "
                        + $"nodes. Then try again, {OrStopCluster}";
            }

            Thread.Sleep(s_pause);
        }
    }

    // Deletes the agent's history on this node. If the constraint is deleted later, the cluster then probes first, and
    // finds that the agent is not installed. With the old history it would start the agent at once, fail, and fence the
    // node. If this fails, the constraint still protects the node.
    private void Forget(IReadOnlyList<AgentDefinition> agents)
    {
        try
        {
            Refresh(agents);
        }
        catch (ToolFailedException e)
        {
            Terminal.Warn($"do not delete the constraint while the package is missing: {e.Message}");
        }
    }

    // Otherwise crm_mon would show them until the cluster is stopped here.
    private static void DeleteAttributes()
    {
        try
        {
            NodeAttributes.Forget();
            NodeAttributes.Publish(
                AttributeNames.OfAgent.ToDictionary(name => name, _ => ""),
                onlyIf: () => CibWriter.HasJoined(CrmNode.LocalName()));
        }
        catch (ToolFailedException)
        {
            // Nobody reads them without the agent.
        }
    }

    private void Refresh(IReadOnlyList<AgentDefinition> agents)
    {
        foreach (var agent in agents)
            PacemakerCluster.Refresh(agent.Id, host.Node);
    }

    private static void Undo(List<string> constraints)
    {
        try
        {
            foreach (var id in constraints)
            {
                CibAdmin.LiftKeepOff(id);
                CibAdmin.LiftKeepOff(id + Temporary);
            }
        }
        catch (ToolFailedException e)
        {
            Terminal.Warn($"the agent may be kept off this node for ten minutes: {e.Message}. "
                + "If the cluster does not start it after that, type pcmk-kpatch keep-off --lift");
        }
    }

    private static string? RunUnderWay()
    {
        var entry = JournalFile.OfThisNode.Read();
        if (entry.Damaged is not null)
            return $"this node has an unfinished run, and its record {Paths.Journal} is damaged";
        return entry.Run is { Phase: not Phase.Acquire } run
            ? $"a run is under way on this node (phase {run.Phase.Word()})"
            : null;
    }

    private IEnumerable<ResourceView> ActiveHere(ClusterView view) =>
        view.Resources.Where(r => r.IsOurs && r.Nodes.Contains(host.Node));

    private IEnumerable<string> Ids(IReadOnlyList<AgentDefinition> agents) => agents.Select(agent =>
        KeptAway.OwnPrefix + CibHistory.XmlName(host.Node) + (agents.Count > 1 ? $"-{agent.Id}" : ""));

    private static int Refuse(string why) => Terminal.Refuse($"the package cannot be removed now: {why}");
}
