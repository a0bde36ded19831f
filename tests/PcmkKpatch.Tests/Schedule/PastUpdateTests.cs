using NUnit.Framework;

namespace PcmkKpatch.Tests;

/// <summary>The way back from an update.</summary>
public sealed class PastUpdateTests
{
    private const string Old = "5.14.0-362.8.1.el9_3.x86_64";
    private const string New = "5.14.0-362.13.1.el9_3.x86_64";

    [Test]
    public void versions_go_back_and_so_does_what_came_or_went_but_no_kernel()
    {
        var past = Of(Record(
            "app 1-1 2-1", "newlib - 1-1", "lib 1-1 -", "kernel-core - 5-2", "kernel-core 5-0 -", "kmod-x 1-1 -",
            "kernel-tools 5-1 5-2", "kpatch-patch-2 - 1-1", "kpatch-patch-0 1-1 -"));

        Assert.That(Describe(past.Choose("a", [], installed: null).Wanted),
            Is.EqualTo(["app 2-1 -> 1-1", "kernel-tools 5-2 -> 5-1", "lib 1-1 (new)", "newlib 1-1 (removed)"]));
        Assert.That(past.FindKernels([]), Is.EqualTo((Old, New)));
        Assert.That(past.FindObstacle([]), Is.Null);
    }

    [TestCase("glibc-common 2.34-1 2.34-2")]
    [TestCase("dbus 1-1 1-2")]
    [TestCase("shim-x64 15.6-1 15.8-1")]
    [TestCase("grub2-efi-x64 2.06-70 2.06-77")]
    [TestCase("selinux-policy-targeted 1-1 2-1")]
    [TestCase("pcmk-kpatch 1-1 2-1")]
    [TestCase("pacemaker-libs 2.1.6-1 2.1.7-1")]
    public void this_stays_and_cannot_be_named(string change)
    {
        var (past, name) = (Of(Record(change, "pacemaker 2.1.6-1 2.1.6-2", "glibcx 1-1 2-1")), change.Split(' ')[0]);

        var list = past.Choose("a", [], installed: null);

        Assert.That(list.ListSkipped().Select(package => package.Name), Is.EqualTo([name]));
        Assert.That(list.Wanted.Select(back => back.Name), Is.EqualTo(["glibcx", "pacemaker"]));
        Assert.That(past.FindObstacle([name])?.Id, Is.EqualTo("undo.package"));
    }

    [Test]
    public void nodes_that_had_different_versions_each_get_their_own()
    {
        var past = Of(Record("app 1-1 2-1", "extra - 1-1"), Record("app 1.5-1 2-1"));
        InstalledPackage[] installed = [new("app", "2-1", "x86_64"), new("extra", "1-1", "x86_64")];

        Assert.That(Describe(past.Choose("a", [], installed).Wanted),
            Is.EqualTo(["app 2-1 -> 1-1", "extra 1-1 (removed)"]));
        Assert.That(Describe(past.Choose("b", [], installed).Wanted), Is.EqualTo(["app 2-1 -> 1.5-1"]));
        Assert.That(past.Choose("b", [], [new("app", "3-1", "x86_64")]).Wanted, Is.Empty);
    }

    [Test]
    public void what_only_one_node_has_caught_up_with_stays_on_the_others()
    {
        var past = Of(Record("app 1-1 2-1", "ssl 1-1 2-1"), Record("app 1-1 2-1") with { Running = New });
        InstalledPackage[] installed = [new("app", "1-1", "x86_64"), new("ssl", "2-1", "x86_64")];

        Assert.That(past.Choose("b", [], installed).Wanted, Is.Empty);
        Assert.That((past.ChooseKernel("a", [], New), past.ChooseKernel("b", [], New)), Is.EqualTo((Old, New)));
    }

    [Test]
    public void the_kernel_only_goes_back_if_you_name_it_or_nothing()
    {
        var past = Of(Record("app 1-1 2-1", "kernel-core - 5-2", "kernel-tools 5-1 5-2"));

        string[] names = ["app", "kernel-tools", "kernel", "kernel-core"];
        Assert.That(names.Select(name => past.FindKernels([name]) is not null), Is.EqualTo([false, false, true, true]));
        Assert.That(names.Select(name => past.FindObstacle([name])), Is.All.Null);
        Assert.That(past.FindObstacle(["ap"])?.Id, Is.EqualTo("undo.package"));
    }

    [Test]
    public void a_minor_release_is_not_crossed_but_a_package_may_be_named()
    {
        var byKernel = Of(Record("app 1-1 2-1") with { Kernel = "5.14.0-427.13.1.el9_4.x86_64" });
        var byRelease = Of(Record("app 1-1 2-1", "redhat-release 9.3-0.5 9.4-0.4") with { Kernel = Old });

        PastUpdate[] both = [byKernel, byRelease];
        Assert.That(both.Select(past => past.FindObstacle([])?.Id), Is.All.EqualTo("undo.minor"));
        Assert.That(both.Select(past => past.FindObstacle(["app"])), Is.All.Null);
    }

    [Test]
    public void a_live_patch_stays_if_the_nodes_would_fetch_it_again()
    {
        var record = Record("kpatch-patch-1 1-1 1-2") with { Kernel = Old, Patch = Simulation.SimDisk.Patch(2) };
        var takesPatch = PastUpdate.TakesPatchBack(Parameters.Defaults with { Patch = "package" });

        var list = new PastUpdate(new Dictionary<string, PreparedUpdate> { ["a"] = record }, takesPatch)
            .Choose("a", [], installed: null);

        Assert.That((list.Wanted.Count, list.Staying.Count), Is.EqualTo((0, 1)));
        Assert.That(Of(record).Choose("a", [], installed: null).Wanted, Has.Count.EqualTo(1));
    }

    private static IEnumerable<string> Describe(IEnumerable<PackageChange> changes) =>
        changes.Select(change => change.Describe());

    private static PastUpdate Of(params PreparedUpdate[] records) =>
        new(records.Zip("ab").ToDictionary(one => $"{one.Second}", one => one.First), takesPatchBack: true);

    private static PreparedUpdate Record(params string[] changes) => new("id")
    {
        Running = Old,
        Kernel = New,
        Changes =
        [
            .. changes.Select(change => change.Split(' ').Select(word => word == "-" ? null : word).ToList())
                .Select(words => new PackageChange(words[0]!, "x86_64", words[1], words[2])),
        ],
    };
}
