namespace PcmkKpatch.Core.Protocol;

/// <summary>What an update does on each node.</summary>
public enum UpdateKind
{
    /// <summary>dnf installs all updates.</summary>
    All,

    /// <summary>dnf installs the security updates.</summary>
    Security,

    /// <summary>Your hook does the work.</summary>
    Hook,

    /// <summary>The same, and then the node reboots.</summary>
    HookAndReboot,

    /// <summary>dnf installs exactly the versions of the approved file. A node has requested that.</summary>
    Approved,

    /// <summary>dnf installs the versions that the nodes had before an earlier update.</summary>
    Undo,

    /// <summary>dnf installs the versions of the baseline on the nodes that are behind.</summary>
    CatchUp,
}

/// <summary>
/// Your request to update the packages of all nodes, and how far the nodes have come. It is one value in the CIB, and
/// is only changed by compare-and-set.
/// </summary>
public sealed record UpdateRequest
{
    /// <summary>
    /// How long the nodes may take to get ready. After that, a request from an old configuration starts no download.
    /// </summary>
    public static readonly TimeSpan TimeToPrepare = TimeSpan.FromHours(12);

    public const int LongestPurpose = 100;

    private const int LongestName = 60;
    private const int LongestReason = 500;

    private string? _unreadable;

    /// <summary>Identifies the update. A node takes part in each only once.</summary>
    public required string Id { get; init; }

    public UpdateKind Kind { get; init; }

    /// <summary>That of the approved file. Empty if the cluster followed none.</summary>
    public string Digest { get; init; } = "";

    /// <summary>No run for it begins before this time. Null if one may begin at once.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The end of the time that you have named. Null if it has none.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The id of the update that an undo takes back. Empty for the other kinds.</summary>
    public string Undoes { get; init; } = "";

    /// <summary>The packages that you have named, for an update or an undo. Empty for all.</summary>
    public IReadOnlyList<string> Packages { get; init; } = [];

    /// <summary>The advisories and CVEs that you have named.</summary>
    public IReadOnlyList<string> Advisories { get; init; } = [];

    public IReadOnlyList<string> Cves { get; init; } = [];

    /// <summary>What you have given as its reason, such as the number of a change. May be empty.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>It is an update of only what you have named.</summary>
    public bool IsChosen => !IsUndo && Packages.Count + Advisories.Count + Cves.Count > 0;

    /// <summary>What you would type after the kind of this request, to choose the same.</summary>
    public IReadOnlyList<string> Choice =>
    [
        .. Advisories.SelectMany(id => (string[])["--advisory", id]), .. Cves.SelectMany(id => (string[])["--cve", id]),
        .. Packages,
    ];

    /// <summary>The node whose failure an undo answers, and the run that the token named. Or null.</summary>
    public Halt? Failure { get; init; }

    public bool IsUndo => Kind == UpdateKind.Undo;

    public bool AsksForHook => Kind is UpdateKind.Hook or UpdateKind.HookAndReboot;

    /// <summary>
    /// The release of the kernel that all nodes run afterwards. Empty if each keeps its own. With the hook, it is that
    /// of the node that was done last. In an undo, it is the newest of those to which the nodes return.
    /// </summary>
    public required string Kernel { get; init; }

    /// <summary>The nodes that take part.</summary>
    public required IReadOnlyList<string> Nodes { get; init; }

    /// <summary>Who requested it.</summary>
    public required string By { get; init; }

    /// <summary>When it was requested, by the clock of that node.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>The nodes that have their packages, and agree with the versions of all others.</summary>
    public IReadOnlyList<string> Ready { get; init; } = [];

    /// <summary>The nodes that are updated, or had nothing to do.</summary>
    public IReadOnlyList<string> Done { get; init; } = [];

    /// <summary>The node that cannot take part. Then no other one does. Empty if there is none.</summary>
    public string RefusedBy { get; private init; } = "";

    /// <summary>Why it cannot.</summary>
    public string Reason { get; private init; } = "";

    /// <summary>This version does not understand the text. It is shown, but no node acts on it or changes it.</summary>
    public bool IsUnreadable => _unreadable is not null;

    public bool IsRefused => RefusedBy.Length > 0;

    /// <summary>The first node may be drained.</summary>
    public bool IsAgreed => !IsUnreadable && !IsRefused && !Nodes.Except(Ready).Any();

    /// <summary>A node has it, so the nodes differ until the others have it, too.</summary>
    public bool HasBegun => Done.Count > 0;

    /// <summary>The nodes that are still to be updated.</summary>
    public IReadOnlyList<string> Open => [.. Nodes.Except(Done)];

    /// <summary>The exact text in the CIB. Requests with the same text are equal.</summary>
    public string Text => _unreadable ?? $"update v1 id={CibText.Escape(Id)}"
        + $" only={(Kind == UpdateKind.All ? "" : Kind.Word())}"
        + $" kernel={CibText.Escape(Kernel)} nodes={CibText.List(Nodes)}"
        + $" by={CibText.Escape(By[..Math.Min(By.Length, LongestName)])} since={CibText.Of(Since)}"
        + $" ready={CibText.List(Ready)} done={CibText.List(Done)}"
        + $" refused={CibText.Escape(RefusedBy)} why={CibText.Escape(Reason)}"
        + (Digest.Length > 0 ? $" digest={CibText.Escape(Digest)}" : "")
        + (At is { } at ? $" at={CibText.Of(at)}" : "")
        + (Until is { } until ? $" until={CibText.Of(until)}" : "")
        + (IsUndo ? $" undoes={CibText.Escape(Undoes)}" : "")
        + (IsUndo || IsChosen ? $" packages={CibText.List(Packages)}" : "")
        + (IsChosen ? $" advisories={CibText.List(Advisories)} cves={CibText.List(Cves)}" : "")
        + (Purpose.Length > 0 ? $" for={CibText.Escape(Purpose)}" : "")
        + (Failure is { } failure ? $" failed={CibText.Pairs([(failure.Node, failure.Run)])}" : "");

    /// <summary>Reads a request. Never throws: unknown text gives a request that <see cref="IsUnreadable"/>.</summary>
    public static UpdateRequest Parse(string text)
    {
        var words = new CibWords(text.Split(' '));
        var request = new UpdateRequest
        {
            Id = words.Text("id") ?? "",
            Kind = EnumText.Parse<UpdateKind>(words.Text("only") ?? "") ?? UpdateKind.All,
            Digest = words.Text("digest") ?? "",
            At = words.Moment("at"),
            Until = words.Moment("until"),
            Undoes = words.Text("undoes") ?? "",
            Packages = words.List("packages"),
            Advisories = words.List("advisories"),
            Cves = words.List("cves"),
            Purpose = words.Text("for") ?? "",
            Failure = words.Pairs("failed") is [var (node, run)] ? new Halt(node, run) : null,
            Kernel = words.Text("kernel") ?? "",
            Nodes = words.List("nodes"),
            By = words.Text("by") ?? "",
            Since = words.Moment("since") ?? default,
            Ready = words.List("ready"),
            Done = words.List("done"),
            RefusedBy = words.Text("refused") ?? "",
            Reason = words.Text("why") ?? "",
        };
        // The ids become file names, and the kernel an argument of dnf.
        var mayKeepKernel = request.AsksForHook || request.IsUndo || request.IsChosen || request.Digest.Length > 0;
        var isUsable = request.Id.Length > 0 && (request.Id + request.Undoes).All(char.IsAsciiLetterOrDigit)
            && request.Packages.Concat(request.Advisories).Concat(request.Cves).All(IsPattern)
            && (request.Kernel is [var first, ..] ? char.IsAsciiDigit(first) : mayKeepKernel);
        return isUsable && request.Text == text
            ? request
            : new UpdateRequest { Id = "", Kernel = "", Nodes = [], By = "", Since = default, _unreadable = text };
    }

    /// <summary>It may name a package or an advisory, with wildcards as in dnf, and is no option.</summary>
    public static bool IsPattern(string word) => InstalledPackage.IsName(word.Replace('*', 'x').Replace('?', 'x'));

    /// <summary>The node still has to be updated, or has to tell you why it cannot.</summary>
    public bool IsOpenOn(string node) => IsRefused ? RefusedBy == node : Open.Contains(node);

    /// <summary>
    /// It is an undo for the failure that the token shows. So it takes over a parked node, or ends the halt (law 11).
    /// </summary>
    public bool Answers(Token? token) => IsUndo && !IsRefused && token switch
    {
        { State: TokenState.Parked } => token.Use == TokenUse.Update,
        { State: TokenState.Halted } => token.Run == Failure?.Run,
        _ => false,
    };

    /// <summary>What was requested, for a sentence.</summary>
    public string Describe()
    {
        var kernel = Kernel.Length > 0 ? $" with kernel {Kernel}" : "";
        var which = Packages.Count > 0 ? $" of {string.Join(", ", Packages)}" : "";
        if (Advisories.Count + Cves.Count > 0)
            which += $" for {string.Join(", ", Advisories.Concat(Cves))}";
        var what = Kind switch
        {
            UpdateKind.All => $"an update{which}{kernel}",
            UpdateKind.Security => $"security updates{which}{kernel}",
            UpdateKind.CatchUp => "a catch-up",
            UpdateKind.Approved => $"the approved packages{kernel}",
            UpdateKind.Undo => $"an undo{which}",
            UpdateKind.Hook => "a run of the hook",
            UpdateKind.HookAndReboot => "a run of the hook with a reboot",
        };
        return Purpose.Length > 0 ? $"{what} ({Purpose})" : what;
    }

    /// <summary>The same with who has requested it, and when.</summary>
    public string DescribeWithOrigin() => $"{Describe()}, which {By} requested at {TimeText.Utc(Since)}";

    public UpdateRequest WithReady(string node) => this with { Ready = [.. Ready.Union([node])] };

    /// <returns>Null if it was the last node. Then the request is deleted.</returns>
    public UpdateRequest? WithDone(string node) =>
        Open.Any(other => other != node) ? this with { Done = [.. Done.Union([node])] } : null;

    public UpdateRequest WithRefusal(string node, string why) =>
        this with { RefusedBy = node, Reason = CibText.Clip(why, LongestReason) };

    public bool Equals(UpdateRequest? other) => other is not null && Text == other.Text;

    public override int GetHashCode() => Text.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Text;
}
