using NUnit.Framework;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Suites;

/// <summary>Mistakes by which a node would say too little of itself.</summary>
public sealed partial class PlantedMistakeTests
{
    [Test]
    public void loading_a_patch_without_saying_so_first() => Caught(
        nameof(ReportSaysEnough),
        (_, ports, node) =>
        {
            node.Report.OmitsGetting = true;
            return ports;
        });
}
