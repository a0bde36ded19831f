namespace PcmkKpatch.Tests.Simulation;

/// <summary>The boot loader of a simulated node.</summary>
internal sealed partial class SimPorts
{
    Fact<string> IBootLoader.ReadNextKernel()
    {
        try
        {
            return Call("BootLoader.ReadNextKernel", () =>
                node.Disk.Boot.IsGrub ? Fact.Known(node.Disk.Boot.NextKernel) : Fact.Unknown<string>("no GRUB"));
        }
        catch (ToolFailedException e)
        {
            return Fact.Unknown<string>(e.Message);
        }
    }

    string? IBootLoader.FindWhyNoPatches(string release) =>
        release == SimKernel.NewerRelease ? node.Disk.Boot.WhyNoPatches : null;

    IReadOnlyList<BootObstacle> IBootLoader.CheckNewKernel(string running) => node.Disk.Boot switch
    {
        { IsGrub: false } => [new(Catalogue.RebootNewKernel, "it does not boot with GRUB", "install it by hand")],
        { CanTryOnce: false } => [new(Catalogue.RebootNoWayBack, "GRUB cannot write there", "be at its console")],
        _ => [],
    };

    string? IBootLoader.CheckFiles(string release) => Words("BootLoader.CheckFiles", () => null);

    string? IBootLoader.TryOnce(string release, string? afterwards) =>
        Words("BootLoader.TryOnce", () => node.Disk.Boot.TryOnce(release, afterwards));

    string? IBootLoader.SetDefault(string release) =>
        Words("BootLoader.SetDefault", () => node.Disk.Boot.SetDefault(release));
}
