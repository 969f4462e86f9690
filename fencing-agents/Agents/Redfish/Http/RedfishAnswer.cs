using System.Text.Json;

namespace Cluster.Fencing.Redfish.Http;

/// <summary>What a service answered.</summary>
/// <param name="Status">HTTP's status code.</param>
/// <param name="Body">What came after the head, bounded.</param>
internal sealed record RedfishAnswer(int Status, byte[] Body)
{
    // Resources are nested five levels deep or so; annotations and OEM parts a few more.
    private const int DeepestNesting = 32;

    private static readonly JsonDocumentOptions s_options = new() { MaxDepth = DeepestNesting };

    public string? Location { get; init; }

    public string? Token { get; init; }

    public TimeSpan? RetryAfter { get; init; }

    public bool Succeeded => Status is >= 200 and < 300;

    /// <summary>The body as a JSON object; null when it is none.</summary>
    public JsonElement? TryObject()
    {
        ReadOnlyMemory<byte> text = Body;
        if (text.Span.StartsWith("\uFEFF"u8))
        {
            text = text[3..];
        }

        try
        {
            using var document = JsonDocument.Parse(text, s_options);
            return document.RootElement.ValueKind == JsonValueKind.Object ? document.RootElement.Clone() : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
