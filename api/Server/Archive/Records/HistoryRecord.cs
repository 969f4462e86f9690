using System.Text.Json;
using Cluster.Api.Contract;

namespace Cluster.Api.Archive.Records;

/// <summary>One thing that happened, as it is archived and searched.</summary>
public sealed record HistoryRecord
{
    private const string TypePrefix = "cluster.";

    /// <summary>Where it stands.</summary>
    public required HistoryPosition Position { get; init; }

    /// <summary>Wall clock of who proposed it, Unix milliseconds, for people.</summary>
    public required long AtUnixMs { get; init; }

    /// <summary>What happened, e.g. <c>node-down</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>What can be searched for in it.</summary>
    public required HistoryFacts Facts { get; init; }

    /// <summary>False for an operation of the fence ledger that its events tell already.</summary>
    public bool IsListed { get; init; } = true;

    /// <summary>All of it: a CloudEvents document as JSON.</summary>
    public required string Document { get; init; }

    /// <summary>A document as a record.</summary>
    public static HistoryRecord Of(HistoryPosition position, CloudEvent document, bool isListed = true)
    {
        string text = JsonSerializer.Serialize(document, ApiJson.Default.CloudEvent);
        return new HistoryRecord
        {
            Position = position,
            AtUnixMs = new DateTimeOffset(document.Time, TimeSpan.Zero).ToUnixTimeMilliseconds(),
            Kind = document.Type[TypePrefix.Length..],
            Facts = HistoryFacts.Of(text),
            IsListed = isListed,
            Document = text,
        };
    }

    /// <summary>A document as it was archived; one of a kind that this release does not know keeps its place and time.</summary>
    public static CloudEvent Read(string document)
    {
        try
        {
            return JsonSerializer.Deserialize(document, ApiJson.Default.CloudEvent)!;
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            using JsonDocument parsed = JsonDocument.Parse(document);
            JsonElement root = parsed.RootElement;
            return new CloudEvent
            {
                Id = root.GetProperty("id").GetString()!,
                Source = root.GetProperty("source").GetString()!,
                Type = root.GetProperty("type").GetString()!,
                Subject = root.GetProperty("subject").GetString()!,
                Time = root.GetProperty("time").GetDateTime(),
                Data = new UnknownData { Epoch = 0 },
            };
        }
    }
}
