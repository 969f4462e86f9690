namespace Cluster.Membership;

/// <summary>Why the replicated log does not advance. The numbers are those on the wire; a lower one explains more.</summary>
public enum LogStallCause
{
    /// <summary>No node is known to be at fault; a voter that the majority needs may still be catching up.</summary>
    Unknown = 0,

    /// <summary>The leader's writes are not synced.</summary>
    LeaderDisk = 1,

    /// <summary>A follower's writes are not synced.</summary>
    FollowerDisk = 2,

    /// <summary>A follower answers heartbeats, but entries do not reach it.</summary>
    Replication = 3,

    /// <summary>A follower has a lease, but its requests do not reach the leader.</summary>
    Forwarding = 4,

    /// <summary>A voter does not answer, and can't be declared down because commits have stopped.</summary>
    Silent = 5,
}
