using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;
using static PcmkKpatch.ToolTests.Updates.UpdateNode;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>The plan of an update, with the real dnf: it works wherever "dnf upgrade" works.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class DnfUpdateTests
{
    private const string Next = "362.18.1.el9_3";
    private const string LongName = "a-package-whose-name-is-much-too-long-for-its-column-in-the-table";

    [Test]
    [Category("Gate")]
    public void it_installs_exactly_its_list_whatever_dnf_does_meanwhile() => Run(
        [
            Rpms.Program("app", 2, $"Requires: {LongName}"), Rpms.Program(LongName, 1, "Epoch: 3"),
            Rpms.Program("newlib", 1, "Obsoletes: lib"), .. Rpms.Kernels(Next), Rpms.PatchFor(Next, 1),
            Rpms.Other("tree"),
        ],
        node =>
        {
            var prepared = Prepare(Next);
            Must("dnf", "-y", "install", "tree");
            node.LoseRepository();

            Assert.That(prepared.Patch?.Name, Is.EqualTo("kpatch_5_14_0_362_18_1_1_1"), prepared.Problem);
            Assert.That(Check(prepared), Is.Null);
            Assert.That(Complete(prepared), Is.EqualTo(
            [
                $"{LongName} 3:1-1 (new)", "app 1-1 -> 2-1", $"kernel 5.14.0-{Next} (new)",
                $"kernel-core 5.14.0-{Next} (new)", $"kernel-modules-core 5.14.0-{Next} (new)",
                $"kernel-modules-extra 5.14.0-{Next} (new)", "kpatch-patch-5_14_0-362_18_1 1-1.el9_3 (new)",
                "lib 1-1 (removed)", "newlib 1-1 (new)",
            ]));
            Assert.That(PackageNode.Scriptlets(), Is.Empty);
            Assert.That(Must("dnf", "repoquery", "--disablerepo=*", "--userinstalled"), Does.Not.Contain(LongName));
        });

    [Test]
    public void the_settings_of_dnf_do_not_matter() => Run(New, _ =>
    {
        File.AppendAllText(
            "/etc/dnf/dnf.conf",
            "debuglevel=0\ncolor=always\nassumeno=True\nlocalpkg_gpgcheck=True\nexit_on_lock=True\nerrorlevel=0\n");

        Assert.That(Complete(Prepare()), Is.EqualTo(["app 1-1 -> 2-1", "lib 1-1 -> 2-1"]));
    });

    [Test]
    public void any_name_that_rpm_allows_is_updated_and_can_be_approved() =>
        Run([Rpms.Program("app", 2, "Requires: _odd"), Rpms.Program("_odd", 1, release: "1%%{dist}")], _ =>
        {
            Assert.That(Complete(Prepare()), Does.Contain("_odd 1-1%{dist} (new)"));

            var approval = new Approval { Since = default, Kernel = Rpms.Kernel, Packages = Rpm.ReadInstalled() };
            Assert.That(ApprovalReader.Read(approval.Text).OrNull()?.Text, Is.EqualTo(approval.Text));
        });

    [Test]
    public void a_package_may_need_a_module_stream() =>
        Run([Rpms.Program("app", 2, "Requires: perl"), Rpms.Program("perl", 5, "ModularityLabel: perl:5:1:c")], node =>
        {
            node.AddMetadata("modules.yaml", """
                ---
                document: modulemd
                version: 2
                data:
                  {name: perl, stream: "5", version: 1, context: c, arch: x86_64, summary: s, description: d,
                  license: {module: [MIT]}, artifacts: {rpms: ["perl-0:5-1.x86_64"]}}
                ---
                document: modulemd-defaults
                version: 1
                data: {module: perl, stream: "5"}
                ...
                """);

            Assert.That(Complete(Prepare()), Is.EqualTo(["app 1-1 -> 2-1", "perl 5-1 (new)"]));
        });

    [Test]
    public void a_conflict_is_refused_unless_dnf_may_skip_and_then_it_is_named() => Run(
        [.. New, .. Rpms.Kernels(Next), Rpms.PatchFor(Running, 0)],
        _ =>
        {
            Assert.That(FindRefusal(), Does.Contain("vendor-db").And.Contain("(update.conflict)"));
            File.AppendAllText("/etc/dnf/dnf.conf", "best=False\n");

            var skipped = Prepare().Skipped;

            Assert.That(skipped.Select(package => package.Name), Is.EqualTo(["kernel-core", "lib"]));
            Assert.That(skipped[1].Reason.Shown, Does.Contain("vendor-db"));
        },
        Rpms.Other("vendor-db", more: "Requires: lib = 1"));

    [Test]
    public void a_package_that_needs_a_kernel_that_is_left_out_is_skipped_with_the_reason_of_dnf() => Run(
        [Rpms.Program("app", 2, $"Requires: kernel-core >= 5.14.0-{Next}"), New[1], .. Rpms.Kernels(Next)],
        _ =>
        {
            var prepared = Prepare();

            Assert.That(prepared.Changes.Select(change => change.Name), Is.EqualTo(["lib"]), prepared.Problem);
            Assert.That(
                prepared.Skipped[0].ToString().Shown, Does.StartWith("app 2-1").And.Contain("requires kernel-core"));
        });

    [Test]
    public void security_takes_only_what_an_advisory_names_and_knows_nothing_without_any() => Run(
        [.. New, .. Rpms.Kernels(Next)],
        node =>
        {
            Assert.That(FindRefusal(isSecurityOnly: true), Does.Contain("(update.unknown)"));
            node.Advise((New[1], "Important", "CVE-2026-1001"));

            var (kernel, preview) = Offer(isSecurityOnly: true);

            Assert.That(kernel.Release, Is.EqualTo(ReleaseOf(Running)));
            Assert.That(preview.Changes.Select(change => change.Name), Is.EqualTo(["lib"]));
        });

    [Test]
    public void nothing_to_do_needs_a_repository_that_could_have_had_something() => Run([], node =>
    {
        Assert.That(Offer().Preview.Changes, Is.Empty);

        node.Offer(Rpms.Other("tree"));
        Assert.That(FindRefusal(), Does.Contain("(update.unknown)"));

        node.Configure("gpgcheck=0\nskip_if_unavailable=True");
        node.LoseRepository();
        Assert.That(FindRefusal(), Does.Contain("do not answer: patches"));
    });

    [Test]
    public void another_repository_that_dnf_may_skip_is_named() => Run(New, node =>
    {
        File.WriteAllText("/etc/yum.repos.d/vendor.repo",
            $"[vendor]\nbaseurl={WebServer.UrlOf(node.Repository)}-gone\nskip_if_unavailable=True\n");

        var preview = Offer().Preview;

        Assert.That((preview.Changes.Count, preview.Skipped.Single().Version), Is.EqualTo((2, "from vendor")));
    });

    [Test]
    public void an_approved_file_gets_exactly_its_versions() => Run(
        [Rpms.Program("app", 2, "Requires: more"), Rpms.Program("more", 1), Rpms.Program("more", 2), New[1]],
        _ =>
        {
            var approved = new Approval { Since = default, Kernel = ReleaseOf(Running) };
            InstalledPackage[] packages = [new("app", "2-1", "x86_64"), new("more", "1-1", "x86_64")];

            Assert.That(Prepare(approved: approved with { Packages = packages[..1] }).Problem, Does.Contain("more-2"));
            Assert.That(Prepare(approved: approved with { Packages = [new("app", "7-1", "x86_64")] }).Problem,
                Does.Contain("no repository has app-7-1"));
            Assert.That(Complete(Prepare(approved: approved with { Packages = packages })),
                Is.EqualTo(["app 1-1 -> 2-1", "more 1-1 (new)"]));
        });

    [TestCase("lib kernel*")]
    [TestCase("lib kernel-core")]
    public void your_exclusions_hold_against_an_approved_file(string excluded) =>
        Run([.. New, .. Rpms.Kernels(Next)], _ =>
        {
            File.AppendAllText("/etc/dnf/dnf.conf", $"excludepkgs={excluded}\n");
            var packages = ((string[])["kernel", "kernel-core", "kernel-modules-core"])
                .Select(name => new InstalledPackage(name, $"5.14.0-{Next}", "x86_64"));
            var approved = new Approval
            {
                Since = default,
                Kernel = ReleaseOf(Next),
                Packages = [new("app", "2-1", "x86_64"), new("lib", "2-1", "x86_64"), .. packages],
            };

            var prepared = Prepare(Next, approved: approved);

            Assert.That(Complete(prepared), Is.EqualTo(["app 1-1 -> 2-1"]));
            Assert.That(prepared.Kernel, Is.EqualTo(ReleaseOf(Running)));
            Assert.That(prepared.Skipped.Select(package => package.Name),
                Is.EquivalentTo(["lib", "kernel", "kernel-core", "kernel-modules-core"]));
        });

    [Test]
    public void beside_an_approved_file_only_other_packages_get_their_security_fixes() => Run(New, node =>
    {
        node.Advise((New[0], "Important", "CVE-2026-1001"), (New[1], "Critical", "CVE-2026-1002"));
        var approved = new Approval { Since = default, Kernel = Rpms.Kernel, Packages = [new("app", "1-1", "x86_64")] };

        Assert.That(Complete(PrepareUnlisted(approved)), Is.EqualTo(["lib 1-1 -> 2-1"]));

        using var dnf = new DnfSession(DnfView.Current, DnfUpdate.Deadline);
        var fix = dnf.ListFixes(Rpm.ReadInstalled())!.Single();
        Assert.That((fix.Package.Name, fix.Severity, fix.Cves.Single()),
            Is.EqualTo(("app", CveSeverity.Important, "CVE-2026-1001")));
    });
}
