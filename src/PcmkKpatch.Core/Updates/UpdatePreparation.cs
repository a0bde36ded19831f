namespace PcmkKpatch.Core.Updates;

/// <summary>
/// What a node does for a requested update while it has no run. It downloads its packages, compares their versions with
/// those of the other nodes, and notes in the request that it is ready, that it is done, or why it cannot take part. No
/// node is drained before all are ready.
/// </summary>
internal sealed class UpdatePreparation(NodePorts ports, Func<Moment> clock)
{
    private string Node => ports.Host.Node;

    private UpdateMemory Memory => new(ports, clock);

    /// <summary>Makes at most one change. The next step reads again what is left to do.</summary>
    public void Step(Policy policy)
    {
        new Following(ports, policy, ended => Memory.NoteEnd(ended, withdrawnBy: Node)).Step();
        var request = ports.Updates.Read();
        // If this node has downloads but no request, that has just ended.
        var log = request is not null || ports.Updater.HasDownloads() ? Memory.Refresh() : UpdateLog.Empty;
        if (request is not { IsRefused: false } || !request.IsOpenOn(Node) || log.Find(request.Id) is not null)
        {
            CleanUp();
            return;
        }

        var next = request.IsAgreed ? WatchAgreed(request, ports.Journal.ReadLast()) : Prepare(request, policy);
        if (next != request || !Lapse(request, policy))
            Note(request, next, policy);
    }

    /// <summary>
    /// The run is about to release its token, and the next node must know how it ended. If this fails, the next step
    /// makes up for it.
    /// </summary>
    public void NoteEnd(Run run) => _ = Fact.Try(() =>
    {
        if (run.Update is not null && ports.Updates.Read() is { IsAgreed: true } request && request.IsOpenOn(Node))
            Note(request, WatchAgreed(request, run), run.Policy);
        return true;
    });

    // A run that has begun in time ends first, and then the request may have begun.
    private bool Lapse(UpdateRequest request, Policy policy)
    {
        if (request.Until is not { } end || clock().Wall < end
            || policy.TimetableFor(Work.Of(request, ""), request).Ends is null
            || ports.Tokens.Read() is { State: TokenState.Held or TokenState.Parked }
            || !ports.Updates.Swap(request, null))
            return false;
        var result = request.HasBegun
            ? $"Only {string.Join(", ", request.Done)} got it. To update the others: pcmk-kpatch update"
            : "No node has completed it";
        var why = $"lapsed at {TimeText.Utc(end)}: {request.DescribeWithOrigin()}. {result}";
        ports.Updates.Announce(new(Event.UpdateWithdrawn, Node, why), policy);
        _ = Memory.NoteEnd(request, withdrawnBy: Node);
        CleanUp();
        return true;
    }

    private void Note(UpdateRequest request, UpdateRequest? next, Policy policy)
    {
        if (next is null)
            ports.Updates.Announce(DescribeEnd(request, Memory.NoteEnd(request, withdrawnBy: null)), policy);
        // Another node may delete a request that has ended.
        if (next == request || (!ports.Updates.Swap(request, next) && next is not null) || next?.IsOpenOn(Node) == true)
            return;
        // An exclusion may keep a package behind the file for good.
        if (request.Kind == UpdateKind.Approved)
            Following.NoteFollowed(ports.Candidates, request.Digest);
        CleanUp();
    }

    private Notice DescribeEnd(UpdateRequest request, EndedUpdate entry)
    {
        var done = $"done on {string.Join(", ", entry.Done)}: {request.Describe()}";
        return entry.Behind.Count > 0 && Catalogue.FleetBehind.With(entry.Behind) is var behind
            ? new(Event.NodesBehind, Node, $"{done}. But {behind.Why}; {Checks.Step.Of(behind)}")
            : new(Event.UpdateFinished, Node, done);
    }

    private UpdateRequest? WatchAgreed(UpdateRequest request, Run? last)
    {
        // A hook may give each node another kernel, and the next node must try this one under load (law 12).
        if (HasUpdated(last, request))
            return (request.AsksForHook ? request with { Kernel = last!.Work.Kernel! } : request).WithDone(Node);
        if (request.AsksForHook)
            return request;
        if (ports.Updater.ReadPrepared(request.Id) is not { Problem: null } prepared)
            return request.WithRefusal(Node, Catalogue.UpdateLost.With(Node).ToString());
        var kernel = ports.Kernel.Read();
        // Live patches do not wait for an update. If a newer one has come meanwhile, dnf would go back from it.
        if (!prepared.IsUndo && prepared.Patch is { } patch && patch.Release == kernel.Release
            && PatchStates.Check(new PatchChoice.Found(patch), kernel) == PatchState.NewerInForce)
            ports.Updater.WritePrepared(prepared = prepared.WithoutPatch());
        return Work.Of(request, kernel.Release, prepared).IsNeedless ? request.WithDone(Node) : request;
    }

    // If the node has gone back to its old kernel, it tries again after you have resumed the rollout.
    private bool HasUpdated(Run? run, UpdateRequest request) => run?.Update is { IsRebooted: true } update
        && update.Id == request.Id && ports.Kernel.Read().Release == run.Work.Kernel;

    private UpdateRequest Prepare(UpdateRequest request, Policy policy)
    {
        if (clock().Wall - request.Since > UpdateRequest.TimeToPrepare)
        {
            var late = string.Join(", ", request.Nodes.Except(request.Ready));
            return request.WithRefusal(Node, $"{late} did not get ready in {UpdateRequest.TimeToPrepare.Hours} hours");
        }

        if (request.AsksForHook)
            return ReadyUnless(request, UpdateChecks.CheckHook(policy, Node) ?? FindWhyNoReboot(policy));
        // One for an earlier request ends by itself.
        if (ports.Updater.IsPreparing())
            return request;
        if (ports.Updater.ReadPrepared(request.Id) is not { } prepared)
        {
            ports.Updater.Prepare();
            return request;
        }

        return prepared.Problem is { } problem ? request.WithRefusal(Node, problem) : Agree(request, prepared, policy);
    }

    private UpdateRequest Agree(UpdateRequest request, PreparedUpdate prepared, Policy policy)
    {
        var own = UpdateList.Text(prepared);
        if (own.Length > UpdateList.LongestText)
            return request.WithRefusal(Node, $"{prepared.Changes.Count} packages are too many to compare");
        // A restart of the cluster deletes it.
        if (ports.Updates.ReadList(Node) != own)
            ports.Updates.Publish(prepared);
        if (request.Ready.Contains(Node))
            return request;
        var others = new List<(string, IReadOnlyList<(string, string)>)>();
        foreach (var other in request.Nodes.Where(other => other != Node))
        {
            if (UpdateList.Parse(ports.Updates.ReadList(other), request.Id) is not { } packages)
                return request;
            others.Add((other, packages));
        }

        foreach (var (other, _) in others)
        {
            if (ports.Updates.ReadRecord(other) is { } record && record.Id == request.Id)
                ports.Updater.KeepCopy(other, record);
        }

        // In an undo, each node returns to its own versions. In a catch-up, one may be ahead of the baseline.
        if (request.Kind is UpdateKind.Undo or UpdateKind.CatchUp)
            others.Clear();
        var issues = UpdateChecks.CheckVersions(Node, ports.Updater.ReadInstalled(), prepared, others);
        var isUntouched = request.Kind == UpdateKind.CatchUp && prepared.IsEmpty;
        var obstacle = issues.FirstOrDefault() ?? (isUntouched ? null : FindWhyNoReboot(policy, prepared));
        return ReadyUnless(request, obstacle);
    }

    private UpdateRequest ReadyUnless(UpdateRequest request, Issue? issue) => issue is null
        ? request.WithReady(Node)
        : request.WithRefusal(Node, $"{issue}; {issue.Command ?? issue.Remedy}");

    // Otherwise this node would wait for you when the others are updated already. What is unknown is asked again then.
    private Issue? FindWhyNoReboot(Policy policy, PreparedUpdate? prepared = null)
    {
        var levels = policy.Levels(DrainMode.Standby, reboots: true);
        var ofKernel = prepared is { IsUndo: false } && prepared.Kernel != prepared.Running
            ? RebootSafety.CheckNewKernel(ports.BootLoader, prepared.Running, Node)
            : [];
        var issues = RebootSafety.CheckSetup(ports, ports.Cluster.Read(asksDc: false), Node).Concat(ofKernel);
        return issues.FirstOrDefault(issue =>
            levels.LevelOf(issue) == GateLevel.Refuse && !issue.Id.EndsWith(".unknown", StringComparison.Ordinal));
    }

    /// <summary>Deletes the downloads of a request that is not open on this node.</summary>
    public void CleanUp()
    {
        if (!ports.Updater.HasDownloads())
            return;
        ports.Updates.Publish(null);
        ports.Updater.DeleteDownloads();
    }
}
