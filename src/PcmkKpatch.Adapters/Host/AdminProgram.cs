using System.Text;
using Mono.Unix.Native;

namespace PcmkKpatch.Host;

/// <summary>
/// A program that the administrator wrote. A parameter names it, so its path is in the CIB. It runs as root only if
/// nobody but root can change it, without a shell, and in the environment of our tools. No answer has its output:
/// that only goes to the <see cref="ProgramOutputFile"/>.
/// </summary>
internal static class AdminProgram
{
    // The kernel reads this much to find the interpreter: BINPRM_BUF_SIZE.
    private const int HeadSize = 256;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(60);

    /// <summary>Runs a check, for at most a minute. Does not throw.</summary>
    /// <returns>Null if it exits with 0 or had to end; otherwise how it has ended, or why it did not run.</returns>
    public static string? Check(
        string path, IReadOnlyDictionary<string, string>? environment = null, Func<bool>? mustEnd = null)
    {
        if (RootOnly.Problem(path) is { } problem)
            return $"not run: {problem}";
        var (failure, line) = ProgramCall.Run(path, [], s_deadline, environment, mustEnd);
        if (failure is null)
            return null;
        // The kernel only says "No such file or directory" or "Exec format error".
        return FindProblem(path, isForShell: false) is { } cause
            ? $"not run: {cause}"
            : line.KeepAfter(failure, Path.GetFileName(path));
    }

    /// <summary>Does not throw.</summary>
    public static HookAnswer RunHook(HookCall call, TimeSpan limit, Func<bool>? mustEnd)
    {
        if (FindWhyNoHook(call.Program) is { } problem)
            return new($"not run: {problem}");
        var (failure, line) = ProgramCall.Run(call.Program, [call.Argument], limit, call.Variables, mustEnd);
        return new(failure is null ? null : line.KeepAfter(failure, NameOf(call)));
    }

    /// <summary>The short name of a call, for the <see cref="ProgramOutputFile"/>.</summary>
    public static string NameOf(HookCall call) => $"{Path.GetFileName(call.Program)} {call.Argument}";

    /// <summary>Null if this node can and may start it.</summary>
    public static string? FindWhyNoHook(string path) => RootOnly.Problem(path) ?? FindProblem(path, isForShell: false);

    /// <summary>The programs in the parameters that this node cannot start. None is run.</summary>
    public static IEnumerable<Issue> CheckFiles(Policy policy) => ParameterChecks.CheckPrograms(
        policy, path => FindProblem(path, isForShell: policy.ListPrograms().All(
            program => program.Path != path || program.Parameter == "notify")));

    /// <summary>Why the kernel cannot start this script. Null if it can, or if the file cannot be read.</summary>
    /// <param name="path">The program.</param>
    /// <param name="isForShell">A shell runs it if it names no interpreter. That is so for notify.</param>
    public static string? FindProblemInScript(string path, bool isForShell)
    {
        if (Fact.Try(() => ReadFirstLine(path)).OrNull() is not { } line || line is [(char)0x7f, ..])
            return null;
        if (line.StartsWith("\ufeff#!", StringComparison.Ordinal) && !isForShell)
            return $"{path} has a byte order mark before its #!. Save it as UTF-8 without one";
        var words = line.StartsWith("#!", StringComparison.Ordinal)
            ? line[2..].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            : [];
        // Perl ignores the carriage return after its options.
        if (line.EndsWith('\r') && !(words.Length > 1 && Path.GetFileName(words[0]) == "perl"))
            return $"{path} has the line endings of Windows (CRLF). Convert it: sed -i 's/\\r$//' {path.AsWord()}";
        if (words.Length == 0)
            return isForShell ? null : $"{path} does not begin with a line such as #!/bin/sh. Add one";
        return File.Exists(Path.Combine("/", words[0]))
            ? null
            : $"{path} needs the interpreter {words[0]}, which is not installed on this node";
    }

    private static string? FindProblem(string path, bool isForShell)
    {
        if (Directory.Exists(path))
            return $"{path} is a folder";
        if (Syscall.access(path, AccessModes.F_OK) != 0)
        {
            // What follows a space may be an argument, and so a secret (law 17).
            var program = path.Split(' ')[0];
            var shown = program == path ? path : $"{program} …";
            return program != path && File.Exists(program)
                ? $"\"{shown}\" is not a file. The program gets no arguments: put them into a script"
                : $"{shown} is not installed on this node";
        }

        if (Syscall.access(path, AccessModes.X_OK) == 0)
            return FindProblemInScript(path, isForShell);
        return Syscall.statvfs(path, out var mount) == 0 && mount.f_flag.HasFlag(MountFlags.ST_NOEXEC)
            ? $"{path} is on a file system that is mounted with noexec. Move it"
            : $"{path} is not executable. Run: chmod +x {path.AsWord()}";
    }

    private static string ReadFirstLine(string path)
    {
        using var file = Files.Open(path);
        var head = new byte[HeadSize];
        var length = file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        return Encoding.UTF8.GetString(head, 0, length).Split('\n')[0];
    }
}
