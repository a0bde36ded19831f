using System.Globalization;

namespace PcmkKpatch.Core.Checks;

/// <summary>Can the reboot into a newer kernel wait?</summary>
public enum RebootAnswer
{
    /// <summary>It cannot be determined. Never take this for a yes.</summary>
    Unknown,

    /// <summary>The live patches are enough for now.</summary>
    Wait,

    /// <summary>A reboot is needed in the next patch cycle.</summary>
    Reboot,
}

/// <summary>The CVEs that a package fixes according to its changelog.</summary>
/// <param name="Package">The package with its version.</param>
/// <param name="Newest">The date of the newest entry.</param>
/// <param name="Ids">The CVEs, newest first.</param>
public sealed record PackageCves(string Package, DateOnly Newest, IReadOnlyList<string> Ids);

/// <summary>What the answer follows from.</summary>
public sealed record RebootView
{
    public required KernelView Running { get; init; }

    /// <summary>
    /// The newest installed kernel that can replace the running one. A known null means that there is none.
    /// </summary>
    public required Fact<string?> Newer { get; init; }

    /// <summary>
    /// A newer kernel that dnf offers. It is only read if none is installed. A known null means that there is none.
    /// </summary>
    public required Fact<string?> Offered { get; init; }

    /// <summary>The CVEs of the running kernel.</summary>
    public required Fact<PackageCves> OfRunning { get; init; }

    /// <summary>The CVEs of the newer kernel. It is not read if there is none.</summary>
    public required Fact<PackageCves> OfNewer { get; init; }

    /// <summary>The CVEs of the live patches in force.</summary>
    public required Fact<IReadOnlyList<string>> OfPatches { get; init; }

    /// <summary>A newer live patch must be loaded. It may fix more CVEs.</summary>
    public required bool IsPatchDue { get; init; }

    public required Fact<EndOfLife> EndOfLife { get; init; }

    /// <summary>The administrator's table. Null if there is none.</summary>
    public required Fact<CveSeverities>? Severities { get; init; }
}

/// <summary>
/// Whether a node's reboot can wait, and what is known about it. The open CVEs are those of the newer kernel's
/// changelog, without those of the running kernel and of the live patches in force. A changelog can be cut, and not
/// every fix has a CVE, so this is never the whole truth.
/// </summary>
/// <param name="Answer">The answer.</param>
/// <param name="Why">The reason, with the source.</param>
public sealed record RebootNeed(RebootAnswer Answer, string Why)
{
    private const string Table = "/etc/pcmk-kpatch/cve-severities";
    private const int MostPublished = 10;
    private const int LongestWhy = 300;
    private const string DateFormat = "yyyy-MM-dd";

    /// <summary>The newer kernel. Null if none is installed, or if that is not known.</summary>
    public string? Newer { get; init; }

    /// <summary>How many CVEs are open. Null if that is not known.</summary>
    public int? Open { get; init; }

    /// <summary>The first of them, the most severe ones first.</summary>
    public IReadOnlyList<string> Cves { get; init; } = [];

    /// <summary>The package in whose changelog they are.</summary>
    public string? Source { get; init; }

    /// <summary>The date of the newest entry in that changelog.</summary>
    public DateOnly? SourceDate { get; init; }

    /// <summary>The node has changed its kernel or patch since. It finds a new answer within minutes.</summary>
    public bool IsOutdated { get; private init; }

    /// <summary>Finds the answer for a node.</summary>
    public static RebootNeed Check(RebootView view, DateOnly today)
    {
        var need = CheckOpen(view);
        var release = view.Running.Release;
        // Only the newer kernel gets the next fixes.
        if (need.Newer is not null && view.Running.Support is { State: SupportState.Unsupported, Why: var reason })
        {
            var why = $"live patches for {release} are not supported ({reason})";
            need = need with { Answer = RebootAnswer.Reboot, Why = why };
        }

        if (!view.EndOfLife.IsKnown(out var ends, out var unknown))
        {
            var isNeeded = need.Answer == RebootAnswer.Reboot;
            return isNeeded ? need : need with { Answer = RebootAnswer.Unknown, Why = unknown };
        }

        return ends.OfKernel(release) is { } end && end < today
            ? need with { Answer = RebootAnswer.Reboot, Why = $"the support of {release} ended on {Date(end)}" }
            : need;
    }

    /// <summary>What a node published. The answer is unknown if it is about another kernel or patch.</summary>
    public static RebootNeed Of(NodeView node)
    {
        if (node.Published(AttributeNames.Reboot) is not { } text)
            return new(RebootAnswer.Unknown, "the node has not checked it yet");
        return Parse(text, node[AttributeNames.Kernel], node[AttributeNames.Patch])
            ?? new(RebootAnswer.Unknown, "the node has not checked it since its kernel or live patch changed")
            {
                IsOutdated = true,
            };
    }

    /// <summary>The text for the attribute.</summary>
    /// <param name="running">The kernel that was checked.</param>
    public string TextOf(KernelView running)
    {
        string?[] words =
        [
            Answer.Word(),
            $"kernel={CibText.Escape(running.Release)}",
            $"patch={CibText.Escape(running.InForce)}",
            Newer is null ? null : $"newer={CibText.Escape(Newer)}",
            Open is null ? null : $"open={Open.Value}",
            Cves.Count == 0 ? null : $"cves={CibText.List(Cves.Take(MostPublished))}",
            Source is null ? null : $"source={CibText.Escape(Source)}",
            SourceDate is null ? null : $"date={Date(SourceDate.Value)}",
            $"why={CibText.Escape(CibText.Clip(Why, LongestWhy))}",
        ];
        return string.Join(' ', words.OfType<string>());
    }

    // Null if the text is not about that kernel and patch, or if this version cannot read it.
    private static RebootNeed? Parse(string text, string kernel, string patch)
    {
        var all = text.Split(' ');
        var words = new CibWords(all);
        if (words.Text("kernel") != kernel || words.Text("patch") != patch)
            return null;
        var answer = Enum.GetValues<RebootAnswer>().FirstOrDefault(answer => answer.Word() == all[0]);
        var isCount = int.TryParse(words.Text("open"), NumberStyles.None, CultureInfo.InvariantCulture, out var open);
        var isDate = DateOnly.TryParseExact(words.Text("date"), DateFormat, out var date);
        return new RebootNeed(answer, words.Text("why") ?? "")
        {
            Newer = words.Text("newer"),
            Open = isCount ? open : null,
            Cves = words.List("cves"),
            Source = words.Text("source"),
            SourceDate = isDate ? date : null,
        };
    }

    private static RebootNeed CheckOpen(RebootView view)
    {
        if (!view.Newer.IsKnown(out var newer, out var unknown))
            return new(RebootAnswer.Unknown, unknown);
        if (newer is null)
            return CheckOffered(view.Offered);
        var need = new RebootNeed(RebootAnswer.Unknown, "") { Newer = newer };
        if (!view.OfNewer.IsKnown(out var fixedByNewer, out unknown))
            return need with { Why = unknown };
        need = need with { Source = fixedByNewer.Package, SourceDate = fixedByNewer.Newest };
        if (fixedByNewer.Ids.Count == 0)
            return need with { Why = $"the changelog of {need.SourceWords} names no CVEs" };
        if (!view.OfRunning.IsKnown(out var fixedByRunning, out unknown))
            return need with { Why = unknown };
        IReadOnlyList<string> patched = view.OfPatches.IsKnown(out var ofPatches, out _) ? ofPatches : [];
        var open = fixedByNewer.Ids.Except(fixedByRunning.Ids).Except(patched).ToList();
        return open.Count == 0
            ? need with { Answer = RebootAnswer.Wait, Open = 0, Why = $"no open CVE is known from {need.SourceWords}" }
            : need.Weigh(open, view);
    }

    // You may have excluded kernels from updates.
    private static RebootNeed CheckOffered(Fact<string?> offered)
    {
        if (!offered.IsKnown(out var kernel, out var unknown))
            return new(RebootAnswer.Unknown, $"it is unknown whether there is a newer kernel: {unknown}");
        return kernel is null
            ? new(RebootAnswer.Wait, "no newer kernel is installed")
            : new(RebootAnswer.Unknown, $"{kernel} is available, but not installed, so its CVEs are not known");
    }

    // Severities decide, because the kernel team gives a CVE number to nearly every fix.
    private RebootNeed Weigh(List<string> open, RebootView view)
    {
        var need = this with { Open = open.Count, Cves = open };
        var count = $"{Count(open.Count)} known from {SourceWords}";
        if (view.Severities is null)
            return need with { Why = $"{count}, and there is no {Table} with their severities" };
        if (!view.Severities.IsKnown(out var severities, out var unknown))
            return need with { Why = $"{count}, and their severities are not: {unknown}" };
        need = need with { Cves = [.. open.OrderByDescending(severities.Find)] };
        var severe = open.Where(cve => severities.Find(cve) >= CveSeverity.Important).ToList();
        if (severe.Count == 0)
        {
            return open.Find(cve => severities.Find(cve) is null) is { } missing
                ? need with { Why = $"{count}, and {Table} does not list {missing}" }
                : need with { Answer = RebootAnswer.Wait, Why = $"{count}, and none is important or critical" };
        }

        var worst = $"{count}, and {need.Cves[0]} is {severities.Find(need.Cves[0])?.Word()}";
        if (view.IsPatchDue)
            return need with { Why = $"{worst}, but a live patch is due that may fix it" };
        return view.OfPatches.IsKnown(out _, out unknown)
            ? need with { Answer = RebootAnswer.Reboot, Why = worst }
            : need with { Why = $"{worst}, but the live patch in force may fix it: {unknown}" };
    }

    private string SourceWords => $"{Source} ({Date(SourceDate!.Value)})";

    private static string Count(int cves) => cves == 1 ? "1 open CVE is" : $"{cves} open CVEs are";

    private static string Date(DateOnly date) => date.ToString(DateFormat);
}
