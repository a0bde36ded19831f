using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>Finds <see cref="Outlook.OnPurpose"/>. The scheduler does not tell why a resource is stopped.</summary>
internal sealed class StoppedOnPurpose
{
    private static readonly string[] s_kinds = ["primitive", "group", "clone", "master", "bundle"];

    private readonly XmlElement _cib;
    private readonly List<XmlElement> _resources;
    private readonly ILookup<string, string> _members;
    private readonly CibAttributes _defaults;
    private readonly HashSet<Outage> _found = [];

    private StoppedOnPurpose(XmlElement cib)
    {
        _cib = cib;
        _resources = [.. Descendants(Section("resources")).Where(element => s_kinds.Contains(element.Name))];
        _defaults = CibAttributes.Read(Section("rsc_defaults"), "meta_attributes", "");
        _members = _resources.Where(element => element.Name is "primitive" or "bundle")
            .SelectMany(WithParents, (member, owner) => (Owner: IdOf(owner), Member: IdOf(member)))
            .ToLookup(pair => pair.Owner, pair => pair.Member);
    }

    public static IReadOnlyList<Outage> Find(XmlElement cib) => new StoppedOnPurpose(cib).Find();

    private List<Outage> Find()
    {
        foreach (var resource in _resources.Where(element => element.Name is "primitive" or "bundle"))
        {
            var role = ReadMeta(resource, "target-role")?.ToUpperInvariant();
            if (role == "STOPPED" || ReadMeta(resource, "clone-max") == "0")
                Add(new(IdOf(resource)));
            else if (role is "UNPROMOTED" or "SLAVE"
                || (ReadMeta(resource, "promoted-max") ?? ReadMeta(resource, "master-max")) == "0")
                Add(new(IdOf(resource), IsOfPrimary: true));
        }

        var granted = Descendants(_cib["status"]?["tickets"]).Where(one => one.GetAttribute("granted") == "true");
        var withoutTicket = Section("constraints").Children("rsc_ticket")
            .Where(one => granted.All(ticket => IdOf(ticket) != one.GetAttribute("ticket")));
        foreach (var constraint in withoutTicket)
        {
            foreach (var need in ReadSets(constraint, "role").SelectMany(step => step).Concat(Read(constraint, "rsc")))
                Add(need);
        }

        // What depends on those may have dependents of its own.
        var needs = ReadNeeds().ToList();
        for (var count = -1; count != _found.Count;)
        {
            count = _found.Count;
            needs.FindAll(need => IsMissing(need.First)).ForEach(need => Add(need.Then));
        }

        return [.. _found];
    }

    private void Add(Outage outage) =>
        _found.UnionWith(_members[outage.Service].Select(member => outage with { Service = member }));

    private bool IsMissing(Outage need) => _members[need.Service]
        .Any(member => _found.Contains(new(member)) || _found.Contains(need with { Service = member }));

    // The second one cannot run, or be promoted, without the first one.
    private IEnumerable<(Outage First, Outage Then)> ReadNeeds()
    {
        var constraints = Section("constraints");
        var groups = _resources.Where(element => element.Name == "group")
            .Select(group => group.Children("primitive").Select(member => (Outage[])[new(IdOf(member))]));
        var orders = constraints.Children("rsc_order")
            .Where(order => order.GetAttribute("kind") is "" or "Mandatory" && order.GetAttribute("score") != "0")
            .Select(order => ReadSets(order, "action").Concat(ReadOrder(order)));
        var colocations = constraints.Children("rsc_colocation")
            .Where(colocation => CibScore.Read(colocation.GetAttribute("score")) == CibScore.Infinity)
            .Select(one => ReadSets(one, "role", isLastFirst: true).Concat([Read(one, "with-rsc"), Read(one, "rsc")]));
        return from steps in groups.Concat(orders).Concat(colocations)
               from pair in steps.Zip(steps.Skip(1))
               from first in pair.First
               from then in pair.Second
               select (first, then);
    }

    private static Outage[][] ReadOrder(XmlElement order)
    {
        var first = order.GetAttribute("first-action");
        var then = order.HasAttribute("then-action") ? order.GetAttribute("then-action") : first;
        return [Of([order.GetAttribute("first")], first), Of([order.GetAttribute("then")], then)];
    }

    private static Outage[] Read(XmlElement constraint, string name) =>
        Of([constraint.GetAttribute(name)], constraint.GetAttribute($"{name}-role"));

    // In a colocation, a set depends on the next one. Within a set, a member always depends on the one before it.
    private static IEnumerable<Outage[]> ReadSets(XmlElement constraint, string role, bool isLastFirst = false)
    {
        var sets = constraint.Children("resource_set");
        return from set in isLastFirst ? sets.Reverse() : sets
               let members = Of(set.Children("resource_ref").Select(IdOf), set.GetAttribute(role))
               from step in CibBoolean.IsFalse(set.GetAttribute("sequential")) ? [members] : members.Chunk(1)
               select step;
    }

    // An order of stops prevents no start.
    private static Outage[] Of(IEnumerable<string> ids, string roleOrAction) => roleOrAction is "stop" or "demote"
        ? []
        : [.. ids.Select(id => new Outage(id, roleOrAction is "Promoted" or "Master" or "promote"))];

    private string? ReadMeta(XmlElement resource, string name) => WithParents(resource)
        .Select(owner => CibAttributes.Read(owner, "meta_attributes", "")[name])
        .Append(_defaults[name]).FirstOrDefault(value => value is not null);

    private XmlElement? Section(string name) => _cib["configuration"]?[name];

    private static IEnumerable<XmlElement> WithParents(XmlElement resource)
    {
        for (var one = resource; one is not null && s_kinds.Contains(one.Name); one = one.ParentNode as XmlElement)
            yield return one;
    }

    private static IEnumerable<XmlElement> Descendants(XmlElement? element) =>
        element?.GetElementsByTagName("*").OfType<XmlElement>() ?? [];

    private static string IdOf(XmlElement element) => element.GetAttribute("id");
}
