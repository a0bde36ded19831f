using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>insmod and rmmod of kmod.</summary>
internal sealed partial class ToolContractTests
{
    private const string Busy = "insmod: ERROR: could not insert module /x.ko: Device or resource busy";
    private const string NoLibrary = "/usr/sbin/insmod: error while loading shared libraries: libcrypto.so.3";

    private static IEnumerable<TestCaseData> Insertions =>
    [
        Row("done", new(0), ""),
        Row("refused by the kernel", new(1, "", $"{Busy}\n"), $"insmod: Device or resource busy{Busy[6..]}"),
        Row("a library is missing", new(127, "", $"{NoLibrary}\n"), $"insmod: {NoLibrary}"),
    ];

    // The caller then reads from the kernel whether it has the patch.
    [TestCaseSource(nameof(Insertions))]
    public void the_error_of_insmod_is_reported(Reply reply, string error) => WithTools(() =>
    {
        Install("insmod", reply);
        Assert.That(Kmod.Insert("/x.ko").Words.Shown, Is.EqualTo(error));
    });

    // Every kernel has /sys/module/kernel.
    [TestCase("kpatch_1_1", 0, "")]
    [TestCase("kpatch_1_1", 1, "rmmod: ERROR: Module kpatch_1_1 is not currently loaded\n")]
    [TestCase("kernel", 1, "rmmod: ERROR: Module kernel is in use\n")]
    public void removing_a_module_fails_only_if_it_is_still_there(string name, int exitCode, string error) =>
        WithTools(() =>
        {
            Reply reply = new(exitCode, "", error);
            Install("rmmod", reply);
            if (name == "kernel")
                AssertFails(() => Kmod.Remove(name), reply);
            else
                Assert.That(() => Kmod.Remove(name), Throws.Nothing);
        });
}
