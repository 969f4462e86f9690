using System.Net.Sockets;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Client;

/// <content>What the heir of a client reports.</content>
public sealed partial class LockdClient
{
    /// <summary>
    /// This process's id in lockd's PID namespace, as <see cref="OrphanedLock.ProcessId"/> would have it. In a container it
    /// differs from <see cref="Environment.ProcessId"/>.
    /// </summary>
    public int ProcessId { get; }

    /// <summary>
    /// Reports that this process has ended all that was left by the exited clients whose heir it is (<see
    /// cref="LockdClientOptions.HeirStartTicks"/>), so that clusterd does not wait for its exit. Call it before taking a lock:
    /// after a restart of lockd, nothing is granted while clusterd waits. Their orphans stay.
    /// </summary>
    /// <param name="socketPath">Where lockd listens.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>False if lockd can't be reached or clusterd has not confirmed it; it may be repeated.</returns>
    public static async Task<bool> TryReleaseAsHeirAsync(string socketPath, CancellationToken cancellation = default)
    {
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), cancellation).ConfigureAwait(false);
            MessageConnection<ClientMessage, ServerMessage> connection = new(new NetworkStream(socket), ServerMessage.Parser);
            await using (connection.ConfigureAwait(false))
            {
                connection.TrySend(new ClientMessage { ReleaseHolder = new ReleaseHolder { Member = 0, IsLast = true } });

                // A lockd that refuses the message registers no holders.
                return await connection.ReceiveAsync(cancellation).ConfigureAwait(false)
                    is { HolderReleased.IsDone: true } or { Refused: not null };
            }
        }
        catch (Exception e) when (e is SocketException or IOException or InvalidDataException)
        {
            return false;
        }
    }
}
