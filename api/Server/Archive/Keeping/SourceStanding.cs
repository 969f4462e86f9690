using Cluster.Api.Archive.Reading;
using Cluster.Membership;

namespace Cluster.Api.Archive.Keeping;

/// <summary>A node and the events that its state holds, at one moment.</summary>
public sealed record SourceStanding
{
    /// <summary>The Raft term in which it leads and has applied all that leaders before it left; null when it does not, and must not archive.</summary>
    public required ulong? LeadsTerm { get; init; }

    /// <summary>Events up to here are gone.</summary>
    public required EventPosition DroppedThrough { get; init; }

    /// <summary>The newest event.</summary>
    public required EventPosition Last { get; init; }

    /// <summary>How many events wait to be archived.</summary>
    public required int Waiting { get; init; }

    /// <summary>When the oldest of them happened, Unix milliseconds.</summary>
    public required long WaitingSinceUnixMs { get; init; }

    /// <summary>Whether the cluster can remember how far it is archived: all nodes' releases know how.</summary>
    public required bool CanMark { get; init; }

    /// <summary>The row of an archive that it remembers; null for none.</summary>
    public required KnownRow? Marked { get; init; }

    /// <summary>How far it remembers that to reach.</summary>
    public required EventPosition MarkedThrough { get; init; }
}
