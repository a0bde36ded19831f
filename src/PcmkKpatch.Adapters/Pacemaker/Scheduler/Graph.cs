using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The scheduler's transition graph as crm_simulate writes it (seen: 2.0.5, 2.1.5, 3.0). The planned actions are in the
/// action sets. The inputs beside them name the same actions again.
/// </summary>
internal static class Graph
{
    private const string Name = "crm_simulate";

    /// <exception cref="ToolFailedException">The text is incomplete or no graph.</exception>
    public static IReadOnlyList<PlannedAction> Read(TextReader xml)
    {
        var actions = new List<PlannedAction>();
        XmlText.ForEachElement(Name, xml, (element, ancestors) =>
        {
            if (ancestors.Count == 0 && element.Name != "transition_graph")
                throw new ToolFailedException(Name, null, $"it wrote a {element.Name} instead of a graph");
            if (ancestors is [.., "action_set"])
                AddAction(actions, element);
            else if (ancestors is [.., "action_set", var action])
                CompleteAction(actions, action, element);
        });
        var nameless = actions.Find(IsOfNoResource);
        return nameless is null
            ? actions
            : throw new ToolFailedException(
                Name, null, $"its graph has a {nameless.Operation} on {nameless.Node} without a resource");
    }

    private static void AddAction(List<PlannedAction> actions, XmlReader element)
    {
        switch (element.Name)
        {
            case "rsc_op":
                var target = element.Required(Name, "on_node");
                actions.Add(new PlannedAction(element.Required(Name, "operation"), "", target));
                break;
            // The fencing of a guest node is a pseudo event, because it is done by stopping the node's container.
            case "crm_event" or "pseudo_event" when element.GetAttribute("operation") == "stonith":
                actions.Add(new PlannedAction(PlannedAction.Fence, "", element.Required(Name, "on_node")));
                break;
            case "crm_event":
                var node = element.GetAttribute("on_node") ?? "";
                actions.Add(new PlannedAction(element.Required(Name, "operation"), "", node));
                break;
            default:
                break;
        }
    }

    // Reads the elements inside the last action.
    private static void CompleteAction(List<PlannedAction> actions, string action, XmlReader element)
    {
        switch (action, element.Name)
        {
            case ("rsc_op", "primitive"):
                actions[^1] = actions[^1] with
                {
                    Resource = element.Required(Name, "id"),
                    IsOurs = element.GetAttribute("provider") == "pcmk" && element.GetAttribute("type") == "kpatch",
                    IsFenceDevice = element.GetAttribute("class") == "stonith",
                };
                break;
            case ("rsc_op", "attributes"):
                actions[^1] = actions[^1] with { IsClone = element.GetAttribute("CRM_meta_clone") is not null };
                break;
            // The fencing action "on" gives a node access to its disks again.
            case ("crm_event", "attributes") when element.GetAttribute("CRM_meta_stonith_action") == "on":
                actions[^1] = actions[^1] with { Operation = "unfence" };
                break;
            default:
                break;
        }
    }

    private static bool IsOfNoResource(PlannedAction action) => action is
    {
        Resource: "",
        Operation: "start" or "stop" or "promote" or "demote" or "migrate_to" or "migrate_from",
    };
}
