namespace PcmkKpatch.Core.Cluster;

/// <summary>Something that a node runs, and when it was first seen there by the node's clock.</summary>
public sealed record SeenValue(string Value, DateTimeOffset Since);

/// <summary>
/// Since when a node has had its current kernel, patches, cluster software and packages, and since when it has seen
/// that other nodes have different packages. The node stores this and publishes it. If a change happened while no agent
/// ran, the time is too late rather than too early.
/// </summary>
public sealed class FirstSeen
{
    /// <summary>The running kernel's release.</summary>
    public const string Kernel = "kernel";

    /// <summary>The live patches in force.</summary>
    public const string Patch = "patch";

    /// <summary>The versions of the cluster software.</summary>
    public const string Version = "version";

    /// <summary>The <see cref="PackageSet"/> that the node publishes.</summary>
    public const string Packages = "packages";

    /// <summary>This is there while the nodes have different packages.</summary>
    public const string Difference = "difference";

    /// <summary>This is there while a patch is due. It is not published.</summary>
    public const string Due = "due";

    private static readonly string[] s_names = [Kernel, Patch, Version, Packages, Difference, Due];

    /// <summary>The text that the node publishes: only the times.</summary>
    public string Text =>
        string.Join(' ', Known.Except([Due]).Select(what => $"{what}={CibText.Of(Values[what].Since)}"));

    /// <summary>The text that the node stores: a line with name, time and value for each.</summary>
    public string Lines =>
        string.Concat(Known.Select(what => $"{what} {CibText.Of(Values[what].Since)} {Values[what].Value}\n"));

    private Dictionary<string, SeenValue> Values { get; init; } = [];

    private IEnumerable<string> Known => s_names.Where(Values.ContainsKey);

    /// <summary>Null if it is not known.</summary>
    public SeenValue? this[string what] => Values.GetValueOrDefault(what);

    /// <summary>
    /// Reads <see cref="Lines"/>. Ignores lines that it does not understand: their values then count as new.
    /// </summary>
    public static FirstSeen FromLines(string text)
    {
        var all = new FirstSeen();
        foreach (var line in text.Split('\n'))
        {
            if (line.Split(' ', 3) is [var what, var stamp, var value] && CibText.Moment(stamp) is { } since)
                all.Values.TryAdd(what, new SeenValue(value, since));
        }

        return all;
    }

    /// <summary>Reads a time from a <see cref="Text"/> that a node published; null if it is not there.</summary>
    public static DateTimeOffset? SinceIn(string published, string what)
    {
        var stamps = published.Split(' ').Select(word => CibText.Field(word, what));
        return stamps.FirstOrDefault(stamp => stamp is not null) is { } found ? CibText.Moment(found) : null;
    }

    /// <summary>When the kernel or the patches changed. Null if that is not known.</summary>
    public static DateTimeOffset? LastChange(string published) =>
        new[] { SinceIn(published, Kernel), SinceIn(published, Patch) }.Max();

    /// <summary>Adds what is seen now. Returns the same object if nothing is new.</summary>
    /// <param name="what">One of the names above.</param>
    /// <param name="value">Null if it is not known.</param>
    /// <param name="now">The node's clock.</param>
    public FirstSeen With(string what, string? value, DateTimeOffset now)
    {
        var before = this[what];
        // A time in the future was stored before the clock was set back, so it is replaced.
        var isInFuture = before?.Since > now;
        if (before?.Value == value && !isInFuture)
            return this;
        var values = new Dictionary<string, SeenValue>(Values);
        if (value is null)
            values.Remove(what);
        else
            values[what] = new SeenValue(value, now.AddTicks(-(now.Ticks % TimeSpan.TicksPerSecond)));
        return new FirstSeen { Values = values };
    }
}
