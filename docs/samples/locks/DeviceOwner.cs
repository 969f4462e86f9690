using Cluster.Locks;
using Cluster.Locks.Contract;

namespace Example;

/// <summary>A device shared by several nodes. It rejects a write whose fencing token is older than one it has seen.</summary>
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
                throw new InvalidOperationException($"Write rejected: token {token} is older than {_newest}.");
            }

            _newest = token;
            Blocks.Add(block);
        }
    }
}

/// <summary>Owns the device while it runs. Another node takes over when this one releases it or is proven stopped.</summary>
internal sealed class DeviceOwner(ILockSpace space, SharedDevice device)
{
    public async Task RunAsync(Func<string?> next, CancellationToken stop)
    {
        await using HeldLock owner = await space.LockAsync("device", LockMode.EX, cancellation: stop);
        while (!owner.Lost.IsCancellationRequested && next() is { } block)
        {
            // A write that is delayed until after the lock is lost still carries the old token.
            device.Write(owner.Token, block);
        }
    }
}
