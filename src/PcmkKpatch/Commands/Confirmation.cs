namespace PcmkKpatch.Commands;

/// <summary>The question before a command moves services.</summary>
internal static class Confirmation
{
    /// <summary>Reads from the terminal itself, because .NET's Console.In would change its settings.</summary>
    public static bool Ask(TextWriter screen)
    {
        if (Console.IsInputRedirected)
            return false;
        screen.Write("Begin? [y/N] ");
        screen.Flush();
        using var terminal = new StreamReader(Console.OpenStandardInput());
        return terminal.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    /// <summary>Says that you have not confirmed it. Returns the exit code.</summary>
    public static int RefuseWithout()
    {
        var howToBegin = Console.IsInputRedirected ? ". To begin without being asked, add --yes" : "";
        return Terminal.Refuse($"not begun, and nothing was changed{howToBegin}");
    }
}
