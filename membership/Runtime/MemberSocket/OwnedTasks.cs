using System.Net.Sockets;
using Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.MemberSocket;

/// <summary>Keeps tasks until they have ended, and logs what they throw.</summary>
internal sealed class OwnedTasks(ILogger logger)
{
    private readonly RunningTasks _running = new();

    /// <summary>How many run.</summary>
    public int Count => _running.Count;

    /// <summary>Keeps a task.</summary>
    public void Own(Task task) => _running.Add(ObserveAsync(task));

    /// <summary>Ends, without an exception, when all that run now have ended.</summary>
    public Task AllAsync() => _running.AllAsync();

    private async Task ObserveAsync(Task task)
    {
        try
        {
            await task.ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException
            or RuntimeStoppedException)
        {
            // The client or this daemon went away.
        }
        catch (Exception e)
        {
            RuntimeLog.ClientFailed(logger, e);
        }
    }
}
