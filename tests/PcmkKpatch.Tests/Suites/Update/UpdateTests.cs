using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>"pcmk-kpatch update", if all goes well, and before the first drain.</summary>
public sealed partial class UpdateTests
{
    private static readonly InstalledPackage s_newApp = SimPackages.Package("app", "2");

    [TestCase(2)]
    [TestCase(3)]
    public void each_node_gets_its_packages_its_kernel_and_its_patch_in_one_drain(int nodes)
    {
        var story = Requested(new WorldOptions { Nodes = nodes, Policy = Parameters.Defaults }).UntilEnded();

        var all = story.World.Nodes;
        Assert.That(all.Select(node => node.Packages.Installed), Has.All.Contain(s_newApp));
        Assert.That(all.Select(node => node.Kernel.Running), Is.All.EqualTo(SimKernel.NewerRelease));
        Assert.That(all.Select(node => node.Disk.Boot.DefaultKernel), Is.All.EqualTo(SimKernel.NewerRelease));
        Assert.That(all.Select(node => node.Disk.Results.Single().Verdict), Is.All.EqualTo(Verdict.Patched));
        Assert.That(all.Select(node => (node.BootCount, node.LastFenced)), Is.All.EqualTo((2, (DateTimeOffset?)null)));
        Assert.That(all.Select(node => (node.Packages.HasFolder, node.Packages.List)), Is.All.EqualTo((false, "")));
        Assert.That(story.World.Admin.Updates.Request, Is.Null);
        Assert.That(all.SelectMany(node => node.Worker.Notices).Count(one => one.Event == Event.RolloutFinished),
            Is.EqualTo(1));
    }

    [Test]
    public void nothing_is_updated_without_a_request()
    {
        var story = new Story().UntilEnded();

        Assert.That(story.World.Nodes.Select(node => node.Packages.Installed), Has.None.Contain(s_newApp));
    }

    [Test]
    public void the_nodes_are_drained_even_with_drain_none()
    {
        var story = Requested(new WorldOptions { Policy = Timing.Policy with { Drain = DrainMode.None } });

        story.UntilPhase(story.A, Phase.Update);

        Assert.That(story.World.Cluster.CibOf(story.B).StandbyOf(story.A.Name).IsOurs, Is.True);
        Assert.That(story.Token.Use, Is.EqualTo(TokenUse.Update));
    }

    [Test]
    public void the_second_node_only_leaves_after_the_first_has_carried_services_with_the_same_kernel()
    {
        var story = Requested(kernel: SimKernel.Release);
        // The trial of an earlier update does not count.
        story.UntilEnded();
        story.World.Nodes.ForEach(node => node.Packages.Offered["app"] = "3");
        story.World.Admin.Updates.Place(SimKernel.Release);

        story.UntilEnded();

        var trials = story.World.Nodes.Select(node => node.Disk.Last!.Trial).Where(trial => trial is { IsTried: true });
        Assert.That(trials.Select(trial => trial!.Subject.Update), Is.EqualTo(["update2", "update2"]));
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last!.Verdict), Is.All.EqualTo(Verdict.Rebooted));
    }

    [Test]
    public void a_node_with_nothing_to_do_is_not_drained()
    {
        var story = Requested(kernel: SimKernel.Release);
        story.A.Packages.Installed.Clear();
        story.A.Packages.Installed.Add(s_newApp);

        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.EqualTo([1, 2, 2]));
        Assert.That((story.A.Disk.Last, story.World.Admin.Updates.Request),
            Is.EqualTo(((Run?)null, (UpdateRequest?)null)));
    }

    [Test]
    public void a_package_that_only_one_node_has_is_no_obstacle()
    {
        var story = Requested();
        story.B.Packages.Installed.Add(SimPackages.Package("backup", "1"));
        story.B.Packages.Offered["backup"] = "2";

        story.UntilEnded();

        Assert.That(story.B.Packages.Installed, Does.Contain(SimPackages.Package("backup", "2")));
    }

    [TestCase("3")]
    [TestCase("1")]
    public void no_node_is_drained_if_one_would_have_another_version(string version)
    {
        var story = Requested();
        story.B.Packages.Offered["lib"] = version;

        var reason = ExpectRefusal(story).Reason;

        Assert.That(reason, Does.Contain("(update.differs)").And.Contain("nodeb").And.Contain("lib"));
    }

    [Test]
    public void no_node_is_drained_if_one_cannot_download_its_packages()
    {
        var story = Requested();
        story.B.Packages.Obstacle = "GPG check FAILED";

        var refused = ExpectRefusal(story);

        Assert.That((refused.RefusedBy, refused.Reason), Is.EqualTo((story.B.Name, "GPG check FAILED")));
        var notices = story.World.Nodes.SelectMany(node => node.Worker.Notices);
        Assert.That(notices.Select(notice => (notice.Node, notice.Event)),
            Is.EqualTo([("nodeb", Event.ActionRequired)]));
    }

    [Test]
    public void no_node_is_drained_if_the_last_one_would_not_return_from_its_reboot()
    {
        var story = Requested();
        story.World.Nodes[2].ClusterDisabledAtBoot = true;

        Assert.That(ExpectRefusal(story).Reason, Does.Contain("(reboot.cluster-disabled)"));
    }

    [Test]
    public void a_list_that_is_too_long_for_an_attribute_is_refused()
    {
        var story = Requested();
        foreach (var name in Enumerable.Range(0, 1300).Select(number => $"{new string('p', 90)}{number}"))
        {
            story.B.Packages.Installed.Add(SimPackages.Package(name, "1"));
            story.B.Packages.Offered[name] = "2";
        }

        Assert.That(ExpectRefusal(story).Reason, Does.Contain("too many"));
    }

    [Test]
    public void a_request_from_an_old_configuration_starts_no_download()
    {
        var story = Requested();
        story.World.Nodes.ForEach(node => node.ClockError = TimeSpan.FromDays(30));

        ExpectRefusal(story);

        Assert.That(story.World.Nodes.Select(node => node.Packages.Prepared), Has.All.Empty);
    }

    [Test]
    public void a_refused_update_does_not_keep_a_live_patch_waiting()
    {
        var story = Requested();
        story.A.Packages.Obstacle = "no space";
        ExpectRefusal(story);
        story.World.Nodes.ForEach(node => node.Disk.Installed = SimDisk.Patch(1));

        story.UntilEnded();

        Assert.That(story.World.Nodes.Select(node => node.PatchIsDue()), Is.All.False);
    }

    [Test]
    public void the_nodes_get_ready_during_a_hold_and_wait_for_its_end()
    {
        var story = Ready();

        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.All.EqualTo(1));
        story.World.Admin.ClearHold(node: null);
        story.UntilEnded();
        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.All.EqualTo(2));
    }

    [Test]
    public void a_withdrawn_request_leaves_no_downloads([Values("Journal.Read", "Kernel.Choose")] string before)
    {
        var story = Ready();

        story.When(call => call.Port == before, world => world.Admin.Updates.Cancel());

        story.Until(() => story.World.Nodes.TrueForAll(node => !node.Packages.HasFolder && !node.Worker.Runs),
            "it is gone");
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Is.All.Null);
    }

    [TestCase(Phase.Drain, Verdict.Cancelled, 1)]
    [TestCase(Phase.Update, Verdict.Patched, 2)]
    public void a_withdrawal_ends_a_run_until_its_node_has_left(Phase phase, Verdict verdict, int boots)
    {
        var story = Requested();
        story.UntilPhase(story.A, phase).World.Admin.Updates.Cancel();

        story.UntilEnded().ExpectEnd(verdict, TokenState.Free);

        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.EqualTo([boots, 1, 1]));
    }

    [TestCase("full", "update.impossible")]
    [TestCase("newer", "update.changed")]
    [TestCase("patch", "update.kernel")]
    [TestCase("patch, and dnf fails", "update.impossible")]
    public void what_has_changed_since_the_download_is_found_before_the_drain(string change, string id)
    {
        var story = Ready();
        var packages = story.A.Packages;
        packages.Obstacle = change == "full" ? "At least 20MB more space needed on the / filesystem" : null;
        if (change.StartsWith("patch", StringComparison.Ordinal))
        {
            var prepared = packages.Prepared.Values.Single();
            packages.Prepared[prepared.Id] = prepared with { InForce = "an older patch" };
            packages.KernelRating = change == "patch" ? Fact.Known<string?>("CVE") : Fact.Unknown<string?>("no answer");
        }

        if (change == "newer" && packages.Installed.Remove(SimPackages.Package("app", "1")))
            packages.Installed.Add(SimPackages.Package("app", "3"));

        story.World.Admin.ClearHold(node: null);
        story.UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.RefusedBy, story.A.Disk.Last.DrainSince), Is.EqualTo((id, (TimeSpan?)null)));
    }

    [Test]
    public void a_node_whose_downloads_are_gone_fetches_them_before_its_drain()
    {
        var story = Ready();
        story.A.Packages.DeleteDownloads();

        story.World.Admin.ClearHold(node: null);
        story.UntilPhase(story.A, Phase.Drain);

        Assert.That(story.A.Packages.Downloaded, Does.Contain(s_newApp));
        ExpectAllUpdated(story);
    }

    [Test]
    public void a_node_whose_list_is_gone_ends_the_update()
    {
        var story = Ready();

        story.B.Packages.Prepared.Clear();

        Assert.That(ExpectRefusal(story).Reason, Does.Contain("(update.lost)"));
    }

    [Test]
    public void a_node_without_grub_refuses_a_new_kernel_before_any_drain()
    {
        var story = Requested();
        story.B.Disk.Boot.IsGrub = false;

        Assert.That(ExpectRefusal(story).Reason, Does.Contain("(reboot.new-kernel)"));
    }

    [TestCase(SimKernel.Release, "")]
    [TestCase(SimKernel.NewerRelease, "reboot.new-kernel=warn")]
    public void a_node_without_grub_is_updated_if_its_kernel_stays_or_you_allow_it(string kernel, string gates)
    {
        var story = Requested(new WorldOptions { Policy = Timing.Policy with { Gates = gates } }, kernel);
        story.B.Disk.Boot.IsGrub = false;

        story.Until(() => story.World.Admin.Updates.Request is null, "the update has ended");

        Assert.That((story.B.Kernel.Running, story.B.BootCount), Is.EqualTo((kernel, 2)));
    }

    [Test]
    public void a_record_that_is_lost_after_the_token_was_taken_refuses_the_run()
    {
        var story = Requested();

        story.AtPhase(story.A, Phase.Gate, _ => story.A.Packages.Prepared.Clear());
        story.Until(() => story.World.Admin.Updates.Request!.IsRefused, "it is refused");
        story.World.Run(TimeSpan.FromMinutes(2));

        Assert.That(story.World.Admin.Updates.Request!.Reason, Does.Contain("(update.lost)"));
        Assert.That(story.World.Nodes.Select(node => node.BootCount), Is.All.EqualTo(1));
    }

    [Test]
    public void a_quarantined_patch_for_the_new_kernel_prevents_the_update()
    {
        var story = Requested();
        story.A.Disk.Quarantined.Add(story.A.Packages.OfferedPatch!.BuildId);

        story.UntilFirstRunEnded();

        Assert.That((story.A.Disk.Last!.RefusedBy, story.A.BootCount), Is.EqualTo(("patch.quarantined", 1)));
    }

    [Test]
    public void a_rehearsal_says_what_would_refuse_the_update_and_installs_nothing()
    {
        var story = Ready();
        story.A.Packages.Obstacle = "no space";

        story.World.Admin.Rehearse();
        story.Until(() => story.A.Disk.Rehearsed.Count > 0, "it has rehearsed");

        Assert.That(story.A.Disk.Rehearsed[0].Rehearsal!.Warnings, Has.Some.Contain("(update.impossible)"));
        Assert.That(story.A.Packages.Installed, Does.Not.Contain(s_newApp));
    }

    internal static Story Requested(WorldOptions? options = null, string kernel = SimKernel.NewerRelease)
    {
        var story = new Story(options);
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        if (kernel == SimKernel.NewerRelease)
            story.World.Admin.Updates.OfferNewKernel();
        story.World.Admin.Updates.Place(kernel);
        return story;
    }

    // All nodes have their packages, but a hold keeps them waiting.
    private static Story Ready()
    {
        var story = Requested();
        story.World.Admin.Hold(node: null);
        story.Until(() => story.World.Admin.Updates.Request!.IsAgreed, "all are ready");
        story.World.Run(TimeSpan.FromMinutes(1));
        return story;
    }

    private static UpdateRequest ExpectRefusal(Story story)
    {
        story.Until(() => story.World.Admin.Updates.Request!.IsRefused, "a node refuses");
        story.World.Run(TimeSpan.FromMinutes(2));
        Assert.That(story.World.Nodes.Select(node => node.Disk.Last), Is.All.Null);
        Assert.That(story.World.Nodes.Select(node => node.Packages.HasFolder), Is.All.False);
        return story.World.Admin.Updates.Request!;
    }
}
