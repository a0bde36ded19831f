using System.Globalization;
using System.Text;

namespace PcmkKpatch.Host;

/// <summary>
/// Each candidate has a folder with its id as the name. It has the copy, a file for each mark, and the file "seen" with
/// the time. That one is written last, so a folder without it does not count.
/// </summary>
/// <param name="root">The folder of these folders.</param>
internal sealed class Candidates(string root = Paths.Candidates) : ICandidates
{
    /// <summary>The id of the nvpair that names what you have expedited.</summary>
    public const string ExpeditedId = "pcmk-kpatch-expedited";

    /// <summary>The same for the patch that need not wait for a window.</summary>
    public const string UrgentId = "pcmk-kpatch-urgent";

    private const string Seen = "seen";
    private const string ApprovedFile = "approved";

    public DateTimeOffset Now => DateTimeOffset.UtcNow;

    // It decides what root installs.
    public Fact<Approval> ReadApproved(string path) => RootOnly.Problem(path) is { } problem
        ? Fact.Unknown<Approval>(problem)
        : ReadFile(path, () => SysFile.Line("/proc/sys/kernel/osrelease"));

    public IReadOnlyList<Candidate> ReadKept() =>
        Guard<Candidate[]>(() => Directory.Exists(root) ? [.. Directory.GetDirectories(root).SelectMany(Read)] : []);

    public void Keep(PatchModule patch) => Guard(() =>
    {
        using var scratch = patch.Package is null ? null : new ScratchFolder();
        var file = scratch is null ? patch.Path : Packages.Extract(patch, scratch);
        return SysKernel.Open(file) is PatchChoice.Found(var copy) && copy.IsBuild(patch.BuildId)
            && Write(patch.BuildId, Path.GetFileName(file), path => Files.Copy(file, path, Files.ForRoot));
    });

    public void Keep(Approval approval)
    {
        Guard(() => Write(approval.Digest, ApprovedFile, path => Files.WriteNew(path, approval.Text)));
        // The next self-check finds out what this file would install.
        Files.Delete(Paths.SelfChecked);
    }

    public void Mark(string id, CandidateMark mark) => Files.WriteDurably(Path.Combine(FolderOf(id), mark.Word()), []);

    public void Forget(string id) => Guard(() => Delete(FolderOf(id)));

    public string? ReadExpedited() => CibAdmin.QueryOwn(ExpeditedId);

    public UrgentPatch? ReadUrgent() => UrgentPatch.Parse(CibAdmin.QueryOwn(UrgentId));

    public IReadOnlyDictionary<string, string> ReadDigests() => NodeAttributes.Parse(
        Tool.TryRun("attrd_updater", ["--query", "--all", "--name", AttributeNames.Approved]).Output);

    public void PublishDigests(string text) => NodeAttributes.PublishPrivately(AttributeNames.Approved, text);

    public PatchModule? FindInstalled(string build, string release) => new PatchCopies().FindInstalled(build, release);

    private static Fact<Approval> ReadFile(string path, Func<string>? readRunning = null) =>
        Fact.Try(() => (Text: Files.ReadText(path), Running: readRunning?.Invoke())).IsKnown(out var read, out var why)
            ? ApprovalReader.Read(read.Text, read.Running)
            : Fact.Unknown<Approval>(why);

    // A damaged one is seen anew, so it only waits longer.
    private static Candidate[] Read(string folder)
    {
        var time = Files.ReadIfThere(Path.Combine(folder, Seen), Files.ReadSmall);
        if (!DateTimeOffset.TryParseExact(time?.Trim(), "O", CultureInfo.InvariantCulture, default, out var seen))
            return [];
        var module = Directory.GetFiles(folder, "*.ko").Select(SysKernel.Open).OfType<PatchChoice.Found>();
        var candidate = new Candidate(Path.GetFileName(folder), seen)
        {
            Patch = module.FirstOrDefault()?.Module,
            Approval = ReadFile(Path.Combine(folder, ApprovedFile)).OrNull(),
            Marks = [.. Enum.GetValues<CandidateMark>().Where(mark => File.Exists(Path.Combine(folder, mark.Word())))],
        };
        return (candidate.Patch?.BuildId ?? candidate.Approval?.Digest) == candidate.Id ? [candidate] : [];
    }

    private static bool Delete(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        return true;
    }

    private bool Write(string id, string name, Action<string> write)
    {
        var folder = FolderOf(id);
        Delete(folder);
        RootOnly.CreateFolder(root);
        RootOnly.CreateFolder(folder);
        write(Path.Combine(folder, name));
        Files.WriteDurably(Path.Combine(folder, Seen), Encoding.UTF8.GetBytes($"{Now:O}\n"));
        Posix.SyncFolder(root);
        return true;
    }

    // A build id comes from a module file, which may contain anything.
    private string FolderOf(string id) => id.Length is > 0 and <= 128 && id.All(char.IsAsciiHexDigit)
        ? Path.Combine(root, id)
        : throw new ToolFailedException(root, null, "a patch without a build id cannot wait for min_age");

    private T Guard<T>(Func<T> use) => Fact.Try(use).IsKnown(out var result, out var why)
        ? result
        : throw new ToolFailedException(root, null, why);
}
