namespace Cluster.Locks.Hosting;

/// <summary>Where a lock stands between its user and the core.</summary>
internal enum HostedLockState : byte
{
    /// <summary>Not asked for yet.</summary>
    New,

    /// <summary>Asked for.</summary>
    Requesting,

    /// <summary>Granted, nothing in flight.</summary>
    Held,

    /// <summary>Granted, a conversion is in flight.</summary>
    Converting,

    /// <summary>It does not exist any more.</summary>
    Gone,
}
