namespace PcmkKpatch.Core.Checks;

/// <summary>
/// Until when the vendors support kernels and patches. Your dates override the estimate of
/// <see cref="PatchSupply"/>.
/// </summary>
public sealed class EndOfLife
{
    /// <summary>The line that names the format.</summary>
    public const string Head = "end-of-life 1";

    public const string File = "/etc/pcmk-kpatch/end-of-life";

    /// <summary>You are reminded this long before the end.</summary>
    internal const int SoonDays = 30;

    private const string Kernel = "kernel";
    private const string Patch = "patch";

    // "Sunday 31 May 2020".
    private const int MostWordsOfDate = 4;
    private const int MostColumns = 20;

    private static readonly Table s_table = new(
        Head, [Kernel, Patch], ["kind", "type"], ["name", "release", "version", "module", Kernel],
        ["end", "ends", "EOL", "until", "last day", "expires"]);

    private readonly Dictionary<(string Kind, string Name), DateOnly> _ends;

    private EndOfLife(Dictionary<(string Kind, string Name), DateOnly> ends) => _ends = ends;

    public static EndOfLife Empty { get; } = new([]);

    /// <summary>Reads lines like "kernel RELEASE 2027-05-31" and "patch MODULE 2027-05-31".</summary>
    /// <returns>Null if any line is wrong. Then <paramref name="error"/> says which, and what to write.</returns>
    public static EndOfLife? Parse(string text, out string? error)
    {
        var ends = new Dictionary<(string, string), DateOnly>();
        error = s_table.Read(text, cells => Add(cells, ends));
        return error is null ? new EndOfLife(ends) : null;
    }

    /// <summary>Checks the kernels and patches that the nodes publish.</summary>
    public static IEnumerable<Issue> Check(Fact<EndOfLife> table, ClusterView view, DateOnly today)
    {
        if (!table.IsKnown(out var known, out var unknown))
            return [Catalogue.EndOfLifeUnknown.With(unknown)];
        return view.Nodes.SelectMany(node => known.Check(node, today)).Concat(known.CheckNames(view));
    }

    /// <summary>The last day of support for a kernel. Null if the file does not say.</summary>
    public DateOnly? OfKernel(string release) => _ends
        .Where(line => line.Key.Kind == Kernel && KernelNames.Means(line.Key.Name, release))
        .OrderByDescending(line => line.Key.Name.Length).Select(line => (DateOnly?)line.Value).FirstOrDefault();

    /// <summary>The last day of support for a patch. Null if the file does not say.</summary>
    public DateOnly? OfPatch(string module) => _ends.TryGetValue((Patch, module), out var end) ? end : null;

    private IEnumerable<Issue> Check(NodeView node, DateOnly today)
    {
        var kernel = node[AttributeNames.Kernel];
        if (Describe(OfKernel(kernel), today) is { } ofKernel)
            yield return Report(Catalogue.KernelEndOfLife, kernel, node, ofKernel);
        foreach (var patch in node[AttributeNames.Patch].Split(' '))
        {
            if (Describe(OfPatch(patch), today) is { } ofPatch)
                yield return Report(Catalogue.PatchEndOfLife, patch, node, ofPatch);
        }
    }

    // A misspelt name would silently end the reminders. But the file may also be ready for the next kernel.
    private IEnumerable<Issue> CheckNames(ClusterView view)
    {
        var kernels = view.Nodes.SelectMany(node => (string[])[
            node[AttributeNames.Kernel], node[AttributeNames.NextKernel]]).Where(name => name.Length > 0).ToList();
        var patches = view.Nodes.SelectMany(node => node[AttributeNames.Patch].Split(' ')).ToList();
        bool IsUsed((string Kind, string Name) line) => line.Kind == Kernel
            ? kernels.Exists(release => KernelNames.Means(line.Name, release))
            : patches.Contains(line.Name);
        var unused = _ends.Keys.Where(line => !IsUsed(line)).Select(line => line.Name).ToList();
        if (kernels.Count == 0 || unused.Count == 0)
            yield break;
        var severity = unused.Count == _ends.Count ? Severity.Warning : Severity.Note;
        yield return Catalogue.EndOfLifeUnused.With(unused) with { Severity = severity };
    }

    private static Issue Report(IssueKind kind, string name, NodeView node, (string Words, bool IsOver) end) =>
        kind.With(name, node.Name, end.Words) with
        {
            Node = node.Name,
            Severity = end.IsOver ? Severity.Warning : Severity.Note,
        };

    // Null if the support lasts for longer than a month.
    private static (string Words, bool IsOver)? Describe(DateOnly? end, DateOnly today)
    {
        if (end is not { } last || today.AddDays(SoonDays) < last)
            return null;
        var isOver = today > last;
        var date = last.ToString("yyyy-MM-dd");
        return (isOver ? $"ended on {date}" : $"ends on {date}", isOver);
    }

    private static string? Add(string[] cells, Dictionary<(string, string), DateOnly> ends)
    {
        if (cells is not [var word, [_, ..] name, _, ..] || Names.Find(word, [Kernel, Patch]) is not { } kind)
        {
            return $"{AdminText.Quote(string.Join(' ', cells))}: write kernel or patch, then its release or module, "
                + "then a date: kernel 5.14.0-70.13.1.el9_0.x86_64 2027-05-31";
        }

        var key = kind == Patch ? ModuleOf(name) : KernelNames.Read(name)?.ToLowerInvariant();
        if (key is null || !InstalledPackage.IsName(key) || Dates.Read(name, out _) is not null)
            return $"{AdminText.Quote(name)} is no {kind}. Write its name as pcmk-kpatch status shows it";
        if (ReadDate(cells[2..], out var remarks) is not { } end)
        {
            _ = Dates.Read(Dates.WithoutTime(cells[2]), out var problem);
            return $"{problem}. Write for example 2027-05-31";
        }

        // A date in another column or early in a remark may be the one that you mean.
        var near = remarks[..Math.Min(remarks.Length, MostColumns)];
        var others = near.Select((_, at) => ReadDate(near[at..], out var _));
        if (others.FirstOrDefault(date => date is not null && date != end) is { } other)
        {
            return $"the end can be {Dates.Write(end)} or {Dates.Write(other)}. Write the titles Kind, Name and End "
                + "above the columns, or a # before a remark";
        }

        return ends.TryAdd((kind, key), end) || ends[(kind, key)] == end
            ? null
            : $"{AdminText.Quote(name)} is listed with {Dates.Write(ends[(kind, key)])} and with {Dates.Write(end)}";
    }

    // A typed date may have several words.
    private static DateOnly? ReadDate(string[] cells, out string[] rest)
    {
        for (var count = 1; count <= Math.Min(cells.Length, MostWordsOfDate); count++)
        {
            rest = cells[count..];
            var text = string.Join(' ', cells[..count]);
            if (text.Any(char.IsAsciiDigit) && Dates.Read(Dates.WithoutTime(text), out _) is { } date)
                return date;
        }

        rest = [];
        return null;
    }

    private static string ModuleOf(string name) =>
        PatchPackage.ModuleIn(name.EndsWith(".ko", StringComparison.Ordinal) ? name[..^3] : name);
}
