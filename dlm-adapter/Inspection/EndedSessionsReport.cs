namespace Cluster.Locks.Inspection;

/// <summary>The sessions that a member has ended, or would end.</summary>
public sealed record EndedSessionsReport
{
    /// <summary>How many sessions.</summary>
    public required int Ended { get; init; }

    /// <summary>How many locks they hold.</summary>
    public required int Held { get; init; }
}
