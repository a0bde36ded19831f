namespace PcmkKpatch.Livepatch;

/// <summary>A kernel in lockdown only loads signed modules; see kernel_lockdown(7).</summary>
/// <param name="root">The folder that holds sys and proc, with its slash.</param>
internal sealed class Lockdown(string root)
{
    private const string SecureBoot = "SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c";

    // "mokutil --disable-validation" sets it. Then the kernel does not count the boot as secure.
    private const string ValidationIsOff = "MokSBStateRT-605dab50-e046-4300-abb6-3dd810dd8b23";

    private readonly string _security = $"{root}sys/kernel/security";

    public bool IsOn()
    {
        // For example "none [integrity] confidentiality".
        var file = $"{_security}/lockdown";
        if (SysFile.LineIfThere(file) is not { } levels)
            return IsOnWithoutFile();
        return levels.Contains('[', StringComparison.Ordinal)
            ? !levels.Contains("[none]", StringComparison.Ordinal)
            : throw new ToolFailedException(file, null, $"has an unexpected value: {levels}");
    }

    // The file came with Linux 5.4, and needs securityfs. Kernels of RHEL 8 have an older lockdown, and may lack the
    // file. So look at what turns it on: lockdown_param() and init_lockdown() in their security/lock_down.c.
    private bool IsOnWithoutFile()
    {
        var release = SysFile.Line($"{root}proc/sys/kernel/osrelease");
        var isOld = Version.TryParse(string.Join('.', release.Split('.').Take(2)), out var version)
            && version < new Version(5, 4);
        // securityfs is mounted, so this kernel has no lockdown.
        if (!isOld && File.Exists($"{_security}/lsm"))
            return false;
        // The older lockdown ignores the value.
        return ReadKernelArguments().Any(words => words[0] == "lockdown" && (isOld || words is not [_, "none"]))
            || IsSecureBoot();
    }

    // Each as its name and its value. What follows "--" is for init.
    private IEnumerable<string[]> ReadKernelArguments() => (SysFile.LineIfThere($"{root}proc/cmdline") ?? "")
        .Replace("\"", "", StringComparison.Ordinal).Split(' ', '\t')
        .TakeWhile(argument => argument != "--").Select(argument => argument.Split('=', 2));

    // With UEFI, on IBM Z, and on Power.
    private bool IsSecureBoot() => (IsSet(SecureBoot) && !IsSet(ValidationIsOff))
        || SysFile.LineIfThere($"{root}sys/firmware/ipl/secure") == "1"
        || SysFile.BytesIfThere($"{root}sys/firmware/devicetree/base/ibm,secure-boot") is [0, 0, 0, >= 2];

    // The value follows four bytes of attributes.
    private bool IsSet(string variable) =>
        SysFile.BytesIfThere($"{root}sys/firmware/efi/efivars/{variable}") is [_, _, _, _, 1];
}
