using System.Text.Json;

namespace Cluster.Integration.Tests.Release;

/// <summary>Lists what an OpenAPI document promises, one fact a line, so that an addition changes no existing line.</summary>
internal static class OpenApiNames
{
    /// <summary>Routes with their methods, parameters, bodies, status codes and response headers.</summary>
    public static IEnumerable<string> Routes(JsonElement document) => document.Members("paths").SelectMany(path =>
        path.Value.EnumerateObject().SelectMany(method =>
            Operation($"{method.Name.ToUpperInvariant()} {path.Name}", method.Value)));

    /// <summary>JSON fields with their types and enum values; the kinds of events are among them.</summary>
    public static IEnumerable<string> Schemas(JsonElement document) =>
        document.At("components").Members("schemas").SelectMany(schema => Schema(schema.Name, schema.Value));

    private static IEnumerable<string> Operation(string route, JsonElement operation) =>
    [
        route,
        .. operation.ItemsOrNone("parameters").SelectMany(parameter =>
            Schema($"{route} {parameter.Row("in", "name")}", parameter.At("schema"))),
        .. operation.TryGetProperty("requestBody", out JsonElement body) ? Content($"{route} body", body) : [],
        .. operation.Members("responses").SelectMany(response => Response($"{route} {response.Name}", response.Value)),
    ];

    private static IEnumerable<string> Response(string name, JsonElement response) =>
        [name, .. Content(name, response), .. response.Members("headers").Select(header => $"{name} header {header.Name}")];

    private static IEnumerable<string> Content(string name, JsonElement owner) => owner.Members("content").SelectMany(media =>
        media.Value.TryGetProperty("schema", out JsonElement schema)
            ? Schema($"{name} {media.Name}", schema)
            : [$"{name} {media.Name}"]);

    /// <summary>The paths in a JSON schema, with their types and enum values.</summary>
    public static IEnumerable<string> Schema(string name, JsonElement schema) => schema.ValueKind != JsonValueKind.Object ? [] :
    [
        .. TypeOf(schema) is { Length: > 0 } type ? [$"{name}: {type}"] : Array.Empty<string>(),
        .. schema.ItemsOrNone("enum").Select(value => $"{name} = {value.GetRawText()}"),
        .. schema.ItemsOrNone("oneOf").Concat(schema.ItemsOrNone("anyOf")).SelectMany(choice => Schema(name, choice)),
        .. schema.Members("properties").SelectMany(field =>
            Schema($"{name}.{field.Name}", field.Value).DefaultIfEmpty($"{name}.{field.Name}")),
        .. schema.TryGetProperty("items", out JsonElement items) ? Schema($"{name}[]", items) : [],
        .. schema.TryGetProperty("additionalProperties", out JsonElement values) ? Schema($"{name}.*", values) : [],
    ];

    private static string TypeOf(JsonElement schema)
    {
        if (schema.TryGetProperty("$ref", out JsonElement reference))
        {
            return reference.ToString().Split('/')[^1];
        }

        string type = schema.TryGetProperty("type", out JsonElement types)
            ? string.Join('|', types.Leaves().Select(leaf => leaf.Value.ToString()).Order(StringComparer.Ordinal))
            : "";
        return schema.TryGetProperty("format", out JsonElement format) ? $"{type} ({format})" : type;
    }
}
