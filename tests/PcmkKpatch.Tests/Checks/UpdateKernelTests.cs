using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

/// <summary>Which kernel an update chooses. The running one is 427.20.1.el9_4.</summary>
public sealed class UpdateKernelTests
{
    [TestCase("427.30.1.el9_4 427.40.1.el9_4", "427.40.1.el9_4", "427.40.1.el9_4", true, null)]
    [TestCase("427.30.1.el9_4 427.40.1.el9_4", "427.13.1.el9_4 427.30.1.el9_4", "427.30.1.el9_4",
        true, "427.40.1.el9_4")]
    [TestCase("503.11.1.el9_5", "427.20.1.el9_4", "427.20.1.el9_4", true, "503.11.1.el9_5")]
    [TestCase("427.13.1.el9_4", "427.13.1.el9_4", "427.13.1.el9_4", true, "427.20.1.el9_4")]
    [TestCase("362.8.1.el9_3 427.30.1.el9_4", "362.8.1.el9_3", "427.30.1.el9_4", false, null)]
    [TestCase("", "427.30.1.el9_4", "427.20.1.el9_4", false, null)]
    public void it_is_the_newest_kernel_with_live_patches_that_can_run(
        string available, string withPatches, string expected, bool hasPatches, string? leftOut)
    {
        var running = Release("427.20.1.el9_4");

        var kernel = UpdateKernel.Choose(running, Releases(available), Releases(withPatches));

        Assert.That(kernel,
            Is.EqualTo(new UpdateKernel(Release(expected), hasPatches, leftOut is null ? null : Release(leftOut))));
        Assert.That(kernel.Describe(running),
            Does.StartWith(kernel.Release).And.Contain(kernel.LeftOut ?? "live patches"));
    }

    private static string Release(string build) => $"5.14.0-{build}.x86_64";

    private static IEnumerable<string> Releases(string builds) =>
        builds.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Release);
}
