using System.Security;
using System.Text;
using System.Text.RegularExpressions;
using XmlReader = System.Xml.XmlReader;

namespace PcmkKpatch.Support;

/// <summary>
/// Copies the XML of Pacemaker's tools with its structure, ids, agents, scores and times (law 17). Any other value
/// becomes "withheld-N", with the same N for the same value, so that rules still match. Comments and texts are left
/// out. It writes the XML itself, because .NET's XML writer would make the program much larger.
/// </summary>
internal sealed partial class HarmlessXml(HarmlessText words)
{
    private static readonly HashSet<string> s_ids = Split(
        "id id-ref name uname node class provider type template rsc with-rsc first then ticket target devices "
        + "attribute rsc-pattern target-pattern target-attribute node-attribute on_node resource_agent delegate");

    // Not the digests: a short password can be guessed from them.
    private static readonly HashSet<string> s_ofPacemaker = Split(
        "validate-with crm_feature_set epoch num_updates admin_epoch have-quorum dc-uuid cib-last-written "
        + "execution-date score score-attribute role rsc-role with-rsc-role first-action then-action action kind "
        + "symmetrical sequential require-all loss-policy resource-discovery boolean-op operation value-source start "
        + "end years months weeks days monthdays weekdays hours minutes seconds index interval timeout on-fail "
        + "start-delay replicas replicas-per-host promoted-max in_ccm crmd join expected crm-debug-origin "
        + "operation_key transition-key transition-magic call-id rc-code op-status last-rc-change last-run exec-time "
        + "queue-time migrate_source migrate_target last-granted api-version version time number resources_running "
        + "nodes_running_on target_role health op_key exitcode exitstatus call status queued exec task rc rc_text "
        + "fail-count last-failure migration-threshold completed code no-quorum-policy feature_set");

    private readonly Dictionary<string, string> _withheld = [];

    /// <exception cref="ToolFailedException">It does not parse.</exception>
    public string Pass(string tool, string xml)
    {
        // A value may name what comes later in the document.
        _ = Copy(tool, xml, Learn);
        return Copy(tool, xml, PassValue);
    }

    /// <summary>The value of an option, a parameter of another agent, or a node attribute.</summary>
    public string PassSetting(string name, string value)
    {
        if (OurName().IsMatch(name))
            return words.Pass(value);
        if (!KnownSetting().IsMatch(name))
            return Withhold(value);
        return ScoreOrTime().IsMatch(value) || words.Pass(value) == value ? value : Withhold(value);
    }

    private string Learn(Place place, string value)
    {
        if (place is { Attribute: "value", IsOfOurAgent: true })
            words.LearnParameter(place.Setting, value);
        // These two are sentences.
        else if (place is { Attribute: "value", Setting: not (AttributeNames.State or AttributeNames.Progress) }
            && OurName().IsMatch(place.Setting))
            words.LearnRecord(value);
        else if (!place.IsClosed && s_ids.Contains(place.Attribute))
            words.Learn(value);
        return "";
    }

    private string PassValue(Place place, string value) => place switch
    {
        { IsClosed: true } => Withhold(value),
        { Attribute: "value", IsOfOurAgent: true } when Parameters.All.Any(one => one.Name == place.Setting) =>
            words.Pass(value),
        { Attribute: "value" } => PassSetting(place.Setting, value),
        _ => s_ids.Contains(place.Attribute) || s_ofPacemaker.Contains(place.Attribute) ? value : Withhold(value),
    };

    private string Withhold(string value)
    {
        if (value is "" or "true" or "false")
            return value;
        _withheld.TryAdd(value, $"withheld-{_withheld.Count + 1}");
        return _withheld[value];
    }

    private static string Copy(string tool, string xml, Func<Place, string, string> pass)
    {
        var (text, open, isOurAgent) = (new StringBuilder(), new Stack<string>(), false);
        void CloseDownTo(int depth)
        {
            while (open.Count > depth)
            {
                var name = open.Pop();
                text.Append(' ', 2 * open.Count).Append($"</{name}>\n");
            }
        }

        using var document = new StringReader(xml);
        XmlText.ForEachElement(tool, document, (reader, ancestors) =>
        {
            CloseDownTo(ancestors.Count);
            var (name, isEmpty) = (reader.Name, reader.IsEmptyElement);
            if (name is "primitive" or "template")
                isOurAgent = (reader.GetAttribute("provider"), reader.GetAttribute("type")) is ("pcmk", "kpatch");
            var place = Place.Of(reader, ancestors, isOurAgent);
            text.Append(' ', 2 * open.Count).Append($"<{name}");
            while (reader.MoveToNextAttribute())
            {
                var value = pass(place with { Attribute = reader.Name }, reader.Value);
                text.Append($" {reader.Name}=\"{SecurityElement.Escape(value)}\"");
            }

            text.Append(isEmpty ? "/>\n" : ">\n");
            if (!isEmpty)
                open.Push(name);
        });
        CloseDownTo(0);
        return text.ToString();
    }

    private static HashSet<string> Split(string names) => [.. names.Split(' ')];

    [GeneratedRegex("^(pcmk-)?kpatch-")]
    private static partial Regex OurName();

    // Pacemaker's own options and attributes, and those in which the agents of databases publish their replication.
    [GeneratedRegex(
        "^((master|clone|promoted|fail-count|last-failure|stonith|fencing|node-health|shutdown|#health)-.+"
        + "|pcmk_(host_(list|check)|delay_(base|max)|[a-z]+_(timeout|action|retries))|#uname|#feature-set|pingd"
        + "|standby|maintenance(-mode)?|shutdown|terminate|target-role|is-managed|priority(-fencing-delay)?"
        + "|resource-stickiness|migration-threshold|failure-timeout|multiple-active|requires|provides|critical"
        + "|on-fail|timeout|interval|start-delay|no-quorum-policy|placement-strategy|have-watchdog|dc-version"
        + "|cluster-(infrastructure|recheck-interval|delay)|last-lrm-refresh|(batch|migration)-limit|fstype"
        + "|.+-(data-)?status|hana_[a-z0-9]{3}_(roles|sync_state|clone_state|srmode|op_mode|site_srHook_.+))$")]
    private static partial Regex KnownSetting();

    [GeneratedRegex(@"^([+-]?(\d{1,10}|INFINITY)|\d{1,7}\s?(ms|s|sec|m|min|h|hr))$")]
    private static partial Regex ScoreOrTime();

    /// <param name="Setting">Says what the attribute "value" of this element is.</param>
    /// <param name="IsOfOurAgent">The element is a parameter of our agent.</param>
    /// <param name="IsClosed">No name says what a value is: it is in a list of parameters, or in the ACLs.</param>
    private sealed record Place(string Setting, bool IsOfOurAgent, bool IsClosed)
    {
        public string Attribute { get; init; } = "";

        public static Place Of(XmlReader element, IReadOnlyList<string> ancestors, bool isOurAgent) => new(
            Setting: element.GetAttribute("name") ?? element.GetAttribute("attribute") ?? "",
            IsOfOurAgent: isOurAgent && ancestors is [.., "primitive" or "template", "instance_attributes"],
            IsClosed: element.Name == "parameters" || ancestors.Contains("acls"));
    }
}
