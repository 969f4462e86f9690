using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The replicated log does not advance although heartbeats pass, everywhere or at some nodes.</summary>
/// <param name="CommitsStopped">
/// True if the leader can't commit: no node is declared down or fenced, and no group changes. Otherwise a majority goes on.
/// </param>
/// <param name="Cause">Why commits have stopped; if they have not, the cause of the first node.</param>
/// <param name="Nodes">The nodes at fault.</param>
public sealed record LogStallDocument(bool CommitsStopped, LogStallKind Cause, IReadOnlyList<StalledNodeDocument> Nodes);

/// <summary>A node at which the replicated log does not advance.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Cause">Why.</param>
public sealed record StalledNodeDocument(string Node, LogStallKind Cause);

/// <summary>Why the replicated log does not advance.</summary>
[JsonConverter(typeof(KebabCaseConverter<LogStallKind>))]
public enum LogStallKind
{
    /// <summary>No node is known to be at fault; a voter that the majority needs may still be catching up.</summary>
    Unknown,

    /// <summary>The leader's writes are not synced.</summary>
    LeaderDisk,

    /// <summary>A follower's writes are not synced.</summary>
    FollowerDisk,

    /// <summary>A follower answers heartbeats, but entries do not reach it.</summary>
    Replication,

    /// <summary>A follower has a lease, but its requests do not reach the leader.</summary>
    Forwarding,

    /// <summary>A voter does not answer, and can't be declared down because commits have stopped.</summary>
    Silent,
}
