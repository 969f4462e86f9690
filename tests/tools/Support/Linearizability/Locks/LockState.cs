using Cluster.Locks;

namespace Cluster.Linearizability.Locks;

/// <summary>A lock resource at one moment.</summary>
public sealed class LockState : IEquatable<LockState>
{
    /// <summary>Nobody holds it, and nobody ever did.</summary>
    public static readonly LockState Initial = new([], FencingToken.None, ValueBlock.Fresh, mayBeForgotten: true);

    private readonly Holder[] _holders;
    private readonly int _hash;

    private LockState(Holder[] holders, FencingToken greatest, ValueBlock value, bool mayBeForgotten)
    {
        _holders = holders;
        Greatest = greatest;
        Value = value;
        MayBeForgotten = mayBeForgotten;
        _hash = (greatest, value, mayBeForgotten).GetHashCode();
        foreach (Holder holder in holders)
        {
            _hash = (_hash * 31) + holder.GetHashCode();
        }
    }

    /// <summary>The greatest token of an exclusive grant so far.</summary>
    public FencingToken Greatest { get; }

    /// <summary>The value block.</summary>
    public ValueBlock Value { get; }

    /// <summary>
    /// Nobody held the resource for a moment, so its manager may have forgotten it, value block and all. Whoever reads the block
    /// next says whether it did.
    /// </summary>
    public bool MayBeForgotten { get; }

    /// <summary>The mode of a lock; null when it isn't held.</summary>
    public LockMode? ModeOf(int number) => Find(number)?.Mode;

    /// <inheritdoc/>
    public bool Equals(LockState? other) =>
        other is not null && _hash == other._hash && Greatest == other.Greatest && Value == other.Value
        && MayBeForgotten == other.MayBeForgotten && _holders.AsSpan().SequenceEqual(other._holders);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as LockState);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    /// <inheritdoc/>
    public override string ToString()
    {
        string holders = string.Join(", ", _holders.Select(h => $"#{h.Lock} in {h.Mode}"));
        string held = holders.Length == 0 ? "nobody holds it" : $"held by {holders}";
        return $"{held}; greatest token {Greatest}; value block {Value}";
    }

    internal Holder? Find(int number)
    {
        foreach (Holder holder in _holders)
        {
            if (holder.Lock == number)
            {
                return holder;
            }
        }

        return null;
    }

    /// <summary>Whether a lock may have a mode beside what the others hold.</summary>
    internal bool HasRoomFor(int number, LockMode mode)
    {
        foreach (Holder holder in _holders)
        {
            if (holder.Lock != number && !ModeRules.AreCompatible(holder.Mode, mode))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether a holder is left whose value block is known to be the newest.</summary>
    internal bool HasWitnessOfValue() => Array.Exists(_holders, h => h.UsesValueBlock && h.Mode > LockMode.CR);

    internal LockState With(Holder holder, FencingToken greatest)
    {
        // By number, so that equal states are equal.
        Holder[] holders = [.. _holders.Where(h => h.Lock < holder.Lock), holder, .. _holders.Where(h => h.Lock > holder.Lock)];
        return new LockState(holders, greatest, Value, MayBeForgotten);
    }

    internal LockState Without(int number)
    {
        Holder[] holders = [.. _holders.Where(h => h.Lock != number)];
        return new LockState(holders, Greatest, Value, MayBeForgotten || holders.Length == 0);
    }

    internal LockState WithValue(ValueBlock value, bool mayBeForgotten = false) => new(_holders, Greatest, value, mayBeForgotten);

    internal readonly record struct Holder(int Lock, LockMode Mode, bool UsesValueBlock);
}
