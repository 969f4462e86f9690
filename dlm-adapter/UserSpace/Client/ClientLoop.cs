using System.Net.Sockets;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Transport.Polling;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// The one loop that reads all of this process's sessions. A user who waits for a grant goes on on its thread, so a release and
/// the next request share a write.
/// </summary>
internal static class ClientLoop
{
    private static SocketLoop? s_loop;
    private static object? s_gate;

    /// <summary>Takes over a connected socket.</summary>
    /// <exception cref="IOException">The process has no descriptor left.</exception>
    public static Stream Open(Socket socket) =>
        LazyInitializer.EnsureInitialized(ref s_loop, ref s_gate, static () => new SocketLoop(CollectGrants)).Open(socket);

    /// <summary>The same for the connection of a session.</summary>
    public static MessageConnection<ClientMessage, ServerMessage> OpenSession(Socket socket) =>
        new(Open(socket), ServerMessage.Parser, new QueueBudget(ResumableConnection.MaxQueuedBytes))
        {
            TryReadPlain = new PlainReader().TryReadAnswer,
        };

    private static LockOperation? CollectGrants(Action read)
    {
        Completions.Keep();
        read();
        return Completions.Take();
    }
}
