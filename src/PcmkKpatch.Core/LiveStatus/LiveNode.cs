namespace PcmkKpatch.Core.LiveStatus;

/// <summary>The row of one node.</summary>
/// <param name="Name">The node.</param>
/// <param name="IsHere">The node on which the command runs.</param>
/// <param name="Cluster">See <see cref="Availability"/>.</param>
/// <param name="Patch">The patches in force there.</param>
/// <param name="State">What it is doing, in a plain word.</param>
/// <param name="Tone">How urgent it is.</param>
public sealed record LiveNode(string Name, bool IsHere, string Cluster, string Patch, string State, Tone Tone)
{
    public const string Unknown = "unknown";

    private const string Failed = "failed";
    private const int MostNamed = 4;

    /// <summary>The running kernel.</summary>
    public string Kernel { get; init; } = Unknown;

    /// <summary>Whether it has the update that matters now. Empty if there is none.</summary>
    public string Update { get; init; } = "";

    /// <summary>What it waits for, or why its run has ended. Empty if that is shown anyway.</summary>
    public string Detail { get; init; } = "";

    /// <summary>Describes a node by what it has published.</summary>
    /// <param name="node">The node.</param>
    /// <param name="localNode">The name of this node.</param>
    /// <param name="token">The token, or null.</param>
    public static LiveNode Of(NodeView node, string localNode, Token? token)
    {
        var published = NodeState.Parse(NodeState.ToShow(node) ?? Unknown);
        var text = NodeReports.Trim(published.Text);
        var isOnlyWaiting = Catalogue.IsOfOtherNode(published.Cause)
            || published.Cause.StartsWith("token.", StringComparison.Ordinal);
        var (state, tone) = published switch
        {
            _ when !node.IsMember => ("not patched", published.ActionRequired ? Tone.Bad : Tone.Plain),
            _ when token is { State: TokenState.Parked } && token.Node == node.Name => ("parked", Tone.Bad),
            { RunPhase: null } when token?.FailedNode == node.Name => (Failed, Tone.Bad),
            _ when isOnlyWaiting => ("waiting", Tone.Plain),
            _ => (published.InOneWord(), ToneOf(node, published)),
        };
        var patch = node.Published(AttributeNames.Patch) ?? Unknown;
        var isKnown = isOnlyWaiting || state == "parked" || IsShownAnyway(published, text != published.Text)
            || (token?.FailedNode == node.Name && published is { RunPhase: null, Cause: "" })
            || (published.Word == Verdict.TrialFailed.Word() && token?.FailedNode is not null);
        return new LiveNode(node.Name, node.Name == localNode, Availability(node), patch, state, tone)
        {
            Kernel = node.Published(AttributeNames.Kernel) ?? Unknown,
            Detail = node.WhyNotPatched ?? (isKnown ? "" : text),
        };
    }

    /// <summary>The node's state in the cluster, in one word.</summary>
    public static string Availability(NodeView node) => node switch
    {
        { Online: false, Unclean: true } => "unclean",
        { Pending: true } => "joining",
        { Online: false } => "offline",
        { Standby: true } => "standby",
        { Unhealthy: true } => "unhealthy",
        _ => "online",
    };

    /// <summary>Names some of the nodes, in the shortest way: "all nodes", "all nodes except n3", "n1, n2".</summary>
    public static string Join(IReadOnlyList<string> names, IEnumerable<LiveNode> all)
    {
        var others = all.Select(node => node.Name).Except(names).ToList();
        if (others.Count == 0 && names.Count > 1)
            return "all nodes";
        return names.Count > MostNamed && others.Count < names.Count
            ? $"all nodes except {string.Join(", ", others)}"
            : string.Join(", ", names);
    }

    // By the row of another node, the line about a quarantine, or the bar of the soak.
    private static bool IsShownAnyway(NodeState published, bool hasCountdown) =>
        published.Cause == Catalogue.ClusterMemberOffline.Id || published.Cause == Catalogue.PatchQuarantined.Id
        || (published.RunPhase == Phase.Soak && hasCountdown);

    private static Tone ToneOf(NodeView node, NodeState published)
    {
        if (!node.Online || published.RunPhase == Phase.Parked || published.ActionRequired || published.IsRunBlocked)
            return Tone.Bad;
        if (published.RunPhase is not null)
            return Tone.Busy;
        if (EnumText.Parse<Verdict>(published.Word) is not { } verdict)
            return Tone.Plain;
        if (verdict.IsSuccessOrRehearsed())
            return Tone.Good;
        return published.InOneWord() == Failed ? Tone.Bad : Tone.Plain;
    }
}
