namespace PcmkKpatch.Commands;

/// <summary>Says on a terminal what a command is doing, once it has taken two seconds.</summary>
internal sealed class Progress : IDisposable
{
    private static readonly TimeSpan s_untilShown = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Timer? _timer;
    private string _doing = "asking the cluster";
    private bool _isShown;
    private bool _hasEnded;

    // One step alone may take half a minute. So a timer shows it while it runs.
    public Progress() => _timer = Console.IsErrorRedirected
        ? null
        : new Timer(_ => Begin(), null, s_untilShown, Timeout.InfiniteTimeSpan);

    public void Show(string doing)
    {
        lock (_lock)
        {
            var isNew = doing != _doing;
            _doing = doing;
            if (_isShown && isNew)
                Write();
        }
    }

    public void Dispose()
    {
        lock (_lock)
            _hasEnded = true;
        _timer?.Dispose();
    }

    private void Begin()
    {
        lock (_lock)
        {
            _isShown = !_hasEnded;
            if (_isShown)
                Write();
        }
    }

    private void Write() => Console.Error.WriteLine($"{PlainText.Clean(_doing, Terminal.LongestLine)} ...");
}
