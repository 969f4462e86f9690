using Cluster.Locks;
using Cluster.Locks.Contract;

namespace Example;

/// <summary>
/// Caches a shared file under a read lock that it keeps, so repeated reads send no message. When a writer requests the lock,
/// the reader releases it and drops its copy. This is how cluster file systems cache.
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
            // The lock is invalid if the node has lost its lease or its membership. Others may have written since.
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
            await ForgetAsync(); // release first: two readers that both converted to EX would deadlock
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
        await _turn.WaitAsync(); // wait for a read in progress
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
