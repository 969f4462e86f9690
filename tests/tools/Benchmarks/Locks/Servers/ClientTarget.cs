namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>How a client takes its locks.</summary>
internal enum ClientKind
{
    /// <summary>The client library of lockd, always on one resource.</summary>
    Lockd,

    /// <summary>The same, on a resource that was never used before.</summary>
    LockdNewNames,

    /// <summary>SET NX PX and DEL, each with its answer.</summary>
    Redis,

    /// <summary>The same, but the answer to DEL is read with that to the next SET: it waits as often as lockd's client.</summary>
    RedisUnawaited,

    /// <summary>Session advisory locks.</summary>
    Postgres,

    /// <summary>See <see cref="RedlockClient"/>.</summary>
    Redlock,

    /// <summary>As <see cref="Redis"/>, on a key that was never used before.</summary>
    RedisNewNames,

    /// <summary>As <see cref="RedisUnawaited"/>, on a key that was never used before.</summary>
    RedisUnawaitedNewNames,

    /// <summary>The Python client of lockd.</summary>
    Python,

    /// <summary>The lock of redis-py.</summary>
    RedisPy,
}

/// <summary>One line of the comparison.</summary>
/// <param name="Name">For people.</param>
/// <param name="Kind">The client.</param>
/// <param name="Address">The server's Unix socket, or a connection string that names it.</param>
internal sealed record ClientTarget(string Name, ClientKind Kind, string Address);
