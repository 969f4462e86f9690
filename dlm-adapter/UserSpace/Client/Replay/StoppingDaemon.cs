using System.Buffers.Binary;
using System.Net.Sockets;
using Cluster.Threading;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>The socket of a clusterd that stops (Welcome.stop_socket). No lockd can start then.</summary>
internal static class StoppingDaemon
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    public static Task<bool> IsThereAsync(string path) => TryAsync(path, static (_, _) => Task.FromResult(true));

    /// <summary>Reports that this process uses no lock of a member any more. False: it is not confirmed.</summary>
    public static Task<bool> TryReleaseAsync(string path, ulong member) => TryAsync(path, async (socket, deadline) =>
    {
        byte[] bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, member);
        await socket.SendAsync(bytes, deadline).On(Lanes.Library);
        return await socket.ReceiveAsync(bytes, deadline).On(Lanes.Library) == 1 && bytes[0] == 1;
    });

    private static async Task<bool> TryAsync(string path, Func<Socket, CancellationToken, Task<bool>> talk)
    {
        if (!File.Exists(path))
        {
            return false;
        }

        try
        {
            using CancellationTokenSource deadline = new(AnswerTimeout);
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), deadline.Token).On(Lanes.Library);
            return await talk(socket, deadline.Token).On(Lanes.Library);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ArgumentException)
        {
            return false;
        }
    }
}
