using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Cluster.Api.Archive.Records;

/// <summary>What can be searched for in a document: read off its properties by their names, at any depth, because members of groups name their nodes, too.</summary>
/// <param name="Nodes">The nodes that it names, each once.</param>
/// <param name="Who">Who asked for it, changed or confirmed something.</param>
/// <param name="Operation">The fence operation that it belongs to; null for none.</param>
/// <param name="Evidence">What proved a node stopped; null where it says nothing of that.</param>
/// <param name="Words">All its values, for people's search.</param>
public sealed record HistoryFacts(IReadOnlyList<string> Nodes, IReadOnlyList<string> Who, long? Operation, string? Evidence, string Words)
{
    private const string None = "none";

    private static readonly string[] s_nodes = ["node", "executor", "formerNode"];
    private static readonly string[] s_who = ["who", "requester", "overriddenBy"];

    /// <summary>Reads a CloudEvents document.</summary>
    public static HistoryFacts Of(string document)
    {
        using JsonDocument parsed = JsonDocument.Parse(document);
        SortedSet<string> nodes = new(StringComparer.Ordinal);
        SortedSet<string> who = new(StringComparer.Ordinal);
        var words = new StringBuilder();
        JsonElement data = parsed.RootElement.GetProperty("data");
        Read(data, "", nodes, who, words);
        return new HistoryFacts(
            [.. nodes],
            [.. who],
            data.TryGetProperty("operation", out JsonElement operation) && operation.ValueKind == JsonValueKind.Number && operation.TryGetInt64(out long id) && id > 0 ? id : null,
            data.TryGetProperty("evidence", out JsonElement evidence) && evidence.ValueKind == JsonValueKind.String && evidence.GetString() is { } word and not None ? word : null,
            words.ToString());
    }

    private static void Read(JsonElement element, string name, SortedSet<string> nodes, SortedSet<string> who, StringBuilder words)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (JsonProperty property in element.EnumerateObject().Where(each => each.Name != "epoch"))
                {
                    Read(property.Value, property.Name, nodes, who, words);
                }

                return;
            case JsonValueKind.Array:
                foreach (JsonElement each in element.EnumerateArray())
                {
                    Read(each, name, nodes, who, words);
                }

                return;
            case JsonValueKind.String:
                string text = Storable(element.GetString()!);
                if (text.Length > 0 && s_nodes.Contains(name))
                {
                    nodes.Add(text);
                }

                if (text.Length > 0 && s_who.Contains(name))
                {
                    who.Add(text);
                }

                words.Append(CultureInfo.InvariantCulture, $"{text} ");
                return;
            default:
                words.Append(CultureInfo.InvariantCulture, $"{element.GetRawText()} ");
                return;
        }
    }

    /// <summary>PostgreSQL keeps no NUL characters in text, and one of them would stop all archiving.</summary>
    private static string Storable(string text) => text.Replace('\0', '\uFFFD');
}
