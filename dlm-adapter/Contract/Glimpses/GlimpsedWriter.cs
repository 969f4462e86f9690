namespace Cluster.Locks.Contract;

/// <summary>A holder in PW or EX that a glimpse has asked.</summary>
public sealed class GlimpsedWriter
{
    internal GlimpsedWriter(
        GlimpseOutcome outcome, string node, FencingToken token, LockRange range, ReadOnlyMemory<byte> value, bool isValueValid)
    {
        Outcome = outcome;
        Node = node;
        Token = token;
        Range = range;
        Value = value;
        IsValueValid = isValueValid;
    }

    /// <summary>Whether it answered.</summary>
    public GlimpseOutcome Outcome { get; }

    /// <summary>The name of its node; empty if that has left the lock space.</summary>
    public string Node { get; }

    /// <summary>The token with which the master granted its lock.</summary>
    public FencingToken Token { get; }

    /// <summary>The part of the resource that it holds; all of it for a lock without a range.</summary>
    public LockRange Range { get; }

    /// <summary>
    /// What its <see cref="LockRequestOptions.OnGlimpse"/> returned, or else its <see cref="HeldLock.ValueBlock"/>. Empty if it
    /// has neither, or did not answer.
    /// </summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>Whether <see cref="Value"/> can be relied on: see <see cref="HeldLock.IsValueValid"/>.</summary>
    public bool IsValueValid { get; }
}
