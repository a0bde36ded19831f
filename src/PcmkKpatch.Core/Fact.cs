using System.Diagnostics.CodeAnalysis;

namespace PcmkKpatch.Core;

/// <summary>
/// A value that was read, or the reason why it could not be. Code must never treat an unknown value as a good one.
/// </summary>
public sealed record Fact<T>
{
    private readonly T? _value;

    internal Fact(T? value, string? unknown) => (_value, Unknown) = (value, unknown);

    /// <summary>Why the value is not known; null if it is.</summary>
    public string? Unknown { get; }

    /// <inheritdoc cref="ToolFailedException.IsMissing"/>
    public bool IsMissing { get; init; }

    public bool IsKnown([MaybeNullWhen(false)] out T value, [NotNullWhen(false)] out string? unknown)
    {
        (value, unknown) = (_value, Unknown);
        return unknown is null;
    }
}

public static class Fact
{
    public static Fact<T> Known<T>(T value) => new(value, null);

    public static Fact<T> Unknown<T>(string why) => new(default, why);

    /// <summary>Reads a fact. If that fails, the reason is kept instead.</summary>
    public static Fact<T> Try<T>(Func<T> read)
    {
        try
        {
            return Known(read());
        }
        catch (Exception e) when (Failures.IsOfReading(e))
        {
            return Unknown<T>(e.Message) with { IsMissing = e is ToolFailedException { IsMissing: true } };
        }
    }

    /// <summary>True if the answer is yes. False if it is no, or if it cannot be read.</summary>
    public static bool IsTrue(Func<bool> read) => Try(read).IsKnown(out var isTrue, out _) && isTrue;

    /// <summary>The value, or null if it is not known.</summary>
    public static T? OrNull<T>(this Fact<T> fact)
        where T : class? => fact.IsKnown(out var value, out _) ? value : null;
}

/// <summary>Makes a change that may fail.</summary>
public static class Attempt
{
    /// <returns>Null if it worked, otherwise why not.</returns>
    public static string? Run(Action change) => Fact.Try(() =>
    {
        change();
        return true;
    }).Unknown;
}

/// <summary>
/// A tool or file failed: it is missing, too slow, ended with an error, or its output does not parse. Ports throw this
/// exception. If nothing else handles it, the worker tries its step again.
/// </summary>
/// <param name="command">The command line or the file that failed.</param>
/// <param name="exitCode">Null if there is none: the tool is missing, timed out, or its output does not parse.</param>
/// <param name="reason">The tool's error message, or what is wrong with its output, in one line.</param>
public sealed class ToolFailedException(string command, int? exitCode, string reason)
    : Exception(exitCode is { } code ? $"{command}: exit code {code}: {reason}" : $"{command}: {reason}")
{
    public string Command { get; } = command;

    public int? ExitCode { get; } = exitCode;

    /// <summary>The tool did not answer in time.</summary>
    public bool TooSlow { get; init; }

    /// <summary>What should answer is not there: the tool of a database, or dnf's metadata.</summary>
    public bool IsMissing { get; init; }

    /// <summary>The issue that says what to do; null if there is none.</summary>
    public Issue? Issue { get; init; }

    public string Reason { get; } = reason;
}

/// <summary>What the worker and the agent survive. Anything else is an error in this program.</summary>
public static class Failures
{
    /// <summary>A tool failed, or a file that an adapter uses directly.</summary>
    public static bool IsOfToolOrFile(Exception e) =>
        e is ToolFailedException or IOException or UnauthorizedAccessException;

    /// <summary>The same, or the answer has the wrong form. Only code that reads a fact may expect that.</summary>
    public static bool IsOfReading(Exception e) => IsOfToolOrFile(e) || e is FormatException;
}

/// <summary>A point in time by two clocks. Core has no clock, so callers pass this in.</summary>
/// <param name="Wall">The system clock, for messages and records. It may jump, so no deadline depends on it.</param>
/// <param name="Uptime">Time since boot, for deadlines. It never jumps and restarts at 0 with each boot.</param>
public readonly record struct Moment(DateTimeOffset Wall, TimeSpan Uptime);
