namespace PcmkKpatch.Commands;

/// <summary>The update that "update --undo" takes back.</summary>
/// <param name="Id">The id of its request.</param>
/// <param name="Past">What each node has prepared for it.</param>
/// <param name="Nodes">The nodes that have got it. One that has failed comes first.</param>
/// <param name="Origin">Who has requested it, and when. Null if that is unknown.</param>
internal sealed record LastUpdate(string Id, PastUpdate Past, IReadOnlyList<string> Nodes, string? Origin)
{
    private static readonly UpdateFolder s_folder = new(Paths.Updates);

    /// <summary>The node that has failed with it, and the run that the token names. Null if none has.</summary>
    public Halt? Failure { get; private init; }

    public static PastUpdate Read(string id, string localNode, Policy? policy) =>
        new(PastUpdate.FindRecords(id, StoredMemory.ReadLog(), one => s_folder.ReadAll(one, localNode)),
            PastUpdate.TakesPatchBack(policy));

    /// <summary>An undo does not count, so a second one changes nothing.</summary>
    /// <exception cref="UpdateRefusedException">There is none, or it cannot be taken back now.</exception>
    public static LastUpdate Find(IHost host, Policy policy, Token? token, UpdateRequest? open)
    {
        static UpdateRefusedException NotNow(string why) => new(Catalogue.UndoNotNow.With(why));
        static UpdateRefusedException Nothing(string why) => new(Catalogue.UndoNothing.With(why));
        if (OperatorRules.FindWhyNoUndo(token) is { } busy)
            throw NotNow(busy);
        var known = RolloutHistory.Each(KnownRuns.Read(host, () => null, DateTimeOffset.UtcNow).Runs);
        var runs = known.Where(run => run.Summary is { Updated: not null, IsUndo: false }).ToList();
        // The run of a parked node has not ended, so only that node knows it.
        var parked = token is { State: TokenState.Parked } ? token.Node : null;
        var id = (parked is null ? null : FindOfParked(parked == host.Node ? null : parked, open))
            ?? runs.LastOrDefault()?.Summary.Update;
        if (open is { IsUndo: false, IsRefused: false } && open.Id != id)
            throw NotNow($"no node has got {open.DescribeWithOrigin()}. Withdraw that first");
        if (id is null)
            throw Nothing("no run of an update is known");
        // A catch-up within a day of its update belongs to that update, unless it has failed itself.
        var log = StoredMemory.ReadLog();
        if (parked is null && token?.State != TokenState.Halted && log.Find(id) is { Kind: UpdateKind.CatchUp } catchUp
            && log.Find(catchUp.Baseline ?? "") is { Kind: not UpdateKind.Undo } update
            && catchUp.Ended - update.Ended < ChangeWatch.Lasts)
            id = update.Id;
        bool IsOfIt(string? other) =>
            other == id || (log.Find(other ?? "") is { Kind: UpdateKind.CatchUp } later && later.Baseline == id);
        runs = runs.FindAll(run => IsOfIt(run.Summary.Update));
        var past = WithKernels(Read(id, host.Node, policy), runs, policy);
        List<string> nodes = [.. runs.Select(run => run.Node).Prepend(parked).OfType<string>().Distinct()];
        nodes.RemoveAll(node => !past.Records.ContainsKey(node));
        if (nodes.Count == 0)
            throw Nothing($"your hook has made the last one, or {host.Node} has no record of it: try another node");
        var origin = runs.Find(run => run.Summary.Requested is not null)?.Summary is { } first
            ? $"{first.StartedBy} requested at {TimeText.Utc(first.Requested!.Value)}"
            : null;
        // A halt for anything else is not ended by the undo.
        var hasHalted = known.Any(run => run.Summary.Id == token?.Run && run.Summary.Update == id);
        var failed = parked ?? (hasHalted ? token?.FailedNode : null);
        return new(id, past, nodes, origin) { Failure = failed is null ? null : new(failed, token!.Run) };
    }

    private static string? FindOfParked(string? node, UpdateRequest? open) => open is { IsAgreed: true, IsUndo: false }
        ? open.Id
        : s_folder.ListIds(node).FirstOrDefault(id => s_folder.Read(id, node) is { IsUndo: false, Problem: null });

    // The run knows best. A node may have been rebooted after its download, and older records name no kernel.
    private static PastUpdate WithKernels(PastUpdate past, List<PastRun> runs, Policy policy)
    {
        PreparedUpdate Complete(string node, PreparedUpdate record) =>
            runs.Find(run => run.Node == node && run.Summary.OldKernel is not null)?.Summary is { } run
                ? record with { Running = run.OldKernel!, Kernel = run.NewKernel! }
                : record;
        var records = past.Records.ToDictionary(one => one.Key, one => Complete(one.Key, one.Value));
        return new(records, PastUpdate.TakesPatchBack(policy));
    }
}
