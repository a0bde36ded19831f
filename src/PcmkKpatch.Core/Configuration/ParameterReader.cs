namespace PcmkKpatch.Core.Configuration;

/// <summary>Reads parameters one by one and collects what is wrong with them.</summary>
/// <param name="value">Returns the administrator's value of a parameter, or null.</param>
internal sealed class ParameterReader(Func<string, string?> value)
{
    // The longest path that the kernel accepts (PATH_MAX).
    private const int LongestPath = 4095;
    private readonly List<string> _errors = [];

    /// <summary>Reads a value. What it returns has the plain form as its text.</summary>
    public delegate object? ValueReader(string text, out string? problem);

    public IReadOnlyList<string> Errors => _errors;

    /// <summary>The values that were read, each in its plain form. Only that form is stored.</summary>
    public Dictionary<string, string> Plain { get; } = new(StringComparer.Ordinal);

    /// <summary>Null if it is no absolute path. A space at its end may belong to the name of the file.</summary>
    public static string? ReadPath(string text)
    {
        var path = text.TrimStart().TrimEnd('\r', '\n');
        return path is ['/', ..] && path.Length <= LongestPath && !path.Any(char.IsControl) ? path : null;
    }

    /// <param name="parameter">The parameter.</param>
    /// <param name="read">It is not called for an empty value.</param>
    /// <returns>The value in its plain form.</returns>
    public string Text(Parameter parameter, ValueReader read)
    {
        var text = ValueOf(parameter);
        if (text == parameter.Default)
            return Plain[parameter.Name] = text;
        var result = read(text, out var problem);
        if (problem is not null)
        {
            Reject(parameter, text, problem);
            return text;
        }

        // The worker must be able to read it again, and the plain form of a list may be the longer one.
        var plain = result!.ToString()!;
        var isTooLong = plain.Length > Math.Max(text.Length, Lists.Longest);
        return Plain[parameter.Name] = isTooLong ? text.Replace('\n', ';') : plain;
    }

    public string? Program(Parameter parameter, string what = "a program")
    {
        var path = Text(parameter, (string text, out string? problem) =>
        {
            problem = ReadPath(text) is null ? $"write the absolute path of {what}" : null;
            return ReadPath(text);
        });
        return path.Length > 0 ? path : null;
    }

    public TimeSpan Duration(Parameter parameter, int leastSeconds, int mostDays = 1)
    {
        var (longest, most) = (TimeSpan.FromDays(mostDays), mostDays == 1 ? "24h" : $"{mostDays}d");
        var text = ValueOf(parameter);
        var read = Durations.Read(text, out var problem);
        // Pacemaker reads a number as seconds. But nobody counts a wait of days in seconds.
        if (mostDays > 1 && read > TimeSpan.Zero && text.Trim() is var number && double.TryParse(number, out _))
            problem = $"it can mean {number}s or {number}d";
        else if (read is { } time && time.TotalSeconds >= leastSeconds && time <= longest)
        {
            Plain[parameter.Name] = Durations.IsPlain(text) ? text : Durations.Write(time);
            return time;
        }

        problem ??= read > longest ? "that is too long" : "that is too short";
        Reject(parameter, text, $"{problem}; write a time from {leastSeconds}s to {most}, for example 90s or 10min");
        return TimeSpan.Zero;
    }

    /// <summary>True if you have not set it. Then its default is not stored either.</summary>
    public bool LeaveUnset(Parameter parameter)
    {
        var isUnset = string.IsNullOrEmpty(value(parameter.Name));
        if (isUnset)
            Plain[parameter.Name] = "";
        return isUnset;
    }

    /// <param name="parameter">The parameter.</param>
    /// <param name="words">Its choices.</param>
    /// <param name="ifTrue">What any word for "yes" means. Null if that is not clear.</param>
    /// <param name="ifFalse">The same for "no".</param>
    public T Choice<T>(Parameter parameter, (T Choice, string Word)[] words, T? ifTrue = null, T? ifFalse = null)
        where T : struct
    {
        var text = ValueOf(parameter);
        var word = text.Trim();
        var meant = Booleans.Read(word) switch
        {
            true => ifTrue,
            false => ifFalse,
            null => word.ToUpperInvariant() is "NONE" or "NEVER" ? ifFalse : null,
        };
        foreach (var (choice, plain) in words)
        {
            // The native compiler of .NET 11.0.0 makes choice.Equals(meant) crash if meant is null.
            var isMeant = EqualityComparer<T?>.Default.Equals(choice, meant);
            if (!isMeant && !plain.Equals(word, StringComparison.OrdinalIgnoreCase))
                continue;
            Plain[parameter.Name] = plain;
            return choice;
        }

        Reject(parameter, text, $"write one of {string.Join(", ", words.Select(pair => pair.Word))}");
        return default;
    }

    // The administrator's value, otherwise the default.
    private string ValueOf(Parameter parameter) => value(parameter.Name) is { Length: > 0 } text
        ? Stored.FormerParameters.Translate(parameter.Name, text)
        : parameter.Default;

    private void Reject(Parameter parameter, string text, string why)
    {
        var shown = text.Length <= LongestPath ? text : text[..100] + "…";
        Plain[parameter.Name] = text;
        _errors.Add($"{parameter.Name}={shown}: {why}");
    }
}
