namespace Cluster.Api.Server.Hosting;

/// <summary>Lets something be disposed before its scope ends. Every call waits for the one disposal. For one caller.</summary>
internal sealed class DisposedOnce(IAsyncDisposable? inner) : IAsyncDisposable
{
    private Task? _disposed;

    public ValueTask DisposeAsync() => new(_disposed ??= inner?.DisposeAsync().AsTask() ?? Task.CompletedTask);
}
