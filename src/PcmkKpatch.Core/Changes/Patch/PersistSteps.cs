using static PcmkKpatch.Core.Steps.Outcomes;
using static PcmkKpatch.Core.Steps.RunTimes;

namespace PcmkKpatch.Core.Changes;

/// <summary>The last phase of <see cref="LoadPatch"/>: persist.</summary>
internal sealed class PersistSteps(RunContext context) : PhaseSteps(context)
{
    private PatchSteps PatchSteps => new(Context);

    // Set up the patch to be loaded at boot. First write a complete copy, then remove the older patches, then rename
    // the copy. So neither a full disk nor a power failure leaves two patches, or half a patch, to be loaded at boot.
    public Outcome PersistPatch(Run run)
    {
        if (run.Verdict != Verdict.Patched)
            return GoToNext(run);
        var module = PatchSteps.FindFile(run);
        var boot = Ports.Boot.Read(module);
        var kernel = Ports.Kernel.Read();
        var replaced = FindReplacedPatches(run, boot, kernel);
        // A patch without an order may stay if it is in force, too. A newer one would be covered by this one.
        bool MayStay(string path) => IsInForce(path, kernel) && !(PatchOrder.Compare(NameOf(path), module.Name) > 0);
        if (boot.Modules.Except(replaced).FirstOrDefault(path => !MayStay(path)) is { } foreign)
        {
            var reason = $"{module.Name} is in force, but {foreign} would be loaded at boot, too, and may replace it. "
                + $"To prevent that: kpatch uninstall {Path.GetFileNameWithoutExtension(foreign).AsWord()}";
            return Fail(run, Verdict.NotPersisted, reason);
        }

        if (boot.HasModule && replaced.Count == 0 && boot.IsEnabled)
            return GoToNext(run);
        string? Remove(string path) =>
            WasReplacedInKernel(path, run, kernel) ? Ports.Boot.Remove(path) : Ports.Boot.SetAside(path);
        var notCopied = boot is { HasModule: false, Staged: false } ? Ports.Boot.Stage(module) : null;
        // You may have installed one of these files yourself, so the log names them.
        var deleted = notCopied is null && replaced.Count > 0
            ? $"; removing what it replaces: {string.Join(", ", replaced)}"
            : "";
        if ((notCopied ?? ReplaceAtBoot(module, boot, replaced, Remove)) is not { } failure)
            return Wait(run, TimeSpan.Zero, $"preparing to load {module.Name} at boot{deleted}");
        var notYet = $"{module.Name} cannot be prepared for the next boot yet: {failure}{deleted}";
        return IsOverdue(run)
            ? Fail(run, Verdict.NotPersisted, $"{module.Name} is in force, but will not be after a reboot: {failure}")
            : Wait(run, IdlePoll, notYet);
    }

    // Older versions of this patch, and patches that were in force until it was loaded.
    private static List<string> FindReplacedPatches(Run run, BootView boot, KernelView kernel) =>
    [
        .. boot.Modules.Where(path => PatchOrder.Compare(NameOf(path), run.Patch!.Name) < 0
            || WasReplacedInKernel(path, run, kernel)),
    ];

    // Only such a patch is deleted (law 13). For the others, only their names say that they are older.
    private static bool WasReplacedInKernel(string path, Run run, KernelView kernel) =>
        run.PatchBaseline!.Contains(NameOf(path)) && !IsInForce(path, kernel);

    private static bool IsInForce(string path, KernelView kernel) => kernel.Patch(NameOf(path)) is { InForce: true };

    // The name of the module in the kernel, which replaces - by _.
    private static string NameOf(string path) => Path.GetFileNameWithoutExtension(path).Replace('-', '_');

    // Ends at the first change that fails, and returns why. The next step reads again what is left to do.
    private string? ReplaceAtBoot(
        PatchModule module, BootView boot, List<string> replaced, Func<string, string?> remove)
    {
        if (!boot.IsEnabled && Ports.Boot.Enable(module) is { } notEnabled)
            return notEnabled;
        if (replaced.Select(remove).FirstOrDefault(failure => failure is not null) is { } notRemoved)
            return notRemoved;
        return boot.HasModule ? null : Ports.Boot.Commit(module);
    }
}
