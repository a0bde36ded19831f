using System.IO.Compression;

namespace PcmkKpatch.ToolTests.Compatibility;

/// <summary>What the real program of the first release wrote on a cluster.</summary>
internal static class FirstReleaseSamples
{
    /// <summary>The hold that 0.2.0 has placed against nodes with the first release.</summary>
    public const string GuardSet = "<cluster_property_set id=\"pcmk-kpatch-upgrade\">"
        + "<nvpair id=\"pcmk-kpatch-upgrade-hold\" name=\"kpatch-hold\" value=\"hold node= until= by=pcmk-kpatch "
        + "why=this%20ends%20by%20itself%20when%20pcmk-kpatch%20is%20upgraded%20on%20all%20nodes\"/>"
        + "</cluster_property_set>";

    public static byte[] Read(string name)
    {
        using var file = File.OpenRead(PathOf(name));
        using Stream content = name.EndsWith(".gz", StringComparison.Ordinal)
            ? new GZipStream(file, CompressionMode.Decompress)
            : file;
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        return bytes.ToArray();
    }

    /// <summary>A value in the CIB, by its name in texts.tsv.</summary>
    public static string Text(string name) =>
        File.ReadLines(PathOf("texts.tsv")).Select(line => line.Split('\t')).First(row => row[0] == name)[1];

    /// <summary>The property set of the first release with these values.</summary>
    public static string Set(params (string Name, string Value)[] values)
    {
        static string IdOf(string name) => name == "kpatch-hold" ? $"pcmk-kpatch-{name}" : name;
        var pairs =
            values.Select(one => $"<nvpair id=\"{IdOf(one.Name)}\" name=\"{one.Name}\" value=\"{one.Value}\"/>");
        return $"<cluster_property_set id=\"pcmk-kpatch\">{string.Concat(pairs)}</cluster_property_set>";
    }

    private static string PathOf(string name) =>
        Path.Combine(TestContext.CurrentContext.TestDirectory, "Golden", "first-release", name);
}
