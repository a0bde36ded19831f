namespace PcmkKpatch.Commands;

/// <summary>The output of "pcmk-kpatch report --cve ID --json". Names are stable; new ones can be added.</summary>
/// <param name="Cluster">The name of the cluster, or null.</param>
/// <param name="Id">The CVE or the advisory.</param>
/// <param name="State">The worst one of all nodes: open, unknown, fixed or not-affected.</param>
/// <param name="By">Who has asked.</param>
/// <param name="Advisories">The advisories about it that dnf knows on this node.</param>
internal sealed record CveReport(
    string? Cluster, string Id, string State, DateTime Written, string LocalNode, string By,
    IReadOnlyList<SecurityFix> Advisories, IReadOnlyList<CveOnNode> Nodes);

/// <param name="Name">The node.</param>
/// <param name="State">open, unknown, fixed or not-affected.</param>
/// <param name="Why">The same as a sentence.</param>
/// <param name="Evidence">What each of its parts says that the advisories name.</param>
internal sealed record CveOnNode(string Name, string State, string Why, IReadOnlyList<CveEvidenceOnNode> Evidence);

/// <inheritdoc cref="FixFinding"/>
internal sealed record CveEvidenceOnNode(
    string State, string Part, string Has, string? Needs, string? Advisory, DateTime? Since)
{
    public static CveEvidenceOnNode Of(FixFinding found) =>
        new(found.State.Word(), found.Part, found.Has, found.Needs, found.Advisory, found.Since?.UtcDateTime);
}

/// <summary>pcmk-kpatch report --cve: is it fixed on each node? Changes nothing.</summary>
internal sealed class CveCommand(Services services, string typed)
{
    private const int MostNamed = 3;
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(2);

    private string Id { get; } = CveCheck.IsCve(typed.ToUpperInvariant()) ? typed.ToUpperInvariant() : typed;

    public int Execute(bool asJson)
    {
        if (!InstalledPackage.IsName(Id))
            return Terminal.Refuse($"'{Id}' is neither a CVE nor an advisory. Write CVE-2024-1086 or RHSA-2024:2394");
        // dnf takes longest, so all the rest is read while it loads.
        var advisories = Task.Run(() => Fact.Try(ReadFixes));
        var nodes = ReadNodes();
        var fixes = advisories.GetAwaiter().GetResult();
        var answers = nodes.ConvertAll(node => Answer(node, fixes));
        var worst = answers.Max(answer => answer.State);
        var named = (fixes.OrNull() ?? []).Where(fix => fix.Advisory == Id || fix.Cves.Contains(Id));
        var report = new CveReport(
            ClusterQuery.ReadStoredName(), Id, worst.Word(), DateTime.UtcNow, services.Host.Node, Caller.Name,
            SecurityFix.Unite(named.Select(fix => new SecurityFix(fix.Advisory, fix.Severity?.Word(), fix.Cves))),
            answers.ConvertAll(answer => answer.Node));
        if (asJson)
            Terminal.PrintJson(report, CommandJson.Default.CveReport);
        else
            Print(report);
        return worst switch
        {
            FixState.Open => Exit.ActionRequired,
            FixState.Unknown => Exit.NotDone,
            _ => Exit.NothingToDo,
        };
    }

    private static void Print(CveReport report)
    {
        var width = report.Nodes.Max(node => node.Name.Length) + 2;
        TerminalText.WriteWrapped(Console.Out, "", $"{report.Id} in {report.Cluster ?? "this cluster"}, at "
            + $"{TimeText.Utc(report.Written)}: {report.State.Replace('-', ' ')}", indent: 0);
        foreach (var node in report.Nodes)
            TerminalText.WriteWrapped(Console.Out, node.Name, node.Why, width);
    }

    private static string Describe(FixState state, IReadOnlyList<FixFinding> findings)
    {
        var deciding = findings.Where(found => found.State == state).Select(Describe).Distinct().ToList();
        var more = deciding.Count > MostNamed ? $"; and {deciding.Count - MostNamed} more" : "";
        return state == FixState.NotAffected
            ? "not affected: it has no package that an advisory names"
            : $"{state.Word()}: {string.Join("; ", deciding.Take(MostNamed))}{more}";
    }

    private static string Describe(FixFinding found)
    {
        var (part, advisory) = ($"{found.Part.Replace('-', ' ')} {found.Has}", found.Advisory ?? "its changelog");
        var since = found.Since is { } time ? $", since {TimeText.Utc(time)}" : "";
        return found.State switch
        {
            FixState.Fixed => $"by {part} ({advisory}){since}",
            FixState.Open => $"it has {part}, and needs {found.Needs} ({advisory})",
            _ => $"no advisory says anything about {part}",
        };
    }

    // A live patch may have the fixes of a kernel's advisory, so the advisories of its CVEs are needed, too.
    private IReadOnlyList<PackageFix> ReadFixes()
    {
        using var dnf = new DnfSession(DnfView.Cached, s_deadline);
        var fixes = dnf.FindAdvisories([Id]);
        return CveCheck.IsCve(Id) || fixes is not [{ Cves.Count: > 0 } first, ..]
            ? fixes
            : dnf.FindAdvisories([Id, .. first.Cves]);
    }

    private List<NodeEvidence> ReadNodes()
    {
        var published = BackgroundQuery.Start(() => NodeAttributes.ReadPrivate(AttributeNames.Report));
        var running = services.Kernel.Read();
        var own = BackgroundQuery.Start(() => StandingCheck.ReadInventory(running));
        var view = services.Cluster.Read(asksDc: false);
        var (reports, memory) = (new NodeReports(view, published.Await(), () => []), new StoredMemory(services.Host));
        return
        [
            .. view.Nodes.Where(node => node.GuestOf is null).Select(node => node.Name == view.LocalNode
                ? new NodeEvidence(node, own.Await(), new(running.Release, running.NamesInForce))
                : new(node, node.Online ? memory.ReadInventory(node.Name) : null, reports.Of(node.Name)?.Has)),
        ];
    }

    private (FixState State, CveOnNode Node) Answer(NodeEvidence seen, Fact<IReadOnlyList<PackageFix>> advisories)
    {
        var node = seen.Node;
        (FixState, CveOnNode) Unknown(string why) =>
            (FixState.Unknown, new(node.Name, FixState.Unknown.Word(), $"unknown: {why}", []));
        if (!node.Online)
            return Unknown("it is offline");
        if (seen is not { Inventory: { } inventory, Has: { } has })
            return Unknown("it has not published its RPM database. Run this command there");
        var check = new CveCheck(inventory, has, node[AttributeNames.Since], advisories.OrNull() ?? []);
        if (check.Check(Id) is not { } found)
            return Unknown($"{advisories.Unknown ?? $"no advisory names {Id}"}. To get the newest ones: dnf makecache");
        var state = CveCheck.StateOf(found);
        return (state, new(node.Name, state.Word(), Describe(state, found), [.. found.Select(CveEvidenceOnNode.Of)]));
    }

    private sealed record NodeEvidence(NodeView Node, Inventory? Inventory, Possession? Has);
}
