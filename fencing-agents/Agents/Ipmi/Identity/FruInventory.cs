using System.Buffers.Binary;
using System.Text;
using Cluster.Fencing.Ipmi.Rmcp;

namespace Cluster.Fencing.Ipmi.Identity;

/// <summary>
/// Reads the serial numbers of a FRU inventory (Platform Management FRU Information Storage Definition 1.0): chassis, board and
/// product areas. What is cut short, has a wrong checksum or is no text is left out, because an identity must not be guessed.
/// </summary>
internal static class FruInventory
{
    /// <summary>Bytes of the common header.</summary>
    public const int HeaderLength = 8;

    private const byte Version = 0x01;
    private const int Unit = 8;
    private const byte EndOfFields = 0xC1;
    private const int LengthMask = 0x3F;

    /// <summary>The areas that have a serial number: which byte of the header says where, where fields begin, which field it is.</summary>
    private static readonly (int Offset, int FirstField, int SerialField)[] Areas =
    [
        (2, 3, 1), // chassis: type; part number, serial number
        (3, 6, 2), // board: language, date; manufacturer, product, serial number
        (4, 3, 4), // product: language; manufacturer, name, part number, version, serial number
    ];

    /// <summary>Where the areas with serial numbers begin, in bytes; empty when the header is none.</summary>
    public static IReadOnlyList<int> AreaOffsets(ReadOnlySpan<byte> header)
    {
        var offsets = new List<int>();
        if (header.Length >= HeaderLength && header[0] == Version && IpmiMessage.Checksum(header[..HeaderLength]) == 0)
        {
            foreach (var area in Areas)
            {
                if (header[area.Offset] != 0)
                {
                    offsets.Add(header[area.Offset] * Unit);
                }
            }
        }

        return offsets;
    }

    /// <summary>Whether the area that begins there is the board's.</summary>
    public static bool IsBoard(ReadOnlySpan<byte> header, int offset) => header[Areas[1].Offset] * Unit == offset;

    /// <summary>The length of an area that begins with these bytes; 0 when it is none.</summary>
    public static int AreaLength(ReadOnlySpan<byte> area) => area.Length >= 2 && area[0] == Version ? area[1] * Unit : 0;

    /// <summary>The serial number in a whole area.</summary>
    /// <param name="header">The common header, which says what kind of area it is.</param>
    /// <param name="offset">Where the area begins.</param>
    /// <param name="area">Its bytes.</param>
    public static string? Serial(ReadOnlySpan<byte> header, int offset, ReadOnlySpan<byte> area)
    {
        if (AreaLength(area) is 0 || AreaLength(area) != area.Length || IpmiMessage.Checksum(area) != 0)
        {
            return null;
        }

        foreach (var kind in Areas)
        {
            if (header[kind.Offset] * Unit == offset)
            {
                return Field(area, kind.FirstField, kind.SerialField);
            }
        }

        return null;
    }

    private static string? Field(ReadOnlySpan<byte> area, int at, int wanted)
    {
        for (var field = 0; at < area.Length && area[at] != EndOfFields; field++)
        {
            var length = area[at] & LengthMask;
            if (at + 1 + length > area.Length)
            {
                return null;
            }

            if (field == wanted)
            {
                return Text(area[at] >> 6, area.Slice(at + 1, length));
            }

            at += 1 + length;
        }

        return null;
    }

    // The two upper bits say how it is written: 0 binary, 1 BCD plus, 2 packed 6-bit ASCII, 3 8-bit text.
    private static string? Text(int encoding, ReadOnlySpan<byte> bytes) => encoding switch
    {
        1 => Digits(bytes),
        2 => SixBit(bytes),
        3 => Printable(Encoding.Latin1.GetString(bytes).Trim('\0', ' ').Trim()),
        _ => null,
    };

    // The text reaches logs and terminals. It is not left out: without the board's number, the chassis's would count as one.
    private static string Printable(string text) => string.Concat(text.Select(letter => char.IsControl(letter) ? '?' : letter));

    private static string Digits(ReadOnlySpan<byte> bytes)
    {
        const string Alphabet = "0123456789 -.???";
        var text = new StringBuilder();
        foreach (var value in bytes)
        {
            text.Append(Alphabet[value >> 4]).Append(Alphabet[value & 0x0F]);
        }

        return text.ToString().Trim();
    }

    // Four characters in three bytes, the first one in the lowest bits, each counted from the blank.
    private static string SixBit(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder();
        Span<byte> four = stackalloc byte[4];
        for (var at = 0; at < bytes.Length; at += 3)
        {
            four.Clear();
            bytes.Slice(at, Math.Min(3, bytes.Length - at)).CopyTo(four);
            var bits = BinaryPrimitives.ReadUInt32LittleEndian(four);
            for (var character = 0; character < 4; character++)
            {
                text.Append((char)(' ' + ((bits >> (6 * character)) & 0x3F)));
            }
        }

        return text.ToString().Trim();
    }
}
