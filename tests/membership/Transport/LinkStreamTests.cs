using System.Net;
using System.Net.Sockets;

namespace Cluster.Transport.Tests;

public sealed class LinkStreamTests
{
    private const int TcpQuickAck = 12;

    [Fact]
    public async Task A_reader_that_defers_acknowledgements_tells_the_kernel_before_it_waits()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using Socket sender = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await sender.ConnectAsync(listener.LocalEndpoint, TestContext.Current.CancellationToken);
        await using LinkStream stream = new(listener.AcceptSocket(), blocks: true) { DefersAcks = true };
        Assert.True(AcksAtOnce(stream.Socket));

        Task<int> read = Task.Run(() => stream.Read(new byte[8]));

        await Eventually.Holds(() => !AcksAtOnce(stream.Socket), "TCP_QUICKACK to be cleared");
        sender.Send([1, 2, 3]);
        Assert.Equal(3, await read);
    }

    private static bool AcksAtOnce(Socket socket)
    {
        byte[] value = new byte[4];
        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpQuickAck, value);
        return value[0] == 1;
    }
}
