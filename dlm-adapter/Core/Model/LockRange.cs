using System.Globalization;

namespace Cluster.Locks;

/// <summary>
/// A part of a resource: bytes of a file, blocks of a disk, keys of a table. Two locks conflict only if their modes do and their
/// ranges overlap. A request whose <paramref name="Last"/> is less than its <paramref name="First"/> is refused.
/// </summary>
/// <param name="First">The first position in the range.</param>
/// <param name="Last">The last position in the range, inclusive.</param>
public readonly record struct LockRange(ulong First, ulong Last)
{
    /// <summary>All of a resource: what a lock without a range covers.</summary>
    public static LockRange Whole => new(0, ulong.MaxValue);

    /// <summary>True when a position is in both ranges.</summary>
    public bool Overlaps(LockRange other) => First <= other.Last && other.First <= Last;

    /// <summary>True when every position of <paramref name="other"/> is in this range.</summary>
    public bool Contains(LockRange other) => First <= other.First && other.Last <= Last;

    /// <summary>As <c>0-4095</c>, or <c>4096-end</c>.</summary>
    public override string ToString() => Last == ulong.MaxValue
        ? string.Create(CultureInfo.InvariantCulture, $"{First}-end")
        : string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");
}
