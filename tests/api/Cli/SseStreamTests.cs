using System.IO.Pipelines;
using System.Text;
using Cluster.Api.Cli.Http;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Api.Cli.Tests;

public sealed class SseStreamTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);
    private readonly FakeTimeProvider _time = new();

    // Inline, so that the reader has taken each write and waits again when the write returns.
    private readonly Pipe _pipe = new(
        new PipeOptions(readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, useSynchronizationContext: false));

    [Fact]
    public Task Comments_keep_an_idle_stream_alive() => Task.Run(async () =>
    {
        Task<string> first = FirstAsync();
        for (int comment = 0; comment < 3; comment++)
        {
            _time.Advance(s_timeout - TimeSpan.FromSeconds(1));
            await SendAsync(": still here\n\n");
        }

        await SendAsync("event: reset\nid: 7.1\ndata: {}\n\n");
        Assert.Equal("reset 7.1 {}", await first);
    });

    [Fact]
    public async Task Silence_breaks_the_stream()
    {
        Task<string> first = FirstAsync();
        _time.Advance(s_timeout);
        Assert.Equal("the stream fell silent", (await Assert.ThrowsAsync<IOException>(() => first)).Message);
    }

    [Fact]
    public async Task An_event_that_is_cut_short_is_not_delivered()
    {
        await SendAsync("id: 7.1\ndata: {\n");
        await _pipe.Writer.CompleteAsync();
        Assert.Equal("the stream ended", (await Assert.ThrowsAsync<IOException>(FirstAsync)).Message);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\n")]
    public async Task An_oversized_event_is_refused_in_one_line_or_in_many(string lineEnd)
    {
        await OverfillAsync(lineEnd);
        CliException error = await Assert.ThrowsAsync<CliException>(FirstAsync);
        Assert.Contains("larger than 16 MiB", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_size_limit_applies_to_each_event_and_not_to_the_stream()
    {
        await OverfillAsync("\n\n", field: "");
        await SendAsync("id: 8.1\ndata: {}\n\n");
        Assert.Equal("message 8.1 {}", await FirstAsync());
    }

    private async Task OverfillAsync(string end, string field = "data")
    {
        string line = $"{field}: {new string('x', 1 << 20)}{end}";
        for (int sent = 0; sent <= SseStream.MaxEventBytes; sent += 1 << 20)
        {
            await SendAsync(line);
        }
    }

    private async Task SendAsync(string text) => await _pipe.Writer.WriteAsync(Encoding.UTF8.GetBytes(text));

    private Task<string> FirstAsync() => new SseStream(_pipe.Reader.AsStream(), s_timeout, _time).EventsAsync(default)
        .Select(item => $"{item.EventType} {item.EventId} {item.Data}").FirstAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30));
}
