namespace Cluster.Locks.UserSpace.Server;

/// <summary>What all processes of one user have together. Each name in a certificate counts as a user.</summary>
internal sealed class ClientUser(ClientAccount account)
{
    private int _locks;

    /// <summary>How a refusal calls it.</summary>
    public string Description => field ??= account.Describe();

    /// <summary>Guarded by <see cref="ClientLimits"/>.</summary>
    public int Connections { get; set; }

    /// <summary>Locks held, requests that wait, and the orphans that it has left with this lockd.</summary>
    public int Locks => Volatile.Read(ref _locks);

    public void CountLocks(int change) => Interlocked.Add(ref _locks, change);
}
