using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>
/// Can the reboot wait? With the real rpm, two kernels and a live patch, which have the changelogs of RHEL's packages.
/// </summary>
[Parallelizable(ParallelScope.All)]
[Category("Long")]
internal sealed class ChangelogsTests
{
    private const string Newer = "5.14.0-362.18.1.el9_3.x86_64";
    private const string Source = "kernel-core-5.14.0-362.18.1.el9_3.x86_64";
    private static readonly DateOnly s_today = new(2024, 2, 1);

    [Test]
    [Category("Gate")]
    public void the_open_cves_are_those_that_neither_the_kernel_nor_its_live_patch_fixes() => Run(() =>
    {
        var patched = Check("kpatch_5_14_0_362_8_1_1_3");
        Assert.That(patched.Cves, Is.EqualTo((string[])["CVE-2024-1086", "CVE-2024-0565", "CVE-2023-6610"]));
        Assert.That(
            (patched.Answer, patched.Newer, patched.Open, patched.Source, patched.SourceDate),
            Is.EqualTo((RebootAnswer.Unknown, Newer, 3, Source, new DateOnly(2024, 1, 24))));

        // The package has been updated, but its older version is still in force.
        Assert.That(
            Check("kpatch_5_14_0_362_8_1_1_2").Cves, Is.EquivalentTo(patched.Cves.Append("CVE-2023-6817")));
        Assert.That(Check(patch: null).Open, Is.EqualTo(5));
    });

    [TestCase("CVE-2024-1086 important\nothers low\n", ExpectedResult = RebootAnswer.Reboot)]
    [TestCase("CVE-2023-5178 critical\nothers moderate\n", ExpectedResult = RebootAnswer.Wait)]
    [TestCase("CVE-2024-1086 moderate\n", ExpectedResult = RebootAnswer.Unknown)]
    [TestCase("CVE-2024-1086 terrible\n", ExpectedResult = RebootAnswer.Unknown)]
    public RebootAnswer the_administrators_severities_decide(string table)
    {
        var answer = RebootAnswer.Unknown;
        Run(() =>
        {
            Directory.CreateDirectory(Paths.Configuration);
            File.WriteAllText(Paths.CveSeverities, $"cve-severities 1\n{table}");
            answer = Check("kpatch_5_14_0_362_8_1_1_3").Answer;
        });
        return answer;
    }

    [Test]
    public void a_kernel_without_a_package_is_unknown() => Run(() =>
    {
        Assert.That(Shell.Run("rpm", ["-e", "--nodeps", Source]).ExitCode, Is.Zero);
        AddNewerKernel(Newer);
        var need = Check(patch: null);
        Assert.That((need.Answer, need.Open), Is.EqualTo((RebootAnswer.Unknown, (int?)null)));
        Assert.That(need.Why.Shown, Does.Contain("is not owned by any package"));
    });

    [Test]
    public void on_debian_it_is_unknown_and_rpm_is_not_asked() => PackageNode.Run([Rpms.Patch(3)], [], _ =>
    {
        const string Asked = "/var/lib/rpm-was-asked";
        PackageNode.Tool("rpm", $"touch {Asked}");
        AddNewerKernel("6.1.0-50-amd64");
        var need = Check("livepatch_fix", "6.1.0-49-amd64");
        Assert.That((need.Answer, need.Newer), Is.EqualTo((RebootAnswer.Unknown, "6.1.0-50-amd64")));
        Assert.That(need.Why, Does.Contain("Debian's changelogs"));
        Assert.That(File.Exists(Asked), Is.False);
    });

    // Without a package.
    private static void AddNewerKernel(string release)
    {
        Directory.CreateDirectory($"/lib/modules/{release}");
        File.WriteAllText($"/lib/modules/{release}/vmlinuz", "");
    }

    private static void Run(Action test) => PackageNode.Run([Rpms.Patch(3)], [], _ =>
    {
        // An upgrade would keep only one of them.
        string[] kernels = [Rpms.KernelCore("362.8.1"), Rpms.KernelCore("362.18.1", isNewer: true)];
        var answer = Shell.Run("rpm", ["--install", "--nodeps", .. kernels]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        test();
    });

    private static RebootNeed Check(string? patch, string? release = null)
    {
        var running = new KernelView
        {
            Release = release ?? Rpms.Kernel,
            CanLivePatch = true,
            Patches = patch is null ? [] : [new LivePatch(patch, Enabled: true, InTransition: false, BuildId: null)],
            Modules = new HashSet<string>(),
            Taint = 0,
        };
        var offers = Fact.Try(() => PackageNode.ReadCache()?.Offers);
        return RebootNeed.Check(RebootReader.Read(running, offers, isPatchDue: false), s_today);
    }
}
