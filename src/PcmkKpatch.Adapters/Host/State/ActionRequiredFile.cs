using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Host;

/// <summary>
/// Why you must look at this node. While there is a reason, the agent's monitor answers 190. A full or read-only /run
/// never stops the caller, because notices are sent right after this.
/// </summary>
internal static class ActionRequiredFile
{
    private const string NotWritten =
        "you must look at this node, but /run had no room for the reason: free some, then run: pcmk-kpatch status";

    public static void Write(RequiredAction action)
    {
        try
        {
            Files.WritePairs(Paths.ActionParts, ListParts(action));
            Files.Write(Paths.ActionRequired, action.ToString());
        }
        catch (ToolFailedException)
        {
            WriteEmpty();
        }
    }

    /// <summary>Reads the reason; null if there is none.</summary>
    public static RequiredAction? Read()
    {
        // An exception at each monitor would cost more than this question.
        if (!File.Exists(Paths.ActionRequired))
            return null;
        try
        {
            return Files.ReadSmall(Paths.ActionRequired) is { Length: > 0 } why ? ReadParts(why) : new(NotWritten);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new($"{Paths.ActionRequired} cannot be read: {e.Message}");
        }
    }

    public static void Clear()
    {
        try
        {
            File.Delete(Paths.ActionRequired);
            File.Delete(Paths.ActionParts);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It stays until /run can be written again. An old reason does less harm than a run that stops here.
        }
    }

    private static Dictionary<string, string> ListParts(RequiredAction action)
    {
        (string Name, string? Value)[] parts =
        [
            ("why", action.Why), ("to-do", action.WhatToDo), ("issue", action.IssueId),
            ("parked", action.IsParked ? "yes" : null),
        ];
        return parts.Where(part => part.Value is not null).ToDictionary(part => part.Name, part => part.Value!);
    }

    // If the parts are not those of this text, a worker of 0.3.0 has written it.
    private static RequiredAction ReadParts(string text)
    {
        var parts = Files.ReadPairs(Paths.ActionParts);
        var action = new RequiredAction(
            parts.GetValueOrDefault("why", ""), parts.GetValueOrDefault("to-do"), parts.GetValueOrDefault("issue"))
        {
            IsParked = parts.ContainsKey("parked"),
        };
        return action.ToString() == text ? action : JoinedText.Read(text);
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
