namespace PcmkKpatch.Pacemaker;

/// <summary>
/// Runs the tools that change the CIB. Every program of ours writes through this class, so none of them writes on a
/// node that is not part of the cluster: see <see cref="Membership"/>.
/// </summary>
internal static class CibWriter
{
    private const string Quorum = "/cib/configuration/crm_config/cluster_property_set/nvpair[@name='no-quorum-policy'";
    private const string ManyUpdates = "10000";
    private const int MostTries = 3;

    /// <summary>Reads this node's membership. Tests replace it, because a CIB in a file has no members.</summary>
    public static Func<Membership> ReadMembership { get; set; } = () => AskCluster(CrmNode.LocalName);

    /// <exception cref="ToolFailedException">The tool failed, or this node must not write.</exception>
    public static string Run(string tool, IReadOnlyList<string> arguments, Func<bool>? isStillWanted = null)
    {
        var answer = TryRun(tool, arguments, isStillWanted);
        return answer.ExitCode == 0 ? answer.Output : throw Tool.Failed(tool, arguments, answer);
    }

    /// <param name="tool">The tool.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="isStillWanted">Is asked last, right before the write. If it is false, nothing is written.</param>
    /// <exception cref="ToolFailedException">The tool did not answer, or this node must not write.</exception>
    public static ToolAnswer TryRun(string tool, IReadOnlyList<string> arguments, Func<bool>? isStillWanted = null)
    {
        RequireMembership();
        if (isStillWanted?.Invoke() == false)
            return new ToolAnswer(0, "", "");
        var answer = Tool.TryRun(tool, arguments);
        // The change itself was made, so a failure of this is not reported.
        if (answer.ExitCode == 0)
            _ = Attempt.Run(() => _ = RaiseUpdates());
        return answer;
    }

    /// <summary>Has crm_resource clean up or refresh resources. That also sets the property last-lrm-refresh.</summary>
    /// <exception cref="ToolFailedException">The tool failed, or this node must not write.</exception>
    public static void DeleteHistory(params string[] arguments)
    {
        var answer = TryRun("crm_resource", arguments);
        // If it could not do that, its exit code may still be 0: refresh_resource() in tools/crm_resource.c.
        var isFailed = answer.Says("Unable to clean") || answer.Says("unable to clean");
        if (isFailed || answer.ExitCode != 0)
            throw Tool.Failed("crm_resource", arguments, answer);
        // The controller answers before it sets the property: notify_deleted() in daemons/controld/controld_execd.c. So
        // the version is raised once more, which first waits for another answer of that controller.
        _ = Attempt.Run(BumpVersion);
    }

    /// <summary>Has cibadmin change what is at an XPath, which is also the condition of this atomic change.</summary>
    /// <returns>False if nothing is there, so that nothing was written.</returns>
    /// <exception cref="ToolFailedException">It may have been written or not.</exception>
    public static bool TryAt(string operation, string path, params string[] input)
    {
        string[] arguments = [operation, "--xpath", path, .. input];
        // Another node may change the CIB between our write and our query.
        for (var tries = 1; ; tries++)
        {
            var answer = TryRun(CibAdmin.Name, arguments);
            if (answer.ExitCode == 0)
                return true;
            // cibadmin has this exit code also if it cannot use the input. So only a query shows that nothing is there.
            if (answer.ExitCode == CibAdmin.NoSuchObject && !CibAdmin.Has(path))
                return false;
            if (answer.ExitCode != CibAdmin.NoSuchObject || tries == MostTries)
                throw Tool.Failed(CibAdmin.Name, arguments, answer);
        }
    }

    /// <summary>
    /// Raises num_updates, the last part of the CIB's version. Each change of the configuration resets it to 0. A node
    /// that starts also counts from 0, and has up to 35 updates when it joins: one for each attribute of the others. If
    /// that is more than the cluster has, its nearly empty status counts as the newer one, and the tickets are lost:
    /// cib_process_replace() in lib/cib/cib_ops.c. So this follows each change that we make.
    /// </summary>
    /// <exception cref="ToolFailedException">A query does not show the high count afterwards.</exception>
    public static void BumpVersion()
    {
        RequireMembership();
        for (var tries = 1; RaiseUpdates(); tries++)
        {
            if (tries == MostTries)
                throw new ToolFailedException(CibAdmin.Name, 0, $"num_updates of the CIB stays below {ManyUpdates}");
        }
    }

    /// <exception cref="ToolFailedException">This node must not write, or that is unknown.</exception>
    public static void RequireMembership()
    {
        if (ReadMembership().FindWhyNoWrite() is { } why)
            throw new ToolFailedException("the CIB", null, why);
    }

    /// <summary>
    /// The status is never on the disk, so only a DC can have written this. A remote node has no CIB of its own.
    /// </summary>
    public static bool HasJoined(string node) =>
        CibAdmin.Has($"/cib/status/node_state[@uname=\"{node}\" and (@join='member' or @remote_node='true')]");

    /// <param name="readName">Gives the name of this node. A process that writes often asks for it only once.</param>
    public static Membership AskCluster(Func<string> readName)
    {
        var hasQuorum = BackgroundQuery.Start(CrmNode.HasQuorum);
        var node = readName();
        var hasJoined = HasJoined(node);
        return new Membership(node, hasJoined, hasQuorum.Await() || CibAdmin.Has($"{Quorum} and @value='ignore']"));
    }

    // False if the count was high already. Since 3.0.1, "--xpath" fails with the input <cib>: prepare_input() in
    // daemons/based/based_callbacks.c. So a query comes first. The write adds, because a value could lower the count.
    private static bool RaiseUpdates()
    {
        if (CibAdmin.Has($"/cib[@num_updates>={ManyUpdates}]"))
            return false;
        Tool.Run(CibAdmin.Name, ["--modify", "--xml-text", $"<cib num_updates=\"num_updates+={ManyUpdates}\"/>"]);
        return true;
    }
}
