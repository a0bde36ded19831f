namespace PcmkKpatch.Commands;

/// <summary>
/// Shows what an update would do, asks, and places the request in the CIB. The nodes do the rest by themselves. If the
/// same request is there already, it is only followed.
/// </summary>
internal sealed class UpdateRequester(Services services, IUpdates updates, UpdateWish wish)
{
    private const int MostTries = 10;
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    private readonly Lazy<ClusterView> _cluster = new(() => ReadWithAgents(services.Cluster));

    private UpdateFollower Follower => new(services, updates, wish);

    /// <summary>Gets a refusal of the preview before it is printed.</summary>
    public Action<Issue>? OnRefusal { get; init; }

    public int Execute()
    {
        try
        {
            return Request();
        }
        catch (ToolFailedException e) when (wish.AsJson || wish.Waits)
        {
            return Follower.FollowWithoutCluster(e.Message).Print(wish.AsJson);
        }
    }

    private int Request()
    {
        if (Follower.Continue() is { } result)
            return result.Print(wish.AsJson);
        // The CIB has whole seconds.
        var now = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        _ = wish.ReadTime(now, out var error);
        if (error is not null)
            return Terminal.Refuse(error);
        var earlier = updates.Read();
        // An undo replaces the update that it takes back.
        if (earlier is { IsRefused: false } && (wish.Kind != UpdateKind.Undo || earlier.IsUndo || earlier.IsUnreadable))
            return FollowOther(earlier).Print(wish.AsJson);
        if (Propose(earlier, now, isNext: false, out var request) is var report && request is null)
        {
            OnRefusal?.Invoke(report.Issues[0]);
            return report.Print(wish.AsJson);
        }

        if (wish is { AsJson: true, IsConfirmed: false })
            return report.Print(asJson: true);
        return wish.IsConfirmed || Confirmation.Ask(Console.Out)
            ? (Place(earlier, request) with { Preview = report.Preview }).Print(wish.AsJson)
            : Confirmation.RefuseWithout();
    }

    /// <summary>Shows the update for the approved file, however young. It requests nothing.</summary>
    public UpdateReport ShowNextApproved() => Propose(earlier: null, DateTimeOffset.UtcNow, isNext: true, out _);

    private Policy ReadPolicy() => services.Host.ReadPolicy()
        ?? Fact.Try(ClusterQuery.ReadConfig).OrNull()?.Policy.OrNull() ?? Parameters.Defaults;

    // The request is null if it is refused.
    private UpdateReport Propose(UpdateRequest? earlier, DateTimeOffset now, bool isNext, out UpdateRequest? request)
    {
        request = null;
        var policy = ReadPolicy();
        try
        {
            var (draft, propose, wait) = Draft(policy, earlier, now, isNext);
            // dnf and Pacemaker are asked at the same time.
            var asked = Task.Run(propose);
            var offer = UpdateOffer.Read(services, _cluster.Value);
            if (offer.FindObstacles(draft) is { Count: > 0 } obstacles)
                return UpdateReport.Refuse(obstacles);
            if (!draft.AsksForHook)
                wish.Say("Asking dnf …");
            var proposal = asked.GetAwaiter().GetResult();
            List<string> nodes = [.. offer.Nodes.OrderByDescending(node => node == draft.Failure?.Node)];
            draft = draft with { Kernel = proposal.Kernel, Nodes = nodes };
            Require(draft.Until is null ? null : UpdateStatus.FindWhyNoRoom(draft, policy));
            proposal = offer.Complete(proposal, draft, policy);
            proposal = proposal with { Warnings = [.. proposal.Warnings.Concat(CheckKernel(proposal, draft, policy))] };
            if (!wish.AsJson)
                offer.Print(proposal, draft);
            request = wait is null ? draft : null;
            var report = wait is null ? new(UpdateEnd.Preview, draft.Describe()) : UpdateReport.Refuse(wait);
            return report with { Preview = proposal };
        }
        catch (UpdateRefusedException refused)
        {
            return UpdateReport.Refuse(refused.Issue);
        }
    }

    // This node looks now. The others have published what they found, and look again before the first drain.
    private IEnumerable<Issue> CheckKernel(UpdateProposal proposal, UpdateRequest draft, Policy policy)
    {
        var (node, levels) = (_cluster.Value.LocalNode, policy.Levels(DrainMode.Standby));
        if (draft.IsUndo || proposal.OfNodes.FirstOrDefault(one => one.Node == node) is not { } own
            || own.Kernel == own.Running)
            return [];
        var issues = RebootSafety.CheckNewKernel(new BootLoader(), own.Running, node).ToList();
        Require(issues.Find(issue => levels.LevelOf(issue) == GateLevel.Refuse));
        return issues.Select(levels.Weigh).OfType<Issue>().Where(one => proposal.Warnings.All(old => old.Id != one.Id));
    }

    // The request without its kernel and its nodes, what finds them out, and what it would have to wait for.
    private (UpdateRequest, Func<UpdateProposal>, Issue?) Draft(
        Policy policy, UpdateRequest? earlier, DateTimeOffset now, bool isNext)
    {
        var (host, memory) = (services.Host, new StoredMemory(services.Host));
        var proposals = new UpdateProposals(services.Kernel.Read(), policy, _cluster, memory);
        var draft = new UpdateRequest
        {
            Id = Guid.NewGuid().ToString("N")[..12],
            Kind = wish.Kind,
            Packages = wish.Packages,
            Advisories = wish.Advisories,
            Cves = wish.Cves,
            Purpose = wish.Purpose,
            At = wish.ReadTime(now, out _)?.From,
            Until = wish.ReadTime(now, out _)?.Until,
            Kernel = "",
            Nodes = [],
            By = wish.By,
            Since = now,
        };
        if (draft.AsksForHook)
        {
            Require(UpdateChecks.CheckHook(policy, host.NameOfNode()));
            return (draft, () => proposals.OfHook(reboots: wish.Kind == UpdateKind.HookAndReboot), null);
        }

        Require(DnfUpdate.FindObstacle() is { } why ? Catalogue.UpdateNoDnf.With(host.NameOfNode(), why) : null);
        if (draft.IsUndo)
        {
            var last = LastUpdate.Find(host, policy, services.Tokens.Read(), earlier);
            draft = draft with { Undoes = last.Id, Failure = last.Failure };
            return (draft, () => proposals.OfUndo(last, wish.Packages), null);
        }

        if (draft.Kind == UpdateKind.CatchUp)
        {
            var baseline = ReadBaseline(memory);
            return (draft, () => proposals.OfUpdate(draft, baseline), null);
        }

        return policy.Approved is null
            ? (draft, () => proposals.OfUpdate(draft, file: null), null)
            : DraftApproved(draft, policy, proposals, isNext);
    }

    private static Approval ReadBaseline(StoredMemory memory)
    {
        static UpdateRefusedException Refuse(string why) => new(Catalogue.UpdateNoBaseline.With(why));
        var id = memory.ReadKept().Merge(memory.ReadShared()).Baseline ?? throw Refuse("no update has finished yet");
        return memory.ReadBaseline(id) ?? throw Refuse("no node that is online has the versions of the last update");
    }

    private (UpdateRequest, Func<UpdateProposal>, Issue?) DraftApproved(
        UpdateRequest draft, Policy policy, UpdateProposals proposals, bool isNext)
    {
        var selection = new Selection(policy, services.Kernel, new Candidates());
        if (!selection.Current.IsKnown(out var current, out var unknown))
            throw new UpdateRefusedException(Catalogue.ApprovedUnreadable.With(policy.Approved!, unknown));
        var kind = wish.Kind == UpdateKind.All && !draft.IsChosen ? UpdateKind.Approved : wish.Kind;
        var wait = kind == UpdateKind.Approved && !isNext ? selection.FindWait(current) : null;
        draft = draft with { Kind = kind, Digest = current.Digest };
        return (draft, () => proposals.OfUpdate(draft, current), wait);
    }

    private static void Require(Issue? issue)
    {
        if (issue is not null)
            throw new UpdateRefusedException(issue);
    }

    private UpdateReport Place(UpdateRequest? earlier, UpdateRequest request)
    {
        if (!updates.Swap(earlier, request))
        {
            return updates.Read() is { } other
                ? FollowOther(other)
                : new(UpdateEnd.Unknown, "the request has just changed", "try again");
        }

        if (earlier is not null)
            UpdateCommand.NoteWithdrawn(services, earlier, wish.By);
        if (earlier is { IsRefused: false })
            OperatorAction.Announce(services.Host, Event.UpdateWithdrawn, $"replaced: {earlier.DescribeWithOrigin()}");
        var at = request.At is { } time ? $", for {TimeText.Utc(time)}" : "";
        at += request.Until is { } end ? $" until {TimeText.Utc(end)}" : "";
        OperatorAction.Announce(services.Host, Event.UpdateRequested, $"requested: {request.Describe()}{at}");
        wish.Say("It is requested, and continues after Ctrl-C. The nodes get ready …");
        return Follower.Follow(request);
    }

    private UpdateReport FollowOther(UpdateRequest request)
    {
        var status = UpdateStatus.Of(request, ReadPolicy());
        if (!wish.IsRepeatOf(request))
            return new(UpdateEnd.Unknown, $"{status.Summary}. {UpdateCommand.HowToCancel}") { Update = status };
        wish.Say($"Nothing is changed, because {status.Summary}");
        return Follower.Follow(request);
    }

    // After a refusal, the agent cleans up its failed action, and then seems stopped until it is probed.
    private static ClusterView ReadWithAgents(PacemakerCluster cluster)
    {
        for (var tries = 1; ; tries++, Thread.Sleep(s_poll))
        {
            var view = cluster.Read(asksDc: false);
            if (tries == MostTries || AgentChecks.FindMissing(view).Count == 0)
                return view;
        }
    }
}
