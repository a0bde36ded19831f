using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace PcmkKpatch.ToolTests.Interface;

/// <summary>
/// Reads what no single call of a program shows from the assemblies of any release: every member that its JSON can
/// have, and every command and event. The native programs are compiled from these assemblies.
/// </summary>
internal sealed class ManagedCode(IEnumerable<Assembly> assemblies)
{
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Dictionary<string, string> s_reports = new()
    {
        ["StatusReport"] = "status",
        ["PlanReport"] = "plan",
        ["CheckReport"] = "check",
        ["InspectReport"] = "inspect",
        ["RehearsalReport"] = "rehearse",
        ["RolloutReport"] = "report",
    };

    private static readonly string[] s_withOutcomes = ["PlanReport", "CheckReport", "RehearsalReport", "PastRollout"];
    private readonly Type[] _types = [.. assemblies.SelectMany(assembly => assembly.GetTypes())];

    public List<string> Read() =>
    [
        .. s_reports.SelectMany(report => ReadJson(Find(report.Key)!, report.Value)),
        .. s_withOutcomes.SelectMany(ReadOutcomes),
        .. ReadCommands(),
        .. ReadEvents(),
        .. ((IEnumerable<string>)ReadStatic("JournalEntries", "FieldNames")).Select(name => $"variable journal {name}"),
        .. Enum.GetValues(Find("ExitCode")!).Cast<Enum>().Select(code => $"exit agent can return {code:D}"),
    ];

    private Type? Find(string name) => _types.SingleOrDefault(type => type.Name == name && !type.IsNested);

    private object ReadStatic(string type, string property) => Find(type)!.GetProperty(property)!.GetValue(null)!;

    private IEnumerable<string> ReadOutcomes(string type) => Find(type)!.GetFields(Statics)
        .Where(field => field is { IsLiteral: true, IsPublic: true })
        .Select(field => $"outcome {s_reports.GetValueOrDefault(type, "report")} {field.GetRawConstantValue()}");

    // The first release had no object for its command line. Its commands and options are those of the samples.
    private IEnumerable<string> ReadCommands()
    {
        if (Find("CommandLine") is not { } line)
            return [];
        var services = Activator.CreateInstance(Find("Services")!);
        var root = (System.CommandLine.RootCommand)line.GetMethod("Root")!.Invoke(null, [services])!;
        return root.Subcommands.SelectMany(command => Items.OfUsage(
            string.Join(' ', command.Options.Select(option => option.Name).Prepend(command.Name))));
    }

    private IEnumerable<string> ReadEvents()
    {
        var declared = Find("Event")!;
        var events = declared.IsEnum
            ? ((IEnumerable)ReadStatic("Events", "All")).Cast<object>()
            : declared.GetFields(Statics).Where(field => field.FieldType == declared).Select(f => f.GetValue(null)!);
        static object? Get(object which, string name) => which.GetType().GetProperty(name)!.GetValue(which);
        return events.SelectMany(which =>
            (string[])[$"message-id {Get(which, "Id")}", $"event {Get(which, "Name")} {Get(which, "Id")}"]);
    }

    private IEnumerable<string> ReadJson(Type report, string command)
    {
        var contract = _types.Where(type => type.IsSubclassOf(typeof(JsonSerializerContext)))
            .Select(type => ((JsonSerializerContext)type.GetProperty("Default")!.GetValue(null)!).GetTypeInfo(report))
            .Single(info => info is not null)!;
        var json = BuildSample(contract, "").ToJsonString();
        if (Find("CommandJson")?.GetMethod("Complete") is { } complete)
            json = (string)complete.Invoke(null, [report, json])!;
        return ListPaths(JsonNode.Parse(json), "").Select(path => $"json {command} {path}");
    }

    // JSON with every member that the serializer can write. A string says which strings it stands for. The name
    // of its member follows after #, so that two members are never equal by chance.
    private static JsonNode BuildSample(JsonTypeInfo contract, string name)
    {
        var type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;
        JsonNode Of(Type inner, string member = "") => BuildSample(contract.Options.GetTypeInfo(inner), member);
        return contract.Kind switch
        {
            _ when type != contract.Type => Of(type),
            JsonTypeInfoKind.Object => new JsonObject(contract.Properties.Where(member => member.Get is not null)
                .Select(member => KeyValuePair.Create(member.Name, (JsonNode?)Of(member.PropertyType, member.Name)))),
            JsonTypeInfoKind.Enumerable => new JsonArray(Of(contract.ElementType!)),
            JsonTypeInfoKind.Dictionary => new JsonObject { ["*"] = Of(contract.ElementType!) },
            _ when type.IsEnum => string.Join('|', Enum.GetValues(type).Cast<object>()
                .Select(value => JsonSerializer.Serialize(value, contract)).Append("string")),
            _ when type == typeof(bool) => true,
            _ when type.IsPrimitive => 1,
            _ when type == typeof(DateTime) => "time in UTC",
            _ when type == typeof(DateTimeOffset) => "time with offset",
            _ => $"string#{name}",
        };
    }

    private static IEnumerable<string> ListPaths(JsonNode? node, string path) => node switch
    {
        null => [path + Items.NoData],
        JsonObject members => members.SelectMany(member => ListPaths(member.Value, $"{path}.{member.Key}")),
        JsonArray elements => elements.SelectMany(element => ListPaths(element, $"{path}[]")),
        _ => node.GetValueKind() switch
        {
            JsonValueKind.Number => [$"{path} number"],
            JsonValueKind.String => ((string)node!).Split('#')[0].Split('|').Select(what => $"{path} {what}"),
            _ => [$"{path} boolean"],
        },
    };
}
