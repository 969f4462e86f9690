using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>
/// Accepts connections until it is stopped. A lack of descriptors, or a client that is gone at once, only pauses it.
/// </summary>
/// <param name="listener">The listening socket. Its owner signals the stop first, and disposes it then.</param>
public sealed class AcceptLoop(Socket listener)
{
    /// <summary>Is called with each failure, before the pause.</summary>
    public Action<Exception>? Failed { get; init; }

    /// <summary>The wait after a failure.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Waits on a thread of its own, which the end of the socket wakes.</summary>
    internal bool Blocks { get; init; }

    /// <inheritdoc cref="RunAsync(Func{Socket, Task}, CancellationToken)"/>
    public Task RunAsync(Action<Socket> admit, CancellationToken stop) => RunAsync(
        socket =>
        {
            admit(socket);
            return Task.CompletedTask;
        },
        stop);

    /// <summary>Runs the loop on the thread pool.</summary>
    /// <param name="admit">Takes ownership of a connection. The next one is accepted when this has finished.</param>
    /// <param name="stop">Ends the loop without an exception.</param>
    public async Task RunAsync(Func<Socket, Task> admit, CancellationToken stop)
    {
        if (Blocks)
        {
            await Task.Factory.StartNew(() => Run(admit, stop), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .ConfigureAwait(false);
            return;
        }

        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await admit(await listener.AcceptAsync(stop).ConfigureAwait(false)).ConfigureAwait(false);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                Failed?.Invoke(e);
                await Task.Delay(Pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private void Run(Func<Socket, Task> admit, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                admit(listener.Accept()).GetAwaiter().GetResult();
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                Failed?.Invoke(e);
                Thread.Sleep(Pause);
            }
        }
    }
}
