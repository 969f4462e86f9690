using System.Text.Json;

namespace Cluster.Integration.Tests.Release;

/// <summary>Reads JSON by the names on the wire, so that a renamed field fails even if the contract follows it.</summary>
internal static class JsonPaths
{
    /// <summary>The value at a dotted path, as text.</summary>
    public static string Text(this JsonElement json, string path) => json.At(path).ToString();

    /// <summary>The elements of the array at a dotted path.</summary>
    public static JsonElement[] Items(this JsonElement json, string path) => [.. json.At(path).EnumerateArray()];

    /// <summary>The values at several dotted paths, separated by spaces.</summary>
    public static string Row(this JsonElement json, params string[] paths) =>
        string.Join(' ', paths.Select(path => json.Text(path)));

    /// <summary>The members of an optional object.</summary>
    public static JsonProperty[] Members(this JsonElement json, string name) =>
        json.TryGetProperty(name, out JsonElement found) && found.ValueKind == JsonValueKind.Object
            ? [.. found.EnumerateObject()]
            : [];

    /// <summary>The elements of an optional array.</summary>
    public static JsonElement[] ItemsOrNone(this JsonElement json, string name) =>
        json.TryGetProperty(name, out JsonElement found) ? [.. found.EnumerateArray()] : [];

    /// <summary>Every scalar of a document with its path, such as <c>nodes[0].name</c>.</summary>
    public static IEnumerable<(string Path, JsonElement Value)> Leaves(this JsonElement json, string path = "") =>
        json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject().SelectMany(member =>
                member.Value.Leaves(path.Length == 0 ? member.Name : $"{path}.{member.Name}")),
            JsonValueKind.Array => json.EnumerateArray().SelectMany((item, index) => item.Leaves($"{path}[{index}]")),
            _ => [(path, json)],
        };

    public static JsonElement At(this JsonElement json, string path) => path.Split('.').Aggregate(json, (parent, name) =>
        parent.TryGetProperty(name, out JsonElement child) ? child : throw new KeyNotFoundException($"no {path} in {json}"));
}
