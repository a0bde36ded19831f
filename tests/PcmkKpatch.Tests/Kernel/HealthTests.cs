using System.Globalization;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Kernel;

public sealed class HealthTests
{
    private const ulong TaintedBefore = 1UL << 7 | 1UL << 9;

    private static readonly HealthBaseline s_before = new()
    {
        Taint = 1 << 12,
        Warnings = 3,
        Oopses = 0,
        KernelLogSequence = 100,
        FailedUnits = ["old.service"],
        LastCorosyncPause = 0,
    };

    private static readonly HealthView s_now = new()
    {
        Taint = 1 << 12,
        Warnings = 3,
        Oopses = 0,
        KernelLog = ["livepatch: enabling patch 'x'", "livepatch: 'x': patching complete"],
        KernelLogSequence = 102,
        KernelLogWasOverwritten = false,
        FailedUnits = ["old.service"],
        CorosyncPauses = [],
    };

    [Test]
    public void an_unchanged_node_is_healthy() => Assert.That(Health.Check(s_before, s_now), Is.Empty);

    [Test]
    public void a_recovered_unit_is_ignored() =>
        Assert.That(Health.Check(s_before, s_now with { FailedUnits = [] }), Is.Empty);

    [Test]
    public void a_new_taint_flag_is_a_problem() =>
        Expect("kernel warning (W)", s_now with { Taint = s_before.Taint | 1 << 9 });

    [Test]
    public void a_second_warning_is_counted_even_if_the_taint_was_set()
    {
        var before = s_before with { Taint = s_before.Taint | 1 << 9 };
        var now = s_now with { Taint = before.Taint, Warnings = 5 };

        Assert.That(Health.Check(before, now).Single(), Has.Property("Why").EqualTo("2 kernel warnings counted"));
    }

    [Test]
    public void without_error_counters_taint_and_log_are_used() =>
        Assert.That(
            Health.Check(
                s_before with { Warnings = null, Oopses = null },
                s_now with { Warnings = null, Oopses = null }),
            Is.Empty);

    [Test]
    public void an_oops_is_counted() => Expect("1 oops counted", s_now with { Oopses = 1 });

    [Test]
    public void a_kernel_error_in_the_log_is_quoted()
    {
        const string Line = "rcu: INFO: rcu_preempt self-detected stall on CPU";
        var trouble = Health.Check(s_before, s_now with { KernelLog = [.. s_now.KernelLog, Line] }).Single();

        Assert.That(trouble.Why, Does.Contain(Line));
        Assert.That(trouble.Evidence, Is.EqualTo(new[] { Line }));
    }

    // The clock of the kernel log drifts away from all others, so only the tasks themselves tell since when they hang.
    [TestCase("INFO: task backup:4711 blocked for more than 122 seconds.", false)]
    [TestCase("INFO: task kworker/1:0:23 blocked in I/O wait for more than 122 seconds.", false)]
    [TestCase("INFO: task backup:4712 blocked for more than 122 seconds.", true)]
    public void a_task_that_hung_before_the_load_is_ignored(string line, bool isProblem)
    {
        var before = s_before with { BlockedTasks = [4711, 23] };

        Assert.That(Health.Check(before, s_now with { KernelLog = [line] }), Has.Count.EqualTo(isProblem ? 1 : 0));
    }

    [Test]
    public void an_overwritten_log_is_fine_if_the_kernel_counts_errors()
    {
        var now = s_now with { Taint = TaintedBefore, KernelLogWasOverwritten = true };

        Assert.That(Health.Check(s_before with { Taint = TaintedBefore }, now), Is.Empty);
    }

    [Test]
    public void an_overwritten_log_is_fine_if_the_taint_would_show_an_error()
    {
        var now = s_now with { Warnings = null, Oopses = null, KernelLogWasOverwritten = true };

        Assert.That(Health.Check(s_before with { Warnings = null, Oopses = null }, now), Is.Empty);
    }

    [Test]
    public void an_overwritten_log_is_a_problem_if_only_the_log_would_show_an_error(
        [Values(1UL << 7, 1UL << 9)] ulong taint)
    {
        var before = s_before with { Taint = taint, Warnings = null, Oopses = null };
        var now = s_now with { Taint = taint, Warnings = null, Oopses = null };

        Assert.That(Health.Check(before, now), Is.Empty);
        now = now with { KernelLogWasOverwritten = true };
        Assert.That(Health.Check(before, now).Single().Why, Does.Contain("overwritten"));
    }

    [Test]
    public void a_healthy_reading_becomes_the_next_baseline()
    {
        var next = s_before.After(s_now with { Taint = TaintedBefore, Warnings = 4 });

        Assert.That((next.KernelLogSequence, next.Taint, next.Warnings), Is.EqualTo((102L, TaintedBefore, 4L)));
        Assert.That(next.FailedUnits, Is.EqualTo(s_before.FailedUnits));
    }

    [Test]
    public void a_newly_failed_unit_of_the_cluster_is_a_problem([Values("corosync-qdevice", "sbd")] string name) =>
        Expect($"systemd units failed: {name}.service", s_now with { FailedUnits = ["a.mount", $"{name}.service"] });

    [Test]
    public void a_unit_of_the_cluster_that_had_failed_before_is_ignored()
    {
        string[] units = ["sbd.service"];

        Assert.That(Health.Check(s_before with { FailedUnits = units }, s_now with { FailedUnits = units }), Is.Empty);
    }

    [Test]
    public void a_corosync_pause_is_a_problem() =>
        Expect(
            "corosync was not scheduled for 2.5 s, almost its token timeout",
            s_now with { CorosyncPauses = [TimeSpan.FromSeconds(2.5), TimeSpan.FromSeconds(2.4)] });

    [TestCase("logrotate.service")]
    [TestCase("user@1000.service")]
    [TestCase("SAPS4H_20.service")]
    [TestCase("pacemaker-backup.service")]
    public void any_other_failed_unit_is_ignored(string unit) =>
        Assert.That(Health.Check(s_before, s_now with { FailedUnits = [unit] }), Is.Empty);

    [TestCase("WARNING: CPU: 1 PID: 77 at fs/namei.c:12 foo+0x1/0x2 [kpatch_1]")]
    [TestCase("WARNING: CPU: 1 PID: 77 at foo+0x1/0x2")]
    [TestCase("WARNING: fs/namei.c:12 at foo+0x1/0x2 [kpatch_1], CPU#1: sh/77")]
    [TestCase("WARNING: at foo+0x1/0x2, CPU#1: sh/77")]
    [TestCase("BUG: kernel NULL pointer dereference, address: 0000000000000000")]
    [TestCase("BUG: unable to handle kernel NULL pointer dereference at 0000000000000008")]
    [TestCase("BUG: unable to handle page fault for address: ffffffffc0000000")]
    [TestCase("BUG: Unable to handle kernel data access on read at 0xc000000000000000")]
    [TestCase("BUG: Bad page state in process dd  pfn:1a2b3")]
    [TestCase("BUG: Bad rss-counter state mm:00000000 type:MM_ANONPAGES val:1")]
    [TestCase("BUG: scheduling while atomic: swapper/1/0/0x00000002")]
    [TestCase("BUG: sleeping function called from invalid context at mm/slab.h:1")]
    [TestCase("BUG: KFENCE: use-after-free read in foo+0x1/0x2 [kpatch_1]")]
    [TestCase("BUG: KASAN: slab-out-of-bounds in foo+0x1/0x2")]
    [TestCase("BUG: soft lockup - CPU#0 stuck for 22s! [dd:12]")]
    [TestCase("watchdog: BUG: soft lockup - CPU#0 stuck for 22s! [dd:12]")]
    [TestCase("BUG: workqueue lockup - pool cpus=3 node=0 flags=0x0 nice=0 stuck for 31s!")]
    [TestCase("NMI watchdog: Watchdog detected hard LOCKUP on cpu 3")]
    [TestCase("watchdog: CPU3: Watchdog detected hard LOCKUP on cpu 3")]
    [TestCase("watchdog: CPU 88 self-detected hard LOCKUP @ foo+0x30/0x150")]
    [TestCase("kernel BUG at mm/slub.c:1!")]
    [TestCase("Oops: 0002 [#1] PREEMPT SMP PTI")]
    [TestCase("Oops: general protection fault, maybe for address 0xdead: 0000 [#1] SMP PREEMPT(voluntary) NOPTI")]
    [TestCase("Oops: Kernel access of bad area, sig: 11 [#1]")]
    [TestCase("Oops: 0004 ilc:2 [#1]SMP ")]
    [TestCase("Internal error: Oops - BUG: 0 [#1] SMP")]
    [TestCase("general protection fault: 0000 [#1] SMP PTI")]
    [TestCase("invalid opcode: 0000 [#1] SMP NOPTI")]
    [TestCase("INFO: task dd:12 blocked for more than 120 seconds.")]
    [TestCase("INFO: task kworker/1:0:23 blocked in I/O wait for more than 120 seconds.")]
    [TestCase("INFO: rcu_sched self-detected stall on CPU")]
    [TestCase("rcu: INFO: rcu_sched detected stalls on CPUs/tasks:")]
    [TestCase("rcu: INFO: rcu_preempt detected expedited stalls on CPUs/tasks: { 1-... } 21 jiffies s: 1 root: 0x2/.")]
    [TestCase("Unable to handle kernel paging request at virtual address ffff000000000000")]
    [TestCase("Kernel panic - not syncing: Fatal exception")]
    public void kernel_errors_are_recognized(string line) => Assert.That(KernelLog.IsFault(line), Is.True);

    [TestCase("kpatch_1: tainting kernel with TAINT_LIVEPATCH")]
    [TestCase("livepatch: 'kpatch_1': starting patching transition")]
    [TestCase("livepatch: signaling remaining tasks")]
    [TestCase("DEBUG: nothing")]
    [TestCase("INFO: lockdep is turned off.")]
    [TestCase("warning: `foo' uses wireless extensions")]
    public void ordinary_log_lines_are_ignored(string line) => Assert.That(KernelLog.IsFault(line), Is.False);

    // The kernel's own message formats about programs. Users choose the names of the program (15 characters) and of the
    // file.
    private static readonly string[] s_aboutPrograms =
    [
        "traps: {0}[4711] general protection fault ip:401000 sp:7ffc0 error:0 in {1}[401000+1000]",
        "traps: {0}[4711] trap invalid opcode ip:401000 sp:7ffc0 error:0 in {1}[401000+1000]",
        "{0}[4711]: segfault at 0 ip 401000 sp 7ffc0 error 4 in {1}[401000+1000] likely on CPU 1 (core 1, socket 0)",
        "{0}[4711] general protection ip:401000 sp:7ffc0 error:0 in {1}[401000+1000]",
        "{0}[4711] bad frame in rt_sigreturn frame:7ffc0 ip:401000 sp:7ffc0 orax:0 in {1}[401000+1000]",
        "{0} invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=0, oom_score_adj=0",
        "{0}: page allocation failure: order:9, mode:0xcc0(GFP_KERNEL), nodemask=(null)",
        "{0} (4711): attempted to duplicate a private mapping with mremap.  This is not supported.",
        "process '{1}' started with executable stack",
        "Memory cgroup out of memory: Killed process 4711 ({0}) total-vm:1kB, anon-rss:1kB",
        "tmpfs: Unknown parameter '{1}'",
    ];

    private static readonly string[] s_faults =
    [
        "WARNING: CPU: 1 PID: 77 at fs/namei.c:12 foo+0x1/0x2",
        "WARNING: a:1 at b, CPU#1: sh/77",
        "BUG: kernel NULL pointer dereference, address: 0",
        "BUG: unable to handle page fault",
        "BUG: soft lockup - CPU#0 stuck for 22s!",
        "BUG: KASAN: use-after-free in x",
        "BUG: KFENCE: invalid free in x",
        "kernel BUG at a:1!",
        "Oops: 0000 [#1] SMP",
        "general protection fault: 0000 [#1] SMP",
        "Kernel panic - not syncing: x",
        "INFO: task a:1 blocked for more than 120 seconds.",
        "INFO: rcu self-detected stall on CPU",
        "Unable to handle kernel paging request",
        "Watchdog detected hard LOCKUP on cpu 3",
    ];

    [Test]
    public void program_and_file_names_cannot_fake_a_kernel_error([ValueSource(nameof(s_aboutPrograms))] string format)
    {
        foreach (var fault in s_faults)
        {
            for (var length = 1; length <= Math.Min(15, fault.Length); length++)
            {
                var line = string.Format(CultureInfo.InvariantCulture, format, fault[..length], fault);
                Assert.That(KernelLog.IsFault(line), Is.False, line);
            }
        }
    }

    private static void Expect(string why, HealthView now) =>
        Assert.That(Health.Check(s_before, now).Single().Why, Is.EqualTo(why));
}
