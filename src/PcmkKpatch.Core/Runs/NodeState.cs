namespace PcmkKpatch.Core.Runs;

/// <summary>
/// What a node is doing. It publishes this in the attribute <see cref="AttributeNames.State"/>, for example as
/// "waiting schedule.window: no maintenance window is open".
/// </summary>
/// <param name="Word">"idle", "due", "waiting", "action-required", a phase or a verdict.</param>
/// <param name="Cause">
/// The id of the issue that prevents the run. If the node waits because its last run was refused, the id of the issue
/// that refused it follows. In a rehearsal, it is "rehearsal". If a run only continues if you act, its progress has
/// "action-required" here. Otherwise it is empty.
/// </param>
/// <param name="Text">The details, for you.</param>
public sealed record NodeState(string Word, string Cause = "", string Text = "")
{
    /// <summary>The text of a parked node begins with this if a service can only run there.</summary>
    public const string Outage = "services are down";

    /// <summary>The same if something keeps it from the undo that you have requested.</summary>
    public const string NoUndo = "the undo cannot begin";

    private const int LongestText = 200;
    private const string Waiting = "waiting";
    private const string NeedsYou = "action-required";
    private const string Rehearsal = "rehearsal";
    private const string Handover = "handover";

    /// <summary>No patch is due.</summary>
    public static NodeState Idle { get; } = new("idle");

    /// <summary>A patch is due, and no worker is running.</summary>
    public static NodeState Due { get; } = new("due");

    /// <summary>
    /// A patch is due, and the node only waits for another one. It does not name that node. Otherwise each change of
    /// the token would change the state of all waiting nodes, and each of these changes would start the scheduler.
    /// </summary>
    public static NodeState WaitingForNode => new(Waiting, Catalogue.TokenHeld.Id, "another node comes first");

    /// <summary>It only continues if you act.</summary>
    public bool ActionRequired => Word == NeedsYou;

    /// <summary>The node is in its run, and that only continues if you act.</summary>
    public bool IsRunBlocked => Cause == NeedsYou;

    /// <summary>The run only hands the services over. Only its progress says so.</summary>
    public bool IsHandover => Cause == Handover;

    /// <summary>The node is in service and unchanged, until the services have passed their trial.</summary>
    public bool IsWaitingForTrial => Cause == Catalogue.TrialProbation.Id || Word == Verdict.Deferred.Word();

    /// <summary>The phase of the node's run; null if no run is under way there.</summary>
    public Phase? RunPhase => EnumText.Parse<Phase>(Word);

    /// <summary>A patch is due, and the node only waits until you allow a rollout.</summary>
    public bool IsWaitingForPermission => Cause == Catalogue.TokenMissing.Id;

    /// <summary>A patch is due, and the node waits for more than another node or your permission.</summary>
    public bool IsKeptWaiting => Word == Waiting && Cause != Catalogue.TokenHeld.Id && !IsWaitingForPermission;

    /// <summary>A check keeps the node from being patched until you act.</summary>
    public bool IsBlocked => Word is Waiting or "refused" && Cause.Split(' ').Any(Catalogue.IsProblem);

    /// <summary>A patch is due or being installed on the node; null if the state does not tell.</summary>
    public bool? IsDue => Word switch
    {
        _ when Cause == Rehearsal => null,
        // A node only asks for the token if something is due.
        _ when RunPhase is not null || Cause.StartsWith("token.", StringComparison.Ordinal) => true,
        "due" or Waiting or "refused" or "agent-stopped" or "drain-failed" or "deferred" => true,
        "idle" or "patched" or "rebooted" or "maintained" => false,
        _ => null,
    };

    /// <summary>A published state, or its text, without what to do.</summary>
    public static string WithoutRemedy(string published) => Stored.JoinedText.Read(published).Why;

    /// <summary>
    /// The state that a node published, without what to do. Root types what is shown, and read access to the cluster is
    /// enough to change this attribute. Null if the node published nothing.
    /// </summary>
    public static string? ToShow(NodeView node) =>
        node.Published(AttributeNames.State) is { } state ? WithoutRemedy(state) : null;

    public static NodeState Parse(string text)
    {
        var parts = text.Split(": ", 2);
        var head = parts[0].Split(' ', 2);
        return new NodeState(head[0], head.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(1) ?? "");
    }

    /// <summary>The node waits until this issue ends.</summary>
    public static NodeState WaitingFor(Issue issue) => new(Waiting, $"{issue.Id} {issue.Cause}".TrimEnd(), issue.Why);

    /// <summary>The node only continues if you act.</summary>
    public static NodeState RequireAction(string text, string cause = "") => new(NeedsYou, cause, text);

    /// <summary>No run can begin on the node, because a tool fails or a disk is full.</summary>
    /// <param name="failure">What failed.</param>
    /// <param name="isReported">It has failed for so long that you were notified.</param>
    public static NodeState OfFailure(ToolFailedException failure, bool isReported) =>
        new(isReported ? NeedsYou : Waiting, Text: $"cannot continue: {failure.Message}");

    /// <summary>The same in a run.</summary>
    public static NodeState OfFailure(Run run, ToolFailedException failure, bool isReported) =>
        new(run.Phase.Word(), isReported ? NeedsYou : "", $"cannot continue: {failure.Message}");

    /// <summary>The run only continues if you act.</summary>
    public NodeState WithActionRequired() => this with { Cause = NeedsYou };

    public NodeState AsHandover() => this with { Cause = Handover };

    /// <summary>The state of a node during this run.</summary>
    public static NodeState During(Run run)
    {
        var phase = run.Phase switch
        {
            Phase.Gate when run.Drain != DrainMode.None => Phase.Drain,
            Phase.Standby => Phase.Drain,
            Phase.Confirm => Phase.Unstandby,
            var other => other,
        };
        return new NodeState(phase.Word(), run.Rehearsal is null ? "" : Rehearsal);
    }

    /// <summary>How the run ended.</summary>
    public static NodeState After(Run run)
    {
        if (run.Verdict.IsSuccessOrRehearsed())
            return new NodeState(run.Verdict.Word());
        return new NodeState(run.Verdict.Word(), run.RefusedBy ?? "", Stored.JoinedText.ReadReason(run));
    }

    /// <summary>The value of the attribute. A long text is cut.</summary>
    public string ToAttribute() =>
        (Text.Length > LongestText ? this with { Text = $"{Text[..LongestText]}..." } : this).ToString();

    /// <inheritdoc/>
    public override string ToString()
    {
        var head = Cause.Length > 0 ? $"{Word} {Cause}" : Word;
        return Text.Length > 0 ? $"{head}: {Text}" : head;
    }
}
