using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>
/// The boot of a RHEL node that was made from an image, in a mount namespace. It has the grub.cfg of the node lab, and
/// GRUB's real editenv. The old kernel is running. Only the new one has an entry with this machine's id.
/// </summary>
internal static class RhelBoot
{
    public const string Old = "5.14.0-427.13.1.el9_4.x86_64";
    public const string New = "5.14.0-427.68.2.el9_4.x86_64";
    public const string Machine = "5cf83cd1296b4ba88f9fc7e574b990f8";
    public const string OldEntry = $"1c1aa1c3d9b04d4aa1e4e4b3e0d8e1f6-{Old}";
    public const string NewEntry = $"{Machine}-{New}";
    public const string Config = "/boot/grub2/grub.cfg";
    public const string Entries = "/boot/loader/entries";

    private const string Install =
        $$"""
        tools=$PCMK_KPATCH_BOOT_TOOLS
        printf '#!/bin/sh\n[ $1 != - ] || { shift; set /boot/grub2/grubenv "$@"; }\nLD_LIBRARY_PATH=%s exec %s "$@"\n' \
            "$tools/usr/lib/x86_64-linux-gnu" "$tools/usr/bin/grub-editenv" >/usr/sbin/grub2-editenv
        chmod +x /usr/sbin/grub2-editenv
        mkdir -p /boot/grub2 {{Entries}}
        cp "$1" {{Config}}
        grub2-editenv - create
        echo {{Machine}} >/etc/machine-id
        for id in {{OldEntry}} {{NewEntry}}; do
            release=${id#*-}
            echo file | tee /boot/vmlinuz-$release >/boot/initramfs-$release.img
            printf '%s\n' "title RHEL ($release)" "linux /vmlinuz-$release" 'options $kernelopts $tuned_params' \
                "initrd /initramfs-$release.img \$tuned_initrd" 'grub_users $grub_users' >{{Entries}}/$id.conf
        done
        echo 'BOOT_IMAGE=(hd0,gpt2)/vmlinuz-{{Old}} ro crashkernel=auto selinux=0 rhgb quiet' >/run/cmdline
        mount --no-mtab --bind /run/cmdline /proc/cmdline
        mount --no-mtab -t tmpfs firmware /sys/firmware
        """;

    /// <param name="test">The test.</param>
    /// <param name="fileSystem">That of /boot.</param>
    /// <param name="layers">What is between it and its disk.</param>
    public static void Run(Action test, string fileSystem = "xfs", string layers = "") => MountNamespace.Run(() =>
    {
        Do(Install, Sources.Path("tests/lab/rootfs-files/usr/lib/lab-rhel/grub.cfg"));
        // The real one needs a disk.
        Shell.WriteProgram("/usr/sbin/grub2-probe", $"[ $1 = --target=fs ] && echo {fileSystem} || echo '{layers}'");
        test();
    }, "/usr/sbin", "/usr/lib", "/boot", "/etc");

    /// <summary>Runs a script that must succeed.</summary>
    public static string Do(string script, params string[] arguments)
    {
        var answer = Shell.Script($"set -e\n{script}", arguments);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output;
    }

    public static string[] ReadVariables() =>
        Do("grub2-editenv - list").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Its release, or why it is unknown.</summary>
    public static string? ReadNextKernel() =>
        new BootLoader().ReadNextKernel().IsKnown(out var release, out var unknown) ? release : unknown;
}
