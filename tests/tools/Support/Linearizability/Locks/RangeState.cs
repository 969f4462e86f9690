using Cluster.Locks;

namespace Cluster.Linearizability.Locks;

/// <summary>A resource with range locks at one moment.</summary>
public sealed class RangeState : IEquatable<RangeState>
{
    private readonly int _hash;

    internal RangeState(Grant[] holders, Grant[] exclusive)
    {
        Holders = holders;
        Exclusive = exclusive;
        _hash = holders.Concat(exclusive).Aggregate(0, (hash, each) => (hash * 31) + each.GetHashCode());
    }

    /// <summary>By lock number, so that equal states are equal.</summary>
    internal Grant[] Holders { get; }

    /// <summary>The exclusive grants so far that no later one covers, by token.</summary>
    internal Grant[] Exclusive { get; }

    /// <inheritdoc/>
    public bool Equals(RangeState? other) => other is not null
        && _hash == other._hash
        && Holders.AsSpan().SequenceEqual(other.Holders)
        && Exclusive.AsSpan().SequenceEqual(other.Exclusive);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as RangeState);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    /// <inheritdoc/>
    public override string ToString() =>
        $"holders: {string.Join(", ", Holders.Select(each => $"#{each.Lock} in {each.Mode} on {each.Range}"))}; "
        + $"tokens: {string.Join(", ", Exclusive.Select(each => $"{each.Token} on {each.Range}"))}";

    internal readonly record struct Grant(int Lock, LockMode Mode, LockRange Range, ulong Family, FencingToken Token)
    {
        public bool Meets(Grant other) =>
            Math.Max(Range.First, other.Range.First) <= Math.Min(Range.Last, other.Range.Last)
            && (Family == 0 || Family != other.Family);
    }
}
