using System.Text;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The text of a CIB, with the position of each node's state and of the operation history in it. In a large cluster the
/// histories are tens of megabytes that only the scheduler reads, so they are never parsed.
/// </summary>
internal sealed class CibDocument
{
    /// <summary>Replaces a history in the text that is parsed.</summary>
    public const string HistoryPlaceholder = "<lrm />";

    private readonly List<NodeState> _states = [];

    /// <param name="text">The output of cibadmin --query.</param>
    /// <exception cref="ToolFailedException">The CIB is incomplete.</exception>
    public CibDocument(ReadOnlyMemory<byte> text)
    {
        Text = WithoutDeletedValues(text);
        // The status section is the last one. XML escapes "<" in values, so this is a tag, except in a comment, and
        // Pacemaker writes no comments there.
        var at = Text.Span.LastIndexOf("<status"u8);
        if (at < 0 || Text.Span[at..].IndexOf("<!"u8) >= 0 || !Text.Span.TrimEnd("\n"u8).EndsWith("</cib>"u8))
            throw XmlText.Incomplete(CibAdmin.Name);
        while (Text.Span[at..].IndexOf("<node_state"u8) is >= 0 and var next)
        {
            _states.Add(NodeStateAt(at + next));
            at = _states[^1].End;
        }
    }

    public ReadOnlyMemory<byte> Text { get; }

    public IReadOnlyList<NodeState> States => _states;

    /// <summary>False if no node has the attribute of a fail count.</summary>
    public bool MayHaveFailCounts => Text.Span.IndexOf("name=\"fail-count-"u8) >= 0;

    /// <summary>The CIB with all histories.</summary>
    public TextReader OpenText() => new StreamReader(new MemoryStream(Text.ToArray(), writable: false), Encoding.UTF8);

    /// <summary>The CIB with a placeholder for each history.</summary>
    public TextReader WithoutHistories()
    {
        var text = new StringBuilder();
        var at = 0;
        foreach (var state in _states)
        {
            text.Append(Characters(at, state.Start)).Append(WithoutHistory(state));
            at = state.End;
        }

        return new StringReader(text.Append(Characters(at, Text.Length)).ToString());
    }

    /// <exception cref="ToolFailedException">The node has no state, or several.</exception>
    public NodeState StateOf(string node)
    {
        var found = _states.Where(state => state.Name == node).ToList();
        if (found.Count == 1)
            return found[0];
        throw new ToolFailedException(
            CibAdmin.Name, null, $"the CIB has {found.Count} states of the node {node} instead of one");
    }

    /// <summary>A node's state with a placeholder for its history.</summary>
    public string WithoutHistory(NodeState state) => state.HistoryStart == state.HistoryEnd
        ? Characters(state.Start, state.End)
        : Characters(state.Start, state.HistoryStart) + HistoryPlaceholder + Characters(state.HistoryEnd, state.End);

    // To delete a value, pacemaker-attrd up to 2.1.6 writes it empty with a mark (build_update_element in attrd_cib.c),
    // and the CIB manager then removes it. The CIB manager of 3.0 ignores the mark and keeps the empty value, which the
    // other nodes and the DC do not have. A marked value that is not empty was set again and is in force.
    // Spaces replace the element, so that no position changes.
    private static ReadOnlyMemory<byte> WithoutDeletedValues(ReadOnlyMemory<byte> text)
    {
        var mark = "__delete__=\"value\""u8;
        byte[]? changed = null;
        for (var at = 0; Find(text.Span, at, text.Length, mark) is { } found; at = found + mark.Length)
        {
            // XML escapes "<" in values, so this is the start of the tag.
            var start = text.Span[..found].LastIndexOf((byte)'<');
            if (start < 0)
                break;
            var end = TagEnd(text.Span, start);
            if (!text.Span[start..].StartsWith("<nvpair "u8) || !IsEmptyElement(text.Span, end)
                || AttributeOf(text.Span, start, end, "value") is not "")
                continue;
            changed ??= text.ToArray();
            changed.AsSpan(start..end).Fill((byte)' ');
        }

        return changed ?? text;
    }

    private NodeState NodeStateAt(int start)
    {
        var text = Text.Span;
        var tagEnd = TagEnd(text, start);
        var (historyStart, historyEnd, end) = (tagEnd, tagEnd, tagEnd);
        if (!IsEmptyElement(text, tagEnd))
        {
            var close = Find(text, tagEnd, text.Length, "</node_state"u8) ?? throw XmlText.Incomplete(CibAdmin.Name);
            end = TagEnd(text, close);
            // The other tags that begin with "lrm" are inside this one.
            if (Find(text, tagEnd, close, "<lrm"u8) is { } history)
            {
                historyStart = history;
                historyEnd = TagEnd(text[..close], history);
                if (!IsEmptyElement(text, historyEnd))
                {
                    var closing = Find(text, historyEnd, close, "</lrm>"u8) ?? throw XmlText.Incomplete(CibAdmin.Name);
                    historyEnd = TagEnd(text, closing);
                }
            }
        }

        return new NodeState(AttributeOf(text, start, tagEnd, "uname"), start, end, historyStart, historyEnd);
    }

    private static string? AttributeOf(ReadOnlySpan<byte> text, int start, int end, string name) =>
        XmlText.AttributeOf(CibAdmin.Name, Encoding.UTF8.GetString(text[start..end]), name);

    // The position after the tag that starts there. A value may contain ">".
    private static int TagEnd(ReadOnlySpan<byte> text, int start)
    {
        byte quote = 0;
        for (var at = start; at < text.Length; at++)
        {
            if (quote != 0)
            {
                if (text[at] == quote)
                    quote = 0;
            }
            else if (text[at] is (byte)'"' or (byte)'\'')
            {
                quote = text[at];
            }
            else if (text[at] == '>')
            {
                return at + 1;
            }
        }

        throw XmlText.Incomplete(CibAdmin.Name);
    }

    private static bool IsEmptyElement(ReadOnlySpan<byte> text, int tagEnd) => text[tagEnd - 2] == '/';

    private static int? Find(ReadOnlySpan<byte> text, int from, int to, ReadOnlySpan<byte> what) =>
        text[from..to].IndexOf(what) is >= 0 and var at ? from + at : null;

    private string Characters(int from, int to) => Encoding.UTF8.GetString(Text.Span[from..to]);

    /// <summary>The positions of a node's state and of its history. Without a history, both ends are equal.</summary>
    internal sealed record NodeState(string? Name, int Start, int End, int HistoryStart, int HistoryEnd);
}

/// <summary>
/// A copy of the CIB in a file, for crm_simulate. One node's state at a time can be changed. There is free space after
/// each state, so a change rewrites only that part of the file: it may have tens of megabytes, and there are two
/// changes for each node.
/// </summary>
/// <remarks>
/// crm_attribute and the options of crm_simulate could change it too, but they put the node's name into an XPath
/// unescaped and abort if it has a quote in it.
/// </remarks>
internal sealed class CibCopy : IDisposable
{
    // Enough for a hundred attributes, and for characters that are escaped in a longer form than before.
    private const int FreeSpace = 16 * 1024;

    // Both have the same length. The scheduler ignores an option that it does not know.
    private static readonly byte[] s_capacityOption = "\"placement-strategy\""u8.ToArray();
    private static readonly byte[] s_ignoredOption = "\"placement-ignored-\""u8.ToArray();

    private readonly CibDocument _cib;
    private readonly string _path;
    private readonly FileStream _file;
    private CibDocument.NodeState? _changed;

    public CibCopy(CibDocument cib, string path)
    {
        (_cib, _path) = (cib, path);
        try
        {
            _file = new FileStream(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = Files.ForRoot,
                BufferSize = 0,
            });
            var at = 0;
            foreach (var state in cib.States)
            {
                _file.Write(cib.Text.Span[at..state.End]);
                _file.Write(Spaces(FreeSpace));
                at = state.End;
            }

            _file.Write(cib.Text.Span[at..]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(path, null, e.Message);
        }
    }

    /// <summary>The cluster may place resources by the capacity of its nodes.</summary>
    public bool HasCapacities => CapacityOptions().Any();

    /// <summary>Sets whether the scheduler takes the capacity of the nodes into account.</summary>
    public void UseCapacities(bool use)
    {
        foreach (var position in CapacityOptions())
            Write(position, use ? s_capacityOption : s_ignoredOption);
    }

    /// <summary>Undoes every change. Fails if the node has no state, because its forecast would be empty.</summary>
    public void Reset(string node)
    {
        _ = _cib.StateOf(node);
        Restore();
    }

    public void SetStandby(string node) => WriteAttributes(node, [new("standby", Standby.OurValue)]);

    /// <summary>Ends the standby of the node, and gives it these attributes.</summary>
    public void ClearStandby(string node, IReadOnlyDictionary<string, string>? attributes = null) => WriteAttributes(
        node, [.. attributes ?? new Dictionary<string, string>(), new("standby", "off")]);

    /// <summary>Makes the node's state what the controller leaves after the node was fenced.</summary>
    public void SetFenced(string node) => Change(node, state =>
    {
        foreach (var child in state.Children().Where(child => child.Name is "lrm" or "transient_attributes").ToList())
            state.RemoveChild(child);
        state.SetAttribute("in_ccm", "false");
        state.SetAttribute("crmd", "offline");
        state.SetAttribute("join", "down");
        state.SetAttribute("expected", "down");
    });

    public void Dispose() => _file.Dispose();

    // Writes transient attributes, because they override the permanent ones. attrd writes the same elements.
    private void WriteAttributes(string node, List<KeyValuePair<string, string>> attributes) => Change(node, state =>
    {
        var id = state.GetAttribute("id");
        var set = GetOrAdd(GetOrAdd(state, "transient_attributes", id), "instance_attributes", $"status-{id}");
        foreach (var (name, value) in attributes)
        {
            foreach (var old in set.Children().Where(pair => pair.GetAttribute("name") == name).ToList())
                set.RemoveChild(old);
            var added = (XmlElement)set.AppendChild(state.OwnerDocument.CreateElement("nvpair"))!;
            added.SetAttribute("id", $"status-{id}-{CibHistory.XmlName(name)}");
            added.SetAttribute("name", name);
            added.SetAttribute("value", value);
        }
    });

    private void Change(string node, Action<XmlElement> change)
    {
        var state = _cib.StateOf(node);
        using var text = new StringReader(_cib.WithoutHistory(state));
        var document = XmlText.Load(CibAdmin.Name, text);
        change(document.DocumentElement!);
        Restore();
        _changed = state;

        var changed = document.OuterXml;
        var placeholder = changed.IndexOf(CibDocument.HistoryPlaceholder, StringComparison.Ordinal);
        if (placeholder < 0)
        {
            Write(state, Encoding.UTF8.GetBytes(changed));
            return;
        }

        var before = Encoding.UTF8.GetBytes(changed[..placeholder]);
        var history = _cib.Text.Span[state.HistoryStart..state.HistoryEnd];
        var after = Encoding.UTF8.GetBytes(changed[(placeholder + CibDocument.HistoryPlaceholder.Length)..]);
        Write(state, [.. before, .. history, .. after]);
    }

    private void Restore()
    {
        if (_changed is { } state)
            Write(state, _cib.Text.Span[state.Start..state.End]);
        _changed = null;
    }

    private void Write(CibDocument.NodeState state, ReadOnlySpan<byte> text)
    {
        var unused = state.End - state.Start + FreeSpace - text.Length;
        if (unused < 0)
            throw new ToolFailedException(_path, null, $"the changed state of {state.Name} is too long");
        var statesBefore = _cib.States.TakeWhile(other => other != state).Count();
        Write(state.Start + (statesBefore * FreeSpace), [.. text, .. Spaces(unused)]);
    }

    private void Write(int position, ReadOnlySpan<byte> text)
    {
        try
        {
            _file.Position = position;
            _file.Write(text);
        }
        catch (IOException e)
        {
            throw new ToolFailedException(_path, null, e.Message);
        }
    }

    // They are before the first state, so their positions in the file and in the text are the same.
    private IEnumerable<int> CapacityOptions()
    {
        var end = _cib.States.Count > 0 ? _cib.States[0].Start : _cib.Text.Length;
        for (var at = 0; _cib.Text.Span[at..end].IndexOf(s_capacityOption) is >= 0 and var next; at += next + 1)
            yield return at + next;
    }

    private static byte[] Spaces(int count)
    {
        var spaces = new byte[count];
        Array.Fill(spaces, (byte)' ');
        return spaces;
    }

    private static XmlElement GetOrAdd(XmlElement parent, string name, string id)
    {
        if (parent[name] is { } existing)
            return existing;
        var added = (XmlElement)parent.AppendChild(parent.OwnerDocument.CreateElement(name))!;
        added.SetAttribute("id", id);
        return added;
    }
}
