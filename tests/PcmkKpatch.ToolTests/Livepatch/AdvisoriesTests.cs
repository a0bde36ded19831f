using System.Xml.Linq;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>Can the reboot wait? With the real dnf, and a repository with advisories.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class AdvisoriesTests
{
    private const string Patch = "kpatch_5_14_0_362_8_1_1_3";

    private static DateOnly Today => DateOnly.FromDateTime(DateTime.UtcNow);

    private static string[] Packages =>
        [Rpms.KernelCore("362.8.1"), Rpms.KernelCore("362.18.1", isNewer: true), Rpms.Patch(2), Rpms.Patch(3)];

    // The patch fixes CVE-2023-6817 and CVE-2023-5178.
    [TestCase("Moderate", "CVE-2024-1086", RebootAnswer.Wait, 1)]
    [TestCase("Important", "CVE-2024-1086 CVE-2024-0565", RebootAnswer.Reboot, 2)]
    [TestCase("Critical", "CVE-2023-6817", RebootAnswer.Wait, 0)]
    [TestCase("Important", "CVE-2023-6817 CVE-2024-1086", RebootAnswer.Unknown, 1)]
    [TestCase("Important", "", RebootAnswer.Unknown, 0)]
    [TestCase(null, "", RebootAnswer.Wait, 0)]
    public void the_advisories_decide(string? severity, string cves, RebootAnswer answer, int open) => Run(node =>
    {
        Publish(
            node,
            Update("TEST-1", severity, cves),
            Update("TEST-2", "Critical", "CVE-2024-9999", package: "bash"),
            Update("TEST-3", "Critical", "CVE-2024-9998", arch: "ppc64le"));
        File.AppendAllText("/etc/dnf/dnf.conf", "exclude=kernel* kpatch-patch*\n");

        var need = Check();

        Assert.That((need.Answer, need.Open), Is.EqualTo((answer, open)), need.Why);
        Assert.That((need.Source, need.KernelToInstall), Is.EqualTo(("dnf", (string?)null)));
        Assert.That(need.SourceDate, Is.InRange(Today.AddDays(-1), Today.AddDays(1)));
    });

    [Test]
    [Category("Gate")]
    public void a_newer_patch_in_the_repository_may_fix_it() => Run(node =>
    {
        Publish(node, Update("TEST-1", "Important", "CVE-2023-6817"));

        var need = Check("kpatch_5_14_0_362_8_1_1_2");

        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Unknown, RebootAdvice.InstallPatch)));
        Assert.That(need.Why, Does.StartWith("TEST-1 is important").And.Contain(Rpms.NameOf(Rpms.Patch(3))));
    });

    [Test]
    public void a_repository_without_advisories_is_no_evidence_and_neither_is_none() => Run(_ =>
    {
        Dnf.FillCache();
        Assert.That((Check().Answer, Check().Advice), Is.EqualTo((RebootAnswer.Unknown, RebootAdvice.Repositories)));

        File.Delete("/etc/yum.repos.d/patches.repo");
        var need = Check();
        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Unknown, RebootAdvice.Repositories)));
        Assert.That(need.Source, Is.Null);
    });

    [Test]
    public void an_empty_cache_is_recognised([Values] bool skipsRepositories) => Run(node =>
    {
        node.Configure($"gpgcheck=0\nskip_if_unavailable={skipsRepositories}");

        var need = Check();

        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Unknown, RebootAdvice.Refresh)));
        Assert.That(need.Why, Does.EndWith(DnfSession.NoMetadata().Reason));
    });

    [Test]
    public void a_cache_that_nothing_refreshes_is_no_evidence() => Run(node =>
    {
        Publish(node, Update("TEST-1", "Low", "CVE-2024-1086"));
        foreach (var file in Directory.GetFiles("/var/cache/dnf", "*", SearchOption.AllDirectories))
            File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddDays(-40));

        var need = Check();

        Assert.That((need.Answer, need.Advice), Is.EqualTo((RebootAnswer.Unknown, RebootAdvice.Refresh)));
    });

    [Test]
    public void a_frozen_repository_is_no_evidence_although_dnf_has_just_asked_it() => Run(node =>
    {
        Publish(node, Update("TEST-1", "Low", "CVE-2024-1086"));
        var file = $"{node.Repository}/repodata/repomd.xml";
        var index = XDocument.Load(file);
        var made = DateTimeOffset.UtcNow.AddDays(-40);
        foreach (var time in index.Descendants().Where(element => element.Name.LocalName == "timestamp").ToList())
            time.SetValue(made.ToUnixTimeSeconds());
        index.Save(file);
        Assert.That(Shell.Run("dnf", ["clean", "all"]).ExitCode, Is.Zero);
        Dnf.FillCache();

        var need = Check();

        Assert.That(need.Answer, Is.EqualTo(RebootAnswer.Unknown));
        Assert.That(need.SourceDate, Is.EqualTo(DateOnly.FromDateTime(made.LocalDateTime)));
    });

    [Test]
    public void a_kernel_of_the_next_minor_release_ends_the_patches() => Run(node =>
    {
        const string NextMinor = "5.14.0-427.13.1.el9_4.x86_64";
        var patch = Rpms.Other("kpatch-patch-5_14_0-427_13_1", "0", $"Provides: kpatch-patch = {NextMinor}");
        node.Offer([.. Packages, Rpms.KernelCore("427.13.1.el9_4"), patch]);
        Dnf.FillCache();

        var need = Check();

        Assert.That((need.Answer, need.HaveEnded), Is.EqualTo((RebootAnswer.Unknown, true)), need.Why);
        Assert.That(need.KernelToInstall, Is.EqualTo(NextMinor));
    });

    [TestCase("5.14.0-427.13.1.el9_4.x86_64", "kernel-core")]
    [TestCase("5.14.0-427.13.1.el9_4.x86_64+rt", "kernel-rt-core")]
    [TestCase("5.14.0-427.13.1.el9_4.x86_64+rt-debug", "kernel-rt-debug-core")]
    [TestCase("4.18.0-513.5.1.rt7.307.el8_9.x86_64", "kernel-rt-core")]
    [TestCase("5.15.0-200.131.27.el9uek.x86_64", "kernel-uek-core")]
    public void each_kind_of_kernel_has_its_package(string release, string name)
    {
        var package = new KernelPackage(release);

        Assert.That(package.Name, Is.EqualTo(name));
        var id = PackageId.Parse($"{name}-{release.Split('+')[0]}").Package;
        Assert.That(package.FindRelease(new DnfPackage(id, 0, "", [], [], true, true)), Is.EqualTo(release));
    }

    private static void Run(Action<PackageNode> test) => PackageNode.Run([Rpms.Patch(3)], Packages, test);

    // Without a severity, it fixes bugs.
    private static XElement Update(
        string id, string? severity, string cves, string package = "kernel-core", string arch = "x86_64")
    {
        var references = cves.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(cve => $"<reference id='{cve}' type='cve'/>");
        return XElement.Parse($"""
            <update type='{(severity is null ? "bugfix" : "security")}' status='final'>
              <id>{id}</id><title>An update</title><severity>{severity ?? "None"}</severity>
              <issued date='{Today.AddDays(-40):O} 08:00:00'/>
              <references>{string.Concat(references)}</references>
              <pkglist><collection>
                <package name='{package}' epoch='0' version='5.14.0' release='362.18.1.el9_3' arch='{arch}'/>
              </collection></pkglist>
            </update>
            """);
    }

    private static void Publish(PackageNode node, params XElement[] updates)
    {
        node.AddMetadata("updateinfo.xml", new XElement("updates", updates).ToString());
        Dnf.FillCache();
    }

    private static RebootNeed Check(string patch = Patch)
    {
        var running = Views.Kernel with
        {
            Release = Rpms.Kernel,
            Patches = [new LivePatch(patch, Enabled: true, InTransition: false, BuildId: null)],
        };
        var offers = Fact.Try(() => PackageNode.ReadCache()?.Offers);
        return RebootNeed.Check(RebootReader.Read(running, offers, isPatchDue: false), Today);
    }
}
