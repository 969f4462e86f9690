namespace Cluster.Locks.Eviction;

/// <summary>What follows from the master's answer about a lock that was due.</summary>
public enum DeadlineVerdict
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Another request waits, of which the master sends no notice: send one. A new deadline has begun.</summary>
    NotifyAgain,

    /// <summary>The holder is late: end its session. Its locks stay granted until it is proven harmless (S3).</summary>
    Evict,
}
