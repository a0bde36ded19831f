using System.Globalization;
using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>
/// What a released program had stored on node2 of a real cluster in one state. See tests/lab/capture-release.
/// </summary>
internal sealed partial record ReleasedSample(string Commit, string State)
{
    private static readonly string s_root = Sources.Path("tests", "PcmkKpatch.ToolTests", "Golden", "released");

    /// <summary>The commits that were released.</summary>
    public static IEnumerable<string> Commits => NamesIn(s_root);

    public static IEnumerable<ReleasedSample> Of(string commit) =>
        NamesIn(Path.Combine(s_root, commit)).Select(state => new ReleasedSample(commit, state));

    /// <summary>The path of one of its files, such as "cib.xml" or "state/last.json".</summary>
    public string At(string name) => Path.Combine(s_root, Commit, State, name);

    /// <summary>The paths of the files in one of its folders.</summary>
    public string[] FilesIn(string folder) =>
        Directory.Exists(At(folder)) ? [.. Directory.GetFiles(At(folder)).Order(StringComparer.Ordinal)] : [];

    /// <summary>Copies its folder "state" or "run", with the files as they were on the node.</summary>
    public void CopyTo(string folder, string target)
    {
        foreach (var file in Directory.EnumerateFiles(At(folder), "*", SearchOption.AllDirectories))
        {
            var isCompressed = Path.GetExtension(file) == ".gz";
            var copy = Path.Combine(target, Path.GetRelativePath(At(folder), isCompressed ? file[..^3] : file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            using var stored = File.OpenRead(file);
            using Stream source = isCompressed ? new GZipStream(stored, CompressionMode.Decompress) : stored;
            using var output = File.Create(copy);
            source.CopyTo(output);
        }
    }

    /// <summary>Its CIB, as if it had just been written. Otherwise its holds and requests would have expired.</summary>
    public string ReadCibAsOfNow()
    {
        var (text, culture) = (File.ReadAllText(At("cib.xml")), CultureInfo.InvariantCulture);
        var age = DateTimeOffset.UtcNow - DateTimeOffset.ParseExact(
            XElement.Parse(text).Attribute("cib-last-written")!.Value,
            "ddd MMM d HH:mm:ss yyyy",
            culture,
            DateTimeStyles.AllowInnerWhite | DateTimeStyles.AssumeUniversal);
        return Time().Replace(text, time => $"{DateTimeOffset.Parse(time.Value, culture) + age:s}Z");
    }

    /// <summary>The values in the CIB whose names begin like that.</summary>
    public string[] Values(string name) =>
    [
        .. XDocument.Load(At("cib.xml")).Descendants("nvpair")
            .Where(pair => pair.Attribute("name")!.Value.StartsWith(name, StringComparison.Ordinal))
            .Select(pair => (string?)pair.Attribute("value")).OfType<string>().Where(value => value.Length > 0),
    ];

    /// <summary>The values of a private attribute on all nodes.</summary>
    public string[] PrivateValues(string name) =>
    [
        .. PrivateAttribute().Matches(File.ReadAllText(At("private-attributes")))
            .Where(line => line.Groups[1].Value == name).Select(line => line.Groups[2].Value),
    ];

    public override string ToString() => $"{Commit}/{State}";

    private static IEnumerable<string> NamesIn(string folder) =>
        new DirectoryInfo(folder).GetDirectories().Select(found => found.Name).Order(StringComparer.Ordinal);

    [GeneratedRegex("name=\"([^\"]+)\" host=\"[^\"]+\" value=\"(.+)\"")]
    private static partial Regex PrivateAttribute();

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ")]
    private static partial Regex Time();
}
