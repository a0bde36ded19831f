namespace PcmkKpatch.Core.LiveStatus;

/// <summary>
/// Lays out what "status" shows: the verdict and the next step, a row for each node, and then the details. Long lines
/// are wrapped, never cut.
/// </summary>
public static class LiveScreen
{
    private const int HeadWidth = 9;

    // On a narrower terminal, lines are laid out for this width, and then broken.
    private const int SmallestWidth = 30;

    // The table's heading, and the empty lines around the table.
    private const int AroundRows = 3;

    /// <summary>All lines, to be printed once. A word that is longer than a line stays whole.</summary>
    public static IReadOnlyList<string> Page(LiveStatusView view, int width, bool colour)
    {
        var table = new NodeTable(view.Nodes, width);
        var notes = Wrap([.. table.Moved, .. view.Notes], width);
        List<(string Text, Tone Tone)> lines = [.. Wrap(view.Head, width), Empty, .. table.Lines(int.MaxValue)];
        if (notes.Count > 0)
            lines.AddRange([Empty, .. notes]);
        return [.. lines.Select(line => Coloured(line, colour))];
    }

    /// <summary>The lines of a screen: never more or wider ones than the terminal has.</summary>
    /// <param name="view">What to show.</param>
    /// <param name="width">The terminal's columns.</param>
    /// <param name="height">The terminal's lines.</param>
    /// <param name="colour">Whether to colour the lines.</param>
    public static IReadOnlyList<string> Of(LiveStatusView view, int width, int height, bool colour)
    {
        // A screen does not wrap by itself.
        List<(string Text, Tone Tone)> Fit(IEnumerable<(string Text, Tone Tone)> lines) =>
        [
            .. lines.SelectMany(line => line.Text.Chunk(width).DefaultIfEmpty([])
                .Select(part => (new string(part), line.Tone))),
        ];
        var table = new NodeTable(view.Nodes, width);
        var (head, foot) = (Fit(Wrap(view.Head, width)), Fit(Foot(view, width)));
        var rows = table.Lines(Math.Max(1, height - head.Count - foot.Count - AroundRows));
        List<(string Text, Tone Tone)> lines = [.. head, Empty, .. Fit(rows), Empty];
        var notes = Fit(Wrap([.. table.Moved, .. view.Notes], width));
        var room = height - lines.Count - foot.Count;
        var more = Fit([("… more: pcmk-kpatch status", Tone.Plain)]);
        if (notes.Count <= room)
            lines.AddRange(notes);
        else if (room > 0)
            lines.AddRange([.. notes.Take(room - 1), .. more]);
        else if (notes.Count > 0)
            lines[^1] = more[0];
        // The last line says whether all this is out of date.
        var visible = lines.Take(height - foot.Count).Concat(foot).Take(Math.Max(1, height));
        return [.. visible.Select(line => Coloured(line, colour))];
    }

    private static (string Text, Tone Tone) Empty => ("", Tone.Plain);

    // A label stands once for the lines that follow each other.
    private static List<(string Text, Tone Tone)> Wrap(IReadOnlyList<LiveLine> lines, int width)
    {
        var room = Math.Max(width, SmallestWidth) - HeadWidth;
        List<(string, Tone)> wrapped = [];
        foreach (var (index, line) in lines.Index())
        {
            var word = index > 0 && lines[index - 1].Word == line.Word ? "" : line.Word;
            var texts = line.HasCommands ? StepText.Wrap(line.Text, room) : PlainText.Wrap(line.Text, room);
            wrapped.AddRange(texts.Select((text, i) => ($"{(i == 0 ? word : ""),1 - HeadWidth} {text}", line.Tone)));
        }

        return wrapped;
    }

    private static IEnumerable<(string Text, Tone Tone)> Foot(LiveStatusView view, int width)
    {
        var time = TimeText.Utc(view.At);
        var (text, tone) = view.Problem is { } problem
            ? ($"As of {time}. No newer data: {problem}", Tone.Bad)
            : ($"As of {time}. Ctrl-C ends this view; the rollout continues.", Tone.Plain);
        return PlainText.Wrap(text, width).Select(line => (line, tone));
    }

    // The text may come from a node, a tool or the CIB, so it must not control the terminal.
    private static string Coloured((string Text, Tone Tone) line, bool colour)
    {
        var text = PlainText.Clean(line.Text, line.Text.Length);
        return (colour, line.Tone) switch
        {
            (true, Tone.Good) => $"\e[32m{text}\e[0m",
            (true, Tone.Busy) => $"\e[33m{text}\e[0m",
            (true, Tone.Bad) => $"\e[31m{text}\e[0m",
            _ => text,
        };
    }
}

/// <summary>Shows the rollout without a screen: one line for each change.</summary>
public static class LiveLog
{
    private const int LongestLine = 2000;

    /// <summary>The lines for everything that has changed.</summary>
    /// <param name="before">The last view that was shown; null at the beginning.</param>
    /// <param name="now">The current view.</param>
    public static IReadOnlyList<string> Between(LiveStatusView? before, LiveStatusView now)
    {
        var time = CibText.Of(now.At);
        var old = before is null ? [] : Lines(before);
        var current = Lines(now);
        var gone = old.Select(line => line.Word).Except(current.Select(line => line.Word));
        var changes = gone.Select(word => $"{word}: gone")
            .Concat(current.Except(old).Select(line => $"{line.Word}: {line.Text}"));
        return [.. changes.Select(line => PlainText.Clean($"{time} {line}", LongestLine))];
    }

    private static List<(string Word, string Text)> Lines(LiveStatusView view)
    {
        var head = view.Head.Concat(view.Notes).Where(line => !line.IsTransient).Select(line => (line.Word, line.Text));
        static string Update(LiveNode node) => node.Update.Length > 0 ? $"update {node.Update}, " : "";
        var nodes = view.Nodes
            .Select(node => (node.Name, $"{node.Cluster}, {node.Patch} in force, {Update(node)}{node.State}"));
        List<(string Word, string Text)> lines = [.. head, .. nodes];
        if (view.Problem is { } problem)
            lines.Add(("Problem", problem));
        return lines;
    }
}
