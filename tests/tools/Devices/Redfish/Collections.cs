using System.Text.Json.Nodes;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Resource collections (DSP0266, 9.7).</summary>
internal static class Collections
{
    public static JsonObject Link(string path) => new() { ["@odata.id"] = path };

    public static JsonObject Of(string path, string type, string name, IEnumerable<string> members)
    {
        var links = members.Select(Link).ToArray();
        return new JsonObject
        {
            ["@odata.id"] = path,
            ["@odata.type"] = type,
            ["Name"] = name,
            ["Members@odata.count"] = links.Length,
            ["Members"] = new JsonArray([.. links]),
        };
    }
}
