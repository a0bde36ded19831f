using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// An order constraint by which the second resource restarts whenever the first one starts. Each is the id of a
/// resource, a group or a clone.
/// </summary>
/// <param name="First">The one that starts first.</param>
/// <param name="IsAfterPromotion">The second one waits until the first one is promoted, and not only started.</param>
/// <param name="Then">The one that starts after it.</param>
internal sealed record StartOrder(string First, bool IsAfterPromotion, string Then)
{
    private const string Start = "start";
    private const string Promote = "promote";

    /// <summary>Reads the section "constraints" of the CIB.</summary>
    public static IEnumerable<StartOrder> ReadAll(XmlElement constraints)
    {
        foreach (var order in constraints.Children("rsc_order").Where(IsStrict))
        {
            var steps = ReadSteps(order).ToList();
            foreach (var (first, then) in steps.Zip(steps.Skip(1)))
            {
                if (first.Action is not (Start or Promote) || then.Action != Start)
                    continue;
                foreach (var id in first.Ids)
                {
                    foreach (var next in then.Ids)
                        yield return new StartOrder(id, first.Action == Promote, next);
                }
            }
        }
    }

    // Other orders restart nothing (tried with crm_simulate 2.1.5). The sets of an order may have the same attributes.
    private static bool IsStrict(XmlElement order) => order.Children("resource_set").Prepend(order).All(element =>
        element.GetAttribute("kind") is "" or "Mandatory"
        && element.GetAttribute("score") != "0"
        && !CibBoolean.IsFalse(element.GetAttribute("symmetrical"))
        && !CibBoolean.IsFalse(element.GetAttribute("require-all")));

    private static IEnumerable<Step> ReadSteps(XmlElement order)
    {
        if (!order.HasAttribute("first"))
            return order.Children("resource_set").SelectMany(ReadSet);
        var first = ReadAction(order, "first-action", Start);
        var then = ReadAction(order, "then-action", first);
        return [new Step(first, [order.GetAttribute("first")]), new Step(then, [order.GetAttribute("then")])];
    }

    // The members start one after the other, unless sequential=false is set.
    private static IEnumerable<Step> ReadSet(XmlElement set)
    {
        var action = ReadAction(set, "action", Start);
        var ids = set.Children("resource_ref").Select(member => member.GetAttribute("id")).ToList();
        return CibBoolean.IsFalse(set.GetAttribute("sequential"))
            ? [new Step(action, ids)]
            : ids.Select(id => new Step(action, [id]));
    }

    private static string ReadAction(XmlElement element, string attribute, string byDefault) =>
        element.GetAttribute(attribute) is { Length: > 0 } action ? action : byDefault;

    /// <summary>What happens to some resources at the same time.</summary>
    private sealed record Step(string Action, IReadOnlyList<string> Ids);
}
