namespace PcmkKpatch.Pacemaker;

/// <summary>What the CIB says about the operations of our agent on a node.</summary>
internal static class AgentHistory
{
    /// <summary>
    /// The agent has a recurring monitor there. The controller deletes its entry when it cancels the monitor, as in
    /// maintenance mode.
    /// </summary>
    public static bool IsMonitored(string node) => Has(node, "@operation='monitor' and @interval!='0'");

    /// <summary>The agent was started or probed there after that time, by the clock of that node.</summary>
    public static bool HasBegunAfter(string node, DateTimeOffset time) =>
        Has(node, $"@interval='0' and @operation!='stop' and @last-rc-change>{time.ToUnixTimeSeconds()}");

    private static bool Has(string node, string condition) => CibAdmin.Has(
        $"/cib/status/node_state[@uname=\"{node}\"]/lrm/lrm_resources/lrm_resource[@provider='pcmk' and @type='kpatch']"
            + $"/lrm_rsc_op[{condition}]");
}
