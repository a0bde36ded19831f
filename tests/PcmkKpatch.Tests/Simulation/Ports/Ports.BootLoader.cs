namespace PcmkKpatch.Tests.Simulation;

/// <summary>The boot loader of a simulated node.</summary>
internal sealed partial class SimPorts
{
    Fact<string> IBootLoader.ReadNextKernel()
    {
        try
        {
            return Call("BootLoader.ReadNextKernel", () => Fact.Known(node.Disk.Boot.NextKernel));
        }
        catch (ToolFailedException e)
        {
            return Fact.Unknown<string>(e.Message);
        }
    }

    string? IBootLoader.FindWhyNoPatches(string release) =>
        release == SimKernel.NewerRelease ? node.Disk.Boot.WhyNoPatches : null;

    string? IBootLoader.CheckFiles(string release) => Words("BootLoader.CheckFiles", () => null);

    string? IBootLoader.TryOnce(string release, string? afterwards) =>
        Words("BootLoader.TryOnce", () => node.Disk.Boot.TryOnce(release, afterwards));

    string? IBootLoader.SetDefault(string release) =>
        Words("BootLoader.SetDefault", () => node.Disk.Boot.SetDefault(release));
}
