using System.Globalization;

namespace PcmkKpatch.Core.Protocol;

/// <summary>A request for an update that has ended.</summary>
/// <param name="Id">The id of the request.</param>
/// <param name="Number">Its place in the log. The clocks of the nodes may differ.</param>
public sealed record EndedUpdate(string Id, int Number)
{
    public UpdateKind Kind { get; init; }

    /// <inheritdoc cref="UpdateRequest.Undoes"/>
    public string Undoes { get; init; } = "";

    /// <summary>Who has requested it.</summary>
    public string By { get; init; } = "";

    /// <inheritdoc cref="UpdateRequest.Purpose"/>
    public string Purpose { get; init; } = "";

    public DateTimeOffset Requested { get; init; }

    public DateTimeOffset Ended { get; init; }

    /// <summary>The person or node that has withdrawn it. Null if all its nodes are done.</summary>
    public string? WithdrawnBy { get; init; }

    /// <summary>The nodes that are done.</summary>
    public IReadOnlyList<string> Done { get; init; } = [];

    /// <summary>The id of the baseline before this update. Null if there was none.</summary>
    public string? FormerBaseline { get; init; }

    /// <summary>The same after this one.</summary>
    public string? Baseline { get; init; }

    /// <summary>The nodes that were not known to have the baseline when it ended.</summary>
    public IReadOnlyList<string> Behind { get; init; } = [];

    /// <summary>The versions that it has taken back, and that you have not allowed again.</summary>
    public IReadOnlyList<InstalledPackage> TakenBack { get; init; } = [];

    public bool IsFinished => WithdrawnBy is null;

    internal string Text => $"id={CibText.Escape(Id)} number={Number} kind={Kind.Word()} "
        + $"undoes={CibText.Escape(Undoes)} by={CibText.Escape(By)} for={CibText.Escape(Purpose)} "
        + $"since={CibText.Of(Requested)} ended={CibText.Of(Ended)} withdrawn={CibText.Escape(WithdrawnBy ?? "")} "
        + $"done={CibText.List(Done)} former={FormerBaseline} baseline={Baseline} behind={CibText.List(Behind)} "
        + $"back={CibText.Pairs(TakenBack.Select(one => (one.Name, $"{one.Version}.{one.Architecture}")))}";

    // The ids become file names.
    internal static EndedUpdate? Parse(string[] text)
    {
        var words = new CibWords(text);
        string? ReadId(string key) => words.Text(key) is { } id && id.All(char.IsAsciiLetterOrDigit) ? id : null;
        if (ReadId("id") is not { } id
            || !int.TryParse(words.Text("number"), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return null;
        return new(id, number)
        {
            Kind = EnumText.Parse<UpdateKind>(words.Text("kind") ?? "") ?? UpdateKind.All,
            Undoes = ReadId("undoes") ?? "",
            By = words.Text("by") ?? "",
            Purpose = words.Text("for") ?? "",
            Requested = words.Moment("since") ?? default,
            Ended = words.Moment("ended") ?? default,
            WithdrawnBy = words.Text("withdrawn"),
            Done = words.List("done"),
            FormerBaseline = ReadId("former"),
            Baseline = ReadId("baseline"),
            Behind = words.List("behind"),
            TakenBack = [.. words.Pairs("back").Select(pair => InstalledPackage.Of(pair.First, pair.Second))],
        };
    }
}

/// <summary>
/// How each request for an update has ended. The CIB has the last ones, and each node has a copy on its disk. Two
/// copies can always be merged, so no configuration that you restore makes the cluster forget one (law 14).
/// </summary>
/// <param name="Entries">The oldest first.</param>
public sealed record UpdateLog(IReadOnlyList<EndedUpdate> Entries)
{
    private const string Form = "updates v1";
    private const int MostShared = 8;
    private const int MostKept = 500;

    public static UpdateLog Empty { get; } = new([]);

    public EndedUpdate? Last => Entries is [.., var last] ? last : null;

    /// <summary>The id of the update whose versions each node should have. Null if none has finished yet.</summary>
    public string? Baseline => Last?.Baseline;

    /// <summary>The versions that no update installs.</summary>
    public IReadOnlyList<InstalledPackage> TakenBack => [.. Entries.SelectMany(entry => entry.TakenBack).Distinct()];

    /// <summary>The part for the CIB.</summary>
    public UpdateLog Shared => Newest(MostShared);

    public string Text => string.Join(' ', Entries.Select(entry => entry.Text).Prepend(Form));

    /// <summary>What cannot be read is left out. The other copies still have it.</summary>
    public static UpdateLog Parse(string? text) => text?.TrimEnd().Split(" id=") is [Form, .. var entries]
        ? new([.. entries.Select(words => EndedUpdate.Parse($"id={words}".Split(' '))).OfType<EndedUpdate>()])
        : Empty;

    public EndedUpdate? Find(string id) => Entries.FirstOrDefault(entry => entry.Id == id);

    /// <summary>The entry of a request that ends now. It leaves the baseline as it is.</summary>
    /// <param name="request">The request.</param>
    /// <param name="withdrawnBy">Null if it is finished.</param>
    /// <param name="now">This moment.</param>
    public EndedUpdate Next(UpdateRequest request, string? withdrawnBy, DateTimeOffset now) =>
        new(request.Id, (Last?.Number ?? 0) + 1)
        {
            Kind = request.Kind,
            Undoes = request.Undoes,
            By = request.By,
            Purpose = request.Purpose,
            Requested = request.Since,
            Ended = now,
            WithdrawnBy = withdrawnBy,
            Done = withdrawnBy is null ? request.Nodes : request.Done,
            FormerBaseline = Baseline,
            Baseline = Baseline,
            Behind = Last?.Behind ?? [],
        };

    /// <summary>All that either copy knows. A version that one of them allows again is allowed.</summary>
    public UpdateLog Merge(UpdateLog other)
    {
        var merged = Entries.Concat(other.Entries).GroupBy(entry => entry.Id, (_, copies) => Unite([.. copies]))
            .OrderBy(entry => (entry.Number, entry.Ended)).ThenBy(entry => entry.Id, StringComparer.Ordinal);
        return new UpdateLog([.. merged]).Newest(MostKept);
    }

    /// <summary>The same log, in which these versions are no longer bad.</summary>
    public UpdateLog Allow(Func<InstalledPackage, bool> isAllowed) => new(
        [.. Entries.Select(entry => entry with { TakenBack = [.. entry.TakenBack.Where(one => !isAllowed(one))] })]);

    // You may withdraw a request in the moment in which its last node finishes it.
    private static EndedUpdate Unite(List<EndedUpdate> copies)
    {
        var best = copies.OrderBy(copy => (!copy.IsFinished, copy.Ended)).ThenBy(copy => copy.WithdrawnBy).First();
        var same = copies.Where(copy => (copy.Ended, copy.WithdrawnBy) == (best.Ended, best.WithdrawnBy));
        var stillBad = same.Aggregate(best.TakenBack.AsEnumerable(), (bad, copy) => bad.Intersect(copy.TakenBack));
        return best with { TakenBack = [.. stillBad] };
    }

    // An undo stays, even when it has no bad version left: that tells the other copies what you have allowed.
    private UpdateLog Newest(int count)
    {
        var undos = Entries.Where(entry => entry.Kind == UpdateKind.Undo).TakeLast(MostShared).ToList();
        bool IsNeeded(EndedUpdate entry, int index) =>
            index >= Entries.Count - count || entry.TakenBack.Count > 0 || undos.Contains(entry);
        return new([.. Entries.Where(IsNeeded)]);
    }
}
