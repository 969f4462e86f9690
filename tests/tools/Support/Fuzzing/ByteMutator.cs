namespace Cluster.Tests.Support.Fuzzing;

/// <summary>Makes new inputs from known ones, the same for the same seed.</summary>
internal sealed class ByteMutator(int seed)
{
    private const int MaxBytes = 4096;

    private static readonly byte[] Limits = [0, 1, 0x0F, 0x10, 0x3F, 0x40, 0x7F, 0x80, 0xC0, 0xFE, 0xFF];

    private readonly Random _random = new(seed);

    public byte[] Next(List<byte[]> corpus)
    {
        byte[] input = [.. corpus[_random.Next(corpus.Count)]];
        for (int changes = 1 << _random.Next(3); changes > 0; changes--)
        {
            input = Change(input, corpus[_random.Next(corpus.Count)]);
        }

        return input.Length > MaxBytes ? input[..MaxBytes] : input;
    }

    private byte[] Change(byte[] input, byte[] other)
    {
        int at = _random.Next(input.Length + 1);
        return _random.Next(at == input.Length ? 4 : 12) switch
        {
            0 => Replace(input, at, 0, [(byte)_random.Next(256), Limit()]),
            1 => Replace(input, at, 0, Piece(other)),
            2 => Replace(input, at, 0, [.. Enumerable.Repeat(Limit(), Length(MaxBytes))]),
            3 => [.. input[..at], .. other[_random.Next(other.Length + 1)..]],
            4 => input[..at],
            5 => Replace(input, at, Length(input.Length - at), []),
            6 => Replace(input, at, Length(input.Length - at), Piece(other)),

            // The same varint with more bytes, or a much greater one.
            7 => Replace(input, at, 1, [(byte)(input[at] | 0x80), .. Enumerable.Repeat((byte)0x80, _random.Next(10)), Limit()]),
            8 => Set(input, at, input[at] ^ (1 << _random.Next(8))),
            9 => Set(input, at, input[at] + _random.Next(-16, 17)),
            10 => Set(input, at, Limit()),
            _ => Set(input, at, _random.Next(256)),
        };
    }

    private static byte[] Set(byte[] input, int at, int value)
    {
        input[at] = (byte)value;
        return input;
    }

    // Half the time, bytes that look like the length of the rest are corrected: otherwise few changes would get past them.
    private byte[] Replace(byte[] input, int at, int count, byte[] piece)
    {
        byte[] changed = [.. input[..at], .. piece, .. input[(at + count)..]];
        for (int i = _random.Next(2) == 0 ? at - 1 : -1; i >= 0; i--)
        {
            if (input[i] == input.Length - i - 1)
            {
                changed[i] = (byte)(changed.Length - i - 1);
            }
        }

        return changed;
    }

    private byte[] Piece(byte[] other)
    {
        int start = _random.Next(other.Length + 1);
        return other[start..(start + Length(other.Length - start))];
    }

    // Mostly short.
    private int Length(int max) => Math.Min(max, 1 + _random.Next(1 << _random.Next(8)));

    private byte Limit() => Limits[_random.Next(Limits.Length)];
}
