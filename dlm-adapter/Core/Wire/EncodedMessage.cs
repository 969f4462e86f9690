namespace Cluster.Locks.Mastering.Wire;

/// <summary>A message in its form for the wire. What is frequent is written only where it goes, so a message must not change after this was made of it.</summary>
public readonly struct EncodedMessage
{
    private readonly LockMessage _frequent;

    // Null: it is a frequent one.
    private readonly byte[]? _bytes;

    /// <summary>Makes it.</summary>
    /// <exception cref="InvalidOperationException">A batch is greater than <see cref="LockMessageCodec.MaxBatch"/>.</exception>
    public EncodedMessage(LockMessage message)
    {
        if (FrequentWriter.LengthOf(message) is int length)
        {
            _frequent = message;
            Length = length;
        }
        else
        {
            _bytes = LockMessageCodec.EncodeByFields(message);
            Length = _bytes.Length;
        }
    }

    /// <summary>Takes bytes as they are; nobody looks whether they are a message.</summary>
    public EncodedMessage(byte[] bytes)
    {
        _bytes = bytes;
        Length = bytes.Length;
    }

    /// <summary>How many bytes it has.</summary>
    public int Length { get; }

    /// <summary>Writes it into exactly <see cref="Length"/> bytes.</summary>
    public void Write(Span<byte> place)
    {
        if (_bytes is null)
        {
            FrequentWriter.Write(_frequent, place);
        }
        else
        {
            _bytes.CopyTo(place);
        }
    }
}
