using Cluster.Locks;
using Cluster.Locks.Contract;

namespace Example;

/// <summary>A device that several nodes reach. It takes no write of an owner that was followed by another one.</summary>
internal sealed class SharedDevice
{
    private readonly Lock _gate = new();
    private FencingToken _newest;

    public List<string> Blocks { get; } = [];

    public void Write(FencingToken token, string block)
    {
        lock (_gate)
        {
            if (token < _newest)
            {
                throw new InvalidOperationException($"refused: written with the token {token}, but the device has seen {_newest}");
            }

            _newest = token;
            Blocks.Add(block);
        }
    }
}

/// <summary>Owns the device while it runs: one node at a time, the next one when this one ends or is proven stopped.</summary>
internal sealed class DeviceOwner(ILockSpace space, SharedDevice device)
{
    public async Task RunAsync(Func<string?> next, CancellationToken stop)
    {
        await using HeldLock owner = await space.LockAsync("device", LockMode.EX, cancellation: stop);
        while (!owner.Lost.IsCancellationRequested && next() is { } block)
        {
            // A write that was held up until after the end of the lock still arrives with the old token.
            device.Write(owner.Token, block);
        }
    }
}
