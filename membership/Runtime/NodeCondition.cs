namespace Cluster.Runtime;

/// <summary>What only this node knows of its own fitness. The default has nothing wrong.</summary>
public sealed record NodeCondition
{
    /// <summary>Why the cluster refused its last join; null if it did not, or the node has joined since.</summary>
    public string? JoinRefusal { get; init; }

    /// <summary>Where it listens on loopback although its peers are elsewhere; null if it does not.</summary>
    public string? LoopbackListener { get; init; }

    /// <summary>The rate of the clock that leases use, against the machine's uncorrected clock; 1 is right.</summary>
    public double ClockRate { get; init; } = 1;

    /// <summary>The median duration of the latest syncs of the log; zero if there were too few lately.</summary>
    public TimeSpan SyncDuration { get; init; }

    /// <summary>Why the log can't prepare its next file or delete old ones; null if it can.</summary>
    public string? LogTrouble { get; init; }

    /// <summary>The file system of its data folder has next to no room left.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>A lockd has run on it, and none has for longer than a restart takes.</summary>
    public bool HasLostLockd { get; init; }

    /// <summary>A clause for each user that has reached its share of lockd or of the member socket.</summary>
    public IReadOnlyList<string> ReachedShares { get; init; } = [];

    /// <summary>A clause for each process that keeps the locks of an ended session with lockd.</summary>
    public IReadOnlyList<string> KeptLocks { get; init; } = [];

    /// <summary>The groups whose members have lately failed to reach a joiner on it, each with an objection.</summary>
    public IReadOnlyList<(string Group, string Objection)> RefusedLockManagers { get; init; } = [];

    /// <summary>The ports of other nodes that take its connections, but no packets of full size.</summary>
    public IReadOnlyList<(uint Node, string Endpoint)> NarrowPaths { get; init; } = [];

    /// <summary>When its certificate for peer links expires; null on plain links.</summary>
    public DateTimeOffset? CertificateNotAfter { get; init; }
}
