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
    public void its_exit_code_and_its_last_line_count(string script, string? failure, string line) =>
        Assert.That(Call(script, s_long, null), Is.EqualTo((failure, line)));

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

    [Test]
    public void one_that_others_can_change_is_not_run() => Assert.That(
        AdminProgram.RunHook(CallOf("/tmp/hook"), s_long, null).Failure, Does.StartWith("not run: "));

    [TestCase("echo \"$1 $PCMK_KPATCH_TASK\"; exit 4", "exit code 4")]
    [TestCase("echo done", null)]
    public void on_request_it_is_the_transaction(string script, string? error)
    {
        using var folder = new TempFolder();
        var updates = new UpdateFolder(folder.Path);
        Shell.WriteProgram(folder.At("my hook"), script);
        var commands = TransactionScript.ToCall(CallOf(folder.At("my hook")));

        Tool.TryRun("sh", ["-c", TransactionScript.Text(updates, "run-0", commands)]);

        var expected = error is null ? null : $"{error} (see {updates.LogOf("run-0")})";
        var result = TransactionScript.ReadResult(updates, "run-0", CallOf(folder.At("my hook")));
        Assert.That(result, Is.EqualTo(new Transaction(TransactionState.Ended, expected)));
        Assert.That(
            ProgramOutputFile.Explain($"{folder.At("my hook")} drained").SingleOrDefault(),
            error is null ? Is.Null : Does.EndWith("drained it's a $(task)"));
    }

    private static HookCall CallOf(string path) =>
        new(path, "drained", new Dictionary<string, string> { ["PCMK_KPATCH_TASK"] = "it's a $(task)" });

    private static (string? Failure, string Line) Call(string script, TimeSpan limit, Func<bool>? mustEnd)
    {
        HookAnswer? answer = null;
        MountNamespace.Run(
            () =>
            {
                Shell.WriteProgram("/opt/hook", script);
                answer = AdminProgram.RunHook(CallOf("/opt/hook"), limit, mustEnd);
            },
            "/opt");
        return (answer!.Failure, ProgramOutputFile.Explain("/opt/hook drained").Single().Split("printed: ")[1]);
    }
}
