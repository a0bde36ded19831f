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

/// <summary>
/// What you can do about the answer. A node only publishes this word, because any member of the group haclient can
/// write its attributes, and root types what is shown.
/// </summary>
public enum RebootAdvice
{
    None,
    Refresh,
    Repositories,
    AskVendor,
    RateCves,
    InstallPatch,
    InstallKernel,
    Reboot,
}

/// <summary>
/// Whether a node's reboot can wait, and what is known about it. Not every fix has a CVE, so this is never the whole
/// truth.
/// </summary>
/// <param name="Answer">The answer.</param>
/// <param name="Why">The reason, with the source.</param>
public sealed record RebootNeed(RebootAnswer Answer, string Why)
{
    private const int MostPublished = 10;
    private const int LongestWhy = 600;
    private const string Yes = "yes";
    private const string DateFormat = "yyyy-MM-dd";

    /// <summary>The newer kernel. Null if none is installed, or if that is not known.</summary>
    public string? Newer { get; init; }

    /// <summary>How many CVEs are open. Null if that is not known.</summary>
    public int? Open { get; init; }

    /// <summary>The first of them, the most severe ones first.</summary>
    public IReadOnlyList<string> Cves { get; init; } = [];

    /// <summary>"dnf", or the package in whose changelog they are.</summary>
    public string? Source { get; init; }

    /// <summary>The date of dnf's metadata, or of the newest entry in that changelog.</summary>
    public DateOnly? SourceDate { get; init; }

    /// <summary>An important or critical CVE is open, or may be, and no live patch is expected for it.</summary>
    public bool HasSevereCves { get; init; }

    /// <summary>The last day with live patches for the running kernel: your date, or an estimate.</summary>
    public DateOnly? End { get; init; }

    /// <summary>The live patches for the running kernel have ended, or have probably ended.</summary>
    public bool HaveEnded { get; init; }

    /// <summary>The kernel that an update chooses. Null if that is the running one.</summary>
    public string? KernelToInstall { get; init; }

    public RebootAdvice Advice { get; init; }

    /// <summary>The node has changed its kernel or patch since. It finds a new answer within minutes.</summary>
    public bool IsOutdated { get; private init; }

    /// <summary>The answer with its reason and the first open CVEs.</summary>
    public string Sentence
    {
        get
        {
            var sentence = Answer switch
            {
                RebootAnswer.Wait => $"the reboot can wait: {Why}",
                RebootAnswer.Reboot => $"a reboot is needed: {Why}",
                _ => $"it is not known whether the reboot can wait: {Why}",
            };
            var shown = Cves.Take(MostPublished).ToList();
            var more = Open > shown.Count ? " …" : "";
            return shown.Count == 0 ? sentence : $"{sentence}. Open: {string.Join(", ", shown)}{more}";
        }
    }

    /// <summary>What to do on the node, with the command. Null if there is nothing to do.</summary>
    public string? NextStep => Catalogue.Describe(Advice, KernelToInstall);

    /// <summary>The sentence and the next step.</summary>
    public string Message => NextStep is { } step ? $"{Sentence}. To do: {step}" : Sentence;

    /// <summary>
    /// False if there is nothing to tell: no kernel is known to reboot into, and there is no sign of trouble. That
    /// includes a node whose kernels dnf does not manage.
    /// </summary>
    public bool IsWorthShowing =>
        Newer is not null || Open > 0 || (Answer != RebootAnswer.Wait && Advice != RebootAdvice.AskVendor);

    /// <summary>Finds the answer for a node.</summary>
    public static RebootNeed Check(RebootView view, DateOnly today) => new RebootDecision(view, today).Decide();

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
            HasSevereCves ? $"severe={Yes}" : null,
            End is null ? null : $"end={Date(End.Value)}",
            HaveEnded ? $"ended={Yes}" : null,
            KernelToInstall is null ? null : $"install={CibText.Escape(KernelToInstall)}",
            Advice == RebootAdvice.None ? null : $"advice={Advice.Word()}",
            $"why={CibText.Escape(CibText.Clip(Why, LongestWhy))}",
        ];
        return string.Join(' ', words.OfType<string>());
    }

    /// <summary>Reads <see cref="TextOf"/>. Null if the text is not about that kernel and patch.</summary>
    public static RebootNeed? Parse(string text, string kernel, string patch)
    {
        var all = text.Split(' ');
        var words = new CibWords(all);
        if (words.Text("kernel") != kernel || words.Text("patch") != patch)
            return null;
        var answer = Enum.GetValues<RebootAnswer>().FirstOrDefault(answer => answer.Word() == all[0]);
        var isCount = int.TryParse(words.Text("open"), NumberStyles.None, CultureInfo.InvariantCulture, out var open);
        DateOnly? Day(string key) => DateOnly.TryParseExact(words.Text(key), DateFormat, out var day) ? day : null;
        return new RebootNeed(answer, words.Text("why") ?? "")
        {
            Newer = words.Text("newer"),
            Open = isCount ? open : null,
            Cves = words.List("cves"),
            Source = words.Text("source"),
            SourceDate = Day("date"),
            HasSevereCves = words.Text("severe") == Yes,
            End = Day("end"),
            HaveEnded = words.Text("ended") == Yes,
            KernelToInstall = words.Text("install") is { } release && KernelRelease.IsPlain(release) ? release : null,
            Advice = EnumText.Parse<RebootAdvice>(words.Text("advice") ?? "") ?? RebootAdvice.None,
        };
    }

    private static string Date(DateOnly date) => date.ToString(DateFormat);
}
