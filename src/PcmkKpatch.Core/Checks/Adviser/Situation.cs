namespace PcmkKpatch.Core.Checks;

/// <summary>What this node and the cluster say about the rollout in one moment.</summary>
/// <param name="View">The cluster. Whether its DC is idle is not asked.</param>
/// <param name="Token">The token, or null if there is none.</param>
/// <param name="Now">The time by which ages and countdowns are shown.</param>
public sealed record Situation(ClusterView View, Token? Token, DateTimeOffset Now)
{
    /// <summary>What this node's own files say.</summary>
    public LocalState Here { get; init; } = new(new JournalEntry(null), WorkerAlive: false, null, null);

    /// <summary>The cluster is stopped on this node for an update, so only its own files are known.</summary>
    public bool IsOutside { get; init; }

    /// <summary>The name of the cluster, or null.</summary>
    public string? Name { get; init; }

    /// <summary>The agent's parameters in the CIB. Null if they are unknown.</summary>
    public Policy? Configured { get; init; }

    /// <summary>The parameters with which the agent is started here. Null if it is not.</summary>
    public Policy? Wanted { get; init; }

    /// <summary>The requested rehearsal, or null.</summary>
    public RehearsalRequest? Rehearsal { get; init; }

    /// <summary>The requested update, or null.</summary>
    public UpdateRequest? Update { get; init; }

    /// <summary>How the last requests have ended.</summary>
    public UpdateLog Log { get; init; } = UpdateLog.Empty;

    /// <summary>What the nodes have published about the baseline and their crashes.</summary>
    public IReadOnlyDictionary<string, NodeStanding> Standings { get; init; } = new Dictionary<string, NodeStanding>();

    /// <summary>A service keeps failing since the last change. Null if none does.</summary>
    public Issue? FailingService { get; init; }

    /// <summary>The holds in force.</summary>
    public IReadOnlyList<StoredHold> Holds { get; init; } = [];

    /// <summary>The last runs of each node. Records that this version cannot read are left out.</summary>
    public IReadOnlyList<NodeHistory> Histories { get; init; } = [];

    /// <summary>The text of each node's <see cref="NodeReport"/>.</summary>
    public IReadOnlyDictionary<string, string> ReportTexts { get; init; } = new Dictionary<string, string>();

    public NodeReports Reports => new(View, ReportTexts, () => Histories);

    /// <summary>The nodes in the standby of a run.</summary>
    public IReadOnlyList<string> InOurStandby { get; init; } = [];

    /// <summary>The patches that no node loads.</summary>
    public IReadOnlyList<Quarantine> Quarantines { get; init; } = [];

    /// <summary>The halts that the nodes know. They outlast the token.</summary>
    public IReadOnlyList<Halt> Halts { get; init; } = [];

    /// <summary>The ids of the halts and quarantines that you have answered with "resume".</summary>
    public IReadOnlyList<string> Resumed { get; init; } = [];

    /// <summary>The patch that a run on this node would choose. Only read if there is a quarantine.</summary>
    public PatchModule? InstalledPatch { get; init; }

    /// <summary>No run starts, because a record in the CIB cannot be read, or an upgrade is not complete.</summary>
    public IReadOnlyList<Issue> StoredIssues { get; init; } = [];

    /// <summary>What the nodes have published about a patch that they lack.</summary>
    public IReadOnlyList<Finding> Lacks { get; init; } = [];

    /// <summary>Until when a node waits between two runs. Null if none does.</summary>
    public DateTimeOffset? TrialEnd { get; init; }

    /// <summary>Names the fail counts that a run has left behind; null if there are none.</summary>
    public Issue? LeftBans { get; init; }

    /// <summary>What keeps the agent from being started; null if nothing does.</summary>
    public Issue? AgentIssue { get; init; }

    /// <summary>Only read if a node is lost, or if this one has no quorum.</summary>
    public VotesView? Votes { get; init; }

    /// <summary>The services that are down because of a run; null if there are none.</summary>
    public Fact<RunOutage?> Outage { get; init; } = Fact.Known<RunOutage?>(null);

    /// <summary>All that should run, and are neither running nor moving. Null if that was not asked.</summary>
    public Fact<Outages>? Down { get; init; }

    /// <summary>Law 16: a node in our standby has a copy that may lack writes. Null if there is none.</summary>
    public Issue? StaleCopy { get; init; }

    /// <summary>The agent's parameters. A run's standby stops the agent, so they come from the cluster first.</summary>
    public Policy Policy => Configured ?? Wanted ?? Parameters.Defaults;

    /// <summary>The patch that need not wait for a window, or null.</summary>
    public UrgentPatch? Urgent { get; init; }

    /// <summary>The kind of work that the runs of this rollout do.</summary>
    public Work Work => Update switch
    {
        { IsAgreed: true } update => Work.Of(update, running: ""),
        _ => IsRebootRun ? Work.OfAnyReboot : Work.None,
    };

    /// <summary>The token was taken longer ago than any run takes.</summary>
    public bool TokenIsOld => Token is { } token && Policy.IsOverdue(token, Now);

    /// <summary>When a node was last updated. Null if none is known.</summary>
    public DateTimeOffset? LastUpdate => Histories.Max(history => history.LastUpdate);

    /// <summary>The change of the last day, or null.</summary>
    public ChangeWatch? Watch => ChangeWatch.Of(Histories, Now);

    /// <summary>The members that lack versions of the baseline. If one does not say, the log tells.</summary>
    public IReadOnlyList<string> Behind => [.. View.Nodes.Where(IsBehind).Select(node => node.Name)];

    /// <summary>The nodes in our standby that have no run: the token does not name them.</summary>
    public IReadOnlyList<string> LeftInStandby => [.. InOurStandby.Where(node => Token?.HasRunOn(node) != true)];

    /// <summary>
    /// Why the worker of this node needs you. If it only waits for the token or a quarantine, this is null: the cluster
    /// knows better what to do now.
    /// </summary>
    internal RequiredAction? RequiredAction => Here.ActionRequired is { IssueId: var id } action
        && !Catalogue.IsOfOtherNode(id) && !(Quarantines.Count > 0 && id == Catalogue.PatchQuarantined.Id)
        ? action
        : null;

    /// <summary>The run that has the token reboots its node.</summary>
    internal bool IsRebootRun => Token is { State: TokenState.Held } token
        && (token.IsReboot || Reports.Of(token.Node)?.Due == DueKinds.Reboot);

    internal bool AreQuarantinesAcknowledged => Quarantine.AreAcknowledged(Quarantines, Resumed);

    /// <summary>All that a node knows whose cluster is stopped for its update.</summary>
    public static Situation Outside(string node, Token? token, DateTimeOffset now)
    {
        var self = new NodeView
        {
            Name = node,
            IsMember = true,
            Online = false,
            Standby = true,
            Maintenance = false,
            Pending = false,
            Unclean = false,
        };
        var view = new ClusterView
        {
            LocalNode = node,
            Dc = null,
            QuorumByCib = false,
            QuorumByMembership = false,
            Maintenance = false,
            StopAllResources = false,
            IsDcIdle = false,
            Nodes = [self],
            Resources = [],
        };
        return new(view, token, now) { IsOutside = true };
    }

    /// <summary>The nodes that have crashed twice, and the last time within a day.</summary>
    public IEnumerable<(string Node, RepeatedCrash Crashes)> FindCrashes() =>
        from standing in Standings
        let crashes = standing.Value.Crashes
        where crashes is not null && (Now - crashes.Second).Duration() < ChangeWatch.Lasts
        orderby standing.Key
        select (standing.Key, crashes);

    /// <summary>Null if its node has not published it, and is not this one.</summary>
    internal RunSummary? FindRun(string node, string id) =>
        Histories.Where(history => history.Node == node).SelectMany(history => history.Runs)
            .FirstOrDefault(run => run.Id == id)
        ?? (Here.LastRun?.Id == id ? RunSummary.Of(Here.LastRun) : null);

    /// <summary>Law 11: a halt also lasts if a tool has deleted or freed the token. Null if there is none.</summary>
    internal Token? FindLostHalt()
    {
        if (Token is { State: not TokenState.Free }
            || Halts.FirstOrDefault(halt => !Resumed.Contains(halt.Run)) is not { } lost)
            return null;
        var (run, own) = (FindRun(lost.Node, lost.Run), Here.LastRun?.Id == lost.Run ? Here.LastRun : null);
        var why = run?.Reason ?? "its run has failed, and the reason was deleted from the configuration";
        var use = own?.Rehearsal is null ? TokenUse.Run : TokenUse.Rehearsal;
        return Token.Halted(lost.Node, lost.Run, boot: "", run?.Ended ?? Now, why, use) with
        {
            Failure = own is null ? new(Verdict.Undecided, lost.Node, Suspect.None) : own.FirstFailure(),
        };
    }

    private bool IsBehind(NodeView node) => node.IsMember && Log.Last is { Baseline: not null } last
        && (node.Online && Standings.GetValueOrDefault(node.Name) is { } standing && standing.Baseline == last.Baseline
            ? standing.Behind > 0
            : last.Behind.Contains(node.Name));
}

/// <summary>What this node's own files say. They can be read if the cluster is down, too.</summary>
/// <param name="Journal">Its unfinished run.</param>
/// <param name="WorkerAlive">A worker runs.</param>
/// <param name="Stuck">The worker that is alive and makes no progress, or null.</param>
/// <param name="ActionRequired">Why the worker needs you, or null.</param>
public sealed record LocalState(
    JournalEntry Journal, bool WorkerAlive, StuckWorker? Stuck, RequiredAction? ActionRequired)
{
    /// <summary>The last run that has ended here. Null if there is none, or if it cannot be read.</summary>
    public Run? LastRun { get; init; }

    /// <summary>Why a probation or a quarantine on this node cannot be read, or null.</summary>
    public string? UnreadablePatch { get; init; }

    /// <summary>Why the record of a run that has ended cannot be read, or null.</summary>
    public string? UnreadableRun { get; init; }
}

/// <summary>A worker that is stopped or hangs.</summary>
/// <param name="Overdue">How late its heartbeat is.</param>
/// <param name="Process">Its process id, or null if that is unknown.</param>
/// <param name="State">The state of that process, a letter as in ps(1); null if that is unknown.</param>
public sealed record StuckWorker(TimeSpan Overdue, int? Process, char? State)
{
    public string What => $"the worker {(State is 'T' or 't' ? "is stopped" : "hangs")}";

    public string Why => $"{What}: its heartbeat is {Overdue.TotalSeconds:0} s late";
}
