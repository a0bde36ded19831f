using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class KernelChecksTests
{
    private static readonly KernelSupport s_supported = new(SupportState.Supported, "vendor 1")
    {
        FirstPatch = "kpatch_1_5",
    };

    [TestCase(SupportState.Unknown, "kernel.support-unknown")]
    [TestCase(SupportState.Unsupported, "kernel.unsupported")]
    [TestCase(SupportState.Supported, null)]
    public void an_unsupported_kernel_is_reported(SupportState state, string? id)
    {
        var refusals = KernelChecks.CheckSupport(new KernelSupport(state, "because"), module: null).ToList();

        refusals.Expect(id);
        Assert.That(refusals.Select(r => r.Why), Is.All.Contains("because"));
        Assert.That(refusals.Select(GateLevels.Default.LevelOf), Is.All.EqualTo(GateLevel.Warn), "by itself");
    }

    [TestCase("kpatch_1_4", true)]
    [TestCase("kpatch_1_5", false)]
    [TestCase("kpatch_1_10", false)]
    [TestCase("other", false)]
    public void a_patch_older_than_the_supported_one_is_reported(string name, bool isReported) =>
        KernelChecks.CheckSupport(s_supported, Views.Module with { Name = name })
            .Expect(isReported ? "kernel.patch-unsupported" : null);
}
