using System.Text.RegularExpressions;

namespace PcmkKpatch.Support;

/// <summary>
/// Passes on only those words of a text that are known to be harmless (law 17): the words of our own messages, the
/// names that were learned, times, versions and small numbers. A reason or a log line may quote anything, and nothing
/// says which release has written it. So no text gets into an archive in another way.
/// </summary>
internal sealed partial class HarmlessText
{
    /// <summary>Stands for one or more words that were left out.</summary>
    public const string Gap = "***";

    // The words of the kernel, systemd and corosync that our own messages lack.
    private const string OtherWords =
        "livepatch enabling starting patching unpatching signaling remaining applying reverting tainting dereference "
        + "comm tainted trace running dead exited inactive activating deactivating deactivated successfully succeeded "
        + "starting stopping finished main consumed skipped generated transient static exit-code killed dumped "
        + "information provider corosync_votequorum ring votequorum highest expected nodeid qdevice quorate 2node "
        + "waitforall lastmanstanding activity knet udp addr localhost connected disconnected transport "
        + "jan feb mar apr may jun jul aug sep oct nov dec mon tue wed thu fri sat sun ro rw quiet rhgb crashkernel";

    private readonly HashSet<string> _known = new(StringComparer.OrdinalIgnoreCase);

    public HarmlessText()
    {
        using var own = new StreamReader(typeof(HarmlessText).Assembly.GetManifestResourceStream("own-words")!);
        _known.UnionWith(own.ReadToEnd().Split('\n').Concat(OtherWords.Split(' ')));
        _known.UnionWith(Enum.GetValues<Phase>().Select(phase => phase.Word()));
        _known.UnionWith(Enum.GetValues<Verdict>().Select(verdict => verdict.Word()));
    }

    /// <summary>This is an id, found in a place that only has ids. From now on, it is passed on in any text.</summary>
    public void Learn(string name)
    {
        if (Name().IsMatch(name))
            _known.Add(name);
    }

    /// <summary>Learns the ids in one of our records in the CIB, whose words are key=value.</summary>
    public void LearnRecord(string record)
    {
        foreach (Match id in IdInRecord().Matches(record))
            Learn(Uri.UnescapeDataString(id.Groups["id"].Value));
    }

    /// <summary>Learns the value of one of our parameters if it is valid. Of a path, only the first word.</summary>
    public void LearnParameter(string name, string value)
    {
        if (Parameters.Respell(name, value) is null)
            return;
        var words = value.Split([' ', ',', ';', '='], StringSplitOptions.RemoveEmptyEntries);
        foreach (var word in words.Take(value.TrimStart().StartsWith('/') ? 1 : words.Length))
            Learn(word);
    }

    public string Pass(string text) => Gaps().Replace(Word().Replace(text, word => PassWord(word.Value)), Gap);

    private string PassWord(string word)
    {
        if (IsKnown(word))
            return word;
        if (word.Split('=', 2) is not [var key, var value] || key.Length == 0 || !_known.Contains(key))
            return Gap;
        // Our records have whole sentences in one word.
        var plain = Uri.UnescapeDataString(value);
        return $"{key}={(plain == value ? Gap : Pass(plain).Replace(" ", "%20", StringComparison.Ordinal))}";
    }

    // A word is passed on as a whole or not at all, so that no piece of a secret is left.
    private bool IsKnown(string word) =>
        _known.Contains(word.Trim(['"', '\'', '(', ')', ',', ';', ':', '.']))
        || Separator().Split(Technical().Replace(word, "")).Select(piece => piece.TrimEnd('.'))
            .All(piece => piece.Length == 0 || _known.Contains(piece.TrimStart('-')) || Number().IsMatch(piece));

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\*\*\*( \*\*\*)+")]
    private static partial Regex Gaps();

    [GeneratedRegex(@"^[\w.:+~^@/-]{1,200}$")]
    private static partial Regex Name();

    [GeneratedRegex(@"(?<!\S)(run|boot|build|patch|kernel|node|id|package|update|rpm|dpkg)=(?<id>\S+)")]
    private static partial Regex IdInRecord();

    [GeneratedRegex("""[,;:()\[\]'"=/#]""")]
    private static partial Regex Separator();

    // A time, the uptime or the process id of a log line, a function in a stack, and a line of the kernel's source.
    [GeneratedRegex(
        @"\b\d{4}-\d\d-\d\d(T|\b)(\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:?\d\d)?)?|\b\d\d:\d\d:\d\d(\.\d+)?|\d+\.\d{6}\]$"
        + @"|\[\d{1,7}\]:$|[\w.]+\+0x[\da-f]+/0x[\da-f]+|[\w/.-]+\.[ch]:\d+!?$|^(PcmkKpatch|System)\.[\w.<>`]+")]
    private static partial Regex Technical();

    // A count or a duration, a version or an IPv4 address, a CVE, the name of a patch, and a dash.
    [GeneratedRegex(
        @"^(-?\d{1,3}(s|ms|min|h|d|%)?|\d{1,3}(\.\d{1,3}){1,3}(-\d{1,4}(\.\d+)*(\.el[\d_]+)?(\.x86_64|-amd64)?)?"
        + @"|CVE-\d{4}-\d{4,7}|(kpatch|livepatch)(-patch)?([-_]\d{1,4})+(\.ko)?|-+)$")]
    private static partial Regex Number();
}
