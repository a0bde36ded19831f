using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>patch=package against the real dnf and rpm, with a repository over HTTP.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
internal sealed class PackagesTests
{
    private static string Nine => Rpms.Patch(9);
    private static string Ten => Rpms.Patch(10);

    [Test]
    public void the_newest_package_is_downloaded_and_inspected_before_anything_is_installed() => PackageNode.Run(
        [], [Nine, Ten], node =>
    {
        var before = PackageNode.All();
        var module = Found(node.Packages.Find(Rpms.Kernel));
        Assert.That((module.Name, module.Path, module.Package, module.Release, module.IsLivePatch, module.BuildId),
            Is.EqualTo(("kpatch_5_14_0_362_8_1_1_10", Rpms.PathOf(10), Rpms.NameOf(Ten), Rpms.Kernel, true, "ab0a")));
        Assert.That(PackageNode.Fetched(), Is.EqualTo((string[])[Path.GetFileName(Ten)]));
        Assert.That(PackageNode.All(), Is.EqualTo(before));
        Assert.That(File.Exists(Rpms.PathOf(10)), Is.False);
    });

    [Test]
    [Category("Gate")]
    public void it_is_installed_alone_without_scriptlets_and_without_the_repository() => PackageNode.Run(
        [], [Ten], node =>
    {
        var before = PackageNode.All();
        var module = Found(node.Packages.Find(Rpms.Kernel));
        node.LoseRepository();
        Assert.That(node.Packages.Install(module.Package!), Is.Null);
        Assert.That(PackageNode.All(), Is.EqualTo(before.Append(module.Package).Order(StringComparer.Ordinal)));
        Assert.That(((PatchChoice.Found)SysKernel.Open(module.Path)).Module.BuildId, Is.EqualTo(module.BuildId));
        Assert.That(PackageNode.Scriptlets(), Is.Empty);
    });

    [Test]
    public void an_upgrade_runs_neither_new_nor_old_scriptlets() => PackageNode.Run([Nine], [Nine, Ten], node =>
    {
        Assert.That(File.Exists(Rpms.PathOf(9)), Is.True);
        Assert.That(node.Packages.Install(Found(node.Packages.Find(Rpms.Kernel)).Package!), Is.Null);
        Assert.That((PackageNode.Has(Nine), PackageNode.Has(Ten)), Is.EqualTo((false, true)));
        Assert.That((File.Exists(Rpms.PathOf(9)), File.Exists(Rpms.PathOf(10))), Is.EqualTo((false, true)));
        Assert.That(PackageNode.Scriptlets(), Is.Empty);
    });

    [TestCase("/etc/dnf/dnf.conf", "excludepkgs=kpatch-patch*")]
    [TestCase("/etc/yum.repos.d/patches.repo", "excludepkgs=kpatch-patch*")]
    [TestCase("/etc/dnf/dnf.conf", "includepkgs=kernel*")]
    public void packages_that_are_excluded_from_regular_updates_are_found(string file, string setting) =>
        PackageNode.Run([], [Ten], node =>
        {
            File.AppendAllText(file, $"{setting}\n");
            Assert.That(
                Shell.Run("dnf", ["repoquery", "kpatch-patch*"]).Output.Trim(), Is.Empty, "updates do not see it");
            var package = Found(node.Packages.Find(Rpms.Kernel)).Package!;
            Assert.That(node.Packages.Install(package), Is.Null);
            Assert.That(PackageNode.Has(Ten));
        });

    [TestCase(true, "", "kpatch-patch-5_14_0-362_8_1")]
    [TestCase(true, "excludepkgs=kpatch-patch*", null)]
    [TestCase(false, "", null)]
    public void a_regular_update_replaces_an_installed_patch_that_is_not_excluded(
        bool isInstalled, string setting, string? package) => PackageNode.Run(isInstalled ? [Nine] : [], [Ten], node =>
    {
        node.Configure($"gpgcheck=0\n{setting}");
        Dnf.FillCache();
        Assert.That(PackageNode.ReadCache()!.FindPatchInUpdates(), Is.EqualTo(package));
    });

    // Its scriptlets run. test_triggers.py shows that the triggers of our RPM keep them from loading the patch.
    [TestCase(false)]
    [TestCase(true)]
    public void the_command_that_we_show_installs_the_newest_patch_although_it_is_excluded(bool hasOlder) =>
        PackageNode.Run(hasOlder ? [Nine] : [], [Nine, Ten], node =>
        {
            node.Configure("gpgcheck=0\nexcludepkgs=kpatch-patch*");
            var command = Catalogue.HowToInstallPatch
                .Replace("dnf ", "dnf -y ", StringComparison.Ordinal)
                .Replace("$(uname -r)", Rpms.Kernel, StringComparison.Ordinal);
            var answer = Shell.Script(command);
            Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
            Assert.That((PackageNode.Has(Nine), PackageNode.Has(Ten)), Is.EqualTo((false, true)));
            Assert.That(PackageNode.Scriptlets(), Does.Contain("posttrans"));
        });

    // Proves that the tests about scriptlets can fail.
    [Test]
    public void a_regular_installation_runs_every_scriptlet() => PackageNode.Run([], [Ten], _ =>
    {
        foreach (var file in (string[])[Nine, Ten])
            Assert.That(Shell.Run("dnf", ["-y", "--disablerepo=*", "install", file]).ExitCode, Is.Zero);
        foreach (var scriptlet in (string[])["pretrans", "pre", "post", "posttrans", "triggerin", "preun", "postun"])
            Assert.That(PackageNode.Scriptlets(), Does.Match($"(?m) {scriptlet}$"));
    });

    [Test]
    public void an_installed_patch_is_used_in_its_place() => PackageNode.Run([Ten], [Nine, Ten], node =>
    {
        var module = Found(node.Packages.Find(Rpms.Kernel));
        Assert.That((module.Path, module.Package), Is.EqualTo((Rpms.PathOf(10), (string?)null)));
        Assert.That(PackageNode.Fetched(), Is.Empty);
    });

    [Test]
    public void an_installed_patch_is_never_downgraded() => PackageNode.Run([Ten], [Nine], node =>
        Assert.That(Found(node.Packages.Find(Rpms.Kernel)).Path, Is.EqualTo(Rpms.PathOf(10))));

    [Test]
    public void no_package_for_the_kernel_is_no_problem() => PackageNode.Run([], [Ten], node =>
    {
        Assert.That(node.Packages.Find("5.14.0-427.13.1.el9_4.x86_64"), Is.TypeOf<PatchChoice.None>());
        Assert.That(Packages.Problem("5.14.0-427.13.1.el9_4.x86_64"), Is.Null);
    });

    [Test]
    public void the_empty_package_has_nothing_to_load() => PackageNode.Run(
        [], [Rpms.Patch(0, version: "0", modules: 0)], node =>
    {
        Assert.That(node.Packages.Find(Rpms.Kernel), Is.TypeOf<PatchChoice.None>());
        Assert.That(PackageNode.Fetched(), Is.Empty);
    });

    [Test]
    public void a_package_that_requires_another_one_is_refused_and_not_downloaded() =>
        PackageNode.Run([], [Rpms.Patch(11, more: "Requires: patch-tools"), Rpms.Other("patch-tools")], node =>
        {
            var refusal = Refused(node.Packages.Find(Rpms.Kernel));
            Assert.That(refusal.Id, Is.EqualTo("patch.not-alone"));
            Assert.That(refusal.Why, Does.Contain("patch-tools 1-1 (new)"));
            Assert.That(PackageNode.Fetched(), Is.Empty);
        });

    [Test]
    public void recommended_packages_are_not_installed() => PackageNode.Run(
        [], [Rpms.Patch(12, more: "Recommends: patch-tools"), Rpms.Other("patch-tools")], node =>
    {
        var before = PackageNode.All();
        Assert.That(node.Packages.Install(Found(node.Packages.Find(Rpms.Kernel)).Package!), Is.Null);
        Assert.That(PackageNode.All(), Has.Length.EqualTo(before.Length + 1));
    });

    [Test]
    public void a_package_that_would_remove_another_one_is_refused() => PackageNode.Run(
        [Rpms.Other("old-patches")], [Rpms.Patch(13, more: "Obsoletes: old-patches")], node =>
    {
        var refusal = Refused(node.Packages.Find(Rpms.Kernel));
        Assert.That(refusal.Id, Is.EqualTo("patch.not-alone"));
        Assert.That(refusal.Why, Does.Contain("old-patches 1-1 (removed)"));
    });

    [Test]
    public void a_package_with_missing_requirements_is_refused_with_the_reason() => PackageNode.Run(
        [], [Rpms.Patch(14, more: "Requires: no-such-thing")], node =>
    {
        var refusal = Refused(node.Packages.Find(Rpms.Kernel));
        Assert.That(refusal.Id, Is.EqualTo("patch.transaction"));
        Assert.That(refusal.Why.Shown, Does.Contain("nothing provides no-such-thing"));
    });

    [TestCase(0, "holds no kernel module")]
    [TestCase(2, "holds more than one kernel module")]
    public void a_package_without_exactly_one_module_is_refused(int modules, string words) => PackageNode.Run(
        [], [Rpms.Patch(15, modules: modules)], node =>
    {
        var refusal = Refused(node.Packages.Find(Rpms.Kernel));
        Assert.That((refusal.Id, refusal.Why), Is.EqualTo(("patch.package", refusal.Why)));
        Assert.That(refusal.Why, Does.Contain(words));
    });

    [Test]
    public void a_package_with_its_module_in_another_folder_is_refused() =>
        PackageNode.Run([], [Rpms.Patch(16, folder: "/usr/lib/elsewhere")], node =>
            Assert.That(
                Refused(node.Packages.Find(Rpms.Kernel)).Why,
                Does.Contain("/usr/lib/elsewhere/kpatch-5_14_0-362_8_1-1-16.ko, which is not in ")));

    [Test]
    public void a_signed_package_is_accepted_if_signatures_are_required() => PackageNode.Run([], [Ten], node =>
    {
        node.Configure(node.Sign(Ten));
        node.ImportKey();
        Assert.That(node.Packages.Install(Found(node.Packages.Find(Rpms.Kernel)).Package!), Is.Null);
        Assert.That(PackageNode.Has(Ten), Is.True);
    });

    [Test]
    public void an_unsigned_package_is_refused_then_and_deleted() => PackageNode.Run([], [Ten], node =>
    {
        node.Configure(node.Sign());
        node.ImportKey();
        Assert.That(
            Refused(node.Packages.Find(Rpms.Kernel)),
            Has.Property("Id").EqualTo("patch.signature").And.Property("Why").Contains("GPG check FAILED"));
        Assert.That(PackageNode.Fetched(), Is.Empty);
    });

    // Otherwise dnf would refuse the downloaded file only after the node was drained.
    [Test]
    public void the_rule_for_local_files_does_not_replace_the_one_of_the_repository() => PackageNode.Run(
        [], [Ten], node =>
    {
        File.AppendAllText("/etc/dnf/dnf.conf", "localpkg_gpgcheck=1\n");
        Assert.That(node.Packages.Install(Found(node.Packages.Find(Rpms.Kernel)).Package!), Is.Null);
        Assert.That(PackageNode.Has(Ten), Is.True);
    });

    // "dnf -y" would import the key that the repository names.
    [TestCase(false, "is not installed")]
    [TestCase(true, "GPG check FAILED")]
    public void a_package_with_an_unknown_key_is_refused(bool hasOtherKey, string words) => PackageNode.Run(
        [], [Ten], node =>
    {
        if (hasOtherKey)
        {
            node.Sign();
            node.ImportKey();
        }

        node.Configure(node.Sign(Ten));
        Assert.That(
            Refused(node.Packages.Find(Rpms.Kernel)),
            Has.Property("Id").EqualTo("patch.signature").And.Property("Why").Contains(words));
        Assert.That(PackageNode.Fetched(), Is.Empty);
    });

    [Test]
    public void an_unsigned_package_is_refused_without_a_key() => PackageNode.Run([], [Ten], node =>
        {
            node.Configure("gpgcheck=1");
            Assert.That(
                Refused(node.Packages.Find(Rpms.Kernel)),
                Has.Property("Id").EqualTo("patch.signature").And.Property("Why").Contains("is not signed"));
            Assert.That(PackageNode.Fetched(), Does.Not.Contain(Path.GetFileName(Ten)));
        });

    [Test]
    public void the_transaction_is_checked_again_before_the_installation() => PackageNode.Run(
        [], [Rpms.Patch(13, more: "Obsoletes: old-patches")], node =>
    {
        var module = Found(node.Packages.Find(Rpms.Kernel));
        PackageNode.Install(Rpms.Other("old-patches"));
        Assert.That(
            node.Packages.Install(module.Package!),
            Does.StartWith("it would no longer be installed alone: old-patches"));
        Assert.That((PackageNode.Has(Rpms.Other("old-patches")), File.Exists(module.Path)), Is.EqualTo((true, false)));
    });

    [Test]
    public void nothing_is_installed_if_the_node_must_return_to_service() => PackageNode.Run([], [Ten], node =>
    {
        var package = Found(node.Packages.Find(Rpms.Kernel)).Package!;
        Assert.That(node.Packages.Install(package, () => true), Does.Contain("return to service"));
        Assert.That(PackageNode.Has(Ten), Is.False);
        Assert.That(node.Packages.Install(package, () => false), Is.Null);
    });

    [Test]
    public void installing_twice_does_nothing_and_needs_no_dnf() => PackageNode.Run([], [Ten], node =>
    {
        var module = Found(node.Packages.Find(Rpms.Kernel));
        Assert.That(node.Packages.Install(module.Package!), Is.Null);
        PackageNode.Tool("dnf", "exit 1");
        Assert.That(node.Packages.Install(module.Package!), Is.Null);
    });

    [Test]
    public void a_deleted_download_is_repeated() => PackageNode.Run([], [Ten], node =>
    {
        var module = Found(node.Packages.Find(Rpms.Kernel));
        Directory.Delete(Paths.Packages, recursive: true);
        Assert.That(node.Packages.Install(module.Package!), Is.Null);
        Assert.That(PackageNode.Has(Ten), Is.True);
    });

    // If dnf is killed, the module's file may be there although rpm does not know it.
    [Test]
    public void a_module_that_a_killed_dnf_left_is_no_problem() => PackageNode.Run([], [Ten], node =>
    {
        var module = Found(node.Packages.Find(Rpms.Kernel));
        Directory.CreateDirectory(Path.GetDirectoryName(module.Path)!);
        File.WriteAllText(module.Path, "half a mod");
        Assert.That(node.Packages.Install(module.Package!), Is.Null);
        Assert.That(PackageNode.Has(Ten), Is.True);
        Assert.That(((PatchChoice.Found)SysKernel.Open(module.Path)).Module.BuildId, Is.EqualTo(module.BuildId));
    });

    // rpm gives a file the time of its build.
    [Test]
    public void a_patch_arrives_when_it_is_downloaded_or_installed() => PackageNode.Run([], [Ten], node =>
    {
        var before = DateTimeOffset.UtcNow.AddSeconds(-2);
        var offered = Found(node.Packages.Find(Rpms.Kernel));
        Assert.That(node.Packages.ReadArrival(offered), Is.GreaterThan(before));

        Assert.That(node.Packages.Install(offered.Package!), Is.Null);
        File.SetLastWriteTimeUtc(offered.Path, DateTime.UnixEpoch);
        Assert.That(node.Packages.ReadArrival(offered), Is.GreaterThan(before));
        Assert.That(node.Packages.ReadArrival(offered with { Path = "/missing.ko", Package = null }), Is.Null);
    });

    [Test]
    public void an_installed_package_without_its_module_is_reported() => PackageNode.Run([Ten], [Ten], node =>
    {
        File.Delete(Rpms.PathOf(10));
        var refusal = Refused(node.Packages.Find(Rpms.Kernel));
        const string Reinstall = "dnf reinstall --disableexcludes=all ";
        Assert.That((refusal.Id, refusal.Remedy), Is.EqualTo(("patch.gone", Reinstall + Rpms.NameOf(Ten))));
    });

    private static PatchModule Found(PatchChoice choice) =>
        choice is PatchChoice.Found found ? found.Module : throw new AssertionException($"not found: {choice}");

    private static Issue Refused(PatchChoice choice) => choice is PatchChoice.Unusable(var issue)
        ? issue with { Why = issue.Why.Shown! }
        : throw new AssertionException($"not refused: {choice}");
}
