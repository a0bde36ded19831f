using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace PcmkKpatch.Packaging;

/// <summary>Which packages dnf sees, beside the installed ones.</summary>
internal enum DnfView
{
    /// <summary>
    /// What the repositories have now. Red Hat's let dnf use its metadata for a day, and then each node would see a new
    /// package at another time.
    /// </summary>
    Current,

    /// <summary>The same, but only your version locks hold, and not your exclusions.</summary>
    WithoutExclusions,

    /// <summary>The metadata that dnf has, however old it is. Nothing is downloaded.</summary>
    Cached,

    /// <summary>No repository, as when files are installed.</summary>
    Files,
}

/// <summary>
/// One view of dnf 4, through its API: ask-dnf.py loads it once, and answers all questions from it. It has your
/// settings and plugins. Your exclusions never hide a live patch, because they only keep it out of "dnf upgrade".
/// </summary>
internal sealed class DnfSession : IDisposable
{
    private const string Script = "ask-dnf.py";
    private const string CacheOnly = "--cacheonly";
    private const int MostTries = 20;

    private readonly ScratchFolder _scratch;
    private readonly string[] _command;
    private readonly TimeSpan _deadline;
    private ToolDialog _dialog;

    /// <summary>Returns at once. dnf loads its metadata meanwhile.</summary>
    /// <param name="view">What dnf sees.</param>
    /// <param name="deadline">How long each answer may take.</param>
    /// <param name="waitsForLocks">If false, it only waits for a query, and fails if dnf changes something.</param>
    /// <exception cref="ToolFailedException">dnf 4 is not installed.</exception>
    public DnfSession(DnfView view, TimeSpan deadline, bool waitsForLocks = true)
    {
        var python = FindInterpreter();
        (_scratch, _deadline) = (new ScratchFolder(), deadline);
        using var script = new StreamReader(typeof(DnfSession).Assembly.GetManifestResourceStream(Script)!);
        Files.WriteNew(_scratch.At(Script), script.ReadToEnd());
        string[] options = view switch
        {
            DnfView.Current => [],
            DnfView.WithoutExclusions => ["--disableexcludes"],
            DnfView.Cached => [CacheOnly],
            DnfView.Files => ["--norepos", "--disableexcludes"],
        };
        _command = [.. python, _scratch.At(Script), .. options, .. waitsForLocks ? [] : (string[])["--exit-on-lock"]];
        _dialog = Start();
    }

    /// <summary>The kernels of the same kind as that one, with all that belongs to them.</summary>
    public DnfKernels ListKernels(string running)
    {
        var package = new KernelPackage(running);
        var since = package.IsNamedLikeRelease ? KernelRelease.BaseOf(running) : null;
        var question = new ListQuestion(running, package.Name, new KernelModules().ReadLoaded(), since);
        return new DnfKernels(running, Ask(question, DnfJson.Default.DnfList));
    }

    public DnfSources ListSources() => Ask(new DnfQuestion("list_sources"), DnfJson.Default.DnfSources);

    public DnfOffers LookUp(IEnumerable<InstalledPackage> packages) =>
        Ask(new PackagesQuestion("look_up", [.. packages]), DnfJson.Default.DnfOffers);

    /// <summary>What newer versions of these packages fix. Null if no advisory is about any of them.</summary>
    public IReadOnlyList<PackageFix>? ListFixes(IEnumerable<InstalledPackage> packages)
    {
        var found = Ask(new PackagesQuestion("list_fixes", [.. packages]), DnfJson.Default.DnfFixes);
        return found.HasAdvisories ? [.. found.Fixes.Select(fix => fix.ToFix())] : null;
    }

    /// <summary>Each package of the advisories with these ids, and of those about these CVEs.</summary>
    public IReadOnlyList<PackageFix> FindAdvisories(IReadOnlyList<string> ids) =>
        [.. Ask(new AdvisoriesQuestion(ids), DnfJson.Default.DnfFixes).Fixes.Select(fix => fix.ToFix())];

    /// <summary>What the names, advisories and CVEs of that question stand for.</summary>
    public DnfMatches Match(ResolveQuestion question) =>
        Ask(question with { Ask = "match" }, DnfJson.Default.DnfMatches);

    /// <summary>The newest versions that the question allows for these packages. The solver is not asked.</summary>
    public IReadOnlyList<DnfArrival> FindUpgrades(ResolveQuestion question, IReadOnlyList<InstalledPackage> packages) =>
        packages.Count == 0
            ? []
            : Ask(question with { Ask = "find_upgrades", Packages = packages }, DnfJson.Default.DnfUpgrades).Upgrades;

    public DnfTransaction Resolve(ResolveQuestion question) => Ask(question, DnfJson.Default.DnfTransaction);

    /// <summary>rpm's own test of what was resolved last, which includes the room on each file system.</summary>
    /// <exception cref="ToolFailedException">It has failed.</exception>
    public void Test() => Ask(new DnfQuestion("test"));

    /// <summary>
    /// Downloads exactly these versions, and moves each to its place if dnf trusts its signature. No key is imported.
    /// dnf does not know these places, so it never deletes the files.
    /// </summary>
    /// <param name="places">The path for each package. All are in one folder.</param>
    /// <param name="deadline">How long it may take.</param>
    /// <returns>Why dnf does not trust a package. Then none was kept. Null if it trusts all.</returns>
    public string? Download(IReadOnlyDictionary<InstalledPackage, string> places, TimeSpan deadline)
    {
        var folder = Path.GetDirectoryName(places.Values.First())!;
        var unfinished = Directory.CreateDirectory(Path.Combine(folder, "new"));
        try
        {
            var question = new DownloadQuestion([.. places.Keys], unfinished.FullName);
            var files = Ask(question, DnfJson.Default.DnfFiles, deadline).Files;
            if (files.FirstOrDefault(file => !file.Distrust.IsEmpty) is { } bad)
                return DescribeDistrust(bad);
            // After a power cut, a file in its place must be complete.
            Tool.Run("sync", ["--file-system", folder], deadline);
            foreach (var file in files)
                File.Move(Path.Combine(unfinished.FullName, file.Name), places[file.Id], overwrite: true);
            return null;
        }
        finally
        {
            unfinished.Delete(recursive: true);
        }
    }

    public void Dispose()
    {
        _dialog.Dispose();
        _scratch.Dispose();
    }

    /// <summary>The failure if a view of the cache has nothing to show.</summary>
    public static ToolFailedException NoMetadata() =>
        new("dnf", null, "it has no metadata of a repository, as after dnf clean") { IsMissing = true };

    /// <summary>Only this Python has dnf's modules: on RHEL 8, it is not python3.</summary>
    public static string[] FindInterpreter()
    {
        var dnf = Tool.Find("dnf") ?? throw new ToolFailedException("dnf", null, "not installed on this node");
        var line = File.ReadLines(dnf).FirstOrDefault("");
        return line.StartsWith("#!", StringComparison.Ordinal) && line.Contains("python", StringComparison.Ordinal)
            ? line[2..].Split(' ', StringSplitOptions.RemoveEmptyEntries)
            : throw new ToolFailedException(dnf, null, "it is not dnf 4, which is a Python script");
    }

    private static string DescribeDistrust(DnfFile file)
    {
        var why = file.Distrust.Contains("is not signed") ? ", which is not signed" : "";
        return file.Distrust.KeepAfter($"GPG check FAILED for {PackageId.Of(file.Id)}{why}", "dnf");
    }

    private ToolDialog Start() => new("dnf", _command[0], _command[1..]);

    private T Ask<T>(DnfQuestion question, JsonTypeInfo<T> type, TimeSpan? deadline = null) =>
        Parse(Ask(question, deadline), type);

    // The agent starts the worker and the self-check at the same moment. The query of the self-check holds the lock for
    // about a second, but after a failure, the worker would only ask again in five minutes.
    private string Ask(DnfQuestion question, TimeSpan? deadline = null)
    {
        var line = JsonSerializer.Serialize(question, question.GetType(), DnfJson.Default);
        for (var tries = 1; ; tries++)
        {
            var answer = _dialog.Ask(line, deadline ?? _deadline);
            if (!answer.StartsWith("{\"error\"", StringComparison.Ordinal))
                return answer;
            var failure = Parse(answer, DnfJson.Default.DnfFailure);
            if (failure.Error.Contains("but no cache"))
                throw NoMetadata();
            if (failure.LockedBy is not { } process)
                throw new ToolFailedException("dnf", null, failure.Error.KeepError("dnf"));
            // A process that has ended has no command line.
            var holder = Fact.Try(() => File.ReadAllText($"/proc/{process}/cmdline")).OrNull()?.Split('\0');
            if (tries == MostTries || (holder is [{ Length: > 0 }, ..] && !holder.Contains(CacheOnly)))
                throw new ToolFailedException("dnf", null, Dnf.DescribeLock(process));
            _dialog.Dispose();
            _dialog = Start();
        }
    }

    private static T Parse<T>(string answer, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(answer, type) ?? throw new JsonException("it is empty");
        }
        catch (JsonException e)
        {
            throw Tool.Unexpected("dnf", e.Message, exitCode: null);
        }
    }
}
