namespace PcmkKpatch.Tests.Simulation;

/// <summary>The output of your programs, of scriptlets and of tools on a node. Each of them prints a secret.</summary>
internal sealed class SimPrograms(World world, SimNode node)
{
    public const string Secret = "made-up-s3cret";
    private IReadOnlyList<string> _file = [];

    public ProgramOutputs Outputs => new($"{node.Name}:output", () => _file, lines => _file = lines);

    /// <summary>A call has ended. Returns what the port answers.</summary>
    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(failure))]
    public string? End(string program, string? failure) => failure is null
        ? null
        : $"{failure}: {Outputs.Keep(program, new($"the password is {Secret}"), world.MomentOn(node).Wall)}";
}
