namespace PcmkKpatch.Commands;

/// <summary>Finds out what an undo would do on each node.</summary>
/// <param name="dnf">dnf on this node.</param>
/// <param name="last">The update.</param>
/// <param name="names">The packages that you have named. Empty for all.</param>
/// <param name="here">This node.</param>
internal sealed class UndoProposal(DnfSession dnf, LastUpdate last, IReadOnlyList<string> names, string here)
{
    private readonly DnfUndo _undo = new(dnf, here, isWhole: names.Count == 0);

    /// <exception cref="UpdateRefusedException">It is impossible.</exception>
    public UpdateProposal Make(List<UpdatedNode> all, string running)
    {
        // dnf can only solve it on a node that has the update.
        var isHere = last.Nodes.Contains(here);
        var node = isHere ? here : last.Nodes[0];
        var installed = isHere ? all.Find(one => one.Name == here)!.Packages : null;
        var list = _undo.KeepAllowed(last.Past.Choose(node, names, installed));
        var preview = isHere ? _undo.Preview(list, running) : null;
        var changes = preview?.Changes ?? list.Wanted;
        var nodes = all.ConvertAll(one => Forecast(one, list, changes));
        var reopened = FindReopened(nodes, running);
        return new(node, changes, preview?.Skipped ?? list.ListSkipped(), last.Past.FindKernels(names)?.Former ?? "")
        {
            OfNodes = nodes,
            Bytes = preview?.Bytes,
            KernelReason = nodes.Exists(one => one.Kernel != one.Running) ? "the newer one stays installed" : null,
            Reopened = reopened,
            Remarks = [.. Remark(reopened, isHere || names.Count == 0 ? null : node)],
        };
    }

    // What dnf has added or left out for one node is taken to hold for all.
    private NodeChanges Forecast(UpdatedNode node, UndoList list, IReadOnlyList<PackageChange> solved)
    {
        if (!last.Nodes.Contains(node.Name))
            return new(node.Name, [], node.Kernel, node.Kernel);
        // A parked node may publish no kernel.
        var kernel = node.Kernel.Length > 0 ? node.Kernel : last.Past.Records[node.Name].Kernel;
        var own = last.Past.Choose(node.Name, names, node.Packages);
        var staying = list.Wanted.Concat(list.Staying.Select(kept => kept.Change)).Except(solved);
        var needed = own.Possible.IntersectBy(solved.Select(back => back.Name), back => back.Name);
        var changes = own.Wanted.Union(needed).Where(back => staying.All(kept => kept.Name != back.Name));
        return new(node.Name, [.. changes], kernel, last.Past.ChooseKernel(node.Name, names, kernel));
    }

    private List<string>? FindReopened(List<NodeChanges> nodes, string running)
    {
        IReadOnlyList<string>? FindOn(NodeChanges node) => _undo.FindReopened(
            node.Packages!, node.Kernel == node.Running ? null : (node.Kernel, node.Running), running);
        var found = nodes.Where(node => node.IsChanged).DistinctBy(node => node.Outline)
            .Select(FindOn).OfType<IReadOnlyList<string>>().ToList();
        return found.Count == 0 ? null : [.. found.SelectMany(cves => cves).Distinct().Order(StringComparer.Ordinal)];
    }

    private IEnumerable<(string, string)> Remark(List<string>? reopened, string? other)
    {
        yield return ("Undoes", $"the update {(last.Origin is { } origin ? $"that {origin}, " : "")}"
            + $"on {string.Join(", ", last.Nodes)}");
        foreach (var cves in reopened is { Count: > 0 } ? reopened.Chunk(100) : [])
            yield return ("Reopens", string.Join(", ", cves));
        if (reopened is not { Count: > 0 })
            yield return ("Reopens", reopened is null ? "unknown: no repository has advisories for these" : "no CVE");
        if (other is not null)
            yield return ("Note", $"dnf on {other} decides about the packages that need one of these, or that stay");
        yield return ("Note", "later updates skip the versions that go, until you run: pcmk-kpatch quarantine --clear");
    }
}
