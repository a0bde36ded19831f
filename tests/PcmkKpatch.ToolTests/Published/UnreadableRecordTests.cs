using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>A record that is damaged, or that a newer version wrote, is never shown as "none".</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class UnreadableRecordTests : IDisposable
{
    private readonly Sandbox _box = new("three-nodes");

    public void Dispose() => _box.Dispose();

    [Test]
    public void status_names_the_file_and_what_to_do(
        [Values("probation", "attempt", "quarantine/abc1.json", "last.json", "rehearsed.json", "history/a.json",
            "run.journal")] string file,
        [Values("{", """{"format":99}""")] string content)
    {
        _box.Lay(_box.State(file), content);

        Assert.That(ReadProblems(), Does.Contain($"/var/lib/pcmk-kpatch/{file}"));
    }

    [TestCase("pcmk-kpatch-quarantine-abc1-b", "v2 patch:abc1", "(record.unreadable)")]
    [TestCase("pcmk-kpatch-history-n2", "history v2 node=n2", "(record.unreadable)")]
    [TestCase("kpatch-hold", "hold v2", "(schedule.hold-unknown)")]
    public void status_names_the_property_and_what_to_do(string name, string text, string id)
    {
        _box.Cib.SetProperty(name, text);

        Assert.That(ReadProblems(), Does.Contain(id));
    }

    [Test]
    public void quarantine_does_not_say_that_there_is_none([Values] bool isInCib)
    {
        if (isInCib)
            _box.Cib.SetProperty("pcmk-kpatch-quarantine-abc1-b", "v2 patch:abc1");
        else
            _box.Lay(_box.State("quarantine/abc1.json"), "{");

        var answer = _box.Verb("quarantine");

        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")));
        Assert.That(answer.Errors, Does.Contain("abc1"));
    }

    [Test]
    public void quarantine_lists_a_patch_that_is_not_published_yet()
    {
        _box.Quarantine("kpatch_1", "abc1");

        Assert.That(_box.Verb("quarantine").Output, Does.StartWith("kpatch_1 (build abc1): n1 crashed"));
    }

    [Test]
    public void a_history_that_cannot_be_read_refuses_runs()
    {
        _box.Lay(_box.State("history/a.json"), "{");

        var issues = ScheduleChecks.CheckRecords(new JournalFile(_box.State("")).FindUnreadable());

        Assert.That(issues.Single().Id, Is.EqualTo("schedule.record-unknown"));
    }

    private string ReadProblems()
    {
        _box.Cib.Token = "free";
        var answer = _box.Verb("status");
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        return answer.Output;
    }
}
