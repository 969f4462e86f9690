using System.Net;
using System.Net.Sockets;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Fencing;

/// <summary>
/// Carries out <see cref="KubeletProbe"/>s. Go's server answers plain HTTP on a TLS port with status 400, which needs no
/// credentials, no cryptography and no API server. An accepted connection is no answer: a hung machine's kernel accepts too.
/// </summary>
/// <param name="answered">Takes the probe, and whether the connection was refused.</param>
/// <param name="logger">Takes unexpected failures.</param>
internal sealed class KubeletProber(Action<KubeletProbe, bool> answered, ILogger logger) : IAsyncDisposable
{
    private static readonly byte[] s_request = [.. "GET / HTTP/1.0\r\n\r\n"u8];

    private readonly OwnedTasks _running = new(logger);
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Never waits.</summary>
    public void Start(KubeletProbe probe) => _running.Own(Task.Run(() => AskAsync(probe)));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.AllAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    public async Task AskAsync(KubeletProbe probe)
    {
        if (!IPEndPoint.TryParse(probe.Endpoint, out IPEndPoint? target))
        {
            return;
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        deadline.CancelAfter(probe.Timeout);
        try
        {
            using Socket socket = new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(target, deadline.Token).ConfigureAwait(false);
            await socket.SendAsync(s_request, deadline.Token).ConfigureAwait(false);
            if (await socket.ReceiveAsync(new byte[256], deadline.Token).ConfigureAwait(false) > 0)
            {
                answered(probe, false);
            }
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            answered(probe, true);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // The core counts the time without an answer.
        }
    }
}
