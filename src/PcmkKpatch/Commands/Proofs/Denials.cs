using System.Globalization;

namespace PcmkKpatch.Commands;

/// <summary>What SELinux and fapolicyd deny to our unit and its tools, from now on.</summary>
internal sealed class Denials
{
    private const string AuditLog = "/var/log/audit/audit.log";

    private readonly DateTimeOffset _began = DateTimeOffset.UtcNow;
    private readonly long _length = File.Exists(AuditLog) ? new FileInfo(AuditLog).Length : 0;

    public Proof Prove()
    {
        var hasSelinux = File.Exists("/sys/fs/selinux/enforce");
        if (!hasSelinux && !SystemdUnits.MayRun("fapolicyd.service"))
            return Proof.NotTried("neither SELinux nor fapolicyd runs here");
        var context = hasSelinux ? SysFile.Line("/proc/self/attr/current").TrimEnd('\0') : "";
        var count = Count(ReadLog(), context.Split(':') is [_, _, var type, ..] ? type : "");
        return count == 0
            ? Proof.Proven("neither SELinux nor fapolicyd has denied anything meanwhile")
            : Proof.Failed($"{count} accesses were denied meanwhile", "see: ausearch -m avc,fanotify -ts recent");
    }

    /// <summary>A database may be denied things all day, so only our domain counts, and what names us.</summary>
    /// <param name="log">Records of the kernel's audit.</param>
    /// <param name="domain">The SELinux type of our unit.</param>
    public static int Count(string log, string domain) => log.Split('\n').Count(line =>
    {
        var fields = line.Split(' ');
        var isOurs = line.Contains("pcmk-kpatch", StringComparison.Ordinal) || fields.Any(field =>
            field.Split('=', ':') is ["scontext", _, _, var type, ..] && (type == domain || type == "rpm_t"));
        // The record of fapolicyd does not say whom it has denied.
        return (fields.Contains("denied") && !fields.Contains("permissive=1") && isOurs)
            || (fields.Any(field => field is "type=FANOTIFY" or "type=1331") && fields.Contains("resp=2"));
    });

    // Without auditd, the kernel logs the records itself.
    private string ReadLog()
    {
        if (!SystemdUnits.MayRun("auditd.service"))
        {
            var since = _began.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
            Tool.Run("journalctl", ["--sync"]);
            string[] sources = ["_TRANSPORT=kernel", "_TRANSPORT=audit"];
            return Tool.Run("journalctl", ["--quiet", "--output=cat", $"--since=@{since}", .. sources]);
        }

        using var file = Files.Open(AuditLog);
        // auditd may have begun a new file.
        file.Position = file.Length < _length ? 0 : _length;
        using var reader = new StreamReader(file);
        return reader.ReadToEnd();
    }
}
