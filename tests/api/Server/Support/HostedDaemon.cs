using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Hosting;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>The whole daemon in the process of the tests, where its code is compiled once for all of them.</summary>
internal sealed class HostedDaemon : IAsyncDisposable
{
    private readonly TaskCompletionSource<Uri> _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _hurry = new();
    private readonly Daemon _daemon;
    private readonly Task<bool> _run;

    public HostedDaemon(string file)
    {
        _daemon = Daemon.Create(ConfigurationFile.Load(file));
        _run = Task.Run(() => _daemon.RunAsync(
            urls => _serving.SetResult(new Uri(urls.First(url => url.StartsWith("http://127.", StringComparison.Ordinal)))),
            _stop.Task,
            _hurry.Token));
    }

    /// <summary>Waits until its API listens, and returns the TCP address.</summary>
    public async Task<Uri> ReadyAsync()
    {
        await await Eventually.Ends(Task.WhenAny(_run, _serving.Task), "the daemon to start");
        return await Eventually.Ends(_serving.Task, "the daemon to serve");
    }

    public void Terminate() => _stop.TrySetResult();

    public async Task LeftAsync() =>
        Assert.True(await _run.WaitAsync(TimeSpan.FromSeconds(60)), "the daemon did not leave gracefully");

    /// <summary>Does not wait for a graceful leave, so the run may end with an exception.</summary>
    public async ValueTask DisposeAsync()
    {
        await _hurry.CancelAsync();
        Terminate();
        await Eventually.Ends(Task.WhenAny(_run), "the daemon to end");
        await _daemon.DisposeAsync();
        _hurry.Dispose();
    }
}
