using System.Text;
using Mono.Unix.Native;

namespace PcmkKpatch.Updates;

/// <summary>
/// Stops and starts the cluster on this node with systemd. A file blocks its start, through a condition in our drop-in
/// for each of its units. Unlike "pcs cluster disable", that also holds against the scriptlets of packages, and changes
/// none of your settings.
/// </summary>
internal sealed class ClusterSoftware : IClusterSoftware
{
    private const string QuorumDevice = "corosync-qdevice.service";
    private const string Pacemaker = "pacemaker.service";

    // sbd and the quorum device stop with corosync.
    private static readonly string[] s_units = [Pacemaker, "corosync.service"];

    // agetty shows the first one at the console, and pam_motd the second one at each login.
    private static readonly string[] s_banners = ["/run/issue.d/pcmk-kpatch.issue", "/run/motd.d/pcmk-kpatch"];

    /// <summary>The unit that would start although it is blocked. Null if there is none.</summary>
    public static string? FindUnblockable() => Array.Find(s_units, unit =>
        !SystemdUnits.Read(unit).DropIns.Any(file => Path.GetFileName(file) == "pcmk-kpatch.conf"));

    public ClusterState ReadState()
    {
        // A job comes before the state that it changes.
        if (s_units.Any(unit => SystemdUnits.ReadJob(unit) is not null))
            return ClusterState.InBetween;
        if (!SystemdUnits.MayRun(s_units))
            return ClusterState.Stopped;
        return Tool.TryRun("systemctl", ["is-active", Pacemaker]).ExitCode == 0
            ? ClusterState.Running
            : ClusterState.InBetween;
    }

    public bool IsBlocked() => File.Exists(Paths.Updating);

    public void BlockAndStop()
    {
        if (!IsBlocked())
        {
            DependentUnits.NoteRunning(s_units);
            Files.WriteDurably(Paths.Updating, "The cluster does not start on this node. See: pcmk-kpatch status\n"u8);
        }

        Tool.Run("systemctl", ["stop", "--no-block", .. s_units]);
    }

    public void Unblock()
    {
        Files.Delete(Paths.Updating);
        ClearBanners();
    }

    public void UnblockAndStart()
    {
        Unblock();
        string[] device = SystemdUnits.Read(QuorumDevice).Enabled ? [QuorumDevice] : [];
        Tool.Run("systemctl", ["start", "--no-block", .. s_units, .. device, .. DependentUnits.ReadNoted()]);
        DependentUnits.Forget();
    }

    public void Explain(string text)
    {
        if (File.Exists(s_banners[^1]))
            return;
        // agetty reads a backslash as the start of an escape.
        var banner = $"\npcmk-kpatch: {PlainText.Clean(text, 2000).Replace('\\', '/')}\n\n";
        _ = Attempt.Run(() => WriteToConsole(banner));
        foreach (var file in s_banners)
        {
            _ = Attempt.Run(() =>
            {
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                Files.WriteForAll(file, banner);
            });
        }

        _ = Attempt.Run(() => Tool.TryRun("agetty", ["--reload"]));
    }

    public static void ClearBanners()
    {
        foreach (var file in s_banners)
            _ = Syscall.unlink(file);
    }

    // A serial console may be blocked, and the worker must not wait for it.
    private static unsafe void WriteToConsole(string text)
    {
        var console = Posix.Open("/dev/console", OpenFlags.O_WRONLY | OpenFlags.O_NOCTTY | OpenFlags.O_NONBLOCK);
        var bytes = Encoding.UTF8.GetBytes(text);
        fixed (byte* start = bytes)
            _ = Syscall.write(console, start, (ulong)bytes.Length);
        _ = Syscall.close(console);
    }
}
