using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>The hook as a real program.</summary>
[NonParallelizable]
internal sealed class HookProgramTests
{
    private static readonly TimeSpan s_long = TimeSpan.FromMinutes(1);

    [TestCase("echo first; echo \"$1 $PCMK_KPATCH_TASK\"", null, "drained it's a $(task)")]
    [TestCase("echo why >&2; exit 3", "exit code 3", "why")]
    [TestCase("echo last; kill -KILL $$", "killed by signal 9", "last")]
    [TestCase(@"printf '10%%\r20%%\r\033[31mdisk full\033[0m\n'; exit 1", "exit code 1", "disk full")]
    public void its_exit_code_and_its_last_line_count(string script, string? failure, string line) =>
        Assert.That(Call(script, s_long, null), Is.EqualTo((failure, line)));

    [TestCase(0, null)]
    [TestCase(3, "exit code 3")]
    public void it_has_ended_when_its_process_has_and_its_daemon_may_still_print(int code, string? failure)
    {
        using var folder = new TempFolder();
        var (go, done) = (folder.At("go"), folder.At("done"));
        var daemon = $"(timeout 100 sh -c 'until [ -e {go} ]; do sleep 0.1; done'; echo late && touch {done}) &";

        var answer = Call($"{daemon} echo started; exit {code}", s_long, null);

        File.WriteAllText(go, "");
        Assert.That(answer, Is.EqualTo((failure, "started")));
        Assert.That(() => File.Exists(done), Is.True.After(60_000, 50));
    }

    [TestCase("yes 2>/dev/null | head -c 200M")]
    [TestCase("head -c 200M /dev/zero | tr '\\0' .")]
    public void the_amount_that_it_prints_changes_neither_its_result_nor_our_memory(string flood)
    {
        var before = GC.GetTotalAllocatedBytes();

        var (failure, line) = Call($"{flood}; echo done", s_long, null);

        Assert.That((failure, line[^4..]), Is.EqualTo(((string?)null, "done")));
        Assert.That(GC.GetTotalAllocatedBytes() - before, Is.LessThan(20_000_000));
    }

    [Test]
    public void one_that_is_too_slow_is_killed_and_its_last_line_is_kept() => Assert.That(
        Call("echo waiting; sleep 600", TimeSpan.FromSeconds(5), null),
        Is.EqualTo(("no answer in 5 s", "waiting")));

    [Test]
    public void one_that_must_end_has_not_failed()
    {
        var asked = 0;

        var answer = Call("echo waiting; sleep 600", s_long, () => ++asked > 1);

        Assert.That(answer, Is.EqualTo(((string?)null, "waiting")));
    }

    [TestCase(0, null)]
    [TestCase(3, "exit code 3: drained hunter2")]
    public void only_root_sees_what_it_has_printed(int code, string? shown) => MountNamespace.Run(
        () =>
        {
            Shell.WriteProgram("/opt/hook", $"echo $1 hunter2; exit {code}");

            var failure = AdminProgram.RunHook(CallOf("/opt/hook"), s_long, null).Failure;

            Assert.That(failure ?? "", Does.Not.Contain("hunter2"));
            Assert.That(failure.Shown, Is.EqualTo(shown));
        },
        "/opt");

    [Test]
    public void one_that_others_can_change_is_not_run() => Assert.That(
        AdminProgram.RunHook(CallOf("/tmp/hook"), s_long, null).Failure, Does.StartWith("not run: "));

    [TestCase("echo \"$1 $PCMK_KPATCH_TASK\"; exit 4", "exit code 4")]
    [TestCase("head -c 9M /dev/zero; echo \"$PCMK_KPATCH_TASK\rdrained $PCMK_KPATCH_TASK\"; exit 5", "exit code 5")]
    [TestCase("echo done", null)]
    public void on_request_it_is_the_transaction(string script, string? error)
    {
        using var folder = new TempFolder();
        var updates = new UpdateFolder(folder.Path);
        Shell.WriteProgram(folder.At("my hook"), script);
        var commands = TransactionScript.ToCall(CallOf(folder.At("my hook")));

        Tool.TryRun("sh", ["-c", TransactionScript.Text(updates, "run-0", commands)]);

        var shown = $"{error}: drained it's a $(task) (see {updates.LogOf("run-0")})";
        var result = TransactionScript.ReadResult(updates, "run-0", CallOf(folder.At("my hook")));
        Assert.That(result.State, Is.EqualTo(TransactionState.Ended));
        Assert.That(result.Error ?? "", Does.Not.Contain("task"));
        Assert.That(result.Error.Shown, Is.EqualTo(error is null ? null : shown));
    }

    private static HookCall CallOf(string path) =>
        new(path, "drained", new Dictionary<string, string> { ["PCMK_KPATCH_TASK"] = "it's a $(task)" });

    private static (string? Failure, string Line) Call(string script, TimeSpan limit, Func<bool>? mustEnd)
    {
        (string? Failure, PrintedText Line) answer = (null, PrintedText.None);
        MountNamespace.Run(
            () =>
            {
                Shell.WriteProgram("/opt/hook", script);
                answer = ProgramCall.Run("/opt/hook", ["drained"], limit, CallOf("/opt/hook").Variables, mustEnd);
            },
            "/opt");
        return (answer.Failure, answer.Line.Shown);
    }
}
