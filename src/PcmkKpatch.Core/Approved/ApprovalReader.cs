namespace PcmkKpatch.Core.Approved;

/// <summary>
/// Reads an approved file. You may have edited it, so the order of its lines, spaces, letter case of its keywords and
/// comments do not count. Its last line shows that it is complete. Its words become arguments of dnf.
/// </summary>
public sealed class ApprovalReader
{
    private const string Kinds = "cluster, since, kernel, patch, rejected, package or end";

    private readonly Dictionary<string, string> _seen = [];
    private readonly List<ApprovedPatch> _rejected = [];
    private readonly List<InstalledPackage> _packages = [];
    private Approval _approval = new() { Since = default, Kernel = "" };

    private ApprovalReader()
    {
    }

    /// <returns>The file, or what is wrong in which line.</returns>
    public static Fact<Approval> Read(string text)
    {
        var (reader, number, last) = (new ApprovalReader(), 0, 1);
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            number++;
            var words = line.ToString().Split('#')[0].Replace('\ufeff', ' ')
                .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length == 0)
                continue;
            last = number;
            if (reader.Add(words[0].ToLowerInvariant(), words[1..]) is { } problem)
                return Fact.Unknown<Approval>($"line {number}: {problem}");
        }

        return reader.FindMissing() is { } missing
            ? Fact.Unknown<Approval>($"line {last}: {missing}")
            : Fact.Known(reader._approval with { Rejected = reader._rejected, Packages = reader._packages });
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
        _approval.Patch is { } patch && _rejected.Exists(bad => bad.Build == patch.Build)
            ? $"{patch.Name} is both approved and rejected"
            : null;

    private string? Take(string kind, string[] words)
    {
        switch (kind, words)
        {
            case ("cluster", _):
                _approval = _approval with { Cluster = PlainText.Clean(string.Join(' ', words), 60) };
                return null;
            case ("since", _) when ReadMoment(words) is { Year: < 9000 } since:
                _approval = _approval with { Since = since };
                return null;
            case ("kernel", [var release]) when KernelRelease.IsPlain(release):
                _approval = _approval with { Kernel = release };
                return null;
            case ("patch", _) when ReadPatch(words) is { } patch:
                _approval = _approval with { Patch = patch };
                return null;
            case ("rejected", _) when ReadPatch(words) is { } patch:
                _rejected.Add(patch);
                return null;
            case ("package", [var name, var version, var architecture]) when words.All(InstalledPackage.IsName):
                _packages.Add(new(name, version is ['0', ':', .. var rest] ? rest : version, architecture));
                return null;
            case ("patch", [var none]) when ListFile.Is(none, "none"):
            case ("end", []):
                return null;
            default:
                return DescribeForm(kind);
        }
    }

    private static string DescribeForm(string kind) => kind switch
    {
        "since" => "write a time such as: since 2027-01-31T22:15:00Z",
        "kernel" => "write: kernel RELEASE",
        "patch" => "write: patch NAME BUILD-ID [PACKAGE], or: patch none",
        "rejected" => "write: rejected NAME BUILD-ID",
        "package" => "write: package NAME VERSION ARCHITECTURE",
        _ => $"a line must begin with {Kinds}",
    };

    // A day alone begins at midnight, UTC.
    private static DateTimeOffset? ReadMoment(string[] words) =>
        words is [var word] ? CibText.Moment(word) ?? CibText.Moment($"{word}T00:00:00Z") : null;

    private static ApprovedPatch? ReadPatch(string[] words) =>
        words is [var name, { Length: >= 8 } build, ..] and { Length: <= 3 }
        && words.All(InstalledPackage.IsName) && build.All(char.IsAsciiHexDigit)
            ? new(name, build.ToLowerInvariant(), words.ElementAtOrDefault(2))
            : null;
}
