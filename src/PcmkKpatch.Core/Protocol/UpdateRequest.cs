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

    private const int LongestName = 60;
    private const int LongestReason = 500;

    private string? _unreadable;

    /// <summary>Identifies the update. A node takes part in each only once.</summary>
    public required string Id { get; init; }

    public UpdateKind Kind { get; init; }

    /// <summary>That of the approved file. Empty for the other kinds.</summary>
    public string Digest { get; init; } = "";

    public bool AsksForHook => Kind is UpdateKind.Hook or UpdateKind.HookAndReboot;

    /// <summary>
    /// The release of the kernel that all nodes run afterwards. With the hook, it is that of the node that was done
    /// last, and empty before.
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

    /// <summary>The nodes that are still to be updated.</summary>
    public IReadOnlyList<string> Open => [.. Nodes.Except(Done)];

    /// <summary>The exact text in the CIB. Requests with the same text are equal.</summary>
    public string Text => _unreadable ?? $"update v1 id={CibText.Escape(Id)}"
        + $" only={(Kind == UpdateKind.All ? "" : Kind.Word())}"
        + $" kernel={CibText.Escape(Kernel)} nodes={CibText.List(Nodes)}"
        + $" by={CibText.Escape(By[..Math.Min(By.Length, LongestName)])} since={CibText.Of(Since)}"
        + $" ready={CibText.List(Ready)} done={CibText.List(Done)}"
        + $" refused={CibText.Escape(RefusedBy)} why={CibText.Escape(Reason)}"
        + (Digest.Length > 0 ? $" digest={CibText.Escape(Digest)}" : "");

    /// <summary>Reads a request. Never throws: unknown text gives a request that <see cref="IsUnreadable"/>.</summary>
    public static UpdateRequest Parse(string text)
    {
        var words = new CibWords(text.Split(' '));
        var request = new UpdateRequest
        {
            Id = words.Text("id") ?? "",
            Kind = EnumText.Parse<UpdateKind>(words.Text("only") ?? "") ?? UpdateKind.All,
            Digest = words.Text("digest") ?? "",
            Kernel = words.Text("kernel") ?? "",
            Nodes = words.List("nodes"),
            By = words.Text("by") ?? "",
            Since = words.Moment("since") ?? default,
            Ready = words.List("ready"),
            Done = words.List("done"),
            RefusedBy = words.Text("refused") ?? "",
            Reason = words.Text("why") ?? "",
        };
        // The id becomes a file name, and the kernel an argument of dnf.
        var isUsable = request.Id.Length > 0 && request.Id.All(char.IsAsciiLetterOrDigit)
            && (request.Kernel is [var first, ..] ? char.IsAsciiDigit(first) : request.AsksForHook);
        return isUsable && request.Text == text
            ? request
            : new UpdateRequest { Id = "", Kernel = "", Nodes = [], By = "", Since = default, _unreadable = text };
    }

    /// <summary>The node still has to be updated, or has to tell you why it cannot.</summary>
    public bool IsOpenOn(string node) => IsRefused ? RefusedBy == node : Open.Contains(node);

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
