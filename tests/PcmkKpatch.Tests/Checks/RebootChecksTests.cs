using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class RebootChecksTests
{
    private const string Old = "5.14.0-362.8.1.el9_3.x86_64";
    private const string New = "5.14.0-427.13.1.el9_4.x86_64";
    private static readonly BootKernel s_change = new(Old, New);
    private static readonly ClusterStart s_start = new(
        Fact.Known(true), Fact.Known("default"), Fact.Known(false), Fact.Known<IReadOnlyList<string>>([]));

    [TestCase(Old, New, null)]
    [TestCase(New, "", null)]
    [TestCase(Old, Old, "reboot.other-kernel")]
    [TestCase(Old, "", "reboot.other-kernel")]
    public void all_nodes_must_run_or_start_the_same_kernel(string running, string next, string? expected)
    {
        var other = Views.Node("b").Publishing((AttributeNames.Kernel, running), (AttributeNames.NextKernel, next));
        var view = Views.Cluster with { Nodes = [Views.Node("a"), other], Resources = [Views.Agent("b")] };

        RebootChecks.CheckSameKernel(s_change, view).Expect(expected);
        Assert.That(RebootChecks.CheckSameKernel(s_change, view with { Resources = [] }), Is.Empty, "no agent there");
    }

    [TestCase(true, true, false)]
    [TestCase(true, false, true)]
    [TestCase(false, false, false)]
    public void of_two_nodes_none_may_have_quorum_alone_after_its_boot(bool isTwoNode, bool waitsForAll, bool isRefused)
    {
        var votes = new VotesView { Total = 2, Quorum = 1, Own = 1, TwoNode = isTwoNode, WaitForAll = waitsForAll };

        Assert.That(RebootSafety.CheckStartAlone(votes, "a").Any(), Is.EqualTo(isRefused));
    }

    [Test]
    public void a_module_that_cannot_have_been_renamed_refuses_the_reboot()
    {
        var missing = Fact.Known<MissingModules?>(new(New, ["drbd"], IsNeeded: true));

        var issue = Check(s_start with { MissingModules = missing }).Single();

        Assert.That((issue.Id, GateLevels.Default.LevelOf(issue)),
            Is.EqualTo(("reboot.modules-needed", GateLevel.Refuse)));
    }

    [Test]
    public void modules_that_the_next_kernel_lacks_are_a_warning_that_you_can_make_a_refusal()
    {
        var missing = Fact.Known<MissingModules?>(new(New, ["drbd", "sctp"]));
        var issue = Check(s_start with { MissingModules = missing }).Single();

        Assert.That(issue.Id, Is.EqualTo("reboot.modules-missing"));
        Assert.That(GateLevels.Default.LevelOf(issue), Is.EqualTo(GateLevel.Warn));
        Assert.That(GateLevels.Parse($"{issue.Id}=refuse", out _)!.LevelOf(issue), Is.EqualTo(GateLevel.Refuse));
        Assert.That(
            Check(s_start with { MissingModules = Fact.Unknown<MissingModules?>("no modules.dep") }).Single().Id,
            Is.EqualTo("reboot.modules-unknown"));
    }

    [TestCase(89, null)]
    [TestCase(90, "reboot.sbd-delay")]
    public void sbd_must_start_before_systemd_gives_up(int seconds, string? id)
    {
        var sbd = new SbdDelay(TimeSpan.FromSeconds(seconds), StartTimeout: TimeSpan.FromSeconds(90));

        Check(s_start with { SbdDelay = Fact.Known<SbdDelay?>(sbd) }).Expect(id);
    }

    [Test]
    public void a_node_that_is_offline_does_not_count()
    {
        var view = Views.Cluster with { Nodes = [Views.Node("a"), Views.Node("b") with { Online = false }] };

        Assert.That(RebootChecks.CheckSameKernel(s_change, view), Is.Empty);
    }

    [Test]
    public void the_node_must_return_to_the_cluster_in_standby()
    {
        Assert.That(Check(s_start), Is.Empty);
        Check(s_start with { IsEnabled = Fact.Known(false) }).Expect("reboot.cluster-disabled");
        Check(s_start with { StartState = Fact.Known("online") }).Expect("reboot.start-state");
        Check(s_start with { LosesSbd = Fact.Known(true) }).Expect("reboot.sbd-disabled");
        Check(s_start with { LosesQuorumDevice = Fact.Known(true) }).Expect("reboot.qdevice-disabled");
        var unknown = Fact.Unknown<bool>("no systemd");
        Check(s_start with { LosesQuorumDevice = unknown, SbdDelay = Fact.Unknown<SbdDelay?>("no disk") })
            .Expect("reboot.unknown", "reboot.unknown");
        Check(new(unknown, Fact.Unknown<string>("no file"), unknown, Fact.Unknown<IReadOnlyList<string>>("no systemd")))
            .Expect("reboot.unknown", "reboot.unknown", "reboot.unknown", "reboot.unknown");
    }

    [TestCase(Old, SupportState.Supported, 1, null)]
    [TestCase(New, SupportState.Supported, 1, null)]
    [TestCase(New, SupportState.Unsupported, 1, "kernel.next-without-patches")]
    [TestCase(New, SupportState.Supported, 0, "kernel.next-without-patches")]
    [TestCase(New, SupportState.Supported, null, "kernel.next-without-patches")]
    [TestCase("5.14.0-70.13.1.el9_0.x86_64", SupportState.Supported, 1, "kernel.next-older")]
    public void the_next_kernel_should_be_newer_and_have_live_patches(
        string next, SupportState support, int? offers, string? expected)
    {
        var offered = offers is { } count
            ? Offer(count)
            : Fact.Unknown<IReadOnlyList<OfferedPatch>?>("dnf's cache cannot be read");
        var view = new NextKernelView(next, new(support, "why"), offered);

        CheckNext(Fact.Known(view), Parameters.Defaults).Expect(expected);
    }

    [TestCase(0, 1, false)]
    [TestCase(0, 0, true)]
    [TestCase(1, 1, true)]
    public void an_older_kernel_is_no_mistake_if_only_that_one_has_live_patches(int running, int next, bool isMistake)
    {
        var view = new NextKernelView("5.14.0-70.13.1.el9_0.x86_64", new(SupportState.Supported, "why"), Offer(next));

        var issues = CheckNext(Fact.Known(view), Parameters.Defaults, running);

        Assert.That(issues.Any(issue => issue.Id == "kernel.next-older"), Is.EqualTo(isMistake));
    }

    [TestCase("off", null)]
    [TestCase("warn", Severity.Warning)]
    [TestCase("refuse", Severity.Error)]
    public void you_decide_how_serious_a_kernel_without_live_patches_is(string level, Severity? severity)
    {
        var view = new NextKernelView(
            New, new(SupportState.Unsupported, "why"), Fact.Unknown<IReadOnlyList<OfferedPatch>?>("no dnf"));
        var policy = Parameters.Defaults with { Gates = $"kernel.next-without-patches={level}" };

        Assert.That(CheckNext(Fact.Known(view), policy).SingleOrDefault()?.Severity, Is.EqualTo(severity));
    }

    [Test]
    public void an_unknown_next_kernel_is_reported() =>
        CheckNext(Fact.Unknown<NextKernelView>("grubby failed"), Parameters.Defaults).Expect("kernel.next-unknown");

    [Test]
    public void the_patch_for_the_new_kernel_should_be_there_before_the_reboot()
    {
        static IEnumerable<Issue> CheckPatch(PatchChoice choice, string patch = "installed") =>
            RebootChecks.CheckPatch(s_change, choice, Parameters.Defaults with { Patch = patch }, "a");

        Assert.That(CheckPatch(new PatchChoice.Found(Views.Module with { Release = New })), Is.Empty);
        Assert.That(CheckPatch(new PatchChoice.None(), "package"), Is.Empty, "dnf offers none");
        CheckPatch(new PatchChoice.None()).Expect("reboot.without-patch");
        CheckPatch(new PatchChoice.Found(Views.Module)).Expect("reboot.without-patch");
        CheckPatch(new PatchChoice.Unusable(Catalogue.PatchMissing.With("/srv/fix.ko"))).Expect("reboot.without-patch");
    }

    private static Fact<IReadOnlyList<OfferedPatch>?> Offer(int patches) => Fact.Known<IReadOnlyList<OfferedPatch>?>(
        [.. Enumerable.Repeat(new OfferedPatch("kpatch-patch-1-1", IsEmpty: false), patches)]);

    private static IEnumerable<Issue> CheckNext(Fact<NextKernelView> next, Policy policy, int offers = 1) =>
        NextKernelChecks.Check(Old, Offer(offers), next, policy);

    private static IEnumerable<Issue> Check(ClusterStart start) => RebootSafety.CheckClusterStart(start, "a");
}
