using Cluster.Locks;
using Cluster.Locks.Contract;

namespace Example;

/// <summary>
/// Reads a shared file through a lock that it keeps: as long as nobody writes, a read asks nobody. A writer's wish takes the lock away, and the copy
/// with it. This is how cluster file systems cache.
/// </summary>
internal sealed class CachedFile(ILockSpace space, string path) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private HeldLock? _kept;
    private string? _copy;

    public async Task<string> ReadAsync(CancellationToken stop = default)
    {
        await _turn.WaitAsync(stop);
        try
        {
            // Not valid: the node has lost its lease, or its place in the cluster. Others may have written since.
            if (_kept is not { IsValid: true } || _copy is null)
            {
                await ForgetAsync();
                _kept = await space.LockAsync(path, LockMode.PR, new() { OnBlocking = (_, _) => _ = GiveUpAsync() }, stop);
                _copy = await File.ReadAllTextAsync(path, stop);
            }

            return _copy;
        }
        finally
        {
            _turn.Release();
        }
    }

    public async Task WriteAsync(string text, CancellationToken stop = default)
    {
        await _turn.WaitAsync(stop);
        try
        {
            await ForgetAsync(); // two readers that both wanted to become the writer would wait for each other
            await using HeldLock alone = await space.LockAsync(path, LockMode.EX, cancellation: stop);
            await File.WriteAllTextAsync(path, text, stop);
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync() => await GiveUpAsync();

    private async Task GiveUpAsync()
    {
        await _turn.WaitAsync(); // after the read that is under way
        await ForgetAsync();
        _turn.Release();
    }

    private async ValueTask ForgetAsync()
    {
        _copy = null;
        if (_kept is { } kept)
        {
            _kept = null;
            await kept.DisposeAsync();
        }
    }
}
