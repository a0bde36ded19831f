namespace PcmkKpatch.Report;

/// <summary>
/// The runs that this node knows: its own records, the summaries that all nodes have published, and the run that has
/// the token. If something cannot be read, a note says so, and the rest is reported.
/// </summary>
internal sealed record KnownRuns
{
    private const int LongestQuote = 60;

    /// <summary>The runs. The same run may be there twice.</summary>
    public required IReadOnlyList<PastRun> Runs { get; init; }

    /// <summary>The cluster's nodes; null if the cluster does not answer.</summary>
    public IReadOnlyList<NodeView>? Nodes { get; init; }

    /// <summary>See <see cref="ServiceMap.NameOf"/>. Resources that were deleted since are missing.</summary>
    public IReadOnlyDictionary<string, string?> Services { get; init; } = new Dictionary<string, string?>();

    /// <summary>This node's name; null if it is unknown.</summary>
    public string? LocalNode { get; init; }

    /// <summary>The nodes on which the agent is started.</summary>
    public IReadOnlySet<string> NodesWithAgent { get; init; } = new HashSet<string>();

    /// <summary>The nodes whose newest runs cannot be seen now, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Silent { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Reads what the update with that id has changed on another node, or on this one. Null if there is no record.
    /// </summary>
    public Func<string, string?, PreparedUpdate?> ReadUpdate { get; init; } =
        (id, other) => Fact.Try(() => new UpdateFolder(Paths.Updates).Read(id, other)).OrNull();

    /// <summary>The name of the cluster; null if it is unknown.</summary>
    public string? Cluster { get; init; }

    /// <summary>How the requests for updates have ended.</summary>
    public UpdateLog Log { get; init; } = UpdateLog.Empty;

    /// <summary>The request that has not ended, or null.</summary>
    public UpdateRequest? Request { get; init; }

    /// <summary>What else you should know.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <param name="host">This node.</param>
    /// <param name="readNewest">Reads the newest patch on this node.</param>
    /// <param name="now">The current time.</param>
    public static KnownRuns Read(IHost host, Func<PatchModule?> readNewest, DateTimeOffset now) =>
        ReadRuns(host, readNewest, now) with
        {
            Cluster = ClusterQuery.ReadStoredName(),
            Log = Fact.Try(StoredMemory.ReadLog).OrNull() ?? UpdateLog.Empty,
            Request = CibOnDisk.Read().Update,
        };

    private static KnownRuns ReadRuns(IHost host, Func<PatchModule?> readNewest, DateTimeOffset now)
    {
        var (mon, stored) = (BackgroundQuery.Start(CrmMon.Ask), BackgroundQuery.Start(CibAdmin.QueryOurs));
        var notes = new List<string>();
        var own = ReadOwnRuns(notes, now);
        var local = Fact.Try(() => host.Node).OrNull() ?? own.LastOrDefault()?.Node;
        CibAdmin.Ours ours;
        CrmMon cluster;
        try
        {
            (ours, cluster) = (stored.Await(), mon.Await());
        }
        catch (ToolFailedException e)
        {
            notes.Add("the cluster does not answer, so newer runs of other nodes are missing, and each member of a "
                + $"group counts as a service: {e.Message}");
            var copied = ReadSummaries([], notes);
            var silent = copied.Select(run => run.Node).Distinct().Where(node => node != local)
                .ToDictionary(node => node, _ => "the cluster does not answer");
            return new() { Runs = [.. own, .. copied], LocalNode = local, Silent = silent, Notes = notes };
        }

        var summaries = ReadSummaries(ours.Histories, notes);
        notes.AddRange(Describe(ours, cluster));
        return new()
        {
            Runs = [.. own, .. summaries, .. FindRunWithToken(ours.Token, cluster, readNewest, now)],
            Nodes = cluster.Nodes,
            Services = cluster.Resources.DistinctBy(resource => resource.Id)
                .ToDictionary(resource => resource.Id, resource => ServiceMap.NameOf(resource, isPromoted: true)),
            LocalNode = local,
            NodesWithAgent = cluster.Resources.Where(resource => resource is { IsOurs: true, Active: true })
                .SelectMany(resource => resource.Nodes).ToHashSet(),
            Silent = FindSilent(ours, cluster, local),
            Notes = notes,
        };
    }

    private static List<PastRun> ReadOwnRuns(List<string> notes, DateTimeOffset now)
    {
        var ended = HistoryFolder.OfThisNode.Runs().Select(record => PastRun.Of(record, now)).ToList();
        var unreadable = HistoryFolder.OfThisNode.Unreadable();
        notes.AddRange(unreadable.Select(DescribeUnreadable));
        // Older records were deleted.
        if (ended.Count > 0 && ended.Count + unreadable.Count >= HistoryFolder.MostRuns)
            ended[^1] = ended[^1] with { FollowsGap = true };
        return [.. ended, .. ReadCurrentRun(notes).Select(record => PastRun.Of(record, now))];
    }

    private static List<PastRun> ReadSummaries(IEnumerable<string> published, List<string> notes) =>
        [.. SummaryFolder.Read(published, path => notes.Add(DescribeUnreadable(path))).SelectMany(copy => copy.Runs)];

    // The token only has the build of the patch. Usually, this node has the same one, and knows its name.
    private static IEnumerable<PastRun> FindRunWithToken(
        Token? token, CrmMon cluster, Func<PatchModule?> readNewest, DateTimeOffset now)
    {
        var node = cluster.Nodes.FirstOrDefault(node => node.Name == token?.Node);
        if (token is null || PastRun.Of(token, node, now) is not { } run)
            return [];
        if (Fact.Try(readNewest).OrNull() is not { } patch || patch.BuildId != run.Summary.Build)
            return [run];
        return [run with { Summary = run.Summary with { Patch = patch.Name, Kernel = patch.Release } }];
    }

    private static Dictionary<string, string> FindSilent(CibAdmin.Ours ours, CrmMon cluster, string? local)
    {
        var unreadable = ours.Histories.Where(text => NodeHistory.NodeOf(text) is null)
            .SelectMany(text => text.Split(' ')).ToHashSet();
        var silent = new Dictionary<string, string>();
        foreach (var node in cluster.Nodes.Where(node => node.IsMember && node.Name != local))
        {
            if (!cluster.WithQuorum)
                silent[node.Name] = "this node has no quorum";
            else if (unreadable.Contains($"node={node.Name}"))
                silent[node.Name] = "it has a newer pcmk-kpatch";
            else if (!node.Online)
                silent[node.Name] = "it is offline, and may have crashed in one";
        }

        return silent;
    }

    private static IEnumerable<string> Describe(CibAdmin.Ours ours, CrmMon cluster)
    {
        if (!cluster.WithQuorum)
            yield return "this node has no quorum, so newer runs of other nodes may be missing";
        foreach (var text in ours.Histories.Where(text => NodeHistory.NodeOf(text) is null))
            yield return $"left out, because a newer version published it: {PlainText.Clean(text, LongestQuote)}";
        foreach (var quarantine in ours.Quarantines)
            yield return DescribeQuarantine(quarantine);
        if (ours.Token is { State: TokenState.Held or TokenState.Parked or TokenState.Halted } token)
            yield return Describe(token);
    }

    private static string DescribeUnreadable(string path) =>
        $"left out, because it is damaged or from a newer version: {path}";

    // A run that still waits for its turn is not reported.
    private static IEnumerable<Run> ReadCurrentRun(List<string> notes)
    {
        try
        {
            var entry = JournalFile.OfThisNode.Read();
            if (entry.Damaged is { } damaged)
                notes.Add($"the current run of this node is left out: {damaged}");
            return entry.Run is { Rehearsal: null, Phase: not Phase.Acquire } run ? [run] : [];
        }
        catch (ToolFailedException e)
        {
            notes.Add($"it is unknown whether this node has a current run: {e.Message}");
            return [];
        }
    }

    // The run itself may have succeeded before the crash.
    private static string DescribeQuarantine(Quarantine one)
    {
        var crash = one.ToIssue().Why;
        return $"{crash}, so no node loads it again. See: pcmk-kpatch status";
    }

    private static string Describe(Token token) => token.State switch
    {
        TokenState.Held => $"{token.Node} has been in its run since {token.Since} (run {token.Run})",
        TokenState.Parked =>
            $"{token.Node} has been parked since {token.Since} and waits for you: {token.Reason} (run {token.Run})",
        _ => $"the rollout has been halted since {token.Since}: {token.Node}: {token.Reason}. See: pcmk-kpatch status",
    };
}
