namespace PcmkKpatch.Core.Checks;

/// <summary>May this kernel be live patched at all?</summary>
public static class KernelChecks
{
    public static IEnumerable<Issue> Check(KernelView kernel)
    {
        if (!kernel.CanLivePatch)
            yield return Catalogue.KernelLivepatch.With(kernel.Release);
        if (!kernel.FtraceEnabled)
            yield return Catalogue.KernelFtrace.With();
        if (kernel.ModulesDisabled)
            yield return Catalogue.KernelModulesDisabled.With();
        if (kernel.Selinux is { } denial)
            yield return denial;
    }

    /// <summary>Does the kernel's vendor support live patching it in a High Availability cluster?</summary>
    /// <param name="support">What the table of supported kernels says.</param>
    /// <param name="module">Null if there is no patch to check.</param>
    public static IEnumerable<Issue> CheckSupport(KernelSupport support, PatchModule? module)
    {
        if (support.State == SupportState.Unknown)
            yield return Catalogue.KernelSupportUnknown.With(support.Why);
        else if (support.State == SupportState.Unsupported)
            yield return Catalogue.KernelUnsupported.With(support.Why);
        else if (module is not null && support.FirstPatch is { } first && PatchOrder.Compare(module.Name, first) < 0)
            yield return Catalogue.KernelPatchUnsupported.With(first, support.Why, module.Name);
    }
}
