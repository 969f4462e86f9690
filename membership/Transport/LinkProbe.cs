using System.Net;
using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>Checks who listens at an endpoint, without making a link. Needs <see cref="LinkOptions.Key"/> there.</summary>
public static class LinkProbe
{
    /// <summary>Connects, exchanges hello and answer, and closes.</summary>
    /// <param name="identity">This end.</param>
    /// <param name="remote">The node that is expected there.</param>
    /// <param name="endPoint">Where to connect.</param>
    /// <param name="cancellation">The only deadline.</param>
    /// <returns>The listener's <see cref="LinkIdentity.Session"/>.</returns>
    /// <exception cref="SocketException">No connection could be made.</exception>
    /// <exception cref="IOException">What listens there refused the hello or did not answer it.</exception>
    public static async Task<ulong> SessionAtAsync(
        LinkIdentity identity, uint remote, EndPoint endPoint, CancellationToken cancellation)
    {
        using Socket socket = await new Dialer(endPoint, NameCache.Shared).ConnectAsync(cancellation).ConfigureAwait(false);
        using var stream = new NetworkStream(socket);
        var hello = new LinkHello(identity, remote, LinkPriority.Bulk) { Kind = HelloKind.Probe };
        return await hello.SendAsync(new FrameConnection(stream, LinkHello.MaxBytes), cancellation).ConfigureAwait(false);
    }
}
