namespace Cluster.Linearizability.Locks;

/// <summary>An operation on a register that a lock guards, or on that lock.</summary>
public abstract record GuardedCall
{
    private GuardedCall()
    {
    }

    /// <summary>An operation on the lock.</summary>
    public sealed record OfLock(LockCall Call) : GuardedCall
    {
        /// <inheritdoc/>
        public override string ToString() => Call.ToString();
    }

    /// <summary>The holder of a lock reads the register.</summary>
    /// <param name="Lock">The lock it relies on.</param>
    /// <param name="Value">What it read; null: no answer came.</param>
    public sealed record Read(int Lock, long? Value) : GuardedCall
    {
        /// <inheritdoc/>
        public override string ToString() => $"under #{Lock}: read {(Value is { } value ? value : "?")}";
    }

    /// <summary>The holder of a lock writes the register.</summary>
    /// <param name="Lock">The lock it relies on.</param>
    /// <param name="Value">What it wrote.</param>
    public sealed record Write(int Lock, long Value) : GuardedCall
    {
        /// <inheritdoc/>
        public override string ToString() => $"under #{Lock}: write {Value}";
    }
}
