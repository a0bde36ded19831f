namespace PcmkKpatch.Core.Stored;

/// <summary>
/// The parameters and values that only the first release had. Their features are gone, so each one gets the nearest
/// meaning that is safe. A cluster that sets them keeps working, and "check" says what they mean now.
/// </summary>
public static class FormerParameters
{
    private const string Gates = "gates";

    /// <summary>
    /// The parameters without an effect, and what happens instead. The metadata must declare them, because pcs refuses
    /// any other name.
    /// </summary>
    public static IReadOnlyList<(string Name, string Default, string Instead)> All =>
    [
        ("fence_quiet", "10min", "no run starts for 10 minutes after a fence, unless gates has fencing.recent=off"),
        ("max_failures", "0", "the first failed load halts the rollout"),
        ("max_skew", "0", "nodes with different software are reported after 7 days"),
        ("quarantine_scope", "cluster", "no node loads a patch that crashed one of them"),
        ("write_probe", "false", "no file is written to shared file systems; health_check can do that"),
    ];

    public static bool Contains(string name) => All.Any(former => former.Name == name);

    /// <summary>
    /// Their declarations for the metadata. Only the words can say that they are deprecated: the schemas of pcs and of
    /// resource-agents have no attribute or element for that in common.
    /// </summary>
    public static IEnumerable<Parameter> Declare() => All.Select(former => new Parameter(
        former.Name, former.Default, "Deprecated: has no effect", $"Deprecated. With any value, {former.Instead}."));

    /// <summary>The value in today's words. Each monitor asks this for each parameter, so it must be cheap.</summary>
    public static string Translate(string name, string value) =>
        name == Gates ? RemoveFormerGates(value) : FindReplacement(name, value).Value ?? value;

    /// <summary>What "check" says about a former parameter or value. Null for any other.</summary>
    /// <param name="name">The parameter.</param>
    /// <param name="value">Its value in the CIB.</param>
    /// <param name="writeCommand">Returns the command that sets the parameter to a value.</param>
    public static Issue? Check(string name, string value, Func<string, string> writeCommand)
    {
        if (All.FirstOrDefault(former => former.Name == name).Instead is { } instead)
            return Catalogue.AgentParameterFormer.With(name, instead, writeCommand(""));
        var today = Translate(name, value);
        if (today == value)
            return null;
        if (name != Gates)
        {
            var meaning = FindReplacement(name, value).Meaning;
            return Catalogue.AgentValueFormer.With($"{name}={value}", meaning, writeCommand(today));
        }

        var former = string.Join(',', SplitGates(value).Where(IsFormerGate));
        return Catalogue.AgentValueFormer.With(
            $"{former} in gates", "it is ignored, because no run checks that", writeCommand(today));
    }

    private static (string? Value, string Meaning) FindReplacement(string name, string value) => (name, value) switch
    {
        // Not "none": the resources must be gone before the load.
        ("drain", "health") => ("standby", "it means standby, so resources with allow-unhealthy-nodes move too"),
        // Not "reboot": you did not allow one.
        ("rollback", "unload") => ("none", "it means none, so an unhealthy node is parked with its patch"),
        ("persist", "yes") => ("auto", "it means auto, and kpatch.service is not needed any more"),
        ("order", "fewest") => ("", "the nodes go in the order that interrupts services as rarely as possible"),
        _ => (null, ""),
    };

    private static string RemoveFormerGates(string gates)
    {
        var parts = SplitGates(gates);
        return parts.Any(IsFormerGate) ? string.Join(',', parts.Where(part => !IsFormerGate(part))) : gates;
    }

    private static IReadOnlyList<string> SplitGates(string gates) =>
        gates.Length == 0 ? [] : Lists.Split(GateLevels.JoinPairs(gates), Lists.BetweenNames);

    private static bool IsFormerGate(string part) => part.Split('=')
        is ["kernel.kprobes" or "kernel.kprobes-unknown" or "fleet.unknown", "refuse" or "warn" or "off"];
}
