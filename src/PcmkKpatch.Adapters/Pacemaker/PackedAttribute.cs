using System.IO.Compression;
using System.Text;

namespace PcmkKpatch.Pacemaker;

/// <summary>A long text in a private attribute.</summary>
internal static class PackedAttribute
{
    /// <summary>Empty if it is too long even then.</summary>
    public static string Pack(string text)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
            gzip.Write(Encoding.UTF8.GetBytes(text));
        return Convert.ToBase64String(packed.ToArray()) is { Length: <= UpdateList.LongestText } value ? value : "";
    }

    /// <summary>Null if it is damaged.</summary>
    public static string? Unpack(string value)
    {
        try
        {
            using var packed = new MemoryStream(Convert.FromBase64String(value));
            using var reader = new StreamReader(new GZipStream(packed, CompressionMode.Decompress));
            return reader.ReadToEnd();
        }
        catch (Exception e) when (e is FormatException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>One node at a time, because the values of all may not fit into one message of attrd.</summary>
    public static string Read(string name, string node)
    {
        var answer = Tool.TryRun("attrd_updater", ["--query", "--node", node, "--name", name]);
        return NodeAttributes.Parse(answer.Output).GetValueOrDefault(node, "");
    }
}
