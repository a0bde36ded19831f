namespace PcmkKpatch.Host;

/// <summary>
/// Why you must look at this node. While there is a reason, the agent's monitor answers 190. A full or read-only /run
/// never stops the caller, because notices are sent right after this.
/// </summary>
internal static class ActionRequiredFile
{
    private const string NotWritten =
        "you must look at this node, but /run had no room for the reason: free some, then run: pcmk-kpatch status";

    public static void Write(string why)
    {
        try
        {
            Files.Write(Paths.ActionRequired, why);
        }
        catch (ToolFailedException)
        {
            WriteEmpty();
        }
    }

    /// <summary>Reads the reason; null if there is none.</summary>
    public static string? Read()
    {
        // An exception at each monitor would cost more than this question.
        if (!File.Exists(Paths.ActionRequired))
            return null;
        try
        {
            return Files.ReadSmall(Paths.ActionRequired) is { Length: > 0 } why ? why : NotWritten;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{Paths.ActionRequired} cannot be read: {e.Message}";
        }
    }

    public static void Clear()
    {
        try
        {
            File.Delete(Paths.ActionRequired);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It stays until /run can be written again. An old reason does less harm than a run that stops here.
        }
    }

    // A full disk still has room for an empty file.
    private static void WriteEmpty()
    {
        try
        {
            File.WriteAllText(Paths.ActionRequired, "");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The notice and the journal still have the reason.
        }
    }
}
