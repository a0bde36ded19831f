using System.Diagnostics;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The transient node attributes that this node publishes. crm_mon -A shows them. Each change makes the DC check the
/// whole cluster again, so only new values are written.
/// </summary>
internal static class NodeAttributes
{
    // The exit codes if no node has published a value: tools/attrd_updater.c. Since 2.1.5, it only uses the second.
    private const int NoSuchAttribute = 105;
    private const int NoValues = 78;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <summary>Publishes the values that have changed. An empty value deletes its attribute.</summary>
    /// <param name="values">The attributes.</param>
    /// <param name="onlyIf">Is asked if there is something to write. If it says no, nothing is published.</param>
    /// <returns>False if something is not published yet.</returns>
    /// <exception cref="ToolFailedException">
    /// attrd_updater failed, or all attributes together took too long. The next call writes the rest.
    /// </exception>
    public static bool Publish(IReadOnlyDictionary<string, string> values, Func<bool> onlyIf)
    {
        var published = Files.ReadPairs(Paths.Published);
        var changed = values.Where(v => published.GetValueOrDefault(v.Key) != Shown(v.Value)).ToList();
        if (changed.Count == 0)
            return true;
        if (!onlyIf())
            return false;
        Send(changed, published);
        return true;
    }

    /// <summary>
    /// Publishes a private attribute. It is never written to the CIB, so it does not disturb what the cluster is doing.
    /// An empty text deletes it.
    /// </summary>
    public static void PublishPrivately(string name, string text) => Update(name, text, s_deadline, "--private");

    /// <summary>The private attribute of each node. Empty if attrd does not answer.</summary>
    public static IReadOnlyDictionary<string, string> ReadPrivate(string name) =>
        Fact.Try(() => Read(name)).OrNull() ?? new Dictionary<string, string>();

    /// <summary>
    /// The value that each node has published under that name, read from attrd. Unlike crm_mon, this is as fast in a
    /// large cluster as in a small one.
    /// </summary>
    /// <exception cref="ToolFailedException">attrd did not answer.</exception>
    public static IReadOnlyDictionary<string, string> Read(string name, TimeSpan? deadline = null)
    {
        string[] arguments = ["--query", "--all", "--name", name];
        var answer = Tool.TryRun("attrd_updater", arguments, deadline ?? s_deadline);
        return answer.ExitCode is 0 or NoSuchAttribute or NoValues
            ? Parse(answer.Output)
            : throw Tool.Failed("attrd_updater", arguments, answer);
    }

    /// <summary>Parses lines such as: name="kpatch-state" host="node1" value="idle". Skips other lines.</summary>
    public static IReadOnlyDictionary<string, string> Parse(string lines)
    {
        const string HostLabel = " host=\"";
        const string ValueLabel = "\" value=\"";
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        // Since 2.1.8, attrd_updater writes \" for each " in a value: pcmk__xml_escape() in lib/common/xml.c.
        foreach (var line in lines.Replace("\\\"", "\"", StringComparison.Ordinal).Split('\n'))
        {
            var host = line.IndexOf(HostLabel, StringComparison.Ordinal);
            var value = line.IndexOf(ValueLabel, StringComparison.Ordinal);
            // The value may contain anything, and ends with the line.
            if (host >= 0 && value > host && line[^1] == '"' && line.Length > value + ValueLabel.Length)
            {
                var node = line[(host + HostLabel.Length)..value];
                values[node] = PlainText.FromAscii(line[(value + ValueLabel.Length)..^1]);
            }
        }

        return values;
    }

    /// <summary>
    /// Makes the next call publish everything again. After a restart of the cluster the attributes are gone.
    /// </summary>
    public static void Forget()
    {
        if (File.Exists(Paths.Published))
            File.Delete(Paths.Published);
    }

    private static void Send(List<KeyValuePair<string, string>> values, Dictionary<string, string> published)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            foreach (var (name, value) in values)
            {
                // attrd may take the value even if the tool fails. Until the tool succeeds, the value is unknown.
                published.Remove(name);
                Update(name, value, TimeLeft(began));
                published[name] = Shown(value);
            }
        }
        finally
        {
            Keep(published);
        }
    }

    private static void Update(string name, string value, TimeSpan deadline, params string[] options)
    {
        string[] change = value.Length > 0 ? ["--update", Shown(value)] : ["--delete"];
        Tool.Run("attrd_updater", [.. options, "--name", name, .. change], deadline);
    }

    private static void Keep(Dictionary<string, string> published)
    {
        try
        {
            Files.WritePairs(Paths.Published, published);
        }
        catch (ToolFailedException)
        {
            // An outdated record would hide a change. Without a record, the next call publishes everything.
            Forget();
        }
    }

    private static TimeSpan TimeLeft(long began)
    {
        var left = s_deadline - Stopwatch.GetElapsedTime(began);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    // Every tool runs in the C locale, and attrd_updater then rejects other characters than those of ASCII.
    private static string Shown(string value) => PlainText.ToAscii(value);
}
