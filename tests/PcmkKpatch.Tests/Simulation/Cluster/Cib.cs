using System.Collections.Immutable;

namespace PcmkKpatch.Tests.Simulation;

/// <summary>Who writes to the CIB.</summary>
internal enum Writer
{
    /// <summary>The program under test.</summary>
    Program,

    Administrator,

    /// <summary>Pacemaker itself.</summary>
    Cluster,
}

/// <summary>
/// The part of the CIB that is stored on disk, and can be restored from a file: the token, and what administrators
/// configure.
/// </summary>
internal sealed record CibConfiguration
{
    /// <summary>
    /// The text of the token, or null if it does not exist. In these worlds, an administrator has allowed the rollout.
    /// </summary>
    public string? Token { get; init; } = Core.Protocol.Token.Free.Text;

    /// <summary>The text of the last failure that was written with a token.</summary>
    public string? Failure { get; init; }

    /// <summary>Permanent standby.</summary>
    public ImmutableDictionary<string, string> Standby { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The property maintenance-mode.</summary>
    public bool Maintenance { get; init; }

    /// <summary>Nodes in maintenance mode.</summary>
    public ImmutableHashSet<string> MaintenanceNodes { get; init; } = [];

    /// <summary>The texts of the holds by node. "" means all nodes.</summary>
    public ImmutableDictionary<string, string> Holds { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The texts of the quarantines. The key has the node and the build id.</summary>
    public ImmutableDictionary<string, string> Quarantines { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The last runs of each node.</summary>
    public ImmutableDictionary<string, StoredHistory> Histories { get; init; } =
        ImmutableDictionary<string, StoredHistory>.Empty;

    /// <summary>The text of the requested rehearsal, or null.</summary>
    public string? Rehearsal { get; init; }

    /// <summary>The requested update, or null.</summary>
    public UpdateRequest? Update { get; init; }

    /// <summary>How the last updates have ended.</summary>
    public UpdateLog Log { get; init; } = UpdateLog.Empty;

    /// <summary>The runs that "resume" has named.</summary>
    public IReadOnlyList<string> Resumed { get; init; } = [];

    /// <summary>Resources with target-role=Stopped.</summary>
    public ImmutableHashSet<string> Disabled { get; init; } = [];

    /// <summary>Resources with is-managed=false.</summary>
    public ImmutableHashSet<string> Unmanaged { get; init; } = [];

    /// <summary>Promotable resources with target-role=Unpromoted.</summary>
    public ImmutableHashSet<string> Unpromoted { get; init; } = [];

    /// <summary>Resources that must not run on a node.</summary>
    public ImmutableHashSet<(string Id, string Node)> Bans { get; init; } = [];

    /// <summary>Resources that only run while the ticket is granted.</summary>
    public ImmutableHashSet<string> NeedTicket { get; init; } = [];

    /// <summary>Resources that were deleted.</summary>
    public ImmutableHashSet<string> Deleted { get; init; } = [];
}

/// <summary>The last runs of a node, as it has written them.</summary>
internal sealed record StoredHistory(string Text)
{
    public NodeHistory Parsed { get; } = NodeHistory.Parse(Text)!;
}

/// <summary>
/// One partition's copy of the configuration and status. As in the real CIB, every write is atomic within its
/// partition, and none needs quorum.
/// </summary>
internal sealed class Cib
{
    private CibConfiguration _configuration = new();
    private StoredCib? _stored;

    public CibConfiguration Configuration
    {
        get => _configuration;
        set
        {
            if (_configuration.Token != value.Token || _configuration.Failure != value.Failure)
                ParsedToken = value.Token is { } text ? Core.Protocol.Token.Parse(text).With(value.Failure) : NoToken;
            if (_configuration.Rehearsal != value.Rehearsal)
                ParsedRequest = value.Rehearsal is { } request ? RehearsalRequest.Parse(request) : null;
            _configuration = value;
            _stored = null;
            Epoch++;
            HasManyUpdates = false;
        }
    }

    /// <summary>The text of the token, or null if it was never created.</summary>
    public string? Token => _configuration.Token;

    /// <summary>Stands for a missing token: no rollout may start.</summary>
    public static readonly Token NoToken = Core.Protocol.Token.Halted(
        "nobody", "none", "none", default, "there is no token");

    public Token ParsedToken { get; private set; } = Core.Protocol.Token.Free;

    public RehearsalRequest? ParsedRequest { get; private set; }

    public UpdateRequest? ParsedUpdate => _configuration.Update;

    /// <summary>What the agent and a waiting worker read of it.</summary>
    public StoredCib Stored => _stored ??= new(
        Token is null ? null : ParsedToken,
        ParsedRequest,
        [.. _configuration.Standby.Where(node => node.Value == Standby.OurValue).Select(node => node.Key)])
    {
        Update = ParsedUpdate,
    };

    /// <summary>The patches that no node loads.</summary>
    public IEnumerable<Quarantine> Quarantines =>
        _configuration.Quarantines.Values.Select(Quarantine.Parse).OfType<Quarantine>();

    /// <summary>Counts the changes of the configuration. When partitions merge, the highest count wins.</summary>
    public int Epoch { get; private set; }

    /// <summary>Its num_updates is higher than that of any node that joins with the same epoch.</summary>
    public bool HasManyUpdates { get; set; }

    /// <summary>Transient standby belongs to the status, which is never on disk.</summary>
    public Dictionary<string, string> Transient { get; private init; } = [];

    /// <summary>The ticket belongs to the status, too. Only an administrator grants it again.</summary>
    public bool IsTicketGranted { get; set; }

    public void SetToken(string? text, string? failure = null) =>
        Configuration = _configuration with { Token = text, Failure = failure ?? _configuration.Failure };

    /// <summary>This is a part of the change that releases the token, so it has no epoch of its own.</summary>
    public void AddToLastChange(StoredHistory history) => _configuration = With(history);

    public void SetHistory(StoredHistory history) => Configuration = With(history);

    public void SetQuarantine(string key, string? text) => Configuration = _configuration with
    {
        Quarantines = text is null
            ? _configuration.Quarantines.Remove(key)
            : _configuration.Quarantines.SetItem(key, text),
    };

    public void SetPermanent(string node, string? value) => Configuration = _configuration with
    {
        Standby = value is null ? _configuration.Standby.Remove(node) : _configuration.Standby.SetItem(node, value),
    };

    public void SetTransient(string node, string? value)
    {
        if (value is null)
            Transient.Remove(node);
        else
            Transient[node] = value;
    }

    public Standby StandbyOf(string node) =>
        new(Transient.GetValueOrDefault(node), _configuration.Standby.GetValueOrDefault(node));

    public Cib Clone() => WithStatusOf(this);

    /// <summary>The part that is stored on disk.</summary>
    public Cib OnDisk() =>
        new()
        {
            _configuration = _configuration,
            ParsedToken = ParsedToken,
            ParsedRequest = ParsedRequest,
            Epoch = Epoch,
        };

    /// <summary>This configuration with the status of another copy.</summary>
    public Cib WithStatusOf(Cib other) => new()
    {
        _configuration = _configuration,
        ParsedToken = ParsedToken,
        ParsedRequest = ParsedRequest,
        Epoch = Epoch,
        Transient = new(other.Transient),
        IsTicketGranted = other.IsTicketGranted,
    };

    /// <summary>
    /// This copy of a node that joins replaces the CIB of the cluster. The other nodes write their attributes again.
    /// </summary>
    public Cib Replacing(Cib other)
    {
        var replaced = WithStatusOf(other);
        replaced.IsTicketGranted = IsTicketGranted;
        return replaced;
    }

    /// <summary>True if the node is in standby. A transient value takes precedence over a permanent one.</summary>
    public bool InStandby(string node) =>
        IsTrue(Transient.GetValueOrDefault(node) ?? _configuration.Standby.GetValueOrDefault(node));

    public bool InMaintenance(string node) =>
        _configuration.Maintenance || _configuration.MaintenanceNodes.Contains(node);

    private CibConfiguration With(StoredHistory history) =>
        _configuration with { Histories = _configuration.Histories.SetItem(history.Parsed.Node, history) };

    private static bool IsTrue(string? value) => value is "on" or "true" or "yes" or "y" or "1";
}
