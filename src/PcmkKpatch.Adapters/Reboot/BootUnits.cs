using System.Text.RegularExpressions;

namespace PcmkKpatch.Reboot;

/// <summary>The properties of a unit, as "systemctl show" prints them. Some have several lines.</summary>
internal sealed partial class UnitProperties(ILookup<string, string> values)
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(30);

    public string Id => this["Id"];

    public string this[string name] => values[name].FirstOrDefault("");

    /// <summary>The names of the programs that start it.</summary>
    public IEnumerable<string> Programs =>
        values["ExecStart"].Select(command => Path.GetFileName(Program().Match(command).Groups[1].Value));

    /// <summary>When this timer elapses at the latest. Null if it does not count from the boot.</summary>
    public TimeSpan? BootDelay => values["TimersMonotonic"].Select(timer => FromBoot().Match(timer))
        .Where(match => match.Success).Min(match => Durations.Read(match.Groups[1].Value, out _))
        + ReadTime("AccuracyUSec") + ReadTime("RandomizedDelayUSec");

    /// <summary>Asks systemd about units, which need not exist. The answers have their order.</summary>
    public static IReadOnlyList<UnitProperties> Read(IReadOnlyCollection<string> units, string properties)
    {
        // Without a unit, systemctl would show systemd itself.
        if (units.Count == 0)
            return [];
        var answer = Tool.TryRun("systemctl", ["show", $"--property=Id,{properties}", "--", .. units], s_deadline);
        var blocks = answer.Output.Split("\n\n", StringSplitOptions.RemoveEmptyEntries);
        if (answer.ExitCode != 0 || blocks.Length != units.Count)
            throw Tool.Failed("systemctl", ["show", units.First()], answer);
        return
        [
            .. blocks.Select(block => new UnitProperties(block.Split('\n').Select(line => line.Split('=', 2))
                .Where(words => words.Length == 2).ToLookup(words => words[0], words => words[1]))),
        ];
    }

    /// <summary>The units in these properties. Newer versions of systemctl quote a name with a backslash.</summary>
    public IEnumerable<string> List(params string[] names) => names
        .SelectMany(name => this[name].Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(unit => unit.Trim('"').Replace(@"\\", @"\", StringComparison.Ordinal));

    /// <summary>"postgresql" for postgresql@15-main.service and postgresql-16.service.</summary>
    public static bool IsService(string unit, string name) => Service().Match(unit) is { Success: true } match
        && match.Groups["name"].Value is var whole
        && (Names.Find(name, [whole, whole.TrimEnd("0123456789.-".ToCharArray())]) is not null);

    private TimeSpan ReadTime(string name) => Durations.Read(this[name], out _) ?? TimeSpan.Zero;

    [GeneratedRegex(@"path=(\S+)")]
    private static partial Regex Program();

    [GeneratedRegex("On(?:Boot|Startup|Active)USec=([^;]+) ;")]
    private static partial Regex FromBoot();

    [GeneratedRegex(@"^(?<name>[^@]+)(@.*)?\.service$")]
    private static partial Regex Service();
}

/// <summary>
/// The units that a boot starts: all that its target leads to. "systemctl list-dependencies --all" would ask about the
/// same units thousands of times, and does not follow timers.
/// </summary>
internal sealed class BootUnits
{
    public const string Pacemaker = "pacemaker.service";

    private const string Properties = "Names,LoadState,UnitFileState,Wants,Requires,BindsTo,Upholds,Triggers,Type,"
        + "RemainAfterExit,ExecStart,TimersMonotonic,AccuracyUSec,RandomizedDelayUSec,What,Where,SourcePath,"
        + "FragmentPath";

    private readonly Dictionary<string, UnitProperties> _units = [];

    // Each unit with the one that starts it.
    private readonly Dictionary<UnitProperties, UnitProperties?> _certain;
    private readonly Dictionary<UnitProperties, UnitProperties?> _possible;

    /// <param name="target">The unit that the boot starts. Null for the default.</param>
    public BootUnits(string? target)
    {
        Target = target ?? Tool.Run("systemctl", ["get-default"]).Trim();
        for (List<string> names = [Target]; names.Count > 0;)
        {
            var level = UnitProperties.Read(names, Properties);
            foreach (var (name, unit) in names.Zip(level))
                _units[name] = _units.TryAdd(unit.Id, unit) ? unit : _units[unit.Id];
            names = [.. level.SelectMany(FindPossible).Distinct().Where(IsNew)];
        }

        _certain = Follow(Target, FindCertain);
        _possible = Follow(Target, FindPossible);
    }

    public string Target { get; }

    /// <summary>How long a timer delays the start of Pacemaker. Zero if none does.</summary>
    public TimeSpan ClusterDelay => StartsWithoutTimer(Pacemaker) ? TimeSpan.Zero : _certain.Keys
        .Where(timer => timer.BootDelay is not null && Follow(timer.Id, FindCertain).Keys.Any(IsPacemaker))
        .Min(timer => timer.BootDelay) ?? TimeSpan.Zero;

    /// <summary>The mounts that have a unit file. Those of /etc/fstab may be out of date here.</summary>
    public IEnumerable<BootMount> Mounts =>
        from unit in _possible.Keys
        where unit["Where"].Length > 0 && unit["What"].Length > 0 && unit["FragmentPath"].Length > 0
        // A mount that is only wanted may fail.
        let isRequired = _units.GetValueOrDefault("local-fs.target")?.List("Requires").Contains(unit.Id) == true
        select new BootMount(unit.Id, unit["What"], unit["Where"], unit["Type"], isRequired ? [] : ["nofail"]);

    /// <summary>Each boot starts this unit, also if a timer delays it.</summary>
    public bool Starts(string unit) => _certain.Keys.Any(one => one.Id == unit);

    /// <summary>A timer has yet to start Pacemaker for the first time since the boot.</summary>
    public static bool IsClusterDelayed()
    {
        var pacemaker = UnitProperties.Read([Pacemaker], "ActiveState,TriggeredBy")[0];
        const string OfTimer = "SubState,TimersMonotonic,LastTriggerUSecMonotonic";
        return pacemaker["ActiveState"] == "inactive"
            && UnitProperties.Read([.. pacemaker.List("TriggeredBy")], OfTimer).Any(timer =>
                timer.BootDelay is not null && timer["SubState"] == "waiting"
                && timer["LastTriggerUSecMonotonic"] == "0");
    }

    /// <summary>What Pacemaker needs, but systemd cannot start.</summary>
    public IEnumerable<BootObstacle> CheckRequirements() =>
        from unit in Follow(Pacemaker, unit => unit.List("Requires", "BindsTo")).Keys
        from name in unit.List("Requires", "BindsTo")
        let state = _units.GetValueOrDefault(name)?["LoadState"] ?? "loaded"
        where state != "loaded"
        select new BootObstacle(
            Catalogue.RebootClusterBlocked,
            $"{unit.Id} requires {name}, which is {state}",
            state == "masked" ? $"run: systemctl unmask {name.AsWord()}" : $"see: systemctl status {name.AsWord()}");

    /// <summary>The units that would start what the cluster manages, at once or on demand.</summary>
    public IEnumerable<BootObstacle> CheckManaged(IEnumerable<ManagedItem> managed) =>
        from item in managed
        from unit in _possible.Keys
        where IsOf(unit, item)
        select new BootObstacle(
            Catalogue.RebootManaged, $"{unit.Id}, which does the same as {item.Resource}", AdviseAgainst(unit));

    private static bool IsOf(UnitProperties unit, ManagedItem item) => item.Kind switch
    {
        // If it is enabled itself, reboot.unit-enabled says so.
        ManagedKind.Unit => unit["UnitFileState"] != "enabled"
            && unit.List("Names").Any(name => name == item.Name || name == $"{item.Name}.service"),
        // Debian's postgresql.service runs /bin/true. It only leads to the databases that are to start.
        ManagedKind.Service when unit.Programs.All(program => program == "true") => false,
        ManagedKind.Service => unit.List("Names").Any(name => UnitProperties.IsService(name, item.Name))
            || (unit.Programs.Contains(item.Name) && (unit["Type"] != "oneshot" || unit["RemainAfterExit"] == "yes")),
        _ => false,
    };

    private string AdviseAgainst(UnitProperties unit)
    {
        var cause = unit;
        while (cause is not null && cause["UnitFileState"] != "enabled")
            cause = _possible[cause];
        return cause is null || IsPacemaker(cause) || cause.Id.EndsWith(".target", StringComparison.Ordinal)
            ? $"see what starts it: systemctl list-dependencies --reverse {unit.Id.AsWord()}"
            : $"run: systemctl disable {cause.Id.AsWord()}";
    }

    private static bool IsPacemaker(UnitProperties unit) => unit.Id == Pacemaker;

    private bool StartsWithoutTimer(string name) =>
        Follow(Target, unit => FindCertain(unit).Except(unit.List("Triggers"))).Keys.Any(unit => unit.Id == name);

    private bool IsNew(string name) =>
        !_units.ContainsKey(name) && Path.GetExtension(name) is not (".device" or ".slice");

    private static IEnumerable<string> FindPossible(UnitProperties unit) =>
        unit.List("Wants", "Requires", "BindsTo", "Upholds", "Triggers");

    // "systemctl enable --runtime" ends with this boot.
    private IEnumerable<string> FindCertain(UnitProperties unit) => unit
        .List(unit.BootDelay is null ? ["Wants", "Upholds"] : ["Wants", "Upholds", "Triggers"])
        .Where(name => unit.BootDelay is not null
            || _units.GetValueOrDefault(name)?["UnitFileState"] != "enabled-runtime")
        .Concat(unit.List("Requires", "BindsTo"));

    private Dictionary<UnitProperties, UnitProperties?> Follow(
        string start, Func<UnitProperties, IEnumerable<string>> findNext)
    {
        var found = new Dictionary<UnitProperties, UnitProperties?>();
        var open = new Queue<(string Name, UnitProperties? By)>([(start, null)]);
        while (open.TryDequeue(out var next))
        {
            if (!_units.TryGetValue(next.Name, out var unit) || unit["LoadState"] != "loaded"
                || unit["SourcePath"] == BootMounts.Fstab || !found.TryAdd(unit, next.By))
                continue;
            foreach (var name in findNext(unit))
                open.Enqueue((name, unit));
        }

        return found;
    }
}
