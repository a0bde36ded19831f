using System.Text.RegularExpressions;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>Reads the XML of Pacemaker's tools. Anything missing or malformed is a failure of the tool.</summary>
internal static partial class XmlText
{
    private const int LongestDocument = 64 * 1024 * 1024;

    private static readonly XmlReaderSettings s_settings = new()
    {
        MaxCharactersInDocument = LongestDocument,
        // Entities could load other files or grow without end.
        DtdProcessing = DtdProcessing.Prohibit,
        XmlResolver = null,
        IgnoreComments = true,
        IgnoreWhitespace = true,
        IgnoreProcessingInstructions = true,
    };

    /// <summary>Calls visit for each element, with a reader on the element and the names of its ancestors.</summary>
    /// <exception cref="ToolFailedException">The document is malformed, or visit misses something in it.</exception>
    public static void ForEachElement(string tool, TextReader xml, Action<XmlReader, IReadOnlyList<string>> visit) =>
        Parse(tool, xml, reader =>
        {
            var ancestors = new List<string>();
            while (reader.Read())
            {
                if (reader.NodeType != XmlNodeType.Element)
                    continue;
                ancestors.RemoveRange(reader.Depth, ancestors.Count - reader.Depth);
                var name = reader.Name;
                visit(reader, ancestors);
                reader.MoveToElement();
                ancestors.Add(name);
            }
        });

    /// <summary>Loads a document that is small enough to keep in memory.</summary>
    /// <exception cref="ToolFailedException">The document is malformed.</exception>
    public static XmlDocument Load(string tool, TextReader xml)
    {
        var document = new XmlDocument { XmlResolver = null };
        Parse(tool, xml, document.Load);
        return document;
    }

    /// <summary>Loads what a tool printed with --output-as=xml, and returns the root element.</summary>
    /// <exception cref="ToolFailedException">The output is malformed or incomplete.</exception>
    public static XmlElement LoadOutput(string tool, string xml)
    {
        using var text = new StringReader(xml);
        var output = Load(tool, text).DocumentElement!;
        return output["status"]?.GetAttribute("code") == "0" ? output : throw Incomplete(tool);
    }

    /// <summary>The child elements, all or those of that name. Empty if the parent is null.</summary>
    public static IEnumerable<XmlElement> Children(this XmlElement? parent, string? name = null) =>
        (parent?.ChildNodes.OfType<XmlElement>() ?? []).Where(child => name is null || child.Name == name);

    /// <summary>An attribute of a start tag that was cut out of a document.</summary>
    public static string? AttributeOf(string tool, string startTag, string attribute)
    {
        string? value = null;
        using var text = new StringReader(startTag);
        Parse(tool, text, reader =>
        {
            reader.Read();
            value = reader.GetAttribute(attribute);
        });
        return value;
    }

    public static string Required(this XmlReader reader, string tool, string attribute) =>
        reader.GetAttribute(attribute) ?? throw Without(tool, reader.Name, attribute);

    public static string Required(this XmlElement element, string tool, string attribute) =>
        element.GetAttributeNode(attribute)?.Value ?? throw Without(tool, element.Name, attribute);

    public static bool RequiredBool(this XmlReader reader, string tool, string attribute) =>
        reader.Required(tool, attribute) switch
        {
            "true" => true,
            "false" => false,
            var other => throw new ToolFailedException(
                tool, null, $"its output has {attribute}=\"{other}\" instead of true or false"),
        };

    /// <summary>The text in the element.</summary>
    public static string RequiredText(this XmlElement element, string tool) =>
        element.FirstChild is { NodeType: XmlNodeType.Text, Value: { } text }
            ? text
            : throw Without(tool, element.Name, "text");

    public static ToolFailedException Incomplete(string tool) => new(tool, null, "its output is incomplete");

    /// <summary>
    /// Adds the errors in the XML to the standard error. The tools write nothing there if they print XML.
    /// </summary>
    public static ToolAnswer WithErrors(ToolAnswer answer)
    {
        var errors = ErrorElement().Matches(answer.Output).Select(match => match.Groups[1].Value);
        return answer with { Errors = answer.Errors.Edit(printed => string.Join('\n', errors.Prepend(printed))) };
    }

    private static ToolFailedException Without(string tool, string element, string what) =>
        new(tool, null, $"its output has a {element} without {what}");

    private static void Parse(string tool, TextReader xml, Action<XmlReader> read)
    {
        try
        {
            using var reader = XmlReader.Create(xml, s_settings);
            read(reader);
        }
        catch (XmlException e)
        {
            // The parser quotes what it has read.
            var why = new PrintedText(e.Message).KeepAfter("its output does not parse", Path.GetFileName(tool));
            throw new ToolFailedException(tool, null, why);
        }
    }

    [GeneratedRegex("<error>([^<]*)</error>")]
    private static partial Regex ErrorElement();
}
