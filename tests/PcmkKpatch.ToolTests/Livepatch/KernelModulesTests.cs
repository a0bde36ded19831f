using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

internal sealed class KernelModulesTests
{
    private const string Loaded =
        """
        kpatch_5_14_0_362_8_1_1_3 16384 1 - Live 0xffffffffc0b00000 (OEK)
        drbd 700416 3 - Live 0xffffffffc0a00000 (OE)
        sctp 421888 4 dlm, Live 0xffffffffc0900000
        dm_mod 237568 9 - Live 0xffffffffc0800000
        xfs 2510848 2 - Live 0xffffffffc0500000
        vendor_hba 53248 0 - Live 0xffffffffc0400000 (POE)

        """;

    [Test]
    public void loaded_modules_are_looked_up_in_the_other_kernel_but_live_patches_are_not()
    {
        using var root = new TempFolder();
        Write(root, "proc/sys/kernel/osrelease", "1\n");
        var modules = new KernelModules($"{root.Path}/");
        Assert.That(modules.FindMissing("2"), Is.Null, "this kernel cannot load modules");

        Write(root, "proc/modules", Loaded);
        Assert.That(modules.FindMissing("1"), Is.Null, "it is running");
        Assert.That(Fact.Try(() => modules.FindMissing("2")).Unknown, Does.Contain("modules.dep"));

        Write(root, "lib/modules/2/modules.builtin", "kernel/fs/xfs/xfs.ko\n");
        Write(
            root, "lib/modules/2/modules.dep",
            "kernel/drivers/md/dm-mod.ko.xz:\nweak-updates/vendor_hba.ko: kernel/drivers/md/dm-mod.ko.xz\n");
        Assert.That(modules.FindMissing("2")!.Names, Is.EqualTo((string[])["drbd", "sctp"]));

        Write(root, "lib/modules/1/modules.dep", "kernel/net/sctp/sctp.ko.xz:\n");
        Assert.That(modules.FindMissing("2")!.IsNeeded, Is.False, "it may have another name there");
        Write(root, "lib/modules/1/modules.dep", "extra/drbd.ko:\n");
        Assert.That(modules.FindMissing("2")!.IsNeeded, Is.True);
    }

    private static void Write(TempFolder root, string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(root.At(path))!);
        File.WriteAllText(root.At(path), text);
    }
}
