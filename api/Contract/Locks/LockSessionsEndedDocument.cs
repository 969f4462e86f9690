namespace Cluster.Api.Contract;

/// <summary>The result of ending a process's sessions with lockd.</summary>
public sealed record LockSessionsEndedDocument
{
    /// <summary>The number of sessions that matched and are ended.</summary>
    public required int Ended { get; init; }

    /// <summary>The number of locks that they still hold. These pass on when the process releases them or has ended.</summary>
    public required int Held { get; init; }

    /// <summary>Members that did not respond, and why. They may still have ended sessions. Absent if all responded.</summary>
    public IReadOnlyList<string>? Missing { get; init; }
}
