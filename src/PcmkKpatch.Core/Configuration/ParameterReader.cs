namespace PcmkKpatch.Core.Configuration;

/// <summary>Reads parameters one by one and collects what is wrong with them.</summary>
/// <param name="value">Returns the administrator's value of a parameter, or null.</param>
internal sealed class ParameterReader(Func<string, string?> value)
{
    // The longest path that the kernel accepts (PATH_MAX).
    private const int LongestPath = 4095;
    private static readonly TimeSpan s_longestTime = TimeSpan.FromHours(24);
    private readonly List<string> _errors = [];

    public IReadOnlyList<string> Errors => _errors;

    public static bool IsPath(string text) => text[0] == '/' && text.Length <= LongestPath && !text.Any(char.IsControl);

    /// <param name="parameter">The parameter.</param>
    /// <param name="problem">Returns what is wrong with a value, or null. It is not called for an empty value.</param>
    public string Text(Parameter parameter, Func<string, string?> problem)
    {
        var text = ValueOf(parameter);
        if (text.Length > 0 && problem(text) is { } why)
            Reject(parameter, text, why);
        return text;
    }

    public string? Program(Parameter parameter)
    {
        var path = Text(parameter, text => IsPath(text) ? null : "write the absolute path of a program");
        return path.Length > 0 ? path : null;
    }

    public TimeSpan Duration(Parameter parameter, int leastSeconds)
    {
        var text = ValueOf(parameter);
        if (TimeText.ParseDuration(text, s_longestTime) is { } time && time.TotalSeconds >= leastSeconds)
            return time;
        Reject(parameter, text, $"write a time from {leastSeconds}s to 24h, for example 90s or 10min");
        return TimeSpan.Zero;
    }

    public T Choice<T>(Parameter parameter, (T Choice, string Word)[] words)
        where T : struct
    {
        var text = ValueOf(parameter);
        foreach (var (choice, word) in words)
        {
            if (word == text)
                return choice;
        }

        Reject(parameter, text, $"write one of {string.Join(", ", words.Select(pair => pair.Word))}");
        return default;
    }

    /// <summary>The administrator's value, otherwise the default.</summary>
    public string ValueOf(Parameter parameter) => value(parameter.Name) is { Length: > 0 } text
        ? Compatibility.FormerParameters.Translate(parameter.Name, text)
        : parameter.Default;

    private void Reject(Parameter parameter, string text, string why)
    {
        var shown = text.Length <= LongestPath ? text : text[..100] + "…";
        _errors.Add($"{parameter.Name}={shown}: {why}");
    }
}
