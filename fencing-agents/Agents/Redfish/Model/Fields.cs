using System.Text.Json;

namespace Cluster.Fencing.Redfish.Model;

/// <summary>Reads properties as services write them: in the wrong case at times, of the wrong type at others.</summary>
internal static class Fields
{
    /// <summary>A property that is not null; null when there is none.</summary>
    /// <exception cref="RedfishException">It is there twice with different values: then nothing is known.</exception>
    public static JsonElement? Of(JsonElement? from, string name)
    {
        if (from is not { ValueKind: JsonValueKind.Object } element)
        {
            return null;
        }

        JsonElement? exact = null;
        JsonElement? similar = null;
        foreach (var property in element.EnumerateObject())
        {
            if (property.NameEquals(name))
            {
                exact = OnlyOne(exact, property.Value, name);
            }
            else if (property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                similar = OnlyOne(similar, property.Value, name);
            }
        }

        var found = exact ?? similar;
        return found is { ValueKind: JsonValueKind.Null } ? null : found;
    }

    /// <summary>A text without blanks around it; empty when there is none.</summary>
    public static string Text(JsonElement? from, string name) =>
        Of(from, name) is { ValueKind: JsonValueKind.String } text ? Readable(text).Trim() : "";

    /// <summary>The link in a property: <c>{"@odata.id": "..."}</c>.</summary>
    public static string Link(JsonElement? from, string name) => Text(Of(from, name), "@odata.id");

    /// <summary>The elements of an array; a single object counts as an array of one.</summary>
    public static IEnumerable<JsonElement> Each(JsonElement? from, string name) => Of(from, name) switch
    {
        { ValueKind: JsonValueKind.Array } array => array.EnumerateArray(),
        { ValueKind: JsonValueKind.Object } single => [single],
        _ => [],
    };

    /// <summary>The texts of an array; null when there is no array.</summary>
    public static IReadOnlyList<string>? Texts(JsonElement? from, string name) =>
        Of(from, name) is { ValueKind: JsonValueKind.Array } array
            ? [.. array.EnumerateArray().Where(each => each.ValueKind == JsonValueKind.String).Select(each => Readable(each).Trim())]
            : null;

    private static JsonElement OnlyOne(JsonElement? before, JsonElement now, string name) =>
        before is { } first && !JsonElement.DeepEquals(first, now)
            ? throw new RedfishException(FenceFailure.Device, Recovery.None, $"'{name}' appears twice in one answer, with different values, so nothing is known. Check the BMC's firmware.")
            : now;

    // A text with half a surrogate pair is JSON by its grammar, and no text.
    private static string Readable(JsonElement text)
    {
        try
        {
            return text.GetString() ?? "";
        }
        catch (InvalidOperationException)
        {
            return "";
        }
    }
}
