namespace PcmkKpatch.Report;

/// <summary>Builds a report from the known runs.</summary>
/// <param name="known">The runs.</param>
/// <param name="changelog">
/// Reads the security flaws that a patch fixes. Also gets the file of its module, if that is known.
/// </param>
/// <param name="now">The current time.</param>
internal sealed class ReportBuilder(
    KnownRuns known, Func<RolledPatch, string?, FixedCves?> changelog, DateTimeOffset now)
{
    private const int MostInOverview = 50;
    private readonly IReadOnlyList<PastRollout> _all = RolloutHistory.Group(known.Runs);
    private readonly MissingRuns _missing = new(known.Runs, known.Silent);

    // The clock of a node may be behind, so the rollout with an open run need not be the last one.
    private PastRollout? Current =>
        _all.LastOrDefault(rollout => rollout.Runs.Any(run => run.IsOpen)) ?? (_all is [.., var last] ? last : null);

    /// <summary>The rollout that has not ended, or the last one; null if there is none.</summary>
    public RolloutReport? Last()
    {
        if (Current is not { } current)
            return OnlyWithdrawals("the last rollout", DateTimeOffset.MinValue);
        var listed = _all.TakeLast(MostInOverview).ToList();
        var gaps = FindGaps(listed.Count < _all.Count ? listed[0].Began : DateTimeOffset.MinValue);
        var overview = new Overview([.. listed.Select(Outline)], gaps);
        return Report("the last rollout", [Rollout(current)], []) with
        {
            Overview = overview,
            Withdrawals = FindWithdrawals(current.Began),
        };
    }

    /// <summary>All rollouts that ended since then; null if there is none.</summary>
    public RolloutReport? Since(DateTimeOffset since)
    {
        var rollouts = _all.Where(rollout => rollout.Ended >= since).Select(Rollout).ToList();
        var asked = $"all rollouts since {TimeText.Utc(since)}";
        if (rollouts.Count == 0)
            return OnlyWithdrawals(asked, since);
        var gaps = FindGaps(since);
        return Report(asked, rollouts, []) with
        {
            Gaps = gaps,
            Overview = new(rollouts, gaps),
            Withdrawals = FindWithdrawals(since),
        };
    }

    /// <summary>One run; null if it is unknown.</summary>
    public RolloutReport? Run(string id)
    {
        var runs = RolloutHistory.Each(known.Runs).Where(run => run.Summary.Id == id).ToList();
        if (runs.Count == 0)
            return null;
        var notes = runs.Where(run => run.Record is null)
            .Select(run => $"this is a summary; for the whole record, run on {run.Node}: "
                + $"pcmk-kpatch report {id.AsWord()}");
        var rollout = new PastRollout(runs);
        var alone = Outline(rollout, [.. runs.Select(MissingRuns.FindIn).OfType<UnknownPart>()]);
        return Report($"the run {id}", [WithCves(rollout, alone)], notes);
    }

    private RolloutReport? OnlyWithdrawals(string asked, DateTimeOffset since) =>
        FindWithdrawals(since) is [_, ..] found ? Report(asked, [], []) with { Withdrawals = found } : null;

    private List<ReportedWithdrawal> FindWithdrawals(DateTimeOffset since) =>
        [.. known.Log.Entries.Where(entry => !entry.IsFinished && entry.Ended >= since).Select(ReportedWithdrawal.Of)];

    private string? FindReason(PastRollout rollout) => rollout.Runs.Select(run => run.Summary.Update).OfType<string>()
        .Select(id => known.Request?.Id == id ? known.Request.Purpose : known.Log.Find(id)?.Purpose)
        .FirstOrDefault(purpose => purpose is { Length: > 0 });

    private RolloutReport Report(string asked, IReadOnlyList<ReportedRollout> rollouts, IEnumerable<string> notes)
    {
        var reboots = RebootStatus.Of(known.Nodes ?? []);
        return new()
        {
            Asked = asked,
            Cluster = known.Cluster,
            Written = now.UtcDateTime,
            WrittenBy = Caller.Name,
            LocalNode = known.LocalNode,
            Version = ThisProgram.Version,
            ClusterAsked = known.Nodes is not null,
            Notes = [.. notes, .. known.Notes, .. RebootStatus.Describe(reboots)],
            Nodes = [.. (known.Nodes ?? []).Where(node => node.GuestOf is null).Select(Now)],
            Reboots = reboots,
            Rollouts = rollouts,
            Overview = new(rollouts, []),
        };
    }

    private NodeNow Now(NodeView node) => new(
        node.Name,
        node.Online,
        node.Published(AttributeNames.Kernel),
        node.Published(AttributeNames.Patch),
        IsUpToDate: known.NodesWithAgent.Contains(node.Name) || NodeState.Parse(node.State).RunPhase is not null);

    // If this node was away, it has a gap for each of the others. They are shown as one.
    private List<ReportedGap> FindGaps(DateTimeOffset since)
    {
        var gaps = new List<ReportedGap>();
        var asked = _missing.Gaps.Where(gap => gap.Next.Summary.Began > since);
        foreach (var next in asked.Select(ReportedGap.Of).OrderBy(gap => gap.From))
        {
            if (gaps is [.., var last] && !(next.From >= last.Until))
                gaps[^1] = last.With(next);
            else
                gaps.Add(next);
        }

        return gaps;
    }

    private ReportedRollout Rollout(PastRollout rollout) => WithCves(rollout, Outline(rollout));

    // Reading the CVEs starts a tool for each patch, so this is without them.
    private ReportedRollout Outline(PastRollout rollout)
    {
        var reported = Outline(rollout, _missing.Find(rollout));
        return reported with { Nodes = [.. reported.Nodes, .. FindNodesWithoutRun(rollout, reported.Unknown)] };
    }

    private ReportedRollout Outline(PastRollout rollout, IReadOnlyList<UnknownPart> unknown)
    {
        // Summaries have whole seconds. So this way, all nodes report the same times.
        var (began, ended) = (ToWholeSeconds(rollout.Began), ToWholeSeconds(rollout.Ended));
        var unseen = unknown.Select(part => part.Node).Except(rollout.Runs.Select(run => run.Node)).ToList();
        return new()
        {
            Outcome = rollout.Outcome,
            Summary = rollout.Summary + (unseen.Count > 0 ? $"; unknown on {string.Join(", ", unseen)}" : ""),
            Unknown = unknown,
            Began = began,
            Ended = ended,
            Seconds = (ended - began).TotalSeconds,
            Interruptions = CountInterruptions(rollout),
            StartedBy = rollout.StartedBy,
            Requested = rollout.Runs.Min(run => run.Summary.Requested) is { } asked ? ToWholeSeconds(asked) : null,
            Reason = FindReason(rollout),
            Patches = rollout.Patches,
            Nodes = [.. rollout.LastOfEach.Select(last => Node(rollout, last))],
            Runs = [.. rollout.Runs.Select(WithPackages)],
        };
    }

    private static DateTime ToWholeSeconds(DateTimeOffset moment) =>
        DateTimeOffset.FromUnixTimeSeconds(moment.ToUnixTimeSeconds()).UtcDateTime;

    private ReportedRollout WithCves(PastRollout rollout, ReportedRollout reported) =>
        reported with { Patches = [.. reported.Patches.Select(patch => Patch(rollout, patch))] };

    private IReadOnlyList<ServiceDowntime> CountInterruptions(PastRollout rollout) =>
    [
        .. rollout.Runs.SelectMany(FindInterruptions).GroupBy(down => down.Service, down => down.Time.TotalSeconds)
            .Select(times => new ServiceDowntime(times.Key, times.Count(), times.Sum()))
            .OrderByDescending(service => service.Times).ThenBy(service => service.Service, StringComparer.Ordinal),
    ];

    // A run can interrupt a service twice: when its node is drained, and when it returns.
    private IEnumerable<(string Service, TimeSpan Time)> FindInterruptions(PastRun run)
    {
        var drain = run.Summary.Drain;
        // What no other node could run was down while this one was away.
        var stopped = run.Away is { } away ? drain.Stopped.Select(resource => new Downtime(resource, away)) : [];
        return FindServices(drain.Downtimes.Concat(stopped)).Concat(FindServices(drain.ReturnDowntimes));
    }

    // A group is down for as long as its last member, which stops first and starts last.
    private IEnumerable<(string Service, TimeSpan Time)> FindServices(IEnumerable<Downtime> ofResources) =>
        from down in ofResources
        let service = known.Services.GetValueOrDefault(down.Resource, down.Resource)
        where service is not null
        group down.Time by service! into times
        select (times.Key, times.Max());

    private ReportedRun WithPackages(PastRun run)
    {
        var other = run.Record is null && run.Node != known.LocalNode ? run.Node : null;
        var prepared = run.Summary is { Updated: not null, Update: { } id } ? known.ReadUpdate(id, other) : null;
        // The node has left out its live patch after it had told the others, because a newer one came.
        if (prepared?.Changes.Count > run.Summary.Updated)
            prepared = prepared.WithoutPatch();
        return ReportedRun.Of(run) with
        {
            Packages = prepared?.Changes,
            Skipped = prepared?.Skipped,
            Fixes = prepared?.Fixes ?? [],
        };
    }

    private RolledPatch Patch(PastRollout rollout, RolledPatch patch)
    {
        var module = rollout.Runs.Select(run => run.Record?.Patch)
            .FirstOrDefault(module => module?.BuildId == patch.Build);
        var cves = changelog(patch, module?.Path);
        return patch with { Cves = cves?.Ids, CvesAfter = cves?.After };
    }

    private static ReportedNode Node(PastRollout rollout, PastRun last)
    {
        var runs = rollout.Runs.Where(run => run.Node == last.Node).ToList();
        var away = runs.Select(run => run.Away?.TotalSeconds).OfType<double>().ToList();
        return new(
            Name: last.Node,
            Word: last.Word,
            Seconds: runs.Sum(run => run.Took.TotalSeconds),
            AwaySeconds: away.Count > 0 ? away.Sum() : null,
            Now: null);
    }

    // A node's current state says something about the current rollout only.
    private IEnumerable<ReportedNode> FindNodesWithoutRun(PastRollout rollout, IEnumerable<UnknownPart> unknown)
    {
        var isCurrent = ReferenceEquals(rollout, Current);
        var nodes = (known.Nodes ?? []).Where(node => isCurrent || node.IsMember).ToList();
        return
            from name in nodes.Select(node => node.Name).Union(unknown.Select(part => part.Node))
            where !rollout.Runs.Any(run => run.Node == name)
            let node = isCurrent ? nodes.Find(node => node.Name == name) : null
            let state = node is null ? null : StateOf(node)
            select new ReportedNode(name, Word: null, Seconds: 0, AwaySeconds: null, Now: state);
    }

    private static string StateOf(NodeView node)
    {
        if (node.WhyNotPatched is { } why)
            return $"not patched: {why}";
        if (!node.Online)
            return "offline";
        return NodeState.ToShow(node) is { } state ? NodeState.Parse(state).InWords() : "state unknown";
    }
}
