using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>A cluster follows an approved file, and lets patches and files ripen.</summary>
public sealed class ApprovedTests
{
    private static readonly TimeSpan s_age = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan s_some = TimeSpan.FromMinutes(3);
    private static readonly Policy s_following = Timing.Policy with { Approved = "/etc/approved" };

    internal static WorldOptions Options { get; } = new() { Policy = s_following };

    [Test]
    public void a_patch_waits_for_min_age_and_every_node_says_until_when()
    {
        var story = new Story(Parameters.Defaults with { MinAge = s_age });

        story.World.Run(s_age - s_some);
        Assert.That(story.World.Nodes.Select(node => node.StateAttribute),
            Is.All.Match(@"^waiting schedule\.min-age: kpatch\S+ waits until .*UTC"));
        Assert.That(story.A.Disk.Last, Is.Null);

        story.World.Run(2 * s_some);
        story.UntilEnded().UntilAllPatched();
    }

    [Test]
    public void the_newest_patch_that_is_old_enough_is_loaded_although_its_file_is_gone()
    {
        var story = new Story(Timing.Policy with { MinAge = s_age });
        foreach (var number in (int[])[2, 3])
        {
            story.World.Run(number == 2 ? s_some : s_age / 2);
            story.World.Nodes.ForEach(node => node.Disk.UpgradePackage(SimDisk.Patch(number)));
        }

        story.World.Run(s_age * 0.75);
        Assert.That(InForce(story), Is.All.EqualTo(SimDisk.Patch(2).Name));
        story.World.Run(s_age / 2);
        Assert.That(InForce(story), Is.All.EqualTo(SimDisk.Patch(3).Name));
        // The next worker deletes the older copy, and none has started on the last node yet.
        var earlier = story.World.Nodes.OrderBy(node => node.Disk.Last!.Ended).SkipLast(1);
        Assert.That(earlier.Select(node => node.Candidates.Kept.Count), Is.EqualTo((int[])[1, 1]));
    }

    [Test]
    public void a_patch_that_you_remove_before_its_time_is_never_loaded()
    {
        var story = new Story(Timing.Policy with { MinAge = s_age });
        foreach (var next in (PatchModule?[])[null, SimDisk.Patch(2)])
        {
            story.World.Run(s_age / 3);
            story.World.Nodes.ForEach(node => node.Disk.Installed = next);
        }

        story.World.Run(s_age - s_some);

        Assert.That(InForce(story), Is.All.EqualTo("none"));
    }

    [Test]
    public void what_you_expedite_does_not_wait_but_the_next_one_does()
    {
        var story = new Story(Timing.Policy with { MinAge = s_age });
        story.World.Run(s_some);

        story.World.Nodes.ForEach(node => node.Candidates.Expedited = SimDisk.Patch(1).BuildId);
        story.UntilAllPatched();
        story.World.Nodes.ForEach(node => node.Disk.UpgradePackage(SimDisk.Patch(2)));
        story.World.Run(s_some);

        Assert.That(InForce(story), Is.All.EqualTo(SimDisk.Patch(1).Name));
    }

    [Test]
    public void the_approved_packages_are_installed_although_the_repository_has_newer_ones()
    {
        var story = new Story(Parameters.Defaults with { Approved = s_following.Approved });
        story.World.Nodes.ForEach(node => node.Packages.Offered["app"] = "3");
        Give(story, File(story, patch: 1, app: "2"));

        story.World.Run(TimeSpan.FromMinutes(35));

        Assert.That(story.World.Nodes.Select(node => node.Packages.Installed),
            Is.All.EquivalentTo(new[] { SimPackages.Package("app", "2"), SimPackages.Package("lib", "1") }));
        Assert.That(InForce(story), Is.All.EqualTo(SimDisk.Patch(1).Name));
        Assert.That(story.World.Nodes.Select(node => (node.Disk.Results.Count(), node.Worker.Runs)),
            Is.All.EqualTo((1, false)));
    }

    [Test]
    public void the_approved_kernel_is_installed()
    {
        var story = new Story(s_following);
        story.World.Admin.Updates.OfferNewKernel();
        var patch = ToApproved(SimDisk.Patch(1, SimKernel.NewerRelease));
        Give(story, File(story, patch: null) with { Kernel = SimKernel.NewerRelease, Patch = patch });

        story.World.Run(2 * s_some);

        Assert.That(story.World.Nodes.Select(node => (node.Kernel.Running, node.Kernel.View().InForce)),
            Is.All.EqualTo((SimKernel.NewerRelease, patch.Name)));
    }

    [Test]
    public void a_patch_alone_needs_no_reboot_and_nothing_is_downgraded([Values] bool isInstalled)
    {
        var story = new Story(s_following);
        var patch = SimDisk.Packaged(1, SimKernel.Release);
        story.World.Nodes.ForEach(node => node.Disk.Installed = isInstalled ? patch with { Package = null } : patch);
        Give(story, File(story, patch: null, app: "0") with { Patch = ToApproved(patch) with { Package = "p" } });

        story.UntilAllPatched();

        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.All.EqualTo(1));
    }

    [Test]
    public void a_newer_patch_is_not_loaded_and_you_learn_that_the_approved_one_is_missing()
    {
        var story = new Story(s_following);
        story.World.Nodes.ForEach(node => node.Disk.UpgradePackage(SimDisk.Patch(2)));
        Give(story, File(story, patch: 1));

        story.UntilReported(story.A, "(approved.patch-missing)");

        Assert.That(InForce(story), Is.All.EqualTo("none"));
    }

    [Test]
    public void a_patch_in_force_needs_no_file()
    {
        var story = new Story(s_following with { Persist = Persist.No });
        Give(story, File(story, patch: 1));
        story.UntilAllPatched().World.Nodes.ForEach(node => node.Disk.UpgradePackage(SimDisk.Patch(2)));

        story.World.Run(s_some);

        Assert.That(story.World.Nodes.Select(node => node.Runtime.RequiredAction), Is.All.Null);
        Assert.That(InForce(story), Is.All.EqualTo(SimDisk.Patch(1).Name));
    }

    [Test]
    public void with_different_files_nothing_is_drained([Values("1", "2")] string app)
    {
        var story = new Story(s_following);
        var file = File(story, patch: 1, app);
        Give(story, file);
        story.B.Candidates.File = (file with { Cluster = "another" }).Text;

        story.World.Run(s_age);

        Assert.That(story.A.Runtime.RequiredAction, Does.Contain("on nodeb,").And.Contain("(approved.differs)"));
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Is.All.Null);
    }

    [Test]
    public void a_file_that_is_cut_off_is_reported_with_its_line()
    {
        var story = new Story(s_following);
        Give(story, File(story, patch: 1));
        story.A.Candidates.File = story.A.Candidates.File![..^4];

        story.UntilReported(story.A, "line 4: the file is cut off").World.Run(s_some);

        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Is.All.Null);
    }

    [Test]
    public void if_a_package_cannot_be_had_nothing_is_drained_and_it_is_tried_again()
    {
        var story = new Story(s_following);
        story.B.Packages.Obstacle = "no package app-2";
        Give(story, File(story, patch: 1, app: "2"));

        story.UntilReported(story.B, "no package app-2").World.Run(s_age);
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Is.All.Null);

        story.B.Packages.Obstacle = null;
        story.World.Run(3 * s_age);
        Assert.That(InForce(story), Is.All.EqualTo(SimDisk.Patch(1).Name));
    }

    [Test]
    public void a_newer_file_replaces_an_update_that_has_not_begun()
    {
        var story = new Story(s_following);
        story.World.Admin.Hold(node: null);
        Give(story, File(story, patch: null, app: "2"));
        story.Until(() => story.World.Admin.Updates.Request?.IsAgreed == true, "all are ready");

        Give(story, File(story, patch: null, app: "3"));
        story.World.Run(s_some);
        story.World.Admin.ClearHold(node: null);
        story.World.Run(2 * s_some);

        Assert.That(story.A.Packages.Installed, Does.Contain(SimPackages.Package("app", "3")));
        Assert.That(story.A.BootCount, Is.EqualTo(2));
    }

    [Test]
    public void the_newest_file_that_is_old_enough_is_followed_unless_its_patch_is_rejected([Values] bool isRejected)
    {
        var story = new Story(s_following with { MinAge = s_age });
        Give(story, File(story, patch: 1));
        story.World.Run(s_age / 2);
        Assert.That(story.A.StateAttribute, Does.StartWith("waiting schedule.min-age: the approved file"));

        ApprovedPatch[] rejected = isRejected ? [ToApproved(SimDisk.Patch(1))] : [];
        Give(story, File(story, patch: null) with { Rejected = rejected });
        story.World.Run(s_age - s_some);

        Assert.That(InForce(story), Is.All.EqualTo(isRejected ? "none" : SimDisk.Patch(1).Name));
        Assert.That(story.A.StateAttribute, Does.StartWith("waiting schedule.min-age"));
    }

    [Test]
    public void a_patch_is_not_loaded_if_the_file_becomes_unreadable_during_the_drain()
    {
        var story = new Story(s_following);
        Give(story, File(story, patch: 1));

        story.AtPhase(story.A, Phase.Drain, _ => story.A.Candidates.File = null);
        story.UntilFirstRunEnded();

        Assert.That(story.A.Disk.Last!.RefusedBy, Is.EqualTo("approved.unreadable"));
        Assert.That(story.A.Kernel.View().InForce, Is.EqualTo("none"));
    }

    [TestCase(Phase.Drain, Verdict.Refused)]
    [TestCase(Phase.Soak, Verdict.Unhealthy)]
    public void a_patch_that_is_rejected_during_a_run_ends_it_at_once(Phase phase, Verdict verdict)
    {
        var story = new Story(Parameters.Defaults with { Approved = s_following.Approved, Order = "nodea" });
        Give(story, File(story, patch: 1));
        story.UntilPhase(story.A, phase).A.Candidates.File = Rejecting(story).Text;

        story.Until(() => story.A.Disk.Journal?.Verdict == verdict, "the run ends", TimeSpan.FromSeconds(10));

        Assert.That(story.World.Nodes.Count(node => node.Kernel.View().InForce != "none"),
            Is.EqualTo(phase == Phase.Soak ? 1 : 0));
    }

    [Test]
    public void a_rejected_patch_that_is_in_force_is_reported_once_and_not_loaded_at_boot([Values(2, 3)] int nodes)
    {
        var story = new Story(Options with { Nodes = nodes });
        Give(story, File(story, patch: 1));
        story.UntilAllPatched().UntilEnded();

        Give(story, Rejecting(story));
        story.World.Run(TimeSpan.FromSeconds(25));
        story.B.Reboot();
        story.World.Run(s_some);

        var notices = story.World.Nodes.SelectMany(node => node.Worker.Notices);
        Assert.That(notices.Count(notice => notice.Event == Event.PatchQuarantined), Is.EqualTo(1));
        Assert.That(story.A.Partition!.Cib.Quarantines.Single().ToIssue().Id, Is.EqualTo("patch.rejected"));
        Assert.That(story.B.Kernel.View().InForce, Is.EqualTo("none"));
    }

    [Test]
    public void a_node_gets_its_patch_again_although_the_others_have_been_silent_since_their_restart()
    {
        var story = new Story(s_following with { Persist = Persist.No });
        Give(story, File(story, patch: 1));
        story.UntilAllPatched().World.Run(s_some);
        story.World.Nodes.ForEach(node => node.Candidates.Digests = ("", 0));

        story.A.Reboot();

        story.World.Run(s_age);
        Assert.That(InForce(story), Is.All.EqualTo(SimDisk.Patch(1).Name));
    }

    private static Approval Rejecting(Story story) =>
        File(story, patch: null) with { Rejected = [ToApproved(SimDisk.Patch(1))] };

    [Test]
    public void no_node_is_rebooted_into_a_kernel_that_is_not_approved([Values] bool isReadable)
    {
        var story = Story.WithNewKernel(new() { Policy = s_following with { Reboot = KernelReboot.Yes } });
        Give(story, isReadable ? File(story, patch: null) : null);

        story.World.Run(s_some);

        Assert.That(story.A.StateAttribute, Does.Contain(isReadable ? "approved.other" : "approved.unreadable"));
        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.All.EqualTo(1));
    }

    [Test]
    public void a_cluster_may_approve_after_a_rollout_that_has_succeeded()
    {
        var story = new Story().UntilAllPatched().UntilEnded();

        Assert.That(FindRefusals(story), Is.Empty);
        story.World.Admin.Hold(node: null);
        story.World.Admin.Updates.Place();
        story.B.PowerOff("power cut");
        story.World.Run(TimeSpan.FromSeconds(8));
        Assert.That(FindRefusals(story), Has.Some.Contain("is requested").And.Some.Contain("nodeb is not online"));
    }

    [TestCase(" packages=2027-01-03T00:00:00Z", 3)]
    [TestCase("", null)]
    public void it_has_run_since_the_last_change_on_any_node(string ofPackages, int? day)
    {
        var story = new Story().UntilAllPatched();
        var view = new SimPorts(story.World, story.A) { IsReliable = true }.All.Cluster.Read();
        var since = new Dictionary<string, string>
        {
            [AttributeNames.Since] = $"kernel=2027-01-01T00:00:00Z patch=2027-01-02T00:00:00Z{ofPackages}",
        };

        view = view with { Nodes = [.. view.Nodes.Select(node => node with { Attributes = since })] };

        Assert.That(ApprovalChecks.FindSince(view)?.Day, Is.EqualTo(day));
    }

    [Test]
    public void the_approved_patch_may_be_the_file_that_the_parameter_patch_names()
    {
        var story = new Story(s_following);
        Give(story, File(story, patch: 1));
        var own = story.A.Disk.Copies["own"] = SimDisk.Patch(1) with { Path = "/srv/own.ko" };
        story.A.Disk.Installed = null;
        var ports = new SimPorts(story.World, story.A) { IsReliable = true }.All;

        var choice = ports.ChoosePatch(s_following with { Patch = own.Path }, SimKernel.Release);

        Assert.That(choice, Is.EqualTo(new PatchChoice.Found(own)));
    }

    [Test]
    public void a_cluster_may_not_approve_after_a_failure_or_while_its_nodes_differ()
    {
        var failed = Story.PatchingA(LoadOutcome.Refuse).UntilEnded();
        var differing = Story.PatchingA().UntilEnded();

        Assert.That(FindRefusals(failed), Has.Some.Contain("halted").And.Some.Contain("ended as load-refused"));
        Assert.That(FindRefusals(differing), Has.Some.Contain("(fleet.patch-drift)"));
    }

    internal static void GivePackages(SimNode node) => node.Candidates.File = new Approval
    {
        Since = DateTimeOffset.UnixEpoch,
        Kernel = SimKernel.Release,
        Patch = ToApproved(SimDisk.Patch(1)),
        Packages = [SimPackages.Package("app", "2")],
    }.Text;

    private static List<string> FindRefusals(Story story)
    {
        var ports = new SimPorts(story.World, story.A) { IsReliable = true }.All;
        var issues = ApprovalChecks.Check(
            ports.Cluster.Read(), ports.Tokens.Read(), ports.Trials.ReadHistories(), ports.Updates.Read());
        return [.. issues.Select(issue => issue.ToString())];
    }

    private static IEnumerable<string> InForce(Story story) =>
        story.World.Nodes.Select(node => node.Kernel.View().InForce);

    private static ApprovedPatch ToApproved(PatchModule patch) => new(patch.Name, patch.BuildId);

    internal static Approval File(Story story, int? patch, string? app = null) => new()
    {
        Since = story.World.MomentOn(story.A).Wall,
        Kernel = SimKernel.Release,
        Patch = patch is { } number ? ToApproved(SimDisk.Patch(number)) : null,
        Packages = app is null ? [] : [SimPackages.Package("app", app)],
    };

    internal static void Give(Story story, Approval? file) =>
        story.World.Nodes.ForEach(node => node.Candidates.File = file?.Text);
}
