namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch update: shows what an update would do, asks, and places the request in the CIB. The nodes do the rest
/// by themselves. This command only stays until they have downloaded their packages, and agree on them.
/// </summary>
internal sealed class UpdateCommand(Services services, IUpdates updates)
{
    private const string HowToCancel = "To withdraw it: pcmk-kpatch update --cancel";
    private const int MostTries = 10;
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    public static Subcommand Define(Services services)
    {
        var security = Subcommand.Flag("--security", "Only security updates");
        var hook = Subcommand.Flag("--hook", "Have your hook do the work, instead of dnf");
        var reboot = Subcommand.Flag("--reboot", "With --hook: reboot each node after it");
        var yes = Subcommand.Flag("--yes", "Do not ask before it begins");
        var cancel = Subcommand.Flag("--cancel", "Withdraw the request. A node that is installing finishes its run");
        var repair = Subcommand.Flag("--repair", "Repeat the update of this node, after it has failed");
        var command = new Subcommand(
            CommandGroup.Act, "update", "update the packages of all nodes, one node at a time",
            [security, hook, reboot, yes, cancel, repair],
            parsed =>
            {
                var update = new UpdateCommand(services, new CibUpdates());
                if (parsed.GetValue(cancel))
                    return update.Cancel();
                if (parsed.GetValue(reboot) && !parsed.GetValue(hook))
                    return Terminal.Refuse("--reboot needs --hook. An update with dnf always reboots the nodes");
                var kind = parsed switch
                {
                    _ when parsed.GetValue(reboot) => UpdateKind.HookAndReboot,
                    _ when parsed.GetValue(hook) => UpdateKind.Hook,
                    _ => parsed.GetValue(security) ? UpdateKind.Security : UpdateKind.All,
                };
                return parsed.GetValue(repair) ? UpdateRepair.Execute() : update.Begin(kind, parsed.GetValue(yes));
            })
        {
            Description = "Shows which packages dnf would install, which kernel would run, and what fails over, and "
                + "asks. Then all nodes download and test their packages. If they agree on the versions, each node is "
                + "drained once, updated, rebooted, and gets its live patch. Windows and holds apply. Ctrl-C does not "
                + "withdraw the request. Exit code 2 means that the update was refused.",
            Example = "pcmk-kpatch update --security",
        };
        return command.Alone(cancel, security, hook, reboot, yes, repair).Alone(repair, security, hook, reboot, yes)
            .Alone(security, hook, reboot);
    }

    private int Begin(UpdateKind kind, bool isConfirmed)
    {
        var isByHook = kind is UpdateKind.Hook or UpdateKind.HookAndReboot;
        var hook = services.Host.ReadPolicy()?.Hook;
        if (isByHook && hook is null)
            return Refuse([Catalogue.UpdateNoHook.With(services.Host.NameOfNode())]);
        if (!isByHook && services.Host.ReadPolicy()?.Approved is { } approved)
            return Refuse([Catalogue.ApprovedOnly.With(approved)]);
        if (!isByHook && DnfUpdate.FindObstacle() is { } obstacle)
            return Refuse([Catalogue.UpdateNoDnf.With(services.Host.NameOfNode(), obstacle)]);
        var earlier = updates.Read();
        if (earlier is { IsRefused: false })
            return Terminal.Refuse($"{UpdateStatus.Of(earlier).Summary}. {HowToCancel}");
        // dnf and Pacemaker are asked at the same time.
        var cluster = new Lazy<ClusterView>(ReadWithAgents);
        var packages = isByHook ? null : Task.Run(() => PreviewPackages(cluster, kind == UpdateKind.Security));
        var view = cluster.Value;
        var offer = UpdateOffer.Read(services, view);
        if (offer.FindObstacles() is { Count: > 0 } obstacles)
            return Refuse(obstacles);

        var kernel = "";
        try
        {
            if (packages is null)
                offer.Print(hook!, reboots: kind == UpdateKind.HookAndReboot);
            else
                kernel = Show(offer, packages);
        }
        catch (UpdateRefusedException refused)
        {
            return Refuse([refused.Issue]);
        }

        return isConfirmed || Confirmation.Ask(Console.Out)
            ? Request(kind, kernel, earlier, offer)
            : Confirmation.RefuseWithout();
    }

    private int Request(UpdateKind kind, string kernel, UpdateRequest? earlier, UpdateOffer offer)
    {
        var request = new UpdateRequest
        {
            Id = Guid.NewGuid().ToString("N")[..12],
            Kind = kind,
            Kernel = kernel,
            Nodes = offer.Nodes,
            By = Caller.Name,
            Since = DateTimeOffset.UtcNow,
        };
        if (!updates.Swap(earlier, request))
            return Terminal.Refuse("another update has just been requested. See: pcmk-kpatch status");
        Terminal.Print("It is requested, and continues after Ctrl-C. The nodes get ready …");
        return Follow(request, offer);
    }

    // After a refusal, the agent cleans up its failed action, and then seems stopped until it is probed.
    private ClusterView ReadWithAgents()
    {
        for (var tries = 1; ; tries++, Thread.Sleep(s_poll))
        {
            var view = services.Cluster.Read(asksDc: false);
            if (tries == MostTries || AgentChecks.FindMissing(view).Count == 0)
                return view;
        }
    }

    private (UpdateKernel, UpdatePreview) PreviewPackages(Lazy<ClusterView> cluster, bool isSecurityOnly)
    {
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        var withPatch = PrepareUpdateCommand.WantsPatch(services.Host.ReadPolicy());
        var update = new DnfUpdate(dnf, cluster.Value.LocalNode, services.Kernel.Read(), withPatch);
        var others = cluster.Value.Nodes.Where(node => node.IsMember).Select(node => node[AttributeNames.Kernel]);
        var kernel = update.Choice.Choose(isSecurityOnly, others);
        return (kernel, update.Preview(kernel.Release, isSecurityOnly));
    }

    // Returns the release of the kernel.
    private string Show(UpdateOffer offer, Task<(UpdateKernel, UpdatePreview)> packages)
    {
        Terminal.Print("Asking dnf …");
        var (kernel, preview) = packages.GetAwaiter().GetResult();
        offer.Print(preview, kernel, services.Kernel.Read().Release);
        return kernel.Release;
    }

    private int Follow(UpdateRequest placed, UpdateOffer offer)
    {
        for (var counts = new Dictionary<string, int>(); ; Thread.Sleep(s_poll))
        {
            // This node may be the first one to leave the cluster.
            if (!Fact.Try(updates.Read).IsKnown(out var request, out var unknown))
                return Terminal.Refuse($"{unknown}. The update continues. See: pcmk-kpatch status");
            if (request?.Id != placed.Id)
            {
                Terminal.Print("The request is gone: no node had anything to do, or it was withdrawn");
                return Exit.NothingToDo;
            }

            foreach (var node in request.Nodes.Where(node => !counts.ContainsKey(node)))
            {
                if (UpdateList.Parse(updates.ReadList(node), request.Id) is not { } packages)
                    continue;
                counts[node] = packages.Count;
                Terminal.Print(packages.Count == 0
                    ? $"{node} has nothing to install"
                    : $"{node} has downloaded and tested {PreparedUpdate.Count(packages.Count)}");
            }

            if (request.IsRefused)
                return Withdraw(request);
            if (!request.IsAgreed)
                continue;
            // A node without work deletes its list when it has noted that it is done.
            bool HasWork(string node) => offer.Kernels[node] != request.Kernel
                || (counts.TryGetValue(node, out var count) ? count > 0 : !request.Done.Contains(node));
            if (!request.AsksForHook && !request.Nodes.Any(HasWork))
            {
                Terminal.Print("No node has anything to install, so none is drained");
                return Exit.NothingToDo;
            }

            var ready = request.AsksForHook ? "are ready" : "agree on the versions";
            Terminal.Print($"All nodes {ready}. The first run begins {offer.DescribeStart()}");
            Terminal.Print($"To follow it: pcmk-kpatch status --watch. {HowToCancel}");
            return Exit.NothingToDo;
        }
    }

    // You have seen why, so no node has to remind you.
    private int Withdraw(UpdateRequest refused)
    {
        _ = updates.Swap(refused, null);
        var issue = Catalogue.UpdateRefused.With(refused.RefusedBy, refused.Reason);
        return Refuse([issue with { Remedy = "fix that, and request it again: pcmk-kpatch update" }]);
    }

    private int Cancel()
    {
        // The nodes may change it at the same moment.
        while (updates.Read() is { } request)
        {
            if (!updates.Swap(request, null))
                continue;
            Terminal.Print($"withdrawn: the update that {request.By} requested at {TimeText.Utc(request.Since)}");
            if (request.Kind == UpdateKind.Approved)
                Terminal.Print("The nodes request it again, as it is approved. To stop them: pcmk-kpatch hold --all");
            else if (request.Done.Count > 0)
            {
                Terminal.Print($"{string.Join(", ", request.Done)} had it already, so the nodes may differ now. To "
                    + "update the others: pcmk-kpatch update");
            }

            if (services.Tokens.Read() is { State: TokenState.Held } token)
                Terminal.Print($"{token.Node} ends its run by itself. If it is installing, it finishes that first");
            return Exit.NothingToDo;
        }

        Terminal.Print("no update is requested");
        return Exit.NothingToDo;
    }

    private static int Refuse(IReadOnlyList<Issue> issues)
    {
        Terminal.Print("Nothing was changed.");
        foreach (var (head, text) in issues.SelectMany(issue => issue.Lines("Refused")))
            TerminalText.WriteWrapped(Console.Out, head, text, indent: 9);
        return Exit.ActionRequired;
    }
}
