namespace PcmkKpatch.Core.Approved;

/// <summary>
/// What the worker does for the parameters min_age and approved while it has no run. It keeps what it sees, tells the
/// other nodes which file it has, and requests the update that this file needs.
/// </summary>
/// <param name="ports">This node.</param>
/// <param name="policy">The agent's parameters.</param>
/// <param name="noteWithdrawn">Makes sure that a request never runs again.</param>
internal sealed class Following(NodePorts ports, Policy policy, Action<UpdateRequest> noteWithdrawn)
{
    // A repository may get a missing package at any time.
    private static readonly TimeSpan s_betweenTries = TimeSpan.FromHours(1);

    private ICandidates Candidates => ports.Candidates;

    private FollowingChecks Checks => new(ports, policy);

    public void Step()
    {
        if (policy.Approved is not null)
            Follow();
        else if (policy.MinAge > TimeSpan.Zero)
            KeepPatch();
    }

    private void KeepPatch()
    {
        var running = ports.Kernel.Read();
        var choice = ports.Kernel.Choose(policy.Patch, running.Release);
        var newest = (choice as PatchChoice.Found)?.Module;
        if (PatchStates.Check(choice, running) == PatchState.Due
            && Candidates.ReadKept().All(kept => kept.Id != newest!.BuildId))
            Candidates.Keep(newest!);
        // If you remove a patch before its time, it must not be loaded from our copy.
        bool IsWanted(PatchModule patch) => newest is not null && patch.Release == running.Release
            && (patch.IsBuild(newest.BuildId) || PatchOrder.Compare(patch.Name, newest.Name) < 0)
            && PatchStates.Check(new PatchChoice.Found(patch), running) != PatchState.NewerInForce;
        Tidy(kept => choice is PatchChoice.Unusable || (kept.Patch is { } patch && IsWanted(patch)));
    }

    private void Follow()
    {
        var request = ports.Updates.Read();
        var selection = Selection.Of(policy, ports);
        if (selection.Current.OrNull() is { } current)
        {
            if (selection.Kept.All(kept => kept.Id != current.Digest))
                Candidates.Keep(current);
            var oldest = selection.InEffect?.Since ?? DateTimeOffset.MinValue;
            Tidy(kept => kept.Id == current.Digest || kept.Id == request?.Digest
                || (kept.Approval?.Since >= oldest && kept.Approval.Since < current.Since));
            selection = Selection.Of(policy, ports);
        }

        var digests = FollowingChecks.DescribeFiles(selection);
        if (Candidates.ReadDigests().GetValueOrDefault(ports.Host.Node) != digests)
            Candidates.PublishDigests(digests);
        if (request is { Kind: UpdateKind.All or UpdateKind.Security, Digest: "", IsUnreadable: false })
            Withdraw(request, "the cluster follows an approved file now");
        else if (request is { Kind: UpdateKind.Approved } && FindWhyOutdated(request, selection) is { } why)
            Withdraw(request, why);
        else if (selection.InEffect is { } file && !selection.Has(file.Digest, CandidateMark.Followed))
            CatchUp(selection, file, request);
    }

    /// <summary>No node requests an update for that file any more.</summary>
    public static void NoteFollowed(ICandidates candidates, string digest)
    {
        if (candidates.ReadKept().Any(kept => kept.Id == digest))
            candidates.Mark(digest, CandidateMark.Followed);
    }

    private void Withdraw(UpdateRequest request, string why)
    {
        if (!ports.Updates.Swap(request, null))
            return;
        Announce(Event.UpdateWithdrawn, $"withdrawn, because {why}: {request.DescribeWithOrigin()}");
        noteWithdrawn(request);
    }

    private void Announce(Event which, string what) =>
        ports.Updates.Announce(new(which, ports.Host.Node, what), policy);

    private void Tidy(Func<Candidate, bool> isWanted)
    {
        var expedited = Candidates.ReadExpedited();
        foreach (var kept in Candidates.ReadKept())
        {
            if (!isWanted(kept))
                Candidates.Forget(kept.Id);
            else if (kept.Id == expedited && !kept.Marks.Contains(CandidateMark.Expedited))
                Candidates.Mark(kept.Id, CandidateMark.Expedited);
        }
    }

    // An update that has reached a node is finished first, so that the nodes do not stay different.
    private string? FindWhyOutdated(UpdateRequest request, Selection selection)
    {
        if (request.IsRefused && Candidates.Now - request.Since > s_betweenTries)
            return "it was refused, and is tried again";
        var hasBegun = !request.IsRefused
            && (request.Done.Count > 0 || ports.Tokens.Read() is { State: TokenState.Held or TokenState.Parked });
        return !hasBegun && selection.Current.OrNull() is { } current && selection.InEffect?.Digest != request.Digest
            && Checks.FindDifference(selection, current, ports.Cluster.Read(asksDc: false)) is null
            ? "another file is approved now"
            : null;
    }

    private void CatchUp(Selection selection, Approval file, UpdateRequest? request)
    {
        // What you take back must not come again by itself.
        if (request is { IsUndo: true, IsAgreed: true })
            Candidates.Mark(file.Digest, CandidateMark.Followed);
        if (request is { Kind: UpdateKind.Approved or UpdateKind.Undo })
            return;
        var view = ports.Cluster.Read(asksDc: false);
        // While a node is away for its run, it would be left out.
        if (Checks.FindDifference(selection, selection.Current.OrNull()!, view) is not null
            || ports.Tokens.Read() is { State: TokenState.Held or TokenState.Parked })
            return;
        var running = ports.Kernel.Read().Release;
        if (!file.IsAhead(running, ports.Updater.ReadInstalled))
        {
            Candidates.Mark(file.Digest, CandidateMark.Followed);
            return;
        }

        var next = new UpdateRequest
        {
            Id = string.Concat(ports.Host.NewRunId().Where(char.IsAsciiLetterOrDigit)),
            Kind = UpdateKind.Approved,
            Digest = file.Digest,
            Kernel = file.ChooseKernel(running),
            Nodes = [.. Checks.FindParticipants(view).Union([ports.Host.Node])],
            By = ports.Host.Node,
            Since = Candidates.Now,
        };
        if (request is null && ports.Updates.Swap(null, next))
            Announce(Event.UpdateRequested, $"requested: {next.Describe()}, because they are in {policy.Approved}");
    }
}
