using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Cluster.Api.Cli.Output;

/// <summary>An event on one line: position, time, what, and its details as they are.</summary>
internal static class EventLine
{
    public static string Of(JsonElement cloudEvent) => Words.Safe($"{Text(cloudEvent, "id"),10}  {Time(cloudEvent),12}  {What(cloudEvent)}");

    /// <summary>The same with the time at the front, for lists that say the day before it.</summary>
    public static string TimeFirst(JsonElement cloudEvent) => Words.Safe($"{Time(cloudEvent),12}  {Text(cloudEvent, "id"),10}  {What(cloudEvent)}");

    private static string Time(JsonElement cloudEvent) =>
        cloudEvent.TryGetProperty("time", out JsonElement at) && at.TryGetDateTime(out DateTime utc)
            ? utc.ToUniversalTime().ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture)
            : "";

    /// <summary>The kind and the details alone; control characters are not replaced.</summary>
    public static string What(JsonElement cloudEvent)
    {
        string kind = Text(cloudEvent, "type");
        kind = kind.StartsWith("cluster.", StringComparison.Ordinal) ? kind["cluster.".Length..] : kind;
        var line = new StringBuilder().Append(CultureInfo.InvariantCulture, $"{kind,-22}");
        if (cloudEvent.TryGetProperty("data", out JsonElement data) && data.ValueKind == JsonValueKind.Object)
        {
            foreach (JsonProperty property in data.EnumerateObject().Where(each => each.Name is not ("kind" or "epoch")))
            {
                line.Append(' ').Append(property.Name).Append('=').Append(Value(property.Value));
            }
        }

        return line.ToString();
    }

    private static string Text(JsonElement element, string name) =>
        element.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";

    private static string Value(JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.String:
                string text = value.GetString()!;
                return text.Length == 0 || text.Contains(' ', StringComparison.Ordinal) ? $"\"{text}\"" : text;
            case JsonValueKind.Array:
                return $"[{string.Join(' ', value.EnumerateArray().Select(Value))}]";
            case JsonValueKind.Object:
                // Members of a group: the node says most.
                return value.TryGetProperty("node", out JsonElement node) ? Value(node) : value.GetRawText();
            default:
                return value.GetRawText();
        }
    }
}
