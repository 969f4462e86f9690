using System.CommandLine;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl events [--after POSITION] [-f]</c>.</summary>
internal sealed class EventsCommand(CommonOptions common, CliConsole console)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Option<string?> _after = new("--after", "-a")
    {
        Description = "Only events after this position; 'now' for future events only. Default: all retained events.",
        HelpName = "POSITION",
    };

    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "Keep printing new events; stop with Ctrl-C." };

    public Command Build()
    {
        var command = new Command("events", "Show the cluster's events. Their order is the same on every node.") { _after, _follow };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        bool json = result.GetValue(common.Json);
        string? after = result.GetValue(_after);
        if (!result.GetValue(_follow))
        {
            await PagesAsync(api, after, json, cancellation).ConfigureAwait(false);
            return ExitCode.Ok;
        }

        try
        {
            await FollowAsync(api, after, json, cancellation).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Ctrl-C is how following ends.
        }

        return ExitCode.Ok;
    }

    /// <returns>The position after the last event.</returns>
    private async Task<string?> PagesAsync(ApiClient api, string? after, bool json, CancellationToken cancellation)
    {
        while (true)
        {
            string query = after is null ? "" : $"&after={Uri.EscapeDataString(after)}";

            // Read as plain JSON: events of a kind that this version does not know are shown all the same.
            (JsonElement page, _) = await api
                .GetAsync($"/v1/events?limit=1000{query}", EventJson.Default.JsonElement, cancellation).ConfigureAwait(false);
            JsonElement events = page.GetProperty("events");
            foreach (JsonElement each in events.EnumerateArray())
            {
                await ShowAsync(each, json).ConfigureAwait(false);
            }

            after = page.GetProperty("next").GetString();
            if (events.GetArrayLength() == 0)
            {
                return after;
            }
        }
    }

    /// <summary>Follows the stream; when it breaks, resumes it after the last event seen.</summary>
    private async Task FollowAsync(ApiClient api, string? after, bool json, CancellationToken cancellation)
    {
        bool connected = false;
        if (after == "now")
        {
            // Once and for all: a stream that breaks before its first event would be resumed at a later now.
            after = await PagesAsync(api, after, json, cancellation).ConfigureAwait(false);
            connected = true;
        }

        while (true)
        {
            try
            {
                using HttpResponseMessage response = await api.StreamAsync(after, cancellation).ConfigureAwait(false);
                connected = true;
                var stream = new SseStream(await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false), Patience);
                await foreach (SseItem<string> message in stream.EventsAsync(cancellation).ConfigureAwait(false))
                {
                    after = message.EventId ?? after;
                    using JsonDocument document = JsonDocument.Parse(message.Data);
                    if (message.EventType == "reset")
                    {
                        console.Error.WriteLine(
                            $"Events up to {document.RootElement.GetProperty("trimmedThrough").GetString()} are no longer retained; resuming after {after}.");
                    }
                    else if (message.EventType == "behind")
                    {
                        console.Error.WriteLine($"Events arrived faster than they were read; resuming after {after}.");
                    }
                    else
                    {
                        await ShowAsync(document.RootElement, json).ConfigureAwait(false);
                    }
                }
            }
            catch (Exception error) when (connected && error is CliException { Code: ExitCode.Unreachable } or IOException or HttpRequestException)
            {
                console.Error.WriteLine("The event stream was interrupted; reconnecting.");
            }

            await Task.Delay(Pause, cancellation).ConfigureAwait(false);
        }
    }

    private async Task ShowAsync(JsonElement cloudEvent, bool json)
    {
        await console.Out.WriteLineAsync(json ? cloudEvent.GetRawText() : EventLine.Of(cloudEvent)).ConfigureAwait(false);
        await console.Out.FlushAsync().ConfigureAwait(false);
    }
}
