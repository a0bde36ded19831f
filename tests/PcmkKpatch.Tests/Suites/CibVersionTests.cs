using NUnit.Framework;
using PcmkKpatch.Tests.Simulation;

namespace PcmkKpatch.Tests.Suites;

/// <summary>If a node may go down, the cluster's CIB must be newer than the one with which it joins again.</summary>
public sealed class CibVersionTests
{
    [Test]
    public void the_version_is_raised_before_the_load([Values] bool isAfterReboot)
    {
        var story = isAfterReboot ? Story.WithNewKernel() : Story.PatchingA(LoadOutcome.Accept);

        story.UntilPhase(story.A, Phase.Load);

        Assert.That(story.A.Partition!.Cib.HasManyUpdates);
    }

    [Test]
    public void the_version_is_raised_when_the_node_is_parked()
    {
        var story = Story.PatchingA(LoadOutcome.WarnInSoak);

        story.UntilEnded();

        Assert.That(story.A.Partition!.Cib.ParsedToken?.State, Is.EqualTo(TokenState.Parked));
        Assert.That(story.A.Partition.Cib.HasManyUpdates);
    }
}
