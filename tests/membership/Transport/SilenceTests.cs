using System.Net;
using System.Net.Sockets;
using Cluster.Tests.Support.Network;

namespace Cluster.Transport.Tests;

/// <summary>What the kernel tells of acknowledgements that are missing (TCP_INFO), between two machines that can be cut apart.</summary>
public class SilenceTests
{
    private static readonly TimeSpan s_long = TimeSpan.FromMilliseconds(300);

    [Tier(Tier.Default)]
    [Fact]
    public async Task Only_a_connection_whose_other_machine_acknowledges_nothing_is_silent()
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        using NamespaceNetwork network = NamespaceNetwork.Create(nodes: 2);
        using Socket listener = network.Node(2).Enter(Listen);
        using Socket dialer = network.Node(1).Enter(() => Connect((IPEndPoint)listener.LocalEndPoint!));
        using Socket accepted = await Eventually.Ends(listener.AcceptAsync(), "the connection");
        Assert.Null(LinkSocket.Unacknowledged(dialer));

        // A process that stands still reads nothing, but its kernel acknowledges.
        await SendAsync(dialer);
        await Eventually.Holds(() => LinkSocket.Unacknowledged(dialer) is null, "an acknowledgement by a machine whose process stands still");

        // Nothing reaches the other machine.
        network.Apply(LinkCuts.None.WithDrop(1, 2, 0));
        await SendAsync(dialer);
        await IsSilentAsync(dialer, "what was sent into a cut");
        network.Heal();
        await Eventually.Holds(() => LinkSocket.Unacknowledged(dialer) is null, "what was sent again after the cut to be acknowledged");

        // It arrives, but the answers don't come back; the other end sees no more of it than that.
        network.Apply(LinkCuts.None.WithDrop(2, 1, 0));
        await SendAsync(dialer);
        await IsSilentAsync(dialer, "what was sent while nothing came back");
        Assert.Null(LinkSocket.Unacknowledged(accepted));
        network.Heal();
        await Eventually.Holds(() => LinkSocket.Unacknowledged(dialer) is null, "the acknowledgement after the second cut");

        byte[] all = new byte[3];
        await Eventually.Ends(accepted.ReceiveAsync(all.AsMemory(0, 3), SocketFlags.None).AsTask(), "what was sent");
        Assert.Equal([7, 7, 7], all);
    }

    [Fact]
    public void What_is_no_connection_of_TCP_is_never_silent()
    {
        using Socket datagrams = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        Assert.Null(LinkSocket.Unacknowledged(datagrams));
        Socket closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Dispose();
        Assert.Null(LinkSocket.Unacknowledged(closed));
    }

    private static Task IsSilentAsync(Socket socket, string what) =>
        Eventually.Holds(() => LinkSocket.Unacknowledged(socket) > s_long, $"the kernel to say that {what} is not acknowledged for {s_long.TotalMilliseconds} ms");

    private static async Task SendAsync(Socket socket) =>
        Assert.Equal(1, await Eventually.Ends(socket.SendAsync(new byte[] { 7 }), "sending a byte"));

    private static Socket Listen()
    {
        Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Parse(NamespaceNetwork.Address(2, 0)), 0));
        listener.Listen();
        return listener;
    }

    private static Socket Connect(IPEndPoint to)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(to);
        return socket;
    }
}
