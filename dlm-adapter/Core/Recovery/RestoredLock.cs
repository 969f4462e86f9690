using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>What a user held through a member that has ended, beyond the resource and the mode.</summary>
/// <param name="Former">That member.</param>
/// <param name="Token">The token of the newest grant.</param>
public readonly record struct RestoredLock(MemberId Former, FencingToken Token)
{
    /// <summary>The holder's copy of the value block; none without one.</summary>
    public ValueContents Value { get; init; }

    /// <summary>Whether that copy was valid.</summary>
    public bool IsValueValid { get; init; }

    /// <summary>See <see cref="LockCompletion.ValueSequence"/>.</summary>
    public ulong ValueSequence { get; init; }
}
