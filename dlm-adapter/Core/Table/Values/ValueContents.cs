namespace Cluster.Locks;

/// <summary>
/// What is in a value block, or was: a copy that nobody changes. Compared byte by byte. <c>default</c>: there is no copy.
/// </summary>
public readonly struct ValueContents : IEquatable<ValueContents>
{
    private readonly byte[]? _bytes;

    private ValueContents(byte[] bytes) => _bytes = bytes;

    /// <summary>True when there is no copy.</summary>
    public bool IsNone => _bytes is null;

    /// <summary>How many bytes there are; 0 without a copy.</summary>
    public int Length => _bytes?.Length ?? 0;

    /// <summary>The bytes; empty without a copy.</summary>
    public ReadOnlySpan<byte> Span => _bytes;

    /// <summary>The bytes; empty without a copy.</summary>
    public ReadOnlyMemory<byte> Memory => _bytes;

    /// <summary>Copies the bytes; none of them are no copy.</summary>
    public static ValueContents Copy(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? default : new ValueContents(bytes.ToArray());

    /// <inheritdoc/>
    public bool Equals(ValueContents other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is ValueContents other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        uint hash = 0x811C9DC5;
        foreach (byte each in Span)
        {
            hash = (hash ^ each) * 0x01000193;
        }

        return (int)hash;
    }

    /// <inheritdoc/>
    public override string ToString() => Convert.ToHexString(Span);

    public static bool operator ==(ValueContents left, ValueContents right) => left.Equals(right);

    public static bool operator !=(ValueContents left, ValueContents right) => !left.Equals(right);
}
