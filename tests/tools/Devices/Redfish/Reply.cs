using System.Text.Json.Nodes;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>What is answered.</summary>
/// <param name="Status">HTTP's status code.</param>
/// <param name="Body">The document; null for none.</param>
internal sealed record Reply(int Status, JsonNode? Body = null)
{
    public Dictionary<string, string> Headers { get; init; } = [];

    /// <summary>A body that no JSON object can hold.</summary>
    public string? Text { get; init; }

    public string ContentType { get; init; } = "application/json; charset=utf-8";

    public static Reply Of(JsonNode body) => new(200, body);
}
