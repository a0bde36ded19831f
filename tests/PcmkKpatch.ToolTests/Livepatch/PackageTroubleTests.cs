using System.Diagnostics;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>
/// patch=package if dnf fails: it is locked, has no repository, or the disk is full. Also how long an answer is valid.
/// </summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class PackageTroubleTests
{
    private static string Nine => Rpms.Patch(9);
    private static string Ten => Rpms.Patch(10);

    [Test]
    public void the_holder_of_a_lock_is_named_and_not_waited_for() => PackageNode.Run([], [Ten], node =>
        {
            var module = ((PatchChoice.Found)node.Packages.Find(Rpms.Kernel)).Module;
            using var other = Process.Start(new ProcessStartInfo("sleep", "1000"))!;
            try
            {
                foreach (var file in (string[])["/var/cache/dnf/metadata_lock.pid", "/var/lib/dnf/rpmdb_lock.pid"])
                {
                    File.WriteAllText(file, other.Id.ToString());
                    Assert.That(
                        node.Packages.Install(module.Package!),
                        Does.EndWith($": locked by sleep (process {other.Id})"));
                    Assert.That(PackageNode.Has(Ten), Is.False);
                    File.Delete(file);
                }
            }
            finally
            {
                other.Kill();
                other.WaitForExit();
            }

            Assert.That(node.Packages.Install(module.Package!), Is.Null);
        });

    [Test]
    public void in_image_mode_no_package_is_chosen(
        [Values("mount -o remount,bind,ro /usr", "touch /run/ostree-booted")] string sign) =>
        PackageNode.Run([], [Ten], node =>
    {
        Assert.That(Shell.Script(sign).ExitCode, Is.Zero);
        Assert.That(
            (node.Packages.Find(Rpms.Kernel) as PatchChoice.Unusable)?.Why.Why, Does.Contain("/usr is read-only"));
    });

    [Test]
    public void a_locked_query_is_soon_tried_again() => PackageNode.Run([], [Ten], node =>
    {
        Directory.CreateDirectory("/var/cache/dnf");
        using var other = Process.Start(new ProcessStartInfo("sleep", "1000"))!;
        File.WriteAllText("/var/cache/dnf/metadata_lock.pid", other.Id.ToString());
        try
        {
            Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.None>());
            Assert.That(Packages.Problem(Rpms.Kernel).Shown, Does.Contain("locked by sleep"));
        }
        finally
        {
            other.Kill();
            other.WaitForExit();
        }

        Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.None>());
        node.Uptime += TimeSpan.FromSeconds(61);
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.Found>());
        Assert.That(Packages.Problem(Rpms.Kernel), Is.Null);
    });

    [Test]
    public void a_downloaded_package_stays_valid_without_the_repository() => PackageNode.Run([], [Ten], node =>
    {
        var choice = node.Packages.Find(Rpms.Kernel);
        node.LoseRepository();
        node.Uptime += TimeSpan.FromMinutes(11);
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.EqualTo(choice));
        Assert.That(Packages.Problem(Rpms.Kernel).Shown, Does.Contain("patches"));
        Assert.That(node.Packages.Install(Rpms.NameOf(Ten)), Is.Null);
    });

    [Test]
    public void a_package_is_kept_until_the_newer_one_is_downloaded() => PackageNode.Run([], [Nine], node =>
    {
        var nine = node.Packages.Find(Rpms.Kernel);
        node.Offer(Nine, Ten);
        node.LoseFile(Ten);
        node.Uptime += TimeSpan.FromMinutes(11);
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.EqualTo(nine));
        Assert.That(Packages.Problem(Rpms.Kernel).Shown, Does.Contain("Cannot download"));
        node.LoseRepository();
        Assert.That(node.Packages.Install(Rpms.NameOf(Nine)), Is.Null);
    });

    [Test]
    public void a_locked_version_also_stops_a_package_that_was_downloaded_before() => PackageNode.Run(
        [Nine], [Nine, Ten], node =>
    {
        Assert.That(((PatchChoice.Found)node.Packages.Find(Rpms.Kernel)).Module.Path, Is.EqualTo(Rpms.PathOf(10)));
        Lock(Nine);
        node.Uptime += TimeSpan.FromMinutes(11);
        Assert.That(((PatchChoice.Found)node.Packages.Find(Rpms.Kernel)).Module.Path, Is.EqualTo(Rpms.PathOf(9)));
    });

    [Test]
    public void a_locked_version_that_is_not_installed_is_reported() => PackageNode.Run([], [Nine, Ten], node =>
    {
        Lock(Nine);
        var refusal = ((PatchChoice.Unusable)node.Packages.Find(Rpms.Kernel)).Why;
        Assert.That(refusal.Id, Is.EqualTo("patch.transaction"));
        Assert.That(refusal.Why, Does.Contain("versionlock"));
    });

    [Test]
    public void a_locked_version_without_a_patch_is_reported()
    {
        var empty = Rpms.Patch(0, version: "0", modules: 0);
        PackageNode.Run([empty], [empty, Nine], node =>
        {
            Lock(empty);
            var choice = node.Packages.Find(Rpms.Kernel);
            Assert.That((choice as PatchChoice.Unusable)?.Why.Id, Is.EqualTo("patch.transaction"));
        });
    }

    [TestCase("skip_if_unavailable=False")]
    [TestCase("skip_if_unavailable=True")]
    public void a_repository_that_never_answered_does_not_count_as_empty(string setting) => PackageNode.Run(
        [Nine], [Ten], node =>
    {
        node.Configure(setting);
        node.LoseRepository();
        // The installed patch is still there.
        Assert.That(((PatchChoice.Found)node.Packages.Find(Rpms.Kernel)).Module.Path, Is.EqualTo(Rpms.PathOf(9)));
        Assert.That(Packages.Problem(Rpms.Kernel).Shown, Does.Contain("patches"));
    });

    [Test]
    public void a_repository_that_never_answered_is_a_problem_after_a_week() => PackageNode.Run([], [Ten], node =>
    {
        node.LoseRepository();
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.None>());
        Assert.That(Packages.LastingProblem("package", Rpms.Kernel), Is.Null);

        node.Uptime += TimeSpan.FromDays(8);
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.None>());
        Assert.That(Packages.LastingProblem("package", Rpms.Kernel), Is.Not.Null);

        node.Offer(Ten);
        node.Uptime += TimeSpan.FromMinutes(2);
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.Found>());
        Assert.That(Packages.LastingProblem("package", Rpms.Kernel), Is.Null);
    });

    [Test]
    public void a_full_disk_leaves_no_partial_download() => PackageNode.Run([], [Ten], node =>
        {
            Assert.That(
                Shell
                    .Script(
                        "mount --no-mtab -t tmpfs -o size=256k small /var/cache && head -c 300000 /dev/zero "
                            + ">/var/cache/ballast")
                    .ExitCode,
                Is.Not.Zero);
            Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.None>());
            Assert.That(Packages.Problem(Rpms.Kernel), Is.Not.Null);
            File.Delete("/var/cache/ballast");
            node.Uptime += TimeSpan.FromMinutes(2);
            Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.Found>());
        });

    [Test]
    public void dnf_is_asked_again_after_ten_minutes() => PackageNode.Run([], [Nine], node =>
    {
        var nine = node.Packages.Find(Rpms.Kernel);
        node.Offer(Nine, Ten);
        node.Uptime += TimeSpan.FromMinutes(9);
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.EqualTo(nine));
        node.Uptime += TimeSpan.FromMinutes(2);
        Assert.That(((PatchChoice.Found)node.Packages.Find(Rpms.Kernel)).Module.Path, Is.EqualTo(Rpms.PathOf(10)));
        Assert.That(PackageNode.Fetched(), Is.EqualTo((string[])[Path.GetFileName(Ten)]));
    });

    [Test]
    public void the_same_package_is_not_downloaded_twice() => PackageNode.Run([], [Ten], node =>
    {
        var choice = node.Packages.Find(Rpms.Kernel);
        var fetched = File.GetLastWriteTimeUtc($"/var/cache/pcmk-kpatch/{Path.GetFileName(Ten)}");
        PackageNode.Tool("rpm2cpio", "exit 1");
        node.Uptime += TimeSpan.FromMinutes(11);
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.EqualTo(choice));
        Assert.That(File.GetLastWriteTimeUtc($"/var/cache/pcmk-kpatch/{Path.GetFileName(Ten)}"), Is.EqualTo(fetched));
        Assert.That(Packages.Problem(Rpms.Kernel), Is.Null);
    });

    [Test]
    public void the_agent_does_not_ask_dnf_but_wants_a_new_answer_after_an_hour() => PackageNode.Run(
        [Nine], [Nine, Ten], node =>
    {
        Assert.That(((PatchChoice.Found)Packages.Known(Rpms.Kernel)).Module.Path, Is.EqualTo(Rpms.PathOf(9)));
        Assert.That(node.Packages.IsQueryDue(Rpms.Kernel), Is.True);
        var choice = node.Packages.Find(Rpms.Kernel);
        PackageNode.Tool("dnf", "touch /var/dnf-was-called");
        PackageNode.Tool("rpm", "touch /var/dnf-was-called");
        Assert.That(Packages.Known(Rpms.Kernel), Is.EqualTo(choice));
        node.Uptime += TimeSpan.FromMinutes(59);
        Assert.That(node.Packages.IsQueryDue(Rpms.Kernel), Is.False);
        node.Uptime += TimeSpan.FromMinutes(2);
        Assert.That(node.Packages.IsQueryDue(Rpms.Kernel), Is.True);
        Assert.That(Packages.Known(Rpms.Kernel), Is.EqualTo(choice));
        Assert.That(node.Packages.IsQueryDue("another kernel"), Is.True);
        Assert.That(File.Exists("/var/dnf-was-called"), Is.False);
    });

    [Test]
    public void an_answer_about_an_approved_package_is_kept_but_says_nothing_of_the_newest() => PackageNode.Run(
        [], [Nine, Ten], node =>
    {
        string PathOf(string? wanted) => ((PatchChoice.Found)node.Packages.Find(Rpms.Kernel, wanted)).Module.Path;
        var nine = Path.GetFileNameWithoutExtension(Nine);
        Assert.That(PathOf(nine), Is.EqualTo(Rpms.PathOf(9)));
        var answer = File.ReadAllText("/run/pcmk-kpatch/package");
        node.Uptime += TimeSpan.FromMinutes(1);
        Assert.That(PathOf(nine), Is.EqualTo(Rpms.PathOf(9)));
        Assert.That(File.ReadAllText("/run/pcmk-kpatch/package"), Is.EqualTo(answer), "dnf was asked again");

        Assert.That(node.Packages.IsQueryDue(Rpms.Kernel), Is.True);
        Assert.That(PathOf(null), Is.EqualTo(Rpms.PathOf(10)));
    });

    // The self-check asks this before it publishes anything.
    [Test]
    public void the_cache_is_not_waited_for_if_dnf_hangs() => PackageNode.Run([], [Ten], _ =>
    {
        File.WriteAllText("/etc/dnf/plugins/hangs.py", "import time; time.sleep(300)");
        File.AppendAllText("/etc/dnf/dnf.conf", "pluginpath=/etc/dnf/plugins\n");
        var failure = Assert.Throws<ToolFailedException>(() => PackageNode.ReadCache())!;
        Assert.That(failure.Reason, Is.EqualTo("no answer in 45 s"));
    });

    [Test]
    public void an_unreadable_answer_is_replaced() => PackageNode.Run([], [Ten], node =>
    {
        foreach (var content in (string[])["", "{", "null", "{\"kernel\": 5}"])
        {
            File.WriteAllText("/run/pcmk-kpatch/package", content);
            Assert.That(node.Packages.IsQueryDue(Rpms.Kernel), Is.True, content);
            Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.Found>(), content);
            Assert.That(node.Packages.IsQueryDue(Rpms.Kernel), Is.False, content);
        }
    });

    private static void Lock(string file) => PackageNode.Lock(Rpms.NameOf(file));
}
