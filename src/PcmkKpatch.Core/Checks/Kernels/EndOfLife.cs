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
    private readonly Dictionary<(string Kind, string Name), DateOnly> _ends;

    private EndOfLife(Dictionary<(string Kind, string Name), DateOnly> ends) => _ends = ends;

    public static EndOfLife Empty { get; } = new([]);

    /// <summary>Reads lines like "kernel RELEASE 2027-05-31" and "patch MODULE 2027-05-31".</summary>
    /// <returns>Null if any line is wrong. Then <paramref name="error"/> says which, and what to write.</returns>
    public static EndOfLife? Parse(string text, out string? error)
    {
        var ends = new Dictionary<(string, string), DateOnly>();
        error = ListFile.Read(text, Head, IsEntry, words => Add(words, ends));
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
        .Where(line => line.Key.Kind == Kernel && Means(line.Key.Name, release))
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
        bool IsUsed((string Kind, string Name) line) =>
            line.Kind == Kernel ? kernels.Exists(release => Means(line.Name, release)) : patches.Contains(line.Name);
        var unused = _ends.Keys.Where(line => !IsUsed(line)).Select(line => line.Name).ToList();
        if (kernels.Count == 0 || unused.Count == 0)
            yield break;
        var severity = unused.Count == _ends.Count ? Severity.Warning : Severity.Note;
        yield return Catalogue.EndOfLifeUnused.With(unused) with { Severity = severity };
    }

    // Vendors leave out the architecture, and sometimes the distribution: 5.14.0-427.13.1.el9_4, 5.14.0-427.13.1.
    private static bool Means(string name, string release) => release.StartsWith(name, StringComparison.Ordinal)
        && release.AsSpan(name.Length) is [] or ['.' or '-' or '+', >= 'a' and <= 'z', ..];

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

    private static bool IsEntry(string[] words) => words is [_, _, [>= '0' and <= '9', ..]]
        || Array.Exists(words, word => word.Contains('-', StringComparison.Ordinal) && word.Count(c => c == '.') > 1)
        || (KindOf(words[0]) is not null && words is [_, var name, ..] && name.Any(char.IsAsciiDigit));

    private static string? KindOf(string word) => Array.Find([Kernel, Patch], kind => ListFile.Is(word, kind));

    private static string? Add(string[] words, Dictionary<(string, string), DateOnly> ends)
    {
        if (words is not [var word, var name, _, ..] || KindOf(word) is not { } kind)
        {
            return "write kernel or patch, then its release or module, then a date: "
                + "kernel 5.14.0-70.13.1.el9_0.x86_64 2027-05-31";
        }

        // A further column is a remark.
        if ((Dates.Read(string.Join(' ', words[2..]), out var problem) ?? Dates.Read(words[2], out _)) is not { } end)
            return $"{problem}. Write for example 2027-05-31";
        var key = (kind, kind == Patch ? ModuleOf(name) : ReleaseOf(name));
        return ends.TryAdd(key, end) || ends[key] == end ? null : $"{AdminText.Quote(name)} is listed with two dates";
    }

    // The name of a package or a file means its release: kernel-core-5.14.0-…, vmlinuz-5.14.0-….
    private static string ReleaseOf(string name) =>
        Array.Find(["kernel-core-", "kernel-", "vmlinuz-", "linux-image-"], prefix => name.StartsWith(
            prefix, StringComparison.Ordinal) && KernelRelease.Parse(name[prefix.Length..]) is not null) is { } found
            ? name[found.Length..]
            : name;

    private static string ModuleOf(string name) =>
        PatchPackage.ModuleIn(name.EndsWith(".ko", StringComparison.Ordinal) ? name[..^3] : name);
}
