using System.Text;
using System.Text.Json.Serialization;

namespace PcmkKpatch.Core;

/// <summary>How much an issue weighs in the report of "pcmk-kpatch check".</summary>
public enum Severity
{
    /// <summary>No run can begin, or a run could do harm.</summary>
    Error,

    /// <summary>It may go wrong one day, or it could not be determined.</summary>
    Warning,

    /// <summary>Good to know. You need not do anything.</summary>
    Note,
}

/// <summary>One complaint, ready to be shown. <see cref="Catalogue"/> declares every one that exists.</summary>
/// <param name="Id">A stable name, family.reason.</param>
/// <param name="Why">What happened, and to which node or resource.</param>
/// <param name="Remedy">What to do about it.</param>
public sealed record Issue(string Id, string Why, string Remedy)
{
    /// <summary>The exact command that fixes it, as root. Null if no single command does.</summary>
    public string? Command { get; init; }

    /// <summary>The node on which to fix it. Null if it is this node, or any.</summary>
    public string? Node { get; init; }

    /// <summary>How much it weighs in the report of "check".</summary>
    public Severity Severity { get; init; }

    /// <summary>Since when the nodes differ, at the latest. Null if that is unknown, and for any other issue.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>If the node waits because its last run was refused: the id of the issue that refused it.</summary>
    [JsonIgnore]
    public string? Cause { get; init; }

    /// <summary>What <see cref="Why"/> names, in its order. A list has one entry for each of its items.</summary>
    [JsonIgnore]
    public IReadOnlyList<(string Name, string Value)> Values { get; init; } = [];

    /// <summary>What follows from it.</summary>
    [JsonIgnore]
    public IssueKind Kind => Catalogue.Find(Id);

    /// <summary>One of its values is exactly that: a node, a resource, a patch or the id of an issue.</summary>
    public bool Names(string name) => Values.Any(one => one.Value == name);

    /// <summary>The issue with more words around its own. They count as a value.</summary>
    public Issue Reword(string before, string after) =>
        this with { Why = before + Why + after, Values = [.. Values, ("more", before + after)] };

    /// <summary>Without the values: they are in its words.</summary>
    public bool Equals(Issue? other) => other is not null
        && (Id, Why, Remedy, Command, Node, Severity, Since, Cause) == (other.Id, other.Why, other.Remedy,
            other.Command, other.Node, other.Severity, other.Since, other.Cause);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Id, Why);

    /// <inheritdoc/>
    public override string ToString() => $"{Why} ({Id})";
}

/// <summary>The declaration of an issue: its words, and what follows from it.</summary>
/// <param name="Id">A stable name, family.reason.</param>
/// <param name="Why">
/// What happened, and to which {node} or {resource}. <see cref="With"/> fills in what is in braces.
/// </param>
/// <param name="Remedy">What to do about it.</param>
public sealed record IssueKind(string Id, string Why, string Remedy = "")
{
    private const int MostListed = 4;

    /// <summary>The exact command that fixes it. Null if no single command does.</summary>
    public string? Command { get; init; }

    /// <summary>How much it weighs in the report of "check".</summary>
    public Severity Severity { get; init; } = Severity.Error;

    /// <summary>What it leads to if the parameter "gates" does not say otherwise.</summary>
    public GateLevel Level { get; init; } = GateLevel.Refuse;

    /// <summary>The parameter "gates" can change the level. Everything else always refuses.</summary>
    public bool IsSettable { get; init; }

    /// <summary>
    /// You need not fix anything: it ends by itself, or you wanted it. A cluster with such an issue is still ready for
    /// a rollout.
    /// </summary>
    public bool IsNormal { get; init; }

    /// <summary>The run waits until you act, and notifies you.</summary>
    public bool ActionRequired { get; init; }

    /// <summary>
    /// It ends for all nodes at the same time, but they notice that one after the other. So a node that still reports
    /// it may be the next one to patch.
    /// </summary>
    public bool EndsForAllNodes { get; init; } =
        Id.StartsWith("cluster.", StringComparison.Ordinal) || Id.StartsWith("token.", StringComparison.Ordinal);

    /// <summary>Another node reports it already.</summary>
    public bool IsReportedElsewhere { get; init; }

    /// <summary>Of a long list, only the first are named. You need not know the others in order to act.</summary>
    public bool ShortensLists { get; init; }

    /// <summary>The words in braces, in the order in which they first appear.</summary>
    public IReadOnlyList<string> Placeholders => FindPlaceholders(Why + Remedy + Command);

    /// <summary>What to do, without the values of an issue. Null if it needs more than the name of the node.</summary>
    /// <param name="template">The remedy or the command.</param>
    /// <param name="node">Null if that is unknown, too.</param>
    public static string? Complete(string template, string? node = null) =>
        template.Length > 0 && FindPlaceholders(template).TrueForAll(name => name == "node" && node is not null)
            ? template.Replace("{node}", node, StringComparison.Ordinal)
            : null;

    /// <summary>The issue with its words filled in. In a command, each value is quoted for a shell.</summary>
    /// <param name="values">One value for each of <see cref="Placeholders"/>.</param>
    public Issue With(params object[] values)
    {
        var names = Placeholders;
        if (names.Count != values.Length)
            throw new ArgumentException($"{Id} needs {names.Count} values, not {values.Length}", nameof(values));
        var named = names.Zip(values).ToDictionary();
        string Fill(string text, bool mayHaveCommands)
        {
            var (filled, parts) = (new StringBuilder(), text.Split('{', '}'));
            for (var (i, end) = (0, 0); i < parts.Length; end += parts[i++].Length + 1)
            {
                if (i % 2 == 0)
                    filled.Append(parts[i]);
                else if (mayHaveCommands && ShellText.EndsInCommand(text[..(end - 1)]))
                    filled.Append(Quote(named[parts[i]]));
                else
                    filled.Append(Show(named[parts[i]]));
            }

            return filled.ToString();
        }

        return new Issue(Id, Fill(Why, mayHaveCommands: false), Fill(Remedy, mayHaveCommands: true))
        {
            Command = Command is null ? null : Fill(Command, mayHaveCommands: true),
            Severity = Severity,
            Values = [.. FindPlaceholders(Why).SelectMany(name => ListItems(named[name]).Select(item => (name, item)))],
        };
    }

    private static List<string> FindPlaceholders(string template) =>
        [.. template.Split('{').Skip(1).Select(part => part.Split('}')[0]).Distinct()];

    private IEnumerable<string> ListItems(object value) =>
        value is IEnumerable<object> list ? list.Select(Show) : [Show(value)];

    private string Quote(object value) => value is IEnumerable<string> list ? list.AsWords() : Show(value).AsWord();

    private string Show(object value) => value switch
    {
        string text => text,
        TimeSpan time => $"{time.TotalSeconds:0.##} s",
        IEnumerable<object> list when ShortensLists && list.Count() > MostListed =>
            string.Join(", ", list.Take(MostListed)) + " …",
        IEnumerable<object> list => string.Join(", ", list),
        _ => value.ToString()!,
    };
}
