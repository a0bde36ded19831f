namespace PcmkKpatch.Core.Compatibility;

/// <summary>
/// The commands and options that only the first release had. They are translated before the command line is parsed, so
/// the help, the completion and the manual page do not know them.
/// </summary>
public static class FormerCommands
{
    /// <summary>The same command in today's words. What the first release did not accept stays as it is.</summary>
    public static string[] Translate(string[] words) => words switch
    {
        // A probation unit that the first release has started calls this when it ends, also after an upgrade.
        ["proved"] => ["end-probation"],
        ["hold", "--list"] => ["hold"],
        ["hold", .. var rest] when IsForAllNodes(rest) => ["hold", "--all", .. rest],
        ["report", .. var rest] when IsForLastRollout(rest) => ["report", .. rest.Where(word => word != "--last")],
        _ => words,
    };

    // Options without a node. Without any word, the second release lists the holds, and so do we.
    private static bool IsForAllNodes(string[] words) => words switch
    {
        ["--clear"] or ["--until" or "--reason", _] => true,
        ["--until", _, "--reason", _] or ["--reason", _, "--until", _] => true,
        _ => false,
    };

    private static bool IsForLastRollout(string[] words) => words switch
    {
        ["--last"] or ["--last", "--json"] or ["--json", "--last"] => true,
        ["--last", "--html", not "--last"] or ["--html", not "--last", "--last"] => true,
        _ => false,
    };
}
