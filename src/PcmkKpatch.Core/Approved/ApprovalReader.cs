namespace PcmkKpatch.Core.Approved;

/// <summary>
/// Reads an approved file. You may have edited it, so the order of its lines, spaces, letter case of its keywords and
/// comments do not count. Its last line shows that it is complete. Its words become arguments of dnf.
/// </summary>
public sealed class ApprovalReader
{
    private const string Kinds = "cluster, since, kernel, patch, rejected, package or end";

    // A node has a few thousand packages.
    private const int MostLines = 100_000;

    private readonly string? _running;
    private readonly Dictionary<string, string> _seen = [];
    private readonly HashSet<string> _rejectedBuilds = [];
    private readonly List<ApprovedPatch> _rejected = [];
    private readonly List<InstalledPackage> _packages = [];
    private Approval _approval = new() { Since = default, Kernel = "" };

    private ApprovalReader(string? running) => _running = running;

    /// <param name="text">The file's content.</param>
    /// <param name="running">The kernel of the node that is to follow it. Null for a file that we wrote.</param>
    /// <returns>The file, or what is wrong in which line.</returns>
    public static Fact<Approval> Read(string text, string? running = null) =>
        Fact.Try(() => new ApprovalReader(running).ReadRows(text));

    private Approval ReadRows(string text)
    {
        var last = 1;
        foreach (var row in Rows.Read(text, MostLines))
        {
            last = row.Line;
            var words = string.Join(' ', row.Cells).Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words is [var kind, .. var values] && Add(kind.ToLowerInvariant(), values) is { } problem)
                throw Rows.Refuse(last, problem);
        }

        return FindMissing() is { } missing
            ? throw Rows.Refuse(last, missing)
            : _approval with { Rejected = _rejected, Packages = _packages };
    }

    private string? FindMissing()
    {
        if (!_seen.ContainsKey("end"))
            return "the file is cut off here: its last line must be \"end\"";
        return ((string[])["since", "kernel", "patch"]).FirstOrDefault(kind => !_seen.ContainsKey(kind)) is { } kind
            ? $"no line before the end begins with \"{kind}\""
            : null;
    }

    private string? Add(string kind, string[] words)
    {
        var line = string.Join(' ', words.Prepend(kind));
        if (_seen.Count == 0)
        {
            _seen[kind] = line;
            return line == Approval.Head ? null : $"this version only knows files that begin with: {Approval.Head}";
        }

        if (_seen.ContainsKey("end"))
            return "nothing may follow the line \"end\"";
        var key = (kind, words) switch
        {
            ("package", [var name, _, var architecture]) => $"{name}.{architecture}",
            ("rejected", _) => line,
            _ => kind,
        };
        if (_seen.TryAdd(key, line))
            return Take(kind, words) ?? FindContradiction();
        return _seen[key] == line ? null : $"it contradicts the line: {PlainText.Clean(_seen[key], 200)}";
    }

    private string? FindContradiction() =>
        _approval.Patch is { } patch && _rejectedBuilds.Contains(patch.Build)
            ? $"{patch.Name} is both approved and rejected"
            : null;

    private string? Take(string kind, string[] words)
    {
        switch (kind, words)
        {
            case ("cluster", _):
                _approval = _approval with { Cluster = PlainText.Clean(string.Join(' ', words), 60) };
                return null;
            case ("since", _):
                var since = TypedTime.Fixed(string.Join(' ', words), out var problem);
                _approval = _approval with { Since = since ?? default };
                return problem;
            case ("kernel", [var word]) when KernelNames.Read(word) is { } name:
                var release = _running is null ? name : KernelNames.Complete(name, _running);
                _approval = _approval with { Kernel = release ?? "" };
                return release is not null
                    ? null
                    : $"{name} can never match a kernel of this node, which runs {_running}. Write the whole release";
            case ("patch", _) when ReadPatch(words) is { } patch:
                _approval = _approval with { Patch = patch };
                return null;
            case ("rejected", _) when ReadPatch(words) is { } patch:
                _rejected.Add(patch);
                _rejectedBuilds.Add(patch.Build);
                return null;
            case ("package", [var name, var version, var architecture]) when words.All(InstalledPackage.IsName):
                _packages.Add(new(name, version is ['0', ':', .. var rest] ? rest : version, architecture));
                return null;
            case ("patch", [var none]) when Table.Is(none, "none"):
            case ("end", []):
                return null;
            default:
                return DescribeForm(kind);
        }
    }

    private static string DescribeForm(string kind) => kind switch
    {
        "kernel" => "write: kernel RELEASE",
        "patch" => "write: patch NAME BUILD-ID [PACKAGE], or: patch none",
        "rejected" => "write: rejected NAME BUILD-ID",
        "package" => "write: package NAME VERSION ARCHITECTURE",
        _ => $"a line must begin with {Kinds}",
    };

    private static ApprovedPatch? ReadPatch(string[] words) =>
        words is [var name, { Length: >= 8 } build, ..] and { Length: <= 3 }
        && words.All(InstalledPackage.IsName) && build.All(char.IsAsciiHexDigit)
            ? new(name, build.ToLowerInvariant(), words.ElementAtOrDefault(2))
            : null;
}
