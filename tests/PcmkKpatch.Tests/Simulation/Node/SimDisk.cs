namespace PcmkKpatch.Tests.Simulation;

/// <summary>What a node has on its disk.</summary>
internal sealed class SimDisk
{
    private const string CopyFolder = "/copies";

    // The files that keep kpatch.service from starting, as our drop-in names them.
    private static readonly string[] s_preventing =
    [
        .. File.ReadLines(Sources.Path("rpm/dist/usr/lib/systemd/system/kpatch.service.d/pcmk-kpatch.conf.in"))
            .Where(line => line.StartsWith("ConditionPathExists=!/var/lib/pcmk-kpatch/", StringComparison.Ordinal))
            .Select(line => Path.GetFileName(line)),
    ];

    public Run? Journal { get; set; }

    /// <summary>The journal is unreadable.</summary>
    public bool Damaged { get; set; }

    /// <summary>How many resources fit in the journal: as many as were written before the token was taken.</summary>
    public int JournalCapacity { get; set; }

    /// <summary>The last journal did not fit.</summary>
    public bool HasRefusedJournal { get; set; }

    public Run? Last { get; set; }

    /// <summary>The runs that have ended, the newest first.</summary>
    public List<Run> History { get; } = [];

    /// <summary>The same without the deferred runs.</summary>
    public IEnumerable<Run> Results => History.Where(run => run.Verdict != Verdict.Deferred);

    /// <summary>The rehearsals of this node. The last one comes first.</summary>
    public IReadOnlyList<Run> Rehearsed { get; set; } = [];

    /// <summary>Why the last run or the rehearsals are unreadable. Null if they are readable.</summary>
    public string? Unknown { get; set; }

    public PatchProbation? Probation { get; set; }

    /// <summary>The build ids of the patches that crashed this node.</summary>
    public List<string> Quarantined { get; } = [];

    /// <summary>What the worker has noted about each of them.</summary>
    public Dictionary<string, PatchProbation> Crashes { get; } = [];

    /// <summary>Our drop-in keeps kpatch.service from loading any patch.</summary>
    public bool IsKpatchServicePrevented =>
        (Probation is not null && s_preventing.Contains("probation"))
        || (Quarantined.Count > 0 && s_preventing.Contains("quarantine"));

    /// <summary>Since when this node has had its kernel and its patch.</summary>
    public FirstSeen FirstSeen { get; set; } = new();

    /// <summary>
    /// The installed patch file, or the one in a package to be installed. Null if there is none. What is loaded at boot
    /// is a copy of it.
    /// </summary>
    public PatchModule? Installed { get; set; } = Patch(1);

    /// <summary>When that patch arrived, by the node's clock. Null if that was long ago.</summary>
    public DateTimeOffset? Arrival { get; set; }

    /// <summary>The patch for <see cref="SimKernel.NewerRelease"/>. Null if there is none.</summary>
    public PatchModule? InstalledForNewer { get; set; } = Patch(1, SimKernel.NewerRelease);

    /// <summary>Why the installed patches are unusable.</summary>
    public Issue? Unusable { get; set; }

    public SimBoot Boot { get; } = new();

    /// <summary>The program's own copies of patches, by their build ids.</summary>
    public Dictionary<string, PatchModule> Copies { get; } = [];

    public SimCandidates Candidates { get; } = new();

    public Fallback? Fallback { get; set; }

    /// <summary>All patch files, except for the program's own copies.</summary>
    public IEnumerable<PatchModule> Files => new[] { Installed, InstalledForNewer }.OfType<PatchModule>()
        .Where(module => module.Package is null).Concat(Boot.Modules);

    public bool HasFile(PatchModule module) =>
        Files.Concat(Copies.Values).Concat(Candidates.Kept.Select(kept => kept.Patch).OfType<PatchModule>()).Any(
            file => file.Path == module.Path && file.IsBuild(module.BuildId));

    public bool Keep(PatchModule module)
    {
        if (HasFile(module))
            Copies[module.BuildId] = CopyOf(module);
        return HasFile(module);
    }

    public static PatchModule CopyOf(PatchModule file) => file with { Path = CopyFolder + file.Path, Package = null };

    public static PatchModule OriginalOf(PatchModule copy) => copy with { Path = copy.Path.Replace(CopyFolder, "") };

    /// <summary>
    /// The vendor's next package is installed without being loaded. The scriptlet of the old one removes its patch,
    /// also from what is loaded at boot.
    /// </summary>
    public void UpgradePackage(PatchModule next)
    {
        Boot.Modules.RemoveAll(module => module.Path == Installed?.Path);
        Installed = next;
    }

    /// <summary>
    /// What the parameter "patch" selects: a path means that file, and anything else means the newest patch.
    /// </summary>
    public PatchChoice Choose(string patch, string release)
    {
        if (Copies.Values.FirstOrDefault(copy => copy.Path == patch) is { } own)
            return new PatchChoice.Found(own);
        if (Unusable is { } why)
            return new PatchChoice.Unusable(why);
        var installed = release == SimKernel.Release ? Installed : InstalledForNewer;
        if (Boot.Modules.Find(module => module.Path == patch && module.Path != installed?.Path) is { } persisted)
            return new PatchChoice.Found(persisted);
        var isFound = patch[0] != '/' || (patch == installed?.Path && installed.Package is null);
        return isFound && installed is { } module
            ? new PatchChoice.Found(module)
            : new PatchChoice.None();
    }

    /// <summary>What is left if the newest patch is in a package that is not installed.</summary>
    public PatchChoice ChoosePersisted(string release) =>
        Boot.Modules.FindLast(module => module.Release == release) is { } persisted
            ? new PatchChoice.Found(persisted)
            : new PatchChoice.None();

    /// <summary>The probation of this boot has ended, or the node was shut down cleanly.</summary>
    public void EndProbation(string boot)
    {
        if (Probation is { EndsAt: not null } && Probation.Boot == boot)
            Probation = null;
    }

    /// <summary>The journal is gone, for example because a backup was restored.</summary>
    public void LoseJournal(bool damaged)
    {
        Journal = null;
        Damaged = damaged;
    }

    /// <summary>Of several runs in a row that were postponed, only the last one is kept.</summary>
    public void KeepEnded(Run run)
    {
        Last = run;
        if (History is [var last, ..] && (last.Id == run.Id || (last.DelaysNextRun && run.DelaysNextRun)))
            History.RemoveAt(0);
        History.Insert(0, run);
    }

    public bool HasRehearsed(string id) => Rehearsed.Any(run => run.Rehearsal?.Id == id);

    /// <summary>The n-th cumulative patch of a kernel, in a package that is not installed yet.</summary>
    public static PatchModule Packaged(int n, string release = SimKernel.Release) =>
        Patch(n, release) with { Package = $"kpatch-patch-{release}-1-{n}" };

    /// <summary>The n-th cumulative patch of a kernel.</summary>
    public static PatchModule Patch(int n, string release = SimKernel.Release)
    {
        var build = release == SimKernel.Release ? "362" : "427";
        return new(
            $"/usr/lib/kpatch/{release}/kpatch-5_14_0-{build}-1-{n}.ko",
            $"kpatch_5_14_0_{build}_1_{n}",
            $"{(release == SimKernel.Release ? "b01d" : "b02d")}{n:x4}",
            release,
            true);
    }
}
