using NUnit.Framework;

namespace PcmkKpatch.Tests;

/// <summary>Copies of the log can be merged in any order.</summary>
public sealed class UpdateLogTests
{
    private static readonly InstalledPackage s_app = new("app++", "1:2~b-1.el9", "x86_64");
    private static readonly InstalledPackage s_lib = new("lib", "2-1", "noarch");

    private static readonly EndedUpdate s_undo = new("u2", 2)
    {
        Kind = UpdateKind.Undo,
        Undoes = "u1",
        By = "anna",
        Purpose = "CHG 12 id=3 <ü>",
        Baseline = "u2",
        TakenBack = [s_app, s_lib],
    };

    [Test]
    public void it_reads_what_it_writes()
    {
        var read = UpdateLog.Parse(new UpdateLog([new("u1", 1), s_undo]).Text);

        Assert.That((read.Entries.Count, read.Baseline, read.Last!.Purpose), Is.EqualTo((2, "u2", s_undo.Purpose)));
        Assert.That(read.TakenBack, Is.EqualTo([s_app, s_lib]));
    }

    [TestCase(null)]
    [TestCase("updates v2 id=u1 number=1")]
    [TestCase("updates v1 id=..%2Fx number=1")]
    [TestCase("updates v1 id=u1")]
    public void what_cannot_be_read_is_left_out(string? text) => Assert.That(UpdateLog.Parse(text).Entries, Is.Empty);

    [Test]
    public void an_old_copy_does_not_make_a_version_bad_again()
    {
        var old = new UpdateLog([s_undo]);
        var cleared = old.Allow(one => one == s_app);

        Assert.That(new[] { old.Merge(cleared), cleared.Merge(old) }.Select(log => log.TakenBack),
            Is.All.EqualTo(new[] { s_lib }));
    }

    [Test]
    public void a_finished_update_stays_so_if_you_withdraw_it_in_the_same_moment()
    {
        var finished = new UpdateLog([new("u1", 1)]);
        var withdrawn = new UpdateLog([new("u1", 1) { WithdrawnBy = "anna" }]);

        string[] merged = [finished.Merge(withdrawn).Text, withdrawn.Merge(finished).Text];
        Assert.That(merged, Is.All.EqualTo(finished.Text));
    }

    [Test]
    public void the_cib_only_gets_the_last_entries_and_the_bad_versions()
    {
        var log = new UpdateLog([s_undo, .. Enumerable.Range(3, 100).Select(i => new EndedUpdate($"u{i}", i))]);

        Assert.That((log.Shared.Entries.Count, log.Shared.TakenBack.Count), Is.EqualTo((9, 2)));
        Assert.That(log.Merge(log.Shared).Text, Is.EqualTo(log.Text));
    }
}
