using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>
/// All that a record can contain, one line for each member: its path, its type, and the words of an enum. A single
/// example would miss the members below a null, and the words that it does not use.
/// </summary>
internal static class JsonShape
{
    /// <summary>The lines are sorted, because the order of members means nothing to a reader.</summary>
    public static IEnumerable<string> Describe(JsonTypeInfo record) =>
        Describe(record, "$", isNullable: false).Order(StringComparer.Ordinal);

    private static IEnumerable<string> Describe(JsonTypeInfo type, string path, bool isNullable)
    {
        JsonTypeInfo Find(Type part) => type.Options.GetTypeInfo(Nullable.GetUnderlyingType(part) ?? part);

        var parts = type.Kind switch
        {
            JsonTypeInfoKind.Object when type.PolymorphismOptions is { } kinds => kinds.DerivedTypes.SelectMany(
                kind => Describe(Find(kind.DerivedType), $"{path}({kind.TypeDiscriminator})", isNullable: false)),
            JsonTypeInfoKind.Object => type.Properties.Where(member => member.Get is not null).SelectMany(
                member => Describe(Find(member.PropertyType), $"{path}.{member.Name}", member.IsGetNullable)),
            JsonTypeInfoKind.None => [],
            _ => Describe(Find(type.ElementType!), $"{path}[]", isNullable: false),
        };
        return parts.Prepend($"{path}: {NameOf(type)}{(isNullable ? " or null" : "")}");
    }

    private static string NameOf(JsonTypeInfo type)
    {
        if (!type.Type.IsEnum)
            return type.Kind == JsonTypeInfoKind.None ? type.Type.Name : type.Kind.ToString();
        var words = Enum.GetValues(type.Type).Cast<object>().Select(value => JsonSerializer.Serialize(value, type));
        return string.Join(' ', words.Order(StringComparer.Ordinal));
    }
}
