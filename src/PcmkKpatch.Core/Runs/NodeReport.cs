namespace PcmkKpatch.Core.Runs;

/// <summary>
/// What a node says of itself, in the private attribute <see cref="AttributeNames.Report"/>. It comes from the node's
/// own kernel and disk, and no CIB that you push changes it. It may be missing, but it never says too little.
/// </summary>
public sealed record NodeReport(Possession Has)
{
    private const string Form = "report v1 ";
    private const int MostNames = 12;

    /// <summary>What its run may put on it at any moment. Null if no run is about to change it.</summary>
    public TrialSubject? Getting { get; init; }

    /// <summary>The last run that has changed the node has not succeeded. So it may lack a part of its soak.</summary>
    public bool IsSoakOwed { get; init; }

    /// <summary>The trial that it has seen pass before its last change, or null.</summary>
    public PassedTrial? Tried { get; init; }

    /// <summary>The patches that were in force before its last update. An undo brings them back.</summary>
    public IReadOnlyList<string> Had { get; init; } = [];

    /// <summary>When its last run ended, by its own clock. Null if it has had none.</summary>
    public DateTimeOffset? Returned { get; init; }

    /// <summary>The work that it has noticed. Null if it has not looked.</summary>
    public DueKinds? Due { get; init; }

    /// <summary>A patch, a reboot or an update is due or under way. Null if that is unknown.</summary>
    public bool? HasWork => Due is { } due ? (due & ~DueKinds.Rehearsal) != DueKinds.None : null;

    public Activity Doing { get; init; } = new Activity.Idle();

    /// <summary>
    /// The node would take the token now, or waits only for another node. This includes a node that still reports an
    /// issue which has just ended for the whole cluster.
    /// </summary>
    public bool WantsToken => Doing switch
    {
        Activity.Idle => Due > DueKinds.None,
        Activity.Waiting(var issue) => Catalogue.Find(issue).EndsForAllNodes,
        Activity.NeedsYou(var issue) => Catalogue.Find(issue).EndsForAllNodes,
        Activity.Running => false,
    };

    /// <summary>The version that has published it. After a downgrade, an old report is left behind.</summary>
    public string Product { get; init; } = "";

    /// <summary>What stays true while no worker runs. The agent reports it again, also after a boot.</summary>
    public NodeReport Lasting => this with { Getting = null, Due = null, Doing = new Activity.Idle(), Product = "" };

    public string Text => $"{Form}product={CibText.Escape(Product)} kernel={CibText.Escape(Has.Kernel)} "
        + $"patches={CibText.List(Has.Patches)} update={CibText.Escape(Has.Update ?? "")} "
        + $"undo={YesOrNo(Has.IsUndo)} had={CibText.List(Had)} owed={YesOrNo(IsSoakOwed)} "
        + $"returned={(Returned is { } time ? CibText.Of(time) : "")} getting={CibText.Pairs(ListGetting())} "
        + $"due={CibText.List(ListDue())} {Doing.Text}{(Tried is null ? "" : $" {Tried.Text(MostNames)}")}";

    /// <summary>All that can change while no worker runs. Null if the report is that of a worker at work.</summary>
    public string? Outline => Getting is null && Doing is Activity.Idle ? OutlineOf(Has, Due) : null;

    /// <summary>The <see cref="Outline"/> that the agent would report now. Null during a patch transition.</summary>
    public static string? OutlineOf(KernelView kernel, DueKinds due) => kernel.Patches.Any(patch => patch.InTransition)
        ? null
        : OutlineOf(new Possession(kernel.Release, kernel.NamesInForce), due);

    /// <summary>The node has that, or is getting it.</summary>
    public bool MayHave(TrialSubject subject) => Has.Includes(subject) || Getting?.Covers(subject) == true;

    /// <summary>The same with the kernel as it was just read. A patch transition may end at any moment.</summary>
    public NodeReport With(KernelView kernel)
    {
        var loading = kernel.Patches.FirstOrDefault(patch => patch is { Enabled: true, InTransition: true });
        return this with
        {
            Has = Has with { Kernel = kernel.Release, Patches = kernel.NamesInForce },
            Getting = Getting ?? (loading is null ? null : new(kernel.Release, loading.Name)),
        };
    }

    /// <summary>Null if the text is no report. Unknown words are ignored, so a later version may add some.</summary>
    public static NodeReport? Parse(string text)
    {
        var words = new CibWords(text.TrimEnd().Split(' '));
        if (!text.StartsWith(Form, StringComparison.Ordinal) || words.Text("kernel") is not { } kernel)
            return null;
        var getting = words.Pairs("getting");
        string? Part(string name) => getting.FirstOrDefault(pair => pair.First == name).Second;
        return new(new Possession(kernel, words.List("patches"), words.Text("update"), words.Text("undo") == "yes"))
        {
            Getting = Part("kernel") is { } next ? new(next, Part("patch")) { Update = Part("update") } : null,
            IsSoakOwed = words.Text("owed") != "no",
            Tried = PassedTrial.Parse(words),
            Had = words.List("had"),
            Returned = words.Moment("returned"),
            Due = ParseDue(words.List("due")),
            Doing = Activity.Parse(words),
            Product = words.Text("product") ?? "",
        };
    }

    private static string OutlineOf(Possession has, DueKinds? due) =>
        $"{has.Kernel} {(int?)due ?? -1} {string.Join(' ', has.Patches)}";

    private static string YesOrNo(bool value) => value ? "yes" : "no";

    private static DueKinds? ParseDue(IReadOnlyList<string> words)
    {
        DueKinds? due = null;
        foreach (var word in words)
        {
            if (EnumText.Parse<DueKinds>(word) is { } kind)
                due = (due ?? DueKinds.None) | kind;
        }

        return due;
    }

    private IEnumerable<string> ListDue() => Enum.GetValues<DueKinds>()
        .Where(kind => kind == DueKinds.None ? Due == kind : Due?.HasFlag(kind) == true).Select(kind => kind.Word());

    private IEnumerable<(string, string)> ListGetting()
    {
        if (Getting is null)
            yield break;
        yield return ("kernel", Getting.Kernel);
        if (Getting.Patch is { } patch)
            yield return ("patch", patch);
        if (Getting.Update is { } update)
            yield return ("update", update);
    }
}

/// <summary>What a node has.</summary>
/// <param name="Kernel">The release of the running kernel.</param>
/// <param name="Patches">See <see cref="KernelView.NamesInForce"/>.</param>
/// <param name="Update">The id of the last update that a run has installed completely, or null.</param>
/// <param name="IsUndo">That update has taken an earlier one back.</param>
public sealed record Possession(
    string Kernel, IReadOnlyList<string> Patches, string? Update = null, bool IsUndo = false)
{
    public bool Includes(TrialSubject subject) => Kernel == subject.Kernel
        && (subject.Patch is null || Patches.Contains(subject.Patch))
        && (subject.Update is null || Update == subject.Update);

    /// <summary>The node runs the kernel of this patch, but does not have the patch.</summary>
    public bool Lacks(PatchModule patch) => Kernel == patch.Release && !Patches.Contains(patch.Name);
}

/// <summary>The kinds of work that can be due on a node.</summary>
[Flags]
public enum DueKinds
{
    None = 0,
    Patch = 1,
    Reboot = 2,
    Update = 4,
    Rehearsal = 8,
}
