using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Cluster.Api.Server.Events;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;
using Microsoft.Extensions.DependencyInjection;

namespace Cluster.Api.Cli.Tests;

public sealed class EventsTests
{
    [Fact]
    public async Task Events_are_shown_a_line_each_in_order()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.EmitDown(5);
        api.Cluster.EmitDown(6);
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("events"));
        string[] lines = terminal.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(2, lines.Length);
        Assert.Matches("^ +5\\.1 +22:13:20\\.123 +node-down +node=n3 incarnation=13 reason=silent silentMs=900$", lines[0]);
    }

    [Fact]
    public async Task All_pages_are_read_and_a_position_begins_in_the_middle()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        for (ulong index = 1; index <= 1500; index++)
        {
            api.Cluster.EmitDown(index);
        }

        var all = new Terminal(api.Address.ToString());
        Assert.Equal(0, await all.RunAsync("events", "--json"));
        string[] lines = all.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(Enumerable.Range(1, 1500).Select(index => $"{index}.1"), lines.Select(Id));
        var rest = new Terminal(api.Address.ToString());
        Assert.Equal(0, await rest.RunAsync("events", "--after", "1498.1", "--json"));
        Assert.Equal(["1499.1", "1500.1"], rest.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Id));
    }

    [Fact]
    public async Task A_position_that_is_trimmed_is_told()
    {
        var cluster = new FakeCluster { DroppedThrough = new EventPosition(9, 1) };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync("events", "--after", "2.1"));
        Assert.Contains("no longer retained", terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Following_goes_on_with_events_as_they_come()
    {
        ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.EmitDown(5);
        var terminal = new Terminal(api.Address.ToString());
        Task<int> following = terminal.RunAsync("events", "-f", "--json");
        await Eventually.Holds(() => terminal.Out.Contains("5.1", StringComparison.Ordinal), "the first event is shown");
        api.Cluster.EmitDown(6);
        await Eventually.Holds(() => terminal.Out.Contains("6.1", StringComparison.Ordinal), "the second event is shown");

        // The daemon goes away: it is told, and tried again until the user gives up.
        await api.DisposeAsync();
        await Eventually.Holds(() => terminal.Error.Contains("reconnecting", StringComparison.Ordinal), "the broken stream is told");
        Assert.False(following.IsCompleted);
    }

    [Fact]
    public async Task What_happens_while_a_stream_from_now_is_broken_is_not_lost()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(limits: ApiFixture.ShortLimits with { StreamRecheck = TimeSpan.FromMilliseconds(10) });
        api.Cluster.EmitDown(5);
        using var folder = new TemporaryFolder();
        var issuing = new Terminal(api.Address.ToString());
        Assert.Equal(0, await issuing.RunAsync("token", "issue", "--role", "viewer", "--name", "ada", "--who", "ann"));
        await File.WriteAllTextAsync(folder["token"], issuing.Out, TestContext.Current.CancellationToken);
        var terminal = new Terminal(api.Address.ToString());
        _ = terminal.RunAsync("events", "-f", "--after", "now", "--json", "--token-file", folder["token"]);
        StreamGate streams = api.Services.GetRequiredService<StreamGate>();
        await Eventually.Holds(() => streams.Open == 1, "the stream to be open");

        // A token that is not found for once ends the stream; the command comes again after a second. On a machine that stalls the event may miss that gap, which does no harm.
        api.Cluster.HidesTokensOnce = true;
        await Eventually.Holds(() => !api.Cluster.HidesTokensOnce, "the token to be looked for");
        await Task.Delay(200, TestContext.Current.CancellationToken);
        api.Cluster.EmitDown(6);

        await Eventually.Holds(() => terminal.Out.Length > 0, "the event to be shown", () => terminal.Error);
        Assert.Equal("6.1", Id(terminal.Out));
    }

    [Fact]
    public async Task A_stream_from_now_that_breaks_before_its_first_byte_is_resumed()
    {
        using TcpListener daemon = new(IPAddress.Loopback, 0);
        daemon.Start();
        Terminal terminal = new($"http://{daemon.LocalEndpoint}");
        Task<int> following = terminal.RunAsync("events", "-f", "--after", "now", "--json");
        await AnswerAsync("200 OK", """{"events":[],"next":"5.1"}""");

        // The HTTP client repeats a request a few times by itself.
        using CancellationTokenSource over = new();
        Task breaking = Task.Run(BreakAsync, TestContext.Current.CancellationToken);
        await Eventually.Holds(() => following.IsCompleted || terminal.Error.Length > 0, "the stream to break");
        await over.CancelAsync();
        await breaking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Contains("reconnecting", terminal.Error, StringComparison.Ordinal);
        const string Refusal = """{"type":"about:blank","title":"Forbidden","status":403,"detail":"It ends the test."}""";
        Assert.Contains("Last-Event-ID: 5.1", await AnswerAsync("403 Forbidden", Refusal));
        await Eventually.Ends(following, "the command to be refused");

        async Task BreakAsync()
        {
            while (true)
            {
                (await daemon.AcceptSocketAsync(over.Token)).Dispose();
            }
        }

        async Task<List<string>> AnswerAsync(string status, string body)
        {
            using TcpClient caller = await Eventually.Ends(daemon.AcceptTcpClientAsync(), "a request");
            using StreamReader reader = new(caller.GetStream());
            List<string> head = [];
            while (await reader.ReadLineAsync() is { Length: > 0 } line)
            {
                head.Add(line);
            }

            await caller.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
                $"HTTP/1.1 {status}\r\nConnection: close\r\nContent-Type: application/json\r\n"
                + $"Content-Length: {body.Length}\r\n\r\n{body}"));
            return head;
        }
    }

    private static string Id(string line)
    {
        using JsonDocument document = JsonDocument.Parse(line);
        return document.RootElement.GetProperty("id").GetString()!;
    }
}
