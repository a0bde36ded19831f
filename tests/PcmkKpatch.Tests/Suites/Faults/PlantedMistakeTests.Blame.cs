using NUnit.Framework;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Law 10: who has failed.</summary>
public sealed partial class PlantedMistakeTests
{
    [Test]
    public void blaming_the_node_that_halts_the_rollout() => Caught(
        nameof(BlameIsTrue),
        (_, ports, _) => ports with { Tokens = new BlamesItself(ports.Tokens) },
        story => story.When(
            call => call.Node.Disk.Journal?.Trial?.Step == TrialStep.Carrying, _ => story.A.Kernel.Warn()));

    private sealed class BlamesItself(ITokenStore inner) : ForwardingToken(inner)
    {
        public override bool Swap(Token? from, Token? to) =>
            base.Swap(from, to?.Failure is { } failure ? to with { Failure = failure with { Node = to.Node } } : to);
    }
}
