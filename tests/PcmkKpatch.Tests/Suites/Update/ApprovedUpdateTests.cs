using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;
using static PcmkKpatch.Tests.Suites.ApprovedTests;

namespace PcmkKpatch.Tests.Suites;

/// <summary>An approved file is as careful as "pcmk-kpatch update".</summary>
public sealed class ApprovedUpdateTests
{
    private static readonly InstalledPackage s_newApp = SimPackages.Package("app", "2");

    [Test]
    public void a_package_that_you_exclude_is_asked_for_once_and_the_patch_still_comes()
    {
        var story = new Story(Options);
        story.World.Nodes.ForEach(node => node.Packages.Excluded.Add("app"));

        Give(story, File(story, patch: 1, app: "2"));

        story.World.Run(TimeSpan.FromMinutes(30));
        Assert.That(story.World.Nodes.Select(node => (node.BootCount, node.Disk.Last?.Verdict)),
            Is.All.EqualTo((1, Verdict.Patched)));
        Assert.That(Count(story, Event.UpdateRequested), Is.EqualTo(1));
    }

    [Test]
    public void an_update_from_before_the_file_is_withdrawn_with_a_notice()
    {
        var story = new Story();
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        story.World.Admin.Updates.Place(after: TimeSpan.FromMinutes(10));
        story.Until(() => story.World.Admin.Updates.Request!.IsAgreed, "all are ready");

        Give(story, File(story, patch: null, app: "1"));
        story.World.Admin.ChangeParameters(Options.Policy);

        story.World.Run(TimeSpan.FromMinutes(30));
        Assert.That(story.World.Nodes.Select(node => node.Packages.Installed), Has.None.Contain(s_newApp));
        Assert.That(Count(story, Event.UpdateWithdrawn), Is.EqualTo(1));
    }

    [TestCase("1", 1)]
    [TestCase("3", 3)]
    public void an_update_that_has_begun_only_continues_if_the_next_file_still_approves_it(string app, int updated)
    {
        var story = new Story(Options);
        story.World.Nodes.ForEach(node => node.Disk.Installed = null);
        Give(story, File(story, patch: null, app: "2"));
        story.Until(() => story.World.Admin.Updates.Request is { Done.Count: 1 }, "a node has it");

        Give(story, File(story, patch: null, app));

        story.World.Run(TimeSpan.FromMinutes(30));
        var waiting = story.World.Nodes.FindAll(node => node.BootCount == 1);
        Assert.That(story.World.Nodes.Count - waiting.Count, Is.EqualTo(updated));
        Assert.That(waiting.Select(node => node.Runtime.Action?.IssueId), Is.All.EqualTo("approved.taken-back"));
    }

    private static int Count(Story story, Event which) =>
        story.World.Nodes.SelectMany(node => node.Worker.Notices).Count(notice => notice.Event == which);
}
