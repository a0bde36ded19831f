using System.Diagnostics;
using System.Text;
using CliWrap;

namespace PcmkKpatch.Host;

/// <summary>
/// One call of a program that you wrote. It has ended when its process has, even if a daemon that it has started still
/// holds its output. Only the end of what it prints is kept.
/// </summary>
internal sealed class ProgramCall
{
    // The lines of both streams share it.
    private const int LongestLine = 360;

    private const int MillisecondsBetweenQuestions = 2000;

    // After its end, a pipe has 64 KiB at most. This time only passes if another process keeps it open.
    private static readonly TimeSpan s_untilRead = TimeSpan.FromSeconds(1);

    private readonly OutputEnd _output = new();
    private readonly OutputEnd _errors = new();

    private ProgramCall()
    {
    }

    /// <summary>Runs it like a <see cref="Tool"/>. Does not throw.</summary>
    /// <param name="mustEnd">Is asked every two seconds. If it returns true, the program is killed.</param>
    /// <returns>How it has failed, or null if it exits with 0 or had to end; and what it has printed last.</returns>
    public static (string? Failure, PrintedText Line) Run(
        string path, string[] arguments, TimeSpan limit, IReadOnlyDictionary<string, string>? environment,
        Func<bool>? mustEnd)
    {
        var call = new ProgramCall();
        try
        {
            Heartbeat.Promise(limit);
            var failure = call.Wait(Tool.Describe(path, arguments, environment), limit, mustEnd);
            return (failure, new(call.DescribeOutput()));
        }
        catch (Exception e) when (e is ToolFailedException || Tool.IsFailureToRun(e))
        {
            return ((e as ToolFailedException)?.Reason ?? e.GetBaseException().Message, PrintedText.None);
        }
        finally
        {
            Heartbeat.Promise(TimeSpan.Zero);
        }
    }

    private string? Wait(Command command, TimeSpan limit, Func<bool>? mustEnd)
    {
        using var kill = new CancellationTokenSource();
        Task<int>? exit = null;
        // CliWrap's task also waits for the end of the output. It goes on reading, so a daemon gets no SIGPIPE.
        var reading = command.WithStandardOutputPipe(_output.Target).WithStandardErrorPipe(_errors.Target)
            .ExecuteAsync(null, process => exit = WaitForExit(process), kill.Token).Task;
        var clock = Stopwatch.StartNew();
        int Left() => (int)Math.Clamp((limit - clock.Elapsed).TotalMilliseconds, 0, MillisecondsBetweenQuestions);
        while (Task.WaitAny([exit!, reading], Left()) < 0)
        {
            // If the question fails, the program continues.
            var isLate = Left() == 0;
            if (!isLate && (mustEnd is null || !Fact.IsTrue(mustEnd)))
                continue;
            kill.Cancel();
            // It may hang inside the kernel.
            _ = Task.WaitAny([reading], s_untilRead);
            return isLate ? Tool.NoAnswer(limit) : null;
        }

        var code = Task.WaitAny([reading], s_untilRead) < 0 ? exit!.Await() : reading.Await().ExitCode;
        return code == 0 ? null : Tool.DescribeSignal(code) ?? $"exit code {code}";
    }

    private static async Task<int> WaitForExit(Process process)
    {
        await process.WaitForExitAsync().ConfigureAwait(false);
        return process.ExitCode;
    }

    // The reason may be on either stream, with a warning or a progress report on the other one.
    private string DescribeOutput()
    {
        var (output, errors) = (_output.ReadLastLine(), _errors.ReadLastLine());
        return output.Length > 0 && errors.Length > 0
            ? $"{Shorten(output, LongestLine / 2)} (on standard error: {Shorten(errors, LongestLine / 2)})"
            : Shorten(output + errors, LongestLine);
    }

    // The cause may come first, or after a row of dots.
    private static string Shorten(string line, int longest) =>
        line.Length <= longest ? line : $"{line[..(longest / 2)]}…{line[^(longest / 2)..]}";

    private sealed class OutputEnd
    {
        private const int Kept = 16 * 1024;

        private readonly Lock _lock = new();
        private readonly byte[] _bytes = new byte[Kept];

        public PipeTarget Target => PipeTarget.Create(async (stream, stop) =>
        {
            var buffer = new byte[Kept];
            while (await stream.ReadAsync(buffer, stop).ConfigureAwait(false) is > 0 and var length)
                Add(buffer.AsSpan(0, length));
        });

        public string ReadLastLine()
        {
            lock (_lock)
                return PrintedText.FindLastLine(Encoding.UTF8.GetString(_bytes));
        }

        private void Add(ReadOnlySpan<byte> more)
        {
            lock (_lock)
            {
                _bytes.AsSpan(more.Length).CopyTo(_bytes);
                more.CopyTo(_bytes.AsSpan(Kept - more.Length));
            }
        }
    }
}
