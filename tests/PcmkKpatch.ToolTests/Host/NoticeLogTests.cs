using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>Which lasting problems count as announced.</summary>
internal sealed class NoticeLogTests
{
    [Test]
    public void a_blocked_worker_is_announced_once_whichever_tool_fails() => MountNamespace.Run(() =>
    {
        RootOnly.CreateFolder(Paths.Runtime);

        SentNotices.Log.Add(new Notice(Event.WorkerBlocked, "n1", "crm_mon: no answer in 30 s"));

        var next = new Notice(Event.WorkerBlocked, "n1", "cibadmin: no answer in 30 s");
        Assert.That(SentNotices.Log.WasSent(next), Is.True);
        SentNotices.Log.Reset(Event.WorkerBlocked);
        Assert.That(SentNotices.Log.WasSent(next), Is.False);
    });
}
