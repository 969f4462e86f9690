using System.Net.ServerSentEvents;

namespace Cluster.Api.Cli.Http;

/// <summary>Listens to the event stream and says that something happened; not what. A stream that breaks is opened again.</summary>
internal sealed class ChangeListener(ApiClient api) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Much happens at once when a node fails: one look is enough for all of it.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _happened = new(0);

    /// <summary>Runs until it is cancelled.</summary>
    public async Task ListenAsync(CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                using HttpResponseMessage response = await api.StreamAsync("now", cancellation).ConfigureAwait(false);
                _happened.Release();
                var stream = new SseStream(await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false), Patience);
                await foreach (SseItem<string> _ in stream.EventsAsync(cancellation).ConfigureAwait(false))
                {
                    _happened.Release();
                }
            }
            catch (Exception error) when (error is CliException or IOException or HttpRequestException)
            {
                // Whoever looks at the daemon regularly sees what is wrong with it, and sees it sooner for this.
                _happened.Release();
                await Task.Delay(Pause, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Returns when something has happened since the last call, or after <paramref name="longest"/>.</summary>
    public async Task WaitAsync(TimeSpan longest, CancellationToken cancellation)
    {
        if (await _happened.WaitAsync(longest, cancellation).ConfigureAwait(false))
        {
            await Task.Delay(Burst, cancellation).ConfigureAwait(false);
            while (await _happened.WaitAsync(TimeSpan.Zero, cancellation).ConfigureAwait(false))
            {
                // Seen by the same look.
            }
        }
    }

    public void Dispose() => _happened.Dispose();
}
