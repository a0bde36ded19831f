namespace PcmkKpatch.Ocf;

/// <summary>What a node needs before the agent starts there.</summary>
internal static class Requirements
{
    private static readonly string[] s_tools =
    [
        "crm_mon", "cibadmin", "crm_attribute", "crm_node", "crmadmin", "attrd_updater",
        "systemctl", "systemd-run", "corosync-cmapctl",
    ];

    /// <summary>Why one of your own programs must not run as root. Null if all may.</summary>
    public static string? FindUnsafeProgram(Policy policy)
    {
        foreach (var (parameter, path) in policy.ListPrograms())
        {
            if (RootOnly.Problem(path) is { } problem)
                return $"{parameter} is run as root, and {problem}";
        }

        return null;
    }

    /// <summary>What is not installed, and how to get it. Null if nothing is missing.</summary>
    public static string? FindMissingTools(Policy policy)
    {
        const string Missing = "not installed on this node";
        if (Parameters.IsPackage(policy.Patch) && NotInstalled(Dnf.Tools) is { Length: > 0 } forPackages)
            return $"patch=package, but {Missing}: {forPackages}";
        if (NotInstalled(s_tools) is { Length: > 0 } tools)
            return $"{Missing}: {tools}; install Pacemaker's command line tools and systemd";
        if (policy.Loader == Loader.Kpatch && KpatchUtility.Missing is { } needed)
            return $"loader=kpatch, but {needed} is {Missing}: install it, or set loader=auto";
        if (Tool.Find("kpatch") is null && Tool.Find("insmod") is null)
            return "neither kpatch nor insmod is installed on this node: install kpatch (or kmod)";
        return null;
    }

    private static string NotInstalled(IEnumerable<string> tools) =>
        string.Join(", ", tools.Where(tool => Tool.Find(tool) is null));
}
