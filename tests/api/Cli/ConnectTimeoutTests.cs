using System.Net;
using System.Net.Sockets;

namespace Cluster.Api.Cli.Tests;

[Tier(Tier.Full)]
public sealed class ConnectTimeoutTests
{
    [Fact]
    public async Task A_handshake_without_an_answer_is_reported_with_the_limit_that_expired()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var terminal = new Terminal($"https://{silent.LocalEndpoint}");

        Assert.Equal(3, await terminal.RunAsync("status"));

        Assert.Contains("did not accept a connection within 5 s", terminal.Error, StringComparison.Ordinal);
    }
}
