namespace PcmkKpatch.Core.Stored;

/// <summary>
/// The token as the first release writes it: "free", or "STATE node= run= boot= since= why=". Words "failed=" may
/// follow. They count the failed loads that it has tolerated.
/// </summary>
public static class FirstReleaseToken
{
    private const string Failure = "failed=";
    private const string Rehearsal = "rehearsal";
    private const string Released = "released by ";

    /// <summary>The same token in today's words.</summary>
    public static Token Parse(string text) => Token.Parse(Translate(text)) with { HasOldFormat = true };

    private static string Translate(string text)
    {
        string[] words = [.. text.Split(' ').Where(word => !IsFailure(word))];
        // A change puts the text into XPath. So one with other characters must stay unreadable.
        if (!CibText.IsPlain(text))
            return text;
        if (words is ["free"])
            return Token.Free.Text;
        if (words is not [var state, _, _, _, _, var last] || CibText.Field(last, "why") is not { } why)
            return text;
        var head = string.Join(' ', words[..5]);
        if (state == "held" && why == Rehearsal)
            return $"{head} for=rehearsal build= by= why=";
        var isReleased = state == "halted" && why.StartsWith(Released, StringComparison.Ordinal);
        var by = isReleased ? why[Released.Length..].Split(',', ';')[0] : "";
        return $"{head} for=run build= by={CibText.Escape(by)} {last}";
    }

    private static bool IsFailure(string word) => word.StartsWith(Failure, StringComparison.Ordinal);
}
