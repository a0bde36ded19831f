namespace PcmkKpatch.Commands;

/// <summary>Asks dnf what each kind of update would do, and completes the request with the answer.</summary>
/// <param name="running">The kernel of this node.</param>
/// <param name="policy">The agent's parameters.</param>
/// <param name="cluster">The cluster. dnf loads its metadata while that is read.</param>
internal sealed class UpdateProposals(KernelView running, Policy policy, Lazy<ClusterView> cluster)
{
    private string Node => cluster.Value.LocalNode;

    public UpdateProposal OfHook(bool reboots)
    {
        var after = reboots ? "The node reboots after it" : "The node does not reboot";
        var hook = $"{policy.Hook} drained, while the cluster is stopped on that node. It is never killed. {after}";
        return new(Node, [], [], Kernel: "") { Remarks = [("Hook", hook)] };
    }

    /// <param name="kind">All, security or approved.</param>
    /// <param name="approved">The file that the cluster follows, or null.</param>
    /// <exception cref="UpdateRefusedException">It is impossible.</exception>
    public UpdateProposal OfUpdate(UpdateKind kind, Approval? approved)
    {
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        var update = new DnfUpdate(dnf, Node, running, PrepareUpdateCommand.WantsPatch(policy));
        if (approved is not null)
            return kind == UpdateKind.Approved ? OfApproved(update, approved) : OfUnlisted(update, approved);
        var others = cluster.Value.Nodes.Where(node => node.IsMember).Select(node => node[AttributeNames.Kernel]);
        var kernel = update.Choice.Choose(kind == UpdateKind.Security, others);
        return Of(update.Preview(kernel.Release, kind == UpdateKind.Security), kernel.Release, kernel.Why);
    }

    /// <exception cref="UpdateRefusedException">It is impossible.</exception>
    public UpdateProposal OfUndo(LastUpdate last, IReadOnlyList<string> names)
    {
        if (last.Past.FindObstacle(names) is { } obstacle)
            throw new UpdateRefusedException(obstacle);
        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        var undo = new DnfUndo(dnf, Node, isWhole: names.Count == 0);
        var kernels = last.Past.FindKernels(names);
        // dnf can only solve it on a node that has the update.
        var isHere = last.Nodes.Contains(Node);
        var node = isHere ? Node : last.Nodes[0];
        var list = undo.KeepAllowed(last.Past.Choose(node, names, isHere ? Rpm.ReadInstalled() : null));
        var preview = isHere ? undo.Preview(list, running.Release) : null;
        var changes = preview?.Changes ?? list.Wanted;
        var hasNewKernel = cluster.Value.Nodes.Any(one => one[AttributeNames.Kernel] != kernels?.Former);
        var reopened = undo.FindReopened(changes, hasNewKernel ? kernels : null, running.Release);
        return new(node, changes, preview?.Skipped ?? list.ListSkipped(), kernels?.Former ?? "")
        {
            Bytes = preview?.Bytes,
            KernelWhy = kernels is var (former, own) ? $"{former}, instead of {own}, which stays installed" : "as now",
            Reopened = reopened,
            Remarks = [.. RemarkOnUndo(last, reopened, isHere ? null : node)],
        };
    }

    private IEnumerable<(string, string)> RemarkOnUndo(LastUpdate last, IReadOnlyList<string>? reopened, string? other)
    {
        yield return ("Undoes", $"the update {(last.Origin is { } origin ? $"that {origin}, " : "")}"
            + $"on {string.Join(", ", last.Nodes)}");
        foreach (var cves in reopened is { Count: > 0 } ? reopened.Chunk(100) : [])
            yield return ("Reopens", string.Join(", ", cves));
        if (reopened is not { Count: > 0 })
            yield return ("Reopens", reopened is null ? "unknown: no repository has advisories for these" : "no CVE");
        if (other is not null)
            yield return ("Note", $"dnf on {other} decides about the packages that need one of these, or that stay");
        if (policy.Approved is { } path)
            yield return ("Note", $"the nodes only follow {path} again if you change it, or run: pcmk-kpatch update");
    }

    private UpdateProposal OfApproved(DnfUpdate update, Approval approved)
    {
        var kernel = approved.ChooseKernel(running.Release);
        var preview = update.Preview(kernel, approved);
        var why = preview.Kernel == kernel ? $"it is {approved}" : $"{DnfKernels.Held} the approved one";
        return Of(preview, kernel, why);
    }

    private UpdateProposal OfUnlisted(DnfUpdate update, Approval approved) =>
        Of(update.PreviewUnlisted(approved), kernel: "", $"only packages change that {policy.Approved} does not name");

    private UpdateProposal Of(UpdatePreview preview, string kernel, string why) =>
        new(Node, preview.Changes, preview.Skipped, kernel)
        {
            Bytes = preview.Bytes,
            ChangesNode = preview.Changes.Count > 0 || preview.Kernel != running.Release,
            KernelWhy = new UpdateKernel(preview.Kernel, why, LeftOut: null).Describe(running.Release),
        };
}
