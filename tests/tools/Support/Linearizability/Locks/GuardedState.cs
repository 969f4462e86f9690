namespace Cluster.Linearizability.Locks;

/// <summary>A register and the lock that guards it, at one moment.</summary>
public sealed record GuardedState(LockState Lock, long Value)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Lock}; the register is {Value}";
}
