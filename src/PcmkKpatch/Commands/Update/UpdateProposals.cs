namespace PcmkKpatch.Commands;

/// <summary>A member of the cluster that is online.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kernel">The release of its kernel. Empty if its agent is stopped.</param>
/// <param name="Packages">Null if it has not published them.</param>
internal sealed record UpdatedNode(string Name, string Kernel, IReadOnlyList<InstalledPackage>? Packages)
{
    /// <summary>All of them, in an order that is the same on each node.</summary>
    public static List<UpdatedNode> ReadAll(ClusterView view, string running, IUpdateMemory memory)
    {
        UpdatedNode Read(NodeView node) => node.Name == view.LocalNode
            ? new(node.Name, running, Rpm.ReadInstalled())
            : new(node.Name, node[AttributeNames.Kernel], memory.ReadInventory(node.Name)?.Packages);
        var members = view.Nodes.Where(node => node.HasJoined || node.Name == view.LocalNode);
        return [.. members.OrderBy(node => node.Name, StringComparer.Ordinal).Select(Read)];
    }
}

/// <summary>Asks dnf what each kind of update would do on each node.</summary>
/// <param name="running">The kernel of this node.</param>
/// <param name="policy">The agent's parameters.</param>
/// <param name="cluster">The cluster. dnf loads its metadata while that is read.</param>
/// <param name="memory">Has the packages of the other nodes.</param>
internal sealed class UpdateProposals(
    KernelView running, Policy policy, Lazy<ClusterView> cluster, IUpdateMemory memory)
{
    private string Node => cluster.Value.LocalNode;

    private List<UpdatedNode> Nodes => field ??= UpdatedNode.ReadAll(cluster.Value, running.Release, memory);

    public UpdateProposal OfHook(bool reboots)
    {
        var after = reboots ? "The node reboots after it" : "The node does not reboot";
        var hook = $"{policy.Hook} drained, while the cluster is stopped on that node. It is never killed. {after}";
        return new(Node, [], [], Kernel: "") { Remarks = [("Hook", hook)] };
    }

    /// <param name="request">The request, without its kernel.</param>
    /// <param name="file">The file that the cluster follows, or the baseline of a catch-up. Or null.</param>
    /// <exception cref="UpdateRefusedException">It is impossible.</exception>
    public UpdateProposal OfUpdate(UpdateRequest request, Approval? file)
    {
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        var names = Nodes.SelectMany(node => node.Packages ?? []).Select(package => package.Name).ToHashSet();
        var wantsPatch = PrepareUpdateCommand.WantsPatch(policy);
        var update = new DnfUpdate(dnf, Node, running, wantsPatch, StoredMemory.ReadBadChanges());
        var choice = request.IsChosen ? new DnfChoice(dnf, request) : null;
        if (choice?.FindUnknown(names) is { } unknown)
            throw new UpdateRefusedException(unknown);
        var (kernel, why) = ChooseKernel(update, request, file, choice);
        var preview = update.Preview(request with { Kernel = kernel }, file);
        var exact = request.Kind is UpdateKind.Approved or UpdateKind.CatchUp ? file : null;
        var nodes = Nodes.ConvertAll(node => Forecast(node, update, preview, exact, kernel));
        var fixes = nodes.DistinctBy(node => node.Outline)
            .SelectMany(node => update.Forecast.FindFixes(node.Packages ?? [], node.Running, node.Kernel));
        var isHeld = exact is not null && preview.Kernel != exact.ChooseKernel(running.Release);
        return new(Node, preview.Changes, preview.Skipped, kernel)
        {
            OfNodes = nodes,
            Fixes = SecurityFix.Unite(fixes),
            Bytes = preview.Bytes,
            ChangesNode = preview.Changes.Count > 0 || preview.Kernel != running.Release,
            KernelReason = isHeld ? $"{exact!.Kernel} is skipped" : why,
        };
    }

    /// <exception cref="UpdateRefusedException">It is impossible.</exception>
    public UpdateProposal OfUndo(LastUpdate last, IReadOnlyList<string> names)
    {
        if (last.Past.FindObstacle(names) is { } obstacle)
            throw new UpdateRefusedException(obstacle);
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        return new UndoProposal(dnf, last, names, Node).Make(Nodes, running.Release);
    }

    private NodeChanges Forecast(UpdatedNode node, DnfUpdate update, UpdatePreview own, Approval? exact, string kernel)
    {
        if (node.Name == Node)
            return new(Node, own.Changes, node.Kernel, own.Kernel);
        var next = exact?.ChooseKernel(node.Kernel) ?? (kernel.Length > 0 ? kernel : node.Kernel);
        if (node.Packages is not { } there)
            return new(node.Name, Packages: null, node.Kernel, next);
        var here = Nodes.Find(one => one.Name == Node)!.Packages!;
        var changes = exact is null
            ? update.Forecast.FindChanges(own, here, there, node.Kernel)
            : update.FindBehind(exact, there, node.Kernel);
        return new(node.Name, changes, node.Kernel, next);
    }

    private (string Kernel, string Why) ChooseKernel(
        DnfUpdate update, UpdateRequest request, Approval? file, DnfChoice? choice)
    {
        if (request.Kind == UpdateKind.CatchUp)
            return (file!.Kernel, "it is that of the last update");
        if (request.Kind == UpdateKind.Approved)
            return (file!.ChooseKernel(running.Release), $"it is {file}");
        if (file is not null)
            return ("", $"only packages change that {policy.Approved} does not name");
        var kernels = Nodes.Select(node => node.Kernel).Where(kernel => kernel.Length > 0).ToList();
        var own = update.Choice.Choose(request.Kind == UpdateKind.Security, kernels);
        return choice?.ChooseKernel(update.Kernels, own.Release, kernels.Min(KernelRelease.Order)!) switch
        {
            "" => ("", "you have chosen no newer one"),
            { } chosen when chosen != own.Release => (chosen, "you have chosen it"),
            _ => (own.Release, own.Why),
        };
    }
}
