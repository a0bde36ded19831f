using System.ComponentModel;
using System.Text;
using CliWrap;
using CliWrap.Exceptions;

namespace PcmkKpatch.Host;

/// <summary>What a tool answered.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="Bytes">
/// Its standard output: data to parse, and not for messages. The CIB of a large cluster never becomes a string.
/// </param>
/// <param name="Errors">Its standard error.</param>
internal sealed record ToolAnswer(int ExitCode, ArraySegment<byte> Bytes, PrintedText Errors)
{
    public ToolAnswer(int exitCode, string output, string errors)
        : this(exitCode, Encoding.UTF8.GetBytes(output), new PrintedText(errors))
    {
    }

    /// <summary>Its standard output as text.</summary>
    public string Output => Encoding.UTF8.GetString(Bytes);

    /// <summary>The last line that it printed, if possible an error: enough for a message.</summary>
    public PrintedText LastLine => Message.LastLine;

    /// <summary>Its standard error, or its standard output if that is all it has printed.</summary>
    public PrintedText Message => Errors.IsEmpty ? new(Output) : Errors;

    /// <summary>It has printed these words, on either stream.</summary>
    public bool Says(string words) => Errors.Contains(words) || Output.Contains(words, StringComparison.Ordinal);

    public override string ToString() => $"exit code {ExitCode}";

    /// <summary>Reads its standard output as a stream.</summary>
    public TextReader OpenOutput() =>
        new StreamReader(new MemoryStream(Bytes.Array!, Bytes.Offset, Bytes.Count, writable: false), Encoding.UTF8);
}

/// <summary>
/// Starts processes. A tool is found in fixed folders and runs without a shell, in a clean
/// environment, in the folder / and without the caller's standard input. At the deadline it is killed with its
/// children. If it cannot be killed, we stop waiting for it. Every failure is a <see cref="ToolFailedException"/>.
/// </summary>
internal static class Tool
{
    private const string SearchPath = "/usr/sbin:/usr/bin:/sbin:/bin";
    private const int MostOutput = 64 * 1024 * 1024;

    // These two point Pacemaker's own tools at a file, and let them read a large CIB. A tool gets nothing else from our
    // environment: it may come from the user who called sudo, or from the cluster's configuration.
    private static readonly string[] s_passedOn = ["CIB_file", "PCMK_ipc_buffer"];
    private static readonly TimeSpan s_usualDeadline = TimeSpan.FromSeconds(30);

    // A killed process is gone within milliseconds, unless it waits inside the kernel, for example for a file system
    // that hangs.
    private static readonly TimeSpan s_untilGone = TimeSpan.FromSeconds(5);

    /// <summary>The tool's full path, or null if it is not installed.</summary>
    public static string? Find(string name) =>
        SearchPath.Split(':').Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <summary>Runs a tool that must succeed, and returns its standard output.</summary>
    /// <exception cref="ToolFailedException">As for <see cref="TryRun"/>, and for every exit code except 0.</exception>
    public static string Run(string name, IReadOnlyList<string> arguments, TimeSpan? deadline = null)
    {
        var answer = TryRun(name, arguments, deadline);
        return answer.ExitCode == 0 ? answer.Output : throw Failed(name, arguments, answer);
    }

    /// <summary>The exception for an answer that means failure.</summary>
    public static ToolFailedException Failed(string name, IReadOnlyList<string> arguments, ToolAnswer answer) =>
        new(CommandLine(name, arguments), answer.ExitCode, answer.LastLine.KeepError(Path.GetFileName(name)));

    /// <summary>The exception for an answer that cannot be understood.</summary>
    public static ToolFailedException Unexpected(string name, string output, int? exitCode = 0) =>
        new(name, exitCode, new PrintedText(output).KeepAfter("its answer is not understood", name));

    /// <summary>The environment that every tool gets, with these variables added.</summary>
    public static IReadOnlyDictionary<string, string> EnvironmentWith(IReadOnlyDictionary<string, string>? more) =>
        new Dictionary<string, string>(more ?? new Dictionary<string, string>(), StringComparer.Ordinal)
        {
            // With "C", Python 3.6 and Pacemaker's tools fail on the first letter that is not ASCII.
            ["LC_ALL"] = "C.UTF-8",
            ["PATH"] = SearchPath,
        };

    /// <summary>Runs a tool and returns its answer, whatever the exit code is.</summary>
    /// <param name="name">The tool.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="deadline">Null for the usual one.</param>
    /// <param name="environment">More variables.</param>
    /// <param name="input">Its standard input.</param>
    /// <param name="outputFile">Gets its standard output instead of the answer.</param>
    /// <exception cref="ToolFailedException">It is not installed, too slow, killed, or prints without end.</exception>
    public static ToolAnswer TryRun(
        string name, IReadOnlyList<string> arguments, TimeSpan? deadline = null,
        IReadOnlyDictionary<string, string>? environment = null, string? input = null, string? outputFile = null)
    {
        var limit = deadline ?? s_usualDeadline;
        using var clock = new CancellationTokenSource(limit);
        MemoryStream output = new(), errors = new();
        var command = Describe(name, arguments, environment)
            .WithStandardInputPipe(input is null ? PipeSource.Null : PipeSource.FromString(input, Encoding.UTF8))
            .WithStandardOutputPipe(outputFile is null ? Bounded(output, clock) : PipeTarget.ToFile(outputFile))
            .WithStandardErrorPipe(Bounded(errors, clock));
        ToolFailedException Failure(int? exitCode, string why, bool tooSlow = false) =>
            new(CommandLine(name, arguments), exitCode, why) { TooSlow = tooSlow };
        try
        {
            Heartbeat.Promise(limit);
            var running = command.ExecuteAsync(clock.Token).Task.WaitAsync(limit + s_untilGone);
            var exitCode = running.Await().ExitCode;
            if (DescribeSignal(exitCode) is { } signal)
                throw Failure(exitCode, signal);
            return new ToolAnswer(exitCode, Content(output), new PrintedText(Encoding.UTF8.GetString(Content(errors))));
        }
        catch (OperationCanceledException) when (output.Length + errors.Length >= MostOutput)
        {
            throw Failure(null, $"more than {MostOutput / 1024 / 1024} MiB of output");
        }
        catch (OperationCanceledException)
        {
            throw Failure(null, NoAnswer(limit), tooSlow: true);
        }
        catch (TimeoutException)
        {
            // CliWrap would wait for its end forever.
            throw Failure(null, $"{NoAnswer(limit)}, and it cannot be killed", tooSlow: true);
        }
        catch (Exception e) when (IsFailureToRun(e))
        {
            // CliWrap's own message only refers to the exception inside of it.
            throw Failure(null, e.GetBaseException().Message);
        }
        finally
        {
            Heartbeat.Promise(TimeSpan.Zero);
        }
    }

    /// <summary>How every tool is started. Only for this class, ToolDialog and ProgramCall.</summary>
    public static Command Describe(
        string name, IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string>? environment = null) =>
        CliWrap.Cli.Wrap(Find(name) ?? throw new ToolFailedException(name, null, "not installed on this node"))
            .WithArguments(arguments).WithValidation(CommandResultValidation.None)
            .WithEnvironmentVariables(ChangesToOurs(environment)).WithWorkingDirectory("/");

    /// <summary>CliWrap could not start the process, or could not read its output.</summary>
    public static bool IsFailureToRun(Exception e) =>
        e is Win32Exception or IOException or CliWrapException or InvalidOperationException;

    /// <summary>.NET and shells report a death by signal as 128 + signal. Null for any other exit code.</summary>
    public static string? DescribeSignal(int exitCode) =>
        exitCode is > 128 and <= 128 + 64 ? $"killed by signal {exitCode - 128}" : null;

    // CliWrap removes a variable whose value is null.
    private static Dictionary<string, string?> ChangesToOurs(IReadOnlyDictionary<string, string>? more)
    {
        var variables = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (string name in Environment.GetEnvironmentVariables().Keys)
        {
            if (!s_passedOn.Contains(name))
                variables[name] = null;
        }

        foreach (var (name, value) in EnvironmentWith(more))
            variables[name] = value;
        return variables;
    }

    public static string NoAnswer(TimeSpan limit) => $"no answer in {limit.TotalSeconds:0.#} s";

    // For error messages, which have one line. Only formats for a tool's output have several.
    private static string CommandLine(string name, IReadOnlyList<string> arguments) => string.Join(
        ' ',
        arguments.Select(argument => argument.Contains('\n', StringComparison.Ordinal) ? "…" : argument).Prepend(name));

    private static ArraySegment<byte> Content(MemoryStream stream) => new(stream.GetBuffer(), 0, (int)stream.Length);

    private static PipeTarget Bounded(MemoryStream text, CancellationTokenSource clock) =>
        PipeTarget.Create(async (stream, stop) =>
        {
            var buffer = new byte[32 * 1024];
            while (await stream.ReadAsync(buffer.AsMemory(), stop).ConfigureAwait(false) is > 0 and var read)
            {
                await text.WriteAsync(buffer.AsMemory(0, read), stop).ConfigureAwait(false);
                if (text.Length >= MostOutput)
                    await clock.CancelAsync().ConfigureAwait(false);
            }
        });
}

/// <summary>
/// Runs queries at the same time if they do not need each other's answers. Each gets a thread of its own: a small
/// machine has few pool threads, and those read what the tools print.
/// </summary>
internal static class BackgroundQuery
{
    /// <summary>Starts a query. Its exception is thrown by <see cref="Await"/>.</summary>
    public static Task<T> Start<T>(Func<T> query) =>
        Task.Factory.StartNew(query, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static T Await<T>(this Task<T> query) => query.GetAwaiter().GetResult();
}
