using System.Buffers.Binary;
using System.Net.Sockets;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Runtime.Processes;
using Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.MemberSocket;

/// <summary>
/// Listens while the daemon waits to leave (member.proto). No successor of a member that is gone can join then, so its holders
/// learn here that they wait in vain, and release themselves. Open to all users: the kernel names the process that is released.
/// </summary>
/// <param name="memberSocket">The member socket's path.</param>
/// <param name="holders">Whom the node waits for.</param>
/// <param name="isServing">Whether a member is still there, and could grant its holders more.</param>
/// <param name="logger">Where to log.</param>
internal sealed partial class StopSocket(
    string memberSocket, HolderRegistry holders, Func<MemberId, bool> isServing, ILogger logger)
{
    private const int MaxConnections = 1024;
    private const uint Root = 0;

    private const UnixFileMode Everybody = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead
        | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    private static readonly TimeSpan s_requestTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Null: beside the member socket.</summary>
    public string? Path { get; init; }

    /// <summary>Serves until it is stopped. Never fails: without it the node only waits for its holders to exit.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        string path = Path ?? $"{memberSocket}.stop";
        var connections = new OwnedTasks(logger);
        try
        {
            using Socket listener = new SocketFile(path).Listen(MaxConnections);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(path, Everybody);
            }

            await new AcceptLoop(listener).RunAsync(Admit, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException or UnauthorizedAccessException)
        {
            LogFailed(logger, path, e.Message);
        }

        await connections.AllAsync().ConfigureAwait(false);

        void Admit(Socket socket)
        {
            if (connections.Count < MaxConnections && HolderAt(socket) is { } holder)
            {
                connections.Own(ServeAsync(socket, holder, stop));
            }
            else
            {
                socket.Dispose();
            }
        }
    }

    [LoggerMessage(1103, LogLevel.Warning, "Can't listen at {Path}: {Problem}; holders whose lockd is gone must exit")]
    private static partial void LogFailed(ILogger logger, string path, string problem);

    // Any other process has nothing to release, and must not take a holder's place.
    private ProcessIdentity? HolderAt(Socket socket)
    {
        try
        {
            return ProcessIdentity.Of(PeerCredentials.Of(socket).Process) is { } peer && holders.Has(peer) ? peer : null;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return null;
        }
    }

    private async Task ServeAsync(Socket socket, ProcessIdentity holder, CancellationToken stop)
    {
        using var stream = new NetworkStream(socket, ownsSocket: true);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(s_requestTimeout);
        try
        {
            byte[] request = new byte[sizeof(ulong)];
            await stream.ReadExactlyAsync(request, timeout.Token).ConfigureAwait(false);
            var member = new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(request));
            bool isDone = !isServing(member) && holders.TryRelease(member, holder, Root);
            holders.ReleaseByOrigin(member, holder);
            await stream.WriteAsync(new[] { isDone ? (byte)1 : (byte)0 }, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // It only asked whether the node stops.
        }
    }
}
