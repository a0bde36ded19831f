using System.CommandLine;

namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch inspect FILE: shows what a patch is, and what would prevent this node from loading it. Loads nothing,
/// and needs neither root nor a cluster. Other nodes are not asked.
/// </summary>
internal sealed class InspectCommand(IKernel kernel)
{
    private const string NotLoaded = "not loaded";
    private const string AnotherBuild = "another build";
    private const string WithoutEffect = "without effect";
    private const string Older = "older";

    public static Subcommand Define(Services services)
    {
        var json = Subcommand.Json();
        var file = Subcommand.Word(Subcommand.File, "The patch: a kernel module (.ko)");
        file.Arity = ArgumentArity.ExactlyOne;
        return new(
            CommandGroup.Other, "inspect", "what a patch file is, and whether this node would load it", [json, file],
            parsed => new InspectCommand(services.Kernel).Execute(parsed.GetValue(file)!, parsed.GetValue(json)))
        {
            Description = "Shows what a patch is, and what on this node would refuse it. Loads nothing. "
                + "Exit code 2 means that the patch would be refused.",
            Example = "pcmk-kpatch inspect /usr/lib/kpatch/$(uname -r)/kpatch-5_14_0-1-2.ko",
            NeedsRoot = false,
        };
    }

    public int Execute(string file, bool json)
    {
        var report = Report(Path.GetFullPath(file));
        if (json)
            Terminal.PrintJson(report, CommandJson.Default.InspectReport);
        else
            PrintText(report);
        return report.WouldBeLoaded ? Exit.NothingToDo : Exit.ActionRequired;
    }

    private InspectReport Report(string path)
    {
        var choice = SysKernel.Open(path, out var content);
        var module = (choice as PatchChoice.Found)?.Module;
        var quarantined = QuarantinedBuilds();
        var issues = new List<Issue>();
        var running = ReadKernel(issues);
        if (choice is PatchChoice.Unusable unusable)
            issues.Insert(0, unusable.Why);
        else if (module is not null && running is not null)
            issues.AddRange(PatchChecks.Check(module, running, quarantined ?? []));
        if (module is not null && RootOnly.Problem(path) is { } problem)
            issues.Add(Catalogue.PatchChangeable.With(problem));

        var newer = module is null ? null : NewerPatchInForce(module, running);
        var depends = content?.Info.GetValueOrDefault("depends", "").Split(',', StringSplitOptions.RemoveEmptyEntries);
        return new InspectReport
        {
            File = path,
            WouldBeLoaded = issues.Count == 0 && newer is null,
            Refused = issues,
            Here = StateHere(module, running, newer),
            Newer = newer,
            Name = module?.Name ?? content?.Info.GetValueOrDefault("name"),
            Description = content?.Info.GetValueOrDefault("description"),
            Kernel = module?.Release ?? content?.Info.GetValueOrDefault("vermagic")?.Split(' ')[0],
            RunningKernel = running?.Release,
            LivePatch = content is null ? null : content.Info.GetValueOrDefault("livepatch") == "Y",
            BuildId = content?.BuildId,
            Signed = content?.IsSigned,
            Depends = depends,
            DependsMissing = running is null ? null : depends?.Where(name => !IsLoaded(name, running)).ToList(),
            Quarantined = module is null || quarantined is null ? null : quarantined.Contains(module.BuildId),
        };
    }

    private static bool IsLoaded(string module, KernelView running) =>
        running.Modules.Contains(module.Replace('-', '_'));

    private KernelView? ReadKernel(List<Issue> issues)
    {
        try
        {
            return kernel.Read();
        }
        catch (ToolFailedException e)
        {
            var why = $"the state of this kernel cannot be read: {e.Message}";
            issues.Add(new("kernel.unknown", why, "try again as root"));
            return null;
        }
    }

    // Only root can read the folder. Null means that it is not known.
    private static IReadOnlyCollection<string>? QuarantinedBuilds() =>
        Posix.IsRoot || !Directory.Exists(Paths.State)
            ? [.. ProbationStore.List().Select(patch => patch.BuildId)]
            : null;

    private static string? NewerPatchInForce(PatchModule module, KernelView? running)
    {
        var inForce = running?.Patches.Where(patch => patch.InForce);
        return inForce?.FirstOrDefault(patch => PatchOrder.Compare(patch.Name, module.Name) > 0)?.Name;
    }

    private static string StateHere(PatchModule? module, KernelView? running, string? newer)
    {
        if (running is null)
            return "unknown";
        if (module is null)
            return NotLoaded;
        return running.Patch(module.Name) switch
        {
            null when running.Modules.Contains(module.Name) => WithoutEffect,
            null => newer is null ? NotLoaded : Older,
            { BuildId: var build } when !module.IsBuild(build) => AnotherBuild,
            { InForce: true } => "in force",
            { Enabled: true } => "in its patch transition",
            _ => "being taken back",
        };
    }

    private static void PrintText(InspectReport report)
    {
        Print("File", report.File);
        Print("Module", report.Name);
        Print("", report.Description);
        Print("Kernel", KernelText(report));
        if (report.LivePatch is { } isLivePatch)
        {
            Print("Live patch", isLivePatch ? "yes" : "no");
            Print("Build id", report.BuildId ?? "none");
            Print("Signed", report.Signed == true ? "yes" : "no");
        }

        Print("Depends", DependsText(report));
        if (report.Name is not null)
        {
            Print("Here", HereText(report));
            Print("Quarantine", report.Quarantined switch
            {
                true => "this node failed soon after it had loaded the patch",
                false => "no",
                null => "not known: try again as root",
            });
        }

        foreach (var (head, text) in report.Refused.SelectMany(refusal => refusal.Lines("Refused")))
            Print(head, text);
    }

    private static void Print(string head, string? value)
    {
        if (value is not null)
            Terminal.Print($"{head,-11} {value}");
    }

    private static string? KernelText(InspectReport report)
    {
        if (report.Kernel is null || report.RunningKernel is null)
            return report.Kernel;
        return report.Kernel == report.RunningKernel
            ? $"{report.Kernel}, which runs here"
            : $"{report.Kernel}; {report.RunningKernel} runs here";
    }

    private static string? DependsText(InspectReport report)
    {
        if (report.Depends is not { Count: > 0 } depends)
            return null;
        var text = string.Join(", ", depends);
        return report.DependsMissing is { Count: > 0 } missing
            ? $"{text}; not loaded here: {string.Join(", ", missing)}"
            : text;
    }

    private static string HereText(InspectReport report) => report.Here switch
    {
        WithoutEffect => "loaded without effect",
        AnotherBuild => "another build with that name is loaded",
        Older => $"not loaded: the newer {report.Newer} is in force",
        var here => here,
    };
}

/// <summary>The output of "pcmk-kpatch inspect --json". Names are stable; new ones can be added.</summary>
internal sealed record InspectReport
{
    public required string File { get; init; }

    /// <summary>This node would load it. Other nodes are not asked.</summary>
    public required bool WouldBeLoaded { get; init; }

    public required IReadOnlyList<Issue> Refused { get; init; }

    /// <summary>
    /// in force, not loaded, in its patch transition, being taken back, without effect, another build, older, or
    /// unknown.
    /// </summary>
    public required string Here { get; init; }

    /// <summary>The newer patch of this family that is in force instead.</summary>
    public string? Newer { get; init; }

    /// <summary>The module's name. This and everything below is null if the file is no complete module.</summary>
    public string? Name { get; init; }

    public string? Description { get; init; }

    /// <summary>The kernel that the patch is for.</summary>
    public string? Kernel { get; init; }

    public string? RunningKernel { get; init; }

    public bool? LivePatch { get; init; }

    public string? BuildId { get; init; }

    /// <summary>It has a signature. Only the kernel can verify it; "modinfo -F signer" shows who made it.</summary>
    public bool? Signed { get; init; }

    /// <summary>The modules that must be loaded before it.</summary>
    public IReadOnlyList<string>? Depends { get; init; }

    /// <summary>Those of them that are not loaded here. Neither kpatch nor insmod loads them.</summary>
    public IReadOnlyList<string>? DependsMissing { get; init; }

    /// <summary>
    /// This node crashed while the patch was on probation. Null if it is not known: only root can see it.
    /// </summary>
    public bool? Quarantined { get; init; }
}
