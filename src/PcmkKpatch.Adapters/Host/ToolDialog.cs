using System.ComponentModel;
using System.Text;
using System.Threading.Channels;
using CliWrap;

namespace PcmkKpatch.Host;

/// <summary>
/// A tool that answers each line of its input with one line, and ends with its input. It is started like any other
/// <see cref="Tool"/>, at once, so it gets ready while the caller does something else.
/// </summary>
internal sealed class ToolDialog : IDisposable
{
    private static readonly TimeSpan s_untilEnded = TimeSpan.FromSeconds(5);

    private readonly string _title;
    private readonly Channel<string> _questions = Channel.CreateUnbounded<string>();
    private readonly Channel<string> _answers = Channel.CreateUnbounded<string>();
    private readonly CancellationTokenSource _kill = new();
    private readonly Task<CommandResult> _running;
    private volatile PrintedText _lastError = PrintedText.None;

    /// <param name="title">Its name in messages.</param>
    /// <param name="name">The program.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <exception cref="ToolFailedException">It cannot be started.</exception>
    public ToolDialog(string title, string name, IReadOnlyList<string> arguments)
    {
        _title = title;
        var command = Tool.Describe(name, arguments).WithStandardInputPipe(PipeSource.Create(WriteQuestions))
            .WithStandardOutputPipe(PipeTarget.ToDelegate(line => _answers.Writer.TryWrite(line), Encoding.UTF8))
            .WithStandardErrorPipe(PipeTarget.ToDelegate(line => _lastError = new(line), Encoding.UTF8));
        try
        {
            _running = command.ExecuteAsync(_kill.Token).Task;
        }
        catch (Win32Exception e)
        {
            throw new ToolFailedException(title, null, e.GetBaseException().Message);
        }
    }

    /// <exception cref="ToolFailedException">It has ended without an answer, or was killed at the deadline.</exception>
    public string Ask(string question, TimeSpan deadline)
    {
        Heartbeat.Promise(deadline);
        _questions.Writer.TryWrite(question);
        var isLate = Task.WaitAny([_answers.Reader.WaitToReadAsync().AsTask(), _running], deadline) < 0;
        Heartbeat.Promise(TimeSpan.Zero);
        if (_answers.Reader.TryRead(out var answer))
            return answer;
        if (!isLate)
            throw new ToolFailedException(_title, null, _lastError.KeepAfter("it ended without an answer", _title));
        _kill.Cancel();
        throw new ToolFailedException(_title, null, Tool.NoAnswer(deadline)) { TooSlow = true };
    }

    /// <summary>Ends its input. It is not killed, because it may be reading rpm's database.</summary>
    public void Dispose()
    {
        _questions.Writer.TryComplete();
        if (Task.WaitAny([_running], s_untilEnded) >= 0)
            _kill.Dispose();
    }

    private async Task WriteQuestions(Stream input, CancellationToken stop)
    {
        await foreach (var question in _questions.Reader.ReadAllAsync(stop).ConfigureAwait(false))
        {
            await input.WriteAsync(Encoding.UTF8.GetBytes(question + "\n"), stop).ConfigureAwait(false);
            await input.FlushAsync(stop).ConfigureAwait(false);
        }
    }
}
