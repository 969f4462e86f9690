using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed class LogLevelTests
{
    [Fact]
    public async Task It_is_shown_and_changed()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Terminal first = new(api.Address.ToString());
        Assert.Equal(0, await first.RunAsync("log-level"));
        Assert.Equal("n1 logs at level information.\n", first.Out);

        Terminal change = new(api.Address.ToString());
        Assert.Equal(0, await change.RunAsync("log-level", "debug", "--minutes", "5"));
        Assert.Matches(@"^n1 logs at level debug until \d\d:\d\d:\d\d UTC, then information\.\n$", change.Out);

        Terminal wrong = new(api.Address.ToString());
        Assert.Equal(2, await wrong.RunAsync("log-level", "loud"));
    }
}
