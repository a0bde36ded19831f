namespace PcmkKpatch.Core;

/// <summary>What an issue leads to.</summary>
public enum GateLevel
{
    /// <summary>The run does not begin.</summary>
    Refuse,

    /// <summary>You get a warning, and the run continues.</summary>
    Warn,

    /// <summary>The issue is ignored.</summary>
    Off,
}

/// <summary>
/// The parameter "gates": how you want some issues treated. Only risks that you may know better can be set. What this
/// program promises (one node at a time, a complete cluster, no node fenced because of a drain) always refuses.
/// </summary>
public sealed record GateLevels
{
    private const string Example = "\"fencing.disabled=warn, drain.failcount=refuse\"";

    // These resources never leave the node. A drain would move everything else, and then never end.
    private static readonly string[] s_keepNodeBusy =
        [Catalogue.DrainBlocked.Id, Catalogue.DrainOrphaned.Id, Catalogue.DrainUnmanaged.Id];

    // The other nodes would stop all services, or would not let this one join again. You may accept that risk for a
    // crash, but a reboot is certain.
    private static readonly string[] s_forbidReboot =
        [Catalogue.SurvivableQuorum.Id, Catalogue.SurvivableUnknown.Id, Catalogue.FleetOldestAlone.Id];

    private readonly Dictionary<string, GateLevel> _set;

    private GateLevels(Dictionary<string, GateLevel> set) => _set = set;

    /// <summary>Nothing is set.</summary>
    public static GateLevels Default { get; } = new([]);

    /// <summary>The node must become empty, so what keeps it busy always refuses.</summary>
    public bool NodeMustBeEmpty { get; init; }

    /// <summary>The run reboots the node, so the others must keep quorum without it, and let it join again.</summary>
    public bool NodeReboots { get; init; }

    /// <summary>Reads the parameter: a list of id=level.</summary>
    /// <returns>Null if any part is wrong. Then <paramref name="error"/> says which, and what to write.</returns>
    public static GateLevels? Parse(string text, out string? error)
    {
        var set = new Dictionary<string, GateLevel>(StringComparer.Ordinal);
        error = Lists.Read(JoinPairs(text), Lists.BetweenNames, Example, part => Add(part, set));
        return error is null ? new GateLevels(set) : null;
    }

    /// <summary>The list without spaces inside of its pairs, so that spaces can separate them.</summary>
    internal static string JoinPairs(string text) => text.Length > Lists.Longest
        ? text
        : string.Join('=', text.Split(['=', ':']).Select(side => side.Trim(' ', '\t', '\u00a0')));

    /// <summary>The parameter in the form that every release reads.</summary>
    public override string ToString() => string.Join(", ", _set.Select(gate => $"{gate.Key}={gate.Value.Word()}"));

    /// <summary>The same without spaces, and with a warning for that issue.</summary>
    public string WithWarningOf(IssueKind kind) => string.Join(',', _set.Where(gate => gate.Key != kind.Id)
        .Append(new(kind.Id, GateLevel.Warn)).Select(gate => $"{gate.Key}={gate.Value.Word()}"));

    /// <summary>What that issue leads to.</summary>
    public GateLevel LevelOf(Issue issue)
    {
        if (NodeMustBeEmpty && s_keepNodeBusy.Contains(issue.Id))
            return GateLevel.Refuse;
        if (NodeReboots && s_forbidReboot.Contains(issue.Id))
            return GateLevel.Refuse;
        return _set.TryGetValue(issue.Id, out var level) ? level : issue.Kind.Level;
    }

    /// <summary>The issue as "check" reports it. Null if it is switched off.</summary>
    public Issue? Weigh(Issue issue) => LevelOf(issue) switch
    {
        GateLevel.Off => null,
        GateLevel.Warn => issue with { Severity = Severity.Warning },
        _ when issue.Kind.IsNormal => issue with { Severity = Severity.Note },
        _ => issue,
    };

    private static string? Add(string part, Dictionary<string, GateLevel> set)
    {
        if (part.Split('=') is not [var name, var word])
            return $"{AdminText.Quote(part)} is not an issue with a level";
        if (FindId(name) is not { } id)
        {
            var hint = Names.FindNearest(name, Catalogue.SettableIds) is { } near ? $" Did you mean {near}?" : "";
            return $"{AdminText.Quote(name)} cannot be set.{hint} These can: "
                + string.Join(", ", Catalogue.SettableIds);
        }

        GateLevel? level = word.ToUpperInvariant() switch
        {
            "REFUSE" => GateLevel.Refuse,
            "WARN" or "WARNING" => GateLevel.Warn,
            _ when Booleans.Read(word) == false => GateLevel.Off,
            _ => null,
        };
        if (level is null)
            return $"{AdminText.Quote(word)} is not refuse, warn or off";
        var isClear = set.TryAdd(id, level.Value) || set[id] == level;
        return isClear ? null : $"{AdminText.Quote(name)} is set twice, to different levels";
    }

    // The first question is cheap, and each monitor asks it.
    private static string? FindId(string name) =>
        Catalogue.IsSettable(name) ? name : Names.Find(name.Replace('_', '-'), Catalogue.SettableIds);
}
