using System.Net.ServerSentEvents;
using System.Text.Json;

namespace Cluster.Api.Server.Tests.Support;

internal sealed record SseEvent(string Event, string? Id, string Data)
{
    public JsonElement Json()
    {
        using JsonDocument document = JsonDocument.Parse(Data);
        return document.RootElement.Clone();
    }
}

/// <summary>Reads either the events of a stream or its comments, which the parser drops; each with a deadline.</summary>
internal sealed class SseReader(HttpResponseMessage response, Stream body) : IAsyncDisposable
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(20);
    private readonly IAsyncEnumerator<SseItem<string>> _events = SseParser.Create(body).EnumerateAsync().GetAsyncEnumerator();
    private readonly StreamReader _lines = new(body);

    public static async Task<SseReader> OpenAsync(HttpClient client, string path, string? lastEventId = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation("Accept", "text/event-stream");
        if (lastEventId is not null)
        {
            request.Headers.TryAddWithoutValidation("Last-Event-ID", lastEventId);
        }

        HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        return new SseReader(response, await response.Content.ReadAsStreamAsync());
    }

    public async Task<SseEvent> NextAsync() => await _events.MoveNextAsync().AsTask().WaitAsync(s_deadline)
        ? new SseEvent(_events.Current.EventType, _events.Current.EventId, _events.Current.Data)
        : throw new EndOfStreamException("the stream ended");

    public async Task<string> NextCommentAsync()
    {
        while (true)
        {
            string line = await _lines.ReadLineAsync().WaitAsync(s_deadline)
                ?? throw new EndOfStreamException("the stream ended");
            if (line.StartsWith(": ", StringComparison.Ordinal))
            {
                return line[2..];
            }
        }
    }

    /// <summary>Reads to the end. False if the stream is still open at the deadline; throws if the connection is cut.</summary>
    public async Task<bool> EndsAsync()
    {
        using CancellationTokenSource deadline = new(s_deadline);
        try
        {
            await _lines.ReadToEndAsync(deadline.Token);
            return true;
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            return false;
        }
    }

    public ValueTask DisposeAsync()
    {
        _lines.Dispose();
        response.Dispose();
        return ValueTask.CompletedTask;
    }
}
