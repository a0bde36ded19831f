namespace PcmkKpatch.Tests.Simulation;

/// <summary>The output of your programs on a node. Each of them prints a secret.</summary>
internal sealed class SimPrograms(World world, SimNode node)
{
    public const string Secret = "made-up-s3cret";
    private Dictionary<string, string> _file = [];

    public ProgramOutputs Outputs => new(() => new(_file), lines => _file = lines);

    /// <summary>A call has ended. Returns what the port answers.</summary>
    public string? End(string call, string? failure) =>
        Outputs.Keep(call, failure, $"the password is {Secret}", world.MomentOn(node).Wall);
}
