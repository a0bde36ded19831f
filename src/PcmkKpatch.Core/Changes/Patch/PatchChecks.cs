namespace PcmkKpatch.Core.Changes;

/// <summary>May this kernel load this patch?</summary>
public static class PatchChecks
{
    /// <param name="module">The patch.</param>
    /// <param name="kernel">The running kernel.</param>
    /// <param name="quarantined">The build ids of patches that crashed this node.</param>
    public static IEnumerable<Issue> Check(
        PatchModule module, KernelView kernel, IReadOnlyCollection<string> quarantined)
    {
        foreach (var issue in KernelChecks.Check(kernel))
            yield return issue;
        if (!module.IsLivePatch)
            yield return Catalogue.PatchNotLivepatch.With(module.Path);
        // kpatch does not check this, and with CONFIG_MODVERSIONS the kernel would load the module.
        if (module.Release != kernel.Release)
            yield return Catalogue.PatchKernel.With(module.Path, module.Release, kernel.Release);
        foreach (var issue in CheckTrust(module, kernel, quarantined))
            yield return issue;
        if (kernel.Patches.FirstOrDefault(patch => patch.InTransition) is { } other)
            yield return Catalogue.KernelTransition.With(other.Name);
        if (kernel.Patch(module.Name) is { } loaded && !module.IsBuild(loaded.BuildId))
            yield return Catalogue.PatchSameName.With(module.Name);
        // A replaced patch stays loaded without effect, and the kernel refuses a second module of that name.
        if (kernel.Patch(module.Name) is null && kernel.Modules.Contains(module.Name))
            yield return Catalogue.PatchLeftOver.With(module.Name);
    }

    /// <summary>What also prevents the load if the kernel of the patch is only started later.</summary>
    /// <param name="module">The patch.</param>
    /// <param name="kernel">The running kernel.</param>
    /// <param name="quarantined">The build ids of patches that crashed this node.</param>
    public static IEnumerable<Issue> CheckTrust(
        PatchModule module, KernelView kernel, IReadOnlyCollection<string> quarantined)
    {
        if (kernel.SignatureRequiredBy is { } reason && !module.IsSigned)
            yield return Catalogue.PatchUnsigned.With(module.Path, reason);
        if (quarantined.Contains(module.BuildId))
            yield return Catalogue.PatchQuarantined.With(module.Name);
    }
}
