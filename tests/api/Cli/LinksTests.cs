using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed class LinksTests
{
    [Fact]
    public async Task Each_path_to_each_node_is_shown()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        PathDocument good = new() { Address = "10.0.0.2:7100", Connected = true, Used = true, LastHeardMs = 40, RoundTripMicros = 230, BytesSent = 1000, Connects = 1, Errors = 0 };
        PathDocument bad = new() { Address = "[fd00::2]:7100", Connected = false, Used = true, BytesSent = 0, Connects = 0, Errors = 3, LastError = "refused" };
        LinkDocument link = new() { Node = "n2", Connected = true, Heard = true, MessagesReceived = 5, PulsesReceived = 6, Paths = [good, bad] };
        api.Cluster.Links = [link, link with { Node = "n3", Connected = false, Paths = [bad with { LastError = null }] }];
        Terminal terminal = new(api.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("links"));
        string[] lines = terminal.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Matches(@"n2 +yes +yes +10\.0\.0\.2:7100 +used +40 ms ago +0\.23 ms +0", lines[1]);
        Assert.Matches(@"\[fd00::2\]:7100 +down +- +- +3 +refused", lines[2]);
        Assert.Matches(@"n3 +no +yes +\[fd00::2\]:7100 +idle", lines[3]);

        Terminal json = new(api.Address.ToString());
        Assert.Equal(0, await json.RunAsync("links", "--json"));
        Assert.Contains("roundTripMicros", json.Out, StringComparison.Ordinal);
    }
}
