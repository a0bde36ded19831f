namespace PcmkKpatch.Core.Kernel;

/// <summary>
/// This node's health before the patch was loaded. What was wrong by then does not count against the patch.
/// </summary>
public sealed record HealthBaseline
{
    /// <summary>The taint mask.</summary>
    public required ulong Taint { get; init; }

    /// <summary>/sys/kernel/warn_count; null if the kernel has none.</summary>
    public long? Warnings { get; init; }

    /// <summary>/sys/kernel/oops_count; null if the kernel has none.</summary>
    public long? Oopses { get; init; }

    /// <summary>The sequence number of the kernel log's last record.</summary>
    public required long KernelLogSequence { get; init; }

    /// <summary>The ids of the tasks that waited in the kernel and could not be interrupted.</summary>
    public IReadOnlyList<int> BlockedTasks { get; init; } = [];

    /// <summary>The failed systemd units.</summary>
    public required IReadOnlyList<string> FailedUnits { get; init; }

    /// <summary>When corosync was last not scheduled in time, by its own clock; 0 if that never happened.</summary>
    public required ulong LastCorosyncPause { get; init; }

    /// <summary>
    /// The baseline for the next check, after this one found no problem. Later checks must continue in the kernel log
    /// from here, because its old records are overwritten.
    /// </summary>
    public HealthBaseline After(HealthView seen) => this with
    {
        Taint = seen.Taint,
        Warnings = seen.Warnings,
        Oopses = seen.Oopses,
        KernelLogSequence = seen.KernelLogSequence,
    };
}

/// <summary>This node's health now, and what happened since the baseline.</summary>
public sealed record HealthView
{
    /// <summary>The taint mask.</summary>
    public required ulong Taint { get; init; }

    /// <summary>/sys/kernel/warn_count; null if the kernel has none.</summary>
    public long? Warnings { get; init; }

    /// <summary>/sys/kernel/oops_count; null if the kernel has none.</summary>
    public long? Oopses { get; init; }

    /// <summary>What the kernel itself logged since the baseline, oldest first.</summary>
    public required IReadOnlyList<string> KernelLog { get; init; }

    /// <summary>The sequence number of the last record that was read.</summary>
    public required long KernelLogSequence { get; init; }

    /// <summary>Some records since the baseline were overwritten before they were read.</summary>
    public required bool KernelLogWasOverwritten { get; init; }

    /// <summary>The failed systemd units.</summary>
    public required IReadOnlyList<string> FailedUnits { get; init; }

    /// <summary>
    /// How long corosync was not scheduled, each time. It reports pauses above 80 % of its token timeout.
    /// </summary>
    public required IReadOnlyList<TimeSpan> CorosyncPauses { get; init; }

    /// <summary>What could not be read, one sentence each. Unknown does not count as healthy.</summary>
    public IReadOnlyList<string> Unknown { get; init; } = [];
}

/// <summary>Something that went wrong since the load.</summary>
/// <param name="Why">What it is, half a sentence.</param>
public sealed record HealthProblem(string Why)
{
    /// <summary>The lines of the kernel's log, if the problem was found there.</summary>
    public IReadOnlyList<string> Evidence { get; init; } = [];
}

/// <summary>Compares this node's health with the baseline.</summary>
public static class Health
{
    // Only these decide. The units of your services count through their resources, and others through health_check.
    private static readonly string[] s_clusterUnits =
        ["corosync.service", "corosync-qdevice.service", "pacemaker.service", "sbd.service", "dlm.service"];

    /// <summary>
    /// Everything that went wrong since the baseline, the most useful first, because only some are shown.
    /// </summary>
    /// <param name="before">The baseline.</param>
    /// <param name="now">The current state.</param>
    /// <param name="patch">The loaded patch; null if none is loaded.</param>
    public static IReadOnlyList<HealthProblem> Check(HealthBaseline before, HealthView now, LivePatch? patch = null)
    {
        // Some kernels warn about their own lock manager. That is not the patch's fault.
        var (log, dlmWarnings) = DlmWarnings.Separate(now.KernelLog, patch);
        var problems = new List<HealthProblem>();
        // The kernel reports a hanging task only after two minutes, and then again and again.
        bool HasHungBefore(string line) =>
            KernelLog.FindHungTask(line) is { } task && before.BlockedTasks.Contains(task);
        if (KernelLog.Faults(log.Where(line => !HasHungBefore(line))) is { Count: > 0 } faults)
            problems.Add(new($"the kernel logged: {faults[0]}") { Evidence = faults });

        // Every warning is logged. If the log has only warnings of the lock manager, the taint comes from them.
        var isTaintExplained = dlmWarnings.Count > 0 && problems.Count == 0 && !now.KernelLogWasOverwritten;
        var taint = isTaintExplained ? now.Taint & ~Taint.Warning : now.Taint;
        problems.AddRange(Taint.NewTrouble(before.Taint, taint).Select(sign => new HealthProblem(sign)));

        // The taint shows only the first warning or oops. The counters show the later ones.
        var oopses = now.Oopses - before.Oopses;
        if (oopses > 0)
            problems.Add(new($"{oopses} oops counted"));
        var warnings = now.Warnings - dlmWarnings.Count - before.Warnings;
        if (warnings > 0)
            problems.Add(new($"{warnings} kernel warnings counted"));
        if (now.KernelLogWasOverwritten && IsLogOnlySource(before))
            problems.Add(new("the kernel log was partly overwritten before it was read, and no counter replaces it"));

        var failed = now.FailedUnits.Except(before.FailedUnits).Intersect(s_clusterUnits).ToList();
        if (failed.Count > 0)
            problems.Add(new($"systemd units failed: {string.Join(", ", failed)}"));
        if (now.CorosyncPauses.Count > 0)
        {
            var longest = now.CorosyncPauses.Max().TotalSeconds.ToString("0.0");
            problems.Add(new($"corosync was not scheduled for {longest} s, almost its token timeout"));
        }

        return problems;
    }

    /// <summary>The first two problems and the number of the others.</summary>
    public static string Summarize(IReadOnlyList<HealthProblem> problems)
    {
        var first = string.Join("; ", problems.Take(2).Select(problem => problem.Why));
        return problems.Count <= 2
            ? first
            : $"{first}; and {problems.Count - 2} more";
    }

    // A fault in overwritten records still shows in the taint, or in the counters if the kernel was tainted before.
    // Only on a tainted kernel without counters (before 6.2) could it go unnoticed.
    private static bool IsLogOnlySource(HealthBaseline before) =>
        (before.Warnings is null && (before.Taint & Taint.Warning) != 0)
        || (before.Oopses is null && (before.Taint & Taint.Oops) != 0);
}

/// <summary>
/// The kernel's taint mask. The bits are in the kernel's Documentation/admin-guide/tainted-kernels.rst.
/// </summary>
public static class Taint
{
    /// <summary>The kernel had an oops (D).</summary>
    public const ulong Oops = 1 << 7;

    /// <summary>The kernel warned (W).</summary>
    public const ulong Warning = 1 << 9;

    private static readonly (int Bit, string Meaning)[] s_serious =
    [
        (4, "machine check (M)"),
        (5, "bad page (B)"),
        (7, "oops (D)"),
        (9, "kernel warning (W)"),
        (14, "lockup (L)"),
    ];

    /// <summary>The serious bits that are new. The bits of a live patch itself (O, E, K) are not serious.</summary>
    public static IReadOnlyList<string> NewTrouble(ulong before, ulong now) =>
        [.. s_serious.Where(s => ((now & ~before) >> s.Bit & 1) == 1).Select(s => s.Meaning)];
}
