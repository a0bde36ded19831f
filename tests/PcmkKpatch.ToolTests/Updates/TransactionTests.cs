using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;
using static PcmkKpatch.ToolTests.Updates.UpdateNode;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>The download, the test and the transaction of an update, with the real dnf and rpm.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class TransactionTests
{
    private const string Next = "362.18.1.el9_3";
    private const string Kill = "[ ! -e /etc/lab-scriptlets/kill ] || kill -KILL $PPID";

    [Test]
    public void a_file_that_the_repository_lacks_is_named() => Run(New, node =>
    {
        node.LoseFile(New[1]);

        Assert.That(Prepare().Problem.Shown, Does.Contain("lib-2-1"));
    });

    [Test]
    public void a_key_that_rpm_does_not_have_is_not_imported() => Run(New, node =>
    {
        node.Configure(node.Sign(New));

        Assert.That(Prepare().Problem, Does.Contain("GPG"));
        node.ImportKey();
        Assert.That(Prepare().Problem, Is.Null);
    });

    [TestCase("/usr/share/lab", "more space needed")]
    [TestCase(Paths.Downloads, "MiB are free")]
    public void a_full_disk_is_found_by_the_preparation(string folder, string words) =>
        Run([Rpms.Program("app", 2, bytes: 3_000_000)], _ =>
        {
            Directory.CreateDirectory(folder);
            Must("mount", "-t", "tmpfs", "-o", "size=1m,mode=700", "tmpfs", folder);

            Assert.That(Prepare().Problem.Shown, Does.Contain(words));
        });

    [Test]
    public void files_that_are_gone_or_damaged_are_fetched_again_in_the_same_version() => Run(New, node =>
    {
        var prepared = Prepare();
        var files = prepared.ListArriving().Select(DownloadFolder.PathOf).ToList();
        File.Delete(files[0]);
        File.WriteAllBytes(files[1], File.ReadAllBytes(files[1])[..^10]);

        node.Offer(Rpms.Program("app", 3), New[1]);
        Assert.That(Check(prepared)?.Why.Shown, Does.Contain("app-2-1"));

        node.Offer([Rpms.Program("app", 3), .. New]);
        Assert.That(Check(prepared), Is.Null);
        Assert.That(Complete(prepared), Is.EqualTo(["app 1-1 -> 2-1", "lib 1-1 -> 2-1"]));
    });

    [Test]
    public void a_version_that_you_install_after_the_download_is_not_replaced_by_an_older_one() => Run(New, _ =>
    {
        var prepared = Prepare();
        PackageNode.Install(Rpms.Program("app", 3));

        Assert.That(Check(prepared)?.Why, Does.Contain("downgrading app"));
    });

    [TestCase("post-fails", 0)]
    [TestCase("pre-fails", 1)]
    public void a_failed_scriptlet_is_noticed(string order, int missing) => Run(New, _ =>
    {
        var prepared = Prepare();
        Order($"app.{order}");

        Assert.That(Install(prepared).Error, Does.Contain("scriptlet").And.Contain("app"));
        Assert.That(Verify(prepared).Missing, Has.Count.EqualTo(missing));
    });

    // Law 17. With the failure of lib, dnf ends with an error.
    [TestCase("error: login with hunter2", "lib.pre-fails")]
    [TestCase("Error in POSTIN scriptlet in rpm package hunter2", "nothing")]
    public void what_a_scriptlet_prints_is_not_in_the_reason(string line, string order) => Run(
        [Rpms.Program("app", 2, inPost: $"echo {line} >&2; exit 1"), New[1]],
        _ =>
        {
            var prepared = Prepare();
            Order(order);

            var reason = Install(prepared).Error!;

            Assert.That(reason, Does.Contain("scriptlet").And.Contain("app").And.Not.Contain("hunter2"));
            Assert.That(ProgramOutputFile.Show(reason), Does.Contain("Error in ").And.Contain(".log"));
        });

    [Test]
    public void a_repair_completes_a_transaction_that_was_killed() => Run(
        [
            Rpms.Program("app", 2, "Requires: lib(x86-32)"), Rpms.Program("lib", 2, bytes: 0, inPost: Kill),
            Rpms.Program("lib", 2, bytes: 0, architecture: "i686"), .. Rpms.Kernels(Next),
        ],
        _ =>
        {
            var prepared = Prepare(Next);
            var order = Order("kill");
            Assert.That(Install(prepared).State, Is.EqualTo(TransactionState.Interrupted));
            Assert.That(Verify(prepared).Doubled, Is.Not.Empty);
            File.Delete(order);
            // The same attempt never runs twice.
            Assert.That(Install(prepared).State, Is.EqualTo(TransactionState.Interrupted));

            Assert.That(Install(prepared, isRepair: true), Is.EqualTo(new Transaction(TransactionState.Ended)));

            Assert.That(Verify(prepared).Problem, Is.Null);
            Assert.That(PackageNode.All().Where(name => name.StartsWith("lib", StringComparison.Ordinal)),
                Is.EqualTo(["lib-2-1.i686", "lib-2-1.x86_64"]));
            Assert.That(PackageNode.All().Count(name => name.StartsWith("kernel-core", StringComparison.Ordinal)),
                Is.EqualTo(3));
            Assert.That(Rpms.Kernels(Running).Select(PackageNode.Has), Is.All.True);
        },
        [.. Rpms.Kernels("362.2.1.el9_3"), .. Rpms.Kernels("362.8.1.el9_3")]);
}
