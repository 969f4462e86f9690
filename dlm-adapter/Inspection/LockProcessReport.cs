namespace Cluster.Locks.Inspection;

/// <summary>The processes behind some of a member's own locks.</summary>
public sealed record LockProcessReport
{
    /// <summary>By lock id. A lock that does not exist any more is left out.</summary>
    public required IReadOnlyDictionary<string, LockProcess> Processes { get; init; }
}
