namespace PcmkKpatch.Report;

/// <summary>
/// The picture of a rollout: a row for each node, time from left to right, and a bar for each phase. Horizontal
/// positions are in percent and everything else is in pixels. So the picture fits every width from <see
/// cref="MinimumWidth"/> on, with letters of one size.
/// </summary>
/// <param name="rollout">The rollout.</param>
/// <param name="id">A prefix for the ids in the picture.</param>
internal sealed class Timeline(ReportedRollout rollout, string id)
{
    /// <summary>The rows that fit on a page of paper. More nodes get more pictures with the same time scale.</summary>
    public const int MostRows = 16;

    /// <summary>
    /// In pixels, as in the style sheet. On a smaller screen the picture can be scrolled. It fits on A4 paper.
    /// </summary>
    public const int MinimumWidth = 640;

    private const int RowHeight = 44;
    private const int BarTop = 20;
    private const int BarHeight = 18;
    private const int LineHeight = 17;
    private const int Margin = 4;
    private const double LeastBarWidth = 0.25;
    private const double LeastWidthForLetter = 100.0 * 13 / MinimumWidth;
    private const int LongestName = 52;
    private const int LongestOutcome = 15;
    private readonly TimeScale _scale = new(rollout.Runs.Select(run => (run.Began, run.Ended)));

    /// <summary>The kinds of phases in the picture.</summary>
    public IEnumerable<PhaseKind> Kinds
    {
        get
        {
            var used = rollout.Runs.SelectMany(Bars).Select(bar => bar.Kind).ToHashSet();
            return PhaseKind.All.Where(used.Contains);
        }
    }

    /// <summary>The picture, or several ones if there are many nodes.</summary>
    public string Svg()
    {
        var parts = rollout.Nodes.Chunk(MostRows).ToList();
        return string.Concat(parts.Select((nodes, i) => Part(nodes, i + 1, parts.Count)));
    }

    private string Part(ReportedNode[] nodes, int part, int parts)
    {
        var top = Margin + (_scale.Gaps.Count > 0 ? LineHeight : 0);
        var bottom = top + (nodes.Length * RowHeight);
        var height = bottom + (2 * LineHeight) + Margin;
        var title = parts == 1 ? "Timeline of the rollout" : $"Timeline of the rollout (part {part} of {parts})";
        var rows = string.Concat(nodes.Select((node, i) => NodeRow(node, top + (i * RowHeight))));
        return $"""
            <svg class="timeline" width="100%" height="{height}"
              role="img" aria-labelledby="t-{id}-{part} d-{id}-{part}">
            <title id="t-{id}-{part}">{title}</title>
            <desc id="d-{id}-{part}">{Html.Text(rollout.Summary)}. The tables below say the same in words.</desc>
            {Gaps(top, bottom)}{Axis(top, bottom)}{rows}</svg>

            """;
    }

    private string Gaps(int top, int bottom)
    {
        var columns = _scale.Gaps.Select(gap => $"""
            <rect class="gap" fill="url(#p-gap)"
              x="{Percent(gap.Left)}" y="{top}" width="{Percent(gap.Right - gap.Left)}" height="{bottom - top}">
            <title>{TimeText.Duration(gap.To - gap.From)} without a known run</title></rect>

            """);
        var labels = _scale.Gaps.Select(
            gap => new Wanted(TimeText.Duration(gap.To - gap.From), (gap.Left + gap.Right) / 2));
        return string.Concat(columns) + Texts("label", top - 4, Place(labels));
    }

    private string Axis(int top, int bottom)
    {
        var step = StepOfAxis(_scale.SecondsPerPercent * 12);
        var starts = _scale.BusyTimes.Select(busy => busy.From).ToList();
        var ticks = _scale.BusyTimes.SelectMany(busy => Multiples(busy, step)).ToList();
        var midnights = ticks.Where(tick => tick.TimeOfDay == TimeSpan.Zero);
        var dates = starts.Concat(midnights).Order().DistinctBy(time => time.Date);

        var times = Place(Labels([.. starts, .. ticks], step < TimeSpan.FromMinutes(1) ? "HH:mm:ss" : "HH:mm"));
        var lines = times.Select(label => $"""
            <line class="tick" x1="{Percent(label.At)}" x2="{Percent(label.At)}" y1="{top}" y2="{bottom}"/>

            """);
        return string.Concat(lines)
            + Texts("label", bottom + LineHeight - 3, times)
            + Texts("label", bottom + (2 * LineHeight) - 3, Place(Labels(dates, "yyyy-MM-dd")));
    }

    private IEnumerable<Wanted> Labels(IEnumerable<DateTime> times, string format) =>
        times.Select(time => new Wanted(time.ToString(format), _scale.At(time)));

    private string NodeRow(ReportedNode node, int y)
    {
        var runs = rollout.Runs.Where(run => run.Node == node.Name).ToList();
        var outcome = runs.LastOrDefault()?.Outcome;
        var mark = outcome switch
        {
            PastRollout.Patched => "✓ ",
            PastRollout.Failed => "✕ ",
            _ => "",
        };
        var words = mark + ReportWords.Result(rollout, node);
        var css = outcome is null ? "none" : Css(outcome);
        var bars = runs.SelectMany(Bars).ToList();
        var letters = bars.Where(bar => bar.Width > LeastWidthForLetter)
            .Select(bar => new Wanted(bar.Kind.Letter, bar.Left + (bar.Width / 2)));
        var middle = y + BarTop + (BarHeight / 2);
        var head = $"""
            <text class="name" x="0" y="{y + 14}">
            <title>{Html.Text(node.Name)}</title>{Html.Short(node.Name, LongestName)}</text>
            <text class="word {css}" x="100%" y="{y + 14}" text-anchor="end">
            <title>{Html.Text(node.Now ?? words)}</title>{Html.Short(words, LongestOutcome)}</text>
            <line class="row" y1="{middle}" y2="{middle}"
              x1="{Percent(TimeScale.Left)}" x2="{Percent(TimeScale.Right)}"/>

            """;
        return head
            + string.Concat(bars.Select(bar => Rectangle(bar, y + BarTop)))
            + Texts("letter", y + BarTop + 13, Place(letters))
            + string.Concat(runs.Where(HasEndMark).Select(run => EndMark(run, middle)));
    }

    private static string Rectangle(Bar bar, int y) => $"""
        <rect class="bar" fill="url(#p-{bar.Kind.Id})"
          x="{Percent(bar.Left)}" y="{y}" width="{Percent(bar.Width)}" height="{BarHeight}">
        <title>{Html.Text(bar.Title)}</title></rect>

        """;

    private static bool HasEndMark(ReportedRun run) => run.Outcome is PastRollout.Failed or PastRollout.Postponed;

    private string EndMark(ReportedRun run, int y) => $"""
        <svg x="{Percent(_scale.At(run.Ended))}" y="{y}" width="1" height="1" overflow="visible">
        <g class="mark {Css(run.Outcome)}" transform="translate(9 0)">
        <title>{Html.Text($"{run.Word}: {run.Why}")}</title>{Mark(run.Outcome)}</g></svg>

        """;

    /// <summary>The symbol at the end of a run that failed or was postponed.</summary>
    public static string Mark(string outcome)
    {
        const string Cross = "M-3-3l6 6M3-3l-6 6", Pause = "M-2-3v6M2-3v6";
        return $"""<circle r="7"/><path d="{(outcome == PastRollout.Failed ? Cross : Pause)}"/>""";
    }

    /// <summary>The class of an outcome in the style sheet.</summary>
    public static string Css(string outcome) => outcome switch
    {
        PastRollout.Patched => "good",
        PastRollout.Failed => "bad",
        PastRollout.Postponed => "off",
        _ => "open",
    };

    private IEnumerable<Bar> Bars(ReportedRun run)
    {
        var phases = run.Phases.Count > 0 ? run.Phases : [new ReportedPhase("the run", run.Began, run.Seconds)];
        foreach (var phase in phases)
        {
            var left = _scale.At(phase.Began);
            var width = _scale.At(phase.Began.AddSeconds(phase.Seconds)) - left;
            var title = $"{phase.Name} {ReportWords.Time(phase.Seconds)}, from {TimeText.Utc(phase.Began)}";
            yield return new Bar(PhaseKind.Find(phase.Name), title, left, Math.Max(LeastBarWidth, width));
        }
    }

    // Labels without enough room are left out.
    private static List<Label> Place(IEnumerable<Wanted> labels)
    {
        var row = new LabelRow(MinimumWidth);
        foreach (var label in labels)
            row.TryPlace(label.Text, label.At);
        return row.Placed;
    }

    private static string Texts(string css, int y, IEnumerable<Label> labels)
    {
        var texts = labels.Select(label => $"""
            <text class="{css}" x="{Percent(label.At)}" y="{y}"
              text-anchor="{label.Anchor}">{Html.Text(label.Text)}</text>

            """);
        return string.Concat(texts);
    }

    private static string Percent(double number) => number.ToString("0.###") + "%";

    private static IEnumerable<DateTime> Multiples((DateTime From, DateTime To) busy, TimeSpan step)
    {
        for (var ticks = ((busy.From.Ticks / step.Ticks) + 1) * step.Ticks; ticks <= busy.To.Ticks; ticks += step.Ticks)
            yield return new DateTime(ticks, DateTimeKind.Utc);
    }

    private static TimeSpan StepOfAxis(double leastSeconds)
    {
        const int Day = 86400;
        int[] steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200];
        double step = steps.FirstOrDefault(step => step >= leastSeconds, Day);
        while (step < leastSeconds)
            step *= 2;
        return TimeSpan.FromSeconds(step);
    }

    private sealed record Bar(PhaseKind Kind, string Title, double Left, double Width);

    private sealed record Wanted(string Text, double At);
}

/// <summary>How phases are drawn: by colour, pattern and letter, so that each alone is enough.</summary>
/// <param name="Id">The name of the colour and the pattern.</param>
/// <param name="Letter">The letter in the bar.</param>
/// <param name="Legend">The text in the legend.</param>
/// <param name="Pattern">The lines of the pattern, in a square of eight pixels.</param>
/// <param name="Phases">The phases that are drawn like this.</param>
internal sealed record PhaseKind(string Id, string Letter, string Legend, string Pattern, IReadOnlyList<string> Phases)
{
    private const string Hatching = "M-2 2l4-4M0 8l8-8M6 10l4-4";

    /// <summary>For a phase of a newer version, or a run without a record of its phases.</summary>
    public static PhaseKind Unknown { get; } = new("other", "?", "unknown", "", []);

    /// <summary>In the order of a run.</summary>
    public static IReadOnlyList<PhaseKind> All { get; } =
    [
        new("gate", "G", "gate", "M4 3v2", ["gate"]),
        new("standby", "S", "standby, unstandby", "M0 4h8", ["standby", "unstandby"]),
        new("drain", "D", "drain", Hatching, ["drain"]),
        new("reboot", "B", "update, reboot", "M0 0l8 8", ["leave", "update", "reboot", "rejoin", "join"]),
        new("load", "L", "install, load", "", ["install", "load"]),
        new("reverse", "R", "reverse, rollback", "M0 0l8 8M8 0l-8 8", ["reverse", "rollback"]),
        new("watch", "W", "trial, verify, soak, pause", "M4 0v8", ["trial", "verify", "soak", "pause"]),
        new("confirm", "C", "confirm: resources return", "M-2 6l4 4M0 0l8 8M6-2l4 4", ["confirm"]),
        new("hook", "H", "hook", "M2 2h4v4h-4z", ["before-drain", "drained", "before-return", "after-return"]),
        new("end", "E", "persist, release", "M1 1h2v2h-2zM5 5h2v2h-2z", ["persist", "release"]),
        new("parked", "P", "parked: waits for you", "M0 4h8M4 0v8", ["repair", "parked"]),
        Unknown,
    ];

    public static PhaseKind Find(string phase) => All.FirstOrDefault(kind => kind.Phases.Contains(phase)) ?? Unknown;

    /// <summary>The patterns of all kinds, once for a whole page.</summary>
    public static string Definitions => $"""
        <svg class="defs" width="0" height="0" aria-hidden="true" focusable="false"><defs>
        {string.Concat(All.Select(kind => Definition(kind.Id, kind.Pattern)))}{Definition("gap", Hatching)}</defs></svg>
        """;

    /// <summary>A sample for the legend.</summary>
    public string Swatch => $"""
        <svg class="swatch" width="28" height="16" aria-hidden="true" focusable="false">
        <rect class="bar" width="28" height="16" fill="url(#p-{Id})"/></svg>
        """;

    private static string Definition(string id, string pattern)
    {
        var lines = pattern.Length > 0 ? $"""<path class="lines" d="{pattern}"/>""" : "";
        return $"""
            <pattern id="p-{id}" width="8" height="8" patternUnits="userSpaceOnUse">
            <rect class="k-{id}" width="8" height="8"/>{lines}</pattern>

            """;
    }
}
