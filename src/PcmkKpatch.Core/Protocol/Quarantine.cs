namespace PcmkKpatch.Core.Protocol;

/// <summary>
/// A patch that was on probation when a node crashed. No node loads it until you clear the quarantine. It is one value
/// in the CIB, so it stays when the node leaves the cluster.
/// </summary>
public sealed record Quarantine(string Node, string Boot, string Patch, string Build, DateTimeOffset Since)
{
    /// <summary>
    /// The text after you cleared it. Its node then deletes its own record and this value. If the value is only
    /// missing, an old CIB may have been pushed from a file, so the node publishes it again.
    /// </summary>
    public const string Cleared = "cleared";

    private const string Rejected = "rejected";

    /// <summary>The approved file rejects the patch. No node of this cluster has crashed.</summary>
    public bool IsRejection => Boot == Rejected;

    /// <summary>Stands for it among the resumed runs. Another crash with the same patch has another id.</summary>
    public string Id => string.Concat($"q{Build}{Boot}".Where(char.IsAsciiLetterOrDigit));

    /// <summary>There is a quarantine, and you have typed "resume" after each. Then they need no action.</summary>
    public static bool AreAcknowledged(IReadOnlyList<Quarantine> all, IReadOnlyList<string> resumed) =>
        all.Count > 0 && all.All(one => resumed.Contains(one.Id));

    /// <param name="patch">Its name, if you know a better one than <see cref="Patch"/>.</param>
    public Issue ToIssue(string? patch = null) => IsRejection
        ? Catalogue.PatchRejected.With(patch ?? Patch)
        : Catalogue.PatchQuarantinedElsewhere.With(Node, patch ?? Patch);

    public static Quarantine OfRejected(string patch, string build, DateTimeOffset since) =>
        new("the test cluster", Rejected, patch, build, since);

    public string Text => $"node={CibText.Escape(Node)} boot={CibText.Escape(Boot)} patch={CibText.Escape(Patch)} "
        + $"build={CibText.Escape(Build)} since={CibText.Of(Since)}";

    /// <summary>Reads a quarantine. Null if it was cleared, or if it cannot be read.</summary>
    public static Quarantine? Parse(string text)
    {
        var words = new CibWords(text.Split(' '));
        string Word(string key) => words.Text(key) ?? "";
        return Word("build") is { Length: > 0 } build
            ? new(Word("node"), Word("boot"), Word("patch"), build, words.Moment("since") ?? default)
            : null;
    }
}

/// <param name="OfNodes">All holds, including those that are over.</param>
/// <param name="OfPatches">The patches that no node loads.</param>
public sealed record HoldsView(IReadOnlyList<Hold> OfNodes, IReadOnlyList<Quarantine> OfPatches)
{
    /// <summary>The versions that no node gets.</summary>
    public IReadOnlyList<InstalledPackage> OfVersions { get; init; } = [];

    /// <summary>The names of the quarantines and histories that this version cannot read.</summary>
    public IReadOnlyList<string> Unreadable { get; init; } = [];
}
