namespace Cluster.Locks;

/// <summary>Which lock space <see cref="ClusterLocks"/> uses. The defaults are those of all clients.</summary>
public sealed class ClusterLocksOptions
{
    /// <summary>The lock space. Null: <c>$CLUSTER_LOCK_SPACE</c>, or "default".</summary>
    public string? Space { get; set; }

    /// <summary>The client socket of lockd. Null: <c>$CLUSTER_LOCKD_SOCKET</c>, or /run/lockd/lockd.sock.</summary>
    public string? SocketPath { get; set; }

    /// <summary>
    /// How long a request waits for a lockd that is away, unless its own timeout is shorter: more than zero, and at most a day.
    /// 30 s by default. A try does not wait for one. An open session first waits for a restart, for lockd's replay window.
    /// </summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(30);
}
