using System.Diagnostics;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>The result of a program.</summary>
internal sealed record Answer(int ExitCode, string Output, string Errors)
{
    public override string ToString() => $"exit code {ExitCode}\n--- output\n{Output}\n--- errors\n{Errors}";
}

/// <summary>Starts programs for a test. The tests do not use the product's class Tool for that, but test it.</summary>
internal static class Shell
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    /// <summary>
    /// Writes a program that this process starts next. Another process writes it: if this one did, a thread that starts
    /// something at that moment could keep the file open, and it could not be executed ("Text file busy").
    /// </summary>
    public static void WriteProgram(string path, string script, string interpreter = "/bin/sh")
    {
        const string Write = "rm -f \"$1\"; printf '#!%s\\n%s\\n' \"$3\" \"$2\" >\"$1\"; chmod 755 \"$1\"";
        var answer = Run("sh", ["-c", Write, "sh", path, script, interpreter]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    /// <summary>Runs a program with only these variables, or with those of this process if they are null.</summary>
    public static Answer Run(
        string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(Installed(program))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        if (environment is not null)
        {
            start.Environment.Clear();
            foreach (var (name, value) in environment)
                start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        if (!process.WaitForExit(s_limit) || !Task.WhenAll(output, errors).Wait(s_limit))
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail($"{program} {string.Join(' ', arguments)}: not done after {s_limit.TotalSeconds} s");
        }

        return new Answer(process.ExitCode, output.Result, errors.Result);
    }

    /// <summary>Runs a shell script with these arguments.</summary>
    public static Answer Script(string script, params string[] arguments) =>
        Run("sh", ["-c", script, "sh", .. arguments]);

    /// <summary>The full path of a program. The test fails if it is missing.</summary>
    public static string Installed(string program)
    {
        if (program.Contains('/'))
            return program;
        var path = ((string[])["/usr/sbin", "/usr/bin"])
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(File.Exists);
        return path ?? throw new AssertionException($"{program} is not installed here. Run the tests with: make test");
    }
}
