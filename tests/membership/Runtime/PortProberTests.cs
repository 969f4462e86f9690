using System.Net;
using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Cuts;
using Cluster.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Runtime.Tests;

public sealed class PortProberTests
{
    [Theory]
    [InlineData("127.0.0.1:OPEN", "", true, true)]
    [InlineData("127.0.0.1:CLOSED", "", true, false)]
    [InlineData("127.0.0.1:CLOSED", "", false, true)]
    [InlineData("127.0.0.1:OPEN;127.0.0.1:CLOSED", "", true, false)]
    [InlineData("unknown:OPEN", "", false, false)]
    [InlineData("127.0.0.2:OPEN", "127.0.0.2:CLOSED 127.0.0.1:CLOSED", true, true)]
    [InlineData("127.0.0.2:OPEN", "127.0.0.1:CLOSED", true, false)]
    [InlineData("no port", "", true, true)]
    public async Task A_probe_passes_if_any_path_answers(string endpoint, string ofNode, bool mustAccept, bool passes)
    {
        using Socket open = Bound();
        using Socket closed = Bound();
        open.Listen();
        NameCache names = new(_ => throw new SocketException((int)SocketError.HostNotFound), TimeProvider.System);
        PortProber prober = new(names, _ => { }, NullLogger.Instance) { Timeout = TimeSpan.FromSeconds(30) };

        CutProbe probe = new(new NodeId(2), WithPorts(endpoint), WithPorts(ofNode).Split(' '), mustAccept);

        Assert.Equal(passes, await prober.PassesAsync(probe));

        string WithPorts(string text) => text
            .Replace("OPEN", $"{((IPEndPoint)open.LocalEndPoint!).Port}", StringComparison.Ordinal)
            .Replace("CLOSED", $"{((IPEndPoint)closed.LocalEndPoint!).Port}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_probe_is_a_hello_in_a_full_packet_and_needs_no_answer_from_the_process()
    {
        using Socket paused = Bound();
        paused.Listen();
        PortProber prober = new(NameCache.Shared, _ => { }, NullLogger.Instance) { Timeout = TimeSpan.FromSeconds(30) };

        Assert.True(await prober.PassesAsync(new CutProbe(new NodeId(2), $"{paused.LocalEndPoint}", [], MustAccept: true)));

        await using NetworkStream stream = new(await paused.AcceptAsync(), ownsSocket: true);
        byte[] jumbo = new byte[9000];
        await stream.ReadExactlyAsync(jumbo);
        Assert.True(Cluster.Transport.LinkProbe.IsStart(jumbo.AsSpan(0, Cluster.Transport.LinkProbe.StartBytes)));
    }

    private static Socket Bound()
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }
}
