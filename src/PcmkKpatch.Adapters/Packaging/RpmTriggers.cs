namespace PcmkKpatch.Packaging;

/// <summary>The file triggers of our RPM, which keep a package from loading its live patch.</summary>
internal static class RpmTriggers
{
    private const string Probe = "intercepted";

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <summary>Asks rpm for the triggers, and tries whether they stop this node's kpatch utility.</summary>
    public static Triggers Read()
    {
        if (Tool.Find("rpm") is null)
            return Triggers.Unneeded;
        if (Query("pcmk-kpatch", "[%{FILETRIGGERNAME}\n]")?.Split('\n').Contains(PatchFolders.OfPackages) != true)
        {
            // Every kpatch-patch package requires this one.
            return Query("kpatch", "%{NAME}")?.Trim() == "kpatch" ? Triggers.Missing : Triggers.Unneeded;
        }

        return File.Exists(Path.Combine(AppContext.BaseDirectory, "triggers.lua")) && IsUtilityStopped()
            ? Triggers.Working
            : Triggers.Ineffective;
    }

    /// <summary>Has rpm read the code of the triggers, without calling one.</summary>
    /// <exception cref="ToolFailedException">Its Lua lacks something that they need.</exception>
    public static void RequireLua()
    {
        var code = Path.Combine(AppContext.BaseDirectory, "triggers.lua");
        Tool.Run("rpm", ["--eval", $"%{{lua: assert(dofile([[{code}]]).intercept and posix.setenv and io.popen)}}"]);
    }

    // Null if the package is not installed.
    private static string? Query(string package, string format)
    {
        string[] arguments = ["-q", "--qf", format, package];
        var answer = Tool.TryRun("rpm", arguments, s_deadline);
        if (answer.ExitCode == 0)
            return answer.Output;
        return answer.Output.Contains("is not installed", StringComparison.Ordinal)
            ? null
            : throw Tool.Failed("rpm", arguments, answer);
    }

    // If it is not stopped, it only complains that no module is named.
    private static bool IsUtilityStopped()
    {
        var environment = new Dictionary<string, string>
        {
            ["BASH_ENV"] = Path.Combine(AppContext.BaseDirectory, "intercept.bash"),
            ["PCMK_KPATCH_LINE"] = Probe,
        };
        return Tool.Find("kpatch") is null
            || Tool.TryRun("kpatch", ["install"], s_deadline, environment).LastLine.Contains($"pcmk-kpatch: {Probe}");
    }
}
