using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Reports;

/// <summary>One node's part of a report, with the times of its log moved to the clock of the node that was asked.</summary>
internal sealed class NodePart(NodeReportDocument document)
{
    public NodeReportDocument Document => document;

    public string Name => document.Node;

    public IReadOnlyList<LogLineDocument> Log { get; } =
        [.. document.Log.Select(line => line with { At = line.At.AddMilliseconds(-document.ClockOffsetMs) })];

    /// <summary>Masks the services in an answer, which a daemon of release 0.8.0 has not done.</summary>
    public static NodePart Of(NodeReportDocument answer) => new(ServiceMask.Apply(answer));

    public DateTime Corrected(DateTime time) => time.AddMilliseconds(-document.ClockOffsetMs);

    /// <summary>A list in one of its files, as plain JSON: a newer release or a masked word must not hide an entry.</summary>
    public JsonElement[] Items(string file, string list) => Items(Read(file, EventJson.Default.JsonElement), list);

    public static JsonElement[] Items(JsonElement parent, string list) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(list, out JsonElement items)
            ? [.. items.EnumerateArray()]
            : [];

    public static string Text(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) ? value.ToString() : "";

    /// <summary>The default if the file is missing, or this release can't read it.</summary>
    public T? Read<T>(string file, JsonTypeInfo<T> type)
    {
        try
        {
            return document.Files.TryGetValue(file, out string? text)
                ? JsonSerializer.Deserialize(text, AnswerJson.Of(type))
                : default;
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
