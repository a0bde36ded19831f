using System.Diagnostics;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The transient node attributes that this node publishes. crm_mon -A shows them. Each change makes the DC check the
/// whole cluster again, so only new values are written.
/// </summary>
internal static class NodeAttributes
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <summary>Publishes the values that have changed. An empty value deletes its attribute.</summary>
    /// <param name="values">The attributes.</param>
    /// <param name="onlyIfIdle">
    /// Publish nothing while the DC is busy: after a change, it starts nothing new until all operations have ended.
    /// </param>
    /// <param name="onlyIfJoined">
    /// Publish nothing before this node has joined, because attrd writes to the CIB (law 5). An idle DC implies that.
    /// </param>
    /// <returns>False if something is not published yet: the DC is busy, or this node has not joined.</returns>
    /// <exception cref="ToolFailedException">
    /// attrd_updater failed, or all attributes together took too long. The next call writes the rest.
    /// </exception>
    public static bool Publish(
        IReadOnlyDictionary<string, string> values, bool onlyIfIdle = false, bool onlyIfJoined = false)
    {
        var published = Files.ReadPairs(Paths.Published);
        var changed = values.Where(v => published.GetValueOrDefault(v.Key) != Shown(v.Value)).ToList();
        if (changed.Count == 0)
            return true;
        if (onlyIfIdle && !PacemakerCluster.IsIdle())
            return false;
        if (onlyIfJoined && !CibWriter.HasJoined(CrmNode.LocalName()))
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
        FactReader.Try(() => Read(name)).OrNull() ?? new Dictionary<string, string>();

    /// <summary>
    /// The value that each node has published under that name, read from attrd. Unlike crm_mon, this is as fast in a
    /// large cluster as in a small one.
    /// </summary>
    /// <exception cref="ToolFailedException">
    /// attrd_updater did not answer. If no node has published a value, it exits with an error code but without output,
    /// and the result is empty.
    /// </exception>
    public static IReadOnlyDictionary<string, string> Read(string name, TimeSpan? deadline = null)
    {
        string[] arguments = ["--query", "--all", "--name", name];
        return Parse(Tool.TryRun("attrd_updater", arguments, deadline ?? s_deadline).Output);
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
                values[line[(host + HostLabel.Length)..value]] = line[(value + ValueLabel.Length)..^1];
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

    // Every tool runs in the C locale, and attrd_updater then rejects other characters.
    private static string Shown(string value) => string.Concat(value.Select(c => c is >= ' ' and <= '~' ? c : '?'));
}

/// <summary>Publishes what this node knows about itself.</summary>
internal static class NodePublisher
{
    /// <summary>
    /// The cluster may have been restarted. Then all attributes of this node are gone, and its versions may be new. So
    /// the next call publishes everything again, and a new self-check is due.
    /// </summary>
    public static void NoteRestart()
    {
        NodeAttributes.Forget();
        File.Delete(Paths.SelfChecked);
        var version = Versions.Installed();
        FirstSeenFile.Update(before => before.With(FirstSeen.Version, version, DateTimeOffset.UtcNow));
    }

    /// <summary>Publishes only what the node is doing, at once.</summary>
    public static void Publish(NodeState state) => NodeAttributes.Publish(
        new Dictionary<string, string> { [AttributeNames.State] = state.ToAttribute() }, onlyIfJoined: true);

    /// <param name="kernel">The kernel as it was just read.</param>
    /// <param name="rehearsed">The result of this node's rehearsals. Null leaves the published one unchanged.</param>
    /// <param name="state">What the node is doing.</param>
    /// <param name="onlyIfIdle">Publish nothing while the DC is busy.</param>
    /// <returns>False if the DC is busy, so that something is not published yet.</returns>
    public static bool Publish(KernelView kernel, string? rehearsed, NodeState state, bool onlyIfIdle)
    {
        var patches = kernel.InForce;
        var now = DateTimeOffset.UtcNow;
        var facts = NodeFacts.Read();
        var isNew = false;
        var ages = FirstSeenFile.Update(before =>
        {
            var after = before.With(FirstSeen.Kernel, kernel.Release, now).With(FirstSeen.Patch, patches, now);
            isNew = after != before;
            if (facts is null)
                return after;
            after = after.With(FirstSeen.Packages, facts.Packages, now);
            return facts.HaveDifferentPackages is { } differ
                ? after.With(FirstSeen.Difference, differ ? "packages" : null, now)
                : after;
        });
        // The last self-check was about another kernel or patch. So the next monitor starts a new one.
        if (isNew && ages is not null)
            File.Delete(Paths.SelfChecked);
        var values = new Dictionary<string, string>
        {
            [AttributeNames.Kernel] = kernel.Release,
            [AttributeNames.NextKernel] = facts?.NextKernel ?? "",
            [AttributeNames.Patch] = patches,
            [AttributeNames.Version] = ages?[FirstSeen.Version]?.Value ?? "",
            [AttributeNames.Packages] = ages?[FirstSeen.Packages]?.Value ?? "",
            [AttributeNames.Reboot] = facts?.Reboot ?? "",
            [AttributeNames.Since] = ages?.Text ?? "",
            [AttributeNames.Product] = ThisProgram.Version,
        };
        if (rehearsed is not null)
            values[AttributeNames.Rehearsal] = rehearsed;
        // This comes last, because the next node begins when it sees it.
        values[AttributeNames.State] = state.ToAttribute();
        return NodeAttributes.Publish(values, onlyIfIdle);
    }
}
