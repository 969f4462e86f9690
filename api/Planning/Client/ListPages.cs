using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cluster.Api.Cli.Http;

/// <summary>Puts the pages of a list together to one document. What is no list in them is as the first page has it.</summary>
internal sealed class ListPages(string first)
{
    private readonly JsonObject _whole = Parse(first);

    /// <summary>What the next page is asked for with; null when there is none.</summary>
    public static string? NextOf(string page)
    {
        using JsonDocument document = JsonDocument.Parse(page);
        return document.RootElement.TryGetProperty("next", out JsonElement next) ? next.GetString() : null;
    }

    public void Add(string page)
    {
        foreach ((string name, JsonNode? value) in Parse(page))
        {
            if (value is not JsonArray items)
            {
                continue;
            }

            if (_whole[name] is not JsonArray all)
            {
                _whole[name] = all = [];
            }

            foreach (JsonNode? item in items)
            {
                all.Add(item?.DeepClone());
            }
        }
    }

    public string Text()
    {
        _whole.Remove("next");
        return _whole.ToJsonString();
    }

    private static JsonObject Parse(string page) => JsonNode.Parse(page)!.AsObject();
}
