namespace PcmkKpatch.Pacemaker;

/// <summary>
/// Lets "pcs status" show "health is RED" at a parked node. Its standby has stopped the agent, so no monitor can report
/// it. Since 2.1.3, crm_mon shows every attribute #health…: pe__node_health() in lib/pengine/pe_health.c.
/// </summary>
internal static class ParkedMark
{
    // With a strategy, the mark would also move resources, and keep them away if you end the standby (law 5).
    private const string Strategy = "/cib/configuration/crm_config//nvpair[@name='node-health-strategy' and "
        + "@value!='none']";

    /// <summary>The value of <see cref="AttributeNames.Parked"/> in that state. Empty deletes it.</summary>
    public static string ValueIn(NodeState state) =>
        state.RunPhase == Phase.Parked && FactReader.IsTrue(() => !CibAdmin.Has(Strategy)) ? "red" : "";
}
